package io.vantage.model.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MatchFieldTest {
  private static final MacAddress VENDOR = MacAddress.parse("ff:ff:ff:00:00:00");

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1/24, 10.0.0.0/24",
    "10.255.255.255/9, 10.128.0.0/9",
    "10.0.0.1/32, 10.0.0.1",
    "10.0.0.1/31, 10.0.0.0/31",
    "1.2.3.4/0, 0.0.0.0/0",
    "2001:db8:ffff::1/33, 2001:db8:8000::/33",
    "2001:db8::1/128, 2001:db8::1",
    "::1/0, ::/0",
  })
  void shouldClearTheBitsBeyondAPrefix(String given, String canonical) {
    assertThat(IpPrefix.parse(given)).isEqualTo(IpPrefix.parse(canonical)).hasToString(canonical);
  }

  @Test
  void shouldGiveOneKeyToOneFlowHoweverItsMatchIsWritten() {
    FlowKey key = keyOf("10.0.0.1/24", 0x1ff, 0x0200_0000_0001L);

    assertThat(keyOf("10.0.0.0/24", 0xff, 0x0200_0000_0002L)).isEqualTo(key).hasSameHashCodeAs(key);
    assertThat(keyOf("10.0.1.0/24", 0xff, 0x0200_0000_0002L)).isNotEqualTo(key);
    assertThat(keyOf("10.0.0.0/24", 0xfe, 0x0200_0000_0002L)).isNotEqualTo(key);
    assertThat(keyOf("10.0.0.0/24", 0xff, 0x0200_0100_0002L)).isNotEqualTo(key);
  }

  @Test
  void shouldOmitWhatMatchesAnythingOnceItsPrerequisiteIsThere() {
    MatchField all = Field.IP_DST.is(IpPrefix.parse("::/0"));

    assertThat(Match.of(all, MatchField.IPV6)).isEqualTo(Match.of(MatchField.IPV6));
    assertThatThrownBy(() -> Match.of(all)).hasMessageContaining("needs eth_type");
  }

  private static FlowKey keyOf(String prefix, long metadata, long mac) {
    return FlowRule.on(new DatapathId(1))
        .table(0)
        .match(
            MatchField.IPV4,
            Field.IP_DST.is(IpPrefix.parse(prefix)),
            Field.METADATA.is(metadata, 0xff),
            Field.ETH_SRC.is(new MacAddress(mac), VENDOR),
            Field.ETH_DST.is(new MacAddress(mac), VENDOR))
        .build()
        .key();
  }

  @ParameterizedTest
  @CsvSource({
    "TCP_DST, 70000",
    "UDP_SRC, -1",
    "VLAN_VID, 4096",
    "VLAN_PCP, 8",
    "IP_DSCP, 64",
    "ETH_TYPE, 67584"
  })
  void shouldRefuseValuesThatDoNotFitInsteadOfCuttingThemOff(Field field, long value) {
    assertThatThrownBy(() -> field.is(value)).isInstanceOf(IllegalArgumentException.class);
  }
}
