package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.ImmutableMap;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.runtime.apps.AppCaller;
import io.vantage.runtime.apps.Apps;
import io.vantage.seer.placement.Candidate;
import io.vantage.seer.placement.CommitReport;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.Reassignment;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.StrategyApp;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Adapts a {@link StrategyApp} for SEER, so that the app's code never runs on SEER's thread. It
 * collects SEER's input, and passes it to the app's thread with each request for a decision. It
 * then waits up to 100 ms for validated copies of the app's answers. If they do not arrive, the
 * leaders stay where they are. Not thread-safe.
 */
final class InstalledStrategy implements Strategy {
  private static final long TIMEOUT_MILLIS = 100;
  private static final int MAX_INPUTS = 10_000;
  private static final int MAX_TEXT_LENGTH = 500;
  private static final Round NOTHING = new Round(List.of(), Map.of(), Map.of(), Duration.ZERO);

  private final String name;
  private final Apps apps;
  private final List<ReplicaId> members;
  private final Queue<Consumer<Strategy>> inputs = EvictingQueue.create(MAX_INPUTS);
  private final Map<ReplicaId, Observation> newest = new HashMap<>();
  private final Set<Commit> commits = new HashSet<>();
  private Optional<AppCaller<StrategyApp>> instance = Optional.empty();
  private CompletableFuture<Optional<Boolean>> learns = new CompletableFuture<>();
  private CompletableFuture<?> pendingCall = CompletableFuture.completedFuture(null);
  private Round latest = NOTHING;

  private record Ranking(PartitionId partition, Optional<ReplicaId> excluded) {}

  private record Commit(PartitionId partition, ReplicaId source, ReplicaId leader) {}

  /** The app's answers to everything that SEER may ask until the next decision. */
  private record Round(
      List<Decision> decisions,
      Map<Ranking, List<Candidate>> candidates,
      Map<Commit, Double> delays,
      Duration minSwitchStay) {}

  InstalledStrategy(String name, Apps apps, List<ReplicaId> members) {
    this.name = name;
    this.apps = apps;
    this.members = members;
  }

  /**
   * Switches to the instance that is running now, because the app may have been stopped, started or
   * upgraded.
   */
  private void refreshInstance() {
    Optional<AppCaller<StrategyApp>> now = apps.caller(name, StrategyApp.class);
    if (!now.equals(instance)) {
      instance = now;
      pendingCall = CompletableFuture.completedFuture(null);
      inputs.clear();
      List.copyOf(newest.values()).forEach(this::observe);
      now.ifPresent(app -> learns = app.call("a decision", Strategy::learns));
    }
  }

  @Override
  public List<Decision> decide(Situation situation) {
    refreshInstance();
    latest = NOTHING;
    if (instance.isEmpty()) {
      return stay(situation, "is not running");
    } else if (!pendingCall.isDone()) {
      return stay(situation, "is late");
    }
    List<Consumer<Strategy>> newInputs = List.copyOf(inputs);
    inputs.clear();
    Set<Commit> requestedDelays = Set.copyOf(commits);
    Optional<Round> answers = ask(app -> round(app, newInputs, requestedDelays, situation));
    if (answers.isEmpty()) {
      return stay(situation, pendingCall.isDone() ? "has failed" : "is late");
    }
    latest = answers.get();
    return latest.decisions;
  }

  @Override
  public Optional<Reassignment> reassign(Situation situation, Predicate<DatapathId> mayMove) {
    return latest == NOTHING
        ? Optional.empty()
        : ask(app -> app.reassign(situation, mayMove).map(move -> validated(move, situation)))
            .flatMap(move -> move);
  }

  @Override
  public Duration minSwitchStay() {
    return latest.minSwitchStay;
  }

