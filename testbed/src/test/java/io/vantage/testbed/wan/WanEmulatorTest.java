package io.vantage.testbed.wan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vantage.server.api.ApiException;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.RelayAddresses;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.wan.WanApi.WanChange;
import io.vantage.testbed.wan.WanApi.WanPath;
import io.vantage.testbed.wan.WanApi.WanReplica;
import io.vantage.testbed.wan.WanApi.WanStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("processes")
class WanEmulatorTest {
  private static final Offset<Double> ROUNDING = within(0.002);

  private final WanApi wan =
      new ApiClient(List.of(RelayAddresses.CONTROL_URL), Duration.ofSeconds(5)).of(WanApi.class);
  private WanEmulator emulator;

  @BeforeEach
  void start() {
    Sites sites = new Sites(Topologies.of("internet2"));
    emulator = new WanEmulator(sites, sites.named(List.of("Chicago", "Denver")));
  }

  @AfterEach
  void stop() {
    emulator.close();
  }

  @Test
  void shouldShowSitesAndDelays() {
    WanStatus status = wan.status();

    assertThat(status.replicas()).extracting(WanReplica::site).containsExactly("Chicago", "Denver");
    WanPath path = status.paths().get(0);
    assertThat(path.baseMs()).isPositive();
    assertThat(path.rttMs()).isCloseTo(2 * path.baseMs(), ROUNDING);
    assertThat(status.switches()).hasSize(34);
  }

  @Test
  void shouldApplyChangesAndHeal() {
    double base = wan.status().paths().get(0).baseMs();

    WanPath delayed = wan.changeEndpoint("r2", WanChange.delay(20)).paths().get(0);
    assertThat(delayed.toBMs()).isCloseTo(base + 20, ROUNDING);
    assertThat(delayed.toAMs()).isEqualTo(base);

    wan.changePath("r1", "r2", WanChange.bandwidth(10));
    WanPath limited = wan.changePath("r1", "r2", WanChange.cutting(true)).paths().get(0);
    assertThat(limited.cut()).isTrue();
    assertThat(limited.mbps()).isEqualTo(10);

    WanPath healed = wan.heal().paths().get(0);
    assertThat(healed.cut()).isFalse();
    assertThat(healed.rttMs()).isCloseTo(2 * base, ROUNDING);
  }

  @Test
  void shouldShowASwitchWhosePathWasChanged() {
    assertThat(wan.changePath("r1", "5", WanChange.delay(3)).paths())
        .extracting(WanPath::b)
        .containsExactly("r2", "0000000000000005");
    assertThat(wan.changePath("0000000000000005", "r1", WanChange.delay(4)).paths()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          r7 |    |  5 | 404 | 'r7' is neither a replica (r1 to r2) nor a switch
          r1 |    | -5 | 400 | extraMs: must be a number from 0 to 10000, got -5
          5  |    |  5 | 400 | extraMs: applies to replicas only
          r1 | r1 |  5 | 400 | there is no path between r1 and r1
          5  | 6  |  5 | 400 | One must be a replica
          """)
  void shouldNameWhatIsWrong(String a, String b, double millis, int status, String rule) {
    WanChange delay = WanChange.delay(millis);

    assertThatThrownBy(() ->
            Objects.requireNonNull(
                b == null ? wan.changeEndpoint(a, delay) : wan.changePath(a, b, delay)))
        .hasMessageContaining(rule)
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(status));
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.2:8181,200",
    "http://localhost:8181,200",
    "http://127.0.0.1:80,403",
    "http://example.org:8181,403"
  })
  void shouldLetOnlyTheLocalWebUiChangeTheNetwork(String origin, int status) throws Exception {
    HttpRequest heal =
        HttpRequest.newBuilder(URI.create(RelayAddresses.CONTROL_URL + "/api/v1/wan/disturbances"))
            .header("Origin", origin)
            .DELETE()
            .build();

    assertThat(HttpClient.newHttpClient().send(heal, BodyHandlers.discarding()).statusCode())
        .isEqualTo(status);
  }
}
