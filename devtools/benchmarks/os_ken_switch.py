"""The learning switch of examples/learning_switch.py for os-ken, which answers each packet with the same messages."""

from os_ken.base.app_manager import OSKenApp
from os_ken.controller import ofp_event
from os_ken.controller.handler import CONFIG_DISPATCHER, MAIN_DISPATCHER, set_ev_cls
from os_ken.lib.packet.ethernet import ethernet
from os_ken.ofproto import ofproto_v1_3 as of
from os_ken.ofproto import ofproto_v1_3_parser as messages

ports = {}


def add_flow(switch, priority, match, port):
    actions = [messages.OFPActionOutput(port, of.OFPCML_NO_BUFFER)]
    instructions = [messages.OFPInstructionActions(of.OFPIT_APPLY_ACTIONS, actions)]
    switch.send_msg(messages.OFPFlowMod(switch, priority=priority, match=match, instructions=instructions))


class LearningSwitch(OSKenApp):
    OFP_VERSIONS = [of.OFP_VERSION]

    @set_ev_cls(ofp_event.EventOFPSwitchFeatures, CONFIG_DISPATCHER)
    def connect(self, event):
        add_flow(event.msg.datapath, 0, messages.OFPMatch(), of.OFPP_CONTROLLER)

    @set_ev_cls(ofp_event.EventOFPPacketIn, MAIN_DISPATCHER)
    def learn(self, event):
        switch, in_port, frame = event.msg.datapath, event.msg.match["in_port"], event.msg.data
        header = ethernet.parser(frame)[0]  # faster than decoding the whole packet, as Ryu's examples do
        ports[switch.id, header.src] = in_port
        port = ports.get((switch.id, header.dst))
        if port:
            add_flow(switch, 1, messages.OFPMatch(in_port=in_port, eth_src=header.src, eth_dst=header.dst), port)
        actions = [messages.OFPActionOutput(port or of.OFPP_FLOOD)]
        switch.send_msg(messages.OFPPacketOut(switch, of.OFP_NO_BUFFER, in_port, actions, frame))
