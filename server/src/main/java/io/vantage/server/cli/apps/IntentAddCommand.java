package io.vantage.server.cli.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.function.Predicate.not;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.rule.Match;
import io.vantage.path.Metric;
import io.vantage.server.api.HostName;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.IntentApi.IntentResponse;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds an intent, and can wait until its rules are installed. */
@Command(
    name = "add",
    description = {
      "Adds an intent, or replaces the one with the same name.",
      "An intent connects two hosts, one port to another, one port to many, or many ports to one."
    },
    footer = {
      "  vantage intent add web --hosts h1,h2 --protect",
      "  vantage intent add tv --from 1/3 --to 4/1,5/1 --match udp,ip_dst=239.1.1.1"
    })
final class IntentAddCommand implements Runnable {
  @Mixin private ApiOptions api;

  @Parameters(paramLabel = "INTENT", description = "A name of your choice.")
  private Key name;

  @Option(
      names = "--hosts",
      split = ",",
      paramLabel = "HOST",
      description = "Names or addresses of the two hosts.")
  private List<HostName> hosts = List.of();

  @Option(names = "--vlan", paramLabel = "ID", description = "VLAN of the hosts (default: none).")
  private Optional<Integer> vlan = Optional.empty();

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "PORT",
      description = "Ingress ports, where packets enter the network.")
  private List<String> from = List.of();

  @Option(
      names = "--to",
      split = ",",
      paramLabel = "PORT",
      description = "Egress ports, where packets leave the network.")
  private List<String> to = List.of();

  @Option(
      names = "--match",
      paramLabel = "FIELD=VALUE,...",
      description =
          "Packets to forward between the ports, for example ip,ip_dst=10.0.0.2 (default: all).")
  private Optional<Match> match = Optional.empty();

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
      paramLabel = "SWITCH/PORT-SWITCH/PORT",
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
      description = "Maximum measured latency of the path (default: any).")
  private Optional<Double> latency = Optional.empty();

  @Option(
      names = "--metric",
      paramLabel = "METRIC",
      description =
          "What makes a path the best one: hops, latency, free-capacity or weight (default: hops).")
  private Optional<Metric> metric = Optional.empty();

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
    IntentRequest definition = definition();
    IntentApi intents = api.of(IntentApi.class);
    IntentResponse intent = intents.putIntent(name, Optional.empty(), definition);
    if (wait) {
      String error = "intent " + name + " is stored but not installed";
      intent =
          api.await(() -> intents.getIntent(name), timeoutSeconds, this::missing, error::concat);
    }
    api.print(
        intent,
        "intent %s %s (see 'vantage intent show %1$s')"
                .formatted(name, wait ? "installed" : "stored")
            + (wait && !intent.reason().isEmpty() ? ", but " + intent.reason() : ""));
  }

  /** Returns why the intent is not installed yet. A failed intent is an error, without waiting. */
  private Optional<String> missing(IntentResponse intent) {
    return switch (intent.state()) {
      case FAILED -> throw CliException.failed("intent %s failed: %s", name, intent.reason());
      case INSTALLED -> Optional.empty();
      default -> Optional.of(intent.reason().isEmpty() ? "" : ": " + intent.reason());
    };
  }

  private IntentRequest definition() {
    return new IntentRequest(
        Optional.of(type()),
        hosts.stream().findFirst(),
        hosts.stream().skip(1).findFirst(),
        vlan,
        ports("--from", from),
        ports("--to", to),
        match,
        protect,
        avoidedSwitches.stream().map(api::switchId).toList(),
        api.parse("--avoid-link", () -> avoidedLinks.stream().map(this::parseLink).toList()),
        bandwidth,
        latency,
        metric);
  }

  private IntentRequest.Type type() {
    if (!hosts.isEmpty()) {
      if (hosts.size() != 2 || !from.isEmpty() || !to.isEmpty()) {
        throw api.wrongUsage(
            "--hosts: needs two hosts, and cannot be combined with --from or --to");
      }
      return IntentRequest.Type.HOST_TO_HOST;
    } else if (from.isEmpty() || to.isEmpty()) {
      throw api.wrongUsage("specify --hosts, or both --from and --to");
    } else if (vlan.isPresent()) {
      throw api.wrongUsage(
          "--vlan: needs --hosts. Between ports, use --match vlan_vid=" + vlan.get());
    }
    return from.size() == 1 && to.size() == 1
        ? IntentRequest.Type.POINT_TO_POINT
        : IntentRequest.Type.MULTI_POINT;
  }

  private Optional<List<ConnectPoint>> ports(String option, List<String> texts) {
    return Optional.of(api.parse(option, () -> texts.stream().map(api.names()::port).toList()))
        .filter(not(List::isEmpty));
  }

  private Link parseLink(String text) {
    String[] endpoints = text.split("(?<=/\\d{1,10})-", -1);
    checkArgument(
        endpoints.length == 2,
        "must be SWITCH/PORT-SWITCH/PORT, for example 1/2-2/1, got %s",
        text);
    return new Link(api.names().port(endpoints[0]), api.names().port(endpoints[1]));
  }
}
