"""Open vSwitch bypasses a failed link by itself (ADR 64). Needs root."""

from __future__ import annotations

import contextlib
import itertools
import re
import subprocess
from collections.abc import Callable
from typing import Any

import pytest
from harness import await_convergence, command, eventually, kill_replica, vantage

# isort: split
from frames import BROADCAST, MULTICAST, Frames
from live_network import await_rules_for_hosts, network, ofctl, plain_network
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


def alarms(kind: str) -> list[str]:
    return [alarm["message"] for alarm in vantage("alarms")["alarms"] if alarm["kind"] == kind]


def raise_mtus() -> None:
    """Runs the commands that the alarms name."""
    eventually(lambda: str(alarms("small-mtu")).count("mtu_request") == 8, "all ports are named")
    for message in alarms("small-mtu"):
        subprocess.run(re.findall("'sudo (.*)'", message)[0].split(), check=True)
    eventually(lambda: not alarms("small-mtu"), "the alarms end")


def test_should_bypass_each_link_without_the_controller() -> None:
    with plain_network(Ring()) as net, contextlib.ExitStack() as cleanup:
        configure_hosts(net)
        configure("segments", segments=["all vlan=3000 hosts=" + ",".join(host.MAC() for host in net.hosts)])
        configure("router", subnets=[f"{subnet} vlan=3000" for subnet in SUBNETS])
        configure("acl", rules=["allow reply", "deny src=10.0.1.0/24 dst=10.0.3.0/24"])
        allowed = [(net[f"h{a}"], net[f"h{b}"].IP()) for a, b in itertools.permutations(HOSTS, 2) if (a, b) != (1, 3)]
        assert all(pings(*pair) for pair in allowed)
        await_protection(4)
        raise_mtus()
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


def test_should_lose_no_broadcast_to_the_controller_and_start_no_storm() -> None:
    with plain_network(topology("ring,4")) as net, contextlib.closing(Frames(net)) as frames:
        assert net.pingAll(timeout="5") == 0
        command("intent", "add", "pair", "--hosts", "10.0.0.1,10.0.0.2", "--wait")
        await_protection(4)
        cable = net["s1"].connectionsTo(net["s2"])[0]
        floods = []

        def flood_until(what: str, condition: Callable[[], Any]) -> None:
            eventually(lambda: floods.append(frames.send(net["h1"], BROADCAST, 9)) or condition(), what)

        set_link(net, "s1", "s2", "down")
        flood_until("the alarm", lambda: alarms("link-down") and vantage("convergence")["converged"])
        assert command("link", "list").count(" down ") == 2

        # The link returns with a carrier first, and its ports then send IPv6 as soon as it passes frames.
        for port in cable:
            port.cmd(f"tc qdisc add dev {port} root pfifo limit 0; ip link set {port} up")
        flood_until("a carrier", lambda: all(port["up"] for port in vantage("ports")["ports"] if port["port"] == 2))
        for port in cable:
            port.cmd(f"tc qdisc del dev {port} root")
        flood_until("the link", lambda: not alarms("link-down") and vantage("convergence")["converged"])

        assert net.pingAll(timeout="5") == 0
        assert [frames.hosts(number) for number in floods] == len(floods) * [{"h2": 1, "h3": 1, "h4": 1}]
        assert len(vantage("hosts")["hosts"]) == 4

        ofctl("mod-port", "s1", str(cable[0]), "no-receive")
        eventually(lambda: alarms("link-down"), "the port that receives nothing")
        await_convergence()
        assert net.pingAll(timeout="5") == 0


def test_should_follow_bfd_but_not_take_a_full_link_for_dead() -> None:
    topo = topology("ring,3")
    for switch in topo.switches():
        topo.nodeInfo(switch)["bfd"] = 500
    with network(topo, 1) as net:
        assert net.pingAll(timeout="5") == 0
        await_rules_for_hosts(net)
        await_protection(3)
        port = net["s1"].connectionsTo(net["s2"])[0][0]

        port.config(bw=1, max_queue_size=40)  # On the kernel's datapath, the default holds all of the burst.
        net["h1"].cmd("ping -q -f -l 100 -S 200000 -s 1400 -w 3 10.0.0.2")  # Its own buffer would hold it back.
        queues = re.findall(
            r"class htb 5:(\d).*\n Sent \d+ bytes (\d+) pkt \(dropped (\d+)", port.cmd(f"tc -s class show dev {port}")
        )
        (_, _, data_dropped), (_, probes_sent, probes_dropped) = sorted(queues)
        assert int(data_dropped) > 0 and int(probes_sent) >= 5 and int(probes_dropped) == 0, queues

        port.cmd(f"tc qdisc replace dev {port} root pfifo limit 0")
        eventually(
            lambda: [each["up"] for each in vantage("switches/1/ports")["ports"]].count(False) == 1, "a dead port"
        )
        await_protection(0)
        assert net.pingAll(timeout="5") == 0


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


def test_should_find_a_silent_host_at_the_port_of_a_dead_switch() -> None:
    with plain_network(topology("ring,3")) as net:
        await_protection(3)
        free_end = net["s2"].connectionsTo(net["s1"])[0][0]
        net["s2"].vsctl("set-controller s2 tcp:127.0.0.1:1")
        eventually(lambda: not vantage("switches/2")["connected"], "s2 is disconnected")
        net["s2"].detach(free_end)
        free_end.cmd(f"ip link set {free_end} netns {net['h2'].pid}")
        eventually(lambda: alarms("link-down"), "the link is down")

        printer = f"ip link set {free_end} address 02:00:00:00:00:99 up; ip addr add 10.0.0.99/8 dev {free_end}"
        net["h2"].cmd(f"sysctl -w net.ipv6.conf.{free_end}.disable_ipv6=1; ip link set h2-eth0 down; {printer}")

        eventually(lambda: pings(net["h3"], "10.0.0.99"), "the printer answers")
        assert not alarms("link-down")
