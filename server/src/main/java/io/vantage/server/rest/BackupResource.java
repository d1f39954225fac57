package io.vantage.server.rest;

import io.vantage.server.admin.Administration;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.cluster.BackupApi.ApplyOptions;
import io.vantage.server.api.cluster.BackupApi.DifferenceResponse;
import io.vantage.server.api.cluster.BackupApi.Edit;
import io.vantage.server.api.cluster.BackupApi.ExportFormat;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Types;
import io.vantage.server.apps.Secrets;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.backup.Backups;
import io.vantage.server.backup.Difference;
import io.vantage.server.backup.Exports;
import io.vantage.server.http.ConcurrencyLimit;
import java.util.List;

/**
 * Serves backups, restores, exports and imports, for one request.
 *
 * @param limit limits how many of them run at once, because each holds the whole state in memory
 */
record BackupResource(
    Backups backups, Exports exports, Administration admin, ConcurrencyLimit limit, Secrets secrets)
    implements BackupApi {
  static final int MAX_RUNNING = 2;

  @Override
  public RawResponse getBackup(boolean stale) {
    return limit.call(() -> new RawResponse(BACKUP_TYPE, backups.backup(stale).toBytes()));
  }

  @Override
  public DifferenceResponse restoreBackup(ApplyOptions options, byte[] backup) {
    return limit.call(() ->
        toResponse(
            backups.restore(parse(backup), options.dryRun(), this::settle), List.of(), options));
  }

  private void settle() {
    new ConvergenceResource(admin.switches, admin.apps).settle();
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
    // An export without the secrets would erase them when it is imported.
    admin
        .state
        .view()
        .configuration()
        .forEach((key, value) -> {
          if (!secrets.hideInConfiguration(key, value).equals(value)) {
            throw ApiException.forbidden(
                "'%s' has settings that are not public, so an export needs the role operator"
                    .formatted(key));
          }
        });
    return limit.call(() ->
        new RawResponse("application/" + Types.jsonName(format), exports.write(format, stale)));
  }

  @Override
  public DifferenceResponse importState(ApplyOptions options, byte[] export) {
    return limit.call(() -> {
      Exports.Imported imported = exports.apply(export, options.dryRun(), this::settle);
      return toResponse(imported.difference(), imported.warnings(), options);
    });
  }

  private DifferenceResponse toResponse(
      Difference difference, List<String> warnings, ApplyOptions options) {
    return new DifferenceResponse(
        options.dryRun(),
        difference.count(Edit.ADD),
        difference.count(Edit.CHANGE),
        difference.count(Edit.REMOVE),
        difference.changes(options.limit()),
        options.dryRun() ? warnings : admin.access.withWarningIfNotInForce(warnings));
  }
}
