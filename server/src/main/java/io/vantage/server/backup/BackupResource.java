package io.vantage.server.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.network.DesiredState;
import io.vantage.network.StateKey;
import io.vantage.server.apps.DesiredApp;
import io.vantage.server.backup.Difference.Edit;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.FieldError;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.rest.Api;
import io.vantage.server.rest.ApiContext;
import io.vantage.server.rest.Problem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * The operations of the API.
 *
 * @param turns each operation holds the whole state in memory, so only a few may run at once
 */
@Description("Backups, and the desired state as text.")
public record BackupResource(ApiContext backend, Backups backups, Semaphore turns) {
  public static final String BACKUP_TYPE = "application/octet-stream";
  private static final String YAML_TYPE = "application/yaml";
  private static final int AT_ONCE = 2;
  private static final StateKey INTENT_NUMBERS =
      new StateKey(Intent.OWNER, StateKey.COUNTERS, Intents.NUMBERS);
  private static final String STALE =
      "Return what this replica has applied, perhaps without the latest changes. Needs no majority.";
  private static final String REPEATABLE =
      " The body is checked before anything changes. Only what differs is changed, but not at one"
          + " instant: after a failure, send it again.";

  public BackupResource(ApiContext backend, Backups backups) {
    this(backend, backups, new Semaphore(AT_ONCE));
  }

  /** The parameters of a restore or an import. */
  private record Applying(
      @Description("Only list the differences.") @Default("false") boolean dryRun,
      @Description("Maximum number of changes to list.") @Bounds(max = 1_000_000) @Default("1000")
          int limit) {
    DifferenceAnswer answer(Difference found) {
      return new DifferenceAnswer(
          dryRun,
          found.count(Edit.ADD),
          found.count(Edit.CHANGE),
          found.count(Edit.REMOVE),
          found.changes(limit));
    }
  }

  @Description("What has been changed, or would be.")
  private record DifferenceAnswer(
      @Description("Whether nothing was changed.") boolean dryRun,
      @Description("Number of added items.") int added,
      @Description("Number of changed items.") int changed,
      @Description("Number of removed items.") int removed,
      @Description("The first changes, up to the limit.")
          List<Difference.ItemChangeAnswer> changes) {}

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "GET backup",
      audited = true,
      answers = BACKUP_TYPE,
      notes =
          "It has every change that was acknowledged before the request, and each partition as it was at one instant.")
  @Description("Returns a backup")
  void getBackup(@Description(STALE) @Default("false") boolean stale, Context context) {
    byte[] file = inTurn(() -> backups.backup(stale).toBytes());
    context.contentType(BACKUP_TYPE).result(file);
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "POST restore",
      maxBytes = BackupFile.MAX_BYTES,
      accepts = BACKUP_TYPE,
      notes = "Removes what the backup does not have." + REPEATABLE)
  @Description("Restores a backup of this or another cluster")
  DifferenceAnswer restoreBackup(Applying how, Context context) {
    return inTurn(
        () -> {
          BackupFile backup;
          try {
            backup = BackupFile.of(new Api.Request(context).body(BACKUP_TYPE));
          } catch (IllegalArgumentException e) {
            throw Problem.badRequest("body", String.valueOf(e.getMessage()));
          }
          return how.answer(backups.restore(backup, how.dryRun));
        });
  }

  @Route(
      value = "GET export",
      answers = YAML_TYPE,
      notes =
          "Configuration, apps with their settings, intents, and the flow rules, groups and meters that no app has made, in a stable order.")
  @Description("Returns the desired state as YAML or JSON")
  void exportState(
      @Description("Notation of the response.") @Default("\"yaml\"") Notation format,
      @Description(STALE) @Default("false") boolean stale,
      Context context) {
    byte[] text = inTurn(() -> format.write(export(stale).toJson()));
    context.contentType(format.mediaType()).result(text);
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "POST import",
      maxBytes = Notation.MAX_BYTES,
      accepts = YAML_TYPE,
      notes =
          "The body is an export, as application/yaml or application/json. Removes what its sections do not list, except apps."
              + REPEATABLE)
  @Description("Makes the desired state that of an export")
  DifferenceAnswer importState(Applying how, Context context) {
    boolean isJson = String.valueOf(context.contentType()).startsWith(Notation.JSON.mediaType());
    String type = isJson ? Notation.JSON.mediaType() : YAML_TYPE;
    return inTurn(() -> how.answer(apply(new Api.Request(context).body(type), how.dryRun)));
  }

  private Difference apply(byte[] text, boolean dryRun) {
    Notation notation = Notation.of(text);
    JsonNode document = notation.read(text);
    Export now = export(false);
    Import file = new Import(backend, now, backups.isInternalKey());
    List<FieldError> errors = file.read(document);
    if (!errors.isEmpty()) {
      throw Problem.badRequest(notation.withLines(text, errors));
    }
    long lastNumber =
        dryRun || file.newIntents() == 0
            ? Long.parseLong(now.state().entries().getOrDefault(INTENT_NUMBERS, "0"))
                + file.newIntents()
            : backups.count(INTENT_NUMBERS, file.newIntents());
    Difference difference = new Difference(now.state(), file.wanted(lastNumber));
    if (!dryRun) {
      backups.apply(difference);
    }
    return difference;
  }

  private Export export(boolean stale) {
    DesiredState state = backups.read(stale);
    Map<String, DesiredApp> apps = backend.apps().list();
    Set<String> remote = backend.apps().remote.names();
    return new Export(
        state, apps, backups.isInternalOwner().or(apps::containsKey).or(remote::contains));
  }

  private <T> T inTurn(Supplier<T> operation) {
    if (!turns.tryAcquire()) {
      throw Problem.unavailable(
          AT_ONCE + " backups, restores, exports or imports are already running at this replica");
    }
    try {
      return operation.get();
    } finally {
      turns.release();
    }
  }
}
