package io.vantage.server.cli.apps;

import io.vantage.model.rule.FlowState;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.PythonJar;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.InputFiles;
import io.vantage.server.cli.base.ReadOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.node.ObjectNode;

/** The commands for apps. */
@Command(
    name = "app",
    description = "Lists, creates, installs, starts, stops and configures apps.",
    subcommands = AppNewCommand.class)
public final class AppCommands {
  private static final String APP = "Name of the app, as 'vantage app list' shows it.";

  /** The number of characters before a syntax error that its message quotes. */
  private static final int QUOTED_CHARS = 30;

  /** Python itself needs about half of this. */
  private static final int MIN_MEMORY_MIB = 32;

  @Command(
      description = {
        "Lists the apps and their status on each replica.",
        "If several apps would forward a packet, the first in the ORDER wins. LATE"
            + " counts the calls of an app that took longer than 100 ms. If an app has thrown"
            + " exceptions, the last one is shown below the table."
      },
      footer = "  vantage app list")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "apps", () -> api.of(AppApi.class).listApps(), apps -> AppTable.print(apps, api.out()));
  }

  @Command(
      description = {
        "Installs a Python or Java app on all replicas, and keeps it running.",
        "An installed app of the same name is replaced while traffic keeps flowing. If the new"
            + " version fails to start, the last good one stays."
      },
      footer = {
        "  vantage app install firewall.py",
        "  vantage app install my-project/",
        "  vantage app install target/my-app-1.0.jar"
      })
  static void install(
      @Mixin AppChange change,
      @Parameters(
              paramLabel = "PATH",
              arity = "1..*",
              description =
                  "The folder of a Python app. Or its script, followed by the files and folders that it needs. Or the jar of a Java app.")
          List<Path> paths,
      @Option(
              names = "--name",
              paramLabel = "APP",
              description =
                  "Name of a Python app (default: the name in App(\"...\"), or else that of the script).")
          Optional<String> name,
      @Option(
              names = "--memory",
              paramLabel = "MIB",
              description =
                  "A Python app that uses more memory than this is restarted (default: "
                      + PythonJar.DEFAULT_MEMORY_MIB
                      + ").")
          Optional<Integer> memoryMib)
      throws IOException {
    byte[] jar;
    if (Files.isDirectory(paths.get(0)) || paths.get(0).toString().endsWith(".py")) {
      if (memoryMib.filter(mib -> mib < MIN_MEMORY_MIB).isPresent()) {
        throw CliException.usage("--memory must be at least %d", MIN_MEMORY_MIB);
      }
      PythonProject project = PythonProject.read(paths);
      jar =
          project.toJar(
              new PythonJar.Options(
                  name.orElseGet(project::name), memoryMib.orElse(PythonJar.DEFAULT_MEMORY_MIB)));
    } else if (paths.size() > 1 || name.isPresent() || memoryMib.isPresent()) {
      throw CliException.usage("a Java app must be one jar, without --name and --memory");
    } else {
      jar = InputFiles.read(paths.get(0), AppApi.MAX_JAR_BYTES);
    }
    change.print(change.awaitInstalled(change.apps().installApp(jar)));
    change.awaitConvergence();
  }

  @Command(
      description = {
        "Returns an installed app to its previous version.",
        "Its settings and maps stay as they are. A second rollback undoes the first."
      },
      footer = "  vantage app rollback my-app")
  static void rollback(
      @Mixin AppChange change, @Parameters(paramLabel = "APP", description = APP) String app) {
    change.print(change.awaitInstalled(change.apps().rollBackApp(app)));
    change.awaitConvergence();
  }

  @Command(
      description = {
        "Stops an app on all replicas and removes it.",
        "Also deletes its settings, flow rules, groups and meters."
      },
      footer = "  vantage app remove my-app")
  static void remove(
      @Mixin AppChange change, @Parameters(paramLabel = "APP", description = APP) String app) {
    change.print(change.apps().removeApp(app), "app " + app + " removed");
  }

  @Command(
      description = "Starts an app on all replicas, even if it has failed.",
      footer = "  vantage app start acl")
  static void start(
      @Mixin AppChange change, @Parameters(paramLabel = "APP", description = APP) String app) {
    change.print(change.setState(app, RunState.RUNNING));
    awaitRules(change, app);
  }

  /** Waits for the switches, and then warns of problems such as rules that a switch has refused. */
  private static void awaitRules(ApiOptions api, String app) {
    api.awaitConvergence();
    api.warn(api.of(AppApi.class).getApp(app).warnings());
  }

  @Command(
      description = {
        "Stops an app on all replicas, and leaves it installed.",
        "An app of yours loses its rules and intents. A built-in policy keeps its rules."
      },
      footer = "  vantage app stop acl --clear")
  static void stop(
      @Mixin AppChange change,
      @Parameters(paramLabel = "APP", description = APP) String app,
      @Option(
              names = "--clear",
              description =
                  "Also deletes the app's flow rules, groups and meters, even if the app is"
                      + " already stopped.")
          boolean clear) {
    FlowApi flows = change.of(FlowApi.class, 60);
    EntryFilter owned = EntryFilter.ownedBy(app);
    BooleanSupplier hasRules =
        () -> !flows.listFlows(Optional.empty(), owned, Optional.empty(), false, false).isEmpty();
    // An app in another process, such as a Ryu app, is no longer listed when it has ended.
    Optional<AppApi.AppResponse> listed =
        change.of(AppApi.class).listApps().stream()
            .filter(each -> each.name().equals(app))
            .findAny();
    Optional<String> version = listed.map(AppApi.AppResponse::version);
    if (version.equals(Optional.of("remote"))) {
      change.print(
          change.apps().setStateOfApp(app, new AppApi.AppStateRequest(RunState.STOPPED)),
          "the rules of the crashed app " + app + " are removed");
      change.awaitConvergence();
      return;
    }
    if (version.isPresent() || !clear || !hasRules.getAsBoolean()) {
      change.print(change.setState(app, RunState.STOPPED));
    }
    if (clear) {
      // Remove the rules first, because they use groups and meters.
      flows.removeFlows(Optional.empty(), Optional.of(app), Optional.empty());
      GroupApi groups = change.of(GroupApi.class);
      groups.listGroups(Optional.empty(), owned).stream()
          .filter(group -> group.status().state() != FlowState.PENDING_REMOVE)
          .forEach(group ->
              groups.removeGroup(group.dpid(), group.id(), Optional.empty(), Optional.of(app)));
      MeterApi meters = change.of(MeterApi.class);
      meters.listMeters(Optional.empty(), owned).stream()
          .filter(meter -> meter.status().state() != FlowState.PENDING_REMOVE)
          .forEach(meter ->
              meters.removeMeter(meter.dpid(), meter.id(), Optional.empty(), Optional.of(app)));
      change.awaitConvergence();
    } else if (listed.filter(each -> !each.builtIn()).isPresent()) {
      change.awaitConvergence();
    } else if (!change.json && !BuiltInApps.isForwarder(app) && hasRules.getAsBoolean()) {
      change.out().println("its flow rules remain on the switches. --clear deletes them");
    }
  }

  @Command(
      description = {
        "Prints the latest messages of an installed app.",
        "The log of all replicas is merged, and includes stack traces. With --json, it prints one object per"
            + " message."
      },
      footer = "  vantage app log my-app --follow")
  static void log(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "APP", description = APP) String app,
      @Option(names = "--follow", description = "Keeps printing new messages until Ctrl-C.")
          boolean follow)
      throws InterruptedException {
    AppLogPrinter log = new AppLogPrinter(api, app);
    log.printNew();
    while (follow && !api.out().checkError()) {
      Thread.sleep(AppLogPrinter.POLL_INTERVAL.toMillis());
      log.printNew();
    }
  }

  @Command(
      description = {
        "Shows the settings of an app, or changes some of them.",
        "The app is not restarted, and need not be running. A setting that does not fit"
            + " the current network causes a warning. If the app considers the setting"
            + " harmful, the change is refused."
      },
      footer = "  vantage app settings my-app priority=20 'hosts=[\"10.0.0.1\"]'")
  static void settings(
      @Mixin ApiOptions api,
      @Parameters(index = "0", paramLabel = "APP", description = APP) String app,
      @Parameters(
              index = "1..*",
              paramLabel = "KEY=VALUE",
              description = "Setting to change. VALUE is JSON, or a string without quotes.")
          List<String> changes) {
    if (changes != null) {
      ObjectNode changed = Json.MAPPER.createObjectNode();
      changes.forEach(change -> parseSetting(change, changed));
      AppResponse before = api.of(AppApi.class).getApp(app);
      api.warn(api.of(AppApi.class).changeSettingsOfApp(app, changed).warnings());
      awaitRules(api, app);
      api.warn(AppChange.newFailures(before, api.of(AppApi.class).getApp(app)));
    }
    api.out().println(api.of(AppApi.class).getSettingsOfApp(app).toPrettyString());
  }

  private static void parseSetting(String change, ObjectNode settings) {
    int equals = change.indexOf('=');
    if (equals < 1) {
      throw CliException.usage("'%s' must be KEY=VALUE", change);
    }
    String key = change.substring(0, equals);
    String value = change.substring(equals + 1);
    settings.put(key, value);
    try {
      if (!value.isBlank()) {
        settings.set(
            key,
            Json.MAPPER.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(value));
      }
    } catch (JacksonException e) {
      if (value.strip().matches("(?s)[\\[{\"].*")) { // Anything else is a string without quotes.
        int at = (int) Math.max(0, Math.min(value.length(), e.getLocation().getCharOffset()));
        throw CliException.usage(
            "%s: invalid JSON after '%s'. Write a list as '%1$s=[\"a\", \"b\"]', with both kinds of quotes",
            key, value.substring(Math.max(0, at - QUOTED_CHARS), at));
      }
    }
  }
}
