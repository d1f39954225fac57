#!/usr/bin/python3
"""Benchmarks on Open vSwitch. Each starts three replicas and a network, and removes them; needs root.

rules      rules per second that 16 switches confirm, beside ovs-ofctl
reroute    packets lost while an intent changes its path, beside a run without changes
network    time until all links are known, pings of random pairs, memory of the replicas
flood      pings lost by other hosts while one sends from made-up addresses

The exit code is 1 if a rule, a link or a packet is missing.
"""

from __future__ import annotations

import argparse
import contextlib
import itertools
import json
import multiprocessing
import os
import random
import re
import signal
import socket
import struct
import sys
import tempfile
import time
import urllib.error
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster import LAUNCHER, ClusterError, replicas_at, request
from echoes import EchoEngine, sweep
from emulation import CommandError, Emulation, run
from graphs import TopologyError
from leftovers import NetworkBusyError
from namespaces import socket_in
from openvswitch import OpenVSwitchError
from topologies import topology

REPLICAS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
DEADLINE_SECONDS = 60
PING_SECONDS = 10
FLOOD_RATE = 4000
SO_RCVBUFFORCE = 33
SOCKET_BYTES = 16 << 20
Results = Iterator[dict[str, Any]]


def api(path: str, method: str = "GET", body: Any = None, replica: int = 0) -> Any:
    """Calls the REST API; `body` is bytes, or anything that can be written as JSON."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    deadline = time.monotonic() + DEADLINE_SECONDS
    while True:
        try:
            return request(REPLICAS[replica], path, method, data, DEADLINE_SECONDS + 5)
        except urllib.error.HTTPError as error:
            problem = f"{method} {error.url}: {error.read().decode()}"
            if error.code not in (503, 504) or time.monotonic() > deadline:
                raise CommandError(problem) from None
            print(f"trying again: {problem}", file=sys.stderr)
            time.sleep(1)


def until(what: str, condition: Callable[[], Any], seconds: float = DEADLINE_SECONDS, pause: float = 0.1) -> float:
    """Returns the monotonic time at which a condition was seen to hold."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise CommandError(f"timed out after {seconds} s waiting for {what}")
        time.sleep(pause)
    return time.monotonic()


def output(*command: Any) -> str:
    """Runs a command that must succeed."""
    outcome = run([str(word) for word in command], time.monotonic() + 2 * DEADLINE_SECONDS)
    if outcome.returncode:
        raise CommandError(f"{command[0]}: {outcome.stderr.strip()}")
    return outcome.stdout


@contextlib.contextmanager
def lab(name: str, apps: str) -> Iterator[tuple[Emulation, float]]:
    """Yields a network whose links all replicas know, and the seconds that took from the first switch's connection."""
    topo = topology(name)
    links = 2 * sum(topo.isSwitch(a) and topo.isSwitch(b) for a, b in topo.links())
    emulation = Emulation(topo, replicas_at(",".join(REPLICAS)), "OpenFlow13")

    def discovery() -> float:
        first = until("a switch", lambda: api("switches?limit=1")["total"], 2 * DEADLINE_SECONDS)
        for replica in range(len(REPLICAS)):
            until(f"{links} links", lambda r=replica: api("links?limit=1", replica=r)["total"] == links, 120, 0.2)
        return time.monotonic() - first

    with tempfile.TemporaryDirectory(prefix="vantage-bench-") as directory, contextlib.ExitStack() as stack:
        output(LAUNCHER, "cluster", "start", "--replicas", 3, "--apps", apps, "--dir", directory, "--for", os.getpid())
        stack.callback(output, LAUNCHER, "cluster", "stop", "--dir", directory)
        stack.callback(emulation.close)
        discovered = ThreadPoolExecutor(1).submit(discovery)
        emulation.start()
        yield emulation, discovered.result()


