package io.vantage.network;

/**
 * An entry of an app's replicated state.
 *
 * @param version a number that grows with every change of the entry, even if it was removed in
 *     between. It is never 0.
 */
public record StateEntry(StateKey key, String value, long version) {}
