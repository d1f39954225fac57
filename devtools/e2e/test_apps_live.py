"""Python apps in a real cluster: the behaviours of the test kit, crashes, and installed apps. Needs root."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import behaviours
import pytest
from harness import HOME, Program, await_convergence, command, eventually, kill_replica
from vantage_sdn import App, Client, VantageError
from vantage_sdn.rest import Replicas

# isort: split
from frames import Frames
from live_network import network
from topologies import topology

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=["forwarding", "intents"])]

FIREWALL = f'''"""Keeps h1 from h3."""
import os
from vantage_sdn import App
app = App("firewall")
seen = []
app.on_switch(lambda switch: switch.connected and app.add_flow(switch, "{behaviours.DENIED}", "drop"))
app.on_packet_in("icmp", fail_closed=False)(seen.append)
app.route("GET", "state")(lambda request: {{"pid": os.getpid(), "url": os.environ["VANTAGE_URL"], "seen": len(seen)}})
app.run()
'''


class RealNetwork(Client):
    """Has those methods of the kit's Network that the behaviours need."""

    url = None

    def __init__(self, mininet: Any, frames: Frames) -> None:
        super().__init__("test")
        self.mininet, self.frames, self.apps = mininet, frames, contextlib.ExitStack()

    def start(self, app: App) -> Callable[[], None]:
        self.apps.callback(app.stop)
        app.start()
        await_convergence()
        return app.stop

    def until(self, condition: Callable[[], Any]) -> None:
        eventually(condition, "the condition", 60)

    def reaches(self, src: str, dst: str, traffic: str, timeout: float) -> bool:
        subprocess.run(["ovs-appctl", "revalidator/purge"], check=True)
        target = self.mininet[dst]
        number = self.frames.send(self.mininet[src], (target.MAC(), target.IP()), int(traffic.removeprefix("udp/")))
        with contextlib.suppress(AssertionError):
            eventually(lambda: dst in self.frames.hosts(number), "the frame", timeout)
        return dst in self.frames.hosts(number)


@pytest.fixture
def net() -> Iterator[RealNetwork]:
    with network(topology("ring,3"), 3) as mininet, contextlib.closing(Frames(mininet)) as frames:
        assert mininet.pingAll(timeout="5") == 0
        with mock.patch.object(Replicas, "simulated_url", None):  # Other tests of this process import the kit.
            yield RealNetwork(mininet, frames)


def test_should_behave_as_in_the_kit(net: RealNetwork) -> None:
    for behaviour in behaviours.ALL:
        with net.apps:
            behaviour(net)
        await_convergence()


def test_should_keep_the_rules_of_a_crashed_app_until_it_is_stopped(net: RealNetwork) -> None:
    app = Program([sys.executable, str(HOME / "python/examples/firewall.py")], PYTHONPATH=str(HOME / "python/src"))
    app.expect("ready")
    app.process.kill()
    app.wait()

    net.until(lambda: "app firewall does not run" in command("alarm", "list", check=False))
    assert behaviours.is_blocked(net, 80)
    assert "removed" in command("app", "stop", "firewall")
    assert behaviours.open_ports(net, 80) and "firewall" not in command("alarm", "list", check=False)


def test_should_say_how_to_release_the_packets_of_a_killed_app(net: RealNetwork) -> None:
    script = """from vantage_sdn import App
app = App("gate")
app.on_packet_in("udp,udp_dst=81")(lambda packet: None)
app.watch_packets("udp")(lambda copy: None)
app.run()"""
    app = Program([sys.executable, "-c", script], PYTHONPATH=str(HOME / "python/src"))
    app.expect("ready")
    assert behaviours.open_ports(net, 81)
    app.process.kill()
    app.wait()

    net.until(lambda: "To let them pass, run 'vantage app stop gate'" in command("alarm", "list", check=False))
    assert behaviours.open_ports(net, 80) and behaviours.is_blocked(net, 81)
    command("app", "stop", "gate")
    await_convergence()
    assert behaviours.open_ports(net, 81)


def test_should_never_open_an_installed_firewall(net: RealNetwork, tmp_path: Path) -> None:
    script = tmp_path / "firewall.py"
    h1, h3 = net.mininet["h1"], net.mininet["h3"]

    def state() -> dict[str, Any]:
        with contextlib.suppress(VantageError):
            return net.request("GET", "apps/firewall/api/state")
        return {}

    def survive(what: str, fault: Callable[[dict[str, Any]], object]) -> None:
        net.until(state)
        before = state()
        fault(before)
        began = time.monotonic()
        net.until(lambda: (now := state()).get("seen") and now["pid"] != before["pid"])
        print(f"packet-ins again {time.monotonic() - began:.1f} s after {what}")

    def kill_its_replica(copy: dict[str, Any]) -> None:
        replica = "r" + copy["url"].split(":")[1][-1]
        cleanup.callback(command, "cluster", "restart", replica)
        kill_replica(replica)

    with contextlib.ExitStack() as cleanup:
        cleanup.callback(command, "app", "remove", "firewall")
        script.write_text(FIREWALL)
        assert re.search(r"running python-\w{7} on r1, r2, r3", command("app", "install", script))
        assert net.request("GET", "apps/firewall")["description"] == "Keeps h1 from h3."
        assert behaviours.is_blocked(net, 80)
        echoes = h3.cmd("nstat -az IcmpInEchos").split()[2]
        for target in "10.0.0.2", "10.0.0.3":
            cleanup.callback(h1.popen(["ping", "-q", "-i0.01", "-w300", target]).kill)

        script.write_text("import no_such_package\n" + FIREWALL)
        assert "needs the Python package no_such_package" in command("app", "install", script, check=False)
        script.write_text(FIREWALL + "# version 2\n")
        survive("an upgrade", lambda _: command("app", "install", script))
        assert "ready: app firewall" in command("app", "log", "firewall")
        Client("firewall").add_flow(1, "udp,udp_dst=7", "drop")  # as a handler of packets would
        survive("its process was killed", lambda copy: os.kill(copy["pid"], signal.SIGKILL))
        survive("its replica was killed", kill_its_replica)
        assert h3.cmd("nstat -az IcmpInEchos").split()[2] == echoes
        assert len(behaviours.rules_of(net, "firewall")) == 4
