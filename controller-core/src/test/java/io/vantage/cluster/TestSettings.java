package io.vantage.cluster;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.ClusterSettings.Timing;
import java.nio.file.Path;
import java.util.List;

/** Settings of a replica that tests vary, for tests of any module. */
public record TestSettings(ClusterSettings given) {
  /** As for replicas on one site, at most a few milliseconds apart. */
  public static TestSettings lan(ReplicaId local, List<Replica> members, Path directory) {
    return new TestSettings(
        new ClusterSettings(
            local,
            members,
            false,
            members.size(),
            directory,
            Timing.of(400, 80),
            Limits.defaults()));
  }

  private TestSettings with(int dataPartitions, Timing timing, Limits limits) {
    return new TestSettings(
        new ClusterSettings(
            given.local(),
            given.members(),
            given.joins(),
            dataPartitions,
            given.directory(),
            timing,
            limits));
  }

  /** For a replica that waits to be added. */
  public TestSettings joining() {
    return new TestSettings(
        new ClusterSettings(
            given.local(),
            given.members(),
            true,
            given.dataPartitions(),
            given.directory(),
            given.timing(),
            given.limits()));
  }

  public TestSettings withDataPartitions(int number) {
    return with(number, given.timing(), given.limits());
  }

  public TestSettings withTiming(Timing timing) {
    return with(given.dataPartitions(), timing, given.limits());
  }

  public TestSettings withLimits(Limits limits) {
    return with(given.dataPartitions(), given.timing(), limits);
  }

  public TestSettings withCompactBytes(long bytes) {
    Limits now = given.limits();
    return withLimits(new Limits(now.queuedUpdates(), now.entryBytes(), now.segmentBytes(), bytes));
  }

  public Timing timing() {
    return given.timing();
  }
}
