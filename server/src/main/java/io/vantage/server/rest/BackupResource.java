package io.vantage.server.rest;

import io.vantage.server.admin.SeerControl;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Types;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.backup.Backups;
import io.vantage.server.backup.Difference;
import io.vantage.server.backup.Exports;
import io.vantage.server.http.ConcurrencyLimit;
import java.util.List;

/** Serves backups, restores, exports and imports. */
final class BackupResource implements BackupApi {
  /**
   * Limits the concurrent backups, restores, exports and imports, because each holds the whole
   * state in memory.
   */
  private final ConcurrencyLimit limit =
      ConcurrencyLimit.of(2, "backups, restores, exports or imports are already running");

  private final Backups backups;
  private final Exports exports;
  private final SwitchAccess access;

  BackupResource(Backups backups, SeerControl seer, SwitchAccess access) {
    this.access = access;
    this.backups = backups;
    this.exports = new Exports(backups, seer);
  }

  @Override
  public RawResponse getBackup(boolean stale) {
    return limit.call(() -> new RawResponse(BACKUP_TYPE, backups.backup(stale).toBytes()));
  }

  @Override
  public DifferenceResponse restoreBackup(ApplyOptions options, byte[] backup) {
    return limit.call(() -> toResponse(backups.restore(parse(backup), options.dryRun()), options));
  }

  private static BackupFile parse(byte[] backup) {
    try {
      return BackupFile.of(backup);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("body", String.valueOf(e.getMessage()));
    }
  }

  @Override
  public RawResponse exportState(ExportFormat format, boolean stale) {
    return limit.call(
        () ->
            new RawResponse("application/" + Types.jsonName(format), exports.write(format, stale)));
  }

  @Override
  public DifferenceResponse importState(ApplyOptions options, byte[] export) {
    return limit.call(() -> toResponse(exports.apply(export, options.dryRun()), options));
  }

  private DifferenceResponse toResponse(Difference difference, ApplyOptions options) {
    return new DifferenceResponse(
        options.dryRun(),
        difference.count(Edit.ADD),
        difference.count(Edit.CHANGE),
        difference.count(Edit.REMOVE),
        difference.changes(options.limit()),
        options.dryRun() ? List.of() : access.withWarningIfNotInForce(List.of()));
  }
}
