package io.vantage.devtools.faults;

import com.google.common.collect.Maps;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.openflow.simulated.FaultySwitch;
import io.vantage.server.Controller;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks at one switch that it never accepts a change from a deposed master: only its master
 * changes it, and no replica becomes master after a later leader has. Ignores generation IDs, which
 * are the means to that end.
 */
final class MasterWitness implements FaultySwitch.Witness {
  /** What a replica knew when it asked to be master. */
  private record Claim(ReplicaId replica, Leadership leadership, Map<PartitionId, Long> applied) {
    /** Of another partition, it is older if the other one knew more of its log: the move. */
    boolean isDeposedBy(Claim other) {
      PartitionId partition = leadership.partition();
      if (!partition.equals(other.leadership.partition())) {
        return applied.get(partition) < other.applied.getOrDefault(partition, 0L);
      }
      long newer = other.leadership.term() - leadership.term();
      return newer > 0 || (newer == 0 && !replica.equals(other.replica));
    }
  }

  private final DatapathId dpid;
  private final Function<SwitchListener, Controller> replicas;
  private final Consumer<String> violations;
  private Optional<Claim> master = Optional.empty();

  MasterWitness(
      DatapathId dpid, Function<SwitchListener, Controller> replicas, Consumer<String> violations) {
    this.dpid = dpid;
    this.replicas = replicas;
    this.violations = violations;
  }

  /** A switch that has restarted cannot know who was its master. */
  void forget() {
    master = Optional.empty();
  }

  @Override
  public Runnable claims(SwitchListener replica) {
    Cluster cluster = replicas.apply(replica).cluster();
    PartitionId partition =
        replicas.apply(replica).network().view().partitionOf(dpid).orElseThrow();
    Claim claim =
        new Claim(
            cluster.local(),
            cluster.partition(partition).leadership(),
            Map.copyOf(Maps.transformValues(cluster.partitions(), PartitionLog::appliedIndex)));
    return () -> {
      if (!claim.leadership.isLedBy(claim.replica)
          || master.filter(claim::isDeposedBy).isPresent()) {
        violations.accept("switch %s takes %s as master after %s".formatted(dpid, claim, master));
      }
      master = Optional.of(claim);
    };
  }

  @Override
  public void changes(SwitchListener replica, Role role, SwitchMessage change) {
    // Every replica gives a switch that it does not know the rules that all switches have.
    boolean isBaseRule =
        change instanceof FlowMod mod
            && mod.command() == FlowMod.Command.ADD
            && mod.rule().owner().equals(BaseRules.OWNER);
    if (role != Role.MASTER && !isBaseRule) {
      violations.accept(
          "switch %s accepts a change from %s, which is not its master: %s"
              .formatted(dpid, replicas.apply(replica).cluster().local(), change));
    }
  }
}
