package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.layout.AppStage;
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

  @Test
  void shouldNotGiveAwayTheOldTableOfAnAppThatIsAboutToUseItAgain() {
    for (int table = AppStage.FIRST_OWN; table < AppStage.FIRST_YIELDING; table++) {
      claim("app" + table);
    }

    int oldest = claim("app" + AppStage.FIRST_OWN);

    assertThat(claim("newcomer")).isNotEqualTo(oldest);
  }
}
