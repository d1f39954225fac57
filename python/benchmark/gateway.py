#!/usr/bin/python3
"""Measures what the gateway costs a Ryu app, beside os-ken alone: the delay of a first packet, and the rate of rules.

The app is this file. It answers each packet-in with a new rule and a packet-out that comes straight back as the next
packet-in, so one round takes as long as a first packet waits. Needs root and os-ken.
"""

from __future__ import annotations

import itertools
import statistics
import sys
import time
from pathlib import Path

ROUNDS = 20_000
RULES = 10_000
FRAME = bytes.fromhex("020000000002 020000000001 88b5") + bytes(46)


def main() -> None:
    python = Path(__file__).resolve().parent.parent
    sys.path[:0] = [str(python.parent / "mininet-topologies/tests/live"), str(python / "src")]
    from dummy_switches import dummy_switches
    from harness import LAUNCHER, REPLICAS, Program, controllers
    from vantage_sdn import Client

    def report(name: str, app: Program) -> None:
        app.expect("rules a second")
        print(f"{name}:", app.said.partition("result: ")[2].splitlines()[0])
        app.interrupt()
        app.wait()

    with dummy_switches() as ovs:
        ovs.run("ovs-vsctl", "set-controller", ovs.add(1, "OpenFlow13", controlled=False), "tcp:127.0.0.1:6700")
        manager = ["/usr/bin/python3", "-m", "vantage_ryu.manager", "--ofp-tcp-listen-port", "6700", __file__]
        report("os-ken alone", Program(manager, PYTHONPATH=str(python / "src")))
    with controllers(LAUNCHER, "--apps", ""), dummy_switches() as ovs:
        replicas = [f"tcp:{address}" for address in REPLICAS]
        ovs.run("ovs-vsctl", "set-controller", ovs.add(1, "OpenFlow13", controlled=False), *replicas)
        report("through three replicas", Program([LAUNCHER, "ryu", __file__]))
        shared, times = Client().map("benchmark"), []
        for number in range(500):
            start = time.perf_counter()
            shared["key"] = number
            times.append(time.perf_counter() - start)
        print(f"one commit through the REST API: {1000 * statistics.median(times):.2f} ms")


if __name__ == "__main__":
    main()
else:
    from ryu.base.app_manager import RyuApp
    from ryu.controller import ofp_event
    from ryu.controller.handler import MAIN_DISPATCHER, set_ev_cls
    from ryu.ofproto import ofproto_v1_3 as ofp
    from ryu.ofproto import ofproto_v1_3_parser as messages

    class Benchmark(RyuApp):
        OFP_VERSIONS = [ofp.OFP_VERSION]
        times: list[float] = []
        numbers = itertools.count()

        def add_rule(self, switch) -> None:
            match = messages.OFPMatch(eth_type=0x0800, ipv4_dst=next(self.numbers))
            switch.send_msg(messages.OFPFlowMod(switch, match=match))

        def next_round(self, switch) -> None:
            self.times.append(time.perf_counter())
            if len(self.times) < ROUNDS:
                self.add_rule(switch)
                back = [messages.OFPActionOutput(ofp.OFPP_CONTROLLER, ofp.OFPCML_NO_BUFFER)]
                switch.send_msg(messages.OFPPacketOut(switch, ofp.OFP_NO_BUFFER, ofp.OFPP_LOCAL, back, FRAME))
            else:
                for _ in range(RULES):
                    self.add_rule(switch)
                switch.send_barrier()

        @set_ev_cls(ofp_event.EventOFPStateChange, MAIN_DISPATCHER)
        def start_rounds(self, event) -> None:
            self.next_round(event.datapath)

        @set_ev_cls(ofp_event.EventOFPPacketIn, MAIN_DISPATCHER)
        def continue_rounds(self, event) -> None:
            self.next_round(event.msg.datapath)

        @set_ev_cls(ofp_event.EventOFPBarrierReply, MAIN_DISPATCHER)
        def finish(self, _) -> None:
            delay = statistics.median(b - a for a, b in itertools.pairwise(self.times[ROUNDS // 2 :]))
            rate = RULES / (time.perf_counter() - self.times[-1])
            print(f"result: {1000 * delay:.2f} ms for a first packet, {rate:.0f} rules a second", file=sys.stderr)
