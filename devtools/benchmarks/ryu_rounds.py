"""The Ryu app of the benchmark `ryu-apps`.

It answers each packet-in with a new rule and a packet-out that comes straight back as the next packet-in, so one round
takes as long as a first packet waits. It then streams pairs of a rule and a packet-out.
"""

import itertools
import statistics
import sys
import time

from ryu.base.app_manager import RyuApp
from ryu.controller import ofp_event
from ryu.controller.handler import MAIN_DISPATCHER, set_ev_cls
from ryu.ofproto import ofproto_v1_3 as ofp
from ryu.ofproto import ofproto_v1_3_parser as messages

SECONDS = 10
PAIRS = 20_000
FRAME = bytes.fromhex("020000000002 020000000001 88b5") + bytes(46)


class Benchmark(RyuApp):
    OFP_VERSIONS = [ofp.OFP_VERSION]
    times: list[float] = []
    numbers = itertools.count()

    def add_rule(self, switch) -> None:
        match = messages.OFPMatch(eth_type=0x0800, ipv4_dst=next(self.numbers))
        switch.send_msg(messages.OFPFlowMod(switch, match=match))

    def next_round(self, switch) -> None:
        self.times.append(time.perf_counter())
        if self.times[-1] - self.times[0] < SECONDS:
            self.add_rule(switch)
            back = [messages.OFPActionOutput(ofp.OFPP_CONTROLLER, ofp.OFPCML_NO_BUFFER)]
            switch.send_msg(messages.OFPPacketOut(switch, ofp.OFP_NO_BUFFER, ofp.OFPP_LOCAL, back, FRAME))
        else:
            for _ in range(PAIRS):
                self.add_rule(switch)
                switch.send_msg(messages.OFPPacketOut(switch, ofp.OFP_NO_BUFFER, ofp.OFPP_LOCAL, [], FRAME))
            switch.send_barrier()

    @set_ev_cls(ofp_event.EventOFPStateChange, MAIN_DISPATCHER)
    def start_rounds(self, event) -> None:
        self.next_round(event.datapath)

    @set_ev_cls(ofp_event.EventOFPPacketIn, MAIN_DISPATCHER)
    def continue_rounds(self, event) -> None:
        self.next_round(event.msg.datapath)

    @set_ev_cls(ofp_event.EventOFPBarrierReply, MAIN_DISPATCHER)
    def finish(self, _) -> None:
        delay = statistics.median(b - a for a, b in itertools.pairwise(self.times[len(self.times) // 2 :]))
        rate = PAIRS / (time.perf_counter() - self.times[-1])
        print(f"result: {1000 * delay:.2f} ms for a first packet, {rate:.0f} pairs a second", file=sys.stderr)
