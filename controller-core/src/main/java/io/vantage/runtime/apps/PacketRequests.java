package io.vantage.runtime.apps;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.Composition;
import io.vantage.network.NetworkView;
import io.vantage.network.TableClaims;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.path.Paths;
import io.vantage.runtime.composition.CompositionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the packets that the apps have {@linkplain InternalContext#requestPackets requested}, and
 * builds the rules that capture them. Each request has one rule for each port where packets enter
 * the network, so a packet is captured only once. Thread-safe.
 */
final class PacketRequests {
  private static final MatchField NOT_RESUMED = Field.METADATA.is(0, TableLayout.RESUMED_BIT);

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final List<Request> watched = new CopyOnWriteArrayList<>();
  private final Predicate<Stage> isForwarded;
  private final Runnable onChange;
  private final TableClaims claims;
  final FailClosed failClosed = new FailClosed();

  /**
   * A request.
   *
   * @param table is empty for a built-in app
   */
  private record Request(
      Optional<OwnTable> table, Stage stage, Match match, Predicate<DatapathId> switches) {}

  /**
   * Creates the registry.
   *
   * @param isForwarded whether a built-in app forwards the packets of a stage. Otherwise the
   *     packets reach the controller anyway
   */
  PacketRequests(TableClaims claims, Predicate<Stage> isForwarded, Runnable onChange) {
    this.claims = claims;
    this.isForwarded = isForwarded;
    this.onChange = onChange;
  }

  NetworkView.Subscription add(
      AppRuntime app, Stage stage, Match match, Predicate<DatapathId> switches) {
    Request request =
        new Request(Optional.of(app.table).filter(any -> !app.isBuiltIn()), stage, match, switches);
    return register(requests, request);
  }

  /** Adds the request of a watcher. */
  NetworkView.Subscription watch(Match match, Predicate<DatapathId> switches) {
    return register(watched, new Request(Optional.empty(), Stage.FORWARDING, match, switches));
  }

  private NetworkView.Subscription register(List<Request> list, Request request) {
    list.add(request);
    onChange.run();
    return () -> {
      list.remove(request);
      onChange.run();
    };
  }

  /** Completes when all apps with requests have their tables, or have failed to get one. */
  CompletableFuture<?> whenAllHaveTables() {
    return Async.allOf(
        requests.stream()
            .flatMap(request -> request.table.stream())
            .map(OwnTable::whenClaimed)
            .toList());
  }

  boolean isEmpty() {
    return requests.isEmpty() && watched.isEmpty() && failClosed.byApp().isEmpty();
  }

  /** A filter that fails closed captures its packets even while its app does not run. */
  private List<Request> all() {
    List<Request> all = new ArrayList<>(requests);
    failClosed
        .byApp()
        .forEach((app, filter) -> {
          Optional<OwnTable> table = Optional.of(new OwnTable(claims, app, /* yields= */ false));
          all.add(
              filter.match().equals(Match.ANY)
                  ? new Request(table, Stage.FLOOD, Match.of(MatchField.UNICAST), filter::appliesTo)
                  : new Request(table, Stage.FORWARDING, filter.match(), filter::appliesTo));
        });
    return all;
  }

  /**
   * Returns the rules that capture packets. A switch without tables for apps cannot copy a packet
   * and let it go on. So there, the watched packets pass the controller, but wait for no app.
   */
  List<FlowRule> rulesOf(SwitchInfo sw, Topology topology, Paths paths) {
    List<Request> all = all();
    if (!sw.hasAppTables()) {
      all.addAll(watched);
    }
    return atEntries(
        all.stream()
            // Only a rule of the app itself can give a packet metadata, and that rule can send it
            // too.
            .filter(request ->
                request.switches.test(sw.id()) && request.match.get(Field.METADATA).isEmpty())
            .flatMap(request -> template(request, sw).stream()),
        topology,
        paths);
  }

  /** Returns the rules that copy packets for the watchers. */
  List<FlowRule> watchRulesOf(SwitchInfo sw, Topology topology, Paths paths) {
    return atEntries(
        watched.stream()
            .filter(request -> sw.hasAppTables() && request.switches.test(sw.id()))
            .map(request -> CompositionRules.watchRule(sw.id(), request.match)),
        topology,
        paths);
  }

  private static List<FlowRule> atEntries(
      Stream<FlowRule> templates, Topology topology, Paths paths) {
    return templates
        .flatMap(rule ->
            topology.portsOf(rule.dpid()).stream()
                .filter(port -> paths.isEntry(port.connectPoint()))
                .flatMap(port -> atPort(rule, port.number()).stream()))
        .distinct()
        .toList();
  }

  /** Returns the rule for a request without its port, or empty if the switch needs none. */
  private Optional<FlowRule> template(Request request, SwitchInfo sw) {
    FlowRule.Builder rule =
        DesiredRules.rule(
                sw,
                request.stage,
                TableLayout.REQUEST_PRIORITY,
                request.match,
                Purpose.plumbing("packets that an app has requested"))
            .cookie(PacketKind.REQUEST_COOKIE)
            .output(PortNumbers.CONTROLLER);
    if (request.table.isPresent() && request.stage == Stage.FORWARDING && sw.hasAppTables()) {
      Match beforeHandlers = request.match.and(Composition.Flag.HANDLED.is(false));
      return request
          .table
          .flatMap(OwnTable::number)
          .map(table -> rule.table(table).match(beforeHandlers).build());
    } else if (!isForwarded.test(request.stage)) {
      return Optional.empty();
    } else if (sw.hasOvsExtensions()) {
      return Optional.of(rule.match(request.match.and(NOT_RESUMED)).build());
    }
    // This switch cannot resume a packet, so the packet skips all rules below this one.
    return Optional.of(rule.priority(TableLayout.FORWARDING_PRIORITY + 1).build())
        .filter(any -> request.stage == Stage.FORWARDING);
  }

  private static Optional<FlowRule> atPort(FlowRule rule, int port) {
    MatchField atPort = Field.IN_PORT.is(port);
    Match match =
        rule.match().get(Field.IN_PORT).isPresent() ? rule.match() : rule.match().and(atPort);
    return Optional.of(rule.toBuilder().match(match).build())
        .filter(any -> match.fields().contains(atPort));
  }
}
