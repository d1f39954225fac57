package io.vantage.server.switches;

/**
 * An output queue of a port. Rates are in kbit/s; 0 means that none is set.
 *
 * @param minKbps what it gets although the port is congested
 * @param maxKbps what it never exceeds
 * @param portKbps what all queues of the port share; without it, the speed of the port
 */
public record PortQueue(int port, int id, long minKbps, long maxKbps, long portKbps) {}
