package io.vantage.server.events;

import com.google.common.collect.Maps;
import io.vantage.cluster.Leadership;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.network.NetworkEvent;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.api.events.Event;
import io.vantage.server.api.events.Event.AppStateEntry;
import io.vantage.server.api.events.Event.ConfigurationEntry;
import io.vantage.server.api.events.Event.EventChange;
import io.vantage.server.api.events.Event.MoveProgress;
import io.vantage.server.api.events.Event.SwitchAssignment;
import io.vantage.server.api.events.Event.SwitchProperties;
import io.vantage.server.api.events.EventType;
import io.vantage.server.api.network.PortApi.PortResponse;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.rules.GroupApi.GroupResponse;
import io.vantage.server.api.rules.MeterApi.MeterResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Converts the events of the network and of the cluster to those of the API. */
final class EventMapper {
  /** How the internal events of one class are published. */
  record Mapping<E>(
      Class<E> source,
      EventType type,
      Function<E, List<DatapathId>> switches,
      Function<E, Event> content) {

    boolean isAbout(DatapathId dpid, Object event) {
      return switches.apply(source.cast(event)).contains(dpid);
    }

    Event convert(Object event) {
      return content.apply(source.cast(event));
    }
  }

  /**
   * The mapping for each class of event. The event that a snapshot has replaced a partition's state
   * has none. Subscribers that miss events because of the snapshot get a gap event.
   */
  static final Map<Class<?>, Mapping<?>> MAPPINGS =
      Maps.uniqueIndex(
          List.of(
              new Mapping<>(
                  NetworkEvent.SwitchChanged.class,
                  EventType.SWITCH_CHANGED,
                  event -> List.of(event.sw().id()),
                  event -> new Event.SwitchChanged(change(event.change()), properties(event.sw()))),
              new Mapping<>(
                  NetworkEvent.PortChanged.class,
                  EventType.PORT_CHANGED,
                  event -> List.of(event.port().dpid()),
                  event ->
                      new Event.PortChanged(change(event.change()), PortResponse.of(event.port()))),
              new Mapping<>(
                  NetworkEvent.LinkChanged.class,
                  EventType.LINK_CHANGED,
                  event -> List.of(event.link().from().dpid(), event.link().to().dpid()),
                  event -> new Event.LinkChanged(change(event.change()), event.link())),
              new Mapping<>(
                  NetworkEvent.HostChanged.class,
                  EventType.HOST_CHANGED,
                  event ->
                      List.of(event.host().location().dpid(), event.before().location().dpid()),
                  event ->
                      new Event.HostChanged(
                          change(event.change()), HostResponse.of(event.host(), Optional.empty()))),
              new Mapping<>(
                  NetworkEvent.FlowChanged.class,
                  EventType.FLOW_CHANGED,
                  event -> List.of(event.entry().rule().dpid()),
                  event -> new Event.FlowChanged(change(event.change()), flow(event.entry()))),
              new Mapping<>(
                  NetworkEvent.GroupChanged.class,
                  EventType.GROUP_CHANGED,
                  event -> List.of(event.entry().group().dpid()),
                  event ->
                      new Event.GroupChanged(
                          change(event.change()), GroupResponse.of(event.entry()))),
              new Mapping<>(
                  NetworkEvent.MeterChanged.class,
                  EventType.METER_CHANGED,
                  event -> List.of(event.entry().meter().dpid()),
                  event ->
                      new Event.MeterChanged(
                          change(event.change()), MeterResponse.of(event.entry()))),
              new Mapping<>(
                  NetworkEvent.SwitchAssigned.class,
                  EventType.SWITCH_ASSIGNED,
                  event -> List.of(event.dpid()),
                  event ->
                      new Event.SwitchAssigned(
                          new SwitchAssignment(event.dpid(), event.partition()))),
              new Mapping<>(
                  NetworkEvent.MoveChanged.class,
                  EventType.MOVE_CHANGED,
                  event -> List.of(event.move().dpid()),
                  event -> new Event.MoveChanged(new MoveProgress(event.move(), Optional.empty()))),
              new Mapping<>(
                  NetworkEvent.MoveEnded.class,
                  EventType.MOVE_ENDED,
                  event -> List.of(event.move().dpid()),
                  event ->
                      new Event.MoveEnded(
                          new MoveProgress(event.move(), Optional.of(event.pauseNanos() / 1e6)))),
              new Mapping<>(
                  NetworkEvent.ConfigurationChanged.class,
                  EventType.CONFIGURATION_CHANGED,
                  event -> List.of(),
                  EventMapper::configuration),
              new Mapping<>(
                  NetworkEvent.StateChanged.class,
                  EventType.STATE_CHANGED,
                  event -> List.of(),
                  event -> new Event.StateChanged(change(event.change()), state(event.entry()))),
              new Mapping<>(
                  Leadership.class,
                  EventType.LEADERSHIP_CHANGED,
                  event -> List.of(),
                  event -> new Event.LeadershipChanged(event.term(), event.leader()))),
          Mapping::source);

  private EventMapper() {}

  /** Returns whether an event has one of the types, and concerns the switch if one is given. */
  static boolean matches(Object event, Set<EventType> types, Optional<DatapathId> dpid) {
    Mapping<?> mapping = MAPPINGS.get(event.getClass());
    return mapping != null
        && types.contains(mapping.type)
        && (dpid.isEmpty() || mapping.isAbout(dpid.get(), event));
  }

  static Event convert(Object event) {
    return MAPPINGS.get(event.getClass()).convert(event);
  }

  private static EventChange change(NetworkEvent.Change change) {
    return EventChange.valueOf(change.name());
  }

  private static SwitchProperties properties(SwitchInfo sw) {
    return new SwitchProperties(
        sw.id(), sw.connected(), sw.version().toString(), sw.tables(), sw.description());
  }

  private static FlowResponse flow(FlowEntry entry) {
    return FlowResponse.of(entry, entry.reason(), Optional.empty(), Optional.empty());
  }

  private static AppStateEntry state(StateEntry entry) {
    StateKey key = entry.key();
    return new AppStateEntry(
        key.app(), key.collection(), key.key(), entry.value(), entry.version());
  }

  /** Publishes only the value of SEER's strategy, because other values may be secrets. */
  private static Event configuration(NetworkEvent.ConfigurationChanged event) {
    return new Event.ConfigurationChanged(
        event.value().isPresent() ? EventChange.PUT : EventChange.REMOVED,
        new ConfigurationEntry(
            event.key(),
            event.value().filter(value -> event.key().equals(SeerSettings.STRATEGY_KEY))));
  }
}
