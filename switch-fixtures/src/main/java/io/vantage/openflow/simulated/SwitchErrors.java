package io.vantage.openflow.simulated;

import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;

/** The OpenFlow 1.3 errors that the in-memory switches send. */
final class SwitchErrors {
  static final SwitchError BAD_MULTIPART =
      new SwitchError(1, 2, "OFPET_BAD_REQUEST/OFPBRC_BAD_MULTIPART", Kind.OTHER);
  static final SwitchError IS_SLAVE =
      new SwitchError(1, 10, "OFPET_BAD_REQUEST/OFPBRC_IS_SLAVE", Kind.IS_SLAVE);
  static final SwitchError BAD_OUT_GROUP =
      new SwitchError(2, 9, "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP", Kind.OTHER);
  static final SwitchError GROUP_EXISTS =
      new SwitchError(6, 0, "OFPET_GROUP_MOD_FAILED/OFPGMFC_GROUP_EXISTS", Kind.ALREADY_EXISTS);
  static final SwitchError OUT_OF_GROUPS =
      new SwitchError(6, 3, "OFPET_GROUP_MOD_FAILED/OFPGMFC_OUT_OF_GROUPS", Kind.OTHER);
  static final SwitchError UNKNOWN_GROUP =
      new SwitchError(6, 8, "OFPET_GROUP_MOD_FAILED/OFPGMFC_UNKNOWN_GROUP", Kind.NOT_FOUND);
  static final SwitchError CHAINED_GROUP =
      new SwitchError(6, 9, "OFPET_GROUP_MOD_FAILED/OFPGMFC_CHAINED_GROUP", Kind.GROUP_IN_USE);
  static final SwitchError STALE =
      new SwitchError(11, 0, "OFPET_ROLE_REQUEST_FAILED/OFPRRFC_STALE", Kind.STALE_GENERATION);
  static final SwitchError METER_EXISTS =
      new SwitchError(12, 1, "OFPET_METER_MOD_FAILED/OFPMMFC_METER_EXISTS", Kind.ALREADY_EXISTS);

  private SwitchErrors() {}
}
