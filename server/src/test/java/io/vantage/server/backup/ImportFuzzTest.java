package io.vantage.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionId;
import io.vantage.fuzz.FuzzTarget;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.FieldError;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A document in YAML or JSON, imported into a cluster with one switch and no apps. */
class ImportFuzzTest extends FuzzTarget {
  private final Export now;

  ImportFuzzTest() {
    SwitchInfo sw =
        new SwitchInfo(
            new DatapathId(1), OpenFlowVersion.OF_1_3, SwitchDescription.UNKNOWN, 8, true);
    List<KnownSwitch> switches = List.of(new KnownSwitch(sw, new PartitionId("p1")));
    DesiredState state =
        new DesiredState(switches, List.of(), List.of(), List.of(), Map.of(), Map.of());
    now = new Export(state, Map.of(), "core"::equals);
  }

  @Override
  protected boolean accepts(byte[] input) {
    Notation notation = Notation.of(input);
    JsonNode document;
    try {
      document = notation.read(input);
    } catch (ApiException e) {
      return false;
    }
    // Only the check of a strategy would need the backend.
    Import file = new Import(null, null, now, SeerSettings.STRATEGY_KEY::equals);
    List<FieldError> errors = file.read(document);
    if (errors.isEmpty()) {
      new Difference(now.state(), file.targetState(file.newIntents())).changes(10);
    } else {
      notation.withLines(input, errors);
    }
    return errors.isEmpty();
  }

  @Test
  void shouldRefuseAVeryLongWordBeforeTheParserCopiesItAgainAndAgain() {
    byte[] text = ("format: 1\nx: " + "a".repeat(300_000)).getBytes(UTF_8);

    assertThatThrownBy(() -> Notation.YAML.read(text))
        .hasMessageContainingAll("line 2", "at most 262144 bytes");
  }

  @Test
  void shouldNotBuildALongPathForEachItemUnderIt() throws Exception {
    String text = "{\"format\":1,\"%s\":[%s1]}".formatted("x".repeat(40_000), "1,".repeat(20_000));

    assertThat(check(text.getBytes(UTF_8))).isFalse();
  }
}
