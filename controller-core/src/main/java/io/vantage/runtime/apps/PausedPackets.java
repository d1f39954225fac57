package io.vantage.runtime.apps;

import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.network.Composition;
import io.vantage.network.Composition.Flag;
import io.vantage.northbound.PacketKind;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.southbound.SwitchMessage;
import java.util.ArrayList;
import java.util.List;

/** Recognises the packets that a switch has paused for handlers, and lets packets go on. */
public final class PausedPackets {
  private PausedPackets() {}

  /**
   * Returns a packet-in with the table and the cookie of the rule that has sent it. Open vSwitch
   * reports the table 0 for a paused packet, and the cookie of its first rule.
   */
  public static PacketIn withOrigin(PacketIn packet) {
    if (packet.table() != 0 || !isPaused(packet)) {
      return packet;
    }
    return with(packet, (int) value(packet, Composition.REQUESTER), packet.context());
  }

  private static PacketIn with(PacketIn packet, int table, Match context) {
    return new PacketIn(
        packet.dpid(),
        packet.inPort(),
        packet.bufferId(),
        PacketIn.ACTION,
        table,
        PacketKind.REQUEST_COOKIE,
        context,
        packet.data(),
        packet.continuation());
  }

  private static boolean isPaused(PacketIn packet) {
    return (value(packet, Composition.STATE) & Flag.PAUSED.bit()) != 0;
  }

  /** Returns a field of a packet's context. */
  static long value(PacketIn packet, Field field) {
    return packet.context().fields().isEmpty()
        ? 0
        : packet.context().get(field).map(MatchField::value).orElse(0L);
  }

  /**
   * Lets a packet go on in the table of {@link Stage#FORWARDING}, after the handlers have had it.
   *
   * @param state the further bits of {@link Composition#STATE}
   * @param visited the bits of the apps whose rules it skips
   * @param asked the bits of the apps whose handlers have had it
   */
  static void resume(PacketIn packet, SwitchHandle from, long state, long visited, long asked) {
    long kept = value(packet, Composition.STATE) & (Composition.WATCHED | Flag.DROPPED.bit());
    List<MatchField> marks =
        List.of(
            Composition.STATE.is(kept | state | Flag.HANDLED.bit()),
            Composition.VISITED.is(visited),
            Composition.ASKED.is(asked));
    int table = Stage.FORWARDING.ordinal();
    if (packet.continuation().isPresent()) {
      List<MatchField> context = new ArrayList<>(packet.context().fields());
      context.removeIf(each -> ReservedMetadata.REGISTERS.contains(each.field()));
      context.addAll(marks);
      PacketIn marked = with(packet, packet.table(), new Match(context));
      // The packet-out splits a datagram that the connection tracker has joined.
      from.packetOut(
          PacketIn.NO_BUFFER,
          packet.inPort(),
          packet.data(),
          List.of(new Action.Resubmit(table)),
          part ->
              from.channel.send(
                  new SwitchMessage.Resume(
                      marked.withData(((SwitchMessage.PacketOut) part).data()))));
    } else if (value(packet, Field.CT_STATE) == 0) {
      // A new master lacks the continuations for a moment. It drops a tracked packet then, because
      // that would pass a stateful firewall without its state.
      resubmit(packet, from, table, marks);
    }
  }

  /** Sends a packet into a table, with those of its pipeline fields that actions can restore. */
  static boolean resubmit(PacketIn packet, SwitchHandle from, int table, List<MatchField> marks) {
    List<Action> actions = new ArrayList<>();
    packet.context().fields().stream()
        .filter(each -> isRestored(each.field()))
        .forEach(each -> actions.add(new Action.SetField(each)));
    marks.forEach(mark -> actions.add(new Action.SetField(mark)));
    actions.add(new Action.Resubmit(table));
    return from.packetOut(packet, actions);
  }

  private static boolean isRestored(Field field) {
    return field == Field.METADATA
        || field == Field.TUNNEL_ID
        || field == Composition.ASKED
        || (field.compareTo(Field.REG0) >= 0 && !ReservedMetadata.REGISTERS.contains(field));
  }
}
