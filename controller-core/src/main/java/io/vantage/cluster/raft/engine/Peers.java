package io.vantage.cluster.raft.engine;

import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Roster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * What a replica knows of the others: the roster, which the system partition keeps, their
 * addresses, and the voters of each partition. Thread-safe.
 */
public final class Peers {
  private final ClusterSettings settings;
  private final Map<PartitionId, VoterList> memberships = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Those whose data is of another cluster. */
  final Set<ReplicaId> foreign = new ConcurrentSkipListSet<>();

  /** What this replica needs for a vote in the system partition, besides its log. */
  public volatile BooleanSupplier mayJoin = () -> true;

  private volatile Optional<Replica> candidate = Optional.empty();
  private volatile List<Replica> members;

  /** The data partitions that the cluster began with; none until that is known. */
  public volatile List<PartitionId> firstPartitions = List.of();

  Peers(ClusterSettings settings) {
    this.settings = settings;
    this.members = settings.members();
    memberships.put(
        PartitionId.SYSTEM,
        VoterList.configured(
                settings.joins() ? List.of() : settings.ids(), Roster.of(settings.members()))
            .with(PartitionCount.of(settings.dataPartitions())));
  }

  VoterList system() {
    return memberships.get(PartitionId.SYSTEM);
  }

  public Roster roster() {
    return system().roster();
  }

  /**
   * Returns the members, and this replica even if it is none. An address in the settings goes
   * before the stored one: it may have changed, or differ from site to site.
   */
  public List<Replica> members() {
    return members;
  }

  /** Returns everyone that this replica may call. */
  List<Replica> addresses() {
    Map<ReplicaId, Replica> all = new LinkedHashMap<>();
    Stream.of(members, candidate.stream().toList(), settings.members())
        .flatMap(List::stream)
        .forEach(replica -> all.putIfAbsent(replica.id(), replica));
    return List.copyOf(all.values());
  }

  /** Returns whether requests of a replica are served. */
  boolean admits(ReplicaId id) {
    return !foreign.contains(id) && members.stream().anyMatch(member -> member.id().equals(id));
  }

  /** Returns whether these are the agreed voters of every data partition. */
  boolean dataPartitionsHave(List<ReplicaId> voters) {
    return system().partitions().ids().stream()
        .map(memberships::get)
        .allMatch(each -> each != null && each.agreed() && each.hasVoters(voters));
  }

  /** Returns the number of data partitions, unless a majority may not know it yet. */
  public Optional<PartitionCount> agreedPartitions() {
    return Optional.of(system()).filter(VoterList::agreed).map(VoterList::partitions);
  }

  /** Returns an added partition that has never had a leader, as far as is known here. */
  Optional<PartitionId> partitionBeingAdded() {
    PartitionCount count = system().partitions();
    return count.ids().stream()
        .skip(count.first())
        .filter(id -> !memberships.containsKey(id) || memberships.get(id).version() == 0)
        .findFirst();
  }

  /** Returns why this replica takes no part in the cluster, if that is so. */
  public Optional<String> exclusion() {
    VoterList now = system();
    ReplicaId local = settings.local();
    if (now.roster().removed().contains(local)) {
      return Optional.of(local + " was removed from the cluster; stop it and delete its data");
    }
    if (now.voters().isEmpty() || now.roster().find(local).isEmpty()) {
      return Optional.of(local + " is not a member yet; it waits for \"vantage member add\"");
    }
    if (2 * now.voters().stream().filter(foreign::contains).count() > now.voters().size()) {
      return Optional.of("its data is of another cluster than that of " + foreign);
    }
    return Optional.empty();
  }

  /** Registers a listener for changes of the system partition's membership, and of addresses. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Makes a replica reachable that is about to be added. */
  void expect(Replica replica) {
    candidate = Optional.of(replica);
    listeners.forEach(Runnable::run);
  }

  /** Called on the Raft thread of the partition. */
  void update(PartitionId partition, VoterList membership) {
    memberships.put(partition, membership);
    if (partition.isSystem()) {
      Roster configured = Roster.of(settings.members());
      members =
          Stream.concat(
                  membership.roster().members().stream()
                      .map(member -> configured.find(member.id()).orElse(member)),
                  configured.find(settings.local()).stream())
              .distinct()
              .toList();
      listeners.forEach(Runnable::run);
    }
  }
}
