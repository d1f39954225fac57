package io.vantage.server.apps.supervisor;

import io.vantage.concurrent.Async;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The process of an installed Python app on this replica. {@code installed.py} is the other side:
 *
 * <ul>
 *   <li>Its standard output has reports such as {@code READY 15}: the app's phase, and the seconds
 *       within which it will report again. That is like the watchdog of systemd.
 *   <li>Its standard error has all that the app prints.
 *   <li>When its standard input is closed, its whole process group is killed. So nothing outlives
 *       the replica either.
 * </ul>
 */
public final class AppProcess implements Instance {
  private static final Pattern REPORT = Pattern.compile("(STARTING|READY|PROVEN) (\\d{1,5})");
  private static final Pattern MEMORY = Pattern.compile("(?:RssAnon|Pss_Anon):\\s*(\\d+) kB");
  private static final int FIRST_REPORT_SECONDS = 60;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Finding the descendants reads the state of all processes of the machine, so it is done rarely.
   */
  private static final int DESCENDANTS_SECONDS = 5;

  private final Process process;
  private final AppOutput output;
  private final int memoryMib;
  private volatile Phase phase = Phase.STARTING;
  private volatile int announcedSeconds = FIRST_REPORT_SECONDS;
  private final AtomicInteger silentSeconds = new AtomicInteger();
  private int ageSeconds;

  /** The processes that the app has started. Some may have left its process group. */
  private final Set<ProcessHandle> descendants = new HashSet<>();

  /**
   * Starts the process, and returns at once.
   *
   * @param memoryMib the limit for the process and its descendants together
   */
  public AppProcess(String app, ProcessBuilder builder, int memoryMib, Runnable onChange)
      throws BadAppException {
    this.memoryMib = memoryMib;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new BadAppException(
          "the app needs Python 3.10 or newer as 'python3': " + e.getMessage());
    }
    output = new AppOutput(app, process.getErrorStream());
    Async.daemon("watchdog-" + app, () -> readReports(onChange)).start();
    Async.daemon("exit-" + app, () -> reportExit(onChange)).start();
  }

  private void reportExit(Runnable onChange) {
    if (awaitExit(ChronoUnit.FOREVER.getDuration())) {
      onChange.run();
    }
  }

  private void readReports(Runnable onChange) {
    AppOutput.readLines(
        process.getInputStream(),
        line -> {
          Matcher report = REPORT.matcher(line);
          if (report.matches()) {
            announcedSeconds = Integer.parseInt(report.group(2));
            silentSeconds.set(0);
            if (phase != Phase.valueOf(report.group(1))) {
              phase = Phase.valueOf(report.group(1));
              onChange.run();
            }
          }
        });
  }

  @Override
  public Phase phase() {
    return phase;
  }

  @Override
  public Optional<String> check(int seconds) {
    if (!process.toHandle().isAlive()) {
      killAll();
      return Optional.of(whyItHasEnded());
    }
    ageSeconds += seconds;
    if (seconds > 0 && ageSeconds % DESCENDANTS_SECONDS == 1) {
      findDescendants();
    }
    if (silentSeconds.addAndGet(seconds) > announcedSeconds) {
      killAll();
      return Optional.of(
          (phase == Phase.STARTING
                  ? "it has not reached app.run() within %d s"
                  : "it has not answered for %d s. 'vantage app log' shows where it hung")
              .formatted(announcedSeconds));
    }
    // The first file is cheap to read, but counts the memory that processes share for each of them.
    long usedMib = usedMib("status") > memoryMib ? usedMib("smaps_rollup") : 0;
    if (usedMib > memoryMib) {
      killAll();
      return Optional.of(
          "it used %d MiB of memory, but its limit is %d. Install it with a larger --memory"
              .formatted(usedMib, memoryMib));
    }
    return Optional.empty();
  }

  /** Python exits with the code 1 after it has printed an error. */
  private String whyItHasEnded() {
    int code = awaitExit(Duration.ofSeconds(1)) ? process.exitValue() : -1;
    return output
        .lastLine()
        .filter(any -> code == 1)
        .orElse(
            code > 128
                ? "its process was killed by signal " + (code - 128)
                : "its process has ended with the exit code " + code);
  }

  private Stream<ProcessHandle> all() {
    return Stream.concat(Stream.of(process.toHandle()), descendants.stream());
  }

  private void findDescendants() {
    descendants.removeIf(each -> !each.isAlive());
    process.descendants().forEach(descendants::add);
  }

  private long usedMib(String file) {
    return all().mapToLong(each -> residentKib(each, file)).sum() >> 10;
  }

  /** Returns the memory of a process without its files, or 0 if the system does not tell. */
  private static long residentKib(ProcessHandle process, String file) {
    try {
      Path status = Path.of("/proc", String.valueOf(process.pid()), file);
      Matcher found = MEMORY.matcher(Files.readString(status, StandardCharsets.ISO_8859_1));
      return found.find() ? Long.parseLong(found.group(1)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Lets the app run its handlers for the stop, and then kills what is left. */
  @Override
  public void stop() {
    findDescendants();
    process.toHandle().destroy();
    awaitExit(STOP_TIMEOUT);
    killAll();
  }

  /**
   * Returns whether the process has ended in time. {@link Process#onExit} could hang despite a
   * timeout: before the JDK wakes the caller, it may wait for the end of the output, which the
   * app's children keep open.
   */
  private boolean awaitExit(Duration timeout) {
    try {
      return process.waitFor(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void killAll() {
    findDescendants();
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // Nothing reads it, so the process group has ended already.
    }
    // The one child that reads the input must live long enough to kill the rest of the group.
    all().filter(each -> !isGroupKiller(each)).forEach(ProcessHandle::destroyForcibly);
    awaitExit(STOP_TIMEOUT);
  }

  private static boolean isGroupKiller(ProcessHandle process) {
    return process.info().commandLine().filter(line -> line.endsWith(" vantage-app")).isPresent();
  }
}
