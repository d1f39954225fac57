package io.vantage.network.store;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.RecordCodec.Type;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Fence;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.DrainReplica;
import io.vantage.network.NetworkCommand.ForPartition;
import io.vantage.network.NetworkCommand.ForSwitch;
import io.vantage.network.NetworkCommand.ForSystem;
import io.vantage.network.NetworkCommand.ForgetFormerLeader;
import io.vantage.network.NetworkCommand.IfRevision;
import io.vantage.network.NetworkCommand.InitializeConfiguration;
import io.vantage.network.NetworkCommand.RaiseGeneration;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkCommand.UndrainReplica;
import io.vantage.network.NetworkCommand.UnfreezeSwitch;
import io.vantage.network.NetworkCommand.UnstageSwitch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.RuleIndex;
import io.vantage.network.RuleOwnership;
import io.vantage.network.StaleVersionException;
import io.vantage.network.TableMigration;
import io.vantage.network.store.MoveState.Gone;
import io.vantage.network.store.MoveState.Owned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies commands to the state of one partition. Only the apply thread uses it, and all others
 * read its {@link #image}.
 */
final class PartitionState {
  final PartitionId partition;

  /**
   * The newest revision of a flow rule, group or meter. It grows with every change of a desired
   * value.
   */
  long revision;

  final SystemStore system;
  final MoveStore moves = new MoveStore(this);
  final FenceStore fences = new FenceStore();
  final TopologyStore topology;
  final StateStore states;
  final DesiredStore<FlowKey, FlowRule, FlowEntry, RuleIndex> flows;
  final DesiredStore<Integer, Group, GroupEntry, NumberedTable<GroupEntry>> groups;
  final DesiredStore<Integer, Meter, MeterEntry, NumberedTable<MeterEntry>> meters;
  final Consumer<NetworkEvent> events;

  /** Every command with its type ID. */
  final List<Type> types = new ArrayList<>();

  private final Map<Class<?>, Consumer<NetworkCommand>> handlers = new HashMap<>();

  /** The term in which the leader appended the command that is being applied. */
  long term;

  PartitionState(PartitionId partition, Consumer<NetworkEvent> events) {
    this.partition = partition;
    this.events = events;
    system = new SystemStore(events);
    topology = new TopologyStore(events);
    states = new StateStore(events);
    flows = new DesiredStore<>(DesiredStore.Kind.FLOWS, this);
    groups = new DesiredStore<>(DesiredStore.Kind.GROUPS, this);
    meters = new DesiredStore<>(DesiredStore.Kind.METERS, this);
    registerSwitchCommands();
    registerMoveCommands();
    registerSystemCommands();
    registerAppStateCommands();
  }

  /** Returns the present state, without copying it. */
  PartitionImage image() {
    return new PartitionImage(
        partition,
        revision,
        system.tables(),
        moves.bySwitch(),
        topology.stored(),
        flows.tables(),
        groups.tables(),
        meters.tables(),
        states.table(),
        fences.epochs());
  }

  private void registerSwitchCommands() {
    register(
        20, NetworkCommand.ConnectSwitch.class, c -> topology.connect(c.description(), c.ports()));
    register(23, NetworkCommand.DeclareSwitch.class, c -> topology.declare(c.description()));
    register(21, NetworkCommand.DisconnectSwitch.class, c -> topology.disconnect(c.dpid()));
    register(22, NetworkCommand.RemoveSwitch.class, c -> remove(c.dpid()));
    register(24, NetworkCommand.UpdatePorts.class, topology::updatePorts);
    register(25, NetworkCommand.UpdateLink.class, c -> topology.updateLink(c.link()));
    register(26, NetworkCommand.RemoveLink.class, c -> topology.removeLink(c.link()));
    register(27, NetworkCommand.UpdateHost.class, c -> topology.updateHost(c.host()));
    register(
        139, NetworkCommand.UpdateHostAtSwitch.class, c -> topology.updateHostAtSwitch(c.host()));
    register(28, NetworkCommand.RemoveHost.class, topology::removeHost);
    register(48, NetworkCommand.RemoveAddresses.class, topology::removeAddresses);
    register(29, NetworkCommand.AddFlows.class, c -> flows.add(c.dpid(), c.rules()));
    register(
        96, NetworkCommand.AddOwnFlows.class, c -> addFlowsOfApp(c.dpid(), c.rules(), List.of()));
    register(
        143, NetworkCommand.AddAppFlows.class, c -> addFlowsOfApp(c.dpid(), c.rules(), c.apps()));
    register(30, NetworkCommand.RemoveFlows.class, c -> flows.remove(c.dpid(), c.keys()));
    register(31, NetworkCommand.ReportFlows.class, c -> flows.report(c.dpid(), c.reports()));
    register(191, NetworkCommand.ConfirmRevisions.class, this::confirm);
    register(32, NetworkCommand.PutGroup.class, c -> groups.add(c.dpid(), List.of(c.group())));
    register(33, NetworkCommand.RemoveGroup.class, c -> groups.remove(c.dpid(), List.of(c.id())));
    register(34, NetworkCommand.ReportGroups.class, c -> groups.report(c.dpid(), c.reports()));
    register(35, NetworkCommand.PutMeter.class, c -> meters.add(c.dpid(), List.of(c.meter())));
    register(36, NetworkCommand.RemoveMeter.class, c -> meters.remove(c.dpid(), List.of(c.id())));
    register(37, NetworkCommand.ReportMeters.class, c -> meters.report(c.dpid(), c.reports()));
    register(
        38, RaiseGeneration.class, c -> topology.raiseGeneration(c.dpid(), c.observed(), term));
    register(47, IfRevision.class, this::applyIfRevisionMatches);
    register(170, NetworkCommand.MigrateTables.class, this::migrateTables);
    register(160, NetworkCommand.SwitchDecision.class, this::applyIfCurrent);
  }

  private void migrateTables(NetworkCommand.MigrateTables command) {
    DatapathId dpid = command.dpid();
    if (flows.revision(dpid, command.witness()) != command.revision()) {
      return;
    }
    TableMigration migration = command.migration();
    List<FlowRule> old =
        flows.values(dpid).stream()
            .filter(rule -> command.owners().contains(rule.owner()))
            .filter(rule -> !migration.apply(rule).equals(rule))
            // A table is filled before any rule leads to it.
            .sorted(Comparator.comparingInt(FlowRule::table).reversed())
            .toList();
    List<FlowRule> moved = old.stream().map(migration::apply).toList();
    Set<FlowKey> stay = moved.stream().map(FlowRule::key).collect(Collectors.toSet());
    flows.add(dpid, moved);
    groups.add(
        dpid,
        groups.values(dpid).stream()
            .filter(group -> command.owners().contains(group.owner()))
            .map(migration::apply)
            .toList());
    flows.remove(dpid, old.stream().map(FlowRule::key).filter(key -> !stay.contains(key)).toList());
  }

  private void confirm(NetworkCommand.ConfirmRevisions command) {
    RuleIndex rules = flows.of(command.dpid());
    Stream<Report<FlowKey>> added =
        command.added().stream()
            .flatMap(span -> rules.notAdded(span.first(), span.last()).stream())
            .map(entry -> Report.added(entry.rule().key(), entry.revision()));
    Stream<Report<FlowKey>> removed =
        command.removed().stream()
            .flatMap(span -> rules.notAdded(span.first(), span.last()).stream())
            .filter(entry -> entry.state() == FlowState.PENDING_REMOVE)
            .map(entry -> Report.removed(entry.rule().key(), entry.revision()));
    flows.report(command.dpid(), Stream.concat(added, removed).toList());
  }

  private void addFlowsOfApp(DatapathId dpid, List<FlowRule> rules, List<String> apps) {
    RuleOwnership.requireFree(rules, flows.of(dpid), apps);
    flows.add(dpid, rules);
  }

  private void registerMoveCommands() {
    register(40, NetworkCommand.FreezeSwitch.class, moves::freeze);
    register(41, NetworkCommand.StageSwitch.class, moves::stage);
    register(42, NetworkCommand.ActivateSwitch.class, moves::activate);
    register(43, UnstageSwitch.class, c -> moves.cancel(new Gone(c.dpid(), c.moveId())));
    register(44, UnfreezeSwitch.class, c -> moves.cancel(new Owned(c.dpid(), c.moveId())));
    register(45, NetworkCommand.ReleaseSwitch.class, moves::release);
    register(46, NetworkCommand.AfterMove.class, c -> dispatch(c.command()));
  }

  private void registerSystemCommands() {
    register(10, NetworkCommand.AssignSwitch.class, c -> system.assign(c.dpid(), c.partition()));
    register(11, SetConfiguration.class, c -> system.configure(c.key(), Optional.of(c.value())));
    register(12, InitializeConfiguration.class, c -> system.initialize(c.key(), c.value()));
    register(13, RemoveConfiguration.class, c -> system.configure(c.key(), Optional.empty()));
    register(14, NetworkCommand.BeginMove.class, c -> system.begin(c.dpid(), c.to()));
    register(15, NetworkCommand.DecideMove.class, system::decide);
    register(16, NetworkCommand.EndMove.class, system::end);
    register(17, NetworkCommand.ReplaceConfiguration.class, system::replace);
    register(18, DrainReplica.class, c -> system.changeDrainState(old -> old.drain(c)));
    register(
        19, UndrainReplica.class, c -> system.changeDrainState(old -> old.undrain(c.replica())));
    register(49, ForgetFormerLeader.class, c -> system.changeDrainState(old -> old.forget(c)));
    register(75, NetworkCommand.LogBarrier.class, c -> {});
    register(192, NetworkCommand.ClaimTable.class, system::claim);
    register(161, NetworkCommand.SystemDecision.class, this::applyIfCurrent);
  }

  private void registerAppStateCommands() {
    register(90, NetworkCommand.PutState.class, c -> states.put(c.key(), c.value(), c.expected()));
    register(91, NetworkCommand.RemoveState.class, c -> states.remove(c.key(), c.expected()));
    register(92, NetworkCommand.AddToCounter.class, c -> states.add(c.key(), c.delta()));
    register(93, NetworkCommand.ForgetState.class, c -> states.forget(c.app()));
    register(162, NetworkCommand.PartitionDecision.class, this::applyIfCurrent);
    register(163, NetworkCommand.PartitionBarrier.class, c -> {});
  }

  /** Registers a command's handler, and the type ID under which the command is stored. */
  private <C extends NetworkCommand> void register(int id, Class<C> type, Consumer<C> handler) {
    types.add(new Type(id, type));
    handlers.put(type, command -> handler.accept(type.cast(command)));
  }

  CommandResult apply(NetworkCommand command, long inTerm) {
    boolean isForOtherPartition =
        command instanceof ForPartition addressed && !addressed.partition().equals(partition);
    if (isForOtherPartition || partition.isSystem() != command instanceof ForSystem) {
      return new CommandResult.Rejected(
          command.getClass().getSimpleName() + " does not belong to partition " + partition);
    }
    term = inTerm;
    long moveId =
        command instanceof NetworkCommand.AfterMove moved ? moved.moveId() : MoveState.NEVER_MOVED;
    if (command instanceof ForSwitch addressed
        && !moves.of(addressed.dpid()).acceptsCommandsAfter(moveId)) {
      return new CommandResult.Moving();
    }
    try {
      dispatch(command);
    } catch (StaleVersionException e) {
      return new CommandResult.Stale(e.getMessage());
    } catch (OutdatedDecisionException e) {
      return new CommandResult.Outdated(e.getMessage());
    } catch (CommandRejectedException e) {
      return new CommandResult.Rejected(e.getMessage());
    }
    NetworkCommand applied =
        command instanceof NetworkCommand.Decision decision ? decision.command() : command;
    return applied instanceof NetworkCommand.AddToCounter counter
        ? new CommandResult.CounterValue(states.counterValue(counter.key()))
        : new CommandResult.Done();
  }

  private void dispatch(NetworkCommand command) {
    handlers.get(command.getClass()).accept(command);
  }

  private void applyIfCurrent(NetworkCommand.Decision decision) {
    fences.admit(
        decision.fences(), Fence.ofTerm(partition, term), () -> dispatch(decision.command()));
  }

  private void applyIfRevisionMatches(IfRevision conditional) {
    ForSwitch command = conditional.command();
    switch (command) {
      case NetworkCommand.PutGroup put -> requireRevision(conditional, groups, put.group().id());
      case NetworkCommand.RemoveGroup remove -> requireRevision(conditional, groups, remove.id());
      case NetworkCommand.PutMeter put -> requireRevision(conditional, meters, put.meter().id());
      case NetworkCommand.RemoveMeter remove -> requireRevision(conditional, meters, remove.id());
      default -> {}
    }
    dispatch(command);
  }

  private static void requireRevision(
      IfRevision conditional, DesiredStore<Integer, ?, ?, ?> store, int id) {
    DatapathId dpid = conditional.dpid();
    long revision = store.revision(dpid, id);
    if (revision == 0 || (conditional.revision() != 0 && conditional.revision() != revision)) {
      String what = store.kind.name() + " " + Integer.toUnsignedString(id);
      throw new StaleVersionException(
          revision == 0
              ? "switch " + dpid + " has no " + what
              : what
                  + " of switch "
                  + dpid
                  + " now has revision "
                  + revision
                  + ", but "
                  + conditional.revision()
                  + " was expected");
    }
  }

  private void remove(DatapathId dpid) {
    topology.remove(dpid);
    forgetDesired(dpid);
  }

  void forgetDesired(DatapathId dpid) {
    flows.forget(dpid);
    groups.forget(dpid);
    meters.forget(dpid);
  }
}
