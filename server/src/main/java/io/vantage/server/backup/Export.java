package io.vantage.server.backup;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.StoredIntent;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.runtime.apps.Apps;
import io.vantage.server.admin.IntentStore;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.GroupApi.GroupRequest;
import io.vantage.server.api.rules.MeterApi.MeterRequest;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the part of the desired state that users have configured to a document, which {@link
 * Import} can read. The items have the same form as the requests of the API. Equal states produce
 * equal documents.
 *
 * @param apps the built-in and installed apps, by name
 * @param isApp selects the owners that are apps. Their rules, groups and meters are left out,
 *     because apps derive them from their settings.
 */
record Export(DesiredState state, Map<String, DesiredApp> apps, Predicate<String> isApp) {
  static final int FORMAT = 1;

  /** A rule in which every field has its default value. */
  private static final JsonNode DEFAULT_RULE =
      Json.MAPPER.valueToTree(
          Json.requestReader(FlowRequest.class).apply(object().put("actions", "drop")));

  ObjectNode toJson() {
    ObjectNode document = object().put("format", FORMAT);
    ObjectNode configuration = document.putObject("configuration");
    new TreeMap<>(Maps.filterKeys(state.configuration(), key -> !key.startsWith(Apps.KEY_PREFIX)))
        .forEach(configuration::put);
    ObjectNode all = document.putObject("apps");
    new TreeMap<>(apps).forEach((name, app) -> all.set(name, app(name, app)));
    ObjectNode intents = document.putObject("intents");
    intents(state)
        .forEach(
            (key, intent) -> intents.set(key, Json.MAPPER.valueToTree(IntentRequest.of(intent))));
    AppData.write(state.entries(), document);
    document.putObject("switches").setAll(switches());
    return document;
  }

  private ObjectNode app(String name, DesiredApp app) {
    ObjectNode json = object().put("running", app.run());
    if (!app.run()
        && outlivesItsApp(name)
        && state.flows().stream().anyMatch(rule -> rule.owner().equals(name))) {
      json.put("keepsRules", true);
    }
    Map<String, JsonNode> settings = new TreeMap<>();
    settings(state, name).forEachEntry(settings::put);
    if (!settings.isEmpty()) {
      json.putObject("settings").setAll(settings);
    }
    return json;
  }

  /** Returns whether the rules of an owner stay in force when it stops, as those of a policy do. */
  static boolean outlivesItsApp(String owner) {
    return BuiltInApps.names().contains(owner)
        && !BuiltInApps.isForwarder(owner)
        && !BuiltInApps.create(owner).isOrdinary();
  }

  /** Returns the settings of an app that a user has set explicitly. */
  static ObjectNode settings(DesiredState state, String app) {
    return JsonSettings.object(state.configuration().getOrDefault(Apps.settingsKey(app), "{}"));
  }

  static boolean isIntent(StateKey key) {
    return key.equals(IntentStore.keyOf(key.key()));
  }

  /**
   * Returns the intents of operators, sorted by name.
   *
   * @throws ApiException if an intent cannot be decoded
   */
  static Map<String, Intent> intents(DesiredState state) {
    Map<String, Intent> all = new TreeMap<>();
    Maps.filterKeys(state.entries(), Export::isIntent)
        .forEach((key, text) -> {
          if (IntentCodec.decode(text).app().isEmpty()) {
            all.put(key.key(), intent(key.key(), text));
          }
        });
    return all;
  }

  private static Intent intent(String name, String text) {
    StoredIntent stored = IntentCodec.decode(text);
    return stored
        .intent()
        .orElseThrow(() -> ApiException.conflict("intent " + name + ": " + stored.error()));
  }

  private Map<String, ObjectNode> switches() {
    Map<String, ObjectNode> all = new TreeMap<>();
    Function<DatapathId, ObjectNode> sectionOf =
        id -> all.computeIfAbsent(id.toString(), key -> object());
    state.meters().stream()
        .filter(meter -> !isApp.test(meter.owner()))
        .sorted(Comparator.comparingInt(Meter::id))
        .forEach(
            it -> sectionOf.apply(it.dpid()).withObjectProperty("meters").set(id(it.id()), of(it)));
    state.groups().stream()
        .filter(group -> !isApp.test(group.owner()))
        .sorted(Comparator.comparing(Group::id, Integer::compareUnsigned))
        .forEach(
            it -> sectionOf.apply(it.dpid()).withObjectProperty("groups").set(id(it.id()), of(it)));
    state.flows().stream()
        .filter(includedRules())
        .map(rule -> Map.entry(rule, of(rule)))
        .sorted(
            Comparator.comparingInt((Map.Entry<FlowRule, ObjectNode> it) -> it.getKey().table())
                .thenComparingInt(it -> -it.getKey().priority())
                .thenComparing(it -> it.getValue().path("match").asString("")))
        .forEach(it ->
            sectionOf.apply(it.getKey().dpid()).withArrayProperty("flows").add(it.getValue()));
    return all;
  }

  /** Selects the rules that an export has. */
  Predicate<FlowRule> includedRules() {
    Set<DatapathId> withAppTables =
        Set.copyOf(Maps.filterValues(switchesById(), SwitchInfo::hasAppTables).keySet());
    return rule ->
        !isApp.test(rule.owner())
            && !(AppStage.isOwn(rule.table()) && withAppTables.contains(rule.dpid()));
  }

  Map<DatapathId, SwitchInfo> switchesById() {
    return Maps.uniqueIndex(Lists.transform(state.switches(), it -> it.sw()), SwitchInfo::id);
  }

  private static String id(int number) {
    return Integer.toUnsignedString(number);
  }

  /**
   * Converts a rule to JSON, without its datapath ID and without default values. The match and the
   * actions are each written as one string.
   */
  static ObjectNode of(FlowRule rule) {
    ObjectNode json = Json.MAPPER.valueToTree(FlowRequest.of(rule));
    json.remove("dpid");
    json.put("match", MatchText.text(rule.match()));
    json.put("actions", ActionText.text(rule.actions()));
    json.properties()
        .removeIf(it ->
            !it.getKey().equals("priority") && it.getValue().equals(DEFAULT_RULE.get(it.getKey())));
    return rule.match().equals(Match.ANY) ? json.without("match") : json;
  }

  static ObjectNode of(Group group) {
    return Json.MAPPER.valueToTree(GroupRequest.of(group));
  }

  static ObjectNode of(Meter meter) {
    return Json.MAPPER.valueToTree(MeterRequest.of(meter));
  }

  private static ObjectNode object() {
    return Json.MAPPER.createObjectNode();
  }
}
