package io.vantage.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.layout.Stage;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SwitchInfoTest {
  private static SwitchInfo switchInfo(OpenFlowVersion version, int tables) {
    return new SwitchInfo(new DatapathId(1), version, SwitchDescription.UNKNOWN, tables, true);
  }

  @Test
  void shouldReadTheNamesThatPeopleWriteForASwitch() {
    assertThat(
            Stream.of("16", "s16", "0x10", "of:0000000000000010", "00:00:00:00:00:00:00:10")
                .map(DatapathId::parse))
        .containsOnly(new DatapathId(16));
  }

  @Test
  void shouldHaveATableForEachStage() {
    SwitchInfo sw = switchInfo(OpenFlowVersion.OF_1_3, 17);

    assertThat(Stage.values()).allMatch(stage -> sw.table(stage) == stage.number());
    assertThat(sw.tableAfter(Stage.ACCESS)).isEqualTo(sw.table(Stage.LIMITS));
    assertThat(sw.tableAfter(Stage.SERVICES)).isEqualTo(sw.table(Stage.FORWARDING));
  }

  @Test
  void shouldKeepOneTableWhereThereAreTooFew() {
    for (SwitchInfo sw :
        new SwitchInfo[] {
          switchInfo(OpenFlowVersion.OF_1_3, 16), switchInfo(OpenFlowVersion.OF_1_0, 254)
        }) {
      assertThat(sw.hasAllTables()).isFalse();
      assertThat(Arrays.stream(Stage.values()).map(sw::table)).containsOnly(0);
    }
  }
}
