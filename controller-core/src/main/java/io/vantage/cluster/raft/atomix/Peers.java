package io.vantage.cluster.raft.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.Iterables;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.PartitionCount;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Holds what this replica knows about the others: the membership that the system partition stores,
 * their addresses, and the voters of each partition. Thread-safe.
 */
public final class Peers {
  private final ClusterSettings settings;
  private final Map<PartitionId, VoterList> voterLists = new ConcurrentHashMap<>();
  private final Map<ReplicaId, CompletableFuture<Void>> lastQuestions = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  final Tenure tenure = new Tenure();

  /** The replicas whose data belongs to another cluster. */
  final Set<ReplicaId> foreign = new ConcurrentSkipListSet<>();

  /**
   * The extra condition that this replica must meet before it becomes a voter of the system
   * partition.
   */
  public volatile BooleanSupplier mayJoin = () -> true;

  private volatile Optional<Replica> joiningReplica = Optional.empty();
  private volatile List<Replica> members;

  /** Whether this disk shows that the cluster has had a leader, so that it is not new. */
  volatile boolean hasHistory;

  /** The open data partitions, which get their votes when the cluster is founded. */
  final List<NonVotingRejoin> dataPartitions = new CopyOnWriteArrayList<>();

  /** Completes when this replica may vote in the system partition. */
  final CompletableFuture<Void> systemAdmitted = new CompletableFuture<>();

  Peers(ClusterSettings settings) {
    this.settings = settings;
    this.members = settings.members();
    voterLists.put(
        PartitionId.SYSTEM,
        VoterList.configured(
                settings.joins() ? List.of() : settings.ids(),
                ClusterMembership.of(settings.members()))
            .with(PartitionCount.of(settings.dataPartitions())));
  }

  VoterList system() {
    return voterLists.get(PartitionId.SYSTEM);
  }

  public ClusterMembership membership() {
    return system().membership();
  }

  /**
   * Returns the members, plus this replica if it is not a member. An address in the settings
   * overrides the stored one, because addresses may change or differ between sites.
   */
  public List<Replica> members() {
    return members;
  }

  /** Returns all replicas to which this replica may send requests. */
  public List<Replica> addresses() {
    Map<ReplicaId, Replica> all = new LinkedHashMap<>();
    Stream.of(members, joiningReplica.stream().toList(), settings.members())
        .flatMap(List::stream)
        .forEach(replica -> all.putIfAbsent(replica.id(), replica));
    return List.copyOf(all.values());
  }

  /** Returns whether this replica accepts requests from the given one. */
  boolean acceptsRequestsFrom(ReplicaId id) {
    return !foreign.contains(id) && Iterables.any(members, member -> member.id().equals(id));
  }

  /**
   * Asks a replica a question once it has answered the previous one, so that many partitions cannot
   * flood it. A question that gets stuck holds up the next one for an election timeout.
   *
   * @return a future that completes when the question has ended in any way
   */
  CompletableFuture<Void> askInTurn(ReplicaId other, Supplier<CompletableFuture<Void>> question) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletableFuture<Void> previous = lastQuestions.put(other, turn);
    long maxMillis = settings.timing().election().toMillis();
    var _ =
        Objects.requireNonNullElse(previous, completedFuture(null))
            .thenCompose(ended -> question.get().orTimeout(maxMillis, TimeUnit.MILLISECONDS))
            .whenComplete((answer, error) -> turn.complete(null));
    return turn;
  }

  /** Returns whether these are the agreed voters of every data partition. */
  boolean allDataPartitionsHaveVoters(List<ReplicaId> voters) {
    return system().partitions().ids().stream()
        .map(voterLists::get)
        .allMatch(each -> each != null && each.agreed() && each.hasVoters(voters));
  }

  /** Returns the number of data partitions, or empty while a majority may not know it yet. */
  public Optional<PartitionCount> agreedPartitions() {
    return Optional.of(system()).filter(VoterList::agreed).map(VoterList::partitions);
  }

  /** Returns an added partition that has not had a leader yet, as far as this replica knows. */
  Optional<PartitionId> partitionBeingAdded() {
    PartitionCount count = system().partitions();
    return count.ids().stream()
        .skip(count.initial())
        .filter(id -> !voterLists.containsKey(id) || voterLists.get(id).version() == 0)
        .findFirst();
  }

  /** Returns whether this replica has been removed from the cluster, which is final. */
  public boolean wasRemoved() {
    return tenure.hasEnded();
  }

  /** Returns why this replica is excluded from the cluster, or empty if it is not. */
  public Optional<String> exclusionReason() {
    VoterList systemVoters = system();
    ReplicaId local = settings.local();
    if (wasRemoved()) {
      return Optional.of(local + " was removed from the cluster. Stop it and delete its data");
    }
    if (systemVoters.voters().isEmpty() || systemVoters.membership().find(local).isEmpty()) {
      return Optional.of(
          local + " is not in the cluster yet. It is waiting for \"vantage replica add\"");
    }
    if (2 * systemVoters.voters().stream().filter(foreign::contains).count()
        > systemVoters.voters().size()) {
      return Optional.of("its data belongs to another cluster than the data of " + foreign);
    }
    return Optional.empty();
  }

  /** Registers a listener for changes of the system partition's membership, and of addresses. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Adds the address of a replica that is about to join, so that requests can be sent to it. */
  void addJoiningReplica(Replica replica) {
    joiningReplica = Optional.of(replica);
    listeners.forEach(Runnable::run);
  }

  /** Records the new voter list of a partition. Runs on the Raft thread of that partition. */
  void update(PartitionId partition, VoterList voterList) {
    voterLists.put(partition, voterList);
    if (voterList.version() > 0) {
      hasHistory = true;
    }
    if (partition.isSystem()) {
      tenure.observe(voterList.membership().tenureOf(settings.local()));
      ClusterMembership configured = ClusterMembership.of(settings.members());
      members =
          Stream.concat(
                  voterList.membership().members().stream()
                      .map(member -> configured.find(member.id()).orElse(member)),
                  configured.find(settings.local()).stream())
              .distinct()
              .toList();
      listeners.forEach(Runnable::run);
    }
  }
}
