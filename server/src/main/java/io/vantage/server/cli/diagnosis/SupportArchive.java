package io.vantage.server.cli.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.vantage.model.DatapathId;
import io.vantage.server.api.AlarmApi;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.AppApi;
import io.vantage.server.api.AppApi.AppResponse;
import io.vantage.server.api.ConfigurationApi;
import io.vantage.server.api.ConfigurationApi.ConfigurationResponse;
import io.vantage.server.api.EntryFilter;
import io.vantage.server.api.FlowApi;
import io.vantage.server.api.GroupApi;
import io.vantage.server.api.IntentApi;
import io.vantage.server.api.Json;
import io.vantage.server.api.MeterApi;
import io.vantage.server.api.MetricsApi;
import io.vantage.server.api.PartitionApi;
import io.vantage.server.api.PortApi;
import io.vantage.server.api.ReplicaApi;
import io.vantage.server.api.RouteApi;
import io.vantage.server.api.SeerApi;
import io.vantage.server.api.SwitchApi;
import io.vantage.server.api.TopologyApi;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.cluster.RunningReplica;
import io.vantage.server.client.ApiClient;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Collects the files of a bug report. Anything that cannot be read is listed as missing, and the
 * collection continues. This class is not thread-safe.
 */
final class SupportArchive {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_LOG_BYTES = 5 << 20;
  private static final String LOG_DIRECTORY = "vantage.logging.directory";

  private final Map<String, String> files = new TreeMap<>();
  private final List<String> missing = new ArrayList<>();
  private final Secrets secrets = new Secrets();

  /** Returns what could not be read, and why. */
  List<String> missing() {
    return List.copyOf(missing);
  }

  void addMissing(String what) {
    missing.add(what);
  }

  void add(String name, Callable<String> content) {
    try {
      files.put(name, content.call());
    } catch (AccessDeniedException e) {
      addMissing(e.getFile() + ": no permission. Try sudo");
    } catch (Exception e) {
      addMissing(name + ": " + e.getMessage());
    }
  }

