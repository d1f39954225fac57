package io.vantage.cluster.raft;

import io.atomix.primitive.service.Commit;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.raft.engine.Batch;
import io.vantage.cluster.raft.engine.ReplicatedService;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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
  public byte[] apply(Commit<byte[]> commit) {

    Batch batch = Batch.decode(commit.value());
    List<Batch.Response.Result> results = new ArrayList<>(batch.updates().size());
    for (int i = 0; i < batch.updates().size(); i++) {
      results.add(new Batch.Response.Result(true, ByteBuffer.allocate(8).putLong(++count).array()));
    }
    return Batch.Response.encode(new Batch.Response.Applied(commit.index(), results));
  }
}
