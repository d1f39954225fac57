"""Measures what a failed link costs on Open vSwitch, with and without the controller. Needs root."""

from __future__ import annotations

import contextlib
import functools
import json
import re
import statistics
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from on_emulated_switches import Figures
from on_openvswitch import network
from programs import Vantage, until
from topologies import topology

BFD_MILLIS = 100
DOWN = "ip", "link set {} down", "link set {} up"
SILENT = "tc", "qdisc add dev {} root pfifo limit 0", "qdisc del dev {} root"


class Unprotected(Vantage):
    """Vantage with the protection of links turned off."""

    def start(self) -> None:
        super().start()
        self.call("/api/v1/apps/forwarding/settings", "POST", b'{"protection": false}')


def at_both_ends(link: Any, tool: str, command: str) -> None:
    lines = "".join(command.format(end) + "\n" for end in (link.intf1, link.intf2))
    subprocess.run([tool, "-batch", "-"], input=lines, text=True, check=True)


def busiest(links: list[Any], send: Callable[[], object]) -> Any:
    """Returns the link that carries most of some traffic."""

    def frames(link: Any) -> int:
        return sum(int(Path(f"/sys/class/net/{link.intf1}/statistics/{way}_bytes").read_text()) for way in ("rx", "tx"))

    before = {link: frames(link) for link in links}
    send()
    return max(links, key=lambda link: frames(link) - before[link])


def outage(source: Any, target: Any, change: Callable[[], object]) -> float:
    """Returns for how many milliseconds the pings are lost. Those that a busy machine only delays do not count."""
    ping = source.popen(["fping", "-q", "-c1500", "-p2", "-i1", "-t1000", target.IP()], text=True)
    time.sleep(1)
    change()
    sent, received = map(int, re.findall(r"= (\d+)/(\d+)/", ping.communicate()[1])[0])
    return 2 * (sent - received)


def cut_pairs(hosts: list[Any]) -> int:
    """Returns the number of pairs that cannot ping each other."""
    fping = ["fping", "-u", "-r0", "-t1000", "-i10"]
    runs = [a.popen([*fping, *(b.IP() for b in hosts if b is not a)], text=True) for a in hosts]
    return sum(len(run.communicate()[0].split()) for run in runs)


def slowest_second(client: Any, server: Any, links: list[Any]) -> float:
    """Cuts the link under a TCP stream, and returns its lowest rate in Mbit/s."""
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(server.popen(["iperf3", "-s", "-1"]).kill)
        time.sleep(0.5)
        stream = client.popen(["timeout", "6", "iperf3", "-J", "-t4", "-c", server.IP()])
        at_both_ends(busiest(links, lambda: time.sleep(1)), *DOWN[:2])
        return min(each["sum"]["bits_per_second"] for each in json.loads(stream.communicate()[0])["intervals"]) / 1e6


def protection(vantage: Vantage, _: float, name: str) -> Figures:
    """what a link costs that goes down or falls silent, with and without the controller"""
    topo = topology(name)
    for switch in topo.switches():
        topo.nodeInfo(switch)["bfd"] = BFD_MILLIS
    for *_ends, options in topo.links(withInfo=True):
        options.pop("delay", None)
    with network(topo, vantage) as emulation:
        net = emulation.net
        links = [link for link in net.links if {link.intf1.node, link.intf2.node} <= set(net.switches)]
        source, target = net.hosts[0], net.hosts[len(net.hosts) // 2]

        def converge() -> None:
            until("all links", lambda: vantage.has(links=2 * len(links)))
            until("convergence", lambda: json.loads(vantage.call("/api/v1/convergence"))["converged"])

        net.pingAll(timeout="2")
        net.staticArp()
        for what, (tool, cause, end) in ("goes down", DOWN), ("falls silent", SILENT):
            gaps = []
            for _attempt in range(3):
                converge()
                link = busiest(links, lambda: source.cmd(f"ping -c50 -i0.002 -s1400 {target.IP()}"))
                gaps.append(outage(source, target, functools.partial(at_both_ends, link, tool, cause)))
                at_both_ends(link, tool, end)
            yield f"{name}: traffic lost when a link {what}, ms", statistics.median(gaps)
        converge()
        vantage.kill()
        # BFD would need seconds to accept each link that returns.
        ports = [str(end) for link in links for end in (link.intf1, link.intf2)]
        subprocess.run(
            "ovs-vsctl" + "".join(f" -- clear interface {port} bfd" for port in ports), shell=True, check=True
        )
        cut = 0
        for link in links:
            at_both_ends(link, *DOWN[:2])
            time.sleep(0.2)
            cut += cut_pairs(net.hosts)
            at_both_ends(link, DOWN[0], DOWN[2])
        yield f"{name}, no controller, each link in turn: pairs cut", cut
        yield (
            f"{name}, no controller: slowest second of TCP during a cut, Mbit/s",
            slowest_second(source, target, links),
        )
