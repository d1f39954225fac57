"""The benchmarks on Open vSwitch, which need root. Each measures one program, and yields its named figures."""

from __future__ import annotations

import contextlib
import functools
import itertools
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster import replicas_at
from emulation import Emulation
from on_emulated_switches import Figures
from programs import HERE, BenchmarkError, Program, RyuAlone, TestController, Vantage, VantageOverWan, until
from topologies import topology

SWITCHES, RULES_PER_SWITCH = 16, 1250
OUR_RULES = "table=1,ip,ip_dst=10.9.0.0/16"
MATCHES = [f"ip,ip_dst=10.9.{i >> 8}.{i & 255}" for i in range(RULES_PER_SWITCH)]


class Ofctl(Program):
    """`ovs-ofctl add-flows`, which needs no controller."""

    hosts = TestController.hosts

    def __init__(self, *options: str) -> None:
        self.name, self.options = " ".join(["ovs-ofctl", *options]), options

    def start(self) -> None:
        """Does nothing, because the program runs once for each switch."""


class FixedRules(Ofctl):
    """The limit of forwarding: one fixed rule for each host and one for floods, on a spanning tree."""

    def __init__(self) -> None:
        self.name = "fixed rules"

    @staticmethod
    def install(net: Any) -> None:
        neighbours: dict[str, list[str]] = {}
        for a, b in net.topo.links():
            neighbours.setdefault(a, []).append(b)
            neighbours.setdefault(b, []).append(a)

        def next_hops(root: str) -> dict[str, str]:
            towards, queue = {root: root}, [root]
            for node in queue:
                queue += [other for other in neighbours[node] if towards.setdefault(other, node) == node]
            return towards

        tree = next_hops(net.switches[0].name)
        paths = {host.MAC(): next_hops(host.name) for host in net.hosts}
        for name in net.topo.switches():
            ports = {other: str(net.topo.port(name, other)[0]) for other in neighbours[name]}
            flood = ",".join(port for other, port in ports.items() if tree[other] == name or tree[name] == other)
            lines = [f"dl_dst={mac},actions={ports[towards[name]]}" for mac, towards in paths.items()]
            text = "\n".join([*lines, f"priority=0,actions={flood}"])
            subprocess.run(["ovs-ofctl", "-O", "OpenFlow13", "add-flows", name, "-"], input=text, text=True, check=True)


def ofctl(*arguments: str) -> str:
    command = ["ovs-ofctl", "-O", "OpenFlow13", *arguments]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout


@contextlib.contextmanager
def network(topo: Any, controller: Vantage | TestController | Ofctl) -> Iterator[Emulation]:
    """Starts a Mininet network, and waits until the controller is ready for it."""
    if os.geteuid():
        raise BenchmarkError("needs root, for network namespaces and Open vSwitch")
    replicas, over_wan = replicas_at(",".join(controller.hosts)), isinstance(controller, VantageOverWan)
    with contextlib.closing(Emulation(topo, replicas, "OpenFlow13", over_wan)) as emulation:
        emulation.start()
        if isinstance(controller, Vantage):
            links = 2 * sum(topo.isSwitch(a) and topo.isSwitch(b) for a, b in topo.links())
            until(f"{links} links", lambda: controller.has(links=links, switches_connected=len(topo.switches())))
        time.sleep(3)
        yield emulation


def rules(writer: Vantage | Ofctl, seconds: float) -> Figures:
    """20,000 rules on 16 switches of Open vSwitch, beside ovs-ofctl"""
    body = json.dumps([{"table": 1, "match": match, "actions": "output:1"} for match in MATCHES]).encode()
    with network(topology(f"linear,{SWITCHES}"), writer) as emulation, tempfile.NamedTemporaryFile("w") as file:
        file.writelines(f"table=1,priority=100,{match},actions=output:1\n" for match in MATCHES)
        file.flush()
        names = [switch.name for switch in emulation.net.switches]

        def count() -> int:
            return sum(int(ofctl("dump-aggregate", name, OUR_RULES).split("flow_count=")[1]) for name in names)

        def rate(add: Callable[[str], object]) -> float:
            began = time.monotonic()
            with ThreadPoolExecutor(SWITCHES) as pool:
                list(pool.map(add, names))
            elapsed = time.monotonic() - began
            if (found := count()) != SWITCHES * RULES_PER_SWITCH:
                raise BenchmarkError(f"the switches have {found} of {SWITCHES * RULES_PER_SWITCH} rules")
            return found / elapsed

        rates = []
        for _ in range(max(6, round(seconds * 2 / 3))):
            if isinstance(writer, Vantage):
                path = "/api/v1/switches/%s/flows?wait=ADDED&timeoutMs=60000"
                rates.append(rate(lambda name, path=path: writer.call(path % name, "POST", body, int(name[1:]) % 3)))
                writer.call("/api/v1/flows?owner=rest", "DELETE")
                until("the removal", lambda: not count() and writer.has(**{'flows{state="PENDING_REMOVE"}': 0}))
            else:
                rates.append(rate(lambda name: ofctl(*writer.options, "add-flows", name, file.name)))
                for name in names:
                    ofctl("del-flows", name, OUR_RULES)
            time.sleep(3)
    yield "rules per second on Open vSwitch, first round", rates[0]
    yield "rules per second on Open vSwitch, last five rounds", statistics.median(rates[-5:])


