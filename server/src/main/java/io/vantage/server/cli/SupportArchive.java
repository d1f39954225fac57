package io.vantage.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.vantage.server.local.Scratch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of a bug report. What cannot be read is noted, and stops nothing. Not thread-safe. */
final class SupportArchive {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int MAX_LOG_BYTES = 5 << 20;
  private static final String LOG_DIRECTORY = "vantage.logging.directory";
  private static final List<String> STATE =
      List.of(
          "cluster members partitions alarms seer switches ports links hosts flows groups meters intents apps"
              .split(" "));

  private final Map<String, String> files = new TreeMap<>();
  private final List<String> missing = new ArrayList<>();
  private final Secrets secrets = new Secrets();

  /** Returns what could not be read, and why. */
  List<String> missing() {
    return List.copyOf(missing);
  }

  void lacks(String what) {
    missing.add(what);
  }

  void add(String name, Callable<String> content) {
    try {
      files.put(name, content.call());
    } catch (AccessDeniedException e) {
      lacks(e.getFile() + ": no permission; try sudo");
    } catch (Exception e) {
      lacks(name + ": " + e.getMessage());
    }
  }

  /** Adds what a program prints, errors too, if it is installed. */
  void addOutput(String name, String... command) throws IOException, InterruptedException {
    try (Scratch scratch = Scratch.onDisk("vantage-support")) {
      Path output = scratch.path().resolve("output");
      Process process;
      try {
        process =
            new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
      } catch (IOException notInstalled) {
        return;
      }
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        lacks(command[0] + " did not end in time");
      }
      add(name, () -> end(output));
    }
  }

  /** Adds the state and the settings that a replica reports. */
  void addState(RunningReplica replica) {
    String folder = "replicas/" + replica.id() + "/";
    ApiClient api = new ApiClient(List.of(replica.url()), PATIENCE);
    for (String path : STATE) {
      add(folder + path + ".json", () -> api.get(path).toPrettyString());
    }
    add(folder + "settings.json", () -> settings(api).toPrettyString());
    add(
        folder + "metrics.txt",
        () -> {
          try (InputStream in =
              ApiClient.authorized(replica.url(), "/metrics", PATIENCE).getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
          }
        });
  }

  /** Only the settings of built-in apps and of SEER are known to hold no secrets. */
  private JsonNode settings(ApiClient api) {
    ObjectNode all = JsonText.object();
    ObjectNode apps = all.putObject("apps");
    for (JsonNode app : api.get("apps").path("apps")) {
      String name = app.path("name").asText();
      try {
        JsonNode own = api.get("apps/" + name + "/settings");
        apps.set(name, app.path("broughtAlong").asBoolean() ? own : secrets.masked("", own));
      } catch (CliException e) {
        if (e.exitCode() != ExitCode.NOT_FOUND) { // else it has none
          throw e;
        }
      }
    }
    ObjectNode shared = all.putObject("configuration");
    for (JsonNode entry : api.get("configuration").path("configuration")) {
      String key = entry.path("key").asText();
      JsonNode value = entry.path("value");
      shared.set(key, key.equals("seer.strategy") ? value : secrets.masked(key, value));
    }
    return all;
  }

  /**
   * Adds a configuration file, even an invalid one, and the logs that it names. Leaves out its
   * comments, the values of environment variables, and the files for TLS.
   */
  void addConfiguration(Path file) {
    add(
        "files" + file,
        () -> {
          Files.newInputStream(file).close(); // tells why it cannot be read
          Config config;
          try {
            config = ConfigFactory.parseFile(file.toFile());
          } catch (ConfigException e) { // whose message quotes the file
            int line = e.origin() == null ? 0 : e.origin().lineNumber();
            throw new IOException("syntax error in line " + line, e);
          }
          addLogsOf(config, file);
          return known(config).root().render(ConfigRenderOptions.concise().setFormatted(true));
        });
  }

  /** No setting of Vantage is a secret; any other may be one. */
  private static Config known(Config config) {
    Config reference = ConfigFactory.parseResources(SupportArchive.class, "/reference.conf");
    Config rest = config;
    for (var entry : config.entrySet()) {
      if (!reference.hasPath(entry.getKey())) {
        rest = rest.withValue(entry.getKey(), ConfigValueFactory.fromAnyRef(Secrets.REMOVED));
      }
    }
    return rest;
  }

  private void addLogsOf(Config config, Path file) {
    try {
      String directory = config.hasPath(LOG_DIRECTORY) ? config.getString(LOG_DIRECTORY) : "";
      if (!directory.isEmpty()) {
        addLogs(file.resolveSibling(directory).normalize());
      }
    } catch (ConfigException e) {
      lacks("the logs of " + file + ": logging.directory is not a plain text");
    }
  }

  /** Adds the ends of the logs in a directory, if it exists. */
  void addLogs(Path directory) {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.{log,out}")) {
      for (Path log : logs) {
        // A crash report of Java has the environment and parts of the memory.
        if (!log.getFileName().toString().startsWith("hs_err")) {
          add("files" + log, () -> end(log));
        }
      }
    } catch (AccessDeniedException e) {
      lacks(directory + ": no permission; try sudo");
    } catch (NoSuchFileException e) {
      return;
    } catch (IOException e) {
      lacks(directory + ": " + e.getMessage());
    }
  }

  /** Follows no link, with which a replica could make root pack any file. */
  private static String end(Path log) throws IOException {
    try (InputStream in = Files.newInputStream(log, LinkOption.NOFOLLOW_LINKS)) {
      long skipped = in.skip(Math.max(0, Files.size(log) - MAX_LOG_BYTES));
      String text = new String(in.readNBytes(MAX_LOG_BYTES), UTF_8);
      return skipped == 0 ? text : text.substring(text.indexOf('\n') + 1);
    }
  }

  /** Writes a zip archive with all files in one folder, and returns their number. */
  int write(OutputStream out, String folder) throws IOException {
    if (!missing.isEmpty()) {
      files.put("missing.txt", String.join("\n", missing) + "\n");
    }
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(folder + "/" + file.getKey()));
        zip.write(secrets.without(file.getValue()).getBytes(UTF_8));
      }
    }
    return files.size();
  }
}
