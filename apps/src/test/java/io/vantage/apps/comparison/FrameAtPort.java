package io.vantage.apps.comparison;

import io.vantage.model.packet.PacketFields;
import io.vantage.model.text.MatchText;
import java.util.HexFormat;

/** A frame that enters or leaves a switch. Its bytes are in hexadecimal, so that it is a value. */
record FrameAtPort(int port, String hex) {
  FrameAtPort(int port, byte[] frame) {
    this(port, HexFormat.of().formatHex(frame));
  }

  PacketFields fields() {
    return new PacketFields(port, 0, HexFormat.of().parseHex(hex));
  }

  @Override
  public String toString() {
    return MatchText.text(fields().exactMatch()) + " " + hex;
  }
}
