package io.vantage.cluster.raft.storage;

import com.google.common.base.Throwables;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.utils.concurrent.Scheduled;
import io.atomix.utils.concurrent.SingleThreadContext;
import io.atomix.utils.concurrent.ThreadContext;
import io.vantage.cluster.RemoteFailureException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine thread that ends the replica when a task fails while accessing the log's files. The
 * engine would only log the failure and continue with half a snapshot, or with a reader of memory
 * that is no longer mapped. Any other failure is logged and does not affect later tasks; a task
 * submitted after the end is dropped. Thread-safe.
 */
public final class EngineThread extends SingleThreadContext {
  private static final Logger LOG = LoggerFactory.getLogger(EngineThread.class);
  private static final EngineField EXECUTOR = EngineField.of(SingleThreadContext.class, "executor");
  private static final EngineField OF_RAFT = EngineField.of(RaftContext.class, "threadContext");

  private final DiskGuard disk;

  /** Starts a thread of its own. */
  public EngineThread(String name, DiskGuard disk) {
    super(name);
    this.disk = disk;
  }

  /** Replaces the engine's own context and uses its thread. */
  public EngineThread(ThreadContext engines, DiskGuard disk) {
    super((ScheduledExecutorService) EXECUTOR.get(engines));
    this.disk = disk;
  }

  /** Runs everything that a replica does on its Raft thread through an {@code EngineThread}. */
  public static void guard(RaftContext replica, DiskGuard disk) {
    OF_RAFT.set(replica, new EngineThread(replica.getThreadContext(), disk));
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        if (Throwables.getCausalChain(e).stream().noneMatch(EngineThread::isNetworkFailure)) {
          disk.check(e);
        }
        throw e;
      }
    };
  }

  /** Keeps a timer running after a failure: the engine would silently stop it, even heartbeats. */
  private Runnable logged(Runnable task) {
    Runnable guarded = guarded(task);
    return () -> {
      try {
        guarded.run();
      } catch (RuntimeException e) {
        LOG.error("A timer task failed", e);
      }
    };
  }

  /** Returns whether this is one of the I/O exceptions with which the transport fails a request. */
  private static boolean isNetworkFailure(Throwable cause) {
    return cause instanceof SocketException || cause instanceof RemoteFailureException;
  }

  @Override
  public void execute(Runnable task) {
    super.execute(guarded(task));
  }

  @Override
  public Scheduled schedule(Duration delay, Runnable task) {
    try {
      return super.schedule(delay, logged(task));
    } catch (RejectedExecutionException closed) {
      return () -> {};
    }
  }

  @Override
  public Scheduled schedule(Duration first, Duration pause, Runnable task) {
    return super.schedule(first, pause, logged(task));
  }
}
