package io.vantage.server.cli.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.Json;
import io.vantage.server.api.events.Event;
import io.vantage.server.api.events.Event.EventChange;
import io.vantage.server.api.events.Event.EventHeader;
import io.vantage.server.api.events.Event.MoveProgress;
import io.vantage.server.api.network.PortApi.PortResponse;
import io.vantage.server.api.rules.EntryStatus;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.schema.Types;
import io.vantage.server.cli.base.Columns;
import java.util.Optional;

/** Formats an event as one line for people. */
final class EventText {
  private EventText() {}

  /** Returns the line for the JSON of an event. An event of an unknown type stays JSON. */
  static String line(byte[] data) {
    EventHeader header = Json.read(data, EventHeader.class);
    String position =
        header.partition()
            + header.index().map(index -> ":" + index).orElse("")
            + header.sequence().map(number -> "." + number).orElse("");
    String text =
        Event.parse(header, data).flatMap(EventText::describe).orElse(new String(data, UTF_8));
    return "%-14s  %-21s  %s".formatted(position, header.type(), text);
  }

  private static Optional<String> describe(Event event) {
    if (event instanceof Event.SwitchChanged e) {
      return changed(
          e.change(),
          e.properties().id() + (e.properties().connected() ? " connected" : " not connected"));
    } else if (event instanceof Event.PortChanged e) {
      PortResponse port = e.port();
      return changed(
          e.change(),
          "%s port %s %s %s"
              .formatted(port.dpid(), port.port(), port.name(), port.up() ? "up" : "down"));
    } else if (event instanceof Event.LinkChanged e) {
      return changed(e.change(), e.link().from() + " -> " + e.link().to());
    } else if (event instanceof Event.HostChanged e) {
      return changed(
          e.change(),
          e.host().mac() + " at " + e.host().location() + " " + Columns.text(e.host().addresses()));
    } else if (event instanceof Event.FlowChanged e) {
      return changed(e.change(), rule(e.flow()), e.flow().status());
    } else if (event instanceof Event.GroupChanged e) {
      return changed(e.change(), e.group().dpid() + " group " + e.group().id(), e.group().status());
    } else if (event instanceof Event.MeterChanged e) {
      return changed(e.change(), e.meter().dpid() + " meter " + e.meter().id(), e.meter().status());
    } else if (event instanceof Event.ConfigurationChanged e) {
      return changed(
          e.change(),
          e.configuration().key()
              + e.configuration().value().map(value -> " = " + value).orElse(""));
    } else if (event instanceof Event.SwitchAssigned e) {
      return Optional.of(e.assignment().dpid() + " to " + e.assignment().partition());
    } else if (event instanceof Event.MoveChanged e) {
      return move(e.move());
    } else if (event instanceof Event.MoveEnded e) {
      return move(e.move());
    } else if (event instanceof Event.LeadershipChanged e) {
      return Optional.of(
          e.leader().map(ReplicaId::name).orElse("no leader") + " in term " + e.term());
    } else if (event instanceof Event.Gap e) {
      return Optional.of(
          "events are missing (%s) before index %d. Read the state of the network again"
              .formatted(e.reason(), e.from()));
    } else if (event instanceof Event.Overrun e) {
      return Optional.of(e.behind() + " events behind, reconnecting");
    }
    return Optional.empty();
  }

  private static Optional<String> changed(EventChange change, String subject) {
    return Optional.of(Types.jsonName(change) + " " + subject);
  }

  private static Optional<String> changed(EventChange change, String subject, EntryStatus status) {
    return changed(change, change == EventChange.REMOVED ? subject : subject + ", " + status);
  }

  private static String rule(FlowResponse flow) {
    return "%s table %d priority %d %s: %s"
        .formatted(
            flow.dpid(),
            flow.rule().table(),
            flow.rule().priority(),
            FlowCommands.match(flow),
            FlowCommands.actions(flow));
  }

  private static Optional<String> move(MoveProgress progress) {
    var move = progress.details();
    String reason = move.reason().isEmpty() ? "" : " (" + move.reason() + ")";
    return Optional.of(
        "%s from %s to %s %s%s"
            .formatted(move.dpid(), move.from(), move.to(), Types.jsonName(move.phase()), reason));
  }
}
