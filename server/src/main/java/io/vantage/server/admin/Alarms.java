package io.vantage.server.admin;

import com.google.common.collect.Streams;
import io.vantage.apps.facts.FactTypes;
import io.vantage.apps.forwarding.protection.ProtectionStatus;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.PartitionLog;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.RuleText;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.FactStore;
import io.vantage.network.KnownLinks;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.names.Names;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.OwnRules;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.AlarmApi.AlarmKind;
import io.vantage.server.api.network.AlarmApi.AlarmResponse;
import io.vantage.server.apps.AppControl;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the active alarms of the cluster, its switches and their ports. */
public record Alarms(
    ReplicatedState state,
    AppControl apps,
    ClusterHealth health,
    SwitchAccess access,
    SwitchConnections connections) {

  /** Returns all alarms, or only those of one switch. */
  public List<AlarmResponse> list(Optional<DatapathId> switchFilter) {
    List<DatapathId> switches = state.switches(switchFilter);
    Names names = state.names();
    return Streams.concat(
            switchFilter.isEmpty() ? ofCluster().stream() : Stream.empty(),
            switches.stream().flatMap(this::ofSwitch),
            Streams.concat(ofPorts(), smallMtus())
                .filter(alarm -> switches.contains(alarm.dpid().orElseThrow())),
            failedLinks(switches, names))
        .map(alarm -> named(alarm, names))
        .toList();
  }

  private static AlarmResponse named(AlarmResponse alarm, Names names) {
    Optional<String> name =
        alarm
            .dpid()
            .map(dpid -> names.insertInto(dpid + alarm.port().map(port -> "/" + port).orElse("")));
    return new AlarmResponse(
        alarm.dpid(), alarm.port(), name, alarm.kind(), alarm.since(), alarm.message());
  }

  private List<AlarmResponse> ofCluster() {
    List<AlarmResponse> alarms = new ArrayList<>();
    health
        .outage()
        .ifPresent(why -> alarms.add(alarm(Optional.empty(), AlarmKind.NO_MAJORITY, why)));
    health
        .unreachable()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.UNREACHABLE, why)));
    health
        .faults()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.REPLICA_FAULT, why)));
    health
        .wrongClocks()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.CLOCK_DIFFERS, why)));
    apps.outages().forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.APP_CRASHED, why)));
    for (String app : apps.withoutStandby()) {
      String message = "app %s has no standby. 'vantage app list' shows why".formatted(app);
      alarms.add(alarm(Optional.empty(), AlarmKind.APP_WITHOUT_STANDBY, message));
    }
    apps.local.composer.conflicts.all().stream()
        .filter(conflict -> isPresent(conflict.winner()) && isPresent(conflict.loser()))
        .forEach(conflict ->
            alarms.add(alarm(Optional.empty(), AlarmKind.APP_CONFLICT, conflict.message())));
    unreadableFacts()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.UNREADABLE_FACT, why)));
    connections
        .restoreAlarms()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.AWAITS_RESTORE, why)));
    connections
        .versionAlarms()
        .forEach(why -> alarms.add(alarm(Optional.empty(), AlarmKind.UNSUPPORTED_VERSION, why)));
    for (PartitionLog log : state.cluster().partitions().values()) {
      for (PartitionAlarm alarm : log.alarms()) {
        AlarmKind kind = AlarmKind.valueOf(alarm.kind().name());
        String message = "partition " + log.id() + ": " + alarm.what();
        alarms.add(
            new AlarmResponse(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                kind,
                Optional.of(alarm.since()),
                message));
      }
    }
    return alarms;
  }

  private boolean isPresent(String owner) {
    return apps.local.runs(owner)
        || state.view().assignments().keySet().stream()
            .anyMatch(dpid ->
                new OwnRules(state.view(), owner).on(dpid, _ -> true).findAny().isPresent());
  }

  private Stream<String> unreadableFacts() {
    return FactTypes.ALL.stream()
        .flatMap(type ->
            FactStore.unreadable(state.view(), type).stream()
                .map(app ->
                    "another version of app %s has stored a fact '%s' that cannot be read, so the rules that depend on it do not change. Start the app, or run 'vantage app stop %1$s --clear'"
                        .formatted(app, type.getSimpleName())));
  }

  private Stream<AlarmResponse> ofSwitch(DatapathId dpid) {
    Optional<String> unreachable =
        Optional.ofNullable(state.topology().switches().get(dpid))
            .flatMap(known ->
                access
                    .whyUnreachable(dpid)
                    .or(() ->
                        Optional.of("not connected to any replica")
                            .filter(text -> !known.connected())));
    return Streams.concat(
        refusals(dpid).stream(),
        ClosedSwitch.rulesOn(state.view(), dpid)
            .map(rule ->
                alarm(
                    Optional.of(dpid),
                    AlarmKind.BLOCKED,
                    rule.purpose().text() + ". Change the switch, or the app's settings")),
        unreachable.stream().map(why -> alarm(Optional.of(dpid), AlarmKind.UNREACHABLE, why)),
        access.of(dpid).duplicate().stream()
            .map(why -> alarm(Optional.of(dpid), AlarmKind.DUPLICATE_ID, why)));
  }

  /** Returns one alarm for all rules, groups and meters that a switch has refused. */
  private Optional<AlarmResponse> refusals(DatapathId dpid) {
    NetworkView view = state.view();
    Collection<FlowEntry> rules = view.rules(dpid).select(any -> true, FlowState.FAILED);
    List<String> refused =
        Streams.concat(
                rules.stream()
                    .limit(1)
                    .map(entry ->
                        "the rule '%s' of %s: %s%s"
                            .formatted(
                                RuleText.text(entry.rule()),
                                entry.rule().owner(),
                                new MissingReferences(view).reason(entry),
                                rules.size() > 1
                                    ? ", and " + (rules.size() - 1) + " more rules"
                                    : "")),
                view.groups(dpid).stream()
                    .filter(entry -> entry.state() == FlowState.FAILED)
                    .limit(1)
                    .map(entry ->
                        "the group "
                            + Integer.toUnsignedString(entry.group().id())
                            + ": "
                            + entry.reason()),
                view.meters(dpid).stream()
                    .filter(entry -> entry.state() == FlowState.FAILED)
                    .limit(1)
                    .map(entry -> "the meter " + entry.meter().id() + ": " + entry.reason()))
            .toList();
    return refused.isEmpty()
        ? Optional.empty()
        : Optional.of(
            alarm(
                Optional.of(dpid),
                AlarmKind.REFUSED,
                "the switch has refused " + String.join(". It has refused ", refused)));
  }

  /**
   * Returns one alarm for each link. One between two disconnected switches would say nothing new.
   */
  private Stream<AlarmResponse> failedLinks(List<DatapathId> switches, Names names) {
    Topology topology = state.topology();
    return topology.failedLinks().stream()
        .filter(link -> link.startsAtSmallerPort() || topology.links().contains(link.reversed()))
        .filter(link -> endsAtAny(link, switches) && endsAtAny(link, topology.connected()))
        .map(link ->
            new AlarmResponse(
                Optional.of(link.from().dpid()),
                Optional.of(new PortNumber(link.from().port())),
                Optional.empty(),
                AlarmKind.LINK_DOWN,
                KnownLinks.failedAt(link, state.view()),
                names.insertInto(
                    "the link to %s is down%s. If it will not return, run 'vantage link forget %s'"
                        .formatted(
                            link.to(),
                            topology.links().contains(link.reversed()) ? " in this direction" : "",
                            link.from()))));
  }

  private static boolean endsAtAny(Link link, Collection<DatapathId> switches) {
    return switches.contains(link.from().dpid()) || switches.contains(link.to().dpid());
  }

  /** Returns one alarm for each switch, with the command for all its ports. */
  private Stream<AlarmResponse> smallMtus() {
    Map<DatapathId, List<String>> commands = new TreeMap<>();
    Topology topology = state.topology();
    ProtectionStatus.portsWithSmallMtu(state.view()).stream()
        .flatMap(port -> Stream.ofNullable(topology.ports().get(port)))
        .forEach(port ->
            commands
                .computeIfAbsent(port.dpid(), first -> new ArrayList<>())
                .add(
                    "set interface %s mtu_request=%d"
                        .formatted(port.name(), LinkMeasurement.MTU_FOR_TWO_TAGS)));
    return commands.entrySet().stream()
        .map(each ->
            alarm(
                Optional.of(each.getKey()),
                AlarmKind.SMALL_MTU,
                "full-size frames of a segment or VLAN would be lost on the detour around a failed link. Raise the MTU with 'sudo ovs-vsctl %s'"
                    .formatted(String.join(" -- ", each.getValue()))));
  }

  private Stream<AlarmResponse> ofPorts() {
    return PortAlarm.active(state.view(), System.currentTimeMillis())
        .map(each ->
            alarm(
                each.port(),
                AlarmKind.valueOf(each.kind().name()),
                each.sinceMillis(),
                each.kind() == PortAlarm.Kind.BLOCKED
                    ? each.message()
                    : state.names().insertInto(each.message())));
  }

  private static AlarmResponse alarm(Optional<DatapathId> dpid, AlarmKind kind, String message) {
    return new AlarmResponse(
        dpid, Optional.empty(), Optional.empty(), kind, Optional.empty(), message);
  }

  private static AlarmResponse alarm(
      ConnectPoint port, AlarmKind kind, long sinceMillis, String message) {
    return new AlarmResponse(
        Optional.of(port.dpid()),
        Optional.of(new PortNumber(port.port())),
        Optional.empty(),
        kind,
        Optional.of(Instant.ofEpochMilli(sinceMillis)),
        message);
  }
}
