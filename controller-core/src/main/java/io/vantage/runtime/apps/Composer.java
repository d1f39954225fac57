package io.vantage.runtime.apps;

import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.AppTables;
import io.vantage.network.Composition;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.TableClaims;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Step;
import io.vantage.runtime.composition.CompositionRules;
import io.vantage.runtime.composition.Conflicts;
import io.vantage.runtime.delivery.MasteredSwitches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A hidden app that keeps the rules around those of the other apps: the {@link PacketRequests}, and
 * the {@link CompositionRules}. Thread-safe.
 */
public final class Composer implements InternalApp {
  /** The owner of the rules. */
  public static final String OWNER = "requests";

  private static final Duration CONFLICT_DELAY = Duration.ofMillis(500);

  public final Conflicts conflicts;
  public final FailClosed failClosed;
  public final Watchers watchers = new Watchers();
  final PacketRequests requests;
  private final Network network;
  private final MasteredSwitches switches;
  private final Supplier<Stream<String>> runningApps;

  /** The tables of the apps that used each switch at its last computation. */
  private final Map<DatapathId, List<Integer>> tablesInUse = new ConcurrentHashMap<>();

  private final Set<DatapathId> unchecked = ConcurrentHashMap.newKeySet();
  private volatile Optional<Started> started = Optional.empty();

  private record Started(
      InternalContext context, RuleReconciler reconciler, CoalescingTask conflictCheck) {}

  Composer(
      TableClaims claims,
      MasteredSwitches switches,
      Supplier<Stream<String>> runningApps,
      Predicate<Stage> isForwarded) {
    this.network = claims.network();
    this.switches = switches;
    this.runningApps = runningApps;
    this.conflicts = new Conflicts(network);
    this.requests = new PacketRequests(claims, isForwarded, this::update);
    this.failClosed = requests.failClosed;
  }

  @Override
  public String name() {
    return OWNER;
  }

  @Override
  public void start(InternalContext context) {
    RuleReconciler reconciler = RuleReconciler.onMasters(context);
    started =
        Optional.of(
            new Started(
                context,
                reconciler,
                new CoalescingTask(context, CONFLICT_DELAY, this::checkConflicts)));
    failClosed.follow(network.view(), this::update);
    reconciler.dependsOn(Input.events(this::follow));
    reconciler.setPlanner((image, _) -> sw -> rulesOf(sw, image, context));
  }

  /** Computes the rules again, because an app has started or stopped. */
  void update() {
    started.ifPresent(parts -> parts.reconciler.request());
  }

  private void follow(NetworkEvent event, Recomputation outdated) {
    if (event instanceof NetworkEvent.FlowChanged changed) {
      follow(changed.entry(), outdated);
    } else if (event instanceof NetworkEvent.MeterChanged changed) {
      outdated.request(changed.entry().meter().dpid());
    } else if (event instanceof NetworkEvent.ConfigurationChanged changed
        && changed.key().startsWith(AppTables.KEY_PREFIX)) {
      outdated.request();
    } else if (!requests.isEmpty()) {
      event.switchesWithChangedPorts().forEach(outdated::request);
    }
  }

  private void follow(FlowEntry entry, Recomputation outdated) {
    FlowRule rule = entry.rule();
    if (entry.state() == FlowState.PENDING_ADD && !AppStage.isOwn(rule.table())) {
      switches.active(rule.dpid()).ifPresent(sw -> sw.makeRoomFor(rule));
    }
    if (Composition.includes(rule) && !rule.owner().equals(OWNER)) {
      List<Integer> tables = tablesInUse.getOrDefault(rule.dpid(), List.of());
      // The rules of an app that runs alone need nothing further, however many they are.
      boolean isAlone =
          tables.equals(List.of(rule.table()))
              && network.view().flow(Composition.sharedKey(rule.dpid())).isEmpty();
      if (AppStage.isOwn(rule.table())
          ? !isAlone || entry.state() == FlowState.PENDING_REMOVE
          : !tables.isEmpty()) {
        outdated.request(rule.dpid());
      }
    }
  }

  private Step<DesiredRules> rulesOf(SwitchInfo sw, NetworkView view, InternalContext context) {
    List<FlowRule> captures = requests.rulesOf(sw, view.topology(), context.paths());
    if (!sw.hasAppTables()) {
      return Step.done(DesiredRules.of(captures));
    }
    List<FlowRule> rules = new ArrayList<>(Collections2.filter(captures, Composition::includes));
    storedRules(sw.id(), view).forEach(entry -> rules.add(entry.rule()));
    List<Integer> tables = tablesOn(sw.id(), rules, view);
    tablesInUse.compute(sw.id(), (same, old) -> tables.isEmpty() ? null : tables);
    rulesChanged(sw.id());
    List<Integer> meters =
        view.meters(sw.id()).stream()
            .filter(CompositionRules::isUsable)
            .map(entry -> entry.meter().id())
            .toList();
    return new CompositionRules(
            sw.id(),
            tables,
            rules,
            meters,
            requests.watchRulesOf(sw, view.topology(), context.paths()))
        .next(
            Maps.uniqueIndex(
                context
                    .rulesIn(view)
                    .entries(sw.id(), entry -> Composition.connectsApps(entry.rule())),
                entry -> entry.rule().key()))
        .map(next -> DesiredRules.of(Stream.concat(captures.stream(), next.stream()).toList()));
  }

