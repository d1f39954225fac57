"""Odd and hostile neighbours on Open vSwitch (ADR 63). Needs root."""

from __future__ import annotations

import contextlib
import itertools
import time
from typing import Any

import pytest
from harness import LiveTest, await_convergence, command, eventually, kill_replica, vantage
from live_network import NEVER_DROPPED, await_broadcasts, network

# isort: split
from frames import BROADCAST, Frames
from topologies import topology


def start_app(name: str, *settings: str) -> None:
    if settings:
        command("app", "settings", name, *settings)
    command("app", "start", name)
    await_convergence()


def pings(host: Any, arguments: str) -> bool:
    return " 1 received" in host.cmd(f"ping -c 1 {arguments}")


@pytest.mark.slow
@pytest.mark.cluster(replicas=1)
class NeighboursTest(LiveTest):
    """Three hosts in a ring of switches."""

    def setUp(self) -> None:
        super().setUp()
        self.net = self.cleanup.enter_context(network(topology("ring,3"), 1))
        for number, host in enumerate(self.net.hosts, 1):
            host.cmd(f"ip address add fd00::{number}/64 dev {host.defaultIntf()} nodad")

    def test_should_connect_hosts_that_have_only_ipv6(self) -> None:
        for host in self.net.hosts:
            host.cmd(f"ip -4 address flush dev {host.defaultIntf()}")
        for host, number in itertools.product(self.net.hosts, (1, 2, 3)):
            self.assertTrue(pings(host, f"fd00::{number}"))

    def test_should_report_a_port_that_gets_its_own_frames_back(self) -> None:
        self.net["h1"].cmd("ip link add br0 up type bridge; ip link set h1-eth0 master br0")
        self.net["h1"].cmd("bridge link set dev h1-eth0 hairpin on")

        eventually(lambda: "loop behind it" in str(vantage("alarms")), "an alarm")

    def test_should_not_flood_in_a_loop_when_link_ports_get_new_addresses(self) -> None:
        ports = [link.intf1 for link in self.net.links if {link.intf1.node, link.intf2.node} <= {*self.net.switches}]
        with contextlib.closing(Frames(self.net)) as frames:
            sent = []
            for number, port in enumerate(ports):
                port.cmd(f"ip link set {port} address 02:00:00:00:77:0{number}")
                for _ in range(100):
                    sent.append(frames.send(self.net["h1"], BROADCAST, NEVER_DROPPED))
                    time.sleep(0.02)
            await_broadcasts(self.net, frames, [{"h1", "h2", "h3"}])
            self.assertEqual({count for number in sent for count in frames.hosts(number).values()}, {1})
            self.assertEqual([number for number in sent if frames.hosts(number)["h1"]], [])

    def test_should_admit_a_leased_address(self) -> None:
        host = self.net["h1"]
        self.assertTrue(pings(host, "10.0.0.3"))
        start_app("port-security")
        start_app("dhcp", "subnet=10.0.0.0/24", "first=10.0.0.100", "last=10.0.0.199", "server=10.0.0.254")

        self.assertIn("10.0.0.150 obtained", host.cmd("udhcpc -n -q -s /bin/true -r 10.0.0.150 -i h1-eth0"))
        host.setIP("10.0.0.150")

        self.assertTrue(pings(host, "10.0.0.3"))

    @pytest.mark.kernel
    def test_should_let_a_forger_change_nothing_with_or_without_the_controller(self) -> None:
        start_app("port-security")
        for host, address in itertools.product(self.net.get("h1", "h2"), ("10.0.0.3", "fd00::3")):
            self.assertTrue(pings(host, address))
        await_convergence()

        self.forge()
        self.assertNotIn("address-conflict", str(vantage("alarms")))
        kill_replica("r1")
        self.forge()

    def forge(self) -> None:
        """Lets h2 send from the addresses of h1, ask from them, and answer for them."""
        victim, forger, witness = self.net.get("h1", "h2", "h3")
        with contextlib.closing(Frames(self.net)) as frames:
            forged = frames.send(forger, BROADCAST, NEVER_DROPPED, victim.MAC())
            honest = frames.send(forger, BROADCAST, NEVER_DROPPED)
            eventually(lambda: len(frames.hosts(honest)) == 2, "the honest frame")
            self.assertFalse(frames.hosts(forged))
        for stolen, target in (("10.0.0.1", "10.0.0.3"), ("fd00::1", "fd00::3")):
            forger.cmd(f"ip address add {stolen} dev h2-eth0 nodad; ip neighbour flush all")
            witness.cmd("ip neighbour flush all")
            self.assertFalse(pings(forger, f"-W 1 -I {stolen} {target}"))
            self.assertTrue(pings(witness, stolen))
            self.assertIn(victim.MAC(), witness.cmd(f"ip neighbour show {stolen}"))
