package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Longs;
import io.vantage.cluster.PartitionId;
import io.vantage.network.Receipt;
import io.vantage.server.api.schema.Description;

/** The position of a committed change in the log of its partition. */
@Description(
    "Position of a committed change. To make a read include this change, pass"
        + " minIndex=PARTITION:INDEX.")
public record Commit(
    PartitionId partition, @Description("Index in the partition's log.") long index) {

  public static Commit of(Receipt receipt) {
    return new Commit(receipt.partition(), receipt.index());
  }

  /** Parses {@code PARTITION:INDEX}. */
  public static Commit parse(String text) {
    int colon = text.indexOf(':');
    Long index = Longs.tryParse(text.substring(colon + 1));
    checkArgument(
        colon > 0 && index != null && index >= 0,
        "must be PARTITION:INDEX, for example p1:123, got %s",
        text);
    return new Commit(new PartitionId(text.substring(0, colon)), index);
  }

  @Override
  public String toString() {
    return partition + ":" + index;
  }
}
