package io.vantage.network;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.RecordCodec.Type;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.GroupEntry;
import io.vantage.model.Meter;
import io.vantage.model.MeterEntry;
import io.vantage.network.MoveState.Frozen;
import io.vantage.network.MoveState.Gone;
import io.vantage.network.MoveState.Held;
import io.vantage.network.MoveState.Staged;
import io.vantage.network.NetworkCommand.ActivateSwitch;
import io.vantage.network.NetworkCommand.DrainReplica;
import io.vantage.network.NetworkCommand.ForMove;
import io.vantage.network.NetworkCommand.ForPartition;
import io.vantage.network.NetworkCommand.ForSwitch;
import io.vantage.network.NetworkCommand.ForSystem;
import io.vantage.network.NetworkCommand.ForgetFormerLeader;
import io.vantage.network.NetworkCommand.FreezeSwitch;
import io.vantage.network.NetworkCommand.IfRevision;
import io.vantage.network.NetworkCommand.InitializeConfiguration;
import io.vantage.network.NetworkCommand.RaiseGeneration;
import io.vantage.network.NetworkCommand.ReleaseSwitch;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkCommand.StageSwitch;
import io.vantage.network.NetworkCommand.UndrainReplica;
import io.vantage.network.NetworkCommand.UnfreezeSwitch;
import io.vantage.network.NetworkCommand.UnstageSwitch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Holds the whole state of one partition, and applies commands to it. */
final class PartitionState {
  final PartitionId partition;

  /**
   * The newest revision of a flow rule, group or meter. It grows with every change of a desired
   * value.
   */
  final AtomicLong revisions = new AtomicLong();

  final SystemStore system;
  final MoveStore moves = new MoveStore();
  final TopologyStore topology;
  final StateStore states;
  final DesiredStore<FlowKey, FlowRule, FlowEntry> flows;
  final DesiredStore<Integer, Group, GroupEntry> groups;
  final DesiredStore<Integer, Meter, MeterEntry> meters;
  final Consumer<NetworkEvent> events;

  /** Every command with its type ID. */
  final List<Type> types = new ArrayList<>();

  private final SwitchCopies copies;
  private final Map<Class<?>, Consumer<NetworkCommand>> rules = new HashMap<>();

  /** The term in which the leader appended the command that is being applied. */
  private long term;

  PartitionState(PartitionId partition, SwitchCopies copies, Consumer<NetworkEvent> events) {
    this.partition = partition;
    this.copies = copies;
    this.events = events;
    system = new SystemStore(events);
    topology = new TopologyStore(copies, events);
    states = new StateStore(events);
    flows = new DesiredStore<>(DesiredStore.Kind.FLOWS, this);
    groups = new DesiredStore<>(DesiredStore.Kind.GROUPS, this);
    meters = new DesiredStore<>(DesiredStore.Kind.METERS, this);
    addRulesForSwitches();
    addRulesForMoves();
    addRulesForAll();
  }

  /** Returns an empty state that belongs to no view and publishes no events. */
  static PartitionState detached() {
    return new PartitionState(PartitionId.SYSTEM, new SwitchCopies(), event -> {});
  }

