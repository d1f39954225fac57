package io.vantage.network;

import com.google.common.collect.Maps;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.RuleText;
import io.vantage.network.topology.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives each app of a user a flow table, whose number is the same on all switches, and puts the
 * app's rules there. An app keeps its table when it stops, until another app needs it.
 */
public final class AppTables {
  /** The configuration has this prefix and a table as a key, and a {@link Claim} as its value. */
  public static final String KEY_PREFIX = "app.table.";

  /**
   * An empty table stays with its app for this long after a claim, because rules may be on their
   * way.
   */
  private static final long GRACE_MILLIS = 4_000;

  private static final long RENEWAL_MILLIS = 500;
  private static final long RETRY_MILLIS = 200;

  /**
   * Says who has a table.
   *
   * @param millis the time of the claim, since 1970
   */
  private record Claim(long millis, String app) {
    static Claim now(String app) {
      return new Claim(System.currentTimeMillis(), app);
    }

    /** The clock of the replica that has made the claim may be ahead. */
    long ageMillis() {
      return Math.abs(System.currentTimeMillis() - millis);
    }

    static Claim parse(String text) {
      int space = text.indexOf(' ');
      return new Claim(Long.parseLong(text.substring(0, space)), text.substring(space + 1));
    }

    String text() {
      return millis + " " + app;
    }
  }

  private AppTables() {}

  private static SortedMap<Integer, Claim> claims(NetworkView view) {
    return claims(view.configuration());
  }

  private static SortedMap<Integer, Claim> claims(Map<String, String> configuration) {
    SortedMap<Integer, Claim> claims = new TreeMap<>();
    numbers()
        .filter(table -> configuration.containsKey(KEY_PREFIX + table))
        .forEach(table -> claims.put(table, Claim.parse(configuration.get(KEY_PREFIX + table))));
    return claims;
  }

  /** Returns the app of each table that has been given out. */
  public static SortedMap<Integer, String> all(NetworkView view) {
    return Maps.transformValues(claims(view), Claim::app);
  }

  /**
   * Returns whether a claim may take effect. An app with two tables would have its rules spread
   * over both, and their priorities would no longer count.
   */
  public static boolean admits(
      Map<String, String> configuration, NetworkCommand.ClaimTable wanted) {
    SortedMap<Integer, Claim> claims = claims(configuration);
    String app = Claim.parse(wanted.claim()).app;
    return Optional.ofNullable(claims.remove(wanted.table()))
            .map(Claim::text)
            .equals(wanted.expected())
        && claims.values().stream().noneMatch(other -> other.app.equals(app));
  }

  private static IntStream numbers() {
    return IntStream.range(AppStage.FIRST_OWN, AppStage.FIRST_OWN + AppStage.MAX_APPS);
  }

  public static Optional<Integer> of(NetworkView view, String app) {
    return Maps.filterValues(all(view), app::equals).keySet().stream().findFirst();
  }

  /**
   * Returns an app's table, and gives it one if necessary. The future fails with a {@link
   * CommandRejectedException} if all tables are in use.
   *
   * @param yields see {@link AppStage#yields}
   * @param runs tests whether another app runs
   */
  public static CompletableFuture<Integer> claim(
      Network network, String app, boolean yields, Predicate<String> runs) {
    return renewal(network.view(), app).isEmpty()
        ? take(network, app, yields, runs)
        : network
            .change(() -> renewal(network.view(), app).orElseGet(NetworkCommand.LogBarrier::new))
            .thenCompose(done -> take(network, app, yields, runs));
  }

  /**
   * When tables get scarce, an empty one with an old claim may go to another app at any moment. So
   * its app renews the claim before it adds rules.
   */
  private static Optional<NetworkCommand> renewal(NetworkView view, String app) {
    SortedMap<Integer, Claim> claims = claims(view);
    return claims.entrySet().stream()
        .filter(own -> claims.size() > AppStage.MAX_APPS / 2 && own.getValue().app.equals(app))
        .filter(own -> own.getValue().ageMillis() > RENEWAL_MILLIS)
        .filter(own ->
            rulesIn(view, own.getKey())
                .allMatch(entry -> entry.state() == FlowState.PENDING_REMOVE))
        .findFirst()
        .map(own ->
            new NetworkCommand.ReplaceConfiguration(
                KEY_PREFIX + own.getKey(),
                own.getValue().text(),
                Optional.of(Claim.now(app).text())));
  }

