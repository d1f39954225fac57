package io.vantage.apps.forwarding.protection;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.Recomputation;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Installs the published detours, and lets each port use the best one that all its switches have
 * confirmed. Runs on the app's thread.
 */
public final class Protection implements Input {
  private static final int MAX_PORT = 0xffff;

  private final AppContext context;
  private final Consumer<DatapathId> retry;
  private final Facts<Detour> facts;
  private Cables cables;
  private boolean isWanted;
  private Set<Detour> published = Set.of();

  // These hold both directions of the detours whose paths are intact. The best of a port comes
  // first.
  private final ListMultimap<ConnectPoint, Detour> byPort = ArrayListMultimap.create();
  private final ListMultimap<DatapathId, FlowRule> rules = ArrayListMultimap.create();
  private final Map<Detour, Queue<FlowRule>> unconfirmed = new HashMap<>();

  /** The IDs of the ports' groups, as of the latest call of {@link #rulesOf}. */
  private final SetMultimap<DatapathId, Integer> groupIds = HashMultimap.create();

  /**
   * Creates the protection of one replica.
   *
   * @param retry gets a switch that still uses a failed link, and must be computed again soon
   */
  public Protection(AppContext context, Consumer<DatapathId> retry) {
    this.context = context;
    this.retry = retry;
    this.facts = new Facts<>(context, Detour.class);
    this.cables = new Cables(context.floodTree().current());
  }

  @Override
  public void watch(AppContext app, Recomputation outdated) {
    Input.value(() -> isWanted).watch(app, outdated);
    Input.value(() -> published.isEmpty() ? 0 : cables.topology().version()).watch(app, outdated);
    Input.value(() -> published, Protection::switchesOfChanges).watch(app, outdated);
    facts
        .affecting((detour, switches) -> switches.request(detour.link().from().dpid()))
        .watch(app, outdated);
    CoalescingTask check =
        CoalescingTask.paced(app, Duration.ofMillis(20), () -> checkConfirmations(outdated));
    check.runOn(
        event ->
            app.rules()
                .changedBy(event)
                .filter(entry -> DetourRules.includes(entry.rule()))
                .isPresent());
    app.reportPendingWork(check::isRequested);
  }

  private static List<DatapathId> switchesOfChanges(Set<Detour> before, Set<Detour> now) {
    return Sets.symmetricDifference(before, now).stream()
        .flatMap(detour -> detour.path().stream())
        .flatMap(link -> Stream.of(link.from().dpid(), link.to().dpid()))
        .toList();
  }

  /** Must be called before each round of computations. */
  public void follow(SpanningTree tree, boolean isEnabled) {
    if (facts.all() != published || tree.shared != cables.shared()) {
      published = facts.all();
      cables = new Cables(tree);
      index();
    }
    isWanted = isEnabled && !cables.areTooMany() && (!byPort.isEmpty() || hasLoop(tree));
  }

  private static boolean hasLoop(SpanningTree tree) {
    return tree.topology.links().stream()
        .anyMatch(
            link ->
                !tree.ports.contains(link.from())
                    && !tree.shared.contains(link.from())
                    && tree.topology.isInService(link.from())
                    && tree.topology.isInService(link.to())
                    && tree.topology.links().contains(link.reversed()));
  }

  private void index() {
    byPort.clear();
    rules.clear();
    unconfirmed.clear();
    Comparator<Detour> bestFirst =
        Comparator.comparing(
                (Detour detour) ->
                    !detour.path().stream().map(Link::to).allMatch(cables.topology()::isInService))
            .thenComparing(Detour::path, Cables.BEST_FIRST);
    published.stream()
        .filter(detour -> cables.containsAll(detour.path()))
        .sorted(bestFirst)
        .flatMap(Detour::directions)
        .forEach(
            detour -> {
              List<FlowRule> needed = DetourRules.of(detour).toList();
              byPort.put(detour.link().from(), detour);
              needed.forEach(rule -> rules.put(rule.dpid(), rule));
              unconfirmed.put(detour, new ArrayDeque<>(needed));
            });
  }

  private void checkConfirmations(Recomputation outdated) {
    List.copyOf(unconfirmed.keySet()).stream()
        .filter(this::isConfirmed)
        .forEach(detour -> outdated.request(detour.link().from().dpid()));
  }

