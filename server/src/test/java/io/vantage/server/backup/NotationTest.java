package io.vantage.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NotationTest {
  private static String read(String value) {
    return Notation.YAML.read(("key: " + value).getBytes(UTF_8)).path("key").stringValue();
  }

  @Test
  void shouldReadAnEmojiWhereverTheParsersBufferEnds() {
    for (int length = 1000; length < 1050; length++) {
      String value = "x".repeat(length) + Character.toString(0x1F600);
      assertThat(read(value)).isEqualTo(value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0000000000000010", "0000000000000009", "00000000000001e1", "0o17"})
  void shouldKeepADatapathIdWithoutQuotesAsItIsWritten(String value) {
    assertThat(read(value)).isEqualTo(value);
  }
}
