/**
 * Translates between Vantage's records and the bytes of OpenFlow 1.0 and 1.3, in both directions,
 * so that no other package knows either: the controller writes what emulated switches read, and the
 * other way round. Match fields come from the table {@link io.vantage.model.Field}. All classes are
 * stateless. A malformed frame causes a {@link MalformedMessageException} or an {@link
 * IndexOutOfBoundsException}.
 */
package io.vantage.openflow.protocol;
