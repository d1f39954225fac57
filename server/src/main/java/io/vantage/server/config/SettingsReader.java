package io.vantage.server.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import io.vantage.cluster.ClusterSettings.Timing;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Assignment;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.seer.elector.Strategies;
import io.vantage.seer.placement.PlacementSettings;
import io.vantage.seer.placement.VantageSettings;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.ListedApps;
import io.vantage.server.config.ReplicaSettings.HttpSettings;
import io.vantage.server.config.ReplicaSettings.LoggingSettings;
import io.vantage.server.config.ReplicaSettings.OpenFlowOptions;
import io.vantage.server.config.ReplicaSettings.TlsSettings;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.event.Level;

/**
 * Reads {@link ReplicaSettings} from a HOCON file. {@code reference.conf} provides all valid keys
 * and their defaults. The reader reports all problems at once, each with its file, line, key and
 * the violated rule.
 */
public final class SettingsReader {
  private static final String ROOT = "vantage";
  private static final int MAX_PARTITIONS = 64;
  private static final Duration TENTH_OF_A_SECOND = Duration.ofMillis(100);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static final Map<String, Boolean> FLAGS = ImmutableMap.of("false", false, "true", true);

  private static final Map<String, AwaitRestore> AWAIT_RESTORE =
      ImmutableMap.of(
          "auto",
          AwaitRestore.IF_IT_HAS_DENIALS,
          "true",
          AwaitRestore.ALWAYS,
          "false",
          AwaitRestore.NEVER);

  /** The policies for a switch that is not listed. */
  private static final Map<String, Assignment> POLICIES =
      ImmutableMap.of("regional", Assignment.REGIONAL, "hash", Assignment.HASH);

  private final Path base;
  private final List<ConfigProblem> problems = new ArrayList<>();

  private SettingsReader(Path base) {
    this.base = base;
  }

  /**
   * Reads a file.
   *
   * @throws BadConfigurationException with every problem found
   */
  public static ReplicaSettings read(Path file) {
    Path absolute = file.toAbsolutePath().normalize();
    if (!Files.isRegularFile(absolute) || !Files.isReadable(absolute)) {
      String rule = Files.exists(absolute) ? "is not a readable file" : "does not exist";
      throw new BadConfigurationException(
          List.of(new ConfigProblem(absolute.toString(), 0, "", rule)));
    }
    return new SettingsReader(absolute.getParent())
        .read(() -> ConfigFactory.parseFile(absolute.toFile()), absolute.toString());
  }

  /**
   * Reads the settings from a map with keys such as {@code http.port}, and validates them like a
   * file.
   *
   * @param base the directory against which relative paths are resolved
   */
  public static ReplicaSettings read(Map<String, ?> values, Path base) {
    return new SettingsReader(base.toAbsolutePath().normalize())
        .read(() -> ConfigFactory.parseMap(values).atPath(ROOT), "the command line");
  }

  /** Formats a map with keys such as {@code http.port} as a configuration file. */
  public static String text(Map<String, ?> values) {
    return ConfigFactory.parseMap(values)
        .atPath(ROOT)
        .root()
        .render(ConfigRenderOptions.concise().setFormatted(true).setJson(false));
  }

  /** Reads a configuration file into a map. This is the inverse of {@link #text}. */
  public static Map<String, Object> values(Path file) {
    Map<String, Object> values = new TreeMap<>();
    ConfigFactory.parseFile(file.toFile())
        .resolve()
        .getConfig(ROOT)
        .entrySet()
        .forEach(each -> values.put(each.getKey(), each.getValue().unwrapped()));
    return values;
  }

  private ReplicaSettings read(Supplier<Config> values, String source) {
    try {
      Config userConfig = values.get();
      Config reference = ConfigFactory.parseResources(SettingsReader.class, "/reference.conf");
      Config merged = userConfig.withFallback(reference).resolve();
      // The library cannot resolve "+=" against another configuration, so that comes first.
      Config own = userConfig.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
      new ConfigValues(own.resolveWith(merged), "", problems).checkKeys(reference.root());
      ReplicaSettings settings =
          replicaSettings(new ConfigValues(merged, "", problems).section(ROOT));
      if (problems.isEmpty()) {
        return settings;
      }
    } catch (ConfigException e) {
      // If there are problems already, the cause is a section that is not an object, and that has
      // been reported.
      if (problems.isEmpty()) {
        problems.add(syntaxProblem(source, e));
      }
    }
    problems.sort(Comparator.comparing(ConfigProblem::source).thenComparing(ConfigProblem::line));
    throw new BadConfigurationException(problems);
  }

  private static ConfigProblem syntaxProblem(String source, ConfigException e) {
    String message = String.valueOf(e.getMessage()).replaceAll("\\s*\\n\\s*", " ");
    String rule = message.replaceFirst("^.*?: \\d+: ", "");
    return e.origin() == null
        ? new ConfigProblem(source, 0, "", rule)
        : ConfigProblem.at(e.origin(), "", rule);
  }

