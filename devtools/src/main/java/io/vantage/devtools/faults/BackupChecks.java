package io.vantage.devtools.faults;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.northbound.DesiredRules;
import io.vantage.server.api.ApiException;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.backup.Backups;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Takes and restores backups while faults are injected, and checks the results.
 *
 * <p>While the clients are running, a restore changes only the data of a separate owner, so that
 * the checks of the clients' updates remain valid. After the faults, a complete backup is restored.
 */
final class BackupChecks {
  /** The owner of the rules and entries that a restore under load changes. */
  private static final String OWNER = "restored";

  private static final int MAX_ITEMS = 12;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final World world;
  private final SwitchRing ring;
  private final InvariantChecker checker;
  private final ApiClients clients;
  private final RunHistory history;
  private Optional<BackupFile> firstTaken = Optional.empty();
  private Optional<BackupFile> lastRestored = Optional.empty();
  private int restoresBegun;
  private int restoresDone;

  BackupChecks(World world, SwitchRing ring, InvariantChecker checker, ApiClients clients) {
    this.ring = ring;
    this.world = world;
    this.checker = checker;
    this.clients = clients;
    this.history = world.history;
  }

  /**
   * Takes a backup, and checks that it contains each switch once and every update that was
   * acknowledged before.
   */
  void backUp(SimulatedReplica replica) {
    Map<StateKey, Long> counts = Map.copyOf(checker.acknowledged());
    Function<Set<FlowKey>, List<String>> lostRules = clients.lostRuleFinder();
    call(
        replica,
        "backup",
        () -> {
          BackupFile file = BackupFile.of(replica.controller().backups().backup(false).toBytes());
          DesiredState state = file.state();
          List<String> wrong = new ArrayList<>();
          List<DatapathId> switches = state.switches().stream().map(it -> it.sw().id()).toList();
          if (!switches.equals(ring.switches.stream().map(it -> it.id()).toList())) {
            wrong.add("has the switches " + switches);
          }
          Set<FlowKey> rules = state.flows().stream().map(FlowRule::key).collect(toSet());
          if (rules.size() < state.flows().size()) {
            wrong.add("has a rule twice");
          }
          lostRules.apply(rules).forEach(lost -> wrong.add("lacks " + lost));
          counts.forEach((key, value) -> {
            if (ApiClients.number(state.entries().getOrDefault(key, "0 ")) < value) {
              wrong.add("lacks " + key + " = " + value);
            }
          });
          wrong.forEach(what -> history.violation("the backup of " + replica.id() + " " + what));
          firstTaken = firstTaken.or(() -> Optional.of(file));
        });
  }

  /**
   * Restores a generated backup.
   *
   * @param variant selects the contents. Different variants have some rules and entries in common.
   */
  void restore(SimulatedReplica replica, int variant) {
    BackupFile file = syntheticBackup(variant);
    lastRestored = Optional.of(file);
    int number = ++restoresBegun;
    boolean noEarlierRestorePending =
        restoresDone == number - 1; // a failed restore may still take effect
    call(
        replica,
        "restore",
        () -> {
          backupsOfOwnerOnly(replica).restore(file, false, () -> {});
          restoresDone++;
          if (noEarlierRestorePending && restoresBegun == number) {
            compare(replica, file, OWNER);
          }
        });
  }

  private BackupFile syntheticBackup(int variant) {
    List<FlowRule> rules = new ArrayList<>();
    Map<StateKey, String> entries = new TreeMap<>();
    for (int i = variant % 5; i < MAX_ITEMS; i += 1 + variant % 2) {
      DatapathId dpid = ring.switches.get(i % ring.switches.size()).id();
      Match match = Match.of(Field.ETH_DST.is(new MacAddress(i + 1)));
      rules.add(
          FlowRule.on(dpid)
              .table(0)
              .priority(900)
              .match(match)
              .cookie(variant % 3)
              .owner(OWNER)
              .build());
      entries.put(new StateKey(OWNER, StateKey.ofMap("m"), "k" + i), "v" + variant % 3);
    }
    DesiredState state =
        new DesiredState(
            List.of(), List.of(), List.of(), rules, entries, Map.of(OWNER, "v" + variant));
    return BackupFile.of(new BackupFile(Instant.EPOCH, state, List.of()).toBytes());
  }