  private List<FlowEntry> storedRules(DatapathId dpid, NetworkView view) {
    return view
        .rules(dpid)
        .select(part -> !part.owner().equals(OWNER) && AppTables.meansOwn(part.table()))
        .stream()
        .filter(entry ->
            Composition.includes(entry.rule())
                && (entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD))
        .toList();
  }

  /** Returns the tables of the apps that run or have left rules, in the order of their names. */
  private List<Integer> tablesOn(DatapathId dpid, List<FlowRule> rules, NetworkView view) {
    Map<Integer, String> apps = AppTables.all(view);
    Set<String> running = runningApps.get().collect(Collectors.toSet());
    return Streams.concat(
            Maps.filterValues(apps, running::contains).keySet().stream(),
            rules.stream().map(FlowRule::table).filter(AppStage::isOwn),
            switches.active(dpid).stream().flatMap(sw -> sw.ephemeral.tables().stream()))
        .distinct()
        .sorted(
            Comparator.comparing((Integer table) -> apps.getOrDefault(table, ""))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  /** Compares the rules of a switch soon, if any apps use it. */
  void rulesChanged(DatapathId dpid) {
    if (tablesInUse.containsKey(dpid)
        && network.view().flow(Composition.deferKey(dpid)).isPresent()
        && unchecked.add(dpid)) {
      started.ifPresent(parts -> parts.conflictCheck.request());
    }
  }

  private void checkConflicts() {
    Map<Integer, String> apps = AppTables.all(network.view());
    for (DatapathId dpid : List.copyOf(unchecked)) {
      unchecked.remove(dpid);
      switches
          .active(dpid)
          .filter(sw -> sw.egress().composition().mode() == Composition.Mode.SHARED)
          .ifPresent(sw ->
              conflicts.check(
                  Stream.concat(
                          Lists.reverse(sw.ephemeral.rules()).stream()
                              .filter(Composition::includes),
                          storedRules(dpid, network.view()).stream()
                              .sorted(Comparator.comparingLong(FlowEntry::revision).reversed())
                              .map(FlowEntry::rule))
                      // This leaves out the copies for fragments, which another app makes.
                      .filter(rule ->
                          apps.getOrDefault(rule.table(), rule.owner()).equals(rule.owner()))
                      .toList()));
    }
  }

  /**
   * Completes when the connected switches send an app the packets that it has requested, or after
   * the timeout.
   */
  public CompletableFuture<?> whenRequestsAreInForce(Duration timeout) {
    InternalContext context = started.orElseThrow().context;
    return requests
        .whenAllHaveTables()
        .thenCompose(done -> {
          Topology topology = network.view().topology();
          List<FlowKey> keys =
              topology.switches().values().stream()
                  .filter(SwitchInfo::connected)
                  .flatMap(sw ->
                      Stream.concat(
                          requests.rulesOf(sw, topology, context.paths()).stream(),
                          requests.watchRulesOf(sw, topology, context.paths()).stream()))
                  .map(FlowRule::key)
                  .toList();
          return context
              .whenInstalled(keys, timeout)
              .thenCompose(refused -> whenInForce(keys, timeout));
        })
        .exceptionally(late -> null)
        .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Completes when packets get to the stored rules with these keys. That takes a moment if they are
   * the first rules of their app. After the timeout, it fails with a {@link TimeoutException}.
   */
  public CompletableFuture<Void> whenInForce(Collection<FlowKey> keys, Duration timeout) {
    NetworkView view = network.view();
    Set<DatapathId> connected = Set.copyOf(view.topology().connected());
    Set<List<Object>> kinds = new HashSet<>();
    Queue<FlowRule> waiting =
        keys.stream()
            .filter(key -> AppStage.isOwn(key.table()) && connected.contains(key.dpid()))
            .flatMap(key -> view.flow(key).stream())
            .filter(entry -> entry.state() == FlowState.ADDED)
            .map(FlowEntry::rule)
            .filter(rule ->
                Composition.asks(rule)
                    || kinds.add(List.of(rule.dpid(), rule.table(), rule.meter())))
            .collect(Collectors.toCollection(ConcurrentLinkedQueue::new));
    Predicate<FlowRule> isOver =
        rule -> view.flow(rule.key()).isEmpty() || CompositionRules.isInForce(rule, view);
    waiting.removeIf(isOver);
    if (waiting.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    Consumer<Predicate<FlowRule>> check =
        isAffected -> {
          waiting.removeIf(isAffected.and(isOver));
          if (waiting.isEmpty()) {
            done.complete(null);
          }
        };
    NetworkView.Subscription subscription =
        view.subscribe((partition, index, event) -> {
          if (event instanceof NetworkEvent.FlowChanged changed
              && (changed.entry().rule().owner().equals(OWNER)
                  || changed.change() == NetworkEvent.Change.REMOVED)) {
            check.accept(rule -> rule.dpid().equals(changed.entry().rule().dpid()));
          }
        });
    var _ = done.whenComplete((none, error) -> subscription.close());
    check.accept(any -> true);
    started
        .orElseThrow()
        .context
        .schedule(
            timeout,
            () ->
                done.completeExceptionally(
                    new TimeoutException("packets do not get to the rules yet")));
    return done;
  }
}
