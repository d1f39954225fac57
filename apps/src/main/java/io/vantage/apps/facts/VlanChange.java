package io.vantage.apps.facts;

/** Hosts are moving to other VLANs, so the tag of a waiting frame soon gets another meaning. */
public record VlanChange() {}
