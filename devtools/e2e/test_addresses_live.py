"""Hosts get their addresses from the cluster, and learn each other's, whichever replica leads. Needs root."""

from __future__ import annotations

import re
from typing import Any

import pytest
from harness import REPLICAS, ScenarioProgram, await_convergence, eventually, kill_replica, scenario, vantage

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=["dhcp", "proxy-arp", "learning-switch"])]

SUBNET = {"subnet": "10.20.0.0/24", "first": "10.20.0.10", "last": "10.20.0.99", "server": "10.20.0.1"}


def lease(net: ScenarioProgram, host: str) -> str:
    """Gets an address by DHCP. The script of Debian's client would change the name servers of this machine."""
    said = net.shell(host, f"udhcpc -i {host}-eth0 -f -q -n -t 50 -T 1 -s /bin/true 2>&1")
    (address,) = re.findall(r"lease of (10\.20\.0\.\d+) obtained", said)
    net.shell(host, f"ip addr flush dev {host}-eth0; ip addr add {address}/24 dev {host}-eth0")
    return address


def await_arp(net: ScenarioProgram, sender: str, address: str, macs: list[str], hearers: int) -> None:
    def is_as_expected() -> bool:
        answer: Any = net.do("arp", **{"from": "h1"}, sender=sender, address=address)
        return answer["macs"] == macs and len(answer["heardBy"]) == hearers

    eventually(is_as_expected, f"a request for {address} gets the answers {macs}, and reaches {hearers} hosts")


def test_should_know_addresses_after_the_leader_has_died() -> None:
    with scenario("linear,3") as net:
        vantage("apps/dhcp/settings", "POST", {**SUBNET, "leaseSeconds": 600})
        await_convergence()
        one, two = lease(net, "h1"), lease(net, "h2")
        assert one != two
        mac = net.do("topology")["hosts"][1]["mac"]
        await_arp(net, one, two, [mac], hearers=0)
        await_arp(net, one, "10.20.0.200", [], hearers=2)
        net.shell("h1", f"ping -c 1 -W 30 {two}")
        for replica in REPLICAS:
            (port,) = (each for each in vantage("counters?dpid=1", at=replica)["counters"] if each["port"] == 1)
            assert port["receivedPackets"] and port["sentBytes"], replica

        kill_replica(vantage("switches/1")["master"])

        assert (lease(net, "h1"), lease(net, "h2")) == (one, two)
        three = lease(net, "h3")
        assert three not in (one, two)
        await_arp(net, one, two, [mac], hearers=0)
        net.shell("h1", f"ping -c 1 -W 30 {three}")
