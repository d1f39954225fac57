package io.vantage.server.api.events;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.base.CaseFormat;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.SwitchDescription;
import io.vantage.network.SwitchMove;
import io.vantage.server.api.Json;
import io.vantage.server.api.network.PortApi.PortResponse;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.rules.GroupApi.GroupResponse;
import io.vantage.server.api.rules.MeterApi.MeterResponse;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The content of an event in the stream. In JSON, its fields follow those of an {@link
 * EventHeader}. The type in the header is the name of the record, such as {@code link-changed}.
 */
public sealed interface Event {
  /** Whether an object was added or changed, or else removed. */
  enum EventChange {
    PUT,
    REMOVED
  }

  /**
   * The fields that all events have.
   *
   * @param index the log entry that caused the event, if there is one
   * @param sequence the number of the event within that entry
   */
  record EventHeader(
      String type, PartitionId partition, Optional<Long> index, Optional<Integer> sequence) {}

  /** The properties of a switch that its partition stores. */
  record SwitchProperties(
      DatapathId id,
      boolean connected,
      String openflow,
      int tables,
      @JsonUnwrapped SwitchDescription description) {}

  /** The progress of a switch's move to another partition. */
  record MoveProgress(@JsonUnwrapped SwitchMove details, Optional<Double> pauseMs) {}

  /** The partition of a switch. */
  record SwitchAssignment(DatapathId dpid, PartitionId partition) {}

  /** A configuration key. Its value is missing if it may be a secret. */
  record ConfigurationEntry(String key, Optional<String> value) {}

  /** An entry of an app's replicated state. */
  record AppStateEntry(String app, String collection, String key, String value, long version) {}

  record SwitchChanged(EventChange change, @JsonProperty("switch") SwitchProperties properties)
      implements Event {}

  record PortChanged(EventChange change, PortResponse port) implements Event {}

  record LinkChanged(EventChange change, Link link) implements Event {}

  record HostChanged(EventChange change, HostResponse host) implements Event {}

  record FlowChanged(EventChange change, FlowResponse flow) implements Event {}

  record GroupChanged(EventChange change, GroupResponse group) implements Event {}

  record MeterChanged(EventChange change, MeterResponse meter) implements Event {}

  record SwitchAssigned(SwitchAssignment assignment) implements Event {}

  record MoveChanged(MoveProgress move) implements Event {}

  record MoveEnded(MoveProgress move) implements Event {}

  record ConfigurationChanged(EventChange change, ConfigurationEntry configuration)
      implements Event {}

  record StateChanged(EventChange change, AppStateEntry state) implements Event {}

  record LeadershipChanged(long term, @JsonInclude Optional<ReplicaId> leader) implements Event {}

  /** Reports that the events before the log index {@code from} are no longer available. */
  record Gap(String reason, long from) implements Event {}

  /** Reports that the subscriber is too slow. The stream ends after this. */
  record Overrun(long behind) implements Event {}

  /** Returns the type in the header of an event of this class. */
  static String typeOf(Class<?> record) {
    return CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, record.getSimpleName());
  }

  /** Reads the data of a server-sent event. The result is empty if its type is unknown here. */
  static Optional<Event> parse(EventHeader header, byte[] data) {
    return Stream.of(Event.class.getPermittedSubclasses())
        .filter(record -> typeOf(record).equals(header.type()))
        .findFirst()
        .map(record -> (Event) Json.read(data, record));
  }
}
