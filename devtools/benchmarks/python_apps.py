"""The benchmark of Python apps: a learning switch on emulated switches, and what a watcher costs on Open vSwitch."""

from __future__ import annotations

import contextlib
import json
import os
import re
import statistics
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

from on_emulated_switches import Figures, python_learning_switch
from on_openvswitch import network
from programs import BenchmarkError, Program, Vantage, until
from topologies import topology

_APP = """from vantage_sdn import App
app = App("second")
app.{decorator}("{match}")(lambda packet: None)
app.run()"""


@contextlib.contextmanager
def _second_app(vantage: Vantage, decorator: str, match: str) -> Iterator[None]:
    """Runs an app whose only function does nothing with its packets."""
    environment = {**os.environ, "PYTHONPATH": str(vantage.checkout / "python/src")}
    script = _APP.format(decorator=decorator, match=match)
    app = vantage.spawn(sys.executable, "-c", script, env=environment, stderr=subprocess.PIPE)
    assert app.stderr
    if "ready" not in app.stderr.readline():
        raise BenchmarkError(f"an app with {decorator} does not start")
    yield
    app.terminate()
    app.communicate(timeout=60)
    until("the end of the app", lambda: '"second"' not in vantage.call("/api/v1/apps"))


def _ping_micros(net: Any, seconds: float) -> float:
    times = re.findall(r"time=(\S+)", net["h1"].cmd(f"ping -n -i 0.005 -w {round(seconds)} {net['h2'].IP()}"))
    if not times:
        raise BenchmarkError("no ping was answered")
    return 1000 * statistics.median(map(float, times))


def _tcp_megabits(net: Any, seconds: float) -> float:
    with net["h2"].popen(["iperf3", "-s", "-1"]) as server:
        try:
            until("iperf3", lambda: ":5201" in net["h2"].cmd("ss -ltn"))
            client = net["h1"].popen(["iperf3", "-J", "-t", str(round(seconds)), "-c", net["h2"].IP()])
            report = json.loads(client.communicate(timeout=seconds + 60)[0])
        finally:
            server.kill()
    if "error" in report:
        raise BenchmarkError(f"iperf3: {report['error']}")
    return float(report["end"]["sum_received"]["bits_per_second"]) / 1e6


def _watcher_costs(vantage: Vantage, seconds: float) -> Figures:
    with network(topology("single,2"), vantage) as emulation:
        net = emulation.net
        yield "median ping, µs", _ping_micros(net, seconds)
        yield "TCP, Mbit/s", _tcp_megabits(net, seconds)
        with _second_app(vantage, "on_packet_in", "icmp"):
            yield "median ping while a handler decides on it, µs", _ping_micros(net, seconds)
        with _second_app(vantage, "watch_packets", "ip"):
            yield "median ping while a watcher gets a copy, µs", _ping_micros(net, seconds)
            yield "TCP while a watcher gets a copy of each packet, Mbit/s", _tcp_megabits(net, seconds)


def python_apps(program: Program, seconds: float) -> Figures:
    """a learning switch in Python, beside os-ken, and as root the cost of a watcher"""
    yield from python_learning_switch(seconds)
    if isinstance(program, Vantage) and os.geteuid() == 0:
        yield from _watcher_costs(program, seconds)
