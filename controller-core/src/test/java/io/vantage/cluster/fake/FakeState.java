package io.vantage.cluster.fake;

import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** A state machine, and how many entries it has applied. */
final class FakeState {
  private final StateMachine machine;
  private final NavigableMap<Long, CompletableFuture<Void>> waiting = new ConcurrentSkipListMap<>();
  private volatile int applied;

  FakeState(StateMachine machine) {
    this.machine = machine;
    machine.enter(FeatureLevel.SUPPORTED);
  }

  int applied() {
    return applied;
  }

  /** Applies the entries up to an index, and returns the result of the last one. */
  byte[] apply(List<FakePartition.Entry> entries, int index) {
    byte[] result = new byte[0];
    while (applied < index) {
      FakePartition.Entry entry = entries.get(applied);
      result = machine.apply(applied + 1, entry.term(), entry.millis(), entry.update().clone());
      machine.endBatch(applied + 1);
      applied++;
      notifyWaiting();
    }
    return result;
  }

  /** Applies all new entries as one batch or snapshot, and returns their results. */
  List<byte[]> applyAsOne(List<FakePartition.Entry> entries, boolean asSnapshot) {
    List<byte[]> results = new ArrayList<>();
    for (FakePartition.Entry entry : entries.subList(applied, entries.size())) {
      results.add(machine.apply(++applied, entry.term(), entry.millis(), entry.update().clone()));
    }
    if (asSnapshot && !results.isEmpty()) {
      restore(this);
    } else {
      machine.endBatch(applied);
      notifyWaiting();
    }
    return results;
  }

  /** Replaces this state by a snapshot of another one. */
  void restore(FakeState newer) {
    try {
      ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
      newer.machine.capture().writeTo(snapshot);
      machine.restore(newer.applied, new ByteArrayInputStream(snapshot.toByteArray()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    applied = newer.applied;
    notifyWaiting();
  }

  /** Returns a future that completes when an entry has been applied. Any thread may call this. */
  CompletableFuture<Void> awaitApplied(long index) {
    CompletableFuture<Void> reached =
        waiting.computeIfAbsent(index, i -> new CompletableFuture<>());
    if (applied >= index) {
      waiting.remove(index);
      reached.complete(null);
    }
    return reached;
  }

  private void notifyWaiting() {
    var reached = waiting.headMap((long) applied, true);
    for (var first = reached.pollFirstEntry(); first != null; first = reached.pollFirstEntry()) {
      first.getValue().complete(null);
    }
  }
}
