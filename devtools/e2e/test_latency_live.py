"""Compares the measured latencies of links with ping, and moves an intent by them. Needs root."""

from __future__ import annotations

import re
import statistics

import pytest
from harness import command, eventually
from live_network import EARLY_MS, network
from test_router_live import SECONDS, Client

# isort: split
from mininet.topo import Topo

pytestmark = [pytest.mark.release, pytest.mark.cluster(replicas=3)]

DELAYS_MS = {(1, 2): 5, (2, 3): 25, (1, 3): 150, (1, 4): 0}


class Delayed(Topo):
    """The way from s1 to s3 takes 30 ms through s2, and 150 ms directly. s4 is next to s1."""

    def build(self) -> None:
        for number in 1, 2, 3, 4:
            self.addLink(self.addHost(f"h{number}"), self.addSwitch(f"s{number}"))
        for (a, b), delay in DELAYS_MS.items():
            self.addLink(f"s{a}", f"s{b}", **({"delay": f"{delay}ms"} if delay else {}))


def test_should_measure_latencies_and_move_an_intent():
    def round_trip(a: int = 1, b: int = 3) -> float:
        output = net[f"h{a}"].cmd(f"ping -c 2 -i 0.2 -W 2 10.0.0.{b}")
        return float((re.findall(r"= ([\d.]+)/", output) or ["nan"])[0])

    def is_accurate(a: int, b: int, latency_ms: float) -> bool:
        """The emulation adds to a delay, so the truth lies between the delay that was set and what ping measures."""
        ends = min(a, b), max(a, b)
        delay = DELAYS_MS[ends]
        pings[ends].append(round_trip(a, b) / 2 if delay else 0)
        tolerance, by_ping = max(1, delay / 20), statistics.median_low(pings[ends])
        print(f"set to {delay} ms, ping measures {by_ping:.1f}, and Vantage {latency_ms}")
        return delay - tolerance < latency_ms < by_ping + tolerance

    with network(Delayed(), 3) as net:
        vantage = Client()
        for ends in DELAYS_MS:
            round_trip(*ends)  # The first pings wait for ARP, so they would make a link seem slower.
        pings: dict[tuple[int, int], list[float]] = {ends: [] for ends in DELAYS_MS}
        eventually(lambda: all(link.latency_ms is not None for link in vantage.links()), "first estimates")
        eventually(
            lambda: all(is_accurate(*edge) for edge in vantage.graph().edges(data="latency_ms")),
            "the accuracy that the guide promises",
        )
        print("masters:", [each["master"] for each in vantage.request("GET", "switches")["switches"]])
        assert round_trip() > 2 * (150 - EARLY_MS)
        assert [[hop.switch for hop in path] for path in vantage.paths(1, 3, metric="latency")] == [[1, 2, 3], [1, 3]]
        assert "installed" in command("intent", "add", "fast", "--hosts", "h1,h3", "--metric", "latency", "--wait")
        eventually(lambda: round_trip() < 100, "the intent takes the fast path", SECONDS)

        slow = net.linksBetween(net["s2"], net["s3"])[0]
        for end in slow.intf1, slow.intf2:
            end.config(delay="250ms")
        assert round_trip() > 500
        eventually(lambda: 2 * (150 - EARLY_MS) < round_trip() < 400, "the intent takes the direct link")
