"""Frames cross the real network (ADR 7). Vantage is compared with the learning switch of Open vSwitch. Needs root.

Set VANTAGE_SEEDS, for example to 1,2,3, to try other random networks.
"""

from __future__ import annotations

import contextlib
import itertools
import random
import re
import socket
import subprocess
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import pytest
from harness import (
    LiveTest,
    await_convergence,
    command,
    eventually,
    kill_replica,
    openvswitch,
    vantage,
)
from live_network import (
    EARLY_MS,
    NEVER_DROPPED,
    SEEDS,
    await_addresses,
    await_broadcasts,
    await_rules_for_hosts,
    network,
    ofctl,
)
from shared_cluster import forget_network

# isort: split
from frames import BROADCAST, KINDS, MULTICAST, Frames
from mininet.topo import Topo
from namespaces import socket_in
from topologies import topology

PORTS = (5001, 5002)
SILENT = ("02:00:00:00:00:99", "10.0.0.99")  # a receiver that never sends


def move_hosts(net: Any, frames: Frames, forest: Forest) -> None:
    """Plugs the cables of some hosts into other switches. Each then sends a broadcast, with and without a VLAN tag."""
    for number, (name, switch) in enumerate(forest.moves.items(), 100):
        port = net[name].intf().link.intf2.name
        openvswitch.vsctl("del-port", port)
        openvswitch.vsctl("add-port", switch, port, "--", "set", "interface", port, f"ofport_request={number}")
    forest.switch_of |= forest.moves
    await_broadcasts(net, frames, forest.parts())
    for name, kind in itertools.product(forest.moves, KINDS):
        frames.send(net[name], BROADCAST, NEVER_DROPPED, kind=kind)
    await_broadcasts(net, frames, forest.parts())
    subprocess.run(["ovs-appctl", "fdb/flush"], check=True, capture_output=True)


def await_moves(net: Any, forest: Forest) -> None:
    """Waits until each switch sends the frames for the moved hosts towards their new switches."""

    def has_followed(switch: str, host: str) -> bool:
        path = forest.switches_between(switch, forest.switch_of[host])
        port = forest.port(switch, path[1])[0] if path[1:] else 100 + list(forest.moves).index(host)
        rules = ofctl("--no-stats", "dump-flows", switch, f"table=7,dl_dst={net[host].MAC()}")
        return re.findall(r"output:(\d+)", rules) == [str(port)] * 2

    for host, switch in itertools.product(forest.moves, forest.switches()):
        if forest.upwards[switch][-1] == forest.upwards[forest.switch_of[host]][-1]:
            eventually(lambda s=switch, h=host: has_followed(s, h), f"{switch} follows {host}", 60)


@contextlib.contextmanager
def legacy_switch(forest: Forest, await_ports: Callable[[], None] = lambda: None) -> Iterator[None]:
    """Closes a loop with a Linux bridge, and checks at the end that its spanning tree protocol has found that loop."""

    def link(command: str) -> str:
        return subprocess.check_output(["ip", "-details", "link", *command.split()], text=True)

    def states() -> list[str]:
        return sorted(re.findall(r"bridge_slave state (\w+)", link("show master legacy")))

    with contextlib.ExitStack() as cleanup:
        link("add legacy type bridge stp_state 1 forward_delay 200 hello_time 100")
        cleanup.callback(link, "delete legacy")
        for number, switch in enumerate(forest.legacy_uplinks, 200):
            port = f"uplink{number}"
            link(f"add legacy{number} up master legacy type veth peer name {port}")
            cleanup.callback(link, f"delete {port}")
            link(f"set {port} up")
            openvswitch.vsctl("add-port", switch, port, "--", "set", "interface", port, f"ofport_request={number}")
        await_ports()
        link("set legacy up")
        yield
        eventually(lambda: states() == ["blocking", "forwarding"], "STP blocks one uplink")


def run_and_end_abruptly(forest: Forest, replicas: int) -> None:
    """Leaves the links and hosts of a network behind, because its bridges go before its cables, as with 'mn -c'."""
    with network(forest, replicas) as net, contextlib.closing(Frames(net)) as frames:
        await_addresses(net, frames)
        openvswitch.vsctl(*(word for switch in net.switches for word in ("--", "del-br", switch.name)))
    eventually(lambda: not any(switch["connected"] for switch in vantage("switches")["switches"]), "switches gone")


