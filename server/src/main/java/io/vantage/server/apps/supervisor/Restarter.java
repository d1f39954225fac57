package io.vantage.server.apps.supervisor;

import io.vantage.server.api.apps.AppOnReplica.State;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one release of an app running on this replica, like a service of systemd with {@code
 * Restart=always}. Only the thread of its {@link Supervisor} uses it.
 *
 * <pre>{@code
 * FETCHING --> STARTING --> RUNNING
 *                ^  |          |
 *       back-off |  v          |  it ends, hangs, or needs too much memory
 *               FAILED <-------+
 * }</pre>
 */
final class Restarter {
  private static final Logger LOG = LoggerFactory.getLogger(Restarter.class);
  private static final int MAX_BACK_OFF_SECONDS = 30;

  /** After this time without a failure, the back-off begins again at zero. */
  private static final int STABLE_SECONDS = 60;

  final Release release;
  private final String app;
  private final Instance.Launcher launcher;
  private final Runnable onChange;
  private Optional<Instance> instance = Optional.empty();

  /** Why the last instance has failed, unless a later one has become ready. */
  private Optional<String> failure = Optional.empty();

  private int secondsUntilStart;
  private int nextBackOffSeconds;
  private int secondsRunning;

  Restarter(String app, Release release, Instance.Launcher launcher, Runnable onChange) {
    this.app = app;
    this.release = release;
    this.launcher = launcher;
    this.onChange = onChange;
  }

  State state() {
    if (instance.filter(each -> each.phase() != Instance.Phase.STARTING).isPresent()) {
      return State.RUNNING;
    } else if (failure.isPresent()) {
      return State.FAILED;
    }
    return instance.isPresent() ? State.STARTING : State.FETCHING;
  }

  Optional<String> failure() {
    return failure;
  }

  boolean isProven() {
    return instance.filter(each -> each.phase() == Instance.Phase.PROVEN).isPresent();
  }

  /** Takes the next step. The argument is that of {@link Instance#check}. */
  void check(int seconds) {
    secondsUntilStart = Math.max(0, secondsUntilStart - seconds);
    if (instance.isPresent()) {
      instance.get().check(seconds).ifPresentOrElse(this::fail, () -> noteHealth(seconds));
    } else if (secondsUntilStart == 0) {
      start();
    }
  }

  private void noteHealth(int seconds) {
    if (state() == State.RUNNING) {
      failure = Optional.empty();
      secondsRunning += seconds;
      nextBackOffSeconds = secondsRunning < STABLE_SECONDS ? nextBackOffSeconds : 0;
    }
  }

  private void start() {
    try {
      instance = launcher.launch(release, onChange);
      instance.ifPresent(any -> LOG.info("started app {} {}", app, release.version()));
      noteHealth(0);
    } catch (BadAppException | RuntimeException | Error e) {
      LOG.warn("could not start app {}", app, e);
      fail(String.valueOf(e.getMessage()));
    }
  }

  private void fail(String why) {
    stop();
    failure = Optional.of(why);
    secondsRunning = 0;
    secondsUntilStart = nextBackOffSeconds;
    nextBackOffSeconds = Math.clamp(2 * nextBackOffSeconds, 1, MAX_BACK_OFF_SECONDS);
    LOG.warn("app {} has failed. Its back-off is {} s: {}", app, secondsUntilStart, why);
    onChange.run();
  }

  void stop() {
    instance.ifPresent(Instance::stop);
    instance = Optional.empty();
  }
}
