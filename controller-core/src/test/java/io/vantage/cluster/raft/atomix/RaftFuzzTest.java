package io.vantage.cluster.raft.atomix;

import io.vantage.fuzz.FuzzTarget;
import java.util.List;
import java.util.function.Consumer;

/**
 * The messages of Raft, and the batches of commands in them. Any {@link RuntimeException} is a
 * refusal: it fails the request.
 */
class RaftFuzzTest extends FuzzTarget {
  private final List<Consumer<byte[]>> decoders =
      List.of(new EngineMessages()::decode, Batch::decode, Batch.Response::decode);

  @Override
  protected boolean accepts(byte[] input) {
    int refusals = 0;
    for (Consumer<byte[]> decoder : decoders) {
      try {
        decoder.accept(input);
      } catch (RuntimeException e) {
        refusals++;
      }
    }
    return refusals < decoders.size();
  }
}