class Forest(Topo):
    """A random network without loops, in one to three parts, with random drop rules."""

    def build(self, seed: int) -> None:
        chance = random.Random(seed)
        names = [self.addSwitch(f"s{i}") for i in range(1, chance.randint(5, 8) + 1)]
        chance.shuffle(names)
        roots = chance.randint(1, 3)
        self.upwards = {name: [name] for name in names[:roots]}  # the switches from each switch to its root
        for name in names[roots:]:
            parent = chance.choice(list(self.upwards))
            self.upwards[name] = [name, *self.upwards[parent]]
            self.addLink(name, parent)
        self.switch_of = {f"h{i}": chance.choice(names) for i in range(1, 9)}
        for host, switch in self.switch_of.items():
            self.addLink(self.addHost(host), switch)
        addresses = [f"10.0.0.{i}" for i in range(1, 9)]
        matches: list[Callable[[], str]] = [
            lambda: f"ip_src={chance.choice(addresses)},udp_dst={chance.choice(PORTS)}",
            lambda: f"ip_dst={chance.choice(addresses)}",
            lambda: f"ip_dst={MULTICAST[1]},ip_src={chance.choice(addresses)}",
            lambda: f"eth_dst={BROADCAST[0]},udp_dst={chance.choice(PORTS)}",
            lambda: f"in_port={chance.randint(1, 2)},udp_dst={chance.choice(PORTS)}",
        ]
        self.drops = [(chance.choice(names), f"udp,{match()}") for match in matches + chance.sample(matches, 2)]
        self.drops += [(chance.choice(names), f"{kind},udp_dst={PORTS[0]}") for kind in ("udp6", "udp,dl_vlan=7")]
        self.moves = {host: chance.choice(names) for host in chance.sample(list(self.switch_of), 2)}
        self.has_predecessor = chance.random() < 0.5
        root = self.upwards[chance.choice(names)][-1]
        self.legacy_uplinks = chance.choices([name for name in names if self.upwards[name][-1] == root], k=2)
        # One host of each part has the same MAC address, as the interfaces of a router may have.
        for staying in sorted(sorted(part - set(self.moves)) for part in self.parts()):
            if staying:
                self.nodeInfo(chance.choice(staying))["mac"] = "00:00:5e:00:01:01"

    def parts(self) -> list[set[str]]:
        """Returns the hosts of each part."""
        root_of = {host: self.upwards[switch][-1] for host, switch in self.switch_of.items()}
        return [{host for host in root_of if root_of[host] == root} for root in set(root_of.values())]

    def switches_between(self, first: str, last: str) -> list[str]:
        """Returns the path between two switches of one part."""
        up, down = self.upwards[first], self.upwards[last]
        meeting = next(switch for switch in up if switch in down)
        return up[: up.index(meeting) + 1] + down[: down.index(meeting)][::-1]

    def path(self, source: str, target: str) -> set[str]:
        """Returns the links between two hosts of one part, such as 's1>s2'."""
        switches = self.switches_between(self.switch_of[source], self.switch_of[target])
        return {f"{a}>{b}" for a, b in itertools.pairwise(switches)}


@dataclass(frozen=True)
class Probe:
    """One frame of the comparison. The target is a host, 'silent', 'broadcast' or 'multicast'."""

    source: str
    target: str
    port: int
    kind: str


def probes_of(forest: Forest, seed: int) -> list[Probe]:
    """Returns frames of all kinds between all hosts. The first ones meet unknown hosts, and the later ones rules."""
    hosts = forest.hosts()
    every = itertools.product(hosts, [*hosts, "silent", "broadcast", "multicast"], PORTS, KINDS)
    probes = [Probe(*fields) for fields in every if fields[0] != fields[1]]
    random.Random(seed).shuffle(probes)
    return probes


def send_all(net: Any, frames: Frames, probes: list[Probe]) -> Callable[[], dict[Probe, tuple[Counter[str], set[str]]]]:
    """Sends the probes. The result returns who has received each one so far, and which links it has crossed."""
    addresses = {host.name: (host.MAC(), host.IP()) for host in net.hosts}
    addresses |= {"silent": SILENT, "broadcast": BROADCAST, "multicast": MULTICAST}
    numbers = {}
    for probe in probes:
        numbers[probe] = frames.send(net[probe.source], addresses[probe.target], probe.port, kind=probe.kind)
        time.sleep(0.004)  # Open vSwitch drops frames that come faster than it reads them.

    def outcome(probe: Probe) -> tuple[Counter[str], set[str]]:
        received = frames.hosts(numbers[probe])
        if probe.target in net:  # Flooded copies of unicast are not compared.
            received = +Counter({probe.target: received[probe.target]})
        return received, set(frames.links(numbers[probe]))

    return lambda: {probe: outcome(probe) for probe in probes}


