package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.model.InvalidFieldException.checkField;
import static io.vantage.server.backup.DocumentWalk.unknown;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.TableMigration;
import io.vantage.server.api.Json;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.GroupApi.GroupRequest;
import io.vantage.server.api.rules.MeterApi.MeterRequest;
import io.vantage.server.api.schema.Types;
import io.vantage.server.backup.Difference.OnSwitch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Reads the section {@code switches} of an export, and computes the rules, groups and meters that
 * result from it. This class is not thread-safe.
 */
final class SwitchSection {
  private final Function<JsonNode, FlowRequest> flowReader = Json.requestReader(FlowRequest.class);
  private final Function<JsonNode, GroupRequest> groupReader =
      Json.requestReader(GroupRequest.class);
  private final Function<JsonNode, MeterRequest> meterReader =
      Json.requestReader(MeterRequest.class);

  private final Export current;
  private final DocumentWalk walk;
  private final Map<DatapathId, SwitchInfo> known;

  final Map<FlowKey, FlowRule> flows;
  final Map<OnSwitch, Group> groups;
  final Map<OnSwitch, Meter> meters;

  /** The switches that the section names, and that have never connected. */
  final Map<DatapathId, SwitchInfo> newSwitches = new TreeMap<>();

  final List<String> warnings = new ArrayList<>();

  SwitchSection(Export current, DocumentWalk walk) {
    this.current = current;
    this.walk = walk;
    known = current.switchesById();
    flows = new LinkedHashMap<>(Maps.uniqueIndex(current.state().flows(), FlowRule::key));
    groups = new LinkedHashMap<>(Maps.uniqueIndex(current.state().groups(), OnSwitch::of));
    meters = new LinkedHashMap<>(Maps.uniqueIndex(current.state().meters(), OnSwitch::of));
  }

  void read(JsonNode section) {
    flows.values().removeIf(current.includedRules());
    groups.values().removeIf(group -> !current.isApp().test(group.owner()));
    meters.values().removeIf(meter -> !current.isApp().test(meter.owner()));
    walk.fields("switches", section, (id, node) -> read("switches." + id, sw(id), node));
  }

  /**
   * A switch needs its rules before it connects, because it would filter nothing meanwhile. Until
   * it describes itself, it is taken for the usual Open vSwitch.
   */
  private SwitchInfo sw(String id) {
    DatapathId dpid = DatapathId.parse(id);
    if (!known.containsKey(dpid) && !newSwitches.containsKey(dpid)) {
      SwitchDescription assumed = new SwitchDescription("", "Open vSwitch", "", "", "");
      newSwitches.put(
          dpid,
          new SwitchInfo(dpid, OpenFlowVersion.OF_1_3, assumed, AppStage.TABLES_NEEDED, false));
      warnings.add("switch %s has never connected. It gets its rules when it does".formatted(dpid));
    }
    return known.getOrDefault(dpid, newSwitches.get(dpid));
  }

  private void read(String path, SwitchInfo sw, JsonNode node) {
    Map<String, FlowRule> rulesByPath = new LinkedHashMap<>();
    Map<String, Group> groupsByPath = new LinkedHashMap<>();
    walk.fields(
        path,
        node,
        (kind, items) -> {
          switch (kind) {
            case "flows" -> rulesByPath.putAll(rules(path + ".flows", sw.id(), items));
            case "groups" -> groupsByPath.putAll(groups(path + ".groups", sw.id(), items));
            case "meters" -> meters(path + ".meters", sw.id(), items);
            default -> throw unknown("field", kind, List.of("flows", "groups", "meters"));
          }
        });
    TableMigration migration = migration(sw, rulesByPath.values(), groupsByPath.values());
    if (!migration.isEmpty()) {
      warnings.add(
          "on switch %s, the file uses tables that Vantage needs, so %s"
              .formatted(sw.id(), migration.text()));
    }
    rulesByPath.forEach((at, rule) -> walk.at(at, () -> add(migration.apply(rule))));
    groupsByPath.forEach((at, group) ->
        walk.at(
            at, () -> add(groups, OnSwitch.of(group), migration.apply(group), Group::owner, "ID")));
  }

  private TableMigration migration(
      SwitchInfo sw, Collection<FlowRule> rules, Collection<Group> groupsOfSwitch) {
    Set<Integer> ofApps = new HashSet<>(OldTables.ofApps(current.state().configuration()));
    rules.forEach(rule -> ofApps.remove(rule.table()));
    return TableMigration.of(sw.hasAppTables() ? rules : List.of(), groupsOfSwitch, ofApps);
  }

  private Map<String, FlowRule> rules(String path, DatapathId dpid, JsonNode items) {
    checkArgument(items.isArray() || items.isNull(), "must be a list, got %s", Types.kind(items));
    Map<String, FlowRule> rules = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i++) {
      JsonNode item = items.get(i);
      String at = path + "[" + i + "]";
      walk.at(
          at,
          () -> {
            FlowRequest request = flowReader.apply(item);
            checkField(request.dpid().orElse(dpid).equals(dpid), "dpid", "must be %s", dpid);
            rules.put(at, request.toRule(dpid, TargetSwitch.ANY));
          });
    }
    return rules;
  }

  private Map<String, Group> groups(String path, DatapathId dpid, JsonNode items) {
    Map<String, Group> read = new LinkedHashMap<>();
    walk.fields(
        path,
        items,
        (id, item) ->
            read.put(
                path + "." + id,
                groupReader.apply(item).toGroup(dpid, id(id, 0, GroupApi.MAX_ID))));
    return read;
  }

  private void meters(String path, DatapathId dpid, JsonNode items) {
    walk.fields(
        path,
        items,
        (id, item) -> {
          Meter meter = meterReader.apply(item).toMeter(dpid, id(id, 1, Integer.MAX_VALUE));
          add(meters, OnSwitch.of(meter), meter, Meter::owner, "ID");
        });
  }

  private void add(FlowRule rule) {
    checkArgument(!rule.allows(), "the action allow is for apps. Use goto_table");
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
}
