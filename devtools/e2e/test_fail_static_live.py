"""Known hosts reach each other without the controller (ADR 57). Needs root.

Set VANTAGE_OUTAGE to the seconds without replicas, for example to 300.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from harness import REPLICAS, await_discovery, command, eventually, kill_replica, vantage

# isort: split
from frames import BROADCAST, Frames
from live_network import await_rules_for_hosts, network, ofctl
from test_router_live import HOSTS, SUBNETS, Ring, await_rules, configure, configure_hosts

pytestmark = [pytest.mark.slow, pytest.mark.kernel, pytest.mark.cluster(replicas=3)]

OUTAGE_SECONDS = int(os.environ.get("VANTAGE_OUTAGE", "12"))
ROUTER_MAC = "02:56:4e:52:54:52"


def failed_pings(net: Any) -> set[tuple[int, str]]:
    """Pings once between all hosts, over IPv4 and IPv6."""
    return {
        (a, address)
        for a, b in itertools.permutations(HOSTS, 2)
        for address in (f"10.0.{HOSTS[b][0]}.{b}", f"fd00:{HOSTS[b][0]}::{b}")
        if " 1 received" not in net[f"h{a}"].cmd(f"ping -c1 -W5 {address}")
    }


def assert_no_loss(net: Any, change: Callable[[], object], streams: list[tuple[str, str, tuple[str, str]]]) -> None:
    """Sends frames during a change and for three seconds after it. A stream has a sender, a receiver and addresses."""
    with contextlib.closing(Frames(net)) as frames, ThreadPoolExecutor() as thread:
        changed = thread.submit(lambda: (change(), time.sleep(3)))
        sent = []
        while not changed.done():
            sent += [(to, addresses, frames.send(net[source], addresses, 9)) for source, to, addresses in streams]
            time.sleep(0.05)
        changed.result()
        eventually(lambda: all(frames.hosts(n)[to] for to, _, n in sent[-len(streams) :]), "the last frames", 30)
        assert [(to, addresses, n) for to, addresses, n in sent if frames.hosts(n)[to] != 1] == []
        print(f"{len(sent)} frames arrived once each")


def test_should_carry_the_network_while_all_replicas_are_gone() -> None:
    with network(Ring(), 3) as net:
        configure_hosts(net)
        configure("router", subnets=SUBNETS)
        configure("acl", rules=["deny src=10.0.1.0/24 dst=10.0.3.0/24"])
        await_rules(1 + 2 * len(SUBNETS), "table=10")
        eventually(lambda: "10.0.3.0" in ofctl("dump-flows", "s1", "table=0"), "the denial")
        denied = {(1, "10.0.3.3"), (3, "10.0.1.1")}
        assert failed_pings(net) == denied
        await_rules_for_hosts(net)
        await_rules(1 + 2 * len(HOSTS), "table=11")
        switched = [("h2", "h4", (net["h4"].MAC(), net["h4"].IP())), ("h4", "h2", (net["h2"].MAC(), net["h2"].IP()))]
        routed = [("h4", "h3", (ROUTER_MAC, net["h3"].IP())), ("h3", "h2", (ROUTER_MAC, net["h2"].IP()))]

        for name in "r1", "r2", "r3":
            kill_replica(name)
        time.sleep(OUTAGE_SECONDS)
        for host in net.hosts:
            host.cmd("ip neigh flush all")
        assert failed_pings(net) == denied

        def restart() -> None:
            for name in "r1", "r2", "r3":
                command("cluster", "restart", name)
            eventually(lambda: all(switch.connected() for switch in net.switches), "connections")
            await_discovery(REPLICAS, 4, 4)

        assert_no_loss(net, restart, [*switched, *routed, ("h2", "h1", BROADCAST), ("h3", "h4", BROADCAST)])

        def set_link(state: str, directions: int) -> None:
            net.configLinkStatus("s1", "s2", state)
            eventually(lambda: len(vantage("links")["links"]) == directions, f"the link is {state}")

        set_link("down", 6)
        await_rules_for_hosts(net)
        assert_no_loss(net, lambda: set_link("up", 8), [*switched, *routed])
