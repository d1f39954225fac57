package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand.DisconnectSwitch;
import io.vantage.server.rest.TestApi;
import java.util.List;
import org.junit.jupiter.api.Test;

class NoSwitchTest {
  @Test
  void shouldForgetSwitchesAndSayWhyTablesAreEmpty() {
    try (TestApi api = new TestApi()) {
      for (DatapathId dpid : List.of(TestApi.S1, TestApi.S2)) {
        api.submit(new DisconnectSwitch(dpid));
        assertThat(Run.execute("switches", "--url", api.url()).out()).contains("switch forget ID");
        String which = dpid.equals(TestApi.S1) ? dpid.toString() : "--all";
        Run forget = Run.execute("switch", "forget", which, "--url", api.url());
        assertThat(forget.out()).as(forget.err()).startsWith(dpid + " is forgotten");
      }
      assertThat(Run.execute("switches", "--url", api.url()).out()).contains("vantage doctor");
      assertThat(Run.execute("hosts", "--url", api.url()).out())
          .contains("None of the built-in apps that learn hosts", "vantage trace h1 h2");
    }
  }
}