def all_at_once(net: Any, when: str) -> Figures:
    """Every host pings every other one once, 20 of them a second, and waits for two seconds."""
    fping = ["fping", "-q", "-C1", "-t2000", "-i50"]
    runs = [a.popen([*fping, *(b.IP() for b in net.hosts if b is not a)], text=True) for a in net.hosts]
    times = [float(ms) for run in runs for ms in re.findall(r" : ([\d.]+)$", run.communicate()[1], re.MULTILINE)]
    yield f"{when}: lost, %", 100 - 100 * len(times) / (len(runs) * (len(runs) - 1))
    if times:
        yield f"{when}: median round trip, ms", statistics.median(times)


def forwarding(controller: Vantage | TestController | FixedRules, _: float, name: str) -> Figures:
    """pings between all hosts, with and without the controller, beside fixed rules and ovs-testcontroller"""
    if isinstance(controller, TestController) and not name.startswith("tree"):
        return  # Its floods would circle.
    with network(topology(name), controller) as emulation:
        net = emulation.net
        if isinstance(controller, FixedRules):
            controller.install(net)
        began = time.monotonic()
        yield f"{name}, first pingall: lost, %", net.pingAll(timeout="2")
        yield f"{name}, first pingall, s", time.monotonic() - began
        time.sleep(15)
        yield from all_at_once(net, f"{name}, all at once")
        controller.kill()
        time.sleep(15)
        for host in net.hosts:
            host.cmd("ip neigh flush all")
        yield from all_at_once(net, f"{name}, without a controller")


def burst(controller: Vantage | TestController, _: float) -> Figures:
    """64 new hosts ping each other all at once, with the app reactive, beside ovs-testcontroller"""
    with network(topology("tree,2,8"), controller) as emulation:
        yield from all_at_once(emulation.net, "reactive, first burst")
        for nth in ("second", "third"):
            time.sleep(15)
            yield from all_at_once(emulation.net, f"reactive, {nth} burst")


def latency(vantage: Vantage, seconds: float, busy: bool) -> Figures:
    """measured latencies of 0, 5 and 25 ms beside ping, on an idle and on a busy machine"""
    delays = {1: 0, 2: 5, 3: 25}
    topo = topology("linear,4")
    for first, delay in delays.items():
        topo.linkInfo(f"s{first}", f"s{first + 1}")["delay"] = f"{delay}ms"
    with contextlib.ExitStack() as cleanup:
        for _ in range(2 * os.cpu_count() if busy else 0):
            cleanup.callback(cleanup.enter_context(subprocess.Popen(["sha1sum", "/dev/zero"])).kill)
        net = cleanup.enter_context(network(topo, vantage)).net
        time.sleep(4 * seconds)
        links = json.loads(vantage.call("/api/v1/links"))["links"]
        measured = {(int(it["from"]["dpid"], 16), int(it["to"]["dpid"], 16)): it["latencyMillis"] for it in links}
        for first, delay in delays.items():
            pings = re.findall(r"time=(\S+)", net[f"h{first}"].cmd(f"ping -c 20 -i 0.05 10.0.0.{first + 1}"))
            what = f"link of {delay} ms on {'a busy' if busy else 'an idle'} machine"
            yield f"{what}: measured, µs", 1000 * measured[first, first + 1]
            yield f"{what}: half the median ping, µs", 500 * statistics.median(map(float, pings))


def seer(vantage: VantageOverWan, _: float) -> Figures:
    """first pings between the hosts of Abilene, with and without SEER, while one replica is 50 ms further away"""
    with network(topology("abilene"), vantage) as emulation:
        emulation.net.pingAll(timeout="3")
        emulation.net.staticArp()
        vantage.start_strategy()
        for what, delay in (("no disturbance", 0), ("r2 is delayed", 50)):
            time.sleep(12)  # The rules of the earlier pings expire.
            vantage.command("wan", "delay", "r2", delay)
            replies = [a.cmd(f"ping -c 1 -W 3 {b.IP()}") for a, b in itertools.combinations(emulation.net.hosts, 2)]
            millis = [float(it) for it in re.findall(r"time=(\S+)", "".join(replies))]
            yield f"{what}: mean first ping, ms", statistics.mean(millis)
            yield f"{what}: first pings lost", len(replies) - len(millis)


