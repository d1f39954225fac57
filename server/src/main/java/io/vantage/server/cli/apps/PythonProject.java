package io.vantage.server.cli.apps;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Iterables;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.apps.PythonJar;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.InputFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a Python app that a user wants to install.
 *
 * @param folder the absolute path of the script's folder
 * @param script the name of the file that runs the app
 * @param files the contents of all files, by their paths relative to the folder
 */
record PythonProject(Path folder, String script, SortedMap<String, byte[]> files) {
  private static final Pattern RUNS = Pattern.compile("(?m)^[^#\\n]*\\.(run|serve)\\(\\)");
  private static final Pattern NAME =
      Pattern.compile("(?m)^[^#\\n]*\\bApp\\(\\s*(?:name\\s*=\\s*)?[\"']([^\"']+)");
  private static final Pattern DOCSTRING = Pattern.compile("(?s)(\"{3}|'{3}).*?\\1");
  private static final Pattern TEST =
      Pattern.compile("(.*/)?(tests?/.*|test_.*|.*_test|conftest)\\.py");

  /** Many projects have a script with such a name, so it cannot serve as the name of an app. */
  private static final List<String> USUAL_SCRIPTS = List.of("main.py", "__main__.py", "app.py");

  /**
   * Reads a project.
   *
   * @param paths a folder, or a script. Further files and folders may follow
   */
  static PythonProject read(List<Path> paths) throws IOException {
    Path first = paths.get(0).toAbsolutePath().normalize();
    Path folder = Files.isDirectory(first) ? first : requireNonNull(first.getParent());
    SortedMap<String, byte[]> files = new TreeMap<>();
    long bytes = 0;
    for (Path given : paths) {
      Path path = given.toAbsolutePath().normalize();
      Path base = path.startsWith(folder) ? folder : requireNonNullElse(path.getParent(), path);
      for (Path file : Files.isDirectory(path) ? filesIn(path) : List.of(given)) {
        byte[] content = InputFiles.read(file, AppApi.MAX_JAR_BYTES);
        files.put(base.relativize(file.toAbsolutePath().normalize()).toString(), content);
        bytes += content.length;
        if (bytes > 4L * AppApi.MAX_JAR_BYTES) {
          throw tooLarge(files);
        }
      }
    }
    String script =
        first.equals(folder) ? scriptOf(folder, files) : folder.relativize(first).toString();
    return new PythonProject(folder, script, files);
  }

  /** Leaves out hidden files, caches and virtual environments. */
  private static List<Path> filesIn(Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> children = Files.newDirectoryStream(folder, "[!.]*")) {
      for (Path child : children) {
        if (Files.isRegularFile(child)) {
          files.add(child);
        } else if (Files.isDirectory(child)
            && !folder.toRealPath().startsWith(child.toRealPath()) // a link that leads back
            && !child.endsWith("__pycache__")
            && !Files.exists(child.resolve("pyvenv.cfg"))) {
          files.addAll(filesIn(child));
        }
      }
    }
    return files;
  }

  private static String scriptOf(Path folder, SortedMap<String, byte[]> files) {
    List<String> scripts = modules(files).filter(path -> !path.contains("/")).toList();
    List<String> running =
        scripts.stream().filter(path -> RUNS.matcher(text(files.get(path))).find()).toList();
    return Stream.of(
            scripts.contains("main.py") ? List.of("main.py") : List.<String>of(),
            running,
            scripts.stream().filter(USUAL_SCRIPTS::contains).toList())
        .filter(candidates -> candidates.size() == 1)
        .map(Iterables::getOnlyElement)
        .findFirst()
        .orElseThrow(() ->
            CliException.usage(
                "cannot tell which script in %s runs the app. Call it main.py, or name it before the folder, as in 'vantage app install %s %1$s'",
                folder, folder.resolve(Iterables.getFirst(running, "script.py"))));
  }

  private static Stream<String> modules(SortedMap<String, byte[]> files) {
    return files.keySet().stream()
        .filter(path -> path.endsWith(".py") && !TEST.matcher(path).matches());
  }

  /** Returns the code without its docstrings, which may show examples. */
  private static String text(byte[] file) {
    return DOCSTRING.matcher(new String(file, StandardCharsets.UTF_8)).replaceAll("");
  }

  /** Returns the name that the code passes to {@code App}, or else that of the script. */
  String name() {
    Set<String> inModules = modules(files).flatMap(this::nameIn).collect(Collectors.toSet());
    return nameIn(script)
        .findFirst()
        .or(() -> inModules.stream().findAny().filter(any -> inModules.size() == 1))
        .or(() ->
            Optional.of(script.replaceFirst("\\.py$", ""))
                .filter(any -> !USUAL_SCRIPTS.contains(script)))
        .orElseThrow(() ->
            CliException.usage(
                "cannot tell the name of the app in %s. Write it as App(\"my-app\"), or add --name my-app",
                folder));
  }

  private Stream<String> nameIn(String module) {
    return NAME.matcher(text(files.get(module))).results().map(found -> found.group(1)).limit(1);
  }

  byte[] toJar(PythonJar.Options options) throws IOException {
    byte[] jar = PythonJar.of(script, files, options);
    if (jar.length > AppApi.MAX_JAR_BYTES) {
      throw tooLarge(files);
    }
    return jar;
  }

  private static CliException tooLarge(SortedMap<String, byte[]> files) {
    return CliException.usage(
        "an app may have %d MiB when it is compressed. Keep large files outside its folder, such as %s",
        AppApi.MAX_JAR_BYTES >> 20,
        Collections.max(files.keySet(), Comparator.comparing(path -> files.get(path).length)));
  }
}
