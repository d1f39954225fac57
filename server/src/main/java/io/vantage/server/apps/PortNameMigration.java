package io.vantage.server.apps;

import io.vantage.concurrent.Repeater;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.apps.Apps;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets the ports in settings of version 1.0 follow their names. That version stored {@code s1-eth2}
 * as {@code s1-eth2@0x1/2}, in which only the number counts. The text before the {@code @} may also
 * be a name that a user has set, so it replaces the number only once the switch has a port with
 * that name.
 */
public final class PortNameMigration {
  private static final Logger LOG = LoggerFactory.getLogger(PortNameMigration.class);
  private static final String NAME = "([A-Za-z][\\w.-]*)";
  private static final Pattern WITH_SWITCH =
      Pattern.compile("(?<=[=,/])" + NAME + "@(0x\\p{XDigit}{1,16})/(\\d{1,5})\\b");
  private static final Pattern IN_MIRROR =
      Pattern.compile("(?<=\\b(?:port|to)=)" + NAME + "@(\\d{1,5})(?!\\S)");
  private static final Pattern SWITCH = Pattern.compile("(?<!\\S)switch=(?:\\S*@)?(\\S+)");

  private PortNameMigration() {}

  /** Migrates the settings whenever they are imported, or their ports appear. */
  public static void start(AppControl apps, NetworkView view, ScheduledExecutorService thread) {
    Repeater check =
        new Repeater(
            thread,
            Duration.ofMillis(100),
            () -> {
              BuiltInApps.names().forEach(app -> migrate(app, apps, view));
              return false;
            });
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.PortChanged
          || (event instanceof NetworkEvent.ConfigurationChanged each
              && each.key().startsWith(Apps.KEY_PREFIX))) {
        check.wake();
      }
    });
    check.wake();
  }

  /** Every replica tries it, and all but the first fail, because the text has changed. */
  private static void migrate(String app, AppControl apps, NetworkView view) {
    String before = view.configuration().getOrDefault(Apps.settingsKey(app), "");
    if (!before.contains("@")) {
      return;
    }
    ObjectNode old = JsonSettings.object(before);
    ObjectNode settings = old.deepCopy();
    for (JsonNode setting : settings) {
      for (int i = 0; setting instanceof ArrayNode lines && i < lines.size(); i++) {
        lines.set(i, migrate(lines.get(i).asString(""), view.topology()));
      }
    }
    apps.settings(app)
        .filter(any -> !settings.equals(old))
        .ifPresent(stored -> {
          try {
            stored.check(settings);
            var _ =
                stored
                    .network()
                    .submit(
                        new NetworkCommand.ReplaceConfiguration(
                            Apps.settingsKey(app), before, Optional.of(settings.toString())));
          } catch (IllegalArgumentException e) {
            LOG.debug("the ports of app {} keep their numbers: {}", app, e.getMessage());
          }
        });
  }

  private static String migrate(String line, Topology topology) {
    Optional<String> sw = SWITCH.matcher(line).results().map(found -> found.group(1)).findFirst();
    return sw.isPresent()
        ? IN_MIRROR
            .matcher(line)
            .replaceAll(port -> hasPort(sw.get(), port.group(1), topology) ? "$1@$1" : "$0")
        : WITH_SWITCH
            .matcher(line)
            .replaceAll(
                port -> hasPort(port.group(2), port.group(1), topology) ? "$1@$2/$1" : "$0");
  }

  /** The port may have another number by now, for example if the settings come from a backup. */
  private static boolean hasPort(String sw, String name, Topology topology) {
    DatapathId dpid = DatapathId.parse(sw);
    return topology.portsOf(dpid).stream()
        .anyMatch(
            port -> PortRef.allOf(port.connectPoint(), topology).contains(new PortRef(dpid, name)));
  }
}