  /** Adds the standard output and standard error of a program, if the program is installed. */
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
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        addMissing(command[0] + " did not end in time");
      }
      add(name, () -> tail(output));
    }
  }

  /** Adds the state and the settings that a replica reports. */
  void addState(RunningReplica replica) {
    String folder = "replicas/" + replica.id() + "/";
    ApiClient api = new ApiClient(List.of(replica.url()), TIMEOUT);
    Optional<DatapathId> all = Optional.empty();
    Map<String, Supplier<?>> parts = new HashMap<>();
    parts.put("cluster", api.of(ReplicaApi.class)::getCluster);
    parts.put("members", api.of(ReplicaApi.class)::listMembers);
    parts.put("partitions", api.of(PartitionApi.class)::listPartitions);
    parts.put("alarms", () -> api.of(AlarmApi.class).listAlarms(all));
    parts.put("seer", api.of(SeerApi.class)::getSeer);
    parts.put("switches", api.of(SwitchApi.class)::listSwitches);
    parts.put("ports", () -> api.of(PortApi.class).listPorts(all));
    parts.put("links", () -> api.of(TopologyApi.class).listLinks(all));
    parts.put("hosts", () -> api.of(TopologyApi.class).listHosts(all));
    parts.put(
        "flows",
        () ->
            api.of(FlowApi.class).listFlows(all, EntryFilter.ALL, Optional.empty(), false, false));
    parts.put("groups", () -> api.of(GroupApi.class).listGroups(all, EntryFilter.ALL));
    parts.put("meters", () -> api.of(MeterApi.class).listMeters(all, EntryFilter.ALL));
    parts.put("intents", () -> api.of(IntentApi.class).listIntents(Optional.empty()));
    parts.put("routes", api.of(RouteApi.class)::listRoutes);
    parts.put("apps", api.of(AppApi.class)::listApps);
    parts.put("settings", () -> settings(api));
    parts.forEach(
        (name, read) -> add(folder + name + ".json", () -> ApiOptions.toJson(read.get())));
    add(
        folder + "metrics.txt",
        () -> new String(api.of(MetricsApi.class).getMetrics().bytes(), UTF_8));
  }

  /**
   * Returns the settings of the apps, and the replicated configuration. Values are masked, except
   * those of built-in apps and of SEER, which are known to contain no secrets.
   */
  private JsonNode settings(ApiClient api) {
    ObjectNode all = Json.MAPPER.createObjectNode();
    ObjectNode apps = all.putObject("apps");
    for (AppResponse app : api.of(AppApi.class).listApps()) {
      String name = app.name();
      try {
        JsonNode appSettings = api.of(AppApi.class).getSettingsOfApp(name);
        apps.set(name, app.builtIn() ? appSettings : secrets.masked("", appSettings));
      } catch (ApiException e) {
        // NOT_FOUND only means that the app has no settings.
        if (e.status() != ApiException.NOT_FOUND) {
          throw e;
        }
      }
    }
    ObjectNode shared = all.putObject("configuration");
    for (ConfigurationResponse entry : api.of(ConfigurationApi.class).listConfiguration()) {
      String key = entry.key();
      JsonNode value = TextNode.valueOf(entry.value());
      shared.set(key, key.equals("seer.strategy") ? value : secrets.masked(key, value));
    }
    return all;
  }

  /**
   * Adds a configuration file, even an invalid one, and the logs in its log directory. Comments,
   * the values of environment variables and the TLS files are left out.
   */
  void addConfiguration(Path file) {
    add(
        "files" + file,
        () -> {
          // Open the file first, to get a precise error if it cannot be read.
          Files.newInputStream(file).close();
          Config config;
          try {
            config = ConfigFactory.parseFile(file.toFile());
          } catch (ConfigException e) {
            // Do not report the exception's message, because it quotes the file and may contain a
            // secret.
            int line = e.origin() == null ? 0 : e.origin().lineNumber();
            throw new IOException("syntax error in line " + line, e);
          }
          addLogsOf(config, file);
          return maskUnknownKeys(config)
              .root()
              .render(ConfigRenderOptions.concise().setFormatted(true));
        });
  }

  /**
   * Masks the values of all unknown keys. Vantage's own settings contain no secrets, but other keys
   * might.
   */
  private static Config maskUnknownKeys(Config config) {
    Config reference = ConfigFactory.parseResources(SupportArchive.class, "/reference.conf");
    Config result = config;
    for (var entry : config.entrySet()) {
      if (!reference.hasPath(entry.getKey())) {
        result = result.withValue(entry.getKey(), ConfigValueFactory.fromAnyRef(Secrets.REMOVED));
      }
    }
    return result;
  }

  private void addLogsOf(Config config, Path file) {
    try {
      String directory = config.hasPath(LOG_DIRECTORY) ? config.getString(LOG_DIRECTORY) : "";
      if (!directory.isEmpty()) {
        addLogs(file.resolveSibling(directory).normalize());
      }
    } catch (ConfigException e) {
      addMissing("the logs of " + file + ": logging.directory is not a plain text");
    }
  }

  /** Adds the last part of each log in a directory, if the directory exists. */
  void addLogs(Path directory) {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, "*.{log,out}")) {
      for (Path log : logs) {
        // Skip JVM crash reports, because they contain the environment and parts of the memory.
        if (!log.getFileName().toString().startsWith("hs_err")) {
          add("files" + log, () -> tail(log));
        }
      }
    } catch (AccessDeniedException e) {
      addMissing(directory + ": no permission. Try sudo");
    } catch (NoSuchFileException e) {
      return;
    } catch (IOException e) {
      addMissing(directory + ": " + e.getMessage());
    }
  }

  /**
   * Returns the last part of a log. Symbolic links are not followed, because a replica could use
   * one to make root include any file.
   */
  private static String tail(Path log) throws IOException {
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
