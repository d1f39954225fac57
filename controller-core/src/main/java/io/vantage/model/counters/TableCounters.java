package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;

/**
 * The counters of a flow table (OpenFlow 1.3, section A.3.5.4).
 *
 * @param rules the number of rules in the table
 * @param lookups the number of packets that were looked up in it
 * @param matches the number of those packets that matched a rule
 */
@PublicApi
public record TableCounters(int table, long rules, long lookups, long matches) {}