  private void addRulesForSwitches() {
    on(20, NetworkCommand.ConnectSwitch.class, c -> topology.connect(c.description(), c.ports()));
    on(23, NetworkCommand.DeclareSwitch.class, c -> topology.declare(c.description()));
    on(21, NetworkCommand.DisconnectSwitch.class, c -> topology.disconnect(c.dpid()));
    on(22, NetworkCommand.RemoveSwitch.class, c -> remove(c.dpid()));
    on(24, NetworkCommand.UpdatePorts.class, topology::updatePorts);
    on(25, NetworkCommand.UpdateLink.class, c -> topology.updateLink(c.link()));
    on(26, NetworkCommand.RemoveLink.class, c -> topology.removeLink(c.link()));
    on(27, NetworkCommand.UpdateHost.class, c -> topology.updateHost(c.host()));
    on(28, NetworkCommand.RemoveHost.class, topology::removeHost);
    on(48, NetworkCommand.RemoveAddresses.class, topology::removeAddresses);
    on(29, NetworkCommand.AddFlows.class, c -> flows.add(c.dpid(), c.rules()));
    on(30, NetworkCommand.RemoveFlows.class, c -> flows.remove(c.dpid(), c.keys()));
    on(31, NetworkCommand.ReportFlows.class, c -> flows.report(c.dpid(), c.reports()));
    on(32, NetworkCommand.PutGroup.class, c -> groups.add(c.dpid(), List.of(c.group())));
    on(33, NetworkCommand.RemoveGroup.class, c -> groups.remove(c.dpid(), List.of(c.id())));
    on(34, NetworkCommand.ReportGroups.class, c -> groups.report(c.dpid(), c.reports()));
    on(35, NetworkCommand.PutMeter.class, c -> meters.add(c.dpid(), List.of(c.meter())));
    on(36, NetworkCommand.RemoveMeter.class, c -> meters.remove(c.dpid(), List.of(c.id())));
    on(37, NetworkCommand.ReportMeters.class, c -> meters.report(c.dpid(), c.reports()));
    on(38, RaiseGeneration.class, c -> topology.raiseGeneration(c.dpid(), c.observed(), term));
    on(47, IfRevision.class, this::applyIf);
  }

  private void addRulesForMoves() {
    on(40, NetworkCommand.FreezeSwitch.class, moves::freeze);
    on(41, NetworkCommand.StageSwitch.class, moves::stage);
    on(42, NetworkCommand.ActivateSwitch.class, moves::activate);
    on(43, UnstageSwitch.class, c -> moves.cancel(new Gone(c.dpid(), c.move())));
    on(44, UnfreezeSwitch.class, c -> moves.cancel(new Held(c.dpid(), c.move())));
    on(45, NetworkCommand.ReleaseSwitch.class, moves::release);
    on(46, NetworkCommand.AfterMove.class, c -> applyHere(c.command()));
  }

  private void addRulesForAll() {
    on(10, NetworkCommand.AssignSwitch.class, c -> system.assign(c.dpid(), c.partition()));
    on(11, SetConfiguration.class, c -> system.configure(c.key(), Optional.of(c.value())));
    on(12, InitializeConfiguration.class, c -> system.initialize(c.key(), c.value()));
    on(13, RemoveConfiguration.class, c -> system.configure(c.key(), Optional.empty()));
    on(14, NetworkCommand.BeginMove.class, c -> system.begin(c.dpid(), c.to()));
    on(15, NetworkCommand.DecideMove.class, system::decide);
    on(16, NetworkCommand.EndMove.class, system::end);
    on(17, NetworkCommand.ReplaceConfiguration.class, system::replace);
    on(18, DrainReplica.class, c -> system.setDrainState(system.drainState().drain(c)));
    on(
        19,
        UndrainReplica.class,
        c -> system.setDrainState(system.drainState().undrain(c.replica())));
    on(49, ForgetFormerLeader.class, c -> system.setDrainState(system.drainState().forget(c)));
    on(75, NetworkCommand.Barrier.class, c -> {});
    on(90, NetworkCommand.PutState.class, c -> states.put(c.key(), c.value(), c.expected()));
    on(91, NetworkCommand.RemoveState.class, c -> states.remove(c.key(), c.expected()));
    on(92, NetworkCommand.AddToCounter.class, c -> states.add(c.key(), c.delta()));
    on(93, NetworkCommand.ForgetState.class, c -> states.forget(c.app()));
  }

  private <C extends NetworkCommand> void on(int id, Class<C> type, Consumer<C> rule) {
    types.add(new Type(id, type));
    rules.put(type, command -> rule.accept(type.cast(command)));
  }

