#!/usr/bin/python3
"""Runs benchmarks on Open vSwitch, which needs root. Each starts three replicas and a network, and removes them.

rules      rules per second that 16 switches confirm, compared with ovs-ofctl
network    time until all links are known, pings of random pairs, memory of the replicas

The exit code is 1 if a rule, a link or a packet is missing.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import random
import re
import signal
import sys
import tempfile
import time
import urllib.error
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster import LAUNCHER, ClusterError, replicas_at, request
from echoes import EchoEngine, sweep
from emulation import CommandError, Emulation, run
from graphs import TopologyError
from leftovers import NetworkBusyError
from openvswitch import OpenVSwitchError
from topologies import topology

REPLICAS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
DEADLINE_SECONDS = 60
PING_SECONDS = 10
Results = Iterator[dict[str, Any]]


def api(path: str, method: str = "GET", body: Any = None, replica: int = 0) -> Any:
    """Calls the REST API. The body is bytes, or anything that can be written as JSON."""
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
    """Waits until a condition holds, and returns the monotonic time."""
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
    """Starts a network, and yields it with the seconds from the first connection until all links were discovered."""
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
    """Writes the same rules in three methods, to all switches at once, and counts them on the switches."""
    matches = [f"ip,ip_dst=10.9.{i >> 8}.{i & 255}" for i in range(options.rules // 16)]
    body = json.dumps([{"table": 1, "match": match, "actions": "output:1"} for match in matches]).encode()
    with lab("linear,16", "forwarding") as (emulation, _), tempfile.NamedTemporaryFile("w") as file:
        file.writelines(f"table=1,priority=100,{match},actions=output:1\n" for match in matches)
        file.flush()
        switches = [switch.name for switch in emulation.net.switches]
        ofctl, ours = ["ovs-ofctl", "-O", "OpenFlow13"], "table=1,ip,ip_dst=10.9.0.0/16"
        wait = f"wait=ADDED&timeoutMs={1000 * DEADLINE_SECONDS}"
        methods: dict[str, Callable[[str], Any]] = {
            "vantage": lambda s: api(f"switches/{s}/flows?{wait}", "POST", body, int(s[1:]) % len(REPLICAS)),
            "ovs-ofctl": lambda s: output(*ofctl, "add-flows", s, file.name),
            "ovs-ofctl --bundle": lambda s: output(*ofctl, "--bundle", "add-flows", s, file.name),
        }

        def present() -> int:
            return sum(int(output(*ofctl, "dump-aggregate", s, ours).split("flow_count=")[1]) for s in switches)

        for number in range(1, options.rounds + 1):
            for method, write in methods.items():
                began = time.monotonic()
                with ThreadPoolExecutor(len(switches)) as pool:
                    list(pool.map(write, switches))
                seconds, count = time.monotonic() - began, present()
                figures = {"rules": count, "seconds": round(seconds, 2), "perSecond": round(count / seconds)}
                yield {"round": number, "by": method, **figures, "missing": 16 * len(matches) - count}
                if method == "vantage":
                    api("flows?owner=rest", "DELETE")
                    until("the rules to be removed", lambda: not api("flows?owner=rest&limit=1")["total"], pause=0.5)
                else:
                    for switch in switches:
                        output(*ofctl, "del-flows", switch, ours)
                until("empty switches", lambda: not present())


def network(options: argparse.Namespace) -> Results:
    """Pings once between each of 100 random pairs of hosts that are not known yet, four at a time."""
    with lab(options.topo, "forwarding") as (emulation, seconds):
        yield {"topo": options.topo, "directedLinks": api("links?limit=1")["total"], "seconds": round(seconds, 1)}
        hosts, rng = emulation.net.hosts, random.Random(1)
        pairs = [(a.name, b.name, b.IP()) for a, b in (rng.sample(hosts, 2) for _ in range(100))]
        for host in hosts:  # Linux drops a ping after 3 s without an ARP reply, too soon for a long path.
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


def main() -> int:
    """Runs one benchmark, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    benchmarks = {each.__name__: each for each in (rules, network)}
    parser.add_argument("benchmark", choices=benchmarks)
    parser.add_argument("--rules", type=int, default=20_000, help="rules: on all switches together (20000)")
    parser.add_argument("--rounds", type=int, default=3, help="rules: repetitions. The first runs on cold replicas (3)")
    parser.add_argument("--topo", default="linear,100", help="network: as for mn (linear,100)")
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
