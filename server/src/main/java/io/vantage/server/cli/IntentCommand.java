package io.vantage.server.cli;

import static io.vantage.server.cli.ApiClient.encoded;
import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Acts on one intent. */
@Command(
    description = "Adds, shows or removes an intent: a connection between hosts or ports.",
    subcommands = IntentCommand.Add.class)
final class IntentCommand {
  private static final String INTENT = "Name of the intent, as listed by 'vantage intents'.";

  @Command(description = "Removes an intent; its flow rules are deleted soon after.")
  static void remove(
      @Mixin RequestOptions api,
      @Parameters(paramLabel = "INTENT", description = INTENT) String intent) {
    api.delete("intents/" + encoded(intent), "removal committed");
  }

  @Command(description = "Shows an intent, its state and the paths of its packets.")
  static void show(
      @Mixin ReadOptions read,
      @Parameters(paramLabel = "INTENT", description = INTENT) String intent) {
    read.print("intents/" + encoded(intent), IntentCommand::write);
  }

  private static void write(JsonNode intent, PrintWriter out) {
    out.printf(
        "%s%s - %s%n%s%n",
        fill("{id}: {type} ", intent),
        Lists.end(intent, "a", "ingress"),
        Lists.end(intent, "b", "egress"),
        fill("state: {state}[, {reason}]", intent));
    for (JsonNode path : intent.path("paths")) {
      out.println(fill("path from {from} to {to}", path) + hops(path.path("links")));
      if (path.has("backup")) {
        out.println(fill("  backup over other {disjoint}", path) + hops(path.path("backup")));
      } else if (path.has("unprotected")) {
        out.println(fill("  no backup: {unprotected}", path));
      }
    }
  }

  private static String hops(JsonNode links) {
    String hops =
        links.valueStream().map(link -> fill("{from} > {to}", link)).collect(joining(", "));
    return hops.isEmpty() ? "" : ": " + hops;
  }

  /** Adds an intent, or replaces the one with the same name. */
  @Command(
      name = "add",
      description = {
        "Adds an intent, or replaces the one with the same name.",
        "An intent connects two hosts, one port to another, one port to many, or many ports to one.",
        "Example: vantage intent add web --hosts 10.0.0.1,10.0.0.2 --protect",
        "Example: vantage intent add tv --from 1/3 --to 4/1,5/1 --match udp,ip_dst=239.1.1.1"
      })
  static final class Add implements Runnable {
    @Mixin private RequestOptions api;

    @Parameters(paramLabel = "INTENT", description = "Name of your choice.")
    private String intent;

    @Option(
        names = "--hosts",
        split = ",",
        paramLabel = "HOST",
        description = "MAC or IP addresses of the two hosts.")
    private List<String> hosts = List.of();

    @Option(names = "--vlan", paramLabel = "ID", description = "VLAN of the hosts (default: none).")
    private Optional<Integer> vlan = Optional.empty();

    @Option(
        names = "--from",
        split = ",",
        paramLabel = "DPID/PORT",
        description = "Ingress ports, where packets enter the network.")
    private List<String> from = List.of();

    @Option(
        names = "--to",
        split = ",",
        paramLabel = "DPID/PORT",
        description = "Egress ports, where packets leave the network.")
    private List<String> to = List.of();

    @Option(
        names = "--match",
        paramLabel = "FIELD=VALUE,...",
        description =
            "Packets to forward between the ports, for example ip,ip_dst=10.0.0.2 (default: all).")
    private Optional<String> match = Optional.empty();

    @Option(names = "--protect", description = "Keeps a backup path ready.")
    private boolean protect;

    @Option(
        names = "--avoid-switch",
        split = ",",
        paramLabel = "SWITCH",
        description = "Switch that the path must avoid.")
    private List<String> avoidedSwitches = List.of();

    @Option(
        names = "--avoid-link",
        split = ",",
        paramLabel = "DPID/PORT-DPID/PORT",
        description = "Link that the path must avoid in both directions, for example 1/2-2/1.")
    private List<String> avoidedLinks = List.of();

    @Option(
        names = "--bandwidth",
        paramLabel = "MBPS",
        description = "Bandwidth that each link must have available, in Mbit/s (default: any).")
    private long bandwidth;

    @Option(
        names = "--max-latency",
        paramLabel = "MILLIS",
        description = "Maximum latency of the path, counting 1 ms per link (default: any).")
    private Optional<Double> latency = Optional.empty();

    @Option(
        names = "--wait",
        description = "Waits until the switches have confirmed the intent's rules.")
    private boolean wait;

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        description = "How long --wait may take (default: 10).")
    private int timeoutSeconds = 10;

    @Override
    public void run() {
      String path = "intents/" + ApiClient.encoded(intent);
      JsonNode answer = api.request("PUT", path, definition());
      if (wait) {
        answer =
            api.await(
                path,
                timeoutSeconds,
                this::missing,
                missing -> "intent %s is stored but not installed%s".formatted(intent, missing));
      }
      api.print(
          answer,
          "intent %s %s (see 'vantage intent show %s')"
              .formatted(intent, wait ? "installed" : "stored", intent));
    }

    /**
     * Returns why the intent is not installed yet. Fails if it has failed: retries may not help.
     */
    private Optional<String> missing(JsonNode now) {
      String state = now.path("state").asText();
      if (state.equals("FAILED")) {
        String reason = now.path("reason").asText();
        throw new CliException(ExitCode.FAILED, "intent " + intent + " failed: " + reason);
      }
      return state.equals("INSTALLED")
          ? Optional.empty()
          : Optional.of(JsonText.fill("[: {reason}]", now));
    }

    private ObjectNode definition() {
      ObjectNode node = object();
      if (!hosts.isEmpty()) {
        if (hosts.size() != 2 || !from.isEmpty() || !to.isEmpty()) {
          throw api.wrong("--hosts: needs two hosts, and cannot be combined with --from or --to");
        }
        node.put("type", "host-to-host").put("a", hosts.get(0)).put("b", hosts.get(1));
        vlan.ifPresent(id -> node.put("vlan", id)); // else that of a host known by its address
      } else {
        if (from.isEmpty() || to.isEmpty()) {
          throw api.wrong("specify --hosts, or both --from and --to");
        } else if (vlan.isPresent()) {
          throw api.wrong(
              "--vlan: needs --hosts; between ports, use --match vlan_vid=" + vlan.get());
        }
        boolean pair = from.size() == 1 && to.size() == 1;
        node.put("type", pair ? "point-to-point" : "multi-point");
        from.forEach(node.putArray("ingress")::add);
        to.forEach(node.putArray("egress")::add);
      }
      match.ifPresent(text -> node.put("match", text));
      node.put("protect", protect);
      avoidedSwitches.forEach(node.putArray("avoidSwitches")::add);
      ArrayNode links = node.putArray("avoidLinks");
      avoidedLinks.forEach(link -> writeLink(link, links.addObject()));
      node.put("bandwidthMbps", bandwidth);
      latency.ifPresent(millis -> node.put("maxLatencyMillis", millis));
      return node;
    }

    private void writeLink(String link, ObjectNode into) {
      String[] ends = link.split("-", -1);
      if (ends.length != 2) {
        throw api.wrong(
            "--avoid-link: must be DPID/PORT-DPID/PORT, for example 1/2-2/1, got " + link);
      }
      into.put("from", ends[0]).put("to", ends[1]);
    }
  }
}
