package io.vantage.server.apps;

import io.vantage.northbound.App;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.SortedMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Packs a Python app into a jar, so that it is stored, copied and backed up like a Java app. */
public final class PythonJar {
  public static final int DEFAULT_MEMORY_MIB = 1024;
  static final String NAME = "Implementation-Title";
  static final String MEMORY = "Vantage-Memory-MiB";

  /** All entries have this time, so that the same files give the same release. */
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private PythonJar() {}

  /**
   * What the manifest says about a Python app.
   *
   * @param memoryMib the limit for the memory of each copy
   */
  public record Options(String name, int memoryMib) {}

  /**
   * Returns the jar.
   *
   * @param files the contents of all files, by their paths relative to the script's folder
   */
  public static byte[] of(String script, SortedMap<String, byte[]> files, Options options)
      throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue(AppJar.API, String.valueOf(App.API));
    attributes.putValue(AppJar.MAIN_CLASS, script);
    attributes.putValue(NAME, options.name);
    attributes.putValue(MEMORY, String.valueOf(options.memoryMib));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream jar = new ZipOutputStream(bytes)) {
      jar.putNextEntry(entry(JarFile.MANIFEST_NAME));
      manifest.write(jar);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        jar.putNextEntry(entry(file.getKey()));
        jar.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  private static ZipEntry entry(String name) {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(TIME);
    return entry;
  }
}
