package io.vantage.testbed.lab;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.server.local.LocalReplica;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs a network of Open vSwitch in Mininet, which needs root. It controls {@code
 * testbed/mininet/scenario.py} by exchanging one JSON object per line.
 */
public class MininetNetwork implements LabNetwork {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration START_TIMEOUT = Duration.ofSeconds(120);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(120);
  private static final int MAX_PARALLEL_PINGS = 64;

  private final Path log;
  private final Process process;
  private final BufferedReader answers;
  private final BufferedWriter commands;
  private final ExecutorService reader = Async.thread("mininet-answers");
  private final Size size;

  /**
   * Builds the network and connects every switch to all replicas.
   *
   * @param scripts the directory of the Mininet scripts
   * @param topology the topology, as for {@code mn --topo}
   * @param log the file for the progress of the script and the errors of Open vSwitch
   * @param options further options of the script, such as {@code --over-wan}
   */
  public MininetNetwork(
      Path scripts, String topology, List<LocalReplica> replicas, Path log, String... options) {
    this.log = log;
    List<String> addresses =
        replicas.stream().map(each -> each.host() + ":" + LocalReplica.OPENFLOW_PORT).toList();
    // Without -B, Python would leave files owned by root in the user's checkout.
    List<String> command = new ArrayList<>(List.of("/usr/bin/python3", "-B"));
    command.addAll(List.of(scripts.resolve("scenario.py").toString(), "--topo", topology));
    command.addAll(List.of("--replicas-at", String.join(",", addresses)));
    command.addAll(List.of(options));
    try {
      process =
          new ProcessBuilder(command)
              .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new IllegalStateException("cannot start Mininet: " + e.getMessage(), e);
    }
    answers = process.inputReader(StandardCharsets.UTF_8);
    commands = process.outputWriter(StandardCharsets.UTF_8);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-mininet"));
    try {
      JsonNode ready = read(START_TIMEOUT);
      size =
          new Size(
              ready.path("switches").asInt(),
              ready.path("links").asInt(),
              ready.path("hosts").asInt());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  @Override
  public final Size size() {
    return size;
  }

  @Override
  public PingReport pingAll() {
    // With "reactive", each first ARP request visits the controller at every switch. On a busy
    // machine, new replicas miss the three seconds that Linux waits if all hosts ask at once.
    return pingAll(PING_TIMEOUT, Math.max(1, Math.min(MAX_PARALLEL_PINGS, size.hosts() / 2)));
  }

  /**
   * Sends one ping between every ordered pair of hosts.
   *
   * @param timeout the time after which a ping counts as lost
   * @param parallel the most pings that may wait for their replies at once
   */
  public PingReport pingAll(Duration timeout, int parallel) {
    ObjectNode command = JSON.createObjectNode().put("cmd", "pingall").put("deadline", 110);
    return pingReport(
        run(command.put("timeout", timeout.toMillis() / 1e3).put("parallel", parallel)));
  }

  @Override
  public RunningPings startPings(Duration interval) {
    List<String> hosts = run(Map.of("cmd", "topology")).path("hosts").findValuesAsString("name");
    int half = hosts.size() / 2;
    String name = UUID.randomUUID().toString();
    ObjectNode command = JSON.createObjectNode().put("cmd", "pingStart").put("name", name);
    command.put("interval", interval.toMillis() / 1e3).put("timeout", PING_TIMEOUT.toSeconds());
    for (int i = 0; i < half; i++) {
      command.withArray("pairs").addArray().add(hosts.get(i)).add(hosts.get(i + half));
    }
    run(command);
    return () -> pingReport(run(Map.of("cmd", "pingStop", "name", name)));
  }

  private static PingReport pingReport(JsonNode answer) {
    return new PingReport(
        answer.path("sent").asLong(),
        answer.path("received").asLong(),
        answer
            .path("lost")
            .valueStream()
            .map(pair -> pair.path(0).asString() + " -> " + pair.path(1).asString())
            .toList());
  }

  @Override
  public List<Duration> timeArpRequests(
      List<InetAddress> senders, InetAddress target, Duration timeout) {
    ObjectNode command = JSON.createObjectNode().put("cmd", "arpTimes");
    command.put("address", target.getHostAddress()).put("timeout", timeout.toMillis() / 1e3);
    senders.forEach(asker -> command.withArray("from").add(asker.getHostAddress()));
    return run(command)
        .path("ms")
        .valueStream()
        .filter(JsonNode::isNumber)
        .map(millis -> Duration.ofNanos((long) (millis.asDouble() * 1e6)))
        .toList();
  }

  @Override
  public void setLinkState(Link link, boolean up) {
    Map<DatapathId, String> names = new HashMap<>();
    run(Map.of("cmd", "topology"))
        .path("switches")
        .forEach(sw ->
            names.put(DatapathId.parse(sw.path("dpid").asString()), sw.path("name").asString()));
    run(
        Map.of(
            "cmd",
            "link",
            "a",
            names.get(link.from().dpid()),
            "b",
            names.get(link.to().dpid()),
            "up",
            up));
  }

  /**
   * Runs one command of the script's protocol.
   *
   * @param command an object that can be written as JSON
   * @throws IllegalStateException with the script's error message if it failed, or if there was no
   *     answer in time
   */
  public JsonNode run(Object command) {
    try {
      commands.write(JSON.writeValueAsString(command));
      commands.newLine();
      commands.flush();
    } catch (IOException e) {
      throw new IllegalStateException("Mininet has exited: " + e.getMessage(), e);
    }
    return read(COMMAND_TIMEOUT);
  }

  private JsonNode read(Duration timeout) {
    try {
      String line = reader.submit(answers::readLine).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (line == null) {
        throw new IllegalStateException("Mininet ended: " + endOfLog());
      }
      JsonNode answer = JSON.readTree(line);
      checkState(!answer.has("error"), answer.path("error").asString());
      return answer;
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "Mininet did not answer within " + timeout.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (ExecutionException | IOException | JacksonException e) {
      throw new IllegalStateException("Mininet's answer could not be read: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the last lines of the log for an error message, because the log may be deleted before
   * the user reads it.
   */
  private String endOfLog() throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 6), lines.size()));
  }

  @Override
  public final void close() {
    try {
      commands.close();
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      }
    } catch (IOException e) {
      process.destroy();
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
    } finally {
      reader.shutdownNow();
    }
  }
}
