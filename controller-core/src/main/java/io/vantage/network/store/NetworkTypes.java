package io.vantage.network.store;

import com.google.common.collect.ImmutableList;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.RecordCodec.Type;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.Purpose;
import io.vantage.network.StateKey;
import java.util.List;

/**
 * Defines the stored format of commands, results and snapshots. The type IDs of commands are in
 * {@link PartitionState}, those of most snapshot records are in {@link Snapshots.Loader}, and all
 * others are here.
 *
 * <p>Never reuse an ID for another type. Raise {@link #VERSION} when the components of a stored
 * record or the constants of a stored enum change. If the previous version can no longer be read,
 * raise {@link Cluster#DATA_FORMAT} too. A new type with a new ID needs no new version.
 */
public final class NetworkTypes {
  public static final int VERSION = 4;

  /**
   * The shared codec, which is thread-safe. It also reads version 3, whose rules had no purpose.
   */
  public static final RecordCodec CODEC = new RecordCodec(VERSION, types(), Purpose.NONE);

  private NetworkTypes() {}

  private static List<Type> types() {
    PartitionState empty = new PartitionState(PartitionId.SYSTEM, _ -> {});
    return ImmutableList.<Type>builder()
        .addAll(empty.types)
        .addAll(new Snapshots.Loader(empty).types)
        .add(
            new Type(39, FlowKey.class),
            new Type(50, CommandResult.Done.class),
            new Type(51, CommandResult.Rejected.class),
            new Type(52, CommandResult.Moving.class),
            new Type(60, Snapshots.Header.class),
            new Type(64, Snapshots.End.class),
            new Type(72, CommandResult.CounterValue.class),
            new Type(74, CommandResult.Stale.class),
            new Type(164, CommandResult.Outdated.class),
            new Type(80, Action.Output.class),
            new Type(81, Action.ToGroup.class),
            new Type(82, Action.SetField.class),
            new Type(83, Action.PushVlan.class),
            new Type(84, Action.PopVlan.class),
            new Type(85, Action.SetQueue.class),
            new Type(86, Action.DecrementTtl.class),
            new Type(94, StateKey.class),
            new Type(120, Action.SetTtl.class),
            new Type(121, Action.CopyTtlIn.class),
            new Type(122, Action.CopyTtlOut.class),
            new Type(123, Action.PushMpls.class),
            new Type(124, Action.PopMpls.class),
            new Type(125, Action.SetMplsTtl.class),
            new Type(126, Action.DecrementMplsTtl.class),
            new Type(127, Action.PushPbb.class),
            new Type(128, Action.PopPbb.class),
            new Type(129, Action.ClearActions.class),
            new Type(130, Action.WriteActions.class),
            new Type(131, Action.WriteMetadata.class),
            new Type(132, Action.Resubmit.class),
            new Type(133, Action.Load.class),
            new Type(134, Action.Move.class),
            new Type(135, Action.Conntrack.class),
            new Type(136, Action.ClearConntrack.class),
            new Type(137, Action.PopQueue.class),
            new Type(138, Action.Bundle.class),
            new Type(140, Action.Exit.class),
            new Type(141, Action.Push.class),
            new Type(142, Action.Pop.class),
            new Type(190, Action.Pause.class))
        .build();
  }
}