  private static Backups backupsOfOwnerOnly(SimulatedReplica replica) {
    return restrict(replica.controller().backups(), List.of(OWNER), key -> !key.equals(OWNER));
  }

  private static Backups restrict(
      Backups all, List<String> owners, Predicate<String> isIgnoredKey) {
    return new Backups(
        all.cluster(),
        all.network(),
        all.view(),
        all.apps(),
        all.assignment(),
        owner -> !owners.contains(owner),
        isIgnoredKey);
  }

  /**
   * Repeats the last restore, which a fault may have interrupted, and then restores the first
   * backup. Call this after the faults.
   *
   * @return whether anything was restored
   */
  boolean restoreAfterFaults() {
    SimulatedReplica replica = world.cluster.running().iterator().next();
    lastRestored.ifPresent(
        file -> mustRestore(replica, backupsOfOwnerOnly(replica), file, List.of(OWNER)));
    checker.allowCountersToDecrease();
    firstTaken.ifPresent(file ->
        mustRestore(
            replica, replica.controller().backups(), file, List.of(OWNER, InvariantChecker.APP)));
    return lastRestored.isPresent() || firstTaken.isPresent();
  }

  private void mustRestore(
      SimulatedReplica replica, Backups backups, BackupFile file, List<String> owners) {
    AtomicBoolean done = new AtomicBoolean();
    call(
        replica,
        "last restore",
        () -> {
          backups.restore(file, false, () -> {});
          owners.forEach(owner -> compare(replica, file, owner));
          // The built-in apps at once adapt their rules to the present hosts and links again.
          restrict(backups, owners, backups.isInternalKey())
              .restore(file, true, () -> {})
              .changes(MAX_ITEMS)
              .forEach(
                  change -> history.violation("a second restore would make the change " + change));
          done.set(true);
        });
    long end = world.simulation.now() + TIMEOUT.toNanos();
    while (!done.get() && world.simulation.now() < end) {
      world.simulation.sleep(POLL_INTERVAL);
    }
    if (!done.get()) {
      history.violation("a restore at " + replica.id() + " fails without faults");
    }
  }

  /**
   * Compares a replica with a backup. It reads the view as an app does, so that it does not depend
   * on the backup code.
   */
  private void compare(SimulatedReplica replica, BackupFile file, String owner) {
    NetworkView view = replica.controller().network().view();
    Set<Object> inView = new HashSet<>();
    ring.switches.forEach(
        sw -> inView.addAll(DesiredRules.requestedBy(view, sw.id(), owner).rules()));
    Stream.of("m", ApiClients.MAP)
        .flatMap(map -> view.states(owner, StateKey.ofMap(map)).values().stream())
        .forEach(entry -> inView.add(Map.entry(entry.key(), entry.value())));
    inView.add(view.configuration().getOrDefault(owner, ""));
    Set<Object> saved = new HashSet<>();
    file.state().flows().stream().filter(rule -> rule.owner().equals(owner)).forEach(saved::add);
    saved.addAll(
        Maps.filterKeys(file.state().entries(), key -> key.app().equals(owner)).entrySet());
    saved.add(file.state().configuration().getOrDefault(owner, ""));
    if (!inView.equals(saved)) {
      history.violation(
          "after a restore, "
              + replica.id()
              + " differs from the backup in "
              + Sets.symmetricDifference(inView, saved));
    }
  }

  /** Runs a request on a new thread, because it blocks. */
  private void call(SimulatedReplica replica, String what, Runnable request) {
    Runnable task =
        () -> {
          try {
            request.run();
            history.add("the " + what + " at " + replica.id() + " is done");
          } catch (ApiException e) {
            history.add("the " + what + " at " + replica.id() + " fails: " + e.getMessage());
          } catch (RuntimeException e) {
            history.violation("the " + what + " at " + replica.id() + " ends with " + e);
          }
        };
    replica.call(0, controller -> Async.daemon("http", task).start());
  }
}
