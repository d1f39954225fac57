package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.vantage.model.OpenFlowVersion;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializationFactory;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializerRegistryImpl;
import org.opendaylight.yangtools.binding.DataObject;
import org.opendaylight.yangtools.yang.common.Uint8;

/**
 * Reads messages with the OpenFlowJava library. The library's registry is not synchronized, but it
 * is safe to share, because it is filled during class initialization and only read afterwards.
 */
final class OpenFlowJavaReader {
  private static final DeserializationFactory READER = new DeserializationFactory(registry());

  private OpenFlowJavaReader() {}

  private static DeserializerRegistryImpl registry() {
    DeserializerRegistryImpl registry = new DeserializerRegistryImpl();
    registry.init();
    return registry;
  }

  /**
   * Reads a message, and leaves the message's indices unchanged.
   *
   * @throws RuntimeException if the message is malformed or has another type
   */
  static <T extends DataObject> T read(ByteBuf message, Class<T> type) {
    ByteBuf in = message.slice();
    // The library lacks OpenFlow 1.4, so use it only for messages that are the same as in 1.3.
    int version = Math.min(in.readUnsignedByte(), OpenFlowVersion.OF_1_3.wire());
    return type.cast(READER.deserialize(in, Uint8.valueOf(version)));
  }
}
