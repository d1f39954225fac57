package io.vantage.server.rest;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.DatapathId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.runtime.apps.PacketFilter;
import io.vantage.runtime.apps.Turn;
import io.vantage.server.api.Json;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.remote.Subscription;
import io.vantage.server.remote.SwitchCommand;
import io.vantage.server.remote.Verdict;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * The messages of {@link PacketSocket}, without their {@code type} field. See
 * docs/reference/websocket.md for the protocol.
 */
final class PacketMessages {
  /**
   * The maximum size of a frame in a packet-out. It leaves space for the actions in the OpenFlow
   * message.
   */
  private static final int MAX_FRAME_BYTES = 32_768;

  private static final int DEADLINE_MILLIS = 1000;

  private static final List<String> REASONS = List.of("no-match", "action", "invalid-ttl");

  private PacketMessages() {}

  /** Whether a remote app gets packets before or after the other apps. */
  enum Order {
    EARLY,
    LATE
  }

  record FilterMessage(
      @Default("[]") @Bounds(max = 256) List<DatapathId> switches,
      @Default("{}") Match match,
      Optional<Boolean> failClosed) {
    PacketFilter filter() {
      return new PacketFilter(switches, match, failClosed.orElse(!match.equals(Match.ANY)));
    }
  }

  record WatchMessage(
      @Default("[]") @Bounds(max = 256) List<DatapathId> switches, @Default("{}") Match match) {
    PacketFilter filter() {
      return new PacketFilter(switches, match, /* failsClosed= */ false);
    }
  }

  record SubscribeMessage(
      @Bounds(min = 1, max = Json.MAX_OWNER) String app,
      @Bounds(max = 16) Optional<List<FilterMessage>> filters,
      @Default("[]") @Bounds(max = 16) List<WatchMessage> watch,
      @Default("\"early\"") Order order,
      @Bounds(min = 1, max = 60_000) Optional<Integer> deadlineMs,
      @Default("true") boolean decode,
      @Default("false") boolean removals,
      Optional<Long> started,
      @Default("0") long attempt,
      @Default("false") boolean standby,
      @Default("\"\"") @Bounds(max = 200) String description,
      @Default("{}") ObjectNode settings,
      @Default("[]") @Bounds(max = 1000) List<String> publicSettings) {
    SubscribeMessage {
      if (!app.matches("[a-z][a-z0-9_-]*") || List.of("core", "requests", "rest").contains(app)) {
        throw new InvalidFieldException(
            "app",
            "must consist of lower-case letters, digits, - and _, begin with a letter, and be"
                + " neither core nor rest, but got "
                + app);
      }
    }

    Subscription subscription() {
      List<PacketFilter> unmatched =
          List.of(new PacketFilter(List.of(), Match.ANY, /* failsClosed= */ false));
      return new Subscription(
          app,
          filters
              .map(all -> all.stream().map(FilterMessage::filter).toList())
              .orElse(watch.isEmpty() ? unmatched : List.of()),
          watch.stream().map(WatchMessage::filter).toList(),
          order == Order.LATE,
          removals,
          deadlineMs.orElse(DEADLINE_MILLIS),
          deadlineMs.orElse((int) Turn.LAST_APP_DEADLINE.toMillis()),
          started.orElseGet(System::currentTimeMillis),
          attempt,
          standby,
          description,
          settings.toString(),
          List.copyOf(publicSettings));
    }
  }

  record AnswerMessage(long id, Optional<List<Action>> actions) {
    Verdict verdict() {
      actions.ifPresent(ReservedMetadata::checkUntouched);
      return actions.map(Verdict::claim).orElse(Verdict.PASS);
    }
  }

