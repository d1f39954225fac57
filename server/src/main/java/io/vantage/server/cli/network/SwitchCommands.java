package io.vantage.server.cli.network;

import static java.util.function.Predicate.not;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.server.api.MoveOutcome;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchMoveRequest;
import io.vantage.server.api.network.SwitchApi.SwitchMoveResponse;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for switches. */
@Command(
    name = "switch",
    description = "Lists switches, moves them between partitions, or removes them.")
public final class SwitchCommands {
  private static final Columns<SwitchResponse> COLUMNS =
      new Columns<SwitchResponse>()
          .add("SWITCH", SwitchResponse::id)
          .add("DPID", sw -> "0x" + Long.toHexString(sw.id().value()))
          .add("CONNECTED", SwitchResponse::connected)
          .add("OPENFLOW", SwitchResponse::openflow)
          .add("PORTS", SwitchResponse::ports)
          .add("PARTITION", SwitchResponse::partition)
          .add(
              "MASTER",
              sw -> Columns.text(sw.master()) + sw.via().map(relay -> " via " + relay).orElse(""))
          .add("SOFTWARE", sw -> sw.description().software());

  @Command(description = "Lists the known switches.", footer = "  vantage switch list --watch")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "switches",
        () -> api.of(SwitchApi.class).listSwitches(),
        COLUMNS,
        all -> printAdvice(all, api.out()));
  }

  private static void printAdvice(List<SwitchResponse> switches, PrintWriter out) {
    if (switches.isEmpty()) {
      out.println("No switch has connected. If Mininet is running, 'vantage doctor' shows why.");
    }
    Map<String, String> idsByProblem = new LinkedHashMap<>();
    for (SwitchResponse each : switches) {
      each.problem()
          .ifPresent(
              problem -> idsByProblem.merge(problem, each.id().toString(), (a, b) -> a + ", " + b));
    }
    idsByProblem.forEach((problem, ids) -> out.println(ids + ": " + problem));
    if (!switches.stream().allMatch(SwitchResponse::connected)) {
      out.println(
          "'vantage switch forget ID' removes a switch that will not come back, and --all removes all of them.");
    }
  }

  @Command(
      description = "Removes disconnected switches and all their state.",
      footer = "  vantage switch forget --all")
  static void forget(
      @Mixin ApiOptions api,
      @Parameters(arity = "0..*", paramLabel = "SWITCH", description = SwitchArgument.DPID)
          List<String> names,
      @Option(names = "--all", description = "Removes all disconnected switches.") boolean all) {
    if (all == (names != null)) {
      throw api.wrongUsage("needs either switches or --all");
    }
    SwitchApi switches = api.of(SwitchApi.class);
    List<DatapathId> dpids =
        all
            ? switches.listSwitches().stream()
                .filter(not(SwitchResponse::connected))
                .map(SwitchResponse::id)
                .toList()
            : names.stream().map(api::switchId).toList();
    for (DatapathId dpid : dpids) {
      String done = api.withNames(dpid + " is forgotten");
      api.printCommit(switches.forgetSwitch(dpid), done);
    }
  }

  @Command(
      description = {
        "Moves a switch and its state to another partition.",
        "Traffic keeps flowing. Changes wait until the move is over, so none is lost. If one of the two"
            + " partitions is unavailable, the switch stays where it is."
      },
      footer = "  vantage switch move 1 p2")
  static void move(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "SWITCH", description = SwitchArgument.DPID) String name,
      @Parameters(paramLabel = "PARTITION", description = "Name of the partition, for example p2.")
          PartitionId partition,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "15",
              description =
                  "How long to wait for the result (default: 15). The move continues after this time.")
          short seconds) {
    DatapathId dpid = api.switchId(name);
    SwitchMoveResponse move =
        api.of(SwitchApi.class, seconds)
            .moveSwitch(dpid, new SwitchMoveRequest(partition, seconds * 1000));
    api.print(
        move,
        move.outcome() == MoveOutcome.MOVED
            ? "switch %s moved from %s to %s, changes waited for %s ms"
                .formatted(
                    dpid, move.from().orElseThrow(), move.to(), Columns.decimal(move.pauseMs(), 1))
            : "switch " + dpid + " is already in " + move.to());
  }
}
