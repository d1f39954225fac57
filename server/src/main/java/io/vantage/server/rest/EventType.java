package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.vantage.cluster.Leadership;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.SwitchMove;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.rest.NetworkResource.SwitchResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The types of events that clients can subscribe to, and their JSON forms. A restored partition has
 * no type: subscribers that missed events because of it see a gap.
 */
enum EventType {
  SWITCH_CHANGED(
      NetworkEvent.SwitchChanged.class,
      event -> List.of(event.sw().id()),
      event -> changed(event.change(), "switch", SwitchResponse.of(event.sw(), Optional.empty()))),
  PORT_CHANGED(
      NetworkEvent.PortChanged.class,
      event -> List.of(event.port().dpid()),
      event -> changed(event.change(), "port", event.port())),
  LINK_CHANGED(
      NetworkEvent.LinkChanged.class,
      event -> List.of(event.link().from().dpid(), event.link().to().dpid()),
      event -> changed(event.change(), "link", event.link())),
  HOST_CHANGED(
      NetworkEvent.HostChanged.class,
      event -> List.of(event.host().location().dpid(), event.before().dpid()),
      event -> changed(event.change(), "host", event.host())),
  FLOW_CHANGED(
      NetworkEvent.FlowChanged.class,
      event -> List.of(event.entry().rule().dpid()),
      event ->
          changed(
              event.change(),
              "flow",
              FlowsResource.FlowAnswer.of(
                  event.entry(), event.entry().reason(), Optional.empty()))),
  GROUP_CHANGED(
      NetworkEvent.GroupChanged.class,
      event -> List.of(event.entry().group().dpid()),
      event -> changed(event.change(), "group", event.entry())),
  METER_CHANGED(
      NetworkEvent.MeterChanged.class,
      event -> List.of(event.entry().meter().dpid()),
      event -> changed(event.change(), "meter", event.entry())),
  SWITCH_ASSIGNED(
      NetworkEvent.SwitchAssigned.class,
      event -> List.of(event.dpid()),
      event -> Map.of("assignment", event)),
  MOVE_CHANGED(
      NetworkEvent.MoveChanged.class,
      event -> List.of(event.move().dpid()),
      event -> Map.of("move", new MoveAnswer(event.move(), Optional.empty()))),
  MOVE_ENDED(
      NetworkEvent.MoveEnded.class,
      event -> List.of(event.move().dpid()),
      event -> Map.of("move", new MoveAnswer(event.move(), Optional.of(event.pauseNanos() / 1e6)))),
  CONFIGURATION_CHANGED(
      NetworkEvent.ConfigurationChanged.class, event -> List.of(), EventType::configuration),
  /** Replicated state of an app. */
  STATE_CHANGED(
      NetworkEvent.StateChanged.class,
      event -> List.of(),
      event -> changed(event.change(), "state", StateAnswer.of(event.entry()))),
  LEADERSHIP_CHANGED(
      Leadership.class,
      leadership -> List.of(),
      leadership -> ImmutableMap.of("term", leadership.term(), "leader", leadership.leader()));

  private record MoveAnswer(@JsonUnwrapped SwitchMove move, Optional<Double> pauseMs) {}

  private record StateAnswer(@JsonUnwrapped StateKey key, String value, long version) {
    static StateAnswer of(StateEntry entry) {
      return new StateAnswer(entry.key(), entry.value(), entry.version());
    }
  }

  private static final Map<Class<?>, EventType> BY_KIND =
      Maps.uniqueIndex(List.of(values()), type -> type.kind);

  private final Class<?> kind;
  private final Function<Object, List<DatapathId>> switches;

  /** Returns the JSON fields that only events of this type have. */
  final Function<Object, Map<String, ?>> fields;

  /**
   * @param switches returns the switches that an event is about
   * @param fields returns its JSON fields besides those that all events have
   */
  <E> EventType(
      Class<E> kind, Function<E, List<DatapathId>> switches, Function<E, Map<String, ?>> fields) {
    this.kind = kind;
    this.switches = event -> switches.apply(kind.cast(event));
    this.fields = event -> fields.apply(kind.cast(event));
  }

  /** Returns the type of an event class; empty if such events are not published. */
  static Optional<EventType> of(Class<?> kind) {
    return Optional.ofNullable(BY_KIND.get(kind));
  }

  boolean isAbout(DatapathId dpid, Object event) {
    return switches.apply(event).contains(dpid);
  }

  private static Map<String, ?> configuration(NetworkEvent.ConfigurationChanged event) {
    boolean isOpen = event.key().equals(SeerSettings.STRATEGY_KEY); // others may be secrets
    Optional<String> value = event.value().filter(known -> isOpen);
    return changed(
        event.value().isPresent() ? Change.PUT : Change.REMOVED,
        "configuration",
        new NetworkEvent.ConfigurationChanged(event.key(), value));
  }

  private static Map<String, ?> changed(Change change, String what, Object now) {
    return ImmutableMap.of("change", change, what, now);
  }
}
