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
    return switch (event) {
      case Event.SwitchChanged e ->
          changed(
              e.change(),
              e.properties().id() + (e.properties().connected() ? " connected" : " not connected"));
      case Event.PortChanged e -> {
        PortResponse port = e.port();
        yield changed(
            e.change(),
            "%s port %s %s %s"
                .formatted(port.dpid(), port.port(), port.name(), port.up() ? "up" : "down"));
      }
      case Event.LinkChanged e -> changed(e.change(), e.link().from() + " -> " + e.link().to());
      case Event.HostChanged e ->
          changed(
              e.change(),
              e.host().mac()
                  + " at "
                  + e.host().location()
                  + " "
                  + Columns.text(e.host().addresses()));
      case Event.FlowChanged e -> changed(e.change(), rule(e.flow()), e.flow().status());
      case Event.GroupChanged e ->
          changed(e.change(), e.group().dpid() + " group " + e.group().id(), e.group().status());
      case Event.MeterChanged e ->
          changed(e.change(), e.meter().dpid() + " meter " + e.meter().id(), e.meter().status());
      case Event.ConfigurationChanged e ->
          changed(
              e.change(),
              e.configuration().key()
                  + e.configuration().value().map(value -> " = " + value).orElse(""));
      case Event.SwitchAssigned e ->
          Optional.of(e.assignment().dpid() + " to " + e.assignment().partition());
      case Event.MoveChanged e -> move(e.move());
      case Event.MoveEnded e -> move(e.move());
      case Event.LeadershipChanged e ->
          Optional.of(e.leader().map(ReplicaId::name).orElse("no leader") + " in term " + e.term());
      case Event.Gap e ->
          Optional.of(
              "events are missing (%s) before index %d. Read the state of the network again"
                  .formatted(e.reason(), e.from()));
      case Event.Overrun e -> Optional.of(e.behind() + " events behind, reconnecting");
      default -> Optional.empty();
    };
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
