package io.vantage.network;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Ordering;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A change of the network's state. The type of a command decides which partition it goes to:
 *
 * <ul>
 *   <li>{@link ForSystem}: the system partition
 *   <li>{@link ForSwitch}: the partition of the switch
 *   <li>{@link ForMove}: the old or the new partition of a switch move
 *   <li>{@link ForPartition}: the partition that the command names
 * </ul>
 */
public sealed interface NetworkCommand {
  /**
   * Returns the lowest feature level that supports this command. While the cluster is below that
   * level, every replica refuses the command.
   */
  default FeatureLevel since() {
    return FeatureLevel.FIRST;
  }

  /** Returns this command as a {@link Decision}, or unchanged if there are no fences. */
  default NetworkCommand fencedBy(List<Fence> fences) {
    if (fences.isEmpty()) {
      return this;
    } else if (this instanceof Decision decision) {
      return decision
          .command()
          .fencedBy(Stream.concat(decision.fences().stream(), fences.stream()).distinct().toList());
    }
    return switch (this) {
      case ForSystem command -> new SystemDecision(fences, command);
      case ForSwitch command -> new SwitchDecision(fences, command);
      case ForPartition command -> new PartitionDecision(fences, command);
      default -> throw new IllegalArgumentException("the ID of its move already guards " + this);
    };
  }

  /**
   * A command that counts only for the state on which it was decided. If its partition has seen a
   * later epoch of one of its fences, the result is {@link
   * io.vantage.network.store.CommandResult.Outdated}.
   */
  sealed interface Decision extends NetworkCommand {
    List<Fence> fences();

    NetworkCommand command();

    @Override
    default FeatureLevel since() {
      return command().since();
    }
  }

  record SystemDecision(List<Fence> fences, ForSystem command) implements Decision, ForSystem {}

  record SwitchDecision(List<Fence> fences, ForSwitch command) implements Decision, ForSwitch {
    @Override
    public DatapathId dpid() {
      return command.dpid();
    }
  }

  record PartitionDecision(List<Fence> fences, ForPartition command)
      implements Decision, ForPartition {
    @Override
    public PartitionId partition() {
      return command.partition();
    }
  }

  /** A command for the system partition. */
  sealed interface ForSystem extends NetworkCommand {}

  /** A command for the partition that owns {@link #dpid}. */
  sealed interface ForSwitch extends NetworkCommand {
    DatapathId dpid();
  }

  /**
   * A step in moving a switch. Only the leader of the system partition proposes it. A repeated or
   * late step changes nothing.
   */
  sealed interface ForMove extends NetworkCommand {
    DatapathId dpid();

    /** Returns the ID of the {@link SwitchMove}. */
    long moveId();
  }

  /** A command for the app state in a data partition. */
  sealed interface ForPartition extends NetworkCommand {
    PartitionId partition();
  }

  /** A command for one entry, which must go to {@link NetworkView#partitionOf(StateKey)}. */
  sealed interface ForKey extends ForPartition {
    StateKey key();
  }

  /**
   * Puts an entry of an app's state.
   *
   * @param expected the version that the entry must have, or {@link #ABSENT} or {@link
   *     #ANY_VERSION}. If it does not match, the result is {@link
   *     io.vantage.network.store.CommandResult.Stale}.
   */
  record PutState(PartitionId partition, StateKey key, String value, long expected)
      implements ForKey {
    /** The entry may have any version, or not exist. */
    public static final long ANY_VERSION = -1;

    /** The entry must not exist. */
    public static final long ABSENT = 0;
  }

  /** Removes an entry of an app's state if it has the expected version. See {@link PutState}. */
  record RemoveState(PartitionId partition, StateKey key, long expected) implements ForKey {}

  /** Adds to a counter of an app. A counter starts at 0. */
  record AddToCounter(PartitionId partition, StateKey key, long delta) implements ForKey {}

  /** Removes all of an app's state from a partition. */
  record ForgetState(PartitionId partition, String app) implements ForPartition {}

  /** A no-op in the log of a data partition, like {@link LogBarrier}. */
  record PartitionBarrier(PartitionId partition) implements ForPartition {}

  /** Assigns a switch to a partition unless it already has one. */
  record AssignSwitch(DatapathId dpid, PartitionId partition) implements ForSystem {}

  /** Sets a configuration value. */
  record SetConfiguration(String key, String value) implements ForSystem {}

