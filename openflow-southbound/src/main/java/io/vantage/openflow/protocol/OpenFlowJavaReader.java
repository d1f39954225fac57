package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializationFactory;
import org.opendaylight.openflowjava.protocol.impl.deserialization.DeserializerRegistryImpl;
import org.opendaylight.yangtools.yang.binding.DataObject;
import org.opendaylight.yangtools.yang.common.Uint8;

/**
 * OpenFlowJava as a reader. Its registry is a plain map: filled once, before this class is visible
 * to any thread, and only read afterwards.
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
   * Reads a message; leaves the frame's indices unchanged.
   *
   * @throws RuntimeException if the frame is malformed or not of this type
   */
  static <T extends DataObject> T read(ByteBuf frame, Class<T> type) {
    ByteBuf in = frame.slice();
    return type.cast(READER.deserialize(in, Uint8.valueOf(in.readUnsignedByte())));
  }
}
