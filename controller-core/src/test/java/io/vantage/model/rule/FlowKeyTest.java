package io.vantage.model.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FlowKeyTest {
  private static final long INVERSE_OF_31 = 0xef7b_def7_bdef_7bdfL;

  /** Without an order, a hash map would compare each of them with all others. */
  @Test
  void shouldOrderKeysWhoseHashCodesCollide() {
    List<FlowKey> keys =
        LongStream.range(0, 100)
            .mapToObj(i -> Match.of(Field.METADATA.is(((i << 32 | i) + 1) * INVERSE_OF_31, -1)))
            .map(match -> new FlowKey(new DatapathId(1), 0, 0, match))
            .toList();

    assertThat(keys.stream().map(FlowKey::hashCode).distinct()).hasSize(1);
    assertThat(new TreeSet<>(keys)).hasSameSizeAs(keys);
  }
}
