"""The benchmarks that need no Open vSwitch. Each measures one program, and yields its figures with their names."""

from __future__ import annotations

import json
import re
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator

from clients import write
from programs import CHECKOUT, OPENFLOW_PORT, Etcd, Program, Switches, Vantage, until

Figures = Iterator[tuple[str, float]]
READY_SECONDS = 180
HOSTS_AT_ONCE = 5_000
OVERLOAD_CLIENTS = 900
STEADY_WRITES_PER_SECOND = 30


def await_ring(vantage: Vantage, switches: int, pause: float = 0.5) -> float:
    """Waits until every replica knows all switches and links, and all rules are confirmed. Returns the seconds."""
    ready = {"switches_connected": switches, "links": 2 * switches, 'flows{state="PENDING_ADD"}': 0}
    return until(f"{switches} switches", lambda: vantage.has(**ready), READY_SECONDS, pause)


def idle_cost(vantage: Vantage, ring: Switches, seconds: float) -> tuple[float, float]:
    """Returns the CPU time in percent of a core, and the messages to all switches per second."""
    time.sleep(2 * seconds)
    before, cpu, after = ring.execute(), vantage.cpu_percent(seconds), ring.execute()
    return cpu, (after["messages"] - before["messages"]) / seconds


def idle(vantage: Vantage, seconds: float, replicas: int, switches: int) -> Figures:
    """3 and 7 replicas with 34 idle switches, and 3 with 1,000"""
    with Switches(switches, vantage.hosts):
        await_ring(vantage, switches, pause=2)
        time.sleep(2 * seconds)
        for kind, cost in _costs_per_second(vantage, lambda: time.sleep(seconds)).items():
            yield f"{replicas} replicas, {switches} switches: {kind} in an idle second", cost


def writes(store: Vantage | Etcd, seconds: float) -> Figures:
    """three replicas, idle and with writes, beside etcd"""
    yield "three new replicas are ready, s", store.start_seconds
    time.sleep(2 * seconds)
    yield "three idle replicas just after the start, % of a core", store.cpu_percent(seconds)
    yield "memory of three idle replicas, MB", store.megabytes()
    yield "writes per second just after the start, 16 clients", write(store, 16, seconds).per_second
    write(store, 16, 4 * seconds)
    yield "writes per second, 16 clients", write(store, 16, seconds).per_second
    yield "memory of three loaded replicas, MB", store.megabytes()
    yield "median write of one client, ms", statistics.median(write(store, 1, seconds / 2).millis)
    time.sleep(2 * seconds)
    yield "three idle replicas after these writes, % of a core", store.cpu_percent(seconds)


def _costs(store: Vantage | Etcd) -> dict[str, float]:
    """Returns what the replicas have used so far. Only packets with data count, to peers and to switches."""
    ports = f"sport = :{store.peer_port} or sport = :{OPENFLOW_PORT}"
    sockets = subprocess.check_output(["ss", "-Htin", ports], text=True)
    packets = sum(map(int, re.findall(r"data_segs_(?:in|out):(\d+)", sockets)))
    return {"ms of CPU time": 1000 * store.cpu_seconds(), "packets": packets, "wake-ups of threads": store.wake_ups()}


def _costs_per_second(store: Vantage | Etcd, activity: Callable[[], object]) -> dict[str, float]:
    before, began = _costs(store), time.monotonic()
    activity()
    after, seconds = _costs(store), time.monotonic() - began
    return {kind: (after[kind] - before[kind]) / seconds for kind in after}


def cluster_size(store: Vantage | Etcd, seconds: float, replicas: int, partitions: int) -> Figures:
    """3 to 7 replicas: the cost of idling and of a write, beside etcd"""
    size = f"{replicas} replicas, {partitions} partitions"
    time.sleep(4 * seconds)
    resting = _costs_per_second(store, lambda: time.sleep(seconds))
    yield from ((f"{size}: {kind} in an idle second", cost) for kind, cost in resting.items())
    write(store, replicas, 2 * seconds)
    writing = _costs_per_second(store, lambda: write(store, replicas, seconds, STEADY_WRITES_PER_SECOND))
    for kind, cost in writing.items():
        yield f"{size}: {kind} for a write", (cost - resting[kind]) / STEADY_WRITES_PER_SECOND


def overload(vantage: Vantage, seconds: float) -> Figures:
    """three times as many writes as the replicas can serve"""
    write(vantage, 48, 5 * seconds)
    elections = vantage.elections()
    capacity = write(vantage, 48, seconds).per_second
    yield "writes per second at full load", capacity
    overloaded = write(vantage, OVERLOAD_CLIENTS, 2 * seconds, per_second=3 * capacity)
    yield "writes per second at three times that load", overloaded.per_second
    yield "refused writes per second at three times that load", overloaded.refused / overloaded.seconds
    yield "median write at three times that load, ms", statistics.median(overloaded.millis)
    yield "writes per second after the overload", write(vantage, 48, seconds).per_second
    yield "elections during the overload", vantage.elections() - elections