  private ReplicaSettings replicaSettings(ConfigValues values) {
    int problemsBefore = problems.size();
    List<Replica> members = members(values);
    boolean membersAreValid = problems.size() == problemsBefore;
    Path dataDirectory = base.resolve(values.name("data-directory")).normalize();
    List<String> names = members.stream().map(member -> member.id().name()).toList();
    String replica = values.name("replica");
    if (membersAreValid && !names.contains(replica)) {
      values.reject(
          "replica", "must be one of the replicas in 'members': " + String.join(", ", names));
    }
    boolean joins = values.choice("join", FLAGS);
    int partitions =
        values.text("partitions").equals("auto")
            ? Math.max(1, members.size())
            : values.integer("partitions", 1, MAX_PARTITIONS);
    ConfigValues http = values.section("http");
    return new ReplicaSettings(
        new ReplicaId(problems.isEmpty() ? replica : "none"),
        members,
        joins,
        values.section("cluster").text("id"),
        dataDirectory,
        path(values, "credentials")
            .or(() -> Optional.of(base).filter(here -> Files.exists(here.resolve("ca.crt")))),
        partitions,
        timing(values.section("cluster")),
        values
            .section("cluster")
            .duration("transfer-timeout", TENTH_OF_A_SECOND, MINUTE.multipliedBy(5)),
        assignment(values.section("assignment"), partitions),
        openflow(values.section("openflow")),
        new HttpSettings(
            http.name("bind"),
            http.integer("port", 0, 65535),
            http.texts("names"),
            http.parse(
                "wan",
                "must be a URL, for example http://127.0.0.1:8190, or empty",
                SettingsReader::wan,
                Optional.empty())),
        apps(values, dataDirectory),
        values
            .section("discovery")
            .duration("interval", Duration.ofMillis(200), MINUTE.multipliedBy(5)),
        seer(values.section("seer"), names),
        logging(values.section("logging")));
  }

  private List<Replica> members(ConfigValues values) {
    List<ConfigValues> objects = values.objects("members", "id", "host", "port");
    if (objects.isEmpty()) {
      values.reject("members", "must list at least one replica, as { id, host, port }");
    }
    List<Replica> members = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (ConfigValues each : objects) {
      int problemsBefore = problems.size();
      String id = each.name("id");
      String host = each.name("host");
      int port = each.integer("port", 1, 65535);
      if (problems.size() > problemsBefore) {
        continue;
      }
      String address = host + ":" + port;
      each.require(seen.add(id), "id", "is used by two replicas");
      each.require(seen.add(address), "port", address + " is used by two replicas");
      try {
        members.add(new Replica(new ReplicaId(id), host, port));
      } catch (IllegalArgumentException e) {
        each.reject("id", String.valueOf(e.getMessage()));
      }
    }
    return members;
  }

  /** Reads how the partition of a new switch is chosen. */
  private static Assignment assignment(ConfigValues values, int partitions) {
    Map<String, PartitionId> known =
        Maps.uniqueIndex(
            IntStream.rangeClosed(1, partitions).mapToObj(PartitionId::data).iterator(),
            PartitionId::name);
    Map<DatapathId, PartitionId> listed = new TreeMap<>();
    for (ConfigValues each : values.objects("static", "dpid", "partition")) {
      DatapathId dpid =
          each.parse(
              "dpid",
              "must be a datapath ID, for example 1, 0x1 or 0000000000000001",
              DatapathId::parse,
              new DatapathId(0));
      PartitionId partition =
          each.choice("partition", "must be one of p1 to p" + partitions, known);
      boolean first = listed.put(dpid, partition) == null;
      each.require(first, "dpid", "switch " + dpid + " is listed twice");
    }
    Assignment fallback = values.choice("fallback", POLICIES);
    return values.choice(
        "policy",
        ImmutableMap.<String, Assignment>builder()
            .putAll(POLICIES)
            .put("static", new Assignment(listed, fallback.regional()))
            .buildOrThrow());
  }

  private static Timing timing(ConfigValues values) {
    int election =
        (int) values.duration("election-timeout", Duration.ofMillis(50), MINUTE).toMillis();
    int heartbeat =
        (int) values.duration("heartbeat", Duration.ofMillis(10), TENTH_OF_A_SECOND).toMillis();
    values.require(
        heartbeat <= election / 3,
        "heartbeat",
        "must be at most a third of election-timeout (" + election + "ms)");
    return Timing.of(election, Math.min(heartbeat, election / 3))
        .withProposal(
            values.duration("proposal-deadline", TENTH_OF_A_SECOND, MINUTE.multipliedBy(5)));
  }

  private static Optional<URI> wan(String text) {
    URI uri = URI.create(text);
    checkArgument(text.isEmpty() || ("http".equals(uri.getScheme()) && uri.getHost() != null));
    return text.isEmpty() ? Optional.empty() : Optional.of(uri);
  }

  private OpenFlowOptions openflow(ConfigValues values) {
    String bind = values.name("bind");
    Optional<TlsSettings> tls = tls(values.section("tls"));
    values.require(
        values.choice("insecure", FLAGS)
            || ReplicaSettings.isLoopback(bind)
            || tls.flatMap(TlsSettings::trusted).isPresent(),
        "bind",
        "must be a loopback address, unless switches need a certificate (openflow.tls.trusted) or openflow.insecure is true");
    return new OpenFlowOptions(
        bind,
        values.integer("port", 0, 65535),
        values.integer("max-connections", 1, 65535),
        values.duration("echo-interval", Duration.ofMillis(20), MINUTE),
        tls,
        values.choice("await-restore", AWAIT_RESTORE));
  }

