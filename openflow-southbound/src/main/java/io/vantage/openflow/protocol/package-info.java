/**
 * Translates between Vantage's records and the bytes of OpenFlow 1.0, 1.3 and 1.4, so that no other
 * package needs to know the wire format. Both directions are implemented, because emulated switches
 * use the same code. Match fields come from the table {@link io.vantage.model.rule.Field}.
 *
 * <p>All classes are stateless. A malformed message causes a {@link MalformedMessageException} or
 * an {@link IndexOutOfBoundsException}.
 */
package io.vantage.openflow.protocol;
