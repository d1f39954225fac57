package io.vantage.model.packet;

import io.vantage.annotation.PublicApi;

/**
 * What a switch needs to resume a packet that it has paused. Only that switch can interpret it.
 *
 * @param pipeline the remaining actions, and other private state of the switch
 * @param fields the packet's pipeline fields as the switch has encoded them, including those that
 *     Vantage does not know. It is empty if {@link PacketIn#context} has them all
 */
// The arrays are not copied, for speed.
@PublicApi
public record Continuation(byte[] pipeline, byte[] fields) {}
