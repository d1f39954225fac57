package io.vantage.model.rule;

/** Identifies a desired flow rule, group or meter. */
public interface DesiredKey {}
