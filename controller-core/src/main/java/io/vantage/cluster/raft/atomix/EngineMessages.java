package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.atomix.utils.serializer.Serializer;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Encodes the five requests of Raft and their responses, and decodes them without trusting the
 * sender. The engine's own decoder would build any object that a message names, and allocate any
 * length. Its other requests, such as those for sessions, have no encoding, so they cannot arrive.
 * Thread-safe.
 */
public final class EngineMessages implements Serializer {
  /**
   * The maximum amount by which a message's term may exceed this replica's term. Terms never
   * decrease, so a forged term near the largest number would prevent all later elections. A
   * starting replica can still learn any term, through {@link NonVotingRejoin}.
   */
  static final long MAX_TERM_JUMP = 1 << 20;

  /** Returns this replica's term. */
  volatile LongSupplier term = () -> 0;

  /** A message begins with a letter, which is a capital for a request. */
  @Override
  public <T> byte[] encode(T message) {
    Output out = new Output(256, -1);
    if (message instanceof RaftResponse response) {
      writeResponse(out, response);
    } else {
      writeRequest(out, message);
    }
    return out.toBytes();
  }

  private static void writeRequest(Output out, Object request) {
    switch (request) {
      case AppendRequest it -> {
        writeHeader(out, 'A', it.term(), it.leader());
        writeNumbers(out, it.prevLogIndex(), it.prevLogTerm(), it.entries().size());
        it.entries().forEach(entry -> LogEntries.writeEntry(out, (TimestampedEntry) entry));
        writeNumbers(out, it.commitIndex());
      }
      case VoteRequest it -> {
        writeHeader(out, 'V', it.term(), it.candidate());
        writeNumbers(out, it.lastLogIndex(), it.lastLogTerm());
      }
      case PollRequest it -> {
        writeHeader(out, 'P', it.term(), it.candidate());
        writeNumbers(out, it.lastLogIndex(), it.lastLogTerm());
      }
      case InstallRequest it -> {
        writeHeader(out, 'I', it.term(), it.leader());
        writeNumbers(
            out,
            it.snapshotIndex(),
            it.snapshotTimestamp(),
            it.snapshotVersion(),
            it.chunkOffset());
        LogEntries.writeBytes(out, it.data());
        out.writeBoolean(it.complete());
      }
      case ConfigureRequest it -> writeHeader(out, 'C', it.term(), it.leader());
      default -> throw new IllegalArgumentException("no replica sends " + request);
    }
  }

  private static void writeResponse(Output out, RaftResponse response) {
    switch (response) {
      case AppendResponse it -> {
        writeHeader(out, 'a', it, it.term(), it.succeeded());
        writeNumbers(out, it.lastLogIndex());
      }
      case VoteResponse it -> writeHeader(out, 'v', it, it.term(), it.voted());
      case PollResponse it -> writeHeader(out, 'p', it, it.term(), it.accepted());
      default ->
          writeHeader(out, response instanceof InstallResponse ? 'i' : 'c', response, 0, false);
    }
  }

  private static void writeHeader(Output out, char kind, long term, MemberId sender) {
    writeNumbers(out, kind, term);
    LogEntries.writeBytes(out, sender.id().getBytes(UTF_8));
  }

  private static void writeHeader(
      Output out, char kind, RaftResponse response, long term, boolean isGranted) {
    writeNumbers(out, kind, term);
    out.writeBoolean(response.status() == Status.OK);
    out.writeBoolean(isGranted);
  }

  private static void writeNumbers(Output out, long... numbers) {
    for (long number : numbers) {
      out.writeVarLong(number, true);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the engine knows what it expects
  public <T> T decode(byte[] bytes) {
    Input in = new Input(bytes);
    char kind = (char) in.readByte();
    long messageTerm = number(in);
    long localTerm = term.getAsLong();
    checkArgument(
        messageTerm >= 0 && messageTerm - localTerm <= MAX_TERM_JUMP,
        "implausible term %s, the local term is %s",
        messageTerm,
        localTerm);
    return (T)
        (Character.isUpperCase(kind)
            ? readRequest(in, kind, messageTerm)
            : readResponse(in, kind, messageTerm));
  }

  private static Object readRequest(Input in, char kind, long term) {
    String sender = new String(LogEntries.readBytes(in), UTF_8);
    return switch (kind) {
      case 'A' -> new AppendRequest(term, sender, number(in), number(in), entries(in), number(in));
      case 'V' -> new VoteRequest(term, sender, number(in), number(in));
      case 'P' -> new PollRequest(term, sender, number(in), number(in));
      case 'I' ->
          new InstallRequest(
              term,
              MemberId.from(sender),
              number(in),
              number(in),
              (int) number(in),
              (int) number(in),
              LogEntries.readBytes(in),
              in.readBoolean());
      // The engine ignores a configuration with index 0. The members come from Voters.
      case 'C' -> new ConfigureRequest(term, sender, 0, 1, List.of());
      default -> throw unknown(kind);
    };
  }

  private static Object readResponse(Input in, char kind, long term) {
    Status status = in.readBoolean() ? Status.OK : Status.ERROR;
    RaftError error =
        status == Status.OK ? null : new RaftError(RaftError.Type.UNAVAILABLE, "refused");
    boolean isGranted = in.readBoolean();
    return switch (kind) {
      case 'a' -> new AppendResponse(status, error, term, isGranted, number(in));
      case 'v' -> new VoteResponse(status, error, term, isGranted);
      case 'p' -> new PollResponse(status, error, term, isGranted);
      case 'i' -> new InstallResponse(status, error);
      case 'c' -> new ConfigureResponse(status, error);
      default -> throw unknown(kind);
    };
  }

  private static List<RaftLogEntry> entries(Input in) {
    List<RaftLogEntry> entries = new ArrayList<>();
    for (long left = number(in); left > 0; left--) {
      entries.add(LogEntries.readEntry(in));
    }
    return entries;
  }

  private static long number(Input in) {
    return in.readVarLong(true);
  }

  private static IllegalArgumentException unknown(char kind) {
    return new IllegalArgumentException("no replica sends a message of kind " + (int) kind);
  }
}