  private Optional<TlsSettings> tls(ConfigValues values) {
    Optional<Path> certificate = file(values, "certificate");
    Optional<Path> key = file(values, "key");
    Optional<Path> trusted = file(values, "trusted");
    if (certificate.isPresent() != key.isPresent()) {
      values.reject(
          certificate.isPresent() ? "key" : "certificate",
          "certificate and key must be set together");
    } else if (trusted.isPresent() && certificate.isEmpty()) {
      values.reject("trusted", "requires certificate and key");
    }
    return certificate.flatMap(chain -> key.map(secret -> new TlsSettings(chain, secret, trusted)));
  }

  /** Returns the path of a file that must be readable, or empty if the value is an empty string. */
  private Optional<Path> file(ConfigValues values, String key) {
    Optional<Path> file = path(values, key);
    if (file.isPresent() && !(Files.isReadable(file.get()) && Files.isRegularFile(file.get()))) {
      values.reject(key, file.get() + " is not a readable file");
    }
    return file;
  }

  /**
   * Returns a path resolved against the configuration file's directory, or empty if the value is an
   * empty string.
   */
  private Optional<Path> path(ConfigValues values, String key) {
    return Optional.of(values.text(key))
        .filter(name -> !name.isEmpty())
        .map(name -> base.resolve(name).normalize());
  }

  /** Without a list of its own, a replica goes on with that of its last start. */
  private static List<String> apps(ConfigValues values, Path dataDirectory) {
    boolean isDefault =
        values.config().hasPath("apps")
            && values.config().getValue("apps").origin().resource() != null;
    List<String> apps =
        ListedApps.last(dataDirectory).filter(_ -> isDefault).orElseGet(() -> values.texts("apps"));
    values.require(Set.copyOf(apps).size() == apps.size(), "apps", "lists an app twice");
    Set<String> known = BuiltInApps.names();
    String all = String.join(", ", known);
    for (String app : apps) {
      values.require(known.contains(app), "apps", "unknown app " + app + ". Known: " + all);
    }
    if (known.containsAll(apps)) {
      BuiltInApps.conflict(BuiltInApps.running(apps))
          .ifPresent(reason -> values.require(false, "apps", reason));
    }
    return apps;
  }

  private static SeerSettings seer(ConfigValues values, List<String> members) {
    double tailMillis = millis(values, "p99-bound", MINUTE);
    boolean valid = tailMillis == 0 || tailMillis >= 1;
    values.require(valid, "p99-bound", "must be at least 1ms, or 0 for no bound");
    return new SeerSettings(
        values.choice("strategy", Maps.uniqueIndex(Strategies.choices(), name -> name)),
        values.duration("period", Duration.ofMillis(20), Duration.ofMillis(500)),
        values.duration("transfer-timeout", Duration.ofMillis(50), MINUTE),
        new PlacementSettings(
            values.integer("transfers-per-minute", 1, 600),
            millis(values, "minimum-term", MINUTE.multipliedBy(60)),
            values.duration("stale-after", Duration.ofSeconds(1), MINUTE).toMillis()),
        new VantageSettings(
            millis(values, "min-gain", Duration.ofSeconds(10)),
            values.integer("min-gain-percent", 0, 100) / 100.0,
            sites(values, members),
            millis(values, "spread-cost", Duration.ofSeconds(10)),
            tailMillis == 0 ? Double.POSITIVE_INFINITY : tailMillis));
  }

  private static double millis(ConfigValues values, String key, Duration max) {
    return values.duration(key, Duration.ZERO, max).toNanos() / 1e6;
  }

  private static List<Set<ReplicaId>> sites(ConfigValues values, List<String> members) {
    List<Set<ReplicaId>> sites = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (Object names : values.lists("sites")) {
      Set<ReplicaId> site = new HashSet<>();
      for (Object each : (List<?>) names) {
        String name = String.valueOf(each);
        if (!members.contains(name)) {
          values.reject(
              "sites", "must contain only replicas, but " + name + " is not in the cluster");
        } else if (!seen.add(name)) {
          values.reject("sites", "must contain " + name + " only once");
        } else {
          site.add(new ReplicaId(name));
        }
      }
      sites.add(site);
    }
    return sites;
  }

  private LoggingSettings logging(ConfigValues values) {
    return new LoggingSettings(
        values.choice("level", constantsByName(Level.class)),
        values.choice("format", constantsByName(LoggingSettings.Format.class)),
        path(values, "directory"),
        values.bytes("max-file-size", 4096),
        values.integer("files", 1, 1000));
  }

  private static <E extends Enum<E>> Map<String, E> constantsByName(Class<E> type) {
    return Maps.uniqueIndex(EnumSet.allOf(type), each -> each.name().toLowerCase(Locale.ROOT));
  }
}
