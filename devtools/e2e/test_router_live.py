"""Compares the app router with a Linux router, and tests BGP, NAT and the stateful firewall. Needs root."""

from __future__ import annotations

import contextlib
import difflib
import itertools
import os
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from harness import HOME, await_convergence, command, eventually, kill_replica
from live_network import network, ofctl

# isort: split
from mininet.topo import Topo
from vantage_sdn import Client, VantageError

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3)]

SECONDS = 90
SUBNETS = [f"10.0.{n}.254/24" for n in (1, 2, 3)] + [f"fd00:{n}::fe/64" for n in (1, 2, 3)]
ROUTES = ["10.8.0.0/16 via=10.0.3.3", "fd00:8::/32 via=fd00:3::3"]
# The subnet and the switch of each host. h3 is also a router, with 10.8.0.1 and 10.9.0.1 behind it.
HOSTS = {1: (1, 1), 2: (2, 3), 3: (3, 2), 4: (2, 1)}
PROBES = [
    "ping -c1 -W5 10.0.2.2",  # The first packet, to a host that has never sent anything.
    "ping -c1 -W5 fd00:2::2",
    "ping -c1 -W5 10.0.2.4",
    "ping -c1 -W5 -s 3001 10.0.2.2",
    "ping -c1 -W5 -s 101 10.0.1.254",
    "ping -c1 -W5 10.0.2.254",
    "ping -c1 -W5 -s 101 fd00:1::fe",
    "ping -c1 -W5 10.8.0.1",
    "ping -c1 -W5 fd00:8::1",
    "ping -c1 -W5 192.0.2.1",  # Linux 6.1 suppresses this error for a second after any other, so it comes first.
    "ping -c1 -W5 -t1 10.0.2.2",
    "ping -c1 -W5 -t1 fd00:2::2",
    "ping -c1 -W5 2001:db8::1",
    "ping -c1 -W5 10.0.2.77",
    "ping -c1 -W5 fd00:2::77",
    "traceroute -n -q1 -N1 10.0.2.2",
    "traceroute -n -q1 -N1 10.8.0.1",
    "traceroute -n -q1 -N1 fd00:2::2",
    "traceroute -n -q1 -N1 10.0.2.254",
]


class Ring(Topo):
    def build(self) -> None:
        for number, (subnet, switch) in HOSTS.items():
            self.addLink(self.addHost(f"h{number}", ip=f"10.0.{subnet}.{number}/24"), self.addSwitch(f"s{switch}"))
        self.addSwitch("s4")
        for a, b in itertools.pairwise([1, 2, 3, 4, 1]):
            self.addLink(f"s{a}", f"s{b}")


class WithLinuxRouter(Topo):
    def build(self) -> None:
        for number, (subnet, _) in HOSTS.items():
            self.addLink(self.addHost(f"h{number}", ip=f"10.0.{subnet}.{number}/24"), self.addSwitch(f"s{subnet}"))
        self.addHost("r", ip=SUBNETS[0])
        for subnet in 1, 2, 3:
            self.addLink("r", f"s{subnet}")


def configure_hosts(net: Any) -> None:
    for number, (subnet, _) in HOSTS.items():
        host = net[f"h{number}"]
        host.cmd("sysctl -w net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0")
        host.cmd(f"ip addr add fd00:{subnet}::{number}/64 dev {host.intf()} nodad")
        host.cmd(f"ip route add default via 10.0.{subnet}.254; ip route add default via fd00:{subnet}::fe")
    net["h3"].cmd("for a in 10.8.0.1 10.9.0.1 fd00:8::1; do ip addr add $a dev lo; done")


def observe(net: Any) -> str:
    """Returns what h1 sees in each probe, without the times."""
    return re.sub(r"(time.|rtt .*|  )[\d.]+ ?ms.*|\r", "", "".join(net["h1"].cmd(probe) for probe in PROBES))


def differences(ours: str, theirs: str) -> str:
    return "\n".join(difflib.unified_diff(theirs.split("\n"), ours.split("\n")))


def pings(host: Any, address: str) -> bool:
    return " 1 received" in host.cmd(f"ping -c1 -W1 {address}")


def all_ping(net: Any) -> bool:
    return all(
        pings(net[f"h{a}"], address)
        for a, b in itertools.permutations(HOSTS, 2)
        for address in (f"10.0.{HOSTS[b][0]}.{b}", f"fd00:{HOSTS[b][0]}::{b}")
    )


