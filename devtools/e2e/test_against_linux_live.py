"""Sends the same frames through the apps router and acl, and through a Linux router with nftables. Needs root.

The same packets must arrive with the same addresses, and a trace must agree. VANTAGE_SEEDS=7,8 tries other sites.
"""

from __future__ import annotations

import contextlib
import itertools
import select
import socket
import struct
import subprocess
from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest
from harness import await_convergence, eventually, vantage
from live_network import SEEDS, network
from random_site import FAMILIES, HOSTS, Probe, Site

# isort: split
from mininet.topo import Topo
from namespaces import socket_in
from scapy.layers.inet import ICMP, IP, TCP, UDP, fragment
from scapy.layers.inet6 import ICMPv6EchoRequest, IPv6, IPv6ExtHdrFragment, fragment6
from scapy.layers.l2 import Ether

pytestmark = [
    pytest.mark.slow,
    pytest.mark.kernel,
    pytest.mark.cluster(replicas=1, apps=["forwarding", "router", "acl"], scope="module"),
]

ROUTER_MAC = "02:56:4e:52:54:52"
ALL_PROTOCOLS = 3
ROUTED_TTL = 63
ECHO_REQUESTS = ((socket.IPPROTO_ICMP, 8), (socket.IPPROTO_ICMPV6, 128))
SECONDS = 10
"""Only a lost packet takes this long."""


class RingAndLinuxRouter(Topo):
    """The hosts h1, h2 and so on are in a ring of switches. For comparison, l1, l2 and so on are at a Linux router."""

    def build(self) -> None:
        switches = [self.addSwitch(f"s{number}") for number in (1, 2, 3, 4)]
        for a, b in itertools.pairwise([*switches, switches[0]]):
            self.addLink(a, b)
        self.addHost("r")
        for host in HOSTS:
            self.addLink(self.addHost(f"h{host}"), switches[host % len(switches)])
            self.addLink(self.addHost(f"l{host}"), "r", port2=host)


