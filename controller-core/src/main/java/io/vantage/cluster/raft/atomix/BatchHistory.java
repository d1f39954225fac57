package io.vantage.cluster.raft.atomix;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.vantage.cluster.raft.atomix.Batch.Response;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Lets the batches of each replica take effect once and in order, like the client sessions of Raft
 * (Ongaro's dissertation, section 6.3). It keeps the responses to the batches that may still be
 * resent. It is part of the replicated state, and confined to the apply thread.
 */
final class BatchHistory {
  private record Proposer(long incarnation, NavigableMap<Long, Response> responses) {
    long lastSequence() {
      return responses.isEmpty() ? Batch.NONE : responses.lastKey();
    }
  }

  private final SortedMap<String, Proposer> proposers = new TreeMap<>();

  /** Returns the response to a batch. It calls {@code apply} only if it is that batch's turn. */
  Response admit(Batch batch, Supplier<Response> apply) {
    Proposer known = proposers.get(batch.proposer());
    Proposer proposer =
        known != null && known.incarnation >= batch.incarnation()
            ? known
            : new Proposer(batch.incarnation(), new TreeMap<>());
    if (batch.incarnation() < proposer.incarnation) {
      return new Response.Stale(proposer.incarnation);
    } else if (batch.sequence() <= proposer.lastSequence()) {
      return proposer.responses.getOrDefault(
          batch.sequence(), new Response.Stale(proposer.incarnation));
    } else if (batch.previous() != Batch.NONE && batch.previous() != proposer.lastSequence()) {
      return new Response.Retry();
    }
    Response response = apply.get();
    proposer.responses.headMap(batch.oldestInFlight()).clear();
    proposer.responses.put(batch.sequence(), response);
    proposers.put(batch.proposer(), proposer);
    return response;
  }

  byte[] encode() {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeInt(proposers.size());
    proposers.forEach((name, proposer) -> {
      out.writeUTF(name);
      out.writeLong(proposer.incarnation);
      out.writeInt(proposer.responses.size());
      proposer.responses.forEach((sequence, response) -> {
        byte[] bytes = Response.encode(response);
        out.writeLong(sequence);
        out.writeInt(bytes.length);
        out.write(bytes);
      });
    });
    return out.toByteArray();
  }

  /** Replaces the history with a result of {@link #encode}. */
  void restore(DataInputStream in) throws IOException {
    proposers.clear();
    for (int left = in.readInt(); left > 0; left--) {
      NavigableMap<Long, Response> responses = new TreeMap<>();
      proposers.put(in.readUTF(), new Proposer(in.readLong(), responses));
      for (int batches = in.readInt(); batches > 0; batches--) {
        responses.put(in.readLong(), Response.decode(in.readNBytes(in.readInt())));
      }
    }
  }
}
