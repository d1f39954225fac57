package io.vantage.server.api.cluster;

import io.vantage.server.api.Json;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.QueryParameters;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Saves and restores the desired state, as a binary backup or as text. */
@Description("Backups, and the desired state as text.")
public interface BackupApi {
  int MAX_BACKUP_BYTES = 256 << 20;
  int MAX_EXPORT_BYTES = 64 << 20;
  String BACKUP_TYPE = "application/octet-stream";
  String YAML_TYPE = "application/yaml";
  String STALE =
      "Use this replica's own copy of the state, which may lack the latest changes."
          + " This works even if no majority of the replicas is running.";
  String SAFE_TO_RETRY_NOTE =
      " The body is checked before anything changes. Only the differences are applied, one after the"
          + " other. After a failure, send the request again.";

  /** The formats of an export. */
  enum ExportFormat {
    YAML,
    JSON
  }

  /** What a restore or an import does to an item. */
  enum Edit {
    ADD,
    CHANGE,
    REMOVE
  }

  /** The options of a restore or an import. */
  record ApplyOptions(
      @Description("Only list the differences.") @Default("false") boolean dryRun,
      @Description("Maximum number of changes to list.") @Bounds(max = 1_000_000) @Default("1000")
          int limit) {}

  @Description("An item that differs.")
  record ItemChange(
      @Description("What happens to it.") Edit edit,
      @Description("Its kind and name, for example: intent web.") String item,
      @Description("Its current value.") Optional<String> before,
      @Description("Its new value.") Optional<String> after) {}

  @Description("What has been changed, or would be.")
  record DifferenceResponse(
      @Description("Whether this was a dry run, which changes nothing.") boolean dryRun,
      @Description("Number of added items.") int added,
      @Description("Number of changed items.") int changed,
      @Description("Number of removed items.") int removed,
      @Description("The first changes, up to the limit.") List<ItemChange> changes,
      @Description(Json.WARNINGS) List<String> warnings) {}

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "GET backup",
      diagnostic = true,
      audited = true,
      produces = BACKUP_TYPE,
      notes =
          "The backup has every change that was acknowledged before the request, and each partition as"
              + " it was at one instant.")
  @Description("Returns a backup")
  RawResponse getBackup(@Description(STALE) @Default("false") boolean stale);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "POST restore",
      installsCode = true,
      consumes = BACKUP_TYPE,
      maxBytes = MAX_BACKUP_BYTES,
      notes = "Removes everything that the backup does not have." + SAFE_TO_RETRY_NOTE)
  @Description("Restores the cluster from a backup of this or another cluster")
  DifferenceResponse restoreBackup(@QueryParameters ApplyOptions options, @Body byte[] backup);

  @Route(
      value = "GET export",
      diagnostic = true,
      produces = YAML_TYPE,
      notes =
          "The configuration, apps with their settings, intents, routes, the maps of apps, and the flow rules, groups and meters"
              + " that no app has made, in a stable order.")
  @Description("Returns the desired state as YAML or JSON")
  RawResponse exportState(
      @Description("Format of the response.") @Default("\"yaml\"") ExportFormat format,
      @Description(STALE) @Default("false") boolean stale);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "POST import",
      consumes = {YAML_TYPE, Route.JSON},
      maxBytes = MAX_EXPORT_BYTES,
      notes =
          "The body is an export. Each of its sections replaces that part of the"
              + " cluster's state, except that apps, entries of maps and rules with a timeout are"
              + " never removed."
              + SAFE_TO_RETRY_NOTE)
  @Description("Replaces the desired state with that of an export")
  DifferenceResponse importState(@QueryParameters ApplyOptions options, @Body byte[] export);
}
