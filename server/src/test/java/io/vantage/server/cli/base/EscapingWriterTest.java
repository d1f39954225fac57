package io.vantage.server.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class EscapingWriterTest {
  private final StringWriter printed = new StringWriter();

  @Test
  void shouldShowControlCharactersButKeepLines() {
    EscapingWriter.around(new PrintWriter(printed)).println("\033[2Jeth\r\233\nnext");
    assertThat(printed).hasToString("\\u001b[2Jeth\\u000d\\u009b\nnext\n");
  }

  @Test
  void shouldNotLetANameForgeARowOfATable() {
    new Table("NAME", "STATE").row("a\033\nb", "up").print(new PrintWriter(printed));
    assertThat(printed).hasToString("NAME       STATE\na\\u001b b  up\n");
  }
}