  /** Sets a configuration value unless the key already has one. */
  record InitializeConfiguration(String key, String value) implements ForSystem {}

  record RemoveConfiguration(String key) implements ForSystem {}

  /**
   * Sets or removes a configuration value if it has the expected value. Otherwise the result is
   * {@link io.vantage.network.store.CommandResult.Stale}.
   *
   * @param value the new value, or empty to remove it
   */
  record ReplaceConfiguration(String key, String expected, Optional<String> value)
      implements ForSystem {}

  /**
   * Gives an app a flow table, if the table's claim is the expected one and the app has no other
   * table. Otherwise the result is {@link io.vantage.network.store.CommandResult.Stale}.
   *
   * @see AppTables
   */
  record ClaimTable(int table, Optional<String> expected, String claim) implements ForSystem {}

  /**
   * A no-op in the system partition's log. A replica that has applied it has applied all earlier
   * system commands too. It is unrelated to OpenFlow barriers.
   */
  record LogBarrier() implements ForSystem {}

  /**
   * Forbids a replica to lead partitions, for example before maintenance. The command is rejected
   * if no other replica could lead afterwards.
   *
   * @param replicas all replicas of the cluster
   * @param ledPartitions the partitions that the replica leads now, and takes back when it is
   *     undrained
   */
  record DrainReplica(ReplicaId replica, List<ReplicaId> replicas, List<PartitionId> ledPartitions)
      implements ForSystem {}

  /** Allows a drained replica to lead again. */
  record UndrainReplica(ReplicaId replica) implements ForSystem {}

  /**
   * Forgets which replica led a partition before a drain, so that this replica does not become the
   * partition's leader again when it is undrained.
   *
   * @param unlessDrained if true, the command has no effect while that replica is drained
   */
  record ForgetFormerLeader(PartitionId partition, boolean unlessDrained) implements ForSystem {}

  /** Starts to move a switch, with all its state, to another partition. */
  record BeginMove(DatapathId dpid, PartitionId to) implements ForSystem {}

  /**
   * Commits or aborts a move that is being prepared. The first decision is final.
   *
   * @param reason why the move is aborted, or an empty string
   */
  record DecideMove(DatapathId dpid, long moveId, boolean commit, String reason)
      implements ForSystem {}

  /**
   * Ends a move after both partitions have carried out the decision.
   *
   * @param pauseNanos how long commands for the switch had to wait, if known
   */
  record EndMove(DatapathId dpid, long moveId, long pauseNanos) implements ForSystem {}

  /** Tells the old partition to stop changing the switch's state. */
  record FreezeSwitch(DatapathId dpid, long moveId) implements ForMove {}

  /**
   * Sends a part of the switch's state to the new partition.
   *
   * @param attempt the number of the copy attempt. A later attempt starts from the beginning.
   * @param part the number of the part, counted from 0 without gaps
   */
  record StageSwitch(
      DatapathId dpid, long moveId, long attempt, int part, boolean last, SwitchImage image)
      implements ForMove {}

  /**
   * Tells the new partition to put the copied state into effect.
   *
   * @param generation the highest OpenFlow generation ID that a role request of the old partition
   *     may carry
   */
  record ActivateSwitch(DatapathId dpid, long moveId, long generation) implements ForMove {}

  /** Tells the new partition that the switch will not arrive. */
  record UnstageSwitch(DatapathId dpid, long moveId) implements ForMove {}

  /** Tells the old partition that the switch stays. */
  record UnfreezeSwitch(DatapathId dpid, long moveId) implements ForMove {}

  /** Tells the old partition that the switch has arrived in the new one. */
  record ReleaseSwitch(DatapathId dpid, long moveId) implements ForMove {}

  /**
   * A command for a switch that has been moved. It takes effect only in the partition that received
   * the switch in the move with this ID, and only until the next move begins.
   */
  record AfterMove(long moveId, ForSwitch command) implements ForSwitch {
    public AfterMove {
      checkArgument(
          moveId > 0 && !(command instanceof AfterMove), "move %s of %s", moveId, command);
    }

    @Override
    public FeatureLevel since() {
      return command.since();
    }

    @Override
    public DatapathId dpid() {
      return command.dpid();
    }
  }

