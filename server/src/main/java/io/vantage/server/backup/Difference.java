package io.vantage.server.backup;

import static io.vantage.network.NetworkCommand.PutState.ANY_VERSION;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.MatchText;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AssignSwitch;
import io.vantage.network.NetworkCommand.DeclareSwitch;
import io.vantage.network.NetworkCommand.PutGroup;
import io.vantage.network.NetworkCommand.PutMeter;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommand.RemoveGroup;
import io.vantage.network.NetworkCommand.RemoveMeter;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.network.store.NetworkCommands;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.api.cluster.BackupApi.Edit;
import io.vantage.server.api.cluster.BackupApi.ItemChange;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.security.Tokens;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The changes that turn one desired state into another. Switches may be added, but they are never
 * removed.
 */
public final class Difference {
  /** The items of one kind that differ, by key. */
  private record Delta<K, V>(
      MapDifference<K, V> items, Function<K, String> name, Function<V, Object> text) {
    Map<K, V> put() {
      Map<K, V> all = new LinkedHashMap<>(items.entriesOnlyOnRight());
      items.entriesDiffering().forEach((key, values) -> all.put(key, values.rightValue()));
      return all;
    }

    Map<K, V> removed() {
      return items.entriesOnlyOnLeft();
    }

    Map<K, ?> of(Edit edit) {
      return switch (edit) {
        case ADD -> items.entriesOnlyOnRight();
        case CHANGE -> items.entriesDiffering();
        case REMOVE -> removed();
      };
    }

    Stream<ItemChange> changes(Edit edit) {
      return of(edit).keySet().stream()
          .map(key -> {
            var differing = items.entriesDiffering().get(key);
            V before = differing == null ? removed().get(key) : differing.leftValue();
            V after =
                differing == null ? items.entriesOnlyOnRight().get(key) : differing.rightValue();
            return new ItemChange(edit, name.apply(key), format(before), format(after));
          });
    }

    private Optional<String> format(V value) {
      return Optional.ofNullable(value).map(text).map(Object::toString);
    }
  }

  /** The key of a group or meter. */
  record OnSwitch(DatapathId dpid, int id) {
    static OnSwitch of(Group group) {
      return new OnSwitch(group.dpid(), group.id());
    }

    static OnSwitch of(Meter meter) {
      return new OnSwitch(meter.dpid(), meter.id());
    }

    @Override
    public String toString() {
      return Integer.toUnsignedString(id) + " of " + dpid;
    }
  }

  private final Delta<DatapathId, KnownSwitch> switches;
  private final Delta<OnSwitch, Meter> meters;
  private final Delta<OnSwitch, Group> groups;
  private final Delta<FlowKey, FlowRule> flows;
  private final Delta<StateKey, String> entries;
  private final Delta<String, String> configuration;

  Difference(DesiredState current, DesiredState target) {
    Set<DatapathId> known =
        current.switches().stream().map(each -> each.sw().id()).collect(toSet());
    List<KnownSwitch> unknown =
        target.switches().stream().filter(each -> !known.contains(each.sw().id())).toList();
    switches =
        new Delta<>(
            between(List.of(), unknown, each -> each.sw().id()),
            id -> "switch " + id,
            each -> "partition " + each.partition());
    meters =
        new Delta<>(
            between(current.meters(), target.meters(), OnSwitch::of),
            key -> "meter " + key,
            Export::of);
    groups =
        new Delta<>(
            between(current.groups(), target.groups(), OnSwitch::of),
            key -> "group " + key,
            Export::of);
    flows =
        new Delta<>(
            between(current.flows(), target.flows(), FlowRule::key),
            Difference::name,
            rule -> Export.of(rule).without(List.of("table", "priority", "match")));
    entries =
        new Delta<>(
            Maps.difference(current.entries(), target.entries()),
            Difference::name,
            text -> text.replace("\n", "; "));
    configuration =
        new Delta<>(
            Maps.difference(current.configuration(), target.configuration()),
            Difference::name,
            Difference::value);
  }

  private static <K, V> MapDifference<K, V> between(
      List<V> current, List<V> target, Function<V, K> key) {
    return Maps.difference(
        Maps.uniqueIndex(current, key::apply), Maps.uniqueIndex(target, key::apply));
  }

