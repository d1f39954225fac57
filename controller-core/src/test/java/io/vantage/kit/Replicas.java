package io.vantage.kit;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.northbound.App;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.apps.Apps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The living replicas of a {@link Fabric}. The first one leads every partition. */
final class Replicas implements AutoCloseable {
  private final FakeCluster logs;
  private final Deque<Member> alive = new ArrayDeque<>();
  private final Set<String> usersApps = new HashSet<>();

  private record Member(FakeCluster cluster, Dispatcher dispatcher) {}

  /** Creates replicas r1, r2, ... without apps. */
  Replicas(int count, FakeCluster logs, Function<Cluster, Dispatcher> dispatchers) {
    checkArgument(count >= 1, "a cluster needs at least 1 replica, not %s", count);
    this.logs = logs;
    for (int number = 1; number <= count; number++) {
      FakeCluster cluster = logs.addMember(new ReplicaId("r" + number));
      alive.add(new Member(cluster, dispatchers.apply(cluster)));
    }
  }

  void start(Supplier<List<App>> apps) {
    for (Member member : alive) {
      Map<Boolean, List<App>> isBuiltIn =
          apps.get().stream()
              .collect(
                  Collectors.partitioningBy(
                      app -> app.getClass().getName().startsWith("io.vantage.")));
      member.dispatcher.start(isBuiltIn.get(true));
      isBuiltIn.get(false).forEach(app -> usersApps.add(app.name()));
      isBuiltIn
          .get(false)
          .forEach(app -> member.dispatcher.apps().start(app, Apps.Isolation.OWN_THREAD));
    }
  }

  void install(App app) {
    usersApps.add(app.name());
    alive.forEach(member -> member.dispatcher.apps().start(app, Apps.Isolation.OWN_THREAD));
  }

  /** Returns whether it was the app of a user. */
  boolean stop(String app) {
    alive.forEach(member -> member.dispatcher.apps().stop(app));
    if (usersApps.contains(app)) {
      alive.forEach(member -> member.dispatcher.apps().removeEphemeralRules(app));
    }
    return usersApps.contains(app);
  }

  ReplicaId leader() {
    return alive.getFirst().cluster.local();
  }

  /** Returns the dispatcher of the leader. */
  Dispatcher master() {
    return alive.getFirst().dispatcher;
  }

  /** Ends the leader; no replica leads until {@link #elect}. */
  void killLeader() {
    int members = logs.members().size();
    checkState(
        alive.size() - 1 > members / 2,
        "%s of %s replicas would be left, which is no majority. See Fabric.cluster",
        alive.size() - 1,
        members);
    Member dead = alive.removeFirst();
    dead.cluster.crash(); // first: what its apps do when they stop must have no effect
    dead.dispatcher.close();
    lead(Optional.empty());
  }

  void elect() {
    lead(Optional.of(leader()));
  }

  private void lead(Optional<ReplicaId> leader) {
    logs.partitions().keySet().forEach(partition -> logs.lead(partition, leader));
  }

  @Override
  public void close() {
    alive.forEach(member -> member.dispatcher.close());
  }

  /**
   * Fails if a handler of a user's app has thrown an exception, which a real replica would only
   * log.
   */
  void requireNoFailure() {
    for (String app : usersApps) {
      alive.stream()
          .flatMap(member -> Stream.ofNullable(member.dispatcher.apps().statistics().get(app)))
          .flatMap(statistics -> statistics.lastFailure().stream())
          .findFirst()
          .ifPresent(failure -> {
            throw new AssertionError(
                "app %s failed on %s at %s: %s"
                    .formatted(app, failure.during(), failure.place(), failure.error()));
          });
    }
  }
}