  /**
   * Changes a group or meter if it still has the given revision. Otherwise the result is {@link
   * io.vantage.network.store.CommandResult.Stale}.
   *
   * @param revision the revision in the view, or 0 for any existing entry
   * @param command puts or removes one group or meter
   */
  record IfRevision(long revision, ForSwitch command) implements ForSwitch {
    public IfRevision {
      boolean isGroupOrMeterCommand =
          command instanceof PutGroup
              || command instanceof RemoveGroup
              || command instanceof PutMeter
              || command instanceof RemoveMeter;
      checkArgument(
          revision >= 0 && isGroupOrMeterCommand, "revision %s for %s", revision, command);
    }

    @Override
    public DatapathId dpid() {
      return command.dpid();
    }
  }

  /**
   * Records that a switch is connected and has exactly these ports. An empty list leaves the ports
   * unchanged.
   */
  record ConnectSwitch(SwitchInfo description, List<Port> ports) implements ForSwitch {
    public ConnectSwitch {
      ports = List.copyOf(ports);
    }

    @Override
    public DatapathId dpid() {
      return description.id();
    }
  }

  /** Adds an unknown switch as disconnected, so that it can have rules before it connects. */
  record DeclareSwitch(SwitchInfo description) implements ForSwitch {

    @Override
    public DatapathId dpid() {
      return description.id();
    }
  }

  /** Records that the leader of its partition has no connection to the switch. */
  record DisconnectSwitch(DatapathId dpid) implements ForSwitch {}

  /**
   * Removes a switch with its ports, rules, groups and meters. It is rejected while the switch is
   * connected.
   */
  record RemoveSwitch(DatapathId dpid) implements ForSwitch {}

  /** Adds, changes and removes ports of a switch in one step. */
  record UpdatePorts(DatapathId dpid, List<Port> changed, List<Integer> removed)
      implements ForSwitch {}

