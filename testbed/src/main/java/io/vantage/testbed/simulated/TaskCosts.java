package io.vantage.testbed.simulated;

import java.util.Map;
import java.util.ResourceBundle;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Provides the CPU time of a replica's tasks for each kind of thread, as measured by {@code
 * scripts/devtools task-costs}.
 */
public final class TaskCosts {
  private static final ResourceBundle NANOS =
      ResourceBundle.getBundle("io.vantage.testbed.simulated.task-costs");

  /**
   * Matches the beginning of a thread's name without numbers and IDs, such as {@code raft-server}
   * in {@code raft-server-p1-3}.
   */
  private static final Pattern KIND = Pattern.compile("[a-z]+(-[a-z]+(?=-|$))?");

  private static final String DEFAULT_KIND = "others";

  /** Caches the costs by thread name, because they are needed for every task. */
  private static final Map<String, Long> BY_THREAD = new ConcurrentHashMap<>();

  private TaskCosts() {}

  /** Returns the mean CPU time of a task on the thread with this name. */
  public static long nanos(String thread) {
    return BY_THREAD.computeIfAbsent(
        thread,
        each -> {
          String kind = kind(each);
          return Long.parseLong(NANOS.getString(NANOS.containsKey(kind) ? kind : DEFAULT_KIND));
        });
  }

  /**
   * Returns the kind of a thread. Threads of one kind do the same work for different replicas and
   * partitions.
   */
  public static String kind(String thread) {
    Matcher matcher = KIND.matcher(thread);
    return matcher.lookingAt() ? matcher.group() : DEFAULT_KIND;
  }
}