  private static CompletableFuture<Integer> take(
      Network network, String app, boolean yields, Predicate<String> runs) {
    return of(network.view(), app)
        .filter(table -> AppStage.yields(table) == yields)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            network
                .change(() -> claimCommand(network.view(), app, yields, runs))
                .thenCompose(done -> pauseUnless(of(network.view(), app).isPresent()))
                .thenCompose(done -> take(network, app, yields, runs)));
  }

  private static CompletableFuture<Void> pauseUnless(boolean isDone) {
    return isDone
        ? CompletableFuture.completedFuture(null)
        : new CompletableFuture<Void>()
            .completeOnTimeout(null, RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Another claim may be faster. The command is then refused, and built again. */
  private static NetworkCommand claimCommand(
      NetworkView view, String app, boolean yields, Predicate<String> runs) {
    Optional<Integer> own = of(view, app);
    if (own.isPresent() && AppStage.yields(own.get()) == yields) {
      return new NetworkCommand.LogBarrier();
    } else if (own.isPresent() && hasRules(view, own.get())) {
      throw new CommandRejectedException(
          "app %s has rules that differ in whether they yield to others. Stop it, and start it again"
              .formatted(app));
    } else if (own.isPresent()) {
      return new NetworkCommand.RemoveConfiguration(KEY_PREFIX + own.get());
    }
    SortedMap<Integer, Claim> claims = claims(view);
    List<Integer> fitting =
        numbers().filter(table -> AppStage.yields(table) == yields).boxed().toList();
    String claim = Claim.now(app).text();
    Optional<Integer> free =
        fitting.stream()
            .filter(table -> !claims.containsKey(table) && !hasRules(view, table))
            .findFirst();
    if (free.isPresent()) {
      return new NetworkCommand.ClaimTable(free.get(), Optional.empty(), claim);
    }
    Map<Integer, Claim> rivals = Maps.filterKeys(claims, fitting::contains);
    return rivals.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Claim::millis)))
        .filter(old -> !runs.test(old.getValue().app) && !hasRules(view, old.getKey()))
        .findFirst()
        .<NetworkCommand>map(old ->
            old.getValue().ageMillis() < GRACE_MILLIS
                ? new NetworkCommand.LogBarrier()
                : new NetworkCommand.ClaimTable(
                    old.getKey(), Optional.of(old.getValue().text()), claim))
        .orElseThrow(() ->
            new CommandRejectedException(
                "no flow table is free for %s, because %d apps run or have rules. Stop one of them, or remove its rules: %s"
                    .formatted(
                        app,
                        fitting.size(),
                        String.join(", ", Maps.transformValues(rivals, Claim::app).values()))));
  }

  /** Returns whether any switch has a stored rule in a table, apart from its table-miss rule. */
  private static boolean hasRules(NetworkView view, int table) {
    return rulesIn(view, table).findAny().isPresent();
  }

  private static Stream<FlowEntry> rulesIn(NetworkView view, int table) {
    return view.assignments().keySet().stream()
        .flatMap(dpid -> view.rules(dpid).inTable(table).stream())
        .filter(entry -> !entry.rule().isTableMiss());
  }

  /** Returns whether an app means its own table by this number. */
  public static boolean meansOwn(int table) {
    return table == Stage.FORWARDING.ordinal() || AppStage.isOwn(table);
  }

  /**
   * Returns the key under which an app's rule is stored.
   *
   * @param own the app's table
   */
  public static FlowKey place(FlowKey key, int own, Topology topology) {
    SwitchInfo sw = topology.switches().get(key.dpid());
    return sw == null || !meansOwn(key.table())
        ? key
        : new FlowKey(
            key.dpid(),
            sw.hasAppTables() ? own : sw.table(Stage.FORWARDING),
            key.priority(),
            key.match());
  }

  /**
   * Returns an app's rule as it is stored.
   *
   * @param own the app's table
   * @throws CommandRejectedException if the rule cannot work there
   */
  public static FlowRule place(FlowRule rule, int own, Topology topology) {
    int table = place(rule.key(), own, topology).table();
    if (!AppStage.isOwn(table)) {
      refuseIf(
          AppStage.combines(table), rule, "names a table that Vantage needs to combine the apps");
      refuseIf(
          TableLayout.isKeptForPolicies(table),
          rule,
          "names a table that the policies need. Use the tables from 60 to 245");
      return resolveAllow(rule.toBuilder().table(table).build(), topology);
    }
    int next = rule.gotoTable().orElse(FlowRule.ALLOW);
    boolean allows = rule.allows() || next == Stage.SOURCES.ordinal();
    refuseIf(
        rule.isTableMiss(),
        rule,
        "would replace Vantage's table-miss rule. Give a rule for all packets priority 1");
    refuseIf(
        !allows
            && next != FlowRule.ALLOW
            && (next < AppStage.FIRST_OF_PIPELINES || AppStage.combines(next)),
        rule,
        "goes to a table that is not free. Use the tables from 60 to 245 for a pipeline of your own");
    for (Field register : ReservedMetadata.REGISTERS) {
      refuseIf(
          rule.match().get(register).isPresent(),
          rule,
          "matches a register that Vantage reserves. Use one of reg0 to reg7");
    }
    return (allows ? rule.toBuilder().allow() : rule.toBuilder()).table(table).build();
  }

  /**
   * Lets a rule outside the tables of apps allow its packets by going to the next stage.
   *
   * @throws CommandRejectedException if there is none
   */
  public static FlowRule resolveAllow(FlowRule rule, Topology topology) {
    SwitchInfo sw = topology.switches().get(rule.dpid());
    if (!rule.allows() || sw == null) {
      return rule;
    }
    refuseIf(
        !sw.hasAllTables(),
        rule,
        "cannot let its packets go on, because Vantage can use only one table of switch "
            + rule.dpid()
            + ". Give the rule an output, or use OpenFlow 1.3");
    refuseIf(
        rule.table() > Stage.FORWARDING.ordinal(),
        rule,
        "cannot allow its packets in this table. End it with resubmit(,6) instead");
    return rule.toBuilder().gotoTable(rule.table() + 1).build();
  }

  private static void refuseIf(boolean condition, FlowRule rule, String problem) {
    if (condition) {
      throw new CommandRejectedException("'" + RuleText.text(rule) + "' " + problem);
    }
  }
}
