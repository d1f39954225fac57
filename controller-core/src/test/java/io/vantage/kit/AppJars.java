package io.vantage.kit;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles apps and packs them into jars. */
public final class AppJars {
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Stays open, because it keeps the tables of contents of all libraries. */
  private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

  private AppJars() {}

  /** A jar with an app {@code test.Mine} of this name, whose start does what is given. */
  public static byte[] app(String name, String version, String start) {
    return jar(manifest("test.Mine", "1", version), compiled("test.Mine", source(name, start)));
  }

  /** A jar with a placement strategy of this name, whose {@code decide(now)} does what is given. */
  public static byte[] strategy(String name, String decide) {
    String source =
        """
        package test;
        import io.vantage.seer.placement.*;
        public class Mine implements StrategyApp {
          @Override public String name() { return "%s"; }
          @Override public java.util.List<Decision> decide(Situation now) { %s }
        }
        """
            .formatted(name, decide);
    return jar(manifest("test.Mine", "1", "1"), compiled("test.Mine", source));
  }

  /** The source of an app {@code test.Mine}. */
  public static String source(String name, String start) {
    return """
    package test;
    import io.vantage.model.*;
    import io.vantage.model.packet.*;
    import io.vantage.model.rule.*;
    import io.vantage.northbound.*;
    public class Mine implements App {
      public record Settings(int priority, String mode) {
        public Settings {
          if (priority < 1) {
            throw new IllegalArgumentException("priority must be at least 1, is " + priority);
          }
        }
      }
      @Override public String name() { return "%s"; }
      @Override public void start(AppContext context) { %s }
    }
    """
        .formatted(name, start);
  }

  /** Main attributes of an app's manifest. */
  public static Map<String, String> manifest(String mainClass, String api, String version) {
    Map<String, String> manifest = new LinkedHashMap<>();
    manifest.put("Vantage-App", mainClass);
    manifest.put("Vantage-Api", api);
    manifest.put("Implementation-Version", version);
    return manifest;
  }

  /** A jar of these entries. */
  public static byte[] jar(Map<String, String> attributes, Map<String, byte[]> entries) {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.forEach((name, value) -> manifest.getMainAttributes().putValue(name, value));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream out = new JarOutputStream(bytes, manifest)) {
      for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
        out.putNextEntry(new ZipEntry(entry.getKey()));
        out.write(entry.getValue());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** The classes of the source file of a class, by their names in a jar. */
  public static Map<String, byte[]> compiled(String className, String source) {
    StringWriter errors = new StringWriter();
    Map<String, ByteArrayOutputStream> classes = new LinkedHashMap<>();
    List<String> options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
    List<JavaFileObject> sources = List.of(file(className, source));
    if (!COMPILER.getTask(errors, inMemory(classes), null, options, null, sources).call()) {
      throw new AssertionError(errors.toString());
    }
    Map<String, byte[]> entries = new LinkedHashMap<>();
    classes.forEach((name, bytes) -> entries.put(name, bytes.toByteArray()));
    return entries;
  }

  /** Has the compiler write classes here, by their names in a jar. */
  private static JavaFileManager inMemory(Map<String, ByteArrayOutputStream> classes) {
    return new ForwardingJavaFileManager<>(FILES) {
      @Override
      public JavaFileObject getJavaFileForOutput(
          Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
        String entry = className.replace('.', '/') + kind.extension;
        return new SimpleJavaFileObject(URI.create("memory:///" + entry), kind) {
          @Override
          public OutputStream openOutputStream() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            classes.put(entry, bytes);
            return bytes;
          }
        };
      }
    };
  }

  private static JavaFileObject file(String className, String source) {
    return new SimpleJavaFileObject(
        URI.create("string:///" + className.replace('.', '/') + ".java"),
        JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return source;
      }
    };
  }

  /** Bytes that are no jar. */
  public static byte[] garbage() {
    return "this is not a jar".getBytes(StandardCharsets.UTF_8);
  }
}