class DifferentialTest(LiveTest):
    """The same frames reach the same hosts with plain learning switches and with Vantage."""

    @pytest.mark.kernel
    @pytest.mark.slow
    @pytest.mark.cluster(replicas=3)
    def test_should_match_learning_switches_with_three_replicas(self) -> None:
        self.compare(SEEDS[:1], 3)

    @pytest.mark.kernel
    @pytest.mark.release
    @pytest.mark.cluster(replicas=3)
    def test_should_match_learning_switches_in_more_networks(self) -> None:
        self.compare(SEEDS[1:], 3)

    @pytest.mark.release
    @pytest.mark.cluster(replicas=1)
    def test_should_match_learning_switches_with_one_replica(self) -> None:
        self.compare(SEEDS, 1)

    def compare(self, seeds: list[int], replicas: int) -> None:
        for seed in seeds:
            print(f"seed {seed}, {replicas} replicas")
            self.check_vantage(seed, replicas, self.with_learning_switches(seed))
            forget_network()

    def with_learning_switches(self, seed: int) -> list[dict[Probe, Counter[str]]]:
        """Returns who receives each probe, before and after hosts have moved."""
        forest = Forest(seed)
        with network(forest, 0) as net, contextlib.closing(Frames(net)) as frames:
            for switch in net.switches:
                ofctl("add-flow", switch.name, "priority=0,actions=NORMAL")
                openvswitch.vsctl("set", "bridge", switch.name, "other-config:forward-bpdu=true")
            for name, match in forest.drops:
                ofctl("add-flow", name, f"priority=200,{match},actions=drop")
            await_broadcasts(net, frames, forest.parts())

            def observe() -> dict[Probe, Counter[str]]:
                outcomes = send_all(net, frames, probes_of(forest, seed))
                await_broadcasts(net, frames, forest.parts())  # These follow the probes through every queue.
                return {probe: received for probe, (received, _) in outcomes().items()}

            with legacy_switch(forest):
                before = observe()
            self.assertTrue(any(before.values()) and not all(before.values()), "some frames arrive, and some do not")
            move_hosts(net, frames, forest)
            return [before, observe()]

    def check_vantage(self, seed: int, replicas: int, expected: list[dict[Probe, Counter[str]]]) -> None:
        forest = Forest(seed)
        if forest.has_predecessor:
            run_and_end_abruptly(Forest(seed + 1000), replicas)
        with network(forest, replicas) as net, contextlib.closing(Frames(net)) as frames:
            for name, match in forest.drops:
                rule = {"priority": 200, "match": match, "actions": "drop"}
                vantage(f"switches/{name[1:]}/flows?wait=ADDED&timeoutMs=120000", "POST", rule)
            await_broadcasts(net, frames, forest.parts())
            with legacy_switch(forest, await_convergence):
                self.check_frames(net, frames, forest, expected[0])
            await_addresses(net, frames)
            for probe, received in expected[0].items():
                if probe.kind == "IPv4" and probe.target in net:
                    ends = f"from={net[probe.source].IP()}&to={net[probe.target].IP()}"
                    way = vantage(f"trace?{ends}&traffic=udp/{probe.port}")["desired"]["packet"]
                    self.assertEqual(way["arrives"], bool(received), f"{probe}: {way['reason']}")
            move_hosts(net, frames, forest)
            await_moves(net, forest)
            self.check_frames(net, frames, forest, expected[1])

    def check_frames(self, net: Any, frames: Frames, forest: Forest, expected: dict[Probe, Counter[str]]) -> None:
        outcomes = send_all(net, frames, list(expected))
        with contextlib.suppress(AssertionError):  # The comparison below names what is missing.
            eventually(lambda: all(got >= expected[p] for p, (got, _) in outcomes().items()), "", seconds=60)
        await_broadcasts(net, frames, forest.parts())
        for probe, (received, crossed) in outcomes().items():
            self.assertEqual(received, expected[probe], probe)
            for host in received:
                self.assertLessEqual(forest.path(probe.source, host), crossed, f"{probe} to {host}")


