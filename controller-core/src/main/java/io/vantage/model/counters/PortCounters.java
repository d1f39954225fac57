package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;

/**
 * The counters of a port since the switch started. A counter that the switch does not support is
 * -1.
 */
@PublicApi
public record PortCounters(
    int port,
    long receivedPackets,
    long sentPackets,
    long receivedBytes,
    long sentBytes,
    long receivedDropped,
    long sentDropped,
    long receivedErrors,
    long sentErrors) {}
