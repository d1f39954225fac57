package io.vantage.apps.dhcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DhcpSettingsTest {
  @Test
  void shouldGiveNothingByDefault() {
    assertThat(DhcpSettings.DEFAULT.pool()).isEmpty();
  }

  @Test
  void shouldReadAPool() {
    Pool pool =
        new DhcpSettings(
                "10.0.0.0/16",
                "10.0.1.0",
                "10.0.1.255",
                "10.0.0.1",
                "10.0.0.2",
                "1.1.1.1, 8.8.8.8",
                60,
                List.of())
            .pool()
            .orElseThrow();

    assertThat(pool.size()).isEqualTo(256);
    assertThat(Ipv4.text(pool.mask())).isEqualTo("255.255.0.0");
    assertThat(pool.router()).map(Ipv4::text).contains("10.0.0.2");
    assertThat(pool.dns()).map(Ipv4::text).containsExactly("1.1.1.1", "8.8.8.8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.0/31 | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 60 | subnet must be
          fe80::/64   | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 60 | subnet must be
          somewhere   | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 60 | subnet must be
          10.0.0.0/24 | ''       | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 60 | first must be an IPv4 address, got ''
          10.0.0.0/24 | 10.0.0.0 | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 60 | first must be a host address in 10.0.0.0/24
          10.0.0.0/24 | 10.0.0.5 | 10.0.1.9 | 10.0.0.1   | ''       | ''    | 60 | last must be a host address
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.4 | 10.0.0.1   | ''       | ''    | 60 | must span 1 to 16384 addresses
          10.0.0.0/8  | 10.0.0.5 | 10.9.0.4 | 10.0.0.1   | ''       | ''    | 60 | must span 1 to 16384 addresses
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.9 | 10.0.0.7   | ''       | ''    | 60 | server must not be between first and last
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.9 | ''         | ''       | ''    | 60 | server must be an IPv4 address
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | 10.0.0.9 | ''    | 60 | router must not be between first and last
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | ''       | dns.x | 60 | dns must be an IPv4 address, got 'dns.x'
          10.0.0.0/24 | 10.0.0.5 | 10.0.0.9 | 10.0.0.1   | ''       | ''    | 9  | leaseSeconds: must be from 10
          ''          | 10.0.0.5 | ''       | ''         | ''       | ''    | 60 | need a subnet
          """)
  void shouldSayWhatIsWrong(
      String subnet,
      String first,
      String last,
      String server,
      String router,
      String dns,
      int leaseSeconds,
      String rule) {
    assertThatThrownBy(() ->
            new DhcpSettings(subnet, first, last, server, router, dns, leaseSeconds, List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(rule);
  }
}