@pytest.mark.slow
@pytest.mark.cluster(replicas=3)
class LoopTest(LiveTest):
    """A torus of nine switches, which has many loops, under three replicas."""

    def setUp(self) -> None:
        super().setUp()
        # The tests move the leaders themselves. A move by SEER could collide with theirs.
        vantage("seer/strategy", "PUT", {"strategy": "off"})
        self.net = self.cleanup.enter_context(network(topology("torus,3,3"), 3))
        self.frames = self.cleanup.enter_context(contextlib.closing(Frames(self.net)))
        self.everybody = {host.name for host in self.net.hosts}
        self.sender = self.net.hosts[-1]
        await_broadcasts(self.net, self.frames, [self.everybody])

    def broadcast_during(self, what: str, change: Callable[[], object]) -> float:
        """Checks that no broadcast arrives twice or circles. Returns the seconds in which some did not arrive."""
        once = Counter(self.everybody - {self.sender.name})
        sent: list[tuple[float, int]] = []

        def send() -> bool:
            sent.append((time.monotonic(), self.frames.send(self.sender, BROADCAST, NEVER_DROPPED)))
            return changed.done() and len(sent) > 50 and all(self.frames.hosts(n) >= once for _, n in sent[-40:-10])

        with ThreadPoolExecutor() as thread:
            changed = thread.submit(lambda: (time.sleep(0.5), change(), time.sleep(2)))
            eventually(send, f"broadcasts arrive again after {what}")
            changed.result()
        await_broadcasts(self.net, self.frames, [self.everybody])
        for _, number in sent:
            self.assertLessEqual(self.frames.hosts(number), once, what)
            self.assertLessEqual(max(self.frames.links(number).values(), default=0), 1, what)
        lost = [at for at, number in sent if self.frames.hosts(number) != once]
        gap = lost[-1] - lost[0] + 0.05 if lost else 0
        print(f"{what}: {len(lost)} of {len(sent)} broadcasts missed a host, within {gap:.2f} s")
        return gap

    def test_should_deliver_each_broadcast_once_and_never_twice(self) -> None:
        self.assertEqual(self.broadcast_during("no change", lambda: None), 0)
        self.assertEqual(self.broadcast_during("moves of leaders", move_every_leader), 0)
        self.broadcast_during("a link's failure", lambda: self.net.configLinkStatus("s1x1", "s1x3", "down"))
        self.broadcast_during("a link's return", lambda: self.net.configLinkStatus("s1x1", "s1x3", "up"))
        victim = next(p["leader"] for p in vantage("partitions")["partitions"] if p["switches"])
        self.assertEqual(self.broadcast_during("a leader's crash", lambda: kill_replica(victim)), 0)

    def test_should_lose_and_double_no_first_packet_while_leaders_move(self) -> None:
        await_addresses(self.net, self.frames)
        # Above the rules of apps, this rule makes every frame a first packet at every switch.
        for switch in self.net.switches:
            ofctl("add-flow", switch.name, f"table=5,priority=20,udp,udp_dst={PORTS[0]},actions=controller")
        pairs = itertools.cycle(itertools.permutations(self.net.hosts, 2))
        sent: list[tuple[str, int]] = []
        with ThreadPoolExecutor() as thread:
            moved = thread.submit(lambda: [move_every_leader() for _ in range(3)])
            while not moved.done():
                for source, target in itertools.islice(pairs, 10):
                    sent.append((target.name, self.frames.send(source, (target.MAC(), target.IP()), PORTS[0])))
                    time.sleep(0.005)
                # Waiting for the last batch but one keeps a slow machine from being flooded.
                eventually(lambda: all(self.frames.hosts(n)[host] for host, n in sent[-20:-10]), "frames arrive", 60)
            moved.result()
        eventually(lambda: all(self.frames.hosts(n)[host] for host, n in sent), "the last frames arrive", 60)
        await_broadcasts(self.net, self.frames, [self.everybody])
        self.assertEqual(Counter(self.frames.hosts(n)[host] for host, n in sent), {1: len(sent)})
        print(f"{len(sent)} first packets arrived once each")

    def test_should_keep_a_multicast_stream_away_from_the_controller(self) -> None:
        def packets(switch: Any, selection: str, action: str = "") -> int:
            rules = ofctl("dump-flows", switch.name, selection)
            return sum(int(count) for count in re.findall(rf"n_packets=(\d+).*{action}", rules))

        def packet_ins() -> int:
            """Counts the copies of frames from unknown senders, and the frames that have missed all rules."""
            subprocess.run(["ovs-appctl", "revalidator/wait"], check=True)  # Counters lag behind the datapath.
            rules = [("table=6", "priority=2 actions=CONTROLLER"), ("table=6,ip", "CONTROLLER"), ("table=7", "CONTROL")]
            return sum(packets(switch, *rule) for switch in self.net.switches for rule in rules)

        await_addresses(self.net, self.frames)
        await_rules_for_hosts(self.net)
        self.sender.cmd(f"ip route add 224.0.0.0/4 dev {self.sender.defaultIntf()}")
        before = packet_ins()
        stream = self.sender.popen(["iperf", "-u", "-c", MULTICAST[1], "-b", "50M", "-t", "600"])
        self.addCleanup(stream.communicate)
        self.addCleanup(stream.kill)
        move_every_leader()
        eventually(lambda: all(packets(each, "table=8") > 10_000 for each in self.net.switches), "the stream arrives")
        self.assertEqual(packet_ins(), before)