def _packet_ins(switches: int, window: int, seconds: float) -> float:
    options = {"switches": switches, "window": window, "seconds": seconds, "warm-up": seconds, "hosts": 100}
    command = [CHECKOUT / "scripts/devtools", "bench-packet-ins", "--json"]
    command += [f"--{name}={value}" for name, value in options.items()]
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE, timeout=2 * seconds + 120).stdout
    return json.loads(output)["responsesPerSecond"]


def packet_ins(_: Program, seconds: float) -> Figures:
    """a learning switch with 16 switches, beside ovs-testcontroller"""
    yield "packet-ins per second, 64 outstanding on each switch", _packet_ins(16, 64, seconds)
    yield "packet-ins per second, one outstanding on each switch", _packet_ins(16, 1, seconds)


def python_learning_switch(seconds: float) -> Figures:
    yield "packet-ins per second in Python, 8 switches, 16 outstanding", _packet_ins(8, 16, seconds)
    yield "packet-ins per second in Python, one at a time", _packet_ins(1, 1, seconds)


def _await_hosts(vantage: Vantage, wanted: float) -> float:
    """Returns the number of known hosts when it is as wanted, or has not grown for five seconds."""
    known, since = -1.0, time.monotonic()
    while known < wanted and time.monotonic() - since < 5:
        time.sleep(0.2)
        if (count := vantage.metrics(0)["hosts"]) > known:
            known, since = count, time.monotonic()
    return known


def hosts(vantage: Vantage, _: float) -> Figures:
    """100,000 hosts announce themselves on 200 switches"""
    with Switches(200, vantage.hosts) as ring:
        await_ring(vantage, ring.count)
        time.sleep(2)  # Hosts are learned only at ports that have been probed for a second.
        elections, began = vantage.elections(), time.monotonic()
        lost = 0.0  # A replica forwards only 4,096 packet-ins at once to a new leader.
        for first in range(1, 100_001, HOSTS_AT_ONCE):
            ring.execute(f"hosts {first} {HOSTS_AT_ONCE}")
            lost = max(lost, first - 1 - _await_hosts(vantage, first - 1 - lost))
        yield "announcements lost", 100_000 - _await_hosts(vantage, 100_000 - lost)
        yield "100,000 hosts are learned, s", time.monotonic() - began
        yield "elections while they are learned", vantage.elections() - elections


def growth(vantage: Vantage, seconds: float, size: int) -> Figures:
    """10 to 5,000 switches: the time to connect, and the cost of idling, a new host and a failed link"""
    elections = vantage.elections()
    with Switches(size, vantage.hosts) as ring:
        yield f"{size} switches are ready, s", await_ring(vantage, size, pause=0.5 + size / 2500)
        yield f"elections while {size} switches connect", vantage.elections() - elections
        yield f"connections lost while {size} switches connect", ring.execute()["lost_connections"]
        idle_percent, messages = idle_cost(vantage, ring, seconds)
        yield f"{size} switches: idle CPU time, % of a core", idle_percent
        yield f"{size} switches: idle messages per second", messages

        def cost_millis(commands: list[str]) -> float:
            before, began = vantage.cpu_seconds(), time.monotonic()
            for command in commands:
                ring.execute(command)
                time.sleep(seconds / len(commands))
            used = vantage.cpu_seconds() - before - (time.monotonic() - began) * idle_percent / 100
            return max(0.0, 1000 * used / len(commands))

        cost_millis([f"hosts {number} 1" for number in range(1, 501)])  # Java compiles this code meanwhile.
        yield f"{size} switches: CPU time of a new host, ms", cost_millis([f"hosts {n} 1" for n in range(501, 1001)])
        changes = [f"link {1 + i % size} {state}" for i in range(10) for state in ("down", "up")]
        yield f"{size} switches: CPU time of a link that fails or returns, ms", cost_millis(changes)


def failover(vantage: Vantage, seconds: float) -> Figures:
    """the pauses when each of three loaded replicas is killed in turn"""
    rounds = max(3, round(seconds * 2 / 3))
    command = [vantage.checkout / "scripts/devtools", "bench-failover", f"--rounds={rounds}"]
    yield from json.loads(
        subprocess.run(command, check=True, stdout=subprocess.PIPE, timeout=120 * rounds).stdout
    ).items()
