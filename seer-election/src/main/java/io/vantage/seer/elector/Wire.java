package io.vantage.seer.elector;

import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.RecordCodec.Type;
import java.util.List;

/**
 * The format of SEER's messages. Replicas refuse those of another version, so that two releases can
 * run together.
 */
final class Wire {
  static final int VERSION = 3;

  static final RecordCodec CODEC =
      new RecordCodec(
          VERSION,
          List.of(
              new Type(10, Telemetry.class),
              new Type(11, TransferRequest.class),
              new Type(12, TransferRequest.Result.class),
              new Type(13, Handover.ElectorState.class)));

  private Wire() {}
}
