package io.vantage.network;

import com.google.common.collect.Maps;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.network.AppTables.Claim;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gives the {@link AppTables} out. An app keeps its table when it stops, until another app needs
 * it. Thread-safe.
 *
 * @param runs tests whether an app runs
 * @param timer runs a task after a delay
 */
public record TableClaims(
    Network network,
    Predicate<String> runs,
    InstantSource clock,
    BiConsumer<Duration, Runnable> timer) {
  /**
   * An empty table stays with its app for this long after a claim, because rules may be on their
   * way.
   */
  private static final long GRACE_MILLIS = 4_000;

  private static final long RENEWAL_MILLIS = 500;
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /**
   * Returns an app's table, and gives it one if necessary. The future fails with a {@link
   * CommandRejectedException} if all tables are in use.
   *
   * @param yields see {@link AppStage#yields}
   */
  public CompletableFuture<Integer> claim(String app, boolean yields) {
    return renewal(network.view(), app).isEmpty()
        ? take(app, yields)
        : network
            .change(() -> renewal(network.view(), app).orElseGet(NetworkCommand.LogBarrier::new))
            .thenCompose(done -> take(app, yields));
  }

  /**
   * When tables get scarce, an empty one with an old claim may go to another app at any moment. So
   * its app renews the claim before it adds rules.
   */
  private Optional<NetworkCommand> renewal(NetworkView view, String app) {
    SortedMap<Integer, Claim> claims = AppTables.claims(view);
    return claims.entrySet().stream()
        .filter(own -> claims.size() > AppStage.MAX_APPS / 2 && own.getValue().app().equals(app))
        .filter(own -> ageMillis(own.getValue()) > RENEWAL_MILLIS)
        .filter(own ->
            rulesIn(view, own.getKey())
                .allMatch(entry -> entry.state() == FlowState.PENDING_REMOVE))
        .findFirst()
        .map(own ->
            new NetworkCommand.ReplaceConfiguration(
                AppTables.KEY_PREFIX + own.getKey(),
                own.getValue().text(),
                Optional.of(newClaim(app))));
  }

  private CompletableFuture<Integer> take(String app, boolean yields) {
    return AppTables.of(network.view(), app)
        .filter(table -> AppStage.yields(table) == yields)
        .map(CompletableFuture::completedFuture)
        .orElseGet(() ->
            network
                .change(() -> claimCommand(network.view(), app, yields))
                .thenCompose(done -> pauseUnless(AppTables.of(network.view(), app).isPresent()))
                .thenCompose(done -> take(app, yields)));
  }

  private CompletableFuture<Void> pauseUnless(boolean isDone) {
    return isDone
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(() -> {}, task -> timer.accept(RETRY_DELAY, task));
  }

  private String newClaim(String app) {
    return new Claim(clock.millis(), app).text();
  }

  /** The clock of the replica that has made the claim may be ahead. */
  private long ageMillis(Claim claim) {
    return Math.abs(clock.millis() - claim.millis());
  }

  /** Another claim may be faster. The command is then refused, and built again. */
  private NetworkCommand claimCommand(NetworkView view, String app, boolean yields) {
    SortedMap<Integer, Claim> claims = AppTables.claims(view);
    Optional<Integer> own =
        Maps.filterValues(claims, each -> each.app().equals(app)).keySet().stream().findFirst();
    if (own.isPresent() && AppStage.yields(own.get()) == yields) {
      return new NetworkCommand.LogBarrier();
    } else if (own.isPresent() && hasRules(view, own.get())) {
      throw new CommandRejectedException(
          "app %s has rules that differ in whether they yield to others. Stop it, and start it again"
              .formatted(app));
    } else if (own.isPresent()) {
      return new NetworkCommand.ReplaceConfiguration(
          AppTables.KEY_PREFIX + own.get(), claims.get(own.get()).text(), Optional.empty());
    }
    List<Integer> fitting =
        AppTables.numbers().filter(table -> AppStage.yields(table) == yields).boxed().toList();
    String claim = newClaim(app);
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
        .filter(old -> !runs.test(old.getValue().app()) && !hasRules(view, old.getKey()))
        .findFirst()
        .<NetworkCommand>map(old ->
            ageMillis(old.getValue()) < GRACE_MILLIS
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
}
