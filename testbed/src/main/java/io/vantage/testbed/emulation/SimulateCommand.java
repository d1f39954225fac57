package io.vantage.testbed.emulation;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Ints;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.cli.cluster.SingleReplica;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Implements the hidden command {@code vantage simulate}, which runs emulated networks for the
 * Python test kit {@code vantage_sdn.testing}.
 */
@Command(
    name = "simulate",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Runs simulated networks for the Python test kit, which sends it lines of JSON.")
public final class SimulateCommand extends LocalCommand {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(50);

  private Optional<Lab> lab = Optional.empty();

  @Override
  public Integer call() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out().println(JSON.writeValueAsString(answer(line)));
      }
    } finally {
      stop();
    }
    return ExitCode.OK;
  }

  private Map<String, Object> answer(String line) {
    try {
      JsonNode request = JSON.readTree(line);
      return Map.of(
          "result",
          switch (request.path("command").asString("")) {
            case "start" -> start(request);
            case "stop" -> stop();
            default ->
                lab.orElseThrow(() -> new IllegalStateException("no network is running"))
                    .execute(request);
          });
    } catch (IOException | RuntimeException e) {
      return Map.of("error", String.valueOf(e.getMessage()));
    }
  }

  private String start(JsonNode request) throws IOException {
    checkArgument(lab.isEmpty(), "only one network can run at a time");
    TopologySpec topology = Topologies.of(request.path("topology").asString(""));
    SingleReplica replica =
        SingleReplica.start(request.path("apps").valueStream().map(JsonNode::asString).toList());
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), replica.server.openflowPort());
    Lab started = new Lab(topology, replica, new EmulatedNetwork(topology, List.of(address)));
    lab = Optional.of(started);
    try {
      ClusterProcesses.await("the discovery of the network", TIMEOUT, started::isDiscovered);
    } catch (RuntimeException e) {
      stop();
      throw e;
    }
    return "http://127.0.0.1:" + replica.server.httpPort();
  }

  private boolean stop() {
    lab.ifPresent(running -> {
      running.network.close();
      running.replica.close();
    });
    lab = Optional.empty();
    return true;
  }

  private record Lab(TopologySpec topology, SingleReplica replica, EmulatedNetwork network) {
    Topology discoveredTopology() {
      return replica.server.topology();
    }

    boolean isDiscovered() {
      return discoveredTopology().connected().size() == topology.switches().size()
          && discoveredTopology().links().size() == 2 * topology.links().size()
          && replica.server.hasSettledPorts();
    }

    Object execute(JsonNode request) throws IOException {
      String src = request.path("src").asString("");
      String dst = request.path("dst").asString("");
      Duration limit = Duration.ofMillis(Math.round(1e3 * request.path("seconds").asDouble(0)));
      return switch (request.path("command").asString("")) {
        case "ping" -> succeeds(host(src).ping(host(dst).address(), limit));
        case "ping-all" -> network.pingAll().lossPercent() == 0;
        case "reach" -> {
          TestTraffic traffic = TestTraffic.parse(src, dst, request.path("traffic").asString(""));
          yield succeeds(host(src).sendTestPacket(host(dst), traffic, limit));
        }
        case "send" -> {
          host(src).send(request.path("data").binaryValue());
          yield true;
        }
        case "received" -> host(dst).received();
        case "link" -> link(src, dst, request.path("up").asBoolean(false));
        default -> throw new IllegalArgumentException("unknown command");
      };
    }

    private static boolean succeeds(CompletableFuture<?> attempt) {
      return attempt.handle((done, failure) -> failure == null).join();
    }

    private EmulatedHost host(String name) {
      Integer number = name.startsWith("h") ? Ints.tryParse(name.substring(1)) : null;
      int hosts = network.hosts().size();
      checkArgument(
          number != null && number >= 1 && number <= hosts,
          "there is no host '%s'. The hosts are h1 to h%s",
          name,
          hosts);
      return network.hosts().get(number - 1);
    }

    private boolean link(String a, String b, boolean up) {
      List<Long> ends =
          topology.switches().stream()
              .filter(each -> each.name().equals(a) || each.name().equals(b))
              .map(TopologySpec.SwitchNode::datapathId)
              .toList();
      TopologySpec.SwitchLink wire =
          topology.links().stream()
              .filter(
                  each -> ends.containsAll(List.of(each.a().datapathId(), each.b().datapathId())))
              .findFirst()
              .orElseThrow(() -> new IllegalArgumentException("no link joins " + a + " and " + b));
      network.setLinkState(wire, up);
      Link link = new Link(point(wire.a()), point(wire.b()));
      ClusterProcesses.await(
          "the change of the link",
          TIMEOUT,
          () ->
              Set.of(link, link.reversed()).stream()
                      .allMatch(each -> discoveredTopology().links().contains(each) == up)
                  && replica.server.hasSettledPorts());
      return true;
    }

    private static ConnectPoint point(TopologySpec.End end) {
      return new ConnectPoint(new DatapathId(end.datapathId()), end.port());
    }
  }
}
