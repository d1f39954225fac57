package io.vantage.devtools.upgrade;

import com.google.common.base.Splitter;
import io.vantage.cluster.FeatureLevel;
import io.vantage.devtools.mutations.Mutation;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A second build of this version that supports one more level, as a future release would. */
final class NextRelease {
  static final int LEVEL = FeatureLevel.SUPPORTED.number() + 1;

  /** The classes that both releases share within one JVM: the simulation and the network. */
  private static final Pattern SHARED =
      Pattern.compile(
          "io\\.vantage\\.(simulator\\..*|cluster\\.(Replica|ReplicaId|transport\\..*)|.*\\.AnyReplica)");

  private NextRelease() {}

  /** Compiles the classes that differ from this build into an empty directory. */
  static void compile(Path directory) throws IOException {
    String declaration = "SUPPORTED = new FeatureLevel(%d)";
    Mutation.Edit edit =
        new Mutation.Edit(
            "cluster/FeatureLevel.java",
            declaration.formatted(LEVEL - 1),
            declaration.formatted(LEVEL));
    new Mutation("next-release", "Supports one more level.", List.of(edit))
        .compile(Path.of(System.getProperty("vantage.home")), directory);
  }

  /** Builds the release in an empty directory, and returns a loader of its classes. */
  static ClassLoader build(Path directory) throws IOException {
    compile(directory);
    List<URL> path = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry :
        Splitter.on(File.pathSeparator).split(System.getProperty("java.class.path"))) {
      path.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(path.toArray(URL[]::new), NextRelease.class.getClassLoader()) {
      @Override
      protected synchronized Class<?> loadClass(String name, boolean resolve)
          throws ClassNotFoundException {
        if (!name.startsWith("io.vantage.") || SHARED.matcher(name).matches()) {
          return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
      }
    };
  }
}