  CommandResult apply(NetworkCommand command, long inTerm) {
    boolean elsewhere = command instanceof ForPartition sent && !sent.partition().equals(partition);
    if (elsewhere || partition.isSystem() != command instanceof ForSystem) {
      return new CommandResult.Rejected(
          command.getClass().getSimpleName() + " does not belong to partition " + partition);
    }
    term = inTerm;
    long move = command instanceof NetworkCommand.AfterMove moved ? moved.move() : 0;
    if (command instanceof ForSwitch sent && !moves.takes(sent.dpid(), move)) {
      return new CommandResult.Moving();
    }
    try {
      applyHere(command);
    } catch (StaleVersionException e) {
      return new CommandResult.Stale(e.getMessage());
    } catch (CommandRejectedException e) {
      return new CommandResult.Rejected(e.getMessage());
    }
    return command instanceof NetworkCommand.AddToCounter counter
        ? new CommandResult.CounterValue(states.count(counter.key()))
        : new CommandResult.Done();
  }

  private void applyHere(NetworkCommand command) {
    rules.get(command.getClass()).accept(command);
  }

  private void applyIf(IfRevision conditional) {
    ForSwitch command = conditional.command();
    if (command instanceof NetworkCommand.PutGroup put) {
      requireRevision(conditional, groups, put.group().id());
    } else if (command instanceof NetworkCommand.RemoveGroup remove) {
      requireRevision(conditional, groups, remove.id());
    } else if (command instanceof NetworkCommand.PutMeter put) {
      requireRevision(conditional, meters, put.meter().id());
    } else if (command instanceof NetworkCommand.RemoveMeter remove) {
      requireRevision(conditional, meters, remove.id());
    }
    applyHere(command);
  }

  private static void requireRevision(
      IfRevision conditional, DesiredStore<Integer, ?, ?> store, int id) {
    DatapathId dpid = conditional.dpid();
    long revision = store.revision(dpid, id);
    if (revision == 0 || (conditional.revision() != 0 && conditional.revision() != revision)) {
      String what = store.kind.name() + " " + Integer.toUnsignedString(id);
      throw new StaleVersionException(
          revision == 0
              ? "switch " + dpid + " has no " + what
              : what + " of switch " + dpid + " has revision " + revision + " by now");
    }
  }

  private void remove(DatapathId dpid) {
    topology.remove(dpid);
    forgetDesired(dpid);
  }

  private void forgetDesired(DatapathId dpid) {
    flows.forget(dpid);
    groups.forget(dpid);
    meters.forget(dpid);
  }

  /**
   * Returns all records of a switch except its generation base, in the form that {@link #adopt}
   * takes. It is not atomic, so call it on the apply thread or while the switch is frozen.
   */
  List<Object> items(DatapathId id) {
    SwitchState sw = topology.switches.get(id);
    return ImmutableList.copyOf(
        Iterables.concat(
            sw == null ? List.of() : sw.items(),
            Iterables.filter(topology.hosts(), host -> host.location().dpid().equals(id)),
            flows.inOrder(id),
            groups.inOrder(id),
            meters.inOrder(id)));
  }

  /**
   * Adds a switch whose state was copied to this partition. There are no events, because the switch
   * itself has not changed. Readers see the copy after {@link SwitchCopies#offer} is called.
   */
  void adopt(Stream<Object> items) {
    Snapshots.Loader loader = new Snapshots.Loader(this);
    items.forEach(loader::add);
    loader.finish();
  }

  /** Returns a state that contains only this switch. */
  PartitionState copyOf(DatapathId dpid) {
    PartitionState copy = detached();
    copy.adopt(items(dpid).stream());
    copy.topology.restore(
        new Snapshots.Generation(dpid, topology.generations.getOrDefault(dpid, 0L)));
    return copy;
  }

