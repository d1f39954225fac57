package io.vantage.network.store;

import io.vantage.model.DatapathId;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand.ActivateSwitch;
import io.vantage.network.NetworkCommand.ForMove;
import io.vantage.network.NetworkCommand.FreezeSwitch;
import io.vantage.network.NetworkCommand.ReleaseSwitch;
import io.vantage.network.NetworkCommand.StageSwitch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.store.MoveState.Frozen;
import io.vantage.network.store.MoveState.Gone;
import io.vantage.network.store.MoveState.Owned;
import io.vantage.network.store.MoveState.Staged;
import java.util.List;
import org.pcollections.TreePMap;

/** Applies the steps of switch moves to one partition. {@link MoveState} shows their order. */
final class MoveStore {
  private final PartitionState state;
  private TreePMap<DatapathId, MoveState> bySwitch = TreePMap.empty();

  MoveStore(PartitionState state) {
    this.state = state;
  }

  TreePMap<DatapathId, MoveState> bySwitch() {
    return bySwitch;
  }

  MoveState of(DatapathId dpid) {
    return MoveState.of(dpid, bySwitch);
  }

  private void put(MoveState next) {
    restore(next);
    if (next instanceof Owned) {
      state.events.accept(new NetworkEvent.SwitchAssigned(next.dpid(), state.partition));
    }
  }

  /** Restores a move state from a snapshot. */
  void restore(MoveState known) {
    bySwitch = bySwitch.plus(known.dpid(), known);
  }

  /** Restores a part of a copied switch. */
  void restore(StageSwitch part) {
    restore(of(part.dpid()) instanceof Staged staged ? staged.plus(part) : first(part));
  }

  private static Staged first(StageSwitch part) {
    return new Staged(part.dpid(), part.moveId(), List.of(part));
  }

  void freeze(FreezeSwitch freeze) {
    MoveState current = of(freeze.dpid());
    if (current instanceof Owned && current.moveId() < freeze.moveId()) {
      long generation = state.topology.generation(freeze.dpid(), state.term);
      put(new Frozen(freeze.dpid(), freeze.moveId(), generation));
    } else {
      boolean isRepeated = current instanceof Frozen && current.moveId() == freeze.moveId();
      check(freeze, isRepeated, "the switch's latest move here is " + current.moveId());
    }
  }

  void stage(StageSwitch stage) {
    MoveState current = of(stage.dpid());
    if (current instanceof Staged staged && staged.moveId() == stage.moveId()) {
      int expected = staged.parts().size();
      check(
          stage,
          stage.attempt() >= staged.attempt(),
          "the switch's latest move here is " + current.moveId());
      if (stage.attempt() == staged.attempt() && stage.part() <= expected) {
        if (stage.part() == expected) {
          put(staged.plus(stage));
        }
        return;
      }
    } else {
      check(
          stage,
          stage.moveId() > current.moveId(),
          "the switch's latest move here is " + current.moveId());
    }
    check(stage, stage.part() == 0, "the first part of its copied state is missing");
    put(first(stage));
  }

  void activate(ActivateSwitch activate) {
    DatapathId dpid = activate.dpid();
    MoveState current = of(dpid);
    if (current instanceof Staged staged
        && staged.moveId() == activate.moveId()
        && staged.hasAllParts()) {
      // There are no events, because the switch itself has not changed.
      Snapshots.Loader loader = new Snapshots.Loader(state);
      staged.parts().stream().flatMap(part -> part.image().items()).forEach(loader::add);
      loader.finish();
      state.topology.raiseGeneration(dpid, activate.generation(), state.term);
      put(new Owned(dpid, activate.moveId()));
    } else {
      boolean isRepeated = current instanceof Owned && current.moveId() == activate.moveId();
      check(
          activate,
          isRepeated || current.moveId() > activate.moveId(),
          "some parts of its copied state have not arrived");
    }
  }

  void release(ReleaseSwitch release) {
    MoveState current = of(release.dpid());
    if (current instanceof Frozen && current.moveId() == release.moveId()) {
      put(new Gone(release.dpid(), release.moveId()));
      // No events are published, because the switch lives on in another partition.
      state.forgetDesired(release.dpid());
      state.topology.drop(release.dpid());
    } else {
      check(release, current.moveId() >= release.moveId(), "it was never frozen");
    }
  }

  /**
   * Aborts a switch move in this partition, by undoing the freeze or the staging (see {@link
   * MoveState}). A command to freeze or stage that arrives afterwards is rejected as too late.
   */
  void cancel(MoveState next) {
    MoveState current = of(next.dpid());
    boolean inProgress = current instanceof Frozen || current instanceof Staged;
    if (current.moveId() < next.moveId() || current.moveId() == next.moveId() && inProgress) {
      put(next);
    }
  }

  private static void check(ForMove step, boolean isInTime, String reason) {
    if (!isInTime) {
      throw new CommandRejectedException(
          "%s of move %d comes at the wrong time for switch %s: %s"
              .formatted(step.getClass().getSimpleName(), step.moveId(), step.dpid(), reason));
    }
  }
}
