package io.vantage.cluster.raft.atomix.storage;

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
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine thread that stops the replica when a task fails with a disk error. The engine would
 * only log the failure, and continue with half a snapshot or with a reader of unmapped memory. Any
 * other failure is logged and does not affect later tasks. Tasks that are submitted after closing
 * are dropped. Thread-safe.
 */
public final class EngineThread extends SingleThreadContext {
  private static final Logger LOG = LoggerFactory.getLogger(EngineThread.class);
  private static final EngineField EXECUTOR = EngineField.of(SingleThreadContext.class, "executor");
  private static final EngineField RAFT_THREAD = EngineField.of(RaftContext.class, "threadContext");

  /** Shows whether this thread hangs. */
  public final TaskWatch tasks = new TaskWatch();

  private final DiskGuard disk;

  /** Starts a new thread. */
  public EngineThread(String name, DiskGuard disk) {
    super(name);
    this.disk = disk;
  }

  /** Replaces the engine's own context and uses its thread. */
  public EngineThread(ThreadContext original, DiskGuard disk) {
    super((ScheduledExecutorService) EXECUTOR.get(original));
    this.disk = disk;
  }

  /** Runs everything that a replica does on its Raft thread through an {@code EngineThread}. */
  public static EngineThread guard(RaftContext replica, DiskGuard disk) {
    EngineThread thread = new EngineThread(replica.getThreadContext(), disk);
    // Each append cancels an election timer, which would otherwise still wake the thread.
    ((ScheduledThreadPoolExecutor) EXECUTOR.get(thread)).setRemoveOnCancelPolicy(true);
    RAFT_THREAD.set(replica, thread);
    return thread;
  }

  private Runnable guarded(Runnable task) {
    return () -> {
      try {
        tasks.run(task);
      } catch (RuntimeException | Error e) {
        if (Throwables.getCausalChain(e).stream().noneMatch(EngineThread::isNetworkFailure)) {
          disk.check(e);
        }
        throw e;
      }
    };
  }

  /** Wraps a timer task so that a failure is logged. The engine would silently cancel the timer. */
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
  public Scheduled schedule(Duration first, Duration period, Runnable task) {
    return super.schedule(first, period, logged(task));
  }
}
