package io.vantage.runtime;

import io.vantage.concurrent.DelayHistogram;
import io.vantage.model.ConnectPoint;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleTrait;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PacketKind;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.PausedPackets;
import io.vantage.runtime.apps.Watchers;
import io.vantage.runtime.delivery.Backlog.OtherLeaderAction;
import io.vantage.runtime.delivery.ForwardedPacket;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketInterceptors;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.Edges;
import io.vantage.runtime.hosts.HostProbes;
import io.vantage.runtime.hosts.ReplyProbes;
import io.vantage.runtime.hosts.ReusedPorts;
import io.vantage.runtime.hosts.SenderFilter;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Takes a packet-in to the replica that leads its switch, and there to the probes, the interceptors
 * and the apps. Its methods must be called on the event loop of the switch.
 *
 * @param packetInDelays gets the time for which each packet-in has occupied the event loop
 */
record PacketDelivery(
    NetworkView view,
    MasteredSwitches switches,
    Edges edges,
    PacketRouter router,
    ReusedPorts reusedPorts,
    HostProbes probes,
    ReplyProbes replyProbes,
    PacketInterceptors interceptors,
    Apps apps,
    DelayHistogram packetInDelays,
    LongSupplier nanoTime) {

  void packetIn(SwitchChannel channel, PacketIn packet) {
    SwitchHandle handle = switches.handles.get(channel.dpid());
    if (handle != null && handle.channel == channel && handle.isActive()) {
      long start = nanoTime.getAsLong();
      handle.deliver(packet);
      packetInDelays.record(nanoTime.getAsLong() - start);
    } else {
      router.route(new ForwardedPacket.Arrival(packet), otherLeaderAction(channel, handle));
    }
  }

  /**
   * Passes on a frame that a switch has refused to send, because the switch has a new master. A
   * frame that the controller created is sent out through the new master. A frame that came from a
   * packet-in is handled by the new master as a packet-in again.
   */
  void packetOutRefused(SwitchChannel channel, PacketOut refused) {
    byte[] frame = refused.data();
    List<Action> actions = refused.actions();
    if (!EthernetHeader.isComplete(frame)
        || EthernetHeader.isDiscovery(frame)
        || actions.contains(new Action.Output(PortNumbers.TABLE))) {
      return;
    }
    int inPort = refused.inPort();
    if (PortNumbers.mayHaveHost(inPort)
        && !actions.contains(new Action.Output(PortNumbers.IN_PORT))) {
      packetIn(
          channel,
          new PacketIn(
              channel.dpid(), inPort, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, frame));
    } else {
      Egress.onlyPortOf(actions)
          .map(port -> port == PortNumbers.IN_PORT ? inPort : port)
          .filter(PortNumbers::mayHaveHost)
          .ifPresent(port ->
              router.route(
                  new ForwardedPacket.Departure(new ConnectPoint(channel.dpid(), port), frame),
                  OtherLeaderAction.FORWARD));
    }
  }

  /**
   * Decides whether a packet must be forwarded if another replica leads its switch. Usually the
   * leader has the packet already, because a switch sends its packets to every replica until the
   * OpenFlow roles are set. An OpenFlow 1.0 switch always does so. A packet is forwarded only in
   * two cases: this replica was the master until recently, or the leader has no connection to the
   * switch.
   */
  private OtherLeaderAction otherLeaderAction(SwitchChannel channel, SwitchHandle latest) {
    boolean wasMaster =
        channel.version() != OpenFlowVersion.OF_1_0
            && latest != null
            && latest.channel == channel
            && latest.isOrWasJustMaster();
    boolean leaderHasPacket = !wasMaster && view.topology().connected().contains(channel.dpid());
    return leaderHasPacket ? OtherLeaderAction.DROP : OtherLeaderAction.FORWARD;
  }

  /**
   * Passes a packet that the {@link SenderFilter} has admitted to the interceptors and the apps.
   */
  void offer(PacketIn received, SwitchHandle from) {
    if (received.table() == AppStage.VERDICT.number()) {
      apps.approve(received);
      return;
    } else if (Watchers.isCopy(received)) {
      apps.composer.watchers.copy(received);
      return;
    }
    PacketIn packet =
        from.version() == OpenFlowVersion.OF_1_0
            ? withCookie(received)
            : PausedPackets.withOrigin(received);
    reusedPorts.inspect(packet, from);
    PacketKind kind = PacketKind.of(packet);
    if (kind != PacketKind.ORDINARY && kind != PacketKind.COPY) {
      apps.offer(packet, from);
      return;
    }
    if (replyProbes.consume(packet) || probes.consume(packet)) {
      return;
    }
    if (kind == PacketKind.ORDINARY
        && EthernetHeader.isMulticast(EthernetHeader.dst(packet.data()))
        && edges.isUndecided(packet.receivedAt())) {
      router.routeWhenDecided(packet);
      return;
    }
    if (!interceptors.onPacketIn(packet, from) && packet.cookie() != PacketInterceptor.COOKIE) {
      apps.offer(packet, from);
    }
  }

  /**
   * OpenFlow 1.0 does not say which rule has sent a packet, so this method finds the rule itself.
   */
  private PacketIn withCookie(PacketIn packet) {
    if (packet.reason() != PacketIn.ACTION) {
      return packet;
    }
    PacketFields fields = new PacketFields(packet);
    return view.rules(packet.dpid()).having(RuleTrait.SENDS_TO_CONTROLLER).stream()
        .filter(entry -> fields.meets(entry.rule().match()))
        .findFirst()
        .map(entry -> entry.rule().cookie())
        .filter(cookie -> cookie == PacketKind.COPY_COOKIE || cookie == PacketKind.REQUEST_COOKIE)
        .map(packet::withCookie)
        .orElse(packet);
  }
}
