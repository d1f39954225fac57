package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.MacAddress;
import io.vantage.model.Meter;
import io.vantage.model.PortNumbers;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Users of the API at every replica. Each increments an entry of its own, and sets rules, groups
 * and meters.
 */
final class ApiClients {
  static final String MAP = "count";

  private static final double MEAN_PAUSE_NANOS = 30e6;
  private static final Duration VISIBLE = Duration.ofSeconds(10);

  /** Rules that all callers change. */
  private static final int SHARED_RULES = 40;

  /** The first of their numbers stand for a group and a meter on each switch. */
  private static final int RESOURCES = 8;

  /** The next ones use that group, which may be missing. */
  private static final int USERS_OF_GROUPS = 4;

  /** Makes logs grow, so that they are compacted every few seconds. */
  private static final String FILLER = " " + ".".repeat(1000);

  private final World world;
  private final InvariantChecker witness;
  private final SplittableRandom random;
  private final Map<StateKey, Long> asked = new HashMap<>();

  /** Number of changes so far of the rules that only one caller changes. */
  private final Map<FlowKey, Integer> changes = new HashMap<>();

  /** Whether such a rule must exist, if its last change was acknowledged. */
  private final Map<FlowKey, Boolean> wanted = new HashMap<>();

  private int answered;
  private int failed;

  /** Changes after the faults that were not answered, or cannot be read. */
  private int open;

  ApiClients(World world, InvariantChecker witness) {
    this.world = world;
    this.witness = witness;
    this.random = world.simulation.random("callers");
  }

  int answered() {
    return answered;
  }

  int failed() {
    return failed;
  }

  /** Sends requests to a replica, while it is running, until the given time. */
  void callAt(ReplicaId id, long untilNanos) {
    double pause = -Math.log(1 - random.nextDouble()) * MEAN_PAUSE_NANOS;
    long next = world.simulation.now() + (long) pause;
    if (next < untilNanos) {
      world.simulation.at(
          next,
          () -> {
            world.cluster.replica(id).filter(SimulatedReplica::isReady).ifPresent(this::call);
            callAt(id, untilNanos);
          });
    }
  }

  private void call(SimulatedReplica replica) {
    witness.ready(replica);
    int caller = random.nextInt(SimulatedReplica.CALLERS);
    boolean counts = random.nextInt(3) > 0;
    int rule =
        random.nextBoolean()
            ? random.nextInt(SHARED_RULES)
            : SHARED_RULES + SimulatedReplica.CALLERS * replica.process() + caller;
    boolean add = random.nextInt(3) > 0;
    replica.call(
        caller,
        api -> {
          if (counts) {
            count(replica, caller);
          } else if (rule < RESOURCES) {
            changeResource(replica, rule, add, caller);
          } else {
            change(replica, rule, add);
          }
        });
  }

  /**
   * Makes all callers at a replica change something, which covers every partition: nothing may
   * fail.
   */
  void callAll(SimulatedReplica replica) {
    for (int i = 0; i < SimulatedReplica.CALLERS; i++) {
      int caller = i;
      open++;
      replica.call(
          caller,
          api ->
              count(replica, caller)
                  .whenComplete(
                      (read, error) -> {
                        open--;
                        if (error != null) {
                          witness.violation(
                              "caller %d of %s cannot change state: %s"
                                  .formatted(caller, replica.id(), error));
                        }
                      }));
    }
  }

  /** Increments the caller's entry; completes when the change can be read at some replica. */
  private CompletableFuture<Void> count(SimulatedReplica replica, int caller) {
    Network network = replica.controller().network();
    String name = replica.id() + "-" + replica.process() + "-" + caller;
    StateKey key = new StateKey(InvariantChecker.APP, StateKey.ofMap(MAP), name);
    PartitionId partition = network.view().partitionOf(key);
    long value = asked.merge(key, 1L, Long::sum);
    witness.asked(key, value);
    return network
        .submit(
            new NetworkCommand.PutState(
                partition, key, value + FILLER, NetworkCommand.PutState.ANY_VERSION))
        .whenComplete(
            (receipt, error) -> {
              if (error != null) {
                failed++;
              } else {
                answered++;
                witness.acknowledged(key, value);
              }
            })
        .thenCompose(receipt -> read(key, value, receipt));
  }

