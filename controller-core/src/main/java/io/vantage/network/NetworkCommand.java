package io.vantage.network;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.cluster.Level;
import io.vantage.cluster.PartitionId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Meter;
import io.vantage.model.Port;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A change of the network's state. {@link ForSystem} commands go to the system partition, {@link
 * ForDevice} commands to the partition of their switch, {@link ForMove} commands to one of the two
 * partitions involved in a move, {@link ForPartition} commands to the partition they name.
 */
public sealed interface NetworkCommand {
  /** Returns the first level that has this command; below it, every replica refuses it. */
  default Level since() {
    return Level.V0;
  }

  /** A command for the system partition. */
  sealed interface ForSystem extends NetworkCommand {}

  /** A command for the partition that owns {@link #device}. */
  sealed interface ForDevice extends NetworkCommand {
    DatapathId device();
  }

  /**
   * A step in moving a switch, proposed only by the leader of the system partition. A step that is
   * repeated or late changes nothing.
   */
  sealed interface ForMove extends NetworkCommand {
    DatapathId device();

    /** Returns the ID of the {@link DeviceMove}. */
    long move();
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
   * @param expected version that the entry must have, {@link #ABSENT} or {@link #ANY_VERSION};
   *     otherwise the result is {@link CommandResult.Stale}
   */
  record PutState(PartitionId partition, StateKey key, String value, long expected)
      implements ForKey {
    /** The entry may have any version, or not exist. */
    public static final long ANY_VERSION = -1;

    /** The entry must not exist. */
    public static final long ABSENT = 0;
  }

  /** Removes an entry of an app's state if it has the expected version; see {@link PutState}. */
  record RemoveState(PartitionId partition, StateKey key, long expected) implements ForKey {}

  /** Adds to a counter, which starts at 0. */
  record AddToCounter(PartitionId partition, StateKey key, long delta) implements ForKey {}

  /** Removes all of an app's state from a partition. */
  record ForgetState(PartitionId partition, String app) implements ForPartition {}

  /** Assigns a switch to a partition unless it already has one. */
  record AssignSwitch(DatapathId device, PartitionId partition) implements ForSystem {}

  /** Sets a configuration value. */
  record SetConfiguration(String key, String value) implements ForSystem {}

  /** Sets a configuration value unless the key has one; the view shows which value won. */
  record InitializeConfiguration(String key, String value) implements ForSystem {}

  record RemoveConfiguration(String key) implements ForSystem {}

  /**
   * Sets or removes a configuration value if it still is as expected; otherwise the result is
   * {@link CommandResult.Stale}.
   *
   * @param value empty to remove it
   */
  record ReplaceConfiguration(String key, String expected, Optional<String> value)
      implements ForSystem {}

  /** Starts to move a switch, with all its state, to another partition. */
  record BeginMove(DatapathId device, PartitionId to) implements ForSystem {}

  /**
   * Commits or aborts a move that is being prepared; the first decision is final.
   *
   * @param reason why it is aborted, else empty
   */
  record DecideMove(DatapathId device, long move, boolean commit, String reason)
      implements ForSystem {}

  /**
   * Ends a move after both partitions have carried out the decision.
   *
   * @param pauseNanos how long commands for the switch had to wait, if known
   */
  record EndMove(DatapathId device, long move, long pauseNanos) implements ForSystem {}

  /** Tells the old partition to stop changing the switch's state. */
  record FreezeDevice(DatapathId device, long move) implements ForMove {}

  /**
   * Sends a part of the switch's state to the new partition.
   *
   * @param attempt number of the copy; a later one starts over
   * @param part counted from 0, without gaps
   */
  record StageDevice(
      DatapathId device, long move, long attempt, int part, boolean last, DeviceImage image)
      implements ForMove {}

  /**
   * Tells the new partition to put the copied state into effect.
   *
   * @param generation the last generation ID that a role request of the old partition may carry
   */
  record ActivateDevice(DatapathId device, long move, long generation) implements ForMove {}

  /** Tells the new partition that the switch will not arrive. */
  record UnstageDevice(DatapathId device, long move) implements ForMove {}

  /** Tells the old partition that the switch stays. */
  record UnfreezeDevice(DatapathId device, long move) implements ForMove {}

  /** Tells the old partition that the switch has arrived in the new one. */
  record ReleaseDevice(DatapathId device, long move) implements ForMove {}

  /**
   * A command for a switch that has been moved. It takes effect only in the partition that got the
   * switch by this move, and only until the next move begins.
   */
  record InMigration(long move, ForDevice command) implements ForDevice {
    public InMigration {
      checkArgument(move > 0 && !(command instanceof InMigration), "move %s of %s", move, command);
    }

    @Override
    public Level since() {
      return command.since();
    }

    @Override
    public DatapathId device() {
      return command.device();
    }
  }

  /**
   * Changes a group or meter if it still has this revision; otherwise the result is {@link
   * CommandResult.Stale}.
   *
   * @param revision as the view shows it; 0 for any existing one
   * @param command puts or removes one group or meter
   */
  record IfRevision(long revision, ForDevice command) implements ForDevice {
    public IfRevision {
      boolean fits =
          command instanceof PutGroup
              || command instanceof RemoveGroup
              || command instanceof PutMeter
              || command instanceof RemoveMeter;
      checkArgument(revision >= 0 && fits, "revision %s for %s", revision, command);
    }

    @Override
    public DatapathId device() {
      return command.device();
    }
  }

  /** Records that a switch is connected, with exactly these ports; none leaves them as they are. */
  record ConnectDevice(Device description, List<Port> ports) implements ForDevice {
    public ConnectDevice {
      ports = List.copyOf(ports);
    }

    @Override
    public DatapathId device() {
      return description.id();
    }
  }

  /** Records a switch as not connected, unless it is known, so that it can have rules. */
  record DeclareDevice(Device description) implements ForDevice {
    @Override
    public Level since() {
      return Level.V1;
    }

    @Override
    public DatapathId device() {
      return description.id();
    }
  }

  /** Records that the leader of its partition has no connection to the switch. */
  record DisconnectDevice(DatapathId device) implements ForDevice {}

  /** Removes a switch with its ports, rules, groups and meters; rejected while it is connected. */
  record RemoveDevice(DatapathId device) implements ForDevice {}

  record UpdatePort(Port port) implements ForDevice {
    @Override
    public DatapathId device() {
      return port.device();
    }
  }

  record RemovePort(DatapathId device, int number) implements ForDevice {}

  /** Changes many ports of a switch in one step, which costs about as much as changing one. */
  record UpdatePorts(DatapathId device, List<Port> changed, List<Integer> removed)
      implements ForDevice {
    @Override
    public Level since() {
      return Level.V1;
    }
  }

  /**
   * Adds a link to the partition of the switch where it starts. If it is the first link at its
   * port, the hosts there are removed: they had been seen through the link.
   */
  record UpdateLink(Link link) implements ForDevice {
    @Override
    public DatapathId device() {
      return link.from().device();
    }
  }

  record RemoveLink(Link link) implements ForDevice {
    @Override
    public DatapathId device() {
      return link.from().device();
    }
  }

  /**
   * Adds a host, or addresses that it was seen with, to the partition of the switch it is attached
   * to. Rejected if the switch or the port is unknown.
   */
  record UpdateHost(Host host) implements ForDevice {
    @Override
    public DatapathId device() {
      return host.location().device();
    }
  }

  /** Removes addresses from a host, if it is still at this port. */
  record RemoveAddresses(
      ConnectPoint location, MacAddress mac, int vlan, Set<InetAddress> addresses)
      implements ForDevice {
    public RemoveAddresses {
      addresses = Set.copyOf(addresses);
    }

    public RemoveAddresses(Host host, Set<InetAddress> addresses) {
      this(host.location(), host.mac(), host.vlan(), addresses);
    }

    @Override
    public DatapathId device() {
      return location.device();
    }
  }

  /**
   * Removes a host from this switch; has no effect if it has since moved elsewhere or was learned
   * here again.
   *
   * @param sinceMillis wall-clock time at which the host to be removed was learned
   */
  record RemoveHost(DatapathId device, MacAddress mac, int vlan, long sinceMillis)
      implements ForDevice {
    public RemoveHost(Host host) {
      this(host.location().device(), host.mac(), host.vlan(), host.sinceMillis());
    }
  }

  /**
   * Adds flow rules to a switch; a rule with the same key is replaced. Adding the same rule again
   * restarts its timeouts, and otherwise has no effect.
   */
  record AddFlows(DatapathId device, List<FlowRule> rules) implements ForDevice {
    public AddFlows {
      rules = List.copyOf(rules);
    }
  }

  /** Deletes flow rules from a switch. */
  record RemoveFlows(DatapathId device, List<FlowKey> keys) implements ForDevice {
    public RemoveFlows {
      keys = List.copyOf(keys);
    }
  }

  /** Reports what a switch did with the rules that were sent to it. */
  record ReportFlows(DatapathId device, List<Report<FlowKey>> reports) implements ForDevice {
    public ReportFlows {
      reports = List.copyOf(reports);
    }
  }

  record PutGroup(Group group) implements ForDevice {
    @Override
    public DatapathId device() {
      return group.device();
    }
  }

  record RemoveGroup(DatapathId device, int id) implements ForDevice {}

  record ReportGroups(DatapathId device, List<Report<Integer>> reports) implements ForDevice {
    public ReportGroups {
      reports = List.copyOf(reports);
    }
  }

  record PutMeter(Meter meter) implements ForDevice {
    @Override
    public DatapathId device() {
      return meter.device();
    }
  }

  record RemoveMeter(DatapathId device, int id) implements ForDevice {}

  record ReportMeters(DatapathId device, List<Report<Integer>> reports) implements ForDevice {
    public ReportMeters {
      reports = List.copyOf(reports);
    }
  }

  /**
   * Ensures that the switch's next generation IDs exceed {@code observed}, an ID that the switch
   * has reported; see {@link NetworkView#generationBase}.
   */
  record RaiseGeneration(DatapathId device, long observed) implements ForDevice {}

  /**
   * A report on one flow rule, group or meter; ignored unless {@code revision} is still the newest
   * of that key.
   *
   * @param removed whether the switch has removed the entry, as requested or on a timeout
   * @param state {@code ADDED}, {@code FAILED}, or {@code PENDING_ADD} if the entry has disappeared
   *     from the switch and must be sent again
   */
  record Report<K>(K key, long revision, boolean removed, FlowState state, String reason) {
    /** Reports that the switch has confirmed the entry. */
    public static <K> Report<K> added(K key, long revision) {
      return new Report<>(key, revision, false, FlowState.ADDED, "");
    }

    /** Reports that the switch has refused the entry. */
    public static <K> Report<K> failed(K key, long revision, String reason) {
      return new Report<>(key, revision, false, FlowState.FAILED, reason);
    }

    /** Reports that the entry has been removed and can be deleted. */
    public static <K> Report<K> removed(K key, long revision) {
      return new Report<>(key, revision, true, FlowState.PENDING_REMOVE, "");
    }
  }
}