  private boolean isConfirmed(Detour detour) {
    Queue<FlowRule> waiting = unconfirmed.getOrDefault(detour, new ArrayDeque<>());
    while (!waiting.isEmpty() && context.rules().isInstalled(waiting.element().key())) {
      waiting.remove();
    }
    if (waiting.isEmpty()) {
      unconfirmed.remove(detour);
    }
    return waiting.isEmpty();
  }

  /**
   * Returns the rules and groups of a switch. The switch's other rules must be computed afterwards,
   * with {@link #output}.
   *
   * @param hasRoom false if the switch needs its tables for more important rules
   */
  public DesiredRules rulesOf(SwitchInfo sw, boolean hasRoom) {
    groupIds.removeAll(sw.id());
    if (!isWanted || !hasRoom || !sw.hasOvsExtensions()) {
      return DesiredRules.NOTHING;
    }
    List<Link> own =
        cables.topology().linksFrom(sw.id()).stream().filter(cables::contains).toList();
    List<Group> groups = new ArrayList<>();
    own.forEach(
        cable ->
            groups.add(
                DetourRules.group(
                    cable.from(), /* hasLink= */ true, bestAround(cable), context.name())));
    for (ConnectPoint port : byPort.keySet()) {
      if (port.dpid().equals(sw.id())) {
        standIn(port)
            .filter(any -> isUsedByRules(port))
            .ifPresent(
                detour -> {
                  groups.add(
                      DetourRules.group(
                          port, /* hasLink= */ false, Optional.of(detour), context.name()));
                  retry.accept(sw.id());
                });
      }
    }
    groups.forEach(group -> groupIds.put(sw.id(), group.id()));
    return DesiredRules.union(
        List.of(
            DetourRules.common(sw.id(), own, context.name()),
            new DesiredRules(rules.get(sw.id()), List.of(), groups)));
  }

  private Optional<Detour> bestAround(Link cable) {
    return byPort.get(cable.from()).stream()
        .filter(detour -> detour.link().equals(cable) && (isChosen(detour) || isConfirmed(detour)))
        .findFirst();
  }

  private boolean isChosen(Detour detour) {
    return DetourRules.groupInto(detour, context.network())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .isPresent();
  }

  private boolean isUsedByRules(ConnectPoint port) {
    Action toGroup = new Action.ToGroup(DetourRules.groupId(port.port()));
    return context
        .rules()
        .on(port.dpid(), rule -> rule.actions().contains(toGroup))
        .findAny()
        .isPresent();
  }

  /** Returns the detour that carries the frames of a port whose link has failed. */
  private Optional<Detour> standIn(ConnectPoint port) {
    return byPort.get(port).stream()
        .filter(detour -> isVacant(port) && isVacant(detour.link().to()) && isChosen(detour))
        .findFirst();
  }

  private boolean isVacant(ConnectPoint port) {
    return cables.from(port).isEmpty() && !cables.shared().contains(port);
  }

  /** Returns the action that sends a frame out of a port, or over its detour. */
  public Action output(DatapathId dpid, int port) {
    int group = DetourRules.groupId(port);
    return groupIds.containsEntry(dpid, group)
        ? new Action.ToGroup(group)
        : new Action.Output(port);
  }

  /** Returns the port for which {@link #output} has returned a group. */
  public static int portOf(Action.ToGroup action) {
    return action.group() - TableLayout.PROTECTION_GROUPS;
  }

  /** Returns whether the ID of a group is in the range for the protection of links. */
  public static boolean isOwnGroup(int id) {
    return id >= DetourRules.groupId(0) && id <= DetourRules.groupId(MAX_PORT);
  }

  /** Returns whether frames from a detour may seem to arrive by a port. */
  public boolean endsAt(ConnectPoint port) {
    return byPort.containsKey(port) && !cables.shared().contains(port);
  }

  /** Returns whether any failed link still works by its detour. */
  public boolean isBypassing() {
    return byPort.keySet().stream().anyMatch(port -> bypass(port, 0).isPresent());
  }

  /**
   * Returns the switch that a port still reaches although its link is down, if the detour is as
   * good as the link for the frames of a VLAN.
   */
  public Optional<DatapathId> bypass(ConnectPoint port, int vlan) {
    Topology topology = context.network().topology();
    return standIn(port)
        .filter(detour -> !topology.isUp(port) || !topology.isUp(detour.link().to()))
        .filter(
            detour ->
                vlan == 0 || ProtectionStatus.narrowLinkOf(detour, context.network()).isEmpty())
        .map(detour -> detour.link().to().dpid());
  }
}
