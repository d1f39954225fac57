package io.vantage.cluster.raft;

import com.google.common.primitives.Longs;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.raft.atomix.Batch;
import io.vantage.cluster.raft.atomix.ReplicatedService;
import java.io.InputStream;
import java.util.function.Consumer;

/** The engine without our part of the state machine: counts updates. For comparison only. */
final class BareService extends ReplicatedService {
  private static final StateMachine NONE =
      new StateMachine() {
        @Override
        public byte[] apply(long index, long term, long timeMillis, byte[] update) {
          return update;
        }

        @Override
        public Image capture() {
          return out -> {};
        }

        @Override
        public void restore(long index, InputStream in) {}
      };

  private long count;

  BareService(Consumer<Throwable> onStop) {
    super(NONE, onStop);
  }

  @Override
  public Batch.Response apply(long index, long term, Batch batch) {
    return new Batch.Response.Applied(
        index,
        batch.updates().stream()
            .map(update -> new Batch.Response.Result(true, Longs.toByteArray(++count)))
            .toList());
  }
}
