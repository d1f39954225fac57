"""Starts Mininet inside a test's own process, and waits until Vantage has set the network up. Needs root."""

from __future__ import annotations

import contextlib
import functools
import itertools
import os
import subprocess
from collections.abc import Iterator
from typing import Any

from harness import await_discovery, await_paths, eventually, vantage

# isort: split
import cluster
from emulation import Emulation
from frames import BROADCAST, Frames
from mininet.net import Mininet
from mininet.node import OVSSwitch, RemoteController
from mininet.topo import Topo
from network import VantageSwitch, default_datapath, links_between

SEEDS = [int(seed) for seed in os.environ.get("VANTAGE_SEEDS", "1,2,3,4").split(",")]
NEVER_DROPPED = 9
API = "127.0.0.1"
EARLY_MS = 1
"""Without netem, a link can deliver a packet this much too early, because wirefilter rounds its clock down."""


def ofctl(*words: str) -> str:
    """Runs ovs-ofctl."""
    return subprocess.check_output(["ovs-ofctl", "--no-names", "-O", "OpenFlow13", *words], text=True)


@contextlib.contextmanager
def network(topo: Topo, replicas: int) -> Iterator[Any]:
    """Starts a network. With replicas, waits until Vantage knows it, and has it forgotten at the end."""
    addresses = [f"127.0.0.{i}" for i in range(1, replicas + 1)] or ["127.0.0.1:1"]
    emulation = Emulation(topo, cluster.replicas_at(",".join(addresses)), "OpenFlow13")
    try:
        emulation.start()
        switches = emulation.net.switches
        await_discovery(addresses[:replicas], len(switches), links_between(switches))
        yield emulation.net
    finally:
        emulation.close()


@contextlib.contextmanager
def plain_network(topo: Topo) -> Iterator[Any]:
    """Does the same with one replica and Mininet's own classes, whose ports send IPv6 and have the MTU 1500."""
    VantageSwitch.setup()
    switch = functools.partial(OVSSwitch, datapath=default_datapath())
    net = Mininet(topo, switch=switch, controller=RemoteController("c0", ip=API, port=6653), autoSetMacs=True)
    try:
        net.start()
        for host in net.hosts:  # The userspace datapath fills in no checksums.
            host.cmd(f"ethtool -K {host.intf()} tx off")
        await_discovery([API], len(net.switches), links_between(net.switches))
        yield net
    finally:
        net.stop()


def await_broadcasts(net: Any, frames: Frames, parts: list[set[str]]) -> None:
    """Waits until a broadcast of every host reaches its part. Other source addresses keep the hosts unknown."""

    def all_arrive() -> bool:
        sent = {host.name: frames.send(host, BROADCAST, NEVER_DROPPED, "02" + host.MAC()[2:]) for host in net.hosts}
        with contextlib.suppress(AssertionError):
            eventually(lambda: all(part <= {h, *frames.hosts(sent[h])} for part in parts for h in part), "", seconds=2)
            return True
        return False

    eventually(all_arrive, "broadcasts arrive")


def await_addresses(net: Any, frames: Frames) -> None:
    """Waits until Vantage knows every IP address. The probes do not ensure that, because they use no ARP."""

    def all_known() -> bool:
        known = [(address, host["mac"]) for host in vantage("hosts")["hosts"] for address in host["addresses"]]
        missing = [host for host in net.hosts if (host.IP(), host.MAC()) not in known]
        for host in missing:
            frames.announce(host)
        return not missing

    eventually(all_known, "the addresses of all hosts")


def await_rules_for_hosts(net: Any) -> None:
    """Waits until every switch has a rule towards every host, and all of them lead there."""
    for switch, host in itertools.product(net.switches, net.hosts):
        dump = ("--no-stats", "dump-flows", switch.name, f"table=7,dl_dst={host.MAC()}")
        eventually(lambda words=dump: bool(ofctl(*words)), f"a rule towards {host} on {switch}", 60)
    await_paths([host.IP() for host in net.hosts[1:]])
