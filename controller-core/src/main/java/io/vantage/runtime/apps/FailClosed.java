package io.vantage.runtime.apps;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.text.MatchText;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Knows the {@link PacketFilter filters} that fail closed. They are stored in the replicated
 * configuration, so they hold while no copy of their app runs, and after a restart of the whole
 * cluster. Thread-safe.
 */
public final class FailClosed {
  private static final String KEY_SUFFIX = ".fail-closed";

  private volatile ImmutableListMultimap<String, PacketFilter> byApp = ImmutableListMultimap.of();

  FailClosed() {}

  /** Keeps the filters up to date, and calls a listener after each change. */
  void follow(NetworkView view, Runnable onChange) {
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.PartitionRestored
          || (event instanceof NetworkEvent.ConfigurationChanged changed && isKey(changed.key()))) {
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
  }

  /** Returns the filters by the names of their apps. */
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
