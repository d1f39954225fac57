package io.vantage.server.backup;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.BackupApi.ExportFormat;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Exports the desired state as YAML or JSON, and imports such a file. This class is thread-safe.
 */
public record Exports(Backups backups, SeerControl seer) {
  private static final StateKey INTENT_NUMBERS =
      new StateKey(Intent.OWNER, StateKey.COUNTERS, Intents.NUMBERS);

  /**
   * Returns the desired state as text.
   *
   * @param stale whether to use this replica's local copy, which may be out of date but needs no
   *     majority
   */
  public byte[] write(ExportFormat format, boolean stale) {
    return Notation.valueOf(format.name()).write(current(stale).toJson());
  }

  /** The changes of an import, and what its user should know about them. */
  public record Imported(Difference difference, List<String> warnings) {}

  /**
   * Imports a file. A dry run only computes the changes.
   *
   * @param settle waits until the switches have caught up with the changes so far
   */
  public Imported apply(byte[] text, boolean dryRun, Runnable settle) {
    Notation notation = Notation.of(text);
    JsonNode document = notation.read(text);
    Export current = current(false);
    Import file = new Import(backups.apps(), seer, current, backups.isInternalKey());
    List<FieldError> errors = file.read(document);
    if (!errors.isEmpty()) {
      throw ApiException.badRequest(notation.withLines(text, errors));
    }
    long lastNumber =
        dryRun || file.newIntents() == 0
            ? Long.parseLong(current.state().entries().getOrDefault(INTENT_NUMBERS, "0"))
                + file.newIntents()
            : backups.count(INTENT_NUMBERS, file.newIntents());
    DesiredState target =
        file.targetState(lastNumber)
            .withSwitches(file.newSwitches().stream().map(backups::assign).toList());
    backups.apps().requireEffect(current.state().configuration(), target.configuration());
    Difference difference = backups.plan(current.state(), target);
    if (!dryRun) {
      backups.apply(current.state(), target, settle);
      clear(file.clearedApps(), settle);
    }
    return new Imported(difference, file.warnings());
  }

  /** Removes the rules of apps that are stopping, once they can no longer put them back. */
  private void clear(Set<String> apps, Runnable settle) {
    if (!apps.isEmpty()) {
      settle.run();
      DesiredState stopped = backups.read(false);
      backups.apply(stopped, stopped.without((owner, _) -> apps.contains(owner)), settle);
    }
  }

  private Export current(boolean stale) {
    DesiredState state = backups.read(stale);
    Map<String, DesiredApp> apps = backups.apps().list();
    Set<String> remote = backups.apps().remote.names();
    return new Export(
        state, apps, backups.isInternalOwner().or(apps::containsKey).or(remote::contains));
  }
}
