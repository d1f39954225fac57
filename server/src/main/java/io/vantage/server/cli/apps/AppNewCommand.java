package io.vantage.server.cli.apps;

import com.google.common.base.CaseFormat;
import com.google.common.io.Resources;
import io.vantage.northbound.App;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.base.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.lang.model.SourceVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates the Maven project of a new app. */
@Command(
    name = "new",
    description = {
      "Creates a Maven project for a new app.",
      "It contains a learning switch to start from, and a test that runs on simulated switches. Build it with"
          + " 'mvn -q verify', and install its jar with 'vantage app install'."
    },
    footer = "  vantage app new my-app")
final class AppNewCommand extends LocalCommand {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*(-[a-z0-9]+)*");
  private static final Pattern PACKAGE = Pattern.compile("[a-z][a-z0-9_]*(\\.[a-z][a-z0-9_]*)*");
  private static final int MAX_NAME = 40;
  private static final String TEMPLATE = "/io/vantage/server/apps/template/";

  @Parameters(
      paramLabel = "NAME",
      description = "Name of the app: lower-case letters, digits and dashes, for example my-app.")
  private String name;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory to create (default: the name of the app).")
  private Optional<Path> directory = Optional.empty();

  @Option(
      names = "--package",
      paramLabel = "PACKAGE",
      description = "Java package of the app (default: ${DEFAULT-VALUE}).")
  private String javaPackage = "org.example";

  @Override
  public Integer call() throws IOException {
    check();
    Path project = directory.orElse(Path.of(name));
    if (Files.exists(project)) {
      throw new CliException(ExitCode.USAGE, project + " already exists");
    }
    Map<String, String> values = values();
    String path = javaPackage.replace('.', '/') + "/" + values.get("@CLASS@");
    write("pom.xml.txt", project.resolve("pom.xml"), values);
    write("README.md.txt", project.resolve("README.md"), values);
    write("App.java.txt", project.resolve("src/main/java/" + path + ".java"), values);
    write("AppTest.java.txt", project.resolve("src/test/java/" + path + "Test.java"), values);
    Path launcher = Path.of(System.getProperty("vantage.home", ""), "vantage");
    out()
        .printf(
            "%s%nnext: cd %s && mvn -q verify && %3$s app stop forwarding && %3$s app install target/%4$s-1.0.jar%n",
            project.resolve("src/main/java/" + path + ".java"), project, launcher, name);
    return ExitCode.OK;
  }

  private void check() {
    if (!NAME.matcher(name).matches() || name.length() > MAX_NAME) {
      throw CliException.usage(
          "NAME '%s' must be lower-case letters, digits and single dashes, at most %s characters",
          name, MAX_NAME);
    }
    if (!PACKAGE.matcher(javaPackage).matches()
        || !SourceVersion.isName(javaPackage)
        || (javaPackage + ".").matches("(java|io\\.vantage)\\..*")) {
      throw CliException.usage(
          "--package '%s' must be a Java package name, but not one of Java's or Vantage's",
          javaPackage);
    }
  }

  private Map<String, String> values() {
    return Map.of(
        "@NAME@",
        name,
        "@CLASS@",
        CaseFormat.LOWER_HYPHEN.to(CaseFormat.UPPER_CAMEL, name) + "App",
        "@PACKAGE@",
        javaPackage,
        "@API@",
        String.valueOf(App.API),
        "@VERSION@",
        Version.of("version"),
        "@REPOSITORY@",
        repository(),
        "@SLF4J@",
        Version.of("slf4j"),
        "@JUNIT@",
        Version.of("junit"),
        "@ASSERTJ@",
        Version.of("assertj"));
  }

  /**
   * Returns the POM section that points to the Maven repository of this Vantage installation. It is
   * empty for a source checkout, which publishes to the local Maven repository.
   */
  private static String repository() {
    Path shipped = Path.of(System.getProperty("vantage.home", ""), "repository");
    if (!Files.isDirectory(shipped)) {
      return "";
    }
    return """

      <repositories>
        <!-- Comes with the installation of Vantage. -->
        <repository>
          <id>vantage</id>
          <url>%s</url>
          <releases><checksumPolicy>ignore</checksumPolicy></releases>
          <snapshots><checksumPolicy>ignore</checksumPolicy></snapshots>
        </repository>
      </repositories>
    """
        .formatted(shipped.toUri().toASCIIString().replace("&", "&amp;"));
  }

  private static void write(String template, Path file, Map<String, String> values)
      throws IOException {
    String text =
        Resources.toString(
            Resources.getResource(AppNewCommand.class, TEMPLATE + template),
            StandardCharsets.UTF_8);
    for (Map.Entry<String, String> value : values.entrySet()) {
      text = text.replace(value.getKey(), value.getValue());
    }
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, text);
  }
}
