package io.vantage.server.apps;

import io.vantage.northbound.App;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;

/** Packs a Python app into a jar, so that it is stored, copied and backed up like a Java app. */
public final class PythonJar {
  static final String NAME = "Implementation-Title";
  private static final Pattern NAME_IN_SCRIPT =
      Pattern.compile("(?m)^[^#\\n]*\\bApp\\(\\s*(?:name\\s*=\\s*)?[\"']([^\"']+)");

  private PythonJar() {}

  /**
   * Returns the jar. The app has the name that the script passes to {@code App}, or else that of
   * the script.
   *
   * @param files the contents of the script and of the modules that it imports, by their file names
   */
  public static byte[] of(String script, Map<String, byte[]> files) throws IOException {
    Matcher name = NAME_IN_SCRIPT.matcher(new String(files.get(script), StandardCharsets.UTF_8));
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue(AppJar.API, String.valueOf(App.API));
    attributes.putValue(AppJar.MAIN_CLASS, script);
    attributes.putValue(NAME, name.find() ? name.group(1) : script.replaceFirst("\\.py$", ""));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        jar.putNextEntry(new ZipEntry(file.getKey()));
        jar.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
