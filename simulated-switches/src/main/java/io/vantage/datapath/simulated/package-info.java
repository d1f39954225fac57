/**
 * In-memory switches for tests and fault injection. They implement {@link
 * io.vantage.southbound.SwitchChannel} directly, without sockets or OpenFlow encoding.
 */
package io.vantage.datapath.simulated;