@contextlib.contextmanager
def packet_ins(net: Any, log: Path) -> Iterator[None]:
    """Records the packet-ins of all switches. The controller's link probes show when a recording has caught up."""

    def await_probes() -> None:
        start = log.stat().st_size
        eventually(lambda: log.read_text()[start:].count("PACKET_IN") > 2 * len(net.switches), "link probes", SECONDS)

    with log.open("a") as file, contextlib.ExitStack() as cleanup:
        for switch in net.switches:
            monitor = ["ovs-ofctl", "-O", "OpenFlow13", "monitor", switch.name, "65534"]
            cleanup.callback(cleanup.enter_context(subprocess.Popen(monitor, stdout=file, stderr=file)).terminate)
        await_probes()
        yield
        await_probes()


def configure(app: str, **settings: Any) -> None:
    Client().request("POST", f"apps/{app}/settings", settings)
    command("app", "start", app)
    await_convergence()


def await_rules(count: int, *selection: str) -> None:
    def installed() -> bool:
        return all(
            len(ofctl("--no-stats", "dump-flows", f"s{n}", *selection).splitlines()) == count for n in range(1, 5)
        )

    eventually(installed, f"{count} rules with {selection}", SECONDS)


def kill_leader(partition: str) -> None:
    kill_replica(Client().request("GET", f"partitions/{partition}")["leader"])


@pytest.fixture(name="net")
def routed_ring() -> Iterator[Any]:
    with network(Ring(), 3) as net:
        configure("router", subnets=SUBNETS, routes=ROUTES)
        configure_hosts(net)
        await_rules(15, "table=10")
        yield net


@pytest.fixture(name="linux")
def seen_with_linux() -> str:
    with network(WithLinuxRouter(), 0) as net:
        router = net["r"]
        router.cmd("sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1")
        router.cmd("sysctl -w net.ipv4.icmp_ratelimit=0 net.ipv6.icmp.ratelimit=0")
        for index, address in enumerate(SUBNETS):
            router.cmd(f"ip addr add {address} dev r-eth{index % 3} {'nodad' * (index > 2)}")
            ofctl("add-flow", f"s{index % 3 + 1}", "actions=normal")
        for route in ROUTES:
            router.cmd("ip route add " + route.replace("=", " "))
        configure_hosts(net)
        eventually(lambda: "tentative" not in router.cmd("ip addr") and pings(net["h1"], "fd00:1::fe"), "IPv6", SECONDS)
        return observe(net)


@pytest.mark.kernel
def test_should_look_like_a_linux_router_also_after_failures(linux, net, tmp_path):
    assert "ttl=63" in linux
    assert not (found := differences(observe(net), linux)), found
    assert all_ping(net)

    server = net["h2"].popen("iperf3 -s --forceflush")
    try:
        with packet_ins(net, tmp_path / "packet-ins"):
            for address in "10.0.2.2", "fd00:2::2":
                eventually(lambda: b"listening" in server.stdout.readline(), "the server is ready")
                assert "receiver" in net["h1"].cmd(f"iperf3 -c {address} -P 16 -t 1 -b 1M")
            assert pings(net["h1"], "10.0.1.254")
    finally:
        server.kill()
        server.communicate()
    # Neighbour discovery may reach the controller at any time, and the ping to the gateway must.
    protocols = set(re.findall(r"^(\w+),", (tmp_path / "packet-ins").read_text(), re.MULTILINE))
    assert "icmp" in protocols and not protocols & {"tcp", "tcp6"}
    towards_s3 = [port.tx_bytes for port in Client().counters(1) if port.port in (3, 4)]
    assert min(towards_s3) > 200_000, "the connections use both paths"

    assert "\n10.0.1.1 can reach" in (trace := command("trace", "10.0.1.1", "10.0.2.2")) and "dec_ttl" in trace
    assert "no route" in command("trace", "10.0.1.1", "192.0.2.1", check=False)
    for bad, why in [
        ({"subnets": [*SUBNETS, "10.0.0.1/8"]}, "overlaps"),
        ({"routes": ["1.0.0.0/8 via=1.1.1.1"]}, "unreach"),
    ]:
        with pytest.raises(VantageError, match=why):
            configure("router", **bad)

    with pytest.raises(VantageError, match="another subnet"):
        Client().request("POST", "intents", {"type": "host-to-host", "a": "10.0.1.1", "b": "10.0.2.2"})
    between_ports = "--from", "1/1", "--to", "3/1", "--match", "udp,udp_dst=9", "--wait", "--timeout", str(SECONDS)
    assert "not those that the app router routes" in command("intent", "add", "ports", *between_ports, check=False)

    net.configLinkStatus("s1", "s2", "down")
    eventually(lambda: all_ping(net), "pings after the link's failure", SECONDS)
    kill_leader("system")
    net.configLinkStatus("s1", "s2", "up")
    net.configLinkStatus("s1", "s4", "down")
    eventually(lambda: all_ping(net) and pings(net["h1"], "10.0.1.254"), "pings after the leader's crash", SECONDS)
    await_convergence()
    assert not (found := differences(observe(net), linux)), found


