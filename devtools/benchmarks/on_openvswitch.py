"""The benchmarks on Open vSwitch, which need root. Each measures one program, and yields its named figures."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from on_emulated_switches import Figures
from programs import CHECKOUT, BenchmarkError, Program, TestController, Vantage, until

sys.path.append(str(CHECKOUT / "mininet-topologies"))

from cluster import replicas_at
from echoes import EchoEngine, sweep
from emulation import Emulation
from topologies import topology

SWITCHES, RULES_PER_SWITCH, ROUNDS = 16, 1250, 10
OUR_RULES = "table=1,ip,ip_dst=10.9.0.0/16"
MATCHES = [f"ip,ip_dst=10.9.{i >> 8}.{i & 255}" for i in range(RULES_PER_SWITCH)]


class Ofctl(Program):
    """`ovs-ofctl add-flows`, which needs no controller."""

    hosts = TestController.hosts

    def __init__(self, *options: str) -> None:
        self.name, self.options = " ".join(["ovs-ofctl", *options]), options

    def start(self) -> None:
        """Does nothing, because the program runs once for each switch."""


def ofctl(*arguments: str) -> str:
    command = ["ovs-ofctl", "-O", "OpenFlow13", *arguments]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout


@contextlib.contextmanager
def network(name: str, controller: Vantage | TestController | Ofctl) -> Iterator[Emulation]:
    """Starts a Mininet network, and waits until the controller is ready for it."""
    if os.geteuid():
        raise BenchmarkError("needs root, for network namespaces and Open vSwitch")
    topo = topology(name)
    with contextlib.closing(Emulation(topo, replicas_at(",".join(controller.hosts)), "OpenFlow13")) as emulation:
        emulation.start()
        if isinstance(controller, Vantage):
            links = 2 * sum(topo.isSwitch(a) and topo.isSwitch(b) for a, b in topo.links())
            until(f"{links} links", lambda: controller.has(links=links, switches_connected=len(topo.switches())))
        time.sleep(3)
        yield emulation


def rules(writer: Vantage | Ofctl, _: float) -> Figures:
    """20,000 rules on 16 switches of Open vSwitch, beside ovs-ofctl"""
    body = json.dumps([{"table": 1, "match": match, "actions": "output:1"} for match in MATCHES]).encode()
    with network(f"linear,{SWITCHES}", writer) as emulation, tempfile.NamedTemporaryFile("w") as file:
        file.writelines(f"table=1,priority=100,{match},actions=output:1\n" for match in MATCHES)
        file.flush()
        names = [switch.name for switch in emulation.net.switches]

        def count() -> int:
            return sum(int(ofctl("dump-aggregate", name, OUR_RULES).split("flow_count=")[1]) for name in names)

        def rate(add: Callable[[str], object]) -> float:
            began = time.monotonic()
            with ThreadPoolExecutor(SWITCHES) as pool:
                list(pool.map(add, names))
            seconds = time.monotonic() - began
            if (found := count()) != SWITCHES * RULES_PER_SWITCH:
                raise BenchmarkError(f"the switches have {found} of {SWITCHES * RULES_PER_SWITCH} rules")
            return found / seconds

        rates = []
        for _ in range(ROUNDS):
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


def pingall(controller: Vantage | TestController, _: float) -> Figures:
    """pings between all hosts of tree,2,5, beside ovs-testcontroller"""
    with network("tree,2,5", controller) as emulation:
        hosts = emulation.net.hosts
        pairs = [(a.name, b.name, b.IP()) for a, b in itertools.permutations(hosts, 2)]
        with contextlib.closing(EchoEngine({host.name: host.pid for host in hosts})) as engine:
            for name in "first", "second":
                began = time.monotonic()
                done = sweep(engine, pairs, timeout=3, parallel=1, deadline=began + 300)
                yield f"{name} pingall in tree,2,5, s", time.monotonic() - began
                yield f"pings lost in the {name} pingall", len(pairs) - done.received
