package io.vantage.devtools.upgrade;

import io.vantage.cluster.transport.Transport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A replica of any release, in terms that all releases share. */
public interface AnyReplica extends AutoCloseable {
  CompletableFuture<Void> start(Map<String, Object> settings, Path directory, Transport network);

  /** Stores a value in the system partition, and one in a data partition. */
  CompletableFuture<?> put(String key);

  boolean has(String key);

  /** Returns why it does not follow its partitions. */
  List<String> faults();

  int level();

  /** Compares the states of all replicas, and returns the differences and alarms. */
  List<String> stateProblems(int replicas);

  boolean leadsSystemPartition();

  CompletableFuture<?> finishUpgrade(boolean force);

  CompletableFuture<?> holdUpgrade(boolean hold);

  /** Returns the periodic check that finishes an upgrade automatically. */
  Runnable upgradeCheck();

  @Override
  void close();
}