  private static String name(FlowKey key) {
    String match = key.match().equals(Match.ANY) ? "any" : MatchText.text(key.match());
    return "flow of %s, table %d, priority %d, match %s"
        .formatted(key.dpid(), key.table(), key.priority(), match);
  }

  private static String name(StateKey key) {
    return AppData.isRoutes(key)
        ? "routes"
        : Export.isIntent(key)
            ? "intent " + key.key()
            : "entry %s in %s of app %s".formatted(key.key(), key.collection(), key.app());
  }

  private static String name(String key) {
    if (key.startsWith(Tokens.KEY_PREFIX)) {
      return "token";
    }
    return key.startsWith(Apps.KEY_PREFIX) ? key.replace('.', ' ') : "configuration " + key;
  }

  /**
   * Formats a configuration value. The desired state of an app is shown in words, such as "running
   * 1.0".
   */
  private static String value(String text) {
    return DesiredApp.parse(text)
        .filter(app -> app.text().equals(text))
        .map(app -> ((app.run() ? "running " : "stopped ") + app.release().version()).strip())
        .orElse(text);
  }

  private Stream<Delta<?, ?>> all() {
    return Stream.of(switches, configuration, entries, meters, groups, flows);
  }

  public int count(Edit edit) {
    return all().mapToInt(delta -> delta.of(edit).size()).sum();
  }

  /** Returns whether nothing must change. */
  public boolean isEmpty() {
    return Stream.of(Edit.values()).allMatch(edit -> count(edit) == 0);
  }

  /** Returns up to {@code limit} changes, grouped by the kind of item. */
  public List<ItemChange> changes(int limit) {
    return all()
        .flatMap(
            delta -> Stream.of(Edit.values()).flatMap(edit -> delta.changes(edit).limit(limit)))
        .limit(limit)
        .toList();
  }

  /**
   * Returns the commands that apply the changes, as a list of steps. Each step must be committed
   * before the next one starts.
   *
   * <p>Apps are stopped before their state changes, and started after it is complete. Groups and
   * meters are added before the rules that use them, and removed after those rules. New rules are
   * added before old rules are removed.
   */
  List<List<? extends NetworkCommand>> steps(NetworkView view) {
    return List.of(
        each(switches.put(), (id, known) -> new AssignSwitch(id, known.partition())),
        each(switches.put(), (id, known) -> new DeclareSwitch(known.sw())),
        each(
            configuration.removed(),
            (key, value) -> fenced(view, key, new RemoveConfiguration(key))),
        configure(view, false),
        each(
            entries.removed(),
            (key, old) -> new RemoveState(view.partitionOf(key), key, ANY_VERSION)),
        each(
            entries.put(),
            (key, value) -> new PutState(view.partitionOf(key), key, value, ANY_VERSION)),
        each(meters.put(), (key, meter) -> new PutMeter(meter)),
        each(groups.put(), (key, group) -> new PutGroup(group)),
        NetworkCommands.addFlows(flows.put().values()),
        NetworkCommands.removeFlows(flows.removed().keySet()),
        each(groups.removed(), (key, group) -> new RemoveGroup(key.dpid(), key.id())),
        each(meters.removed(), (key, meter) -> new RemoveMeter(key.dpid(), key.id())),
        configure(view, true));
  }

  /**
   * Returns commands that set configuration values.
   *
   * @param starts true for the commands that start apps, false for all others
   */
  private List<NetworkCommand> configure(NetworkView view, boolean starts) {
    return each(
        Maps.filterEntries(
            configuration.put(), it -> starts == startsApp(it.getKey(), it.getValue())),
        (key, value) -> fenced(view, key, new SetConfiguration(key, value)));
  }

  private static NetworkCommand fenced(NetworkView view, String key, NetworkCommand change) {
    return DesiredApp.appOf(key)
        .map(app -> DesiredApp.withNewRun(view, app, change))
        .orElse(change);
  }

  private static boolean startsApp(String key, String value) {
    return DesiredApp.appOf(key)
        .flatMap(app -> DesiredApp.parse(value))
        .filter(DesiredApp::run)
        .isPresent();
  }

  private static <K, V> List<NetworkCommand> each(
      Map<K, V> items, BiFunction<K, V, NetworkCommand> command) {
    return items.entrySet().stream().map(it -> command.apply(it.getKey(), it.getValue())).toList();
  }
}
