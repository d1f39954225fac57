package io.vantage.testbed.lab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MininetNetworkTest {
  @TempDir private Path scripts;

  @Test
  void shouldSayWhyMininetEnded() throws IOException {
    Files.writeString(scripts.resolve("scenario.py"), "raise SystemExit('no bridge for you')");
    assertThatThrownBy(() ->
            new MininetNetwork(
                scripts, "linear,2", List.of(new LocalReplica(1, scripts)), scripts.resolve("log")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("Mininet ended: no bridge for you");
  }
}