@contextlib.contextmanager
def exabgp(configuration: Path, **settings: str) -> Iterator[None]:
    environment = {
        f"exabgp_{key}": value for key, value in {"daemon_user": "root", "api_cli": "false", **settings}.items()
    }
    environment["PYTHONPATH"] = str(HOME / "python" / "src")
    process = subprocess.Popen(["exabgp", str(configuration)], env={**os.environ, **environment})
    try:
        yield
    finally:
        process.terminate()
        process.wait(SECONDS)


def test_should_follow_a_bgp_peer_and_take_many_routes(net, tmp_path):
    commands = tmp_path / "commands"
    commands.write_text("announce route 10.9.0.0/16 next-hop 10.0.3.3\n")
    (tmp_path / "peer.conf").write_text(
        f"""
        process commands {{ run /usr/bin/tail -f {commands}; encoder text; }}
        neighbor 127.0.0.1 {{
            router-id 10.0.3.3; local-address 127.0.0.2; local-as 65001; peer-as 65000; passive true;
            api {{ processes [ commands ]; }}
        }}""".replace("; ", ";\n").replace("{ ", "{\n")
    )
    assert not pings(net["h1"], "10.9.0.1")
    with exabgp(tmp_path / "peer.conf", tcp_bind="127.0.0.2", tcp_port="1790", api_ack="false"):
        with exabgp(HOME / "python" / "examples" / "exabgp.conf"):
            eventually(lambda: pings(net["h1"], "10.9.0.1"), "the announced route carries pings", SECONDS)
            with commands.open("a") as more:
                more.write("withdraw route 10.9.0.0/16 next-hop 10.0.3.3\n")
            eventually(lambda: "Net Unreachable" in net["h1"].cmd("ping -c1 -W1 10.9.0.1"), "the withdrawal", SECONDS)

    many = {f"20.{n // 256}.{n % 256}.0/24": "10.0.3.3" for n in range(10_000)}
    start = time.monotonic()
    Client().change_routes(many)
    stored = time.monotonic()
    await_rules(15 + len(many), "table=10")
    print(f"10,000 routes: stored after {stored - start:.1f} s, in 4 switches after {time.monotonic() - start:.1f} s")
    net["h3"].cmd("ip addr add 20.39.15.1 dev lo")
    assert pings(net["h1"], "20.39.15.1")
    Client().change_routes(withdraw=many)
    await_rules(15, "table=10")


ECHO_SERVER = """
import socketserver
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for _ in self.rfile:
            self.wfile.write(self.client_address[0].encode() + b"\\n")
socketserver.ThreadingTCPServer(("", 7), Echo).serve_forever()
"""


