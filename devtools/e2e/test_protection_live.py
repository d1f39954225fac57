"""Open vSwitch bypasses a failed link by itself (ADR 64). Needs root."""

from __future__ import annotations

import contextlib
import itertools
import subprocess
from typing import Any

import pytest
from harness import await_convergence, command, eventually, kill_replica, vantage

# isort: split
from frames import BROADCAST, MULTICAST, Frames
from live_network import await_rules_for_hosts, network, ofctl
from test_router_live import HOSTS, SUBNETS, Ring, configure, configure_hosts
from topologies import topology

pytestmark = [pytest.mark.slow, pytest.mark.kernel, pytest.mark.cluster(replicas=1)]


def await_protection(links: int) -> None:
    eventually(lambda: command("link", "protection").count(" yes ") == links, f"{links} protected links")
    await_convergence()


def pings(host: Any, address: str, seconds: int = 5) -> bool:
    """Sends one full-size frame."""
    return " 1 received" in host.cmd(f"ping -c1 -W{seconds} -M do -s 1472 {address}")


def set_link(net: Any, a: str, b: str, state: str) -> None:
    """Changes a link, and waits until the flows that Open vSwitch has cached have followed."""
    net.configLinkStatus(a, b, state)
    for port in net[a].connectionsTo(net[b])[0]:
        show = "dump-ports-desc", port.node.name
        eventually(
            lambda s=show, p=port: ("LIVE" in ofctl(*s).split(f"({p})")[1].split("speed")[0]) == (state == "up"), state
        )
    subprocess.run(["ovs-appctl", "revalidator/purge"], check=True)


def test_should_bypass_each_link_without_the_controller() -> None:
    with network(Ring(), 1) as net, contextlib.ExitStack() as cleanup:
        configure_hosts(net)
        configure("segments", segments=["all vlan=3000 hosts=" + ",".join(host.MAC() for host in net.hosts)])
        configure("router", subnets=[f"{subnet} vlan=3000" for subnet in SUBNETS])
        configure("acl", rules=["allow reply", "deny src=10.0.1.0/24 dst=10.0.3.0/24"])
        allowed = [(net[f"h{a}"], net[f"h{b}"].IP()) for a, b in itertools.permutations(HOSTS, 2) if (a, b) != (1, 3)]
        assert all(pings(*pair) for pair in allowed)
        await_protection(4)
        trace = command("trace", "10.0.1.1", "10.0.2.2", "--down", net["s2"].connectionsTo(net["s3"])[0][0])
        assert "detour around" in trace and "The rules let" in trace, trace
        frames = cleanup.enter_context(contextlib.closing(Frames(net)))

        kill_replica("r1")
        cleanup.callback(command, "cluster", "restart", "r1")
        for a, b in itertools.pairwise(["s1", "s2", "s3", "s4", "s1"]):
            set_link(net, a, b, "down")
            floods = [frames.send(net["h2"], group, 9) for group in (BROADCAST, MULTICAST)]
            assert [pair for pair in allowed if not pings(*pair)] == [], (a, b)
            assert not pings(net["h1"], net["h3"].IP(), seconds=1)
            assert [frames.hosts(number) for number in floods] == 2 * [{"h1": 1, "h3": 1, "h4": 1}]
            set_link(net, a, b, "up")


def test_should_follow_bfd_and_report_a_small_mtu() -> None:
    topo = topology("ring,3")
    for switch in topo.switches():
        topo.nodeInfo(switch)["bfd"] = 500
    with network(topo, 1) as net:
        assert net.pingAll(timeout="5") == 0
        await_rules_for_hosts(net)
        await_protection(3)
        port = net["s1"].connectionsTo(net["s2"])[0][0]

        port.cmd(f"tc qdisc add dev {port} root pfifo limit 0")
        eventually(
            lambda: [each["up"] for each in vantage("switches/1/ports")["ports"]].count(False) == 1, "a dead port"
        )
        await_protection(0)
        assert net.pingAll(timeout="5") == 0

        port.cmd(f"ip link set {port} mtu 1500; tc qdisc del dev {port} root")
        eventually(lambda: command("link", "protection").count(f"MTU of 1504 at {port} ") == 2, "the small MTU")


def test_should_not_flood_over_a_link_that_returns_beside_a_disconnected_switch() -> None:
    with network(topology("ring,4"), 1) as net, contextlib.closing(Frames(net)) as frames:
        assert net.pingAll(timeout="5") == 0
        await_protection(4)
        net["s2"].vsctl("set-controller s2 tcp:127.0.0.1:1")
        eventually(lambda: not vantage("switches/2")["connected"], "s2 is disconnected")
        set_link(net, "s1", "s2", "down")
        eventually(lambda: len(vantage("links")["links"]) <= 6, "the link is gone")

        set_link(net, "s1", "s2", "up")
        net["h2"].cmd("ping -b -c 10 -i 0.5 -W 1 10.255.255.255")  # At s1, these look like the frames of a new host.
        flood = frames.send(net["h1"], BROADCAST, 9)

        assert net.pingAll(timeout="5") == 0
        assert frames.hosts(flood) == {"h2": 1, "h3": 1, "h4": 1}
