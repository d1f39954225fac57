package io.vantage.cluster.contract;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A state machine that remembers the identifiers of all updates in order. An update is a text that
 * begins with its identifier and a blank; what follows is ballast.
 */
public final class RecordingMachine implements StateMachine {
  private final List<String> applied = new ArrayList<>();
  private byte[] ballast = new byte[0];
  private long lastIndex;
  private long lastTerm;
  private long lastTime;
  private volatile String unknown = "none";
  private volatile boolean checks = true;
  private int restores;

  /** How long it takes to write an image. */
  public volatile Duration writing = Duration.ZERO;

  public static byte[] update(String id) {
    return (id + " ").getBytes(StandardCharsets.UTF_8);
  }

  public static byte[] update(String id, int bytes) {
    byte[] update = new byte[bytes];
    byte[] head = update(id);
    System.arraycopy(head, 0, update, 0, head.length);
    return update;
  }

  /** Makes this copy differ from the others, as a defect in a release would. */
  public synchronized void diverge() {
    applied.add("only here");
  }

  /** Makes this copy propose what the others take for garbage. */
  public void checkNothing() {
    checks = false;
  }

  @Override
  public void check(byte[] update) {
    if (checks && Arrays.equals(update, update("garbage"))) {
      throw new IllegalArgumentException("that is garbage");
    }
  }

  /** Makes this copy too old for an update. */
  public void doesNotKnow(String id) {
    unknown = id;
  }

  @Override
  public synchronized byte[] apply(long index, long term, long timeMillis, byte[] update) {
    int blank = 0;
    while (update[blank] != ' ') {
      blank++;
    }
    String id = new String(update, 0, blank, StandardCharsets.UTF_8);
    if (id.equals(unknown)) {
      throw new IncompatibleUpdateException("update " + id + " is of a newer version");
    }
    if (id.equals("impossible")) {
      throw new AssertionError("no rule for it");
    }
    if (id.startsWith("fail")) {
      throw new IllegalArgumentException("asked to fail");
    }
    if (index < lastIndex || term < lastTerm || timeMillis < lastTime || term <= 0) {
      throw new AssertionError("went back: " + index + " " + term + " " + timeMillis);
    }
    lastIndex = index;
    lastTerm = term;
    lastTime = timeMillis;
    if (id.startsWith("ballast")) {
      ballast = new byte[Integer.parseInt(id.substring(7))];
    }
    applied.add(id);
    return ByteBuffer.allocate(Integer.BYTES).putInt(applied.size()).array();
  }

  @Override
  public synchronized Image capture() {
    long[] last = {lastIndex, lastTerm, lastTime};
    List<String> ids = applied();
    int ballastBytes = ballast.length;
    return out -> {
      Uninterruptibles.sleepUninterruptibly(writing);
      DataOutputStream data = new DataOutputStream(out);
      for (long each : last) {
        data.writeLong(each);
      }
      data.writeInt(ids.size());
      for (String id : ids) {
        data.writeUTF(id);
      }
      byte[] pattern = new byte[ballastBytes];
      for (int i = 0; i < pattern.length; i++) {
        pattern[i] = (byte) i;
      }
      data.writeInt(pattern.length);
      data.write(pattern);
      data.flush();
    };
  }

  @Override
  public synchronized void restore(long index, InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    lastIndex = data.readLong();
    lastTerm = data.readLong();
    lastTime = data.readLong();
    int count = data.readInt();
    applied.clear();
    for (int i = 0; i < count; i++) {
      applied.add(data.readUTF());
    }
    ballast = data.readNBytes(data.readInt());
    for (int i = 0; i < ballast.length; i++) {
      if (ballast[i] != (byte) i) {
        throw new IOException("ballast damaged at " + i);
      }
    }
    restores++;
  }

  public synchronized List<String> applied() {
    return List.copyOf(applied);
  }

  public synchronized int size() {
    return applied.size();
  }

  public synchronized int ballastBytes() {
    return ballast.length;
  }

  public synchronized int restores() {
    return restores;
  }
}