def move_every_leader() -> None:
    """Moves the leader of each partition to the next replica."""
    for partition in vantage("partitions")["partitions"]:
        target = f"r{int(partition['leader'][1:]) % 3 + 1}"
        vantage(f"partitions/{partition['id']}/leader", "POST", {"replica": target})
        time.sleep(0.3)


class DelayedLink(Topo):
    """Two switches with one host each, and 200 ms between them."""

    def build(self) -> None:
        self.addLink(self.addSwitch("s1"), self.addSwitch("s2"), delay="0.2s", bw=10, max_queue_size=50)
        self.addLink(self.addHost("h1"), "s1")
        self.addLink(self.addHost("h2"), "s2")


@pytest.mark.slow
@pytest.mark.kernel
@pytest.mark.cluster(replicas=1)
class EverydayTest(LiveTest):
    """What students do in their first exercises."""

    def test_should_delay_even_the_first_ping(self) -> None:
        with network(DelayedLink(), 1) as net:
            net.staticArp()
            times = re.findall(r"time=(\d+)", net["h1"].cmd("ping -c 1 10.0.0.2"))
            self.assertTrue(times, "the first ping is answered")
            self.assertGreaterEqual(int(times[0]), 400 - 2 * EARLY_MS)
            self.assertIn("htb", net["s1"].cmd("tc qdisc show dev s1-eth1"))

    def test_should_keep_an_overloaded_link(self) -> None:
        with network(topology("linear,3"), 1) as net:
            net.staticArp()
            # The kernel's default queue is so long that it would block the sender instead of dropping packets.
            queue = 40 if net["s1"].datapath == "kernel" else None
            net["s1"].connectionsTo(net["s2"])[0][0].config(bw=1, max_queue_size=queue)
            self.assertIn(" 1 received", net["h1"].cmd("ping -c 1 10.0.0.3"))
            server = net["h3"].popen("iperf3 --server --one-off")
            self.addCleanup(server.kill)
            eventually(lambda: ":5201" in net["h3"].cmd("ss -ltn"), "iperf3")
            stream = net["h1"].popen("iperf3 --client 10.0.0.3 --udp --bitrate 8M --time 15")
            self.addCleanup(stream.kill)
            deadline = time.monotonic() + 15
            while time.monotonic() < deadline:
                self.assertEqual(len(vantage("links")["links"]), 4)
                time.sleep(0.02)
            self.assertRegex(net["s1"].cmd("tc -s qdisc show dev s1-eth2"), r"dropped \d{4}")

    def test_should_reach_the_address_of_a_switch(self) -> None:
        with network(topology("linear,2"), 1) as net:
            net["s2"].cmd("ip address add 10.0.0.101/8 dev s2; ip link set s2 up")
            self.assertIn(" 1 received", net["h1"].cmd("ping -c 1 10.0.0.101"))

    def test_should_rewrite_the_port_of_a_fragmented_datagram(self) -> None:
        self.check_rewriting_of_fragments()

    def test_should_rewrite_fragments_beside_a_stateful_firewall(self) -> None:
        settings = 'rules=["allow reply", "deny src=10.0.0.2"]'
        command("app", "settings", "acl", settings)
        command("app", "start", "acl")
        self.check_rewriting_of_fragments()

    def check_rewriting_of_fragments(self) -> None:
        with network(topology("single,2"), 1) as net:
            net.staticArp()
            for family in ("udp", "eth_type=0x86dd,ip_proto=17"):
                rule = {"match": f"{family},udp_dst=53", "actions": "set_field:udp_dst=5353,output:2"}
                vantage("switches/1/flows?wait=ADDED&timeoutMs=120000", "POST", rule)

            def states():
                return Counter(flow["state"] for flow in vantage("flows?owner=fragments")["flows"])

            eventually(lambda: states()["ADDED"] == 8 or bool(states()["FAILED"]), "rules for fragments")
            self.assertFalse(states()["FAILED"])
            with socket_in(net["h2"].pid, udp_socket) as server, socket_in(net["h1"].pid, udp_socket) as client:
                server.bind(("", 5353))
                server.settimeout(60)
                client.sendto(bytes(3000), ("10.0.0.2", 53))
                self.assertEqual(len(server.recv(9999)), 3000)


def udp_socket() -> socket.socket:
    """Returns a UDP socket for IPv4."""
    return socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
