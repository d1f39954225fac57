package io.vantage.server.cli.base;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.model.DatapathId;
import io.vantage.network.names.Names;
import io.vantage.network.names.UnknownNameException;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.HealthApi.HealthResponse;
import io.vantage.server.api.network.ConvergenceApi;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Gives a command the options {@code --url} and {@code --json}, a client, and its output. */
public class ApiOptions {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** After this time without a result, a command says what it is waiting for. */
  private static final Duration PROGRESS_DELAY = Duration.ofSeconds(2);

  /**
   * How long a command waits for the switches. A small change reaches them within five seconds, but
   * a firewall with 1,000 lines takes several times as long on a busy machine.
   */
  private static final int CONVERGENCE_SECONDS = 30;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "URL of a replica's API (default: the first replica on this machine that responds).")
  private Optional<String> url = Optional.empty();

  @Option(names = "--json", description = "Prints JSON.")
  public boolean json;

  private final Set<String> printedWarnings = new HashSet<>();
  private long nextAgeWarningNanos = System.nanoTime();

  /** All requests of a command go to the same replica, so that it reads what it has written. */
  private final Supplier<ApiClient> client =
      Suppliers.memoize(() ->
          url.map(given -> ApiClient.ofNamed(baseUrl(given), TIMEOUT))
              .orElseGet(() -> new ApiClient(readyFirst(localUrls()), TIMEOUT))
              .reportingOldAnswers(this::warnOfOldAnswer));

  private final Supplier<Names> names =
      Suppliers.memoizeWithExpiration(() -> new Names(this::readNames), Duration.ofSeconds(2));

  /** Completes a URL whose scheme or port the user has omitted. */
  public static String baseUrl(String url) {
    if (url.matches("[^:/]+|\\[.*]")) {
      return baseUrl(url + ":" + LocalReplica.HTTP_PORT);
    }
    boolean local = url.matches("(localhost|127\\.[0-9.]+|\\[::1])([:/].*)?");
    String whole = url.matches("https?://.*") ? url : (local ? "http://" : "https://") + url;
    return whole.replaceAll("/+$", "");
  }

  /**
   * Returns the URLs where replicas on this machine may serve their API, in order of preference.
   */
  public static List<String> localUrls() {
    return IntStream.rangeClosed(1, LocalCluster.MAX_REPLICAS)
        .mapToObj(number -> "http://127.0.0." + number + ":" + LocalReplica.HTTP_PORT)
        .toList();
  }

  /**
   * Moves the first ready replica to the front, because a replica that has just started may have
   * outdated state.
   */
  static List<String> readyFirst(List<String> urls) {
    Stream<String> ready =
        urls.stream()
            .filter(each -> ApiClient.health(each).filter(HealthResponse::ready).isPresent())
            .limit(1);
    return Stream.concat(ready, urls.stream()).distinct().toList();
  }

  public ApiClient client() {
    return client.get();
  }

  /** Returns a part of the API. */
  public <T> T of(Class<T> api) {
    return client().of(api);
  }

  /** Returns a part of the API, with a timeout that is longer by {@code extraSeconds}. */
  public <T> T of(Class<T> api, long extraSeconds) {
    return client().withExtraTime(Duration.ofSeconds(extraSeconds)).of(api);
  }

  /**
   * Repeats a read until nothing is missing, and returns the last response.
   *
   * @param missing returns what a response still lacks, if anything
   * @param message turns that into the error after the timeout, and earlier into a progress note
   */
  public <T> T await(
      Supplier<T> read,
      int seconds,
      Function<T, Optional<String>> missing,
      UnaryOperator<String> message) {
    long start = System.nanoTime();
    boolean noted = false;
    while (true) {
      T response = read.get();
      Optional<String> lacking = missing.apply(response);
      Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
      if (lacking.isEmpty()) {
        return response;
      } else if (elapsed.toSeconds() >= seconds) {
        throw new CliException(ExitCode.TIMEOUT, message.apply(lacking.get()));
      } else if (!noted && elapsed.compareTo(PROGRESS_DELAY) >= 0) {
        note("waiting: " + message.apply(lacking.get()));
        noted = true;
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
  }

  /**
   * Waits until the switches have caught up with a committed change, so that the next line of a
   * script can rely on it. If they take too long, this only warns, because the change itself has
   * succeeded.
   */
  public void awaitConvergence() {
    try {
      await(
          of(ConvergenceApi.class)::getConvergence,
          CONVERGENCE_SECONDS,
          state -> state.pendingWork().stream().findFirst(),
          work -> work);
    } catch (CliException | ApiException e) {
      warn(List.of("the change is stored, but may not be in force yet: " + e.getMessage()));
    }
  }

  /**
   * Returns standard output. Unless it is JSON, the IDs of switches and ports appear as their
   * names.
   */
  public PrintWriter out() {
    return json ? verbatimOut() : new Terminal(spec.commandLine().getOut(), names());
  }

  /** Returns standard output for a file format, which must keep its IDs. */
  public PrintWriter verbatimOut() {
    return EscapingWriter.around(spec.commandLine().getOut());
  }

  /** Returns the names of the network. A command that runs for long gets new ones now and then. */
  public Names names() {
    return names.get();
  }

  private Map<String, String> readNames(Names.Kind kind) {
    Map<String, String> byId = new LinkedHashMap<>();
    client
        .get()
        .of(NameApi.class)
        .listNames(Optional.of(kind))
        .forEach(each -> byId.put(each.id(), each.name()));
    return byId;
  }

  /** Resolves the name or datapath ID of a switch. */
  public DatapathId switchId(String text) {
    return parse("SWITCH", () -> names().switchId(text));
  }

  /** Returns the name of a host, or else its address. */
  public String hostLabel(Object address) {
    return names().label(Names.Kind.HOST, address);
  }

  /** Returns the number of a table, followed by its name. */
  public String tableLabel(int table) {
    return table + names().of(Names.Kind.TABLE, table).map(name -> " " + name).orElse("");
  }

  void clearScreen() {
    spec.commandLine().getOut().print("\u001b[H\u001b[2J");
  }

  /** Prints a text, or with {@code --json} the response. */
  public void print(Object response, String text) {
    out().println(json ? toJson(response) : text);
  }

  /** Prints what has been done, and the position of its commit. */
  public void printCommit(Commit commit, String done) {
    print(commit, done + " (" + commit + ")");
  }

  /** Returns the indented JSON of a value. */
  public static String toJson(Object value) {
    return Json.MAPPER.valueToTree(value).toPrettyString();
  }

  /** Returns a list in the form of the API, with its name and its length. */
  public static Map<String, ?> asListResponse(String name, List<?> items) {
    return ImmutableMap.of(name, items, "total", items.size());
  }

  /** Prints each warning that this command has not printed yet. */
  public void warn(List<String> warnings) {
    warnings.stream().filter(printedWarnings::add).forEach(warning -> note("warning: " + warning));
  }

  /** One warning stands for all requests of a command, or of one round of {@code --watch}. */
  private void warnOfOldAnswer(String warning) {
    if (System.nanoTime() - nextAgeWarningNanos >= 0) {
      nextAgeWarningNanos = System.nanoTime() + PROGRESS_DELAY.toNanos();
      spec.commandLine().getErr().println(EscapingWriter.escape("warning: " + warning));
    }
  }

  /** Prints a line to standard error, for example about progress. */
  public void note(String text) {
    spec.commandLine().getErr().println(EscapingWriter.escape(withNames(text)));
  }

  /** Returns a message with names in place of IDs, if the cluster still answers. */
  public String withNames(String message) {
    try {
      return names().insertInto(message);
    } catch (ApiException unreachable) {
      return message;
    }
  }

  /** Returns the error for an invalid command line. */
  public ParameterException wrongUsage(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  /** Parses an argument. An {@link IllegalArgumentException} becomes an error that names it. */
  public <T> T parse(String name, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (UnknownNameException e) {
      throw new CliException(ExitCode.NOT_FOUND, e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw wrongUsage(name + ": " + e.getMessage());
    }
  }
}
