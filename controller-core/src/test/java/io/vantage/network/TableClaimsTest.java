package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.layout.AppStage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TableClaimsTest {
  private final TestNetwork network = TestNetwork.withPartitions(1);
  private final BlockingQueue<Runnable> retries = new LinkedBlockingQueue<>();
  private volatile Instant now = Instant.EPOCH;

  @BeforeEach
  void claimAllTables() {
    for (int table = AppStage.FIRST_OWN; table < AppStage.FIRST_YIELDING; table++) {
      claim("app" + table);
      now = now.plusSeconds(10);
    }
  }

  @AfterEach
  void close() {
    network.close();
  }

  private CompletableFuture<Integer> claim(String app, Predicate<String> runs) {
    return new TableClaims(network.network(), runs, () -> now, (_, task) -> retries.add(task))
        .claim(app, /* yields= */ false);
  }

  private int claim(String app) {
    return claim(app, _ -> false).join();
  }

  @Test
  void shouldNotGiveAwayTheOldTableOfAnAppThatIsAboutToUseItAgain() {
    int oldest = claim("app" + AppStage.FIRST_OWN);

    assertThat(claim("newcomer")).isNotEqualTo(oldest);
  }

  @Test
  void shouldNotGiveAwayTheLastTableWhileTheRulesOfItsNewAppAreOnTheirWay()
      throws InterruptedException {
    Set<String> running =
        new CopyOnWriteArraySet<>(AppTables.all(network.network().view()).values());
    running.remove("app" + AppStage.FIRST_OWN);
    int last = claim("first", running::contains).join();

    CompletableFuture<Integer> second = claim("second", running::contains);
    running.add("first");
    retries.take().run();

    assertThatThrownBy(second::join).hasMessageContaining("no flow table is free for second");
    assertThat(AppTables.of(network.network().view(), "first")).contains(last);
  }

  @Test
  void shouldGiveAnAppOneTableIfTwoOfItsClaimsChooseDifferentOnes() {
    List<Integer> faster = new ArrayList<>();
    Predicate<String> overtakenWhileChoosing =
        _ -> faster.isEmpty() && faster.add(claim("newcomer"));

    int slower = claim("newcomer", overtakenWhileChoosing).join();

    assertThat(faster).containsExactly(slower);
    assertThat(AppTables.all(network.network().view()).values()).containsOnlyOnce("newcomer");
  }
}
