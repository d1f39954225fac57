package io.vantage.server.switches;

/**
 * An output queue of a port. Rates are in kbit/s, and 0 means that the rate is not set.
 *
 * @param minKbps the rate that the queue is guaranteed even if the port is congested
 * @param maxKbps the maximum rate of the queue
 * @param portKbps the total rate that all queues of the port share. The default is the speed of the
 *     port.
 */
public record PortQueue(int port, int id, long minKbps, long maxKbps, long portKbps) {}
