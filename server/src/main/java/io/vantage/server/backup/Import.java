package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.model.InvalidFieldException.checkField;
import static io.vantage.server.backup.DocumentWalk.unknown;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.model.DatapathId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.northbound.InvalidSettingException;
import io.vantage.runtime.apps.Apps;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.admin.IntentStore;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.api.Json;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.GroupApi.GroupRequest;
import io.vantage.server.api.rules.MeterApi.MeterRequest;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.Types;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.apps.StoredSettings;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.backup.Difference.OnSwitch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads a document in the format of {@link Export}, and computes the state that results from
 * applying it. It does not change the cluster.
 *
 * <p>Each section of the document replaces everything that an export would contain in that section.
 * If a section or an app is missing from the document, it stays unchanged. This class is not
 * thread-safe.
 */
final class Import {
  /**
   * The maximum size of one value. It leaves space for the rest of the command that stores the
   * value.
   */
  private static final int MAX_ITEM_BYTES = 48_000;

  /** The placeholder for the ID of a new intent during validation. */
  private static final IntentId PLACEHOLDER_ID = new IntentId(IntentId.MAX);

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
  private final Export current;
  private final Predicate<String> isInternalKey;
  private final DocumentWalk walk = new DocumentWalk();
  private final Map<String, String> configuration;
  private final Map<StateKey, String> entries;
  private final Map<String, IntentRequest> newIntents = new LinkedHashMap<>();
  private final Map<FlowKey, FlowRule> flows;
  private final Map<OnSwitch, Group> groups;
  private final Map<OnSwitch, Meter> meters;

  Import(AppControl apps, SeerControl seer, Export current, Predicate<String> isInternalKey) {
    this.apps = apps;
    this.seer = seer;
    this.current = current;
    this.isInternalKey = isInternalKey;
    configuration = new TreeMap<>(current.state().configuration());
    entries = new TreeMap<>(current.state().entries());
    flows = new LinkedHashMap<>(Maps.uniqueIndex(current.state().flows(), FlowRule::key));
    groups = new LinkedHashMap<>(Maps.uniqueIndex(current.state().groups(), OnSwitch::of));
    meters = new LinkedHashMap<>(Maps.uniqueIndex(current.state().meters(), OnSwitch::of));
  }

  /**
   * Reads a document, and returns its first errors. The field of each error is a path in the
   * document. Call this method only once.
   */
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

  /** Returns the number of new intents, each of which needs an ID. */
  int newIntents() {
    return newIntents.size();
  }

  /**
   * Returns the state that results from the import.
   *
   * @param lastNumber the highest of the IDs that have been reserved for the new intents
   */
  DesiredState targetState(long lastNumber) {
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
              !key.startsWith(Apps.KEY_PREFIX), "belongs to an app. Change it under apps");
          String value = requireMaxSize(textReader.apply(node));
          if (key.equals(SeerSettings.STRATEGY_KEY)
              && !value.equals(current.state().configuration().get(key))) {
            seer.requireStrategy("body", value);
          }
          configuration.put(key, value);
        });
  }

  private void app(String name, JsonNode node) {
    DesiredApp app = current.apps().get(name);
    AppSection request = appReader.apply(node);
    if (app == null && !request.running && request.settings.isEmpty()) {
      return; // An export lists all stopped apps, and this cluster may lack one of them.
    } else if (app == null) {
      throw unknown("app", name, current.apps().keySet());
    }
    if (request.running != app.run()) {
      configuration.put(DesiredApp.key(name), app.next(request.running, "").text());
    }
    String text = request.settings.map(JsonNode::toString).orElse("{}");
    ObjectNode settings =
        // Parse the text again, so that numbers have the same Java types as in the stored settings.
        JsonSettings.object(text);
    if (!settings.equals(Export.settings(current.state(), name))) {
      Optional<StoredSettings> stored = apps.settings(name);
      checkField(stored.isPresent(), "settings", "app %s has none", name);
      try {
        configuration.put(Apps.settingsKey(name), requireMaxSize(text));
        stored.get().check(settings);
      } catch (IllegalArgumentException e) {
        throw e instanceof InvalidSettingException invalid
            ? new InvalidFieldException("settings." + invalid.path(), invalid.rule())
            : new InvalidFieldException("settings", e.getMessage());
      }
    }
  }

  private void intents(JsonNode section) {
    Map<String, Intent> known = Export.intents(current.state());
    known.keySet().stream()
        .filter(name -> !section.has(name))
        .map(IntentStore::keyOf)
        .forEach(entries::remove);
    walk.fields(
        "intents",
        section,
        (name, node) -> {
          Intent old = known.get(new Key(name).name());
          IntentRequest request = intentReader.apply(node);
          Intent intent = request.toIntent(old == null ? PLACEHOLDER_ID : old.id());
          if (old == null) {
            newIntents.put(name, request);
          } else if (!intent.equals(old)) {
            put(name, intent);
          }
        });
  }

  private void put(String name, Intent intent) {
    entries.put(IntentStore.keyOf(name), IntentCodec.encode(intent));
  }

  private void switches(JsonNode section) {
    flows.values().removeIf(current::includes);
    groups.values().removeIf(group -> !current.isApp().test(group.owner()));
    meters.values().removeIf(meter -> !current.isApp().test(meter.owner()));
    Set<DatapathId> known =
        current.state().switches().stream().map(it -> it.sw().id()).collect(toSet());
    walk.fields(
        "switches",
        section,
        (id, node) -> {
          DatapathId dpid = DatapathId.parse(id);
          checkArgument(known.contains(dpid), "no switch %s. It must have connected once", dpid);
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

  private void flow(DatapathId dpid, FlowRequest request) {
    checkField(request.dpid().orElse(dpid).equals(dpid), "dpid", "must be %s", dpid);
    FlowRule rule = request.toRule(dpid, TargetSwitch.ANY);
    checkArgument(
        !rule.allows() && !AppStage.isOwn(rule.table()) && !AppStage.combines(rule.table()),
        "the action allow, and the tables 20 to 51 and from 246 on, are for apps. Use goto_table, or another table");
    checkArgument(
        !rule.hasTimeout(), "a rule with a timeout cannot be kept. Use 'vantage flow add'");
    add(flows, rule.key(), rule, FlowRule::owner, "table, priority and match");
  }

  private <K, V> void add(
      Map<K, V> all, K key, V item, Function<V, String> owner, String keyFields) {
    String itemOwner = owner.apply(item);
    checkField(
        !current.isApp().test(itemOwner),
        "owner",
        "%s makes its own. Choose another name",
        itemOwner);
    V other = all.putIfAbsent(key, item);
    if (other != null) {
      String otherItem =
          current.isApp().test(owner.apply(other))
              ? "one of app " + owner.apply(other)
              : "an earlier one";
      throw new IllegalArgumentException("has the same " + keyFields + " as " + otherItem);
    }
  }

  private static int id(String text, long min, long max) {
    Long id = Longs.tryParse(text);
    checkArgument(id != null && id >= min && id <= max, "must be an ID from %s to %s", min, max);
    return id.intValue();
  }

  private static String requireMaxSize(String value) {
    int bytes = value.getBytes(UTF_8).length;
    checkArgument(bytes <= MAX_ITEM_BYTES, "has %s bytes. At most %s fit", bytes, MAX_ITEM_BYTES);
    return value;
  }
}
