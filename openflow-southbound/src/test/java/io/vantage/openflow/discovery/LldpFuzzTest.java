package io.vantage.openflow.discovery;

import io.vantage.fuzz.FuzzTarget;
import io.vantage.model.packet.EthernetHeader;

/** A frame of link discovery, which any host can send. The codec never throws. */
class LldpFuzzTest extends FuzzTarget {
  private final ProbeCodec codec = new ProbeCodec("5a".repeat(32));

  @Override
  protected boolean accepts(byte[] input) {
    return EthernetHeader.isDiscovery(input) && codec.decode(input).isPresent();
  }
}
