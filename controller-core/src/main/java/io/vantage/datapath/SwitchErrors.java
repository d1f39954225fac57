package io.vantage.datapath;

import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;

/** The OpenFlow 1.3 errors that the in-memory switches send. */
public final class SwitchErrors {
  public static final SwitchError BAD_MULTIPART =
      new SwitchError(1, 2, "OFPET_BAD_REQUEST/OFPBRC_BAD_MULTIPART", Kind.OTHER);
  public static final SwitchError IS_SLAVE =
      new SwitchError(1, 10, "OFPET_BAD_REQUEST/OFPBRC_IS_SLAVE", Kind.IS_SLAVE);
  public static final SwitchError BAD_OUT_GROUP =
      new SwitchError(2, 9, "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP", Kind.OTHER);
  public static final SwitchError GROUP_EXISTS =
      new SwitchError(6, 0, "OFPET_GROUP_MOD_FAILED/OFPGMFC_GROUP_EXISTS", Kind.ALREADY_EXISTS);
  public static final SwitchError OUT_OF_GROUPS =
      new SwitchError(6, 3, "OFPET_GROUP_MOD_FAILED/OFPGMFC_OUT_OF_GROUPS", Kind.OTHER);
  public static final SwitchError UNKNOWN_GROUP =
      new SwitchError(6, 8, "OFPET_GROUP_MOD_FAILED/OFPGMFC_UNKNOWN_GROUP", Kind.NOT_FOUND);
  public static final SwitchError CHAINED_GROUP =
      new SwitchError(6, 9, "OFPET_GROUP_MOD_FAILED/OFPGMFC_CHAINED_GROUP", Kind.GROUP_IN_USE);
  public static final SwitchError STALE =
      new SwitchError(11, 0, "OFPET_ROLE_REQUEST_FAILED/OFPRRFC_STALE", Kind.STALE_GENERATION);
  public static final SwitchError METER_EXISTS =
      new SwitchError(12, 1, "OFPET_METER_MOD_FAILED/OFPMMFC_METER_EXISTS", Kind.ALREADY_EXISTS);

  static final SwitchError BAD_OUT_PORT =
      new SwitchError(2, 4, "OFPET_BAD_ACTION/OFPBAC_BAD_OUT_PORT", Kind.BAD_PORT);
  static final SwitchError MATCH_INCONSISTENT =
      new SwitchError(2, 10, "OFPET_BAD_ACTION/OFPBAC_MATCH_INCONSISTENT", Kind.MATCH_INCONSISTENT);
  static final SwitchError BAD_TABLE_ID =
      new SwitchError(5, 2, "OFPET_FLOW_MOD_FAILED/OFPFMFC_BAD_TABLE_ID", Kind.OTHER);
  static final SwitchError UNKNOWN_METER =
      new SwitchError(12, 3, "OFPET_METER_MOD_FAILED/OFPMMFC_UNKNOWN_METER", Kind.NOT_FOUND);

  private SwitchErrors() {}
}