  record PacketOutMessage(
      DatapathId dpid,
      @Default("\"controller\"") PortNumber inPort,
      List<Action> actions,
      String data) {
    SwitchCommand command() {
      ReservedMetadata.checkUntouched(actions);
      byte[] frame = Base64.getDecoder().decode(data);
      checkArgument(
          EthernetHeader.isComplete(frame) && frame.length <= MAX_FRAME_BYTES,
          "data: must be an Ethernet frame of 14 to %s bytes in Base64, got %s bytes",
          MAX_FRAME_BYTES,
          frame.length);
      return new SwitchCommand.SendPacket(
          new PacketIn(dpid, inPort.number(), PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame),
          actions);
    }
  }

  record ResponseMessage(long id, @Bounds(min = 200, max = 599) int status, String body) {}

  record ClearFlowsMessage(DatapathId dpid) {}

  /** A removed rule, with its final counters. */
  record FlowRemovedMessage(String type, FlowRemoved.Reason reason, FlowApi.FlowResponse flow) {
    static FlowRemovedMessage of(FlowRemoved removed) {
      FlowEntry entry =
          new FlowEntry(removed.flow().rule(), FlowState.PENDING_REMOVE, FailureCause.NONE, "", 0);
      return new FlowRemovedMessage(
          "flow-removed",
          removed.reason(),
          FlowApi.FlowResponse.of(
              entry,
              "",
              Optional.of(removed.flow()),
              Optional.of(Instant.ofEpochMilli(System.currentTimeMillis()))));
    }
  }

  record FailureMessage(@Bounds(max = 100) String during, @Bounds(max = 500) String error) {}

  /**
   * Returns the JSON of a packet-in message. It is built by hand, because Jackson takes several
   * times as long. None of the values needs escaping.
   *
   * @param decode whether to add the packet's headers, in the form of a match
   */
  static byte[] packetIn(long id, PacketIn packet, Subscription subscription, boolean decode) {
    StringBuilder json =
        new StringBuilder(512).append("{\"type\":\"packet-in\",\"id\":").append(id);
    json.append(",\"reason\":");
    appendValue(REASONS.get(Math.min(packet.reason(), PacketIn.INVALID_TTL)), json);
    json.append(",\"cookie\":\"0x").append(Long.toHexString(packet.cookie())).append('"');
    json.append(",\"table\":").append(packet.table());
    return finish(json, packet, subscription.filters(), decode);
  }

  /** Returns the JSON of a packet-copy message, in the same way as {@link #packetIn}. */
  static byte[] packetCopy(PacketIn packet, Subscription subscription, boolean decode) {
    StringBuilder json = new StringBuilder(512).append("{\"type\":\"packet-copy\"");
    return finish(json, packet, subscription.watched(), decode);
  }

  private static byte[] finish(
      StringBuilder json, PacketIn packet, List<PacketFilter> filters, boolean decode) {
    json.append(",\"dpid\":\"").append(packet.dpid()).append("\",\"inPort\":");
    appendValue(new PortNumber(packet.inPort()).toJson(), json).append(",\"filters\":[");
    PacketFields fields = new PacketFields(packet);
    String comma = "";
    for (int i = 0; i < filters.size(); i++) {
      if (filters.get(i).takes(packet.dpid(), fields)) {
        json.append(comma).append(i);
        comma = ",";
      }
    }
    json.append("],\"data\":\"")
        .append(Base64.getEncoder().encodeToString(packet.data()))
        .append('"');
    if (decode) {
      String separator = ",\"fields\":{\"";
      // The match is never empty, because it always contains the input port.
      for (MatchField each : fields.exactMatch().fields()) {
        appendValue(
            Json.matchValue(each.text()),
            json.append(separator).append(each.field()).append("\":"));
        separator = ",\"";
      }
      json.append('}');
    }
    return json.append('}').toString().getBytes(StandardCharsets.UTF_8);
  }

  private static StringBuilder appendValue(Object appendValue, StringBuilder json) {
    return appendValue instanceof String text
        ? json.append('"').append(text).append('"')
        : json.append(appendValue);
  }
}
