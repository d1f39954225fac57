package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.layout.AppStage;
import java.util.ArrayList;
import java.util.List;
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

  private void claimAll() {
    for (int table = AppStage.FIRST_OWN; table < AppStage.FIRST_YIELDING; table++) {
      claim("app" + table);
    }
  }

  @Test
  void shouldNotGiveAwayTheOldTableOfAnAppThatIsAboutToUseItAgain() {
    claimAll();

    int oldest = claim("app" + AppStage.FIRST_OWN);

    assertThat(claim("newcomer")).isNotEqualTo(oldest);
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
