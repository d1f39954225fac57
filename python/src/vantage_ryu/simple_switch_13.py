"""Provides `ryu.app.simple_switch_13`, a learning switch. Its names are those that other apps override and call."""

from os_ken.base.app_manager import OSKenApp
from os_ken.controller import ofp_event
from os_ken.controller.handler import CONFIG_DISPATCHER, MAIN_DISPATCHER, set_ev_cls
from os_ken.lib.packet import ether_types, ethernet
from os_ken.ofproto import ofproto_v1_3 as openflow
from os_ken.ofproto import ofproto_v1_3_parser as messages


class SimpleSwitch13(OSKenApp):
    """Floods a frame until it knows the port of its destination, and then adds a rule."""

    OFP_VERSIONS = [openflow.OFP_VERSION]

    def __init__(self, *arguments, **contexts):
        super().__init__(*arguments, **contexts)
        self.mac_to_port = {}
        """The port of each MAC address, by datapath ID."""

    @set_ev_cls(ofp_event.EventOFPSwitchFeatures, CONFIG_DISPATCHER)
    def switch_features_handler(self, ev):
        to_controller = messages.OFPActionOutput(openflow.OFPP_CONTROLLER, openflow.OFPCML_NO_BUFFER)
        self.add_flow(ev.msg.datapath, 0, messages.OFPMatch(), [to_controller])

    def add_flow(self, datapath, priority, match, actions, buffer_id=None):
        apply = messages.OFPInstructionActions(openflow.OFPIT_APPLY_ACTIONS, actions)
        buffer_id = buffer_id or openflow.OFP_NO_BUFFER
        datapath.send_msg(
            messages.OFPFlowMod(datapath, priority=priority, match=match, instructions=[apply], buffer_id=buffer_id)
        )

    @set_ev_cls(ofp_event.EventOFPPacketIn, MAIN_DISPATCHER)
    def _packet_in_handler(self, ev):
        packet, switch, in_port = ev.msg, ev.msg.datapath, ev.msg.match["in_port"]
        header, _, _ = ethernet.ethernet.parser(packet.data)
        if header.ethertype == ether_types.ETH_TYPE_LLDP:
            return
        self.logger.info("packet in %016x %s %s %s", switch.id, header.src, header.dst, in_port)
        ports = self.mac_to_port.setdefault(switch.id, {})
        ports[header.src] = in_port
        actions = [messages.OFPActionOutput(ports.get(header.dst, openflow.OFPP_FLOOD))]
        if header.dst in ports:
            self.add_flow(
                switch, 1, messages.OFPMatch(in_port=in_port, eth_dst=header.dst, eth_src=header.src), actions
            )
        data = packet.data if packet.buffer_id == openflow.OFP_NO_BUFFER else None
        switch.send_msg(messages.OFPPacketOut(switch, packet.buffer_id, in_port, actions, data))
