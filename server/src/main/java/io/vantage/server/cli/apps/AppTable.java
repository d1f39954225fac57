package io.vantage.server.cli.apps;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.schema.Types;
import io.vantage.server.apps.supervisor.Release;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Prints the list of apps. Replicas on which an app is in the same state share a row. */
final class AppTable {
  private AppTable() {}

  static void print(List<AppResponse> apps, PrintWriter out) {
    Set<String> silent = silentReplicas(apps);
    Table table =
        new Table(
            "APP", "ORDER", "VERSION", "REPLICA", "STATE", "PACKETS", "FAILURES", "LATE", "REASON");
    for (AppResponse app : apps) {
      Map<List<Object>, String> replicasByRow = new LinkedHashMap<>();
      Maps.filterKeys(app.replicas(), replica -> !silent.contains(replica))
          .forEach((replica, status) ->
              replicasByRow.merge(cells(app, status), replica, (a, b) -> a + "," + b));
      replicasByRow.forEach((cells, replicas) -> {
        List<Object> row = new ArrayList<>(cells);
        row.add(3, replicas);
        table.row(row.toArray());
      });
    }
    table.print(out);
    silent.forEach(replica -> out.printf("Replica %s does not answer.%n", replica));
    if (apps.stream().anyMatch(app -> !app.warnings().isEmpty())) {
      out.println();
      apps.forEach(app ->
          app.warnings().forEach(warning -> out.printf("warning: %s: %s%n", app.name(), warning)));
    }
    apps.stream()
        .filter(app -> !app.refusal().isEmpty())
        .forEach(app ->
            out.printf(
                "%nThe last upgrade of %s was refused, because %s%n", app.name(), app.refusal()));
    apps.forEach(app ->
        app.replicas()
            .forEach(
                (replica, status) -> printFailure(app.name() + " on " + replica, status, out)));
  }

  private static Set<String> silentReplicas(List<AppResponse> apps) {
    return apps.stream()
        .flatMap(app -> app.replicas().entrySet().stream())
        .filter(replica -> replica.getValue().state() == AppOnReplica.State.UNKNOWN)
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static List<Object> cells(AppResponse app, AppOnReplica status) {
    return List.of(
        app.name(),
        Columns.text(app.order()),
        app.builtIn()
            ? "-"
            : app.sha256().isEmpty() ? app.version() : version(status.version(), status.sha256()),
        Types.jsonName(status.state()),
        status.packets().orElse(0L),
        status.failures().orElse(0L),
        status.late().orElse(0L),
        status.reason());
  }

  /** A Python app has no version number, so the beginning of its checksum tells versions apart. */
  static String version(String version, String sha256) {
    return version.equals(Release.PYTHON) ? version + "-" + Ascii.truncate(sha256, 7, "") : version;
  }

  private static void printFailure(String subject, AppOnReplica status, PrintWriter out) {
    status
        .lastFailure()
        .ifPresent(last -> {
          out.printf(
              "%n%s has failed %d times, last during %s at %s:%n  %s%n",
              subject, status.failures().orElse(0L), last.during(), last.when(), last.error());
          if (!last.frame().isEmpty()) {
            out.println("  at " + last.frame());
          }
          if (!last.log().isEmpty()) {
            out.println("Stack trace in the log: " + last.log());
          }
        });
  }
}