def run(node: Any, command: str, text: str) -> None:
    process = node.popen(command, stdin=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    output = process.communicate(text)[0]
    assert process.returncode == 0, output


class Side:
    """The hosts of one of the two routers."""

    def __init__(self, net: Any, letter: str, cleanup: contextlib.ExitStack) -> None:
        self.hosts = {number: net[f"{letter}{number}"] for number in HOSTS}
        self.sockets = {}
        for number, host in self.hosts.items():
            host.cmd("sysctl -w net.ipv4.icmp_ratemask=0 net.ipv6.icmp.ratelimit=0")
            raw = cleanup.enter_context(socket_in(host.pid, lambda: socket.socket(socket.AF_PACKET, socket.SOCK_RAW)))
            raw.bind((host.intf().name, ALL_PROTOCOLS))
            self.sockets[number] = raw

    def configure(self, site: Site) -> None:
        """Gives the hosts their addresses. Each asks for its gateways, so that the router knows it."""
        for number, host in self.hosts.items():
            lines = [f"link set {host.intf()} address {site.mac(number)}"]
            for family in FAMILIES:
                lines += [
                    f"addr add {site.address(number, family)}/{site.length(number, family)} dev {host.intf()} nodad",
                    f"addr add {site.remote(number, family)} dev lo",
                    f"route replace default via {site.gateway(number, family)}",
                ]
            host.cmd("ip addr flush scope global")
            run(host, "ip -batch -", "\n".join(lines) + "\n")
            host.cmd("; ".join(f"echo >/dev/udp/{site.gateway(number, family)}/9" for family in FAMILIES))

    def knows_gateways(self, site: Site) -> bool:
        caches = {number: host.cmd("ip neigh") for number, host in self.hosts.items()}
        return all(
            f"{site.gateway(number, family)} dev {host.intf()} lladdr" in caches[number]
            for (number, host), family in itertools.product(self.hosts.items(), FAMILIES)
        )

    def send(self, host: int, frames: list[bytes]) -> None:
        for frame in frames:
            self.sockets[host].send(frame)

    def receive(self, seconds: float) -> list[str]:
        """Returns the routed packets that have arrived. It waits this long for any frame."""
        arrived = []
        while ready := select.select(self.sockets.values(), [], [], 0 if arrived else seconds)[0]:
            arrived += [describe(number, raw.recv(65536)) for number, raw in self.sockets.items() if raw in ready]
        return [each for each in arrived if each]


def describe(host: int, frame: bytes) -> str | None:
    """Describes a routed packet or its first fragment. The receiver's answer shows that the others have arrived."""
    if frame[6:12].hex(":") != ROUTER_MAC or not isinstance(packet := Ether(frame).payload, IP | IPv6):
        return None
    last_header = packet.getlayer(IPv6ExtHdrFragment) or packet
    if isinstance(packet, IP):
        ttl, protocol, offset = packet.ttl, packet.proto, packet.frag
    else:
        ttl, protocol, offset = packet.hlim, last_header.nh, last_header.fields.get("offset", 0)
    if ttl != ROUTED_TTL or offset != 0:
        return None
    header = bytes(last_header.payload)
    if protocol in (socket.IPPROTO_TCP, socket.IPPROTO_UDP):
        details = "from port {} to port {}".format(*struct.unpack_from("!HH", header))
    elif (protocol, header[0]) in ECHO_REQUESTS:
        details = "echo request {}".format(*struct.unpack_from("!4xH", header))
    else:
        details = f"type {header[0]}, code {header[1]}"
    return f"at h{host}: {packet.src} > {packet.dst}, protocol {protocol}, {details}"


def frames_of(site: Site, probe: Probe, number: int) -> list[bytes]:
    """Builds the frames of a probe. Its number serves as its source port and its IDs."""
    is_v6 = ":" in probe.source
    transport = {
        "tcp": TCP(sport=number, dport=probe.port),
        "udp": UDP(sport=number, dport=probe.port),
        "ping": ICMPv6EchoRequest(id=number) if is_v6 else ICMP(id=number),
    }[probe.protocol] / bytes(2800 * probe.is_fragmented)
    ip = IPv6(src=probe.source, dst=probe.target) if is_v6 else IP(src=probe.source, dst=probe.target, id=number)
    packets = [ip / transport]
    if probe.is_fragmented:
        packets = fragment6(ip / IPv6ExtHdrFragment(id=number) / transport, 1500) if is_v6 else fragment(ip / transport)
    return [bytes(Ether(src=site.mac(probe.sender), dst=ROUTER_MAC) / each) for each in packets]


def configure_linux(router: Any, site: Site) -> None:
    router.cmd("ip route flush proto boot; ip -6 route flush proto boot; ip addr flush scope global")
    lines = [f"link set r-eth{host} address {ROUTER_MAC}" for host in HOSTS]
    for host, family in itertools.product(HOSTS, FAMILIES):
        lines.append(f"addr add {site.gateway(host, family)}/{site.length(host, family)} dev r-eth{host} nodad")
    lines += [f"route add {prefix} via {via}" for prefix, via in site.routes.items()]
    run(router, "ip -batch -", "\n".join(lines) + "\n")
    run(router, "nft -f -", site.nftables())


@pytest.fixture(name="net", scope="module")
def ring_and_linux_router() -> Iterator[Any]:
    with network(RingAndLinuxRouter(), 1) as net:
        net["r"].cmd("sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1")
        yield net


def set_up(site: Site, router: Any, sides: list[Side]) -> None:
    configure_linux(router, site)
    vantage("apps/router/settings", "PUT", site.router_settings())
    vantage("apps/acl/settings", "PUT", {"rules": [ours for ours, _ in site.access_list]})
    await_convergence()
    for side in sides:
        side.configure(site)
    eventually(lambda: all(side.knows_gateways(site) for side in sides), "the hosts know their gateways", 60)
    addresses = set(itertools.starmap(site.address, itertools.product(HOSTS, FAMILIES)))
    eventually(lambda: addresses <= {a for host in vantage("hosts")["hosts"] for a in host["addresses"]}, "hosts", 60)
    await_convergence()


def trace_agrees(site: Site, probe: Probe, arrives: bool) -> bool:
    """A trace starts at the host that has the source address, so it cannot judge the other probes."""
    if probe.source not in (site.address(probe.sender, family) for family in FAMILIES):
        return True
    traffic = "ping" if probe.protocol == "ping" else f"{probe.protocol}/{probe.port}"
    return (
        vantage(f"trace?from={probe.source}&to={probe.target}&traffic={traffic}")["desired"]["packet"]["arrives"]
        == arrives
    )


def differences(site: Site, net: Any) -> list[str]:
    found = []
    probes = dict(enumerate(site.probes, 50_000))
    with contextlib.ExitStack() as cleanup:
        ours, linux = Side(net, "h", cleanup), Side(net, "l", cleanup)
        set_up(site, net["r"], [ours, linux])
        expected: Counter[str] = Counter()
        arrived: Counter[str] = Counter()

        def has_caught_up() -> bool:
            expected.update(linux.receive(0))
            arrived.update(ours.receive(0.01))
            return expected <= arrived

        for number, probe in probes.items():
            frames = frames_of(site, probe, number)
            linux.send(probe.sender, frames)
            ours.send(probe.sender, frames)
            with contextlib.suppress(AssertionError):
                eventually(has_caught_up, "the packets arrive", SECONDS)
            found += [f"missing {packet}, for {probe}" for packet in expected - arrived]
            arrived |= expected
        await_convergence()
        has_caught_up()
    # Linux may deliver a packet after the call that sends it has returned. So a probe is recognised by its number.
    for number, probe in probes.items():
        arrives = any(str(number) in packet.split() for packet in expected)
        if not trace_agrees(site, probe, arrives):
            found.append(f"the trace disagrees about {probe}, which Linux {'delivers' if arrives else 'drops'}")
    print(f"{len(site.probes)} probes, and {expected.total()} packets arrived")
    return found + [f"unexpected {packet}" for packet in arrived - expected]


@pytest.mark.parametrize("seed", SEEDS)
def test_should_deliver_the_same_packets_as_linux(net: Any, seed: int) -> None:
    site = Site(seed)
    found = differences(site, net)
    assert not found, "\n".join([*found, str(site.router_settings()), *(ours for ours, _ in site.access_list)])
