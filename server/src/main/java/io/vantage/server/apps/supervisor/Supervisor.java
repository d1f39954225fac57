package io.vantage.server.apps.supervisor;

import com.google.common.base.Ascii;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.server.api.apps.AppOnReplica.State;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings one app on this replica to its desired state, and keeps it there (ADR 67).
 *
 * <p>During an upgrade, it runs two {@link Restarter restarters}: the older one goes on until the
 * requested one can take over. It reports to the cluster whether a release on trial has worked or
 * failed. One thread at a time calls {@link #check}, and any thread may read the {@link #status}.
 */
public final class Supervisor {
  private static final int MAX_REFUSAL_LENGTH = 1_000;

  private final String app;
  private final ReplicaId replica;
  private final Instance.Launcher launcher;
  private final Runnable onChange;
  private final Consumer<NetworkCommand> cluster;
  private Optional<Restarter> requested = Optional.empty();
  private Optional<Restarter> older = Optional.empty();

  /** Is empty until the first check. */
  public volatile Optional<Status> status = Optional.empty();

  /**
   * The state of the app on this replica.
   *
   * @param desired the request that has led to it
   * @param running the release that runs. During an upgrade, it may be the older one
   * @param reason why the app has failed or was stopped, or an empty string
   */
  public record Status(DesiredApp desired, State state, Optional<Release> running, String reason) {}

  /**
   * Creates a supervisor that has not started anything.
   *
   * @param onChange must cause a check soon. It is called on any thread
   * @param cluster submits the outcome of a trial. That is repeated until it has an effect
   */
  public Supervisor(
      String app,
      ReplicaId replica,
      Instance.Launcher launcher,
      Runnable onChange,
      Consumer<NetworkCommand> cluster) {
    this.app = app;
    this.replica = replica;
    this.launcher = launcher;
    this.onChange = onChange;
    this.cluster = cluster;
  }

  /** Takes the next step towards a state. The seconds are those of {@link Instance#check}. */
  public void check(DesiredApp desired, int seconds) {
    if (desired.run()) {
      follow(desired);
      run(desired, requested.orElseThrow(), seconds);
    } else {
      Stream.concat(older.stream(), requested.stream()).forEach(Restarter::stop);
      older = Optional.empty();
      requested = Optional.empty();
      status = Optional.of(new Status(desired, State.STOPPED, Optional.empty(), desired.reason()));
    }
  }

  /** Chooses the restarters for a request. */
  private void follow(DesiredApp desired) {
    boolean isSameRequest =
        status.filter(last -> last.desired.attempt() == desired.attempt()).isPresent();
    if (isSameRequest && runs(requested, desired.release())) {
      return;
    } else if (status.isEmpty()) {
      // The replica has started in the middle of an upgrade, which may never succeed.
      older = desired.fallback().map(this::restarter);
    } else if (isSameRequest && runs(older, desired.release())) {
      requested.ifPresent(Restarter::stop); // It has been refused.
      requested = older;
      older = Optional.empty();
      return;
    } else if (older.isEmpty()) {
      older = requested;
    } else {
      requested.ifPresent(Restarter::stop);
    }
    requested = Optional.of(restarter(desired.release()));
    if (!desired.isBuiltIn()) { // The start of a Java app blocks, so this must be visible before.
      publish(desired, State.STARTING, "");
    }
  }

  private static boolean runs(Optional<Restarter> restarter, Release release) {
    return restarter.filter(each -> each.release.equals(release)).isPresent();
  }

  private Restarter restarter(Release release) {
    return new Restarter(app, release, launcher, onChange);
  }

  private void run(DesiredApp desired, Restarter restarter, int seconds) {
    // A release that has never worked must not come back while its successor starts.
    if (older.isPresent()
        && older.get().state() != State.RUNNING
        && !desired.earlier().contains(older.get().release)) {
      stopOlder();
    }
    older.ifPresent(each -> each.check(seconds));
    // A release that is about to be refused must not be started again.
    if (desired.fallback().isEmpty() || restarter.failure().isEmpty()) {
      restarter.check(seconds);
    }
    if (restarter.state() == State.RUNNING) {
      stopOlder();
    }
    publish(desired, restarter.state(), restarter.failure().orElse(""));
    if (desired.isOnTrial() && restarter.isProven()) {
      replace(desired, desired.accepted());
    } else if (desired.fallback().isPresent() && restarter.failure().isPresent()) {
      String why = Ascii.truncate(restarter.failure().get(), MAX_REFUSAL_LENGTH, " ...");
      replace(desired, desired.refused("it has failed on " + replica + ": " + why));
    }
  }

  private void stopOlder() {
    older.ifPresent(Restarter::stop);
    older = Optional.empty();
  }

  private void publish(DesiredApp desired, State state, String reason) {
    Optional<Release> running =
        Stream.concat(requested.stream(), older.stream())
            .filter(each -> each.state() == State.RUNNING)
            .map(each -> each.release)
            .findFirst();
    status = Optional.of(new Status(desired, state, running, reason));
  }

  private void replace(DesiredApp before, DesiredApp after) {
    cluster.accept(
        new NetworkCommand.ReplaceConfiguration(
            DesiredApp.key(app), before.text(), Optional.of(after.text())));
  }
}
