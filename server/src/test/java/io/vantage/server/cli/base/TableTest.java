package io.vantage.server.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.network.names.Names;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TableTest {
  @Test
  void shouldWrapTheWidestColumnAtCommasAndAlignTheNames() {
    StringWriter text = new StringWriter();
    Names names = new Names(kind -> Map.of("0000000000000001", "s1"));

    new Table("SWITCH", "MATCH", "OWNER")
        .row(new DatapathId(1), "tcp,ip_src=10.0.0.1,ip_dst=10.0.0.2", "cli")
        .print(new Terminal(new PrintWriter(text), names), 37);

    assertThat(text.toString().lines())
        .containsExactly(
            "SWITCH  MATCH                   OWNER",
            "s1      tcp,ip_src=10.0.0.1,    cli",
            "        ip_dst=10.0.0.2");
  }
}
