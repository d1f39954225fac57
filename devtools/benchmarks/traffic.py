"""The benchmarks of the app traffic-engineering, with the patterns of Hedera (NSDI 2010, section 6.1)."""

from __future__ import annotations

import collections
import contextlib
import itertools
import json
import math
import random
import socket
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import cluster
import networkx
from on_emulated_switches import Figures
from on_openvswitch import network, ofctl
from programs import Vantage, until
from streams import Streams, connect, socket_in
from topologies import topology

MBPS = 2
SEEDS = range(1, 6)
PAYLOAD_SHARE = 1448 / 1514
SETTLE_SECONDS = 5
APP = "/api/v1/apps/traffic-engineering"
TABLE_OF_APP = 50
Route = Sequence[tuple[str, str]]


def shaped(spec: str) -> Any:
    """Returns a topology with equal links and no delays. Only in a fat tree are the links of hosts slow too."""
    topo = topology(spec)
    for a, b, options in topo.links(withInfo=True):
        options.pop("delay", None)
        if spec.startswith("fattree") or (topo.isSwitch(a) and topo.isSwitch(b)):
            options["bw"] = MBPS
    return topo


def pairs_of(pattern: str, hosts: list[str], chance: random.Random) -> list[tuple[str, str]]:
    """In a fat tree, two hosts share an edge switch, and four a pod."""
    if pattern == "stride":
        stride = chance.choice([2, 4, 6, 8])
        return [(host, hosts[(i + stride) % len(hosts)]) for i, host in enumerate(hosts)]
    if pattern == "staggered":  # 20 % stay at their edge switch, and 30 % in their pod.
        weights = [
            [0 if i == k else 0.2 if i // 2 == k // 2 else 0.3 / 2 if i // 4 == k // 4 else 0.5 / 12 for k in range(16)]
            for i in range(16)
        ]
        return [(host, chance.choices(hosts, own)[0]) for host, own in zip(hosts, weights)]
    senders = hosts if pattern == "random" else chance.sample(hosts, (len(hosts) + 1) // 2)
    return [(host, chance.choice([other for other in hosts if other != host])) for host in senders]


def fair_total(routes: Sequence[Route]) -> float:
    """Returns the sum of the max-min fair rates, in units of a link's capacity."""
    left: dict[tuple[str, str], float] = collections.defaultdict(lambda: 1.0)
    total, rising = 0.0, list(routes)
    while rising:
        users = collections.Counter(itertools.chain(*rising))
        share, full = min((left[link] / count, link) for link, count in users.items())
        for route in [each for each in rising if full in each]:
            rising.remove(route)
            total += share
            for link in route:
                left[link] -= share
    return total


def best_placement(topo: Any, pairs: list[tuple[str, str]]) -> tuple[list[list[str]], float]:
    """Returns the best paths and their total. The search is exhaustive for up to 50,000 placements."""
    graph = networkx.Graph(topo.links())
    limited = {way for a, b, options in topo.links(withInfo=True) if "bw" in options for way in ((a, b), (b, a))}
    spare_hops = 0 if any(not topo.isSwitch(a) for a, _ in limited) else len(graph)  # A fat tree needs no longer paths.
    choices = [
        list(networkx.all_simple_paths(graph, a, b, networkx.shortest_path_length(graph, a, b) + spare_hops))
        for a, b in pairs
    ]

    def total(paths: Sequence[list[str]]) -> float:
        routes = [[link for link in itertools.pairwise(path) if link in limited] for path in paths]
        return fair_total(routes) - 1e-4 * sum(map(len, paths))

    def annealed(chance: random.Random, steps: int = 5000) -> Iterator[tuple[float, list[list[str]]]]:
        paths = [chance.choice(each) for each in choices]
        score = total(paths)
        for step in range(steps):
            flow = chance.randrange(len(paths))
            tried = [*paths[:flow], chance.choice(choices[flow]), *paths[flow + 1 :]]
            if (new := total(tried)) - score > 0.2 * (1 - step / steps) * math.log(1 - chance.random()):
                yield (score := new), (paths := tried)

    if math.prod(map(len, choices)) <= 50_000:
        best = list(max(itertools.product(*choices), key=total))
    else:
        best = max(itertools.chain(*(annealed(random.Random(seed)) for seed in range(6))))[1]
    return best, total(best) + 1e-4 * sum(map(len, best))


@contextlib.contextmanager
def fixed(topo: Any, paths: list[list[str]], first_port: int) -> Iterator[None]:
    """Puts streams on their paths with ovs-ofctl."""
    for port, path in enumerate(paths, first_port):
        for switch, following in itertools.pairwise(path[1:]):
            match = f"priority=60000,cookie=7,tcp,tp_dst={port},ip_dst=10.0.0.{path[-1][1:]}"
            ofctl("add-flow", switch, f"{match},actions={topo.port(switch, following)[0]}")
    yield
    for switch in topo.switches():
        ofctl("del-flows", switch, "cookie=7/-1")


def small_flows(hosts: list[Any], seconds: float) -> list[float]:
    """Returns the milliseconds in which new connections between random hosts have delivered 4 kB."""
    times, chance, end = [], random.Random(1), time.monotonic() + seconds
    while time.monotonic() < end:
        began = time.monotonic()
        sender, receiver = connect(*chance.sample(hosts, 2))
        with sender, receiver, receiver.makefile("rb") as stream:
            sender.sendall(bytes(4000))
            stream.read(4000)
        times.append(1000 * (time.monotonic() - began))
        time.sleep(0.05)
    return times


def traffic(controller: Vantage, seconds: float, spec: str, pattern: str) -> Figures:
    """TCP streams on slow links with traffic-engineering, beside ECMP and the best fixed paths"""
    topo = shaped(spec)
    results: dict[str, list[float]] = collections.defaultdict(list)

    def paths() -> dict[str, list[str]]:
        return {flow["from"]: flow["path"] for flow in json.loads(controller.call("/api/v1/traffic"))["traffic"]}

    def set_app(state: str) -> None:
        controller.call(f"{APP}/state", "PUT", json.dumps({"state": state}).encode())
        until("the network", lambda: json.loads(controller.call("/api/v1/convergence"))["converged"])
        time.sleep(2)

    def run(name: str, pairs: list[tuple[str, str]], port: int) -> None:
        with (
            contextlib.closing(Streams([net.get(*pair) for pair in pairs], port)) as streams,
            ThreadPoolExecutor() as pool,
        ):
            time.sleep(SETTLE_SECONDS)
            small = pool.submit(small_flows, net.hosts, SETTLE_SECONDS)
            results[name].append(sum(streams.mbps(SETTLE_SECONDS)))
            last, moves, end = paths(), 0, time.monotonic() + seconds - 2 * SETTLE_SECONDS
            while name == "app" and time.monotonic() < end:
                time.sleep(0.5)
                now = paths()
                moves += sum(last.get(flow) != path for flow, path in now.items())
                last = now
            results["moves"].append(moves)
            results[f"small {name}"] += small.result()

    with network(topo, controller) as emulation:
        net = emulation.net
        cluster.store_bandwidths(controller.hosts[0], net.switches)
        net.pingAll(timeout="2")
        for seed in SEEDS:
            pairs, port = pairs_of(pattern, topo.hosts(), random.Random(seed)), 5000 + 100 * seed
            best, total = best_placement(topo, pairs)
            results["model"].append(total * MBPS * PAYLOAD_SHARE)
            results["idle ECMP"] += small_flows(net.hosts, 1)
            run("ECMP", pairs, port)
            with fixed(topo, best, port):
                run("best", pairs, port)
            set_app("running")
            results["idle app"] += small_flows(net.hosts, 1)
            run("app", pairs, port)
            set_app("stopped")
            rates = ", ".join(f"{name} {results[name][-1]:.1f}" for name in ("ECMP", "app", "best", "model"))
            print(f"  seed {seed}, in Mbit/s: {rates}", file=sys.stderr)

    where = f"{spec}, {pattern}:"
    for name, label in (
        ("ECMP", "with ECMP"),
        ("app", "with the app"),
        ("best", "on the best paths"),
        ("model", "in theory"),
    ):
        yield f"{where} Mbit/s {label}", statistics.mean(results[name])
    for name, label in ("best", "the best paths"), ("ECMP", "ECMP"):
        yield f"{where} % of {label}, worst seed", min(100 * a / b for a, b in zip(results["app"], results[name]))
    yield f"{where} moves after ten seconds", sum(results["moves"])
    for load, label in ("idle", "alone"), ("small", "beside the streams"):
        for name in "ECMP", "app":
            yield f"{where} ms for a small flow {label}, {name}", statistics.median(results[f"{load} {name}"])


def traffic_watch(controller: Vantage, seconds: float) -> Figures:
    """what traffic-engineering costs with 100 switches and 1,000 hosts, of which none or 100 send much"""

    def messages() -> int:
        counters = ("ofproto_recv_openflow", "rconn_sent")
        return sum(int(subprocess.check_output(["ovs-appctl", "coverage/read-counter", each])) for each in counters)

    def measure(name: str) -> Figures:
        time.sleep(seconds)
        before, percent = messages(), controller.cpu_percent(seconds)
        yield f"{name}: OpenFlow messages per second", (messages() - before) / seconds
        yield f"{name}: CPU time, % of a core", percent
        tables = [ofctl("dump-aggregate", each.name, f"table={TABLE_OF_APP}") for each in net.switches]
        yield (
            f"{name}: steered flows",
            sum(bool(each["path"]) for each in json.loads(controller.call("/api/v1/traffic"))["traffic"]),
        )
        yield f"{name}: rules of the app", sum(int(each.split("flow_count=")[1]) for each in tables)

    def send(sources: list[tuple[socket.socket, str]]) -> None:
        while not is_over.wait(0.5):
            for source, receiver in sources:
                source.sendto(bytes(1400), (receiver, 9))

    is_over, chance = threading.Event(), random.Random(1)
    with (
        network(topology("torus,10,10"), controller) as emulation,
        ThreadPoolExecutor() as pool,
        contextlib.ExitStack() as stack,
    ):
        net = emulation.net
        stack.callback(is_over.set)
        for host in net.hosts:  # Nine further hosts share the port of each real one.
            host.cmd("sysctl net.ipv6.conf.default.router_solicitations=0")  # Their floods would hide the app's cost.
            for i in range(9):
                host.cmd(f"ip link add link {host.intf()} v{i} up type macvlan")
        until("the hosts", lambda: len(json.loads(controller.call("/api/v1/hosts"))["hosts"]) >= 1000)
        for switch in net.switches:  # At this speed, two packets a second make a large flow.
            for interface in switch.intfList():
                interface.params["bw"] = 0.2
        cluster.store_bandwidths(controller.hosts[0], net.switches)
        time.sleep(60)  # Java compiles what the start of the network has needed.
        for load in "idle", "100 large flows":
            if load != "idle":
                sources = []
                for host, receiver in zip(net.hosts, chance.sample(net.hosts, len(net.hosts))):
                    host.setARP(receiver.IP(), receiver.MAC())
                    stack.enter_context(socket_in(receiver, socket.SOCK_DGRAM)).bind(("", 9))
                    sources.append((stack.enter_context(socket_in(host, socket.SOCK_DGRAM)), receiver.IP()))
                pool.submit(send, sources)
            for state in "running", "stopped":
                controller.call(f"{APP}/state", "PUT", json.dumps({"state": state}).encode())
                yield from measure(f"{load}, the app is {state}")