def rules(options: argparse.Namespace) -> Results:
    """Writes the same rules in three ways, to all switches at once, and counts them on the switches."""
    matches = [f"ip,ip_dst=10.9.{i >> 8}.{i & 255}" for i in range(options.rules // 16)]
    body = json.dumps([{"table": 1, "match": match, "actions": "output:1"} for match in matches]).encode()
    with lab("linear,16", "forwarding") as (emulation, _), tempfile.NamedTemporaryFile("w") as file:
        file.writelines(f"table=1,priority=100,{match},actions=output:1\n" for match in matches)
        file.flush()
        switches = [switch.name for switch in emulation.net.switches]
        ofctl, ours = ["ovs-ofctl", "-O", "OpenFlow13"], "table=1,ip,ip_dst=10.9.0.0/16"
        wait = f"wait=ADDED&timeoutMs={1000 * DEADLINE_SECONDS}"
        ways: dict[str, Callable[[str], Any]] = {
            "vantage": lambda s: api(f"switches/{s}/flows?{wait}", "POST", body, int(s[1:]) % len(REPLICAS)),
            "ovs-ofctl": lambda s: output(*ofctl, "add-flows", s, file.name),
            "ovs-ofctl --bundle": lambda s: output(*ofctl, "--bundle", "add-flows", s, file.name),
        }

        def present() -> int:
            return sum(int(output(*ofctl, "dump-aggregate", s, ours).split("flow_count=")[1]) for s in switches)

        for number in range(1, options.rounds + 1):
            for way, write in ways.items():
                began = time.monotonic()
                with ThreadPoolExecutor(len(switches)) as pool:
                    list(pool.map(write, switches))
                seconds, count = time.monotonic() - began, present()
                figures = {"rules": count, "seconds": round(seconds, 2), "perSecond": round(count / seconds)}
                yield {"round": number, "by": way, **figures, "missing": 16 * len(matches) - count}
                if way == "vantage":
                    api("flows?owner=rest", "DELETE")
                    until("the rules to be removed", lambda: not api("flows?owner=rest&limit=1")["total"], pause=0.5)
                else:
                    for switch in switches:
                        output(*ofctl, "del-flows", switch, ours)
                until("empty switches", lambda: not present())


def _stream(sender: socket.socket, packets: Iterable[bytes], rate: int) -> None:
    """Sends packets evenly. After a stall, it does not catch up in a burst, which no switch would buffer."""
    due = time.monotonic()
    for packet in packets:
        now = time.monotonic()
        if due > now:
            time.sleep(due - now)
        sender.send(packet)
        due = max(due + 1 / rate, now - 0.005)


@contextlib.contextmanager
def roomy_sockets() -> Iterator[None]:
    """Enlarges new sockets. The userspace datapath reads its ports through sockets, which by default overflow
    when ovs-vswitchd gets no CPU time for 30 ms, whatever the rules are."""
    setting = Path("/proc/sys/net/core/rmem_default")
    before = setting.read_text()
    with contextlib.ExitStack() as stack:
        try:
            if int(before) < SOCKET_BYTES:
                setting.write_text(str(SOCKET_BYTES))
                stack.callback(setting.write_text, before)
        except OSError:  # It is read-only in a network namespace.
            print(f"warning: packets may be lost; sysctl net.core.rmem_default={SOCKET_BYTES} helps", file=sys.stderr)
        yield


def reroute(options: argparse.Namespace) -> Results:
    """Sends UDP from h1 to h3 of a ring of four, by s2 and s4 in turn. No app forwards what misses a rule."""
    with roomy_sockets(), lab("ring,4", "intents") as (emulation, _):
        source, target = emulation.host("h1"), emulation.host("h3")
        ends = {host["name"]: [f"{host['switch']}/{host['port']}"] for host in emulation.topology()["hosts"]}
        intent = {"type": "point-to-point", "ingress": ends["h1"], "egress": ends["h3"], "match": "udp"}

        def route(turn: int) -> None:
            avoided, used = (2, 4) if turn % 2 else (4, 2)
            api("intents/bench", "PUT", {**intent, "avoidSwitches": [str(avoided)]})

            def has_moved() -> bool:
                flows = api("flows?owner=intents")["flows"]
                return sorted((int(f["dpid"], 16), f["state"]) for f in flows) == [
                    (dpid, "ADDED") for dpid in sorted([1, used, 3])
                ]

            until(f"the path by s{used}", has_moved, pause=0.05)

        route(0)
        source.setARP(target.IP(), target.MAC())
        sender, receiver = (socket_in(h.pid, lambda: socket.socket(type=socket.SOCK_DGRAM)) for h in (source, target))
        count, turn = options.rate * options.seconds, 0
        receiver.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, min(1024 * count, 1 << 29))  # It is read afterwards.
        receiver.bind((target.IP(), 9000))
        receiver.setblocking(False)
        sender.connect((target.IP(), 9000))
        for changing in (False, True):
            began = time.monotonic()
            numbered = (number.to_bytes(4, "big") for number in range(count))
            stream = multiprocessing.Process(target=_stream, args=(sender, numbered, options.rate), daemon=True)
            stream.start()
            while stream.is_alive():
                stream.join(0.2)
                turn += changing
                route(turn)
            seconds, arrived = time.monotonic() - began, set()
            with contextlib.suppress(BlockingIOError):
                while True:
                    arrived.add(receiver.recv(4))
            figures = {"sent": count, "perSecond": round(count / seconds)}
            yield {"pathChanges": turn, **figures, "missing": count - len(arrived)}


def network(options: argparse.Namespace) -> Results:
    """Pings once between each of 100 random pairs of hosts that nobody knows yet, four at a time."""
    with lab(options.topo, "forwarding") as (emulation, seconds):
        yield {"topo": options.topo, "directedLinks": api("links?limit=1")["total"], "seconds": round(seconds, 1)}
        hosts, chance = emulation.net.hosts, random.Random(1)
        pairs = [(a.name, b.name, b.IP()) for a, b in (chance.sample(hosts, 2) for _ in range(100))]
        for host in hosts:  # Linux drops a ping after 3 s without an ARP reply; a long path can take longer.
            host.cmd(f"echo {PING_SECONDS} >/proc/sys/net/ipv4/neigh/{host.defaultIntf()}/mcast_solicit")
        with contextlib.closing(EchoEngine({host.name: host.pid for host in hosts})) as engine:
            began = time.monotonic()
            done = sweep(engine, pairs, PING_SECONDS, 1, 4, began + 3 * DEADLINE_SECONDS)
        for source, target in done.lost:
            print(f"no answer: {source} to {target}", file=sys.stderr)
        yield {"pings": 100, "seconds": round(time.monotonic() - began, 1), "missing": 100 - done.received}
        yield from memory()


def memory() -> Results:
    """Yields the memory of each replica."""
    for replica in range(len(REPLICAS)):
        pid = api("cluster", replica=replica)["process"]
        resident = re.findall(r"VmRSS:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]
        figures = {"replica": f"r{replica + 1}", "residentMB": round(int(resident) * 1024 / 1e6)}
        with contextlib.suppress(CommandError):  # A runtime without the JDK has no jcmd.
            figures["liveHeapMB"] = round(int(output("jcmd", pid, "GC.class_histogram").split()[-1]) / 1e6)
        yield figures


def _made_up(number: int, mac: bytes, address: bytes) -> bytes:
    """Returns a frame from a made-up sender. In turn: ARP for a host, UDP to it, ARP for nobody, UDP to nobody."""
    src, src_address = b"\x02\xff" + struct.pack("!I", number), struct.pack("!I", 0x0A800000 + number)
    if number % 4 > 1:
        mac, address = b"\x02\xfe" + src[2:], struct.pack("!I", 0x0A400000 + number)
    if number % 2 == 0:
        arp = struct.pack("!HHBBH6s4s6x4s", 1, 0x0800, 6, 4, 1, src, src_address, address)
        return b"\xff" * 6 + src + b"\x08\x06" + arp
    ip = struct.pack("!BxH4xBBxx4s4s", 0x45, 28, 64, socket.IPPROTO_UDP, src_address, address)
    checksum = struct.pack("!H", -int.from_bytes(ip, "big") % 0xFFFF)
    return mac + src + b"\x08\x00" + ip[:10] + checksum + ip[12:] + struct.pack("!4H", 9, 9, 8, 0)


def flood(options: argparse.Namespace) -> Results:
    """One of 16 hosts sends from made-up addresses. Ten pairs of the others ping from before, and every half second
    a new pair begins; each pings five times a second. A ping is sent once."""
    with roomy_sockets(), lab("linear,4,4", options.apps) as (emulation, _):
        attacker, *hosts = emulation.net.hosts
        pairs = [(a.name, b.name, b.IP()) for a, b in itertools.combinations(hosts, 2)]
        random.Random(1).shuffle(pairs)
        victim = emulation.host(pairs[0][1])
        target = bytes.fromhex(victim.MAC().replace(":", "")), socket.inet_aton(victim.IP())
        frames = (_made_up(number, *target) for number in range(options.addresses))
        sender = socket_in(attacker.pid, lambda: socket.socket(socket.AF_PACKET, socket.SOCK_RAW))
        sender.bind((str(attacker.defaultIntf()), 0))

        def log_entries() -> int:
            return sum(partition["appliedIndex"] for partition in api("partitions")["partitions"])

        with contextlib.closing(EchoEngine({host.name: host.pid for host in hosts})) as engine:
            if sweep(engine, pairs[:10], PING_SECONDS, 3, 4, time.monotonic() + DEADLINE_SECONDS).lost:
                raise CommandError("hosts do not reach each other even without a flood")
            echoes, entries, began = [], log_entries(), time.monotonic()
            stream = multiprocessing.Process(target=_stream, args=(sender, frames, FLOOD_RATE), daemon=True)
            stream.start()
            while stream.is_alive():
                talking = pairs[: 10 + int(2 * (time.monotonic() - began))]
                echoes += [engine.send(source, address) for source, _, address in talking]
                stream.join(0.2)
            rate = round(options.addresses / (time.monotonic() - began))
            if stream.exitcode:
                raise CommandError("the flood has ended early")
            with engine.changed:
                engine.changed.wait_for(lambda: all(echo.replied for echo in echoes), PING_SECONDS)
        times = [echo.rtt_ms for echo in echoes if echo.replied]
        figures = {"pairs": len(talking), "pings": len(echoes), "slowestMs": round(max(times, default=0))}
        yield {"madeUp": options.addresses, "perSecond": rate, **figures, "missing": len(echoes) - len(times)}
        known = {name: api(f"{name}?limit=1")["total"] for name in ("hosts", "flows")}
        yield {**known, "logEntries": log_entries() - entries}
        yield from memory()


def main() -> int:
    """Runs one benchmark; returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    benchmarks = {each.__name__: each for each in (rules, reroute, network, flood)}
    parser.add_argument("benchmark", choices=benchmarks)
    parser.add_argument("--rules", type=int, default=20_000, help="rules: on all switches together (20000)")
    parser.add_argument("--rounds", type=int, default=3, help="rules: repetitions; the first meets cold replicas (3)")
    parser.add_argument("--rate", type=int, default=10_000, help="reroute: packets per second (10000)")
    parser.add_argument("--seconds", type=int, default=10, help="reroute: length of each run (10)")
    parser.add_argument("--topo", default="linear,100", help="network: as for mn (linear,100)")
    parser.add_argument("--addresses", type=int, default=100_000, help="flood: sent at 4000 a second (100000)")
    parser.add_argument("--apps", default="forwarding", help="flood: apps of the replicas (forwarding)")
    parser.add_argument("--json", action="store_true", help="prints lines of JSON")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    missing = 0
    try:
        if os.geteuid():
            raise CommandError("needs root: network namespaces and Open vSwitch")
        for result in benchmarks[options.benchmark](options):
            missing += result.get("missing", 0)
            text = ", ".join(f"{name} {value}" for name, value in result.items())
            print(json.dumps(result) if options.json else text, flush=True)
    except (CommandError, ClusterError, TopologyError, NetworkBusyError, OpenVSwitchError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main())