  /**
   * Checks a promise of docs/guarantees.md: a read that names a change shows it, on any replica.
   */
  private CompletableFuture<Void> read(StateKey key, long value, Receipt receipt) {
    List<SimulatedReplica> ready =
        world.cluster.running().stream().filter(SimulatedReplica::isReady).toList();
    if (ready.isEmpty()) {
      return CompletableFuture.failedFuture(new IllegalStateException("no replica is ready"));
    }
    SimulatedReplica replica = ready.get((int) (value % ready.size()));
    Network network = replica.controller().network();
    return network
        .await(receipt, VISIBLE)
        .thenRun(
            () -> {
              long seen = value(network.view(), key);
              if (seen < value) {
                witness.violation(
                    replica.id() + " shows " + key + " = " + seen + " instead of " + value);
              }
            });
  }

  /** Checks that all changes since the end of the faults were answered, and can be read. */
  void checkAnswers() {
    if (open > 0) {
      witness.violation(open + " changes were not answered, or cannot be read");
    }
  }

  static long value(NetworkView view, StateKey key) {
    return view.state(key).map(ApiClients::number).orElse(0L);
  }

  static long number(StateEntry entry) {
    return number(entry.value());
  }

  static long number(String value) {
    return Long.parseLong(value.substring(0, value.indexOf(' ')));
  }

  private void changeResource(SimulatedReplica replica, int number, boolean add, int variant) {
    DatapathId dpid = world.switches.get(number % world.switches.size()).id();
    String owner = InvariantChecker.APP;
    List<Action> output = List.of(new Action.Output(1 + variant % 2));
    List<Group.Bucket> buckets = List.of(new Group.Bucket(0, PortNumbers.ANY, output));
    Group group = new Group(dpid, 1, Group.Type.ALL, buckets, owner);
    Meter meter = new Meter(dpid, 1, Meter.Unit.KBPS, 1000 + variant, 0, owner);
    NetworkCommand command =
        number < RESOURCES / 2
            ? add ? new NetworkCommand.PutGroup(group) : new NetworkCommand.RemoveGroup(dpid, 1)
            : add ? new NetworkCommand.PutMeter(meter) : new NetworkCommand.RemoveMeter(dpid, 1);
    var unused = replica.controller().network().submit(command);
  }

  private void change(SimulatedReplica replica, int number, boolean add) {
    DatapathId dpid = world.switches.get(number % world.switches.size()).id();
    FlowRule rule =
        FlowRule.on(dpid)
            .priority(1000)
            .match(Field.ETH_DST.is(new MacAddress(number + 1)))
            .actions(
                number < RESOURCES + USERS_OF_GROUPS ? new Action.ToGroup(1) : new Action.Output(1))
            .owner(InvariantChecker.APP)
            .build();
    NetworkCommand command =
        add
            ? new NetworkCommand.AddFlows(dpid, List.of(rule))
            : new NetworkCommand.RemoveFlows(dpid, List.of(rule.key()));
    int change = changes.merge(rule.key(), 1, Integer::sum);
    wanted.remove(rule.key());
    CompletableFuture<?> answer = replica.controller().network().submit(command);
    answer.whenComplete(
        (receipt, error) -> {
          if (error != null) {
            failed++;
            return;
          }
          answered++;
          if (number >= SHARED_RULES && changes.get(rule.key()) == change) {
            wanted.put(rule.key(), add);
          }
        });
  }

  /**
   * Returns a function that finds, in a set of rules, which of the changes acknowledged so far are
   * missing. It ignores rules that have been changed again by then.
   */
  Function<Set<FlowKey>, List<String>> settledRules() {
    Map<FlowKey, Boolean> settled = Map.copyOf(wanted);
    Map<FlowKey, Integer> before = Map.copyOf(changes);
    return rules ->
        settled.keySet().stream()
            .filter(rule -> before.get(rule).equals(changes.get(rule)))
            .filter(rule -> rules.contains(rule) != settled.get(rule))
            .map(rule -> "the last change of " + rule)
            .toList();
  }

  /** Returns acknowledged updates that are missing at the end. */
  List<String> lost(NetworkView view) {
    List<String> lost = new ArrayList<>();
    witness
        .acknowledged()
        .forEach(
            (key, value) -> {
              long seen = value(view, key);
              if (seen < value || seen > asked.get(key)) {
                lost.add(
                    key + " = " + seen + ", acknowledged " + value + ", asked " + asked.get(key));
              }
            });
    wanted.forEach(
        (rule, there) -> {
          if (view.flow(rule).isPresent() != there) {
            lost.add("the last change of " + rule + ", which must " + (there ? "" : "not ") + "be");
          }
        });
    return lost;
  }
}
