/** What switches count for their ports, tables, rules, groups and meters. */
package io.vantage.model.counters;
