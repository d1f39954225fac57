package io.vantage.server;

import static com.google.common.base.Verify.verify;
import static com.google.common.base.Verify.verifyNotNull;

import io.github.classgraph.ClassGraph;
import io.github.classgraph.ClassInfo;
import io.github.classgraph.FieldInfo;
import io.github.classgraph.ScanResult;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.WireFormat;
import io.vantage.fuzz.FuzzTarget;
import io.vantage.network.store.NetworkTypes;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The commands, results, items of snapshots and messages of replicas. An input begins with the name
 * of a message's class, or with NetworkTypes.
 */
class RecordFuzzTest extends FuzzTarget {
  private final Map<String, WireFormat<?>> formats = new HashMap<>();

  RecordFuzzTest() throws ReflectiveOperationException {
    ClassGraph ours =
        new ClassGraph()
            .enableClasspath()
            .acceptPackages("io.vantage")
            .enableClassInfo()
            .enableFieldInfo()
            .ignoreClassVisibility()
            .ignoreFieldVisibility();
    try (ScanResult scan =
        ours.filterClasspathElements(path -> !path.matches(".*test(s.jar|-classes)/?")).scan()) {
      for (ClassInfo each : scan.getAllClasses()) {
        for (FieldInfo info : each.getDeclaredFieldInfo()) {
          if (info.isStatic() && info.getTypeDescriptor().toString().equals(Rpc.class.getName())) {
            Field field = Class.forName(each.getName()).getDeclaredField(info.getName());
            field.setAccessible(true);
            add((Rpc<?, ?>) field.get(null));
          }
        }
      }
    }
    verify(!formats.isEmpty(), "the scan has found no messages");
    RecordCodec stored = NetworkTypes.CODEC;
    formats.put(
        "NetworkTypes",
        new WireFormat<>(
            Object.class, stored::encode, bytes -> stored.decode(bytes, Object.class)));
  }

  private void add(Rpc<?, ?> rpc) {
    if (!rpc.subject().startsWith("admin/")) { // Jackson decodes those.
      Stream.of(rpc.requestFormat(), rpc.responseFormat())
          .forEach(
              format -> formats.put(format.type().getName().replaceFirst(".*[.]", ""), format));
    }
  }

  @Override
  protected boolean accepts(byte[] input) {
    Addressed message = Addressed.of(input);
    return formats.containsKey(message.name())
        && accepts(formats.get(message.name()), message.body());
  }

  private static <T> boolean accepts(WireFormat<T> format, byte[] bytes) {
    T value;
    try {
      value = format.decode(bytes);
    } catch (IncompatibleUpdateException e) {
      return false;
    }
    format.decode(format.encode(value)); // as when it enters a snapshot
    verifyNotNull(value.toString());
    return true;
  }
}
