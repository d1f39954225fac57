package io.vantage.apps.forwarding;

import io.vantage.apps.support.HeldPackets;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Switch;

/**
 * Learns hosts from the frames and copies that reach the controller. Thread-safe and non-blocking.
 */
final class HostLearner {
  private final InternalContext context;
  private final Neighbours neighbours;

  /** The copies from ports that discovery is still probing. Their senders may never speak again. */
  private final HeldPackets earlyCopies;

  HostLearner(InternalContext context) {
    this.context = context;
    this.neighbours = new Neighbours(context);
    this.earlyCopies = new HeldPackets(context);
  }

  void learnWhenSettled(EthernetFrame frame, PacketIn copy, Switch from) {
    earlyCopies.sendOrHold(
        copy,
        isUrgent -> {
          boolean isSettled = context.isSettled(copy.receivedAt());
          if (isSettled) {
            learn(frame, copy.receivedAt(), from);
          }
          return isSettled;
        });
  }

  void learn(EthernetFrame frame, ConnectPoint port, Switch from) {
    if (!Frames.isOwn(frame.src())
        && (context.isEdge(port) || context.floodTree().current().shared.contains(port))) {
      neighbours.learnSender(frame, port, () -> mute(frame, from));
    }
  }

  private void mute(EthernetFrame frame, Switch from) {
    Topology topology = context.network().topology();
    SwitchInfo sw = topology.switches().get(from.id());
    topology
        .hostSeenFrom(from.id(), new HostKey(frame.src(), frame.vlan()))
        .filter(host -> host.location().dpid().equals(from.id()) && sw.hasAllTables())
        .ifPresent(host ->
            SourceRules.unknownFamilies(host).stream()
                .filter(family -> family.fields().contains(Field.ETH_TYPE.is(frame.ethType())))
                .forEach(family -> from.installEphemeral(new SourceRules(sw).mute(family))));
  }
}
