package io.vantage.runtime.apps;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.Denials;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Input;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Recomputation;
import io.vantage.northbound.RuleReconciler;
import io.vantage.runtime.delivery.SwitchHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Keeps the rules that send apps the packets which they have {@linkplain AppContext#requestPackets
 * requested}. Each request has one rule for each port where packets enter the network, so a packet
 * is captured only once. The same hidden app keeps the copies of {@link Denials}. Thread-safe.
 */
public final class PacketRequests implements AutoCloseable {
  /** The owner of the rules. */
  public static final String OWNER = "requests";

  private static final MatchField NOT_RESUMED = Field.METADATA.is(0, TableLayout.RESUMED_BIT);

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final Set<DatapathId> withDenials = ConcurrentHashMap.newKeySet();
  final AppRuntime runtime;
  private final AppContext context;
  private final Predicate<Stage> isForwarded;
  private volatile Optional<RuleReconciler> reconciler = Optional.empty();

  private record Request(Stage stage, Match match, Predicate<DatapathId> switches) {}

  /**
   * Creates the registry, which runs like a hidden app.
   *
   * @param isForwarded whether a built-in app forwards the packets of a stage. Otherwise the
   *     packets reach the controller anyway, and need no rules
   */
  PacketRequests(Function<App, AppRuntime> runtimes, Predicate<Stage> isForwarded) {
    this.isForwarded = isForwarded;
    this.runtime =
        runtimes.apply(
            new App() {
              @Override
              public String name() {
                return OWNER;
              }

              @Override
              public void start(AppContext unused) {
                maintainRules();
              }
            });
    this.context = runtime.context;
  }

  public void start() {
    runtime.start();
  }

  private void maintainRules() {
    RuleReconciler rules = RuleReconciler.onMasters(context);
    rules.setDesired(
        (sw, topology) ->
            DesiredRules.union(
                List.of(
                    DesiredRules.of(rulesOf(sw, topology)), DesiredRules.of(copiesOfDenials(sw)))));
    reconciler = Optional.of(rules);
    rules.dependsOn(
        Input.events(this::followDenials),
        Input.events(
            (event, outdated) -> {
              if (!requests.isEmpty()) {
                event.switchesWithChangedPorts().forEach(outdated::request);
              }
            }));
  }

  private void followDenials(NetworkEvent event, Recomputation outdated) {
    if (event instanceof NetworkEvent.FlowChanged changed
        && Denials.areAffectedBy(changed.entry().rule(), withDenials)) {
      outdated.request(changed.entry().rule().dpid());
    }
  }

  private List<FlowRule> copiesOfDenials(SwitchInfo sw) {
    withDenials.add(sw.id());
    List<FlowRule> copies = Denials.copies(context.network(), sw);
    if (copies.isEmpty()) {
      withDenials.remove(sw.id());
    }
    return copies;
  }

  NetworkView.Subscription add(Stage stage, Match match, Predicate<DatapathId> switches) {
    Request request = new Request(stage, match, switches);
    requests.add(request);
    update();
    return () -> {
      requests.remove(request);
      update();
    };
  }

  void update() {
    reconciler.ifPresent(RuleReconciler::request);
  }

  /**
   * Completes when the connected switches have the rules for all requests, or after the timeout.
   */
  public CompletableFuture<?> whenInForce(Duration timeout) {
    Topology topology = context.network().topology();
    List<FlowKey> keys =
        topology.switches().values().stream()
            .filter(SwitchInfo::connected)
            .flatMap(sw -> rulesOf(sw, topology).stream())
            .map(FlowRule::key)
            .toList();
    return context.whenInstalled(keys, timeout).exceptionally(late -> List.of());
  }

  private List<FlowRule> rulesOf(SwitchInfo sw, Topology topology) {
    Set<FlowRule> rules = new LinkedHashSet<>();
    for (Request request : requests) {
      // Only a rule of the app itself can give a packet metadata, and that rule can send it too.
      if (isForwarded.test(request.stage)
          && (request.stage == Stage.FORWARDING || sw.hasOvsExtensions())
          && request.switches.test(sw.id())
          && request.match.get(Field.METADATA).isEmpty()) {
        topology.portsOf(sw.id()).stream()
            .filter(port -> context.paths().isEntry(port.connectPoint()))
            .forEach(
                port ->
                    rule(sw, request.stage, request.match, port.number()).ifPresent(rules::add));
      }
    }
    return List.copyOf(rules);
  }

  private static Optional<FlowRule> rule(SwitchInfo sw, Stage stage, Match requested, int port) {
    // If the switch cannot resume a packet, the packet skips all rules below this one.
    int priority =
        sw.hasOvsExtensions() ? TableLayout.REQUEST_PRIORITY : TableLayout.FORWARDING_PRIORITY + 1;
    MatchField atPort = Field.IN_PORT.is(port);
    Match match = requested.get(Field.IN_PORT).isPresent() ? requested : requested.and(atPort);
    return Optional.of(match)
        .filter(any -> match.fields().contains(atPort))
        .map(
            any ->
                DesiredRules.rule(
                        sw,
                        stage,
                        priority,
                        sw.hasOvsExtensions() ? match.and(NOT_RESUMED) : match,
                        Purpose.plumbing("packets that an app has requested"))
                    .cookie(PacketKind.REQUEST_COOKIE)
                    .output(PortNumbers.CONTROLLER)
                    .build());
  }

  /**
   * Lets a requested packet continue through the tables, as if it had not been captured.
   *
   * @return false if the packet was not requested, or if its switch cannot do that
   */
  boolean resume(PacketIn packet, SwitchHandle from) {
    SwitchInfo sw =
        packet.cookie() == PacketKind.REQUEST_COOKIE
            ? context.network().topology().switches().get(packet.dpid())
            : null;
    if (sw == null || !sw.hasOvsExtensions()) {
      return false;
    }
    List<Action> actions = new ArrayList<>();
    packet.context().fields().stream()
        .filter(each -> each.field().compareTo(Field.REG0) >= 0)
        .forEach(register -> actions.add(new Action.SetField(register)));
    actions.add(new Action.SetField(Field.METADATA.is(metadata(packet) | TableLayout.RESUMED_BIT)));
    actions.add(new Action.Resubmit(Math.min(packet.table(), sw.table(Stage.DESTINATIONS))));
    return from.packetOut(packet, actions);
  }

  /**
   * Returns whether the apps have seen a packet before, because it has been {@linkplain #resume
   * resumed}.
   */
  static boolean isResumed(PacketIn packet) {
    return !packet.context().fields().isEmpty()
        && (metadata(packet) & TableLayout.RESUMED_BIT) != 0;
  }

  private static long metadata(PacketIn packet) {
    return packet.context().get(Field.METADATA).map(MatchField::value).orElse(0L);
  }

  @Override
  public void close() {
    runtime.close();
  }
}
