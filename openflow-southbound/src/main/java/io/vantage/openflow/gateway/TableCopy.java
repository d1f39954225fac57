package io.vantage.openflow.gateway;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkView;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.openflow.session.SwitchContext;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Stores a copy of a switch's tables in the cluster, as the messages that would fill an empty
 * switch. A checkpoint replaces the whole copy, and later changes are appended. Confined to the
 * switch's event loop.
 *
 * <p>The copy consists of compressed chunks, and of a head that names their checkpoint. The head is
 * written last, and only if nobody else has changed it. So neither a crash nor a former master can
 * leave half a copy.
 */
final class TableCopy {
  private static final String APP = "gateway";
  private static final String HEAD = "head";
  private static final String REFILL = "refill";

  /** In Base64, a chunk of this size fits into a command. */
  private static final int CHUNK_BYTES = 24 << 10;

  private final SwitchContext context;
  private final NetworkView view;
  private final String collection;

  /**
   * Completes when all writes so far are committed. After a failure, only a checkpoint repairs it.
   */
  private CompletableFuture<Void> writes = CompletableFuture.completedFuture(null);

  private Checkpoint current = new Checkpoint("");

  private static final class Checkpoint {
    private final String id = UUID.randomUUID().toString();
    private final List<byte[]> unsaved = new ArrayList<>();
    private int chunks;

    /** A hash of the contents, or empty after a change. */
    private String hash;

    Checkpoint(String hash) {
      this.hash = hash;
    }
  }

  TableCopy(SwitchContext context) {
    this.context = context;
    this.view = context.network().view();
    this.collection = "tables." + context.dpid();
  }

  /**
   * Returns the stored messages, if they are of the same switch.
   *
   * @param marks recognise the switch if any of them is the same as at the checkpoint
   */
  List<byte[]> read(Set<String> marks) {
    List<String> head =
        view.state(key(HEAD))
            .map(entry -> Splitter.on(' ').splitToList(entry.value()))
            .orElse(List.of());
    List<byte[]> messages = new ArrayList<>();
    if (!Collections.disjoint(head, marks)) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      Maps.filterKeys(view.states(APP, collection), name -> name.startsWith(head.get(0)))
          .values()
          .forEach(chunk -> all.writeBytes(Base64.getDecoder().decode(chunk.value())));
      try (DataInputStream in =
          new DataInputStream(new GZIPInputStream(new ByteArrayInputStream(all.toByteArray())))) {
        while (true) {
          byte[] message = new byte[in.readUnsignedShort()];
          in.readFully(message);
          messages.add(message);
        }
      } catch (IOException end) {
        // After a crash, the last changes may be cut off. No barrier has confirmed those.
      }
    }
    return messages;
  }

  /**
   * Records that the copy is being sent to the switch. A new master then sends it again, instead of
   * taking the switch's tables for complete. The next checkpoint removes this record.
   */
  CompletableFuture<Void> beginRefill() {
    return put(REFILL, "", PutState.ANY_VERSION);
  }

  boolean isRefillUnfinished() {
    return view.state(key(REFILL)).isPresent();
  }

  /** Replaces the copy, unless it has these contents already. */
  void checkpoint(List<byte[]> messages, Set<String> marks) {
    Hasher hasher = Hashing.murmur3_128().newHasher().putUnencodedChars(marks.toString());
    messages.forEach(hasher::putBytes);
    Checkpoint next = new Checkpoint(hasher.hash().toString());
    if (!next.hash.equals(current.hash) || writes.isCompletedExceptionally()) {
      current = next;
      next.unsaved.addAll(messages);
      writes =
          writes
              .exceptionally(earlier -> null)
              .thenComposeAsync(done -> replaceWith(next, marks), context.channel().eventLoop());
    }
  }

  /** Remembers a change that the switch has accepted. */
  void append(byte[] message) {
    current.unsaved.add(message);
    current.hash = "";
  }

  /** Stores the appended changes. Calls that wait for the same earlier write share a commit. */
  CompletableFuture<Void> flush() {
    Checkpoint checkpoint = current;
    writes =
        writes
            .thenComposeAsync(done -> save(checkpoint), context.channel().eventLoop())
            .thenRun(() ->
                checkState(
                    view.state(key(HEAD))
                        .filter(head -> head.value().startsWith(checkpoint.id))
                        .isPresent(),
                    "another master has replaced the copy"));
    return writes;
  }

  private CompletableFuture<Void> replaceWith(Checkpoint next, Set<String> marks) {
    checkState(context.isMaster(), "this replica is no longer the master");
    SortedMap<String, StateEntry> old = new TreeMap<>(view.states(APP, collection));
    long headVersion =
        Optional.ofNullable(old.remove(HEAD)).map(StateEntry::version).orElse(PutState.ABSENT);
    return save(next)
        .thenCompose(saved -> put(HEAD, next.id + " " + String.join(" ", marks), headVersion))
        .thenRun(() ->
            old.values()
                .forEach(chunk ->
                    context.commit(
                        new NetworkCommand.RemoveState(
                            view.partitionOf(chunk.key()), chunk.key(), PutState.ANY_VERSION))));
  }

  /** Writes the chunks one after the other, so that a crash leaves no gap. */
  private CompletableFuture<Void> save(Checkpoint checkpoint) {
    byte[] bytes = checkpoint.unsaved.isEmpty() ? new byte[0] : compress(checkpoint.unsaved);
    checkpoint.unsaved.clear();
    CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);
    for (int start = 0; start < bytes.length; start += CHUNK_BYTES) {
      String name = "%s/%08x".formatted(checkpoint.id, checkpoint.chunks++);
      String chunk =
          Base64.getEncoder()
              .encodeToString(
                  Arrays.copyOfRange(bytes, start, Math.min(bytes.length, start + CHUNK_BYTES)));
      saved = saved.thenCompose(done -> put(name, chunk, PutState.ANY_VERSION));
    }
    return saved;
  }

  private static byte[] compress(List<byte[]> messages) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
      for (byte[] message : messages) {
        out.writeShort(message.length);
        out.write(message);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private CompletableFuture<Void> put(String name, String value, long expectedVersion) {
    return context.commit(
        new PutState(view.partitionOf(key(name)), key(name), value, expectedVersion));
  }

  private StateKey key(String name) {
    return new StateKey(APP, collection, name);
  }
}
