package io.vantage.network;

import com.google.common.collect.ImmutableList;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.RecordCodec.Type;
import io.vantage.model.Action;
import io.vantage.model.FlowKey;
import java.util.List;

/**
 * The format of commands, results and snapshots. Commands have their type IDs in {@link
 * PartitionState}, most records of snapshots in {@link Snapshots.Loader}, all others here. Never
 * reuse an ID for another type. Raise {@link #VERSION} when a stored record changes its components,
 * or a stored enum its constants; a type with a new ID needs no new version.
 */
public final class NetworkTypes {
  public static final int VERSION = 1;

  /** The shared codec; thread-safe. */
  public static final RecordCodec CODEC = new RecordCodec(VERSION, types());

  private NetworkTypes() {}

  private static List<Type> types() {
    PartitionState empty = PartitionState.detached();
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
            new Type(80, Action.Output.class),
            new Type(81, Action.ToGroup.class),
            new Type(82, Action.SetField.class),
            new Type(83, Action.PushVlan.class),
            new Type(84, Action.PopVlan.class),
            new Type(85, Action.SetQueue.class),
            new Type(86, Action.DecrementTtl.class),
            new Type(94, StateKey.class))
        .build();
  }
}