def test_should_let_only_the_inside_open_connections_also_during_a_failover(net):
    servers = [net[name].popen(["/usr/bin/python3", "-c", ECHO_SERVER]) for name in ("h1", "h2", "h3")]

    def seen_as(host: str, server: str) -> str:
        return str(net[host].cmd(f"echo | busybox nc -w 2 {server} 7 2>/dev/null")).strip()

    try:
        eventually(lambda: seen_as("h2", "10.0.1.1") == "10.0.2.2", "the servers run", SECONDS)
        configure("router", subnets=[each + " nat" * each.startswith("10.0.3.") for each in SUBNETS])
        eventually(lambda: seen_as("h1", "10.0.3.3") == "10.0.3.254", "NAT is in force", SECONDS)
        assert seen_as("h3", "10.0.1.1") == "10.0.3.3", "as with Linux, NAT alone lets the outside in"

        configure("acl", rules=["allow reply dst=10.0.1.0/24", "allow src=10.0.1.0/24", "deny"])
        eventually(lambda: not seen_as("h2", "10.0.1.1"), "the firewall is in force", SECONDS)
        assert seen_as("h1", "10.0.3.3") == "10.0.3.254"
        assert " 1 received" in net["h1"].cmd("ping -c1 -W5 -s 2900 10.0.3.3")
        assert "\n10.0.1.1 can reach" in command("trace", "10.0.1.1", "10.0.3.3", "tcp/7")
        assert seen_as("h1", "10.0.2.2") == "10.0.1.1"
        assert pings(net["h1"], "10.8.0.1") and pings(net["h1"], "10.0.1.254")
        assert "\n10.0.1.1 can reach" in command("trace", "10.0.1.1", "10.0.2.2", "tcp/7")
        assert "drops it" in command("trace", "10.0.2.2", "10.0.1.1", "tcp/7", check=False)

        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True, "bufsize": 1}
        lasting = {"10.0.1.1": "10.0.2.2", "10.0.3.254": "10.0.3.3"}
        connections = {seen: net["h1"].popen(f"timeout 120 busybox nc {to} 7", **pipes) for seen, to in lasting.items()}
        servers += connections.values()
        for failure in (
            lambda: None,
            lambda: kill_leader("system"),
            lambda: net.configLinkStatus("s1", "s2", "down"),
            lambda: (net.configLinkStatus("s1", "s2", "up"), net.configLinkStatus("s1", "s4", "down")),
        ):
            failure()
            assert not seen_as("h2", "10.0.1.1") and not seen_as("h3", "10.0.1.1")
            for seen, connection in connections.items():
                connection.stdin.write("\n")
                assert connection.stdout.readline() == seen + "\n"
            eventually(lambda: seen_as("h1", "10.0.2.2") == "10.0.1.1", "new connections work", SECONDS)

        configure("acl", rules=["allow reply", "allow src=fd00:2::2/128", "deny"])
        eventually(lambda: pings(net["h2"], "fd00:2::4"), "IPv6 finds its neighbour", SECONDS)
        assert not pings(net["h4"], "fd00:2::2")
    finally:
        for server in servers:
            server.terminate()
            server.communicate()


@pytest.mark.kernel
def test_should_work_with_segments_limits_and_dhcp(net):
    configure("segments", segments=["red vlan=10 ports=1/1", "blue vlan=20 ports=3/1", "alone vlan=30 ports=1/2"])
    configure("router", subnets=["10.0.1.254/24 vlan=10", "10.0.2.254/24 vlan=20", "10.0.3.254/24"], routes=[])
    eventually(lambda: not pings(net["h4"], "10.0.1.1"), "a segment without a subnet is isolated", SECONDS)
    for a, b in ("h1", "10.0.2.2"), ("h1", "10.0.3.3"), ("h3", "10.0.2.2"), ("h1", "10.0.1.254"):
        eventually(lambda a=a, b=b: pings(net[a], b), f"{a} reaches {b}", SECONDS)
    assert not pings(net["h4"], "10.0.1.1")

    pool = {"first": "10.0.3.50", "last": "10.0.3.50", "server": "10.0.3.253", "router": "10.0.3.254"}
    configure("dhcp", subnet="10.0.3.0/24", **pool)
    net["h3"].cmd("ip -4 addr flush dev h3-eth0")
    assert "10.0.3.50" in net["h3"].cmd("udhcpc -n -q -t 10 -T 1 -s /bin/true -i h3-eth0")
    net["h3"].cmd("ip addr add 10.0.3.50/24 dev h3-eth0; ip route add default via 10.0.3.254")
    assert " 1 received" in net["h3"].cmd("ping -c1 10.0.1.1"), "the leased address is routed"

    def received() -> int:
        return int(
            re.findall(r"(\d+) received", net["h1"].cmd("ping -q -c 200 -l 50 -i 0.005 -W 1 -s 1400 10.0.2.2"))[0]
        )

    assert received() > 150
    configure("limits", limits=["dst=10.0.2.2 kbps=100"])
    eventually(lambda: 0 < received() < 100, "the limit applies to routed packets", SECONDS)