  /**
   * Stores the {@link MoveState} of each switch that has ever been moved into or out of this
   * partition. Only the apply thread writes, and any thread may read.
   */
  final class MoveStore {
    final Map<DatapathId, MoveState> bySwitch = new ConcurrentHashMap<>();

    MoveState of(DatapathId dpid) {
      MoveState known = bySwitch.get(dpid);
      return known == null ? new Held(dpid, 0) : known;
    }

    boolean takes(DatapathId dpid, long move) {
      return of(dpid) instanceof Held held && held.move() == move;
    }

    private void put(MoveState next) {
      restore(next);
      copies.offer(partition, next);
      if (next instanceof Held) {
        events.accept(new NetworkEvent.SwitchAssigned(next.dpid(), partition));
      }
    }

    /** Restores a move state from a snapshot, without making it visible yet. */
    void restore(MoveState known) {
      bySwitch.put(known.dpid(), known);
    }

    /** Restores a part of a copied switch. */
    void restore(StageSwitch part) {
      restore(of(part.dpid()) instanceof Staged staged ? staged.plus(part) : first(part));
    }

    private static Staged first(StageSwitch part) {
      return new Staged(part.dpid(), part.move(), List.of(part));
    }

    void freeze(FreezeSwitch freeze) {
      MoveState now = of(freeze.dpid());
      if (now instanceof Held && now.move() < freeze.move()) {
        long generation = topology.generation(freeze.dpid(), term);
        put(new Frozen(freeze.dpid(), freeze.move(), generation));
      } else {
        boolean done = now instanceof Frozen && now.move() == freeze.move();
        check(freeze, done, "it is at " + now.move());
      }
    }

    void stage(StageSwitch stage) {
      MoveState now = of(stage.dpid());
      if (now instanceof Staged staged && staged.move() == stage.move()) {
        int expected = staged.parts().size();
        check(stage, stage.attempt() >= staged.attempt(), "it is at " + now.move());
        if (stage.attempt() == staged.attempt() && stage.part() <= expected) {
          if (stage.part() == expected) {
            put(staged.plus(stage));
          }
          return;
        }
      } else {
        check(stage, stage.move() > now.move(), "it is at " + now.move());
      }
      check(stage, stage.part() == 0, "its first part is missing");
      put(first(stage));
    }

    void activate(ActivateSwitch activate) {
      DatapathId dpid = activate.dpid();
      MoveState now = of(dpid);
      if (now instanceof Staged staged && staged.move() == activate.move() && staged.isWhole()) {
        adopt(staged.parts().stream().flatMap(part -> part.image().items()));
        topology.raiseGeneration(dpid, activate.generation(), term);
        put(new Held(dpid, activate.move()));
      } else {
        boolean done = now instanceof Held && now.move() == activate.move();
        check(activate, done || now.move() > activate.move(), "it is not all here");
      }
    }

    void release(ReleaseSwitch release) {
      MoveState now = of(release.dpid());
      if (now instanceof Frozen && now.move() == release.move()) {
        copies.keep(release.dpid(), partition, PartitionState.this);
        put(new Gone(release.dpid(), release.move()));
        // No events are published, because the switch lives on in another partition.
        forgetDesired(release.dpid());
        topology.drop(release.dpid());
      } else {
        check(release, now.move() >= release.move(), "it was never frozen");
      }
    }

    /**
     * Cancels a step of a move. If that step has not arrived yet, it will be rejected as too late.
     */
    void cancel(MoveState next) {
      MoveState now = of(next.dpid());
      boolean inProgress = now instanceof Frozen || now instanceof Staged;
      if (now.move() < next.move() || now.move() == next.move() && inProgress) {
        put(next);
      }
    }

    private static void check(ForMove step, boolean isInTime, String why) {
      if (!isInTime) {
        throw new CommandRejectedException(
            "%s of move %d comes at the wrong time for switch %s: %s"
                .formatted(step.getClass().getSimpleName(), step.move(), step.dpid(), why));
      }
    }
  }
}
