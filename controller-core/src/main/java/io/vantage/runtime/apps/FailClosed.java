package io.vantage.runtime.apps;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.text.MatchText;
import io.vantage.network.AppTables;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows the {@link PacketFilter filters} that fail closed. They are stored in the replicated
 * configuration, so they hold while no copy of their app runs, and after a restart of the whole
 * cluster. Thread-safe.
 */
public final class FailClosed {
  private static final String KEY_SUFFIX = ".fail-closed";

  private volatile ImmutableListMultimap<String, PacketFilter> byApp = ImmutableListMultimap.of();

  /** The filters of the Java apps that run here. They count even before they are stored. */
  private final List<Map.Entry<String, PacketFilter>> local = new ArrayList<>();

  private Map<Integer, String> tables = Map.of();
  private volatile List<Guard> guards = List.of();

  /** A filter in force, with its app and the app's table. */
  record Guard(String app, Optional<Integer> table, PacketFilter filter) {}

  FailClosed() {}

  /** Keeps the filters up to date, and calls a listener after each change. */
  void follow(NetworkView view, Runnable onChange) {
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.ConfigurationChanged changed
          && (isKey(changed.key()) || changed.key().startsWith(AppTables.KEY_PREFIX))) {
        read(view);
        onChange.run();
      }
    });
    read(view);
  }

  private static boolean isKey(String key) {
    return key.startsWith(Apps.KEY_PREFIX)
        && key.endsWith(KEY_SUFFIX)
        && key.length() > Apps.KEY_PREFIX.length() + KEY_SUFFIX.length();
  }

  private synchronized void read(NetworkView view) {
    ImmutableListMultimap.Builder<String, PacketFilter> all = ImmutableListMultimap.builder();
    Maps.filterKeys(view.configuration(), FailClosed::isKey)
        .forEach((key, text) ->
            all.putAll(
                key.substring(Apps.KEY_PREFIX.length(), key.length() - KEY_SUFFIX.length()),
                text.lines().map(FailClosed::parse).toList()));
    byApp = all.build();
    tables = AppTables.all(view);
    updateGuards();
  }

  private synchronized void updateGuards() {
    guards =
        Stream.concat(byApp.entries().stream(), local.stream())
            .map(each -> new Guard(each.getKey(), tableOf(each.getKey()), each.getValue()))
            .distinct()
            .toList();
  }

  private Optional<Integer> tableOf(String app) {
    return Maps.filterValues(tables, app::equals).keySet().stream().findFirst();
  }

  /** Adds the filter of a Java app on this replica, until the subscription is closed. */
  synchronized NetworkView.Subscription add(String app, PacketFilter filter) {
    Map.Entry<String, PacketFilter> entry = Map.entry(app, filter);
    local.add(entry);
    updateGuards();
    return () -> remove(entry);
  }

  private synchronized void remove(Map.Entry<String, PacketFilter> entry) {
    local.remove(entry);
    updateGuards();
  }

  /** Returns all filters that are in force on this replica. */
  List<Guard> guards() {
    return guards;
  }

  /**
   * Stores the filters of the Java apps, if this replica leads the cluster. Call it regularly. The
   * filters of remote apps are stored by the replica that they are connected to.
   */
  public static void storeFiltersOf(Apps apps) {
    apps.runtimes()
        .filter(app -> app.isolated && app.context.leadsCluster())
        .forEach(app -> {
          Optional<NetworkCommand> change =
              change(apps.network.view(), app.name, app.context.registrations.closedFilters);
          // A suspended or replaced version must not overwrite the filters.
          change
              .filter(any -> !app.context.registrations.isClosed())
              .ifPresent(app.context.commits::submit);
        });
  }

  /** Returns the stored filters by the names of their apps. */
  public ImmutableListMultimap<String, PacketFilter> byApp() {
    return byApp;
  }

  /**
   * Returns the command that stores those of an app's filters that fail closed, if any is needed.
   */
  public static Optional<NetworkCommand> change(
      NetworkView view, String app, List<PacketFilter> filters) {
    String key = Apps.KEY_PREFIX + app + KEY_SUFFIX;
    String text =
        filters.stream()
            .filter(PacketFilter::failsClosed)
            .map(FailClosed::text)
            .collect(Collectors.joining("\n"));
    if (text.equals(view.configuration().getOrDefault(key, ""))) {
      return Optional.empty();
    }
    return Optional.of(
        text.isEmpty()
            ? new NetworkCommand.RemoveConfiguration(key)
            : new NetworkCommand.SetConfiguration(key, text));
  }

  private static String text(PacketFilter filter) {
    return Joiner.on(',').join(filter.switches()) + " " + MatchText.text(filter.match());
  }

  private static PacketFilter parse(String line) {
    int space = line.indexOf(' ');
    return new PacketFilter(
        Splitter.on(',')
            .omitEmptyStrings()
            .splitToStream(line.substring(0, space))
            .map(DatapathId::parse)
            .toList(),
        MatchText.parse(line.substring(space + 1)),
        /* failsClosed= */ true);
  }
}
