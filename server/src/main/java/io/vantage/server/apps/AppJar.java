package io.vantage.server.apps;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Ints;
import io.vantage.northbound.App;
import io.vantage.server.apps.supervisor.BadAppException;
import io.vantage.server.apps.supervisor.Release;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Describes the jar of an app, as read from its manifest.
 *
 * @param mainClass the attribute {@code Vantage-App}: a class that implements {@link App} and has a
 *     public constructor without parameters, or the file name of a Python script
 * @param release its version is the attribute {@code Implementation-Version}
 * @param python is present for a Python app
 */
record AppJar(String mainClass, Release release, Optional<PythonJar.Options> python) {
  static final String MAIN_CLASS = "Vantage-App";
  static final String API = "Vantage-Api";

  private static final long MAX_INFLATED_BYTES = 128L << 20;
  private static final int MAX_MANIFEST_BYTES = 1 << 20;

  private static final List<String> RESERVED_PACKAGES =
      List.of("io/vantage/", "java/", "jdk/", "org/slf4j/");

  /**
   * Reads and checks a jar without running any of its code.
   *
   * @throws BadAppException if it is invalid
   */
  static AppJar read(byte[] jar) throws BadAppException {
    Optional<Attributes> manifest = Optional.empty();
    int entries = 0;
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(jar))) {
      long remainingBytes = MAX_INFLATED_BYTES;
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        String name = entry.getName();
        if (name.endsWith(".class") && RESERVED_PACKAGES.stream().anyMatch(name::startsWith)) {
          throw new BadAppException(
              "the jar contains " + name + ", which would hide a class of Vantage or Java");
        }
        entries++;
        if (name.equalsIgnoreCase(JarFile.MANIFEST_NAME)) {
          byte[] text = in.readNBytes(MAX_MANIFEST_BYTES);
          manifest = Optional.of(new Manifest(new ByteArrayInputStream(text)).getMainAttributes());
        }
        remainingBytes -= in.skip(remainingBytes + 1);
        if (remainingBytes < 0) { // a zip bomb
          throw new BadAppException(
              "the jar unpacks to more than " + (MAX_INFLATED_BYTES >> 20) + " MiB");
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new BadAppException("the jar is damaged: " + e.getMessage());
    }
    if (manifest.isEmpty()) {
      throw new BadAppException(
          entries == 0 ? "this is not a jar" : "the jar has no manifest (META-INF/MANIFEST.MF)");
    }
    checkApi(attribute(manifest.get(), API, "the API version that the app was built for"));
    String main =
        attribute(manifest.get(), MAIN_CLASS, "the class that implements " + App.class.getName());
    if (main.endsWith(".py")) {
      String name = attribute(manifest.get(), PythonJar.NAME, "the name of the app");
      if (!name.matches("(?!(cli|web|rest|requests)$)[a-z][a-z0-9_-]{0,39}")) {
        throw new BadAppException(
            "an app cannot have the name "
                + name
                + ". Use at most 40 lower-case letters, digits, - and _");
      }
      int memoryMib =
          Optional.ofNullable(manifest.get().getValue(PythonJar.MEMORY))
              .map(Ints::tryParse)
              .orElse(PythonJar.DEFAULT_MEMORY_MIB);
      return new AppJar(
          main,
          new Release(Release.PYTHON, sha256(jar), jar.length),
          Optional.of(new PythonJar.Options(name, memoryMib)));
    }
    String version =
        Optional.ofNullable(manifest.get().getValue(Attributes.Name.IMPLEMENTATION_VERSION))
            .orElse("0");
    return new AppJar(main, new Release(version, sha256(jar), jar.length), Optional.empty());
  }

  private static String attribute(Attributes manifest, String name, String meaning)
      throws BadAppException {
    String value = manifest.getValue(name);
    if (value == null || value.isBlank()) {
      throw new BadAppException("the jar's manifest has no " + name + ", " + meaning);
    }
    return value.strip();
  }

  private static void checkApi(String text) throws BadAppException {
    Integer api = Ints.tryParse(text);
    if (api == null) {
      throw new BadAppException("the manifest's " + API + " must be a number, got " + text);
    } else if (api < 1 || api > App.API) {
      throw new BadAppException(
          "the app needs API version %d, but this replica supports up to %d"
              .formatted(api, App.API));
    }
  }

  static String sha256(byte[] bytes) {
    return Hashing.sha256().hashBytes(bytes).toString();
  }
}
