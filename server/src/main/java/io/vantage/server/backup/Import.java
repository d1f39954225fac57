package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.model.InvalidFieldException.checkField;
import static io.vantage.server.backup.DocumentWalk.unknown;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Meter;
import io.vantage.network.DesiredState;
import io.vantage.network.StateKey;
import io.vantage.runtime.Apps;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.admin.IntentStore;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.api.FlowApi.FlowRequest;
import io.vantage.server.api.GroupApi;
import io.vantage.server.api.GroupApi.GroupRequest;
import io.vantage.server.api.IntentRequest;
import io.vantage.server.api.Json;
import io.vantage.server.api.Key;
import io.vantage.server.api.MeterApi.MeterRequest;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Types;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.DesiredApp;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.apps.StoredSettings;
import io.vantage.server.backup.Difference.OnSwitch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a document in the form of {@link Export}, and lays it over the present state. A section of
 * the document replaces all that an export would have in it; a missing section, or a missing app,
 * leaves things as they are. Changes nothing. Used by one thread.
 */
final class Import {
  /** Leaves room for the rest of a command. */
  private static final int MAX_ITEM_BYTES = 48_000;

  /** Stands for the number of a new intent while it is checked. */
  private static final IntentId NO_NUMBER = new IntentId(IntentId.MAX);

  /** An error that begins with the path of a setting. */
  private static final Pattern SETTING = Pattern.compile("((\\w++)[^ :]*+):? (.*)");

  private record AppSection(boolean running, Optional<ObjectNode> settings) {}

  private final Function<JsonNode, AppSection> appReader = Json.requestReader(AppSection.class);
  private final Function<JsonNode, IntentRequest> intentReader =
      Json.requestReader(IntentRequest.class);
  private final Function<JsonNode, FlowRequest> flowReader = Json.requestReader(FlowRequest.class);
  private final Function<JsonNode, GroupRequest> groupReader =
      Json.requestReader(GroupRequest.class);
  private final Function<JsonNode, MeterRequest> meterReader =
      Json.requestReader(MeterRequest.class);
  private final Function<JsonNode, String> textReader = Json.requestReader(String.class);

  private final AppControl apps;
  private final SeerControl seer;
  private final Export now;
  private final Predicate<String> isInternalKey;
  private final DocumentWalk walk = new DocumentWalk();
  private final Map<String, String> configuration;
  private final Map<StateKey, String> entries;
  private final Map<String, IntentRequest> newIntents = new LinkedHashMap<>();
  private final Map<FlowKey, FlowRule> flows;
  private final Map<OnSwitch, Group> groups;
  private final Map<OnSwitch, Meter> meters;

  Import(AppControl apps, SeerControl seer, Export now, Predicate<String> isInternalKey) {
    this.apps = apps;
    this.seer = seer;
    this.now = now;
    this.isInternalKey = isInternalKey;
    configuration = new TreeMap<>(now.state().configuration());
    entries = new TreeMap<>(now.state().entries());
    flows = new LinkedHashMap<>(Maps.uniqueIndex(now.state().flows(), FlowRule::key));
    groups = new LinkedHashMap<>(Maps.uniqueIndex(now.state().groups(), OnSwitch::of));
    meters = new LinkedHashMap<>(Maps.uniqueIndex(now.state().meters(), OnSwitch::of));
  }

  /** Reads a document, once. Returns its first errors, whose fields are paths in it. */
  List<FieldError> read(JsonNode document) {
    if (!document.path("format").equals(IntNode.valueOf(Export.FORMAT))) {
      return List.of(
          new FieldError("format", "must be " + Export.FORMAT + ", as 'vantage export' writes it"));
    }
    walk.fields(
        "",
        document,
        (name, section) -> {
          switch (name) {
            case "format" -> {}
            case "configuration" -> configuration(section);
            case "apps" -> walk.fields(name, section, this::app);
            case "intents" -> intents(section);
            case "switches" -> switches(section);
            default ->
                throw unknown(
                    "section", name, List.of("apps", "configuration", "intents", "switches"));
          }
        });
    return walk.errors();
  }

  /** Returns how many intents need a number. */
  int newIntents() {
    return newIntents.size();
  }

  /**
   * Returns the state that the document asks for.
   *
   * @param lastNumber the highest of the numbers that are reserved for new intents
   */
  DesiredState wanted(long lastNumber) {
    int number = Math.toIntExact(lastNumber - newIntents.size());
    for (Map.Entry<String, IntentRequest> each : newIntents.entrySet()) {
      put(each.getKey(), each.getValue().toIntent(new IntentId(++number)));
    }
    return new DesiredState(
        List.of(),
        List.copyOf(meters.values()),
        List.copyOf(groups.values()),
        List.copyOf(flows.values()),
        entries,
        configuration);
  }

  private void configuration(JsonNode section) {
    configuration.keySet().removeIf(key -> !key.startsWith(Apps.KEY_PREFIX));
    walk.fields(
        "configuration",
        section,
        (key, node) -> {
          checkArgument(!isInternalKey.test(new Key(key).name()), "is internal to the cluster");
          checkArgument(
              !key.startsWith(Apps.KEY_PREFIX), "belongs to an app; change it under apps");
          String value = fitting(textReader.apply(node));
          if (key.equals(SeerSettings.STRATEGY_KEY)
              && !value.equals(now.state().configuration().get(key))) {
            seer.requireStrategy("body", value);
          }
          configuration.put(key, value);
        });
  }

