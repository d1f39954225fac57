package io.vantage.server;

import static com.google.common.base.Verify.verifyNotNull;

import io.github.classgraph.ClassGraph;
import io.github.classgraph.ClassInfo;
import io.github.classgraph.ScanResult;
import io.vantage.cluster.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.fuzz.FuzzTarget;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;

/**
 * The commands, results, items of snapshots and messages of replicas. An input begins with the name
 * of a class that has a {@code CODEC}.
 */
class RecordFuzzTest extends FuzzTarget {
  private final Map<String, RecordCodec> codecs = new HashMap<>();

  RecordFuzzTest() throws IllegalAccessException {
    ClassGraph ours = new ClassGraph().acceptPackages("io.vantage").enableAllInfo();
    try (ScanResult scan =
        ours.filterClasspathElements(path -> !path.matches(".*test(s.jar|-classes)/?")).scan()) {
      for (ClassInfo each : scan.getAllClasses().filter(type -> type.hasDeclaredField("CODEC"))) {
        Field field = each.getDeclaredFieldInfo("CODEC").loadClassAndGetField();
        field.setAccessible(true);
        if (field.get(null) instanceof RecordCodec codec) {
          codecs.put(each.getSimpleName(), codec);
        }
      }
    }
  }

  @Override
  protected boolean accepts(byte[] input) {
    Addressed message = Addressed.of(input);
    RecordCodec codec = codecs.get(message.name());
    if (codec == null) {
      return false;
    }
    Object value;
    try {
      value = codec.decode(message.body(), Object.class);
    } catch (IncompatibleUpdateException e) {
      return false;
    }
    codec.decode(codec.encode(value), value.getClass()); // as when it enters a snapshot
    verifyNotNull(value.toString());
    return true;
  }
}
