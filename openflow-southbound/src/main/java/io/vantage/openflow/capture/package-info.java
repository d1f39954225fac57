/**
 * Copies the OpenFlow messages of this replica's connections, for {@code vantage capture}. Start
 * with {@link io.vantage.openflow.capture.Captures}.
 */
package io.vantage.openflow.capture;