  private void app(String name, JsonNode node) {
    DesiredApp app = now.apps().get(name);
    if (app == null) {
      throw unknown("app", name, now.apps().keySet());
    }
    AppSection sent = appReader.apply(node);
    if (sent.running != app.run()) {
      configuration.put(DesiredApp.key(name), app.next(sent.running, "").text());
    }
    String text = sent.settings.map(JsonNode::toString).orElse("{}");
    ObjectNode settings =
        JsonSettings.object(text); // with numbers of the same types as when stored
    if (!settings.equals(Export.settings(now.state(), name))) {
      Optional<StoredSettings> stored = apps.settings(name);
      checkField(stored.isPresent(), "settings", "app %s has none", name);
      try {
        configuration.put(Apps.settingsKey(name), fitting(text));
        stored.get().check(settings);
      } catch (IllegalArgumentException e) {
        Matcher named = SETTING.matcher(String.valueOf(e.getMessage()));
        throw named.matches() && settings.has(named.group(2))
            ? new InvalidFieldException("settings." + named.group(1), named.group(3))
            : new InvalidFieldException("settings", e.getMessage());
      }
    }
  }

  private void intents(JsonNode section) {
    Map<String, Intent> known = Export.intents(now.state());
    known.keySet().stream()
        .filter(name -> !section.has(name))
        .map(IntentStore::keyOf)
        .forEach(entries::remove);
    walk.fields(
        "intents",
        section,
        (name, node) -> {
          Intent old = known.get(new Key(name).name());
          IntentRequest sent = intentReader.apply(node);
          Intent intent = sent.toIntent(old == null ? NO_NUMBER : old.id());
          if (old == null) {
            newIntents.put(name, sent);
          } else if (!intent.equals(old)) {
            put(name, intent);
          }
        });
  }

  private void put(String name, Intent intent) {
    entries.put(IntentStore.keyOf(name), IntentCodec.encode(intent));
  }

  private void switches(JsonNode section) {
    flows.values().removeIf(rule -> !now.isApp().test(rule.owner()));
    groups.values().removeIf(group -> !now.isApp().test(group.owner()));
    meters.values().removeIf(meter -> !now.isApp().test(meter.owner()));
    Set<DatapathId> known =
        now.state().switches().stream().map(it -> it.sw().id()).collect(toSet());
    walk.fields(
        "switches",
        section,
        (id, node) -> {
          DatapathId dpid = DatapathId.parse(id);
          checkArgument(known.contains(dpid), "no switch %s; it must have connected once", dpid);
          walk.fields(
              "switches." + id,
              node,
              (kind, items) -> items("switches." + id + "." + kind, kind, dpid, items));
        });
  }

  private void items(String path, String kind, DatapathId dpid, JsonNode items) {
    switch (kind) {
      case "flows" -> {
        checkArgument(
            items.isArray() || items.isNull(), "must be a list, got %s", Types.kind(items));
        for (int i = 0; i < items.size(); i++) {
          JsonNode item = items.get(i);
          walk.at(path + "[" + i + "]", () -> flow(dpid, flowReader.apply(item)));
        }
      }
      case "groups" ->
          walk.fields(
              path,
              items,
              (id, item) -> {
                Group group = groupReader.apply(item).toGroup(dpid, id(id, 0, GroupApi.MAX_ID));
                add(groups, OnSwitch.of(group), group, Group::owner, "ID");
              });
      case "meters" ->
          walk.fields(
              path,
              items,
              (id, item) -> {
                Meter meter = meterReader.apply(item).toMeter(dpid, id(id, 1, Integer.MAX_VALUE));
                add(meters, OnSwitch.of(meter), meter, Meter::owner, "ID");
              });
      default -> throw unknown("field", kind, List.of("flows", "groups", "meters"));
    }
  }

  private void flow(DatapathId dpid, FlowRequest sent) {
    checkField(sent.dpid().orElse(dpid).equals(dpid), "dpid", "must be %s", dpid);
    FlowRule rule = sent.toRule(dpid);
    checkArgument(
        !rule.hasTimeout(), "a rule with a timeout cannot be kept; use 'vantage flow add'");
    add(flows, rule.key(), rule, FlowRule::owner, "table, priority and match");
  }

  private <K, V> void add(Map<K, V> all, K key, V item, Function<V, String> owner, String same) {
    String own = owner.apply(item);
    checkField(!now.isApp().test(own), "owner", "%s makes its own; choose another name", own);
    V other = all.putIfAbsent(key, item);
    if (other != null) {
      String whose =
          now.isApp().test(owner.apply(other))
              ? "one of app " + owner.apply(other)
              : "an earlier one";
      throw new IllegalArgumentException("has the same " + same + " as " + whose);
    }
  }

  private static int id(String text, long min, long max) {
    Long id = Longs.tryParse(text);
    checkArgument(id != null && id >= min && id <= max, "must be an ID from %s to %s", min, max);
    return id.intValue();
  }

  private static String fitting(String value) {
    int bytes = value.getBytes(UTF_8).length;
    checkArgument(bytes <= MAX_ITEM_BYTES, "has %s bytes; at most %s fit", bytes, MAX_ITEM_BYTES);
    return value;
  }
}