  /**
   * Adds a link to the partition of the switch where it starts. The first link at a port removes
   * the hosts at that port, because those hosts are behind the link, and not attached to the port.
   */
  record UpdateLink(Link link) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return link.from().dpid();
    }
  }

  record RemoveLink(Link link) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return link.from().dpid();
    }
  }

  /**
   * Adds a host, or new addresses of a host, to the partition of its switch. It is rejected if the
   * switch or the port is unknown.
   */
  record UpdateHost(Host host) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return host.location().dpid();
    }
  }

  /**
   * Is like {@link UpdateHost}, but never moves the host away from another switch, which may be in
   * another LAN.
   */
  record UpdateHostAtSwitch(Host host) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return host.location().dpid();
    }
  }

  /** Removes addresses from a host, if it is still at this port. */
  record RemoveAddresses(
      ConnectPoint location, MacAddress mac, int vlan, Set<InetAddress> addresses)
      implements ForSwitch {
    public RemoveAddresses {
      addresses = Set.copyOf(addresses);
    }

    public RemoveAddresses(Host host, Set<InetAddress> addresses) {
      this(host.location(), host.mac(), host.vlan(), addresses);
    }

    @Override
    public DatapathId dpid() {
      return location.dpid();
    }
  }

  /**
   * Removes a host from this switch. It has no effect if the host has moved or was learned again
   * since.
   *
   * @param sinceMillis the wall-clock time at which the host to be removed was learned
   */
  record RemoveHost(DatapathId dpid, MacAddress mac, int vlan, long sinceMillis)
      implements ForSwitch {
    public RemoveHost(Host host) {
      this(host.location().dpid(), host.mac(), host.vlan(), host.sinceMillis());
    }
  }

  /**
   * Adds flow rules to a switch, and replaces rules with the same key. Adding an identical rule
   * again only restarts its timeouts.
   */
  record AddFlows(DatapathId dpid, List<FlowRule> rules) implements ForSwitch {
    public AddFlows {
      rules = List.copyOf(rules);
    }
  }

  /**
   * Adds the flow rules of an app like {@link AddFlows}, but replaces no rule of another owner. See
   * {@link RuleOwnership}.
   *
   * @param apps the names of the users' apps, whose rules must not hide each other
   */
  record AddAppFlows(DatapathId dpid, List<FlowRule> rules, List<String> apps)
      implements ForSwitch {
    public AddAppFlows {
      rules = List.copyOf(rules);
      apps = List.copyOf(apps);
    }
  }

  /** The predecessor of {@link AddAppFlows}, which older logs may still hold. */
  record AddOwnFlows(DatapathId dpid, List<FlowRule> rules) implements ForSwitch {
    public AddOwnFlows {
      rules = List.copyOf(rules);
    }
  }

  /**
   * Applies a migration to the rules and groups of some owners, all at once. Several replicas may
   * propose it, so it has no effect unless a rule that it changes is still the same.
   *
   * @param witness the key of that rule
   * @param revision the revision of that rule
   */
  record MigrateTables(
      FlowKey witness, long revision, List<String> owners, TableMigration migration)
      implements ForSwitch {
    public MigrateTables {
      owners = List.copyOf(owners);
    }

    @Override
    public DatapathId dpid() {
      return witness.dpid();
    }
  }

  /** Deletes flow rules from a switch. */
  record RemoveFlows(DatapathId dpid, List<FlowKey> keys) implements ForSwitch {
    public RemoveFlows {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Reports that a switch has carried out the changes of its rules with these revisions. A large
   * change has consecutive revisions, so one span confirms it.
   */
  record ConfirmRevisions(DatapathId dpid, List<Span> added, List<Span> removed)
      implements ForSwitch {
    public ConfirmRevisions {
      added = List.copyOf(added);
      removed = List.copyOf(removed);
    }

    /** The revisions from {@code first} to {@code last}, including both. */
    public record Span(long first, long last) {
      public Span {
        checkArgument(first <= last, "a span of revisions cannot go from %s to %s", first, last);
      }

      /** Returns the fewest spans that cover exactly these revisions. */
      public static List<Span> covering(Collection<Long> revisions) {
        List<Span> spans = new ArrayList<>();
        for (long revision : Ordering.natural().sortedCopy(revisions)) {
          boolean continues = !spans.isEmpty() && revision <= spans.getLast().last + 1;
          spans.add(new Span(continues ? spans.removeLast().first : revision, revision));
        }
        return spans;
      }
    }
  }

  /** Reports the exceptions to {@link ConfirmRevisions}: rules that have failed or expired. */
  record ReportFlows(DatapathId dpid, List<Report<FlowKey>> reports) implements ForSwitch {
    public ReportFlows {
      reports = List.copyOf(reports);
    }
  }

  record PutGroup(Group group) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return group.dpid();
    }
  }

  record RemoveGroup(DatapathId dpid, int id) implements ForSwitch {}

  record ReportGroups(DatapathId dpid, List<Report<Integer>> reports) implements ForSwitch {
    public ReportGroups {
      reports = List.copyOf(reports);
    }
  }

  record PutMeter(Meter meter) implements ForSwitch {
    @Override
    public DatapathId dpid() {
      return meter.dpid();
    }
  }

  record RemoveMeter(DatapathId dpid, int id) implements ForSwitch {}

  record ReportMeters(DatapathId dpid, List<Report<Integer>> reports) implements ForSwitch {
    public ReportMeters {
      reports = List.copyOf(reports);
    }
  }

  /**
   * Makes the OpenFlow generation IDs of future role requests greater than {@code observed}, which
   * the switch has reported. See {@link NetworkView#generationOffset}.
   */
  record RaiseGeneration(DatapathId dpid, long observed) implements ForSwitch {}

  /**
   * A report on one flow rule, group or meter. It is ignored unless {@code revision} is still the
   * newest revision of that key.
   *
   * @param state {@code ADDED}, {@code FAILED}, {@code PENDING_ADD} if the entry must be sent
   *     again, or {@code PENDING_REMOVE} if the switch has removed the entry, on request or after a
   *     timeout
   * @param cause why the entry has failed, which is ignored in other states
   */
  record Report<K>(K key, long revision, FlowState state, FailureCause cause, String reason) {
    /** Reports that the switch has confirmed the entry. */
    public static <K> Report<K> added(K key, long revision) {
      return new Report<>(key, revision, FlowState.ADDED, FailureCause.NONE, "");
    }

    /** Reports that the switch has refused the entry. */
    public static <K> Report<K> failed(K key, long revision, FailureCause cause, String reason) {
      return new Report<>(key, revision, FlowState.FAILED, cause, reason);
    }

    /** Reports that the entry has been removed and can be deleted. */
    public static <K> Report<K> removed(K key, long revision) {
      return new Report<>(key, revision, FlowState.PENDING_REMOVE, FailureCause.NONE, "");
    }
  }
}
