#!/usr/bin/python3
"""Measures what the gateway costs a Ryu app, beside os-ken alone: the delay of a first packet, and the rate of rules.

The app is this file. It answers each packet-in with a new rule and a packet-out that comes straight back as the next
packet-in, so one round takes as long as a first packet waits. It then streams pairs of a rule and a packet-out.
Needs root and os-ken.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import logging
import statistics
import sys
import threading
import time
from pathlib import Path

SECONDS = 10
PAIRS = 20_000
FRAME = bytes.fromhex("020000000002 020000000001 88b5") + bytes(46)


async def relay(delay: float) -> None:
    """Passes connections from the port 6700 to 6653 on every loopback address of a replica, with a one-way delay."""

    async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while data := await reader.read(1 << 16):
            asyncio.get_running_loop().call_later(delay, writer.write, data)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError):
            far_reader, far_writer = await asyncio.open_connection(writer.get_extra_info("sockname")[0], 6653)
            await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))

    await (await asyncio.start_server(accept, ["127.0.0.1", "127.0.0.2", "127.0.0.3"], 6700)).serve_forever()


def main() -> None:
    python = Path(__file__).resolve().parent.parent
    sys.path.insert(0, str(python.parent / "mininet-topologies/tests/live"))
    from dummy_switches import dummy_switches
    from harness import LAUNCHER, REPLICAS, Program, controllers

    def report(name: str, command: list[str], addresses: list[str]) -> None:
        for distance, port in ("0 ms", 6653), ("20 ms", 6700):
            with dummy_switches() as ovs:
                app = Program([*command, __file__], PYTHONPATH=str(python / "src"))
                targets = [f"tcp:{address}:{port}" for address in addresses]
                ovs.run("ovs-vsctl", "set-controller", ovs.add(port, "OpenFlow13", controlled=False), *targets)
                app.expect("pairs a second")
                print(f"{name}, {distance} away:", app.said.partition("result: ")[2].splitlines()[0])
                app.interrupt()
                app.wait()

    logging.getLogger("asyncio").disabled = True  # It complains when a switch hangs up.
    threading.Thread(target=asyncio.run, args=[relay(0.020)], daemon=True).start()
    report("os-ken alone", ["/usr/bin/python3", "-m", "vantage_ryu.manager"], ["127.0.0.1"])
    with controllers(LAUNCHER, "--apps", ""):
        report("through three replicas", [LAUNCHER, "ryu"], REPLICAS)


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
