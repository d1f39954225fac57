package io.vantage.openflow.reachability;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

class SwitchFingerprintTest {
  private static Port port(int number, long address) {
    return new Port(new DatapathId(1), number, "eth" + number, new MacAddress(address), true, 0);
  }

  private static SwitchFingerprint with(Port... ports) {
    return SwitchFingerprint.of(SwitchDescription.UNKNOWN, List.of(ports));
  }

  @Test
  void shouldNotTakeASwitchWhosePortsWereReplacedForItsDuplicate() {
    SwitchFingerprint before = with(port(1, 0xa1));
    SwitchFingerprint now = with(port(2, 0xb2));

    assertThat(before.after(port(1, 0xa1)).contradicts(now)).isTrue();
    assertThat(before.after(port(2, 0xb2)).contradicts(now)).isFalse();
  }
}
