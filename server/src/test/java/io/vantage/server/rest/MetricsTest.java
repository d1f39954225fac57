package io.vantage.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class MetricsTest {
  @Test
  void shouldShowTheStateAtEachRequest() throws IOException {
    try (TestApi api = new TestApi()) {
      assertThat(scrape(api))
          .contains("vantage_ready 1.0\n", "vantage_leads{partition=\"p1\"} 1.0\n")
          .contains("# TYPE vantage_flows gauge\n", "vantage_flows{state=\"FAILED\"} 0.0\n")
          .contains("jvm_memory_used_bytes{", "process_uptime_seconds ");

      api.health("no leader");

      assertThat(scrape(api)).contains("vantage_ready 0.0\n");
    }
  }

  private static String scrape(TestApi api) {
    return api.get("/metrics").asString();
  }
}