  /** Runs code on the app's thread. The result is empty if the code fails or is late. */
  private <T> Optional<T> ask(Function<StrategyApp, T> code) {
    CompletableFuture<Optional<T>> call = instance.orElseThrow().call("a decision", code);
    pendingCall = call;
    return call.copy()
        .completeOnTimeout(Optional.empty(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  private List<Decision> stay(Situation situation, String problem) {
    String reason = "strategy %s %s. See 'vantage app list'".formatted(name, problem);
    return situation.decideEach((partition, state) -> new Decision.Stay(partition, reason));
  }

  /**
   * Calls the app and validates its answers. It runs on the app's thread, so an invalid answer
   * counts as a failure of the app.
   */
  private Round round(
      Strategy app,
      List<Consumer<Strategy>> newInputs,
      Set<Commit> requestedDelays,
      Situation situation) {
    newInputs.forEach(input -> input.accept(app));
    Map<PartitionId, Decision> decisions = new LinkedHashMap<>();
    for (Decision each : requireNonNull(app.decide(situation), "decide returned null")) {
      check(requireNonNull(each, "a decision is null"), situation);
      checkArgument(
          decisions.put(each.partition(), each) == null, "two decisions for %s", each.partition());
    }
    Map<Ranking, List<Candidate>> candidates = new HashMap<>();
    situation
        .partitions()
        .forEach((id, state) -> {
          for (Optional<ReplicaId> excluded :
              List.of(Optional.<ReplicaId>empty(), state.leader())) {
            candidates.put(
                new Ranking(id, excluded),
                app.candidates(id, excluded).stream()
                    .limit(members.size())
                    .map(this::validated)
                    .toList());
          }
        });
    Map<Commit, Double> delays = new HashMap<>();
    for (Commit each : requestedDelays) {
      delays.put(each, millis(app.commitDelay(each.partition, each.source, each.leader)));
    }
    return new Round(
        List.copyOf(decisions.values()),
        candidates,
        delays,
        requireNonNull(app.minSwitchStay(), "minSwitchStay returned null"));
  }

  private void check(Decision decision, Situation situation) {
    Set<PartitionId> partitions = situation.partitions().keySet();
    checkArgument(
        decision.partition() != null && partitions.contains(decision.partition()),
        "a decision for %s, which is not one of %s",
        decision.partition(),
        partitions);
    checkArgument(
        decision.reason() != null && decision.reason().length() <= MAX_TEXT_LENGTH,
        "a decision needs a reason of at most %s characters",
        MAX_TEXT_LENGTH);
    if (decision instanceof Decision.Move move) {
      requireMember(move.from());
      requireMember(move.to());
    } else if (decision instanceof Decision.Explore explore) {
      requireMember(explore.from());
      requireMember(explore.to());
    }
  }

  private void requireMember(ReplicaId replica) {
    checkArgument(
        replica != null && members.contains(replica),
        "replica %s is not one of the replicas %s",
        replica,
        members);
  }

  private static Reassignment validated(Reassignment move, Situation situation) {
    checkArgument(
        situation.partitions().containsKey(move.to()), "there is no partition %s", move.to());
    checkArgument(
        situation.partitions().values().stream()
            .anyMatch(each -> each.switches().contains(move.dpid())),
        "there is no switch %s",
        move.dpid());
    return new Reassignment(
        move.dpid(), move.to(), Ascii.truncate(move.reason(), MAX_TEXT_LENGTH, " ..."));
  }

  private Candidate validated(Candidate candidate) {
    requireMember(candidate.replica());
    return new Candidate(
        candidate.replica(),
        millis(candidate.score()),
        ImmutableMap.copyOf(candidate.parts()),
        Ascii.truncate(candidate.note(), MAX_TEXT_LENGTH, " ..."));
  }

  /**
   * Replaces an impossible time with NaN, because it would permanently distort SEER's error
   * statistics.
   */
  private static double millis(double time) {
    return time >= 0 && time <= Observation.MAX_MILLIS ? time : Double.NaN;
  }

  @Override
  public void observe(Observation observation) {
    newest.put(observation.replica(), observation);
    inputs.add(app -> app.observe(observation));
  }

  @Override
  public void report(ReplicaId source, CommitReport report) {
    inputs.add(app -> app.report(source, report));
  }

  @Override
  public void moved(PartitionId partition, ReplicaId to, double nowMillis, double pauseMillis) {
    inputs.add(app -> app.moved(partition, to, nowMillis, pauseMillis));
  }

  @Override
  public List<Candidate> candidates(PartitionId partition, Optional<ReplicaId> excluded) {
    return latest.candidates.getOrDefault(new Ranking(partition, excluded), List.of());
  }

  @Override
  public double commitDelay(PartitionId partition, ReplicaId source, ReplicaId leader) {
    Commit commit = new Commit(partition, source, leader);
    if (members.contains(leader)) {
      commits.add(commit);
    }
    return latest.delays.getOrDefault(commit, Double.NaN);
  }

  @Override
  public boolean learns() {
    refreshInstance();
    return learns.getNow(Optional.empty()).orElse(false);
  }
}
