package io.vantage.devtools.mutations;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A small change to the source code, usually one that puts a known defect back. The file format is
 * described in {@code devtools/mutations/README.md}.
 *
 * @param description what the defect is, and which workaround or commit fixed it
 */
public record Mutation(String name, String description, List<Edit> edits) {
  private static final String EXTENSION = "mutation";
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

  /**
   * A replacement in one source file.
   *
   * @param file the file's name, or the end of its path, such as {@code Voters.java}
   * @param search code that must occur exactly once in the file. White space is ignored.
   */
  public record Edit(String file, String search, String replacement) {
    private String apply(String source) {
      String regex =
          TOKEN
              .matcher(search)
              .results()
              .map(it -> Pattern.quote(it.group()))
              .collect(joining("\\s*"));
      List<MatchResult> matches = Pattern.compile(regex).matcher(source).results().toList();
      checkState(matches.size() == 1, "%s has %s matches for: %s", file, matches.size(), search);
      MatchResult match = matches.get(0);
      return source.substring(0, match.start()) + replacement + source.substring(match.end());
    }
  }

  /** Reads all mutations of a checkout, sorted by name. */
  public static List<Mutation> readAll(Path checkout) throws IOException {
    List<Mutation> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(checkout.resolve("devtools/mutations"))) {
      for (Path file : files.sorted().toList()) {
        if (MoreFiles.getFileExtension(file).equals(EXTENSION)) {
          all.add(parse(MoreFiles.getNameWithoutExtension(file), Files.readString(file)));
        }
      }
    }
    return all;
  }

  /** Reads the mutation with the given name. */
  public static Mutation read(Path checkout, String name) throws IOException {
    return readAll(checkout).stream()
        .filter(mutation -> mutation.name.equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no mutation called " + name));
  }

  private static Mutation parse(String name, String text) {
    List<String> parts = Splitter.on("\n@@ ").splitToList(text);
    checkArgument(parts.size() > 1, "mutation %s changes nothing", name);
    List<Edit> edits =
        parts.stream()
            .skip(1)
            .map(part ->
                new Edit(
                    part.lines().findFirst().orElseThrow(), lines(part, "-"), lines(part, "+")))
            .toList();
    return new Mutation(name, parts.get(0).strip(), edits);
  }

  private static String lines(String part, String prefix) {
    return part.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .collect(joining("\n"));
  }

  /**
   * Returns the new content of each source file that this mutation changes. Writes nothing.
   *
   * @throws IllegalStateException if the mutation no longer matches the sources
   */
  public Map<Path, String> apply(Path checkout) throws IOException {
    Map<Path, String> changed = new LinkedHashMap<>();
    for (Edit edit : edits) {
      Path file = find(checkout, edit.file);
      changed.put(file, edit.apply(changed.getOrDefault(file, Files.readString(file))));
    }
    return changed;
  }

  /** Returns whether all changed files belong to the Raft layer. */
  public boolean changesOnlyRaft(Path checkout) throws IOException {
    return apply(checkout).keySet().stream()
        .allMatch(file -> file.toString().contains("/cluster/raft/"));
  }

  private static Path find(Path checkout, String name) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> modules =
        Files.newDirectoryStream(checkout, it -> Files.isDirectory(it.resolve("src/main/java")))) {
      for (Path module : modules) {
        try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
          files.filter(file -> file.endsWith(name)).forEach(found::add);
        }
      }
    }
    checkState(found.size() == 1, "expected one source file called %s, but found %s", name, found);
    return found.get(0);
  }

  /**
   * Compiles mutated copies of the changed files against the class path of this JVM.
   *
   * @param directory an empty directory for the copies and their classes
   * @throws IllegalStateException if the mutation no longer matches or compiles
   */
  public void compile(Path checkout, Path directory) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-g", "-parameters"));
    arguments.addAll(List.of("-encoding", "UTF-8", "-cp", classPath(), "-d", directory.toString()));
    for (Map.Entry<Path, String> file : apply(checkout).entrySet()) {
      Path copy = directory.resolve(file.getKey().getFileName());
      arguments.add(Files.writeString(copy, file.getValue()).toString());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    checkState(
        status == 0, "%s does not compile:\n%s", name, errors.toString(StandardCharsets.UTF_8));
  }

  /** Returns the mutated class files by their internal names. */
  public Map<String, byte[]> classFiles(Path checkout) throws IOException {
    Path directory = Files.createTempDirectory("vantage-mutation");
    try {
      compile(checkout, directory);
      Map<String, byte[]> byName = new HashMap<>();
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
          byName.put(
              directory.relativize(file).toString().replace(".class", ""),
              Files.readAllBytes(file));
        }
      }
      return byName;
    } finally {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /**
   * Returns a JVM like this one, with the classes of {@link #compile} first on its class path. The
   * caller starts it.
   */
  public static ProcessBuilder java(Path directory, String mainClass, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> !option.contains("SharedArchiveFile")) // it fits only one class path
        .forEach(command::add);
    command.addAll(List.of("-cp", directory + File.pathSeparator + classPath(), mainClass));
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }

  private static String classPath() {
    return System.getProperty("java.class.path");
  }
}
