package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.model.InvalidFieldException.checkField;
import static io.vantage.server.backup.DocumentWalk.unknown;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.SwitchInfo;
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
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.JsonSettings;
import io.vantage.server.apps.StoredSettings;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.switches.PortSetting;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
 * If a section or an app is missing from the document, it stays unchanged. {@link AppData} and
 * {@link TimedRules} name the exceptions. This class is not thread-safe.
 */
final class Import {
  /**
   * The maximum size of one value. It leaves space for the rest of the command that stores the
   * value.
   */
  static final int MAX_ITEM_BYTES = 48_000;

  /** The placeholder for the ID of a new intent during validation. */
  private static final IntentId PLACEHOLDER_ID = new IntentId(IntentId.MAX);

  private record AppSection(
      boolean running, Optional<Boolean> keepsRules, Optional<ObjectNode> settings) {}

  private final Function<JsonNode, AppSection> appReader = Json.requestReader(AppSection.class);
  private final Function<JsonNode, IntentRequest> intentReader =
      Json.requestReader(IntentRequest.class);

  private final Function<JsonNode, String> textReader = Json.requestReader(String.class);

  private final AppControl apps;
  private final SeerControl seer;
  private final Export current;
  private final Predicate<String> isInternalKey;
  private final DocumentWalk walk = new DocumentWalk();
  private final Map<String, String> configuration;
  private final Map<StateKey, String> entries;
  private final Map<String, IntentRequest> newIntents = new LinkedHashMap<>();
  private final AppData appData;
  private final SwitchSection switches;
  private final Set<String> cleared = new TreeSet<>();

  Import(AppControl apps, SeerControl seer, Export current, Predicate<String> isInternalKey) {
    this.apps = apps;
    this.seer = seer;
    this.current = current;
    this.isInternalKey = isInternalKey;
    configuration = new TreeMap<>(current.state().configuration());
    entries = new TreeMap<>(current.state().entries());
    appData = new AppData(entries, walk);
    switches = new SwitchSection(current, walk);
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
            case "routes" -> appData.readRoutes(section);
            case "maps" -> appData.readMaps(section);
            case "counters" -> appData.readCounters(section);
            case "switches" -> switches.read(section);
            default ->
                throw unknown(
                    "section",
                    name,
                    List.of(
                        "apps",
                        "configuration",
                        "counters",
                        "intents",
                        "maps",
                        "routes",
                        "switches"));
          }
        });
    return walk.errors();
  }

  /** Returns the switches that the document has rules for, and that the cluster does not know. */
  Collection<SwitchInfo> newSwitches() {
    return switches.newSwitches.values();
  }

  /** Returns the apps that the import stops, and whose rules it must remove. */
  Set<String> clearedApps() {
    return cleared;
  }

  List<String> warnings() {
    return switches.warnings;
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
        List.copyOf(switches.meters.values()),
        List.copyOf(switches.groups.values()),
        List.copyOf(switches.flows.values()),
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
          PortSetting.check(key, value);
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
    if (app.run()
        && !request.running
        && Export.outlivesItsApp(name)
        && !request.keepsRules.orElse(false)) {
      cleared.add(name);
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

  static String requireMaxSize(String value) {
    int bytes = value.getBytes(UTF_8).length;
    checkArgument(bytes <= MAX_ITEM_BYTES, "has %s bytes. At most %s fit", bytes, MAX_ITEM_BYTES);
    return value;
  }
}
