package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.layout.AppStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AppTablesTest {
  private final TestNetwork network = TestNetwork.withPartitions(1);

  @AfterEach
  void close() {
    network.close();
  }

  private int claim(String app) {
    return AppTables.claim(network.network(), app, /* yields= */ false, other -> false).join();
  }

  /** These claims are decades old. */
  private void claimAll() {
    for (int table = AppStage.FIRST_OWN; table < AppStage.FIRST_YIELDING; table++) {
      network.apply(new NetworkCommand.ClaimTable(table, Optional.empty(), table + " app" + table));
    }
  }

  @Test
  void shouldNotGiveAwayTheOldTableOfAnAppThatIsAboutToUseItAgain() {
    claimAll();

    int oldest = claim("app" + AppStage.FIRST_OWN);

    assertThat(claim("newcomer")).isNotEqualTo(oldest);
  }

  @Test
  void shouldNotGiveAwayTheLastTableWhileTheRulesOfItsNewAppAreOnTheirWay() {
    claimAll();
    Set<String> running =
        new CopyOnWriteArraySet<>(AppTables.all(network.network().view()).values());
    running.remove("app" + AppStage.FIRST_OWN);
    int last =
        AppTables.claim(network.network(), "first", /* yields= */ false, running::contains).join();

    CompletableFuture<Integer> second =
        AppTables.claim(network.network(), "second", /* yields= */ false, running::contains);
    running.add("first");

    assertThatThrownBy(second::join).hasMessageContaining("no flow table is free for second");
    assertThat(AppTables.of(network.network().view(), "first")).contains(last);
  }

  @Test
  void shouldGiveAnAppOneTableIfTwoOfItsClaimsChooseDifferentOnes() {
    claimAll();
    List<Integer> faster = new ArrayList<>();
    Predicate<String> overtakenWhileChoosing =
        _ -> faster.isEmpty() && faster.add(claim("newcomer"));

    int slower =
        AppTables.claim(network.network(), "newcomer", /* yields= */ false, overtakenWhileChoosing)
            .join();

    assertThat(faster).containsExactly(slower);
    assertThat(AppTables.all(network.network().view()).values()).containsOnlyOnce("newcomer");
  }
}
