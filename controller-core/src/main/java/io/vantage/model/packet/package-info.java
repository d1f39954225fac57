/**
 * Parses and builds packets. {@code EthernetFrame} is an immutable view of the headers that apps
 * use, {@code EthernetHeader} reads without allocating, and {@code Frames} builds the frames that
 * the controller sends. {@code PacketFields} and {@code Pipeline} show a frame as flow tables see
 * it.
 *
 * <p>Malformed input never causes an exception. The headers that a truncated frame lacks are simply
 * absent.
 */
package io.vantage.model.packet;