def seer_changes(vantage: VantageOverWan, _: float) -> Figures:
    """the same with the default app, for a new rule and the first ping of a new host"""
    with network(topology("abilene"), vantage) as emulation:
        net = emulation.net
        net.pingAll(timeout="3")
        vantage.start_strategy()
        numbers = itertools.count(20)

        def add_rule(switch: Any) -> float:
            body = json.dumps([{"table": 1, "match": MATCHES[next(numbers)], "actions": "drop"}]).encode()
            began = time.monotonic()
            vantage.call(f"/api/v1/switches/{switch.name}/flows?wait=ADDED", "POST", body, replica=2)
            return 1000 * (time.monotonic() - began)

        def ping_as_new_host(host: Any) -> float:
            number = next(numbers)
            host.cmd(f"ip link set {host.intf()} address 02:00:00:00:09:{number:02x}")
            host.setIP(f"10.0.9.{number}")
            if not (reply := re.search(r"time=(\S+)", host.cmd(f"ping -c 1 -W 3 {net.hosts[0].IP()}"))):
                raise BenchmarkError("the first ping of a new host was lost")
            return float(reply[1])

        for what, delay in (("warm-up", 0), ("no disturbance", 0), ("r2 is delayed", 50)):
            vantage.command("wan", "delay", "r2", delay)
            time.sleep(3)
            yield f"{what}: new rule, ms", statistics.mean(map(add_rule, 3 * net.switches))
            yield f"{what}: first ping of a new host, ms", statistics.mean(map(ping_as_new_host, 3 * net.hosts[1:]))


def longest_gap(source: Any, target: Any, change: Callable[[], object]) -> float:
    """Returns the longest time without a reply to a ping every 2 ms, in milliseconds."""
    with tempfile.TemporaryFile("w+") as output:
        ping = source.popen(["ping", "-D", "-n", "-i0.002", "-w5", target.IP()], stdout=output)
        time.sleep(1)
        change()
        ping.communicate()
        output.seek(0)
        times = [float(at) for at in re.findall(r"^\[(\S+)\] \d+ bytes", output.read(), re.MULTILINE)]
    return 1000 * max((b - a for a, b in itertools.pairwise([*times, time.time()])), default=5)


def repair(vantage: Vantage, _: float) -> Figures:
    """the time without service in ring,5 when a link fails or returns, or a silent host moves"""
    with network(topology("ring,5"), vantage) as emulation:
        net = emulation.net
        net.pingAll(timeout="2")
        link, cable = net["s1"].connectionsTo(net["s2"])[0][0], net["s3"].connectionsTo(net["h3"])[0][0]
        gaps: dict[str, list[float]] = {}
        for attempt in range(3):
            time.sleep(11)  # Older builds keep a detour until its rules have been idle for ten seconds.
            for what, target, command in [
                ("a link fails", "h2", f"ip link set {link} down"),
                ("a link returns", "h2", f"ip link set {link} up"),
                ("a host moves", "h3", f"ovs-vsctl del-port {cable}; ovs-vsctl add-port s{4 - attempt % 2} {cable}"),
            ]:
                change = functools.partial(subprocess.run, command, shell=True, check=True)
                gaps.setdefault(what, []).append(longest_gap(net["h1"], net[target], change))
        for what, millis in gaps.items():
            yield f"longest gap when {what}, ms", statistics.median(millis)


def ryu_apps(controller: Vantage | RyuAlone, _: float, millis: int) -> Figures:
    """a Ryu app behind three replicas, beside os-ken alone"""
    if os.geteuid():
        raise BenchmarkError("needs root, for Open vSwitch")
    controller.spawn(sys.executable, HERE / "delay_relay.py", millis / 1000)
    replicas = replicas_at(",".join(f"{host}:{6700 if millis else 6653}" for host in controller.hosts))

    def result() -> re.Match[str] | None:
        return re.search(r"result: ([\d.]+) ms .* (\d+) pairs", (controller.directory / "output.txt").read_text())

    with contextlib.closing(Emulation(topology("single,1"), replicas, "OpenFlow13", False)) as emulation:
        emulation.start()
        until("the app's result", result)
    yield f"Ryu app, switch {millis} ms away: first packet, ms", float(result()[1])
    yield f"Ryu app, switch {millis} ms away: rules with a packet-out per second", float(result()[2])
