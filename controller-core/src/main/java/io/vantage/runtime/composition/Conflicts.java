package io.vantage.runtime.composition;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import io.vantage.model.DatapathId;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.RuleText;
import io.vantage.network.Composition;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.network.StateMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that two apps forward the same packets differently. Each pair of apps is recorded once,
 * until one of them starts again. Thread-safe.
 */
public final class Conflicts {
  private static final Logger LOG = LoggerFactory.getLogger(Conflicts.class);

  /** The comparisons for one check of a switch. It begins with the newest rules. */
  private static final int MAX_COMPARISONS = 200_000;

  private final StateMap records;
  private final Set<String> beingRecorded = ConcurrentHashMap.newKeySet();

  /** A conflict, with a sentence that names both rules. */
  public record Conflict(String winner, String loser, String message) {
    public boolean involves(String app) {
      return winner.equals(app) || loser.equals(app);
    }
  }

  public Conflicts(Network network) {
    this.records = new StateMap(network, StateKey.CORE, "conflicts");
  }

  public List<Conflict> all() {
    return records.all().entrySet().stream()
        .map(each -> {
          String[] apps = each.getKey().split("\n", 2);
          return new Conflict(apps[0], apps[1], each.getValue().value());
        })
        .toList();
  }

  /** Forgets the conflicts of an app, because it may have changed. */
  public void forget(String app) {
    for (Conflict old : Iterables.filter(all(), conflict -> conflict.involves(app))) {
      var _ =
          records.compareAndSet(
              key(old.winner, old.loser), NetworkCommand.PutState.ANY_VERSION, Optional.empty());
    }
  }

  /**
   * Compares the rules of one switch.
   *
   * @param rules those that the {@link Composition} includes, the newest first
   */
  public void check(List<FlowRule> rules) {
    // The built-in apps with the lowest priorities are meant to get only what nobody else forwards.
    Map<String, List<FlowRule>> byOwner =
        rules.stream()
            .filter(rule -> Composition.forwards(rule) && !AppStage.yields(rule.table()))
            .filter(rule ->
                AppStage.isOwn(rule.table()) || rule.priority() > TableLayout.FORWARDING_PRIORITY)
            .collect(Collectors.groupingBy(FlowRule::owner));
    byOwner.forEach((winner, winning) ->
        byOwner.forEach((loser, losing) -> {
          if (!winner.equals(loser) && !isKnown(winner, loser)) {
            compare(winning, losing);
          }
        }));
  }

  private void compare(List<FlowRule> winning, List<FlowRule> losing) {
    for (FlowRule one : Iterables.limit(winning, Math.max(1, MAX_COMPARISONS / losing.size()))) {
      for (FlowRule other : losing) {
        if (winsOver(one, other)
            && one.match().overlaps(other.match())
            && !(one.actions().equals(other.actions())
                && one.gotoTable().equals(other.gotoTable()))) {
          report(
              one.dpid(),
              one.owner(),
              "rule '" + RuleText.text(one) + "'",
              other.owner(),
              "rule '" + RuleText.text(other) + "'");
          return;
        }
      }
    }
  }

  private static boolean winsOver(FlowRule one, FlowRule other) {
    return AppStage.isOwn(one.table())
        && one.table() != other.table()
        && (!AppStage.isOwn(other.table()) || one.owner().compareTo(other.owner()) < 0);
  }

  /**
   * Records a conflict, unless it is known.
   *
   * @param winning says what wins, for example "rule 'ip actions=output:2'"
   */
  public void report(DatapathId dpid, String winner, String winning, String loser, String losing) {
    String key = key(winner, loser);
    if (!isKnown(winner, loser) && beingRecorded.add(key)) {
      String message =
          "%s and %s forward some packets differently on switch %s. The %s of %1$s wins over the %s of %2$s. Apps win in alphabetical order, and over intents and table 5"
              .formatted(winner, loser, dpid, winning, losing);
      var _ =
          records
              .compareAndSet(
                  key,
                  NetworkCommand.PutState.ABSENT,
                  Optional.of(Ascii.truncate(message, 2000, " ...")))
              .whenComplete((isNew, error) -> {
                beingRecorded.remove(key);
                if (error == null && isNew) {
                  LOG.warn("{}", message);
                }
              });
    }
  }

  public boolean isKnown(String winner, String loser) {
    return records.get(key(winner, loser)).isPresent();
  }

  private static String key(String winner, String loser) {
    return winner + "\n" + loser;
  }
}
