package io.vantage.devtools.docs;

import io.vantage.annotation.PublicApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Generates the Javadoc for authors of apps. It covers the types that are marked as {@link
 * PublicApi}, and the test kit.
 */
final class Javadoc {
  private static final List<String> MODULES = List.of("controller-core", "seer-election", "apps");

  /**
   * Matches the files of the test kit and the classes that it uses. They are in the test sources.
   */
  private static final Pattern KIT =
      Pattern.compile(
          "controller-core/src/test/java/io/vantage/(kit/(?!AppJars|DefaultSettings|.*Test\\.).*"
              + "|network/TestNetwork|cluster/fake/.*)"
              + "\\.java");

  private Javadoc() {}

  private static boolean isInTestKit(Path file) {
    return KIT.matcher(file.toString()).matches();
  }

  /** Writes the Javadoc into a folder, and returns its error messages. */
  static List<String> write(Path projectRoot, Path folder) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-quiet", "-Xdoclint:reference"));
    arguments.addAll(List.of("-encoding", "UTF-8", "-d", folder.toString()));
    arguments.addAll(List.of("-doctitle", "Vantage for apps", "-windowtitle", "Vantage"));
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(projectRoot.resolve(module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (Files.readString(file).contains("\n@PublicApi\n")) {
            arguments.add(file.toString());
          }
        }
      }
    }
    try (Stream<Path> tests = Files.walk(projectRoot.resolve("controller-core/src/test/java"))) {
      tests
          .filter(file -> isInTestKit(projectRoot.relativize(file)))
          .forEach(file -> arguments.add(file.toString()));
    }
    StringWriter errors = new StringWriter();
    PrintWriter into = new PrintWriter(errors);
    ToolProvider javadoc = ToolProvider.findFirst("javadoc").orElseThrow();
    int status = javadoc.run(into, into, arguments.toArray(String[]::new));
    return status == 0 ? List.of() : errors.toString().lines().toList();
  }
}
