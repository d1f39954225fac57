"""The examples of the Python package, on Open vSwitch with three replicas. Needs root."""

from __future__ import annotations

import sys

import pytest
from harness import (
    HOME,
    LiveTest,
    Program,
    ScenarioProgram,
    await_convergence,
    eventually,
    kill_replica,
)
from vantage_sdn import Client

PYTHON = HOME / "python"


@pytest.mark.alone
@pytest.mark.cluster(replicas=3, apps=[])
class ExamplesTest(LiveTest):
    """A ring in which nothing but the example forwards.

    The test runs alone, because Linux drops a ping if ARP takes three seconds. All hosts ping at once, so about 200
    packets pass the app first. That takes longer if other tests leave each replica only a fifth of a core.
    """

    def start(self, example: str) -> Program:
        app = Program([sys.executable, str(PYTHON / "examples" / example)], PYTHONPATH=str(PYTHON / "src"))
        self.addCleanup(lambda: (app.process.kill(), app.wait()))
        app.expect("ready")
        return app

    def stop(self, app: Program) -> None:
        app.interrupt()
        self.assertEqual(app.wait(), 0, app.said)
        self.assertNotIn("Traceback", app.said)
        eventually(lambda: not self.forwarding_rules(), "the app's rules are gone")

    def forwarding_rules(self) -> list[str]:
        rules = self.net.do("ofctl", args=["dump-flows", "s1"])["out"].splitlines()
        return [rule for rule in rules if "dl_dst=00:" in rule]

    def ping_all(self, app: Program) -> None:
        await_convergence()

        def leaves_rules() -> bool:
            answer = self.net.do("pingall")
            self.assertEqual(answer["received"], 12, f"{answer} with {len(self.vantage.links())} links. {app.said}")
            return bool(self.forwarding_rules())

        # The examples clear their rules at each event of a link or host, and one may come after the last ping.
        eventually(leaves_rules, "the pings leave rules")

    def link(self, up: bool) -> None:
        self.net.do("link", a="s1", b="s2", up=up)
        eventually(lambda: len(self.vantage.links()) == (8 if up else 6), "the link has changed")

    def test_should_forward_with_each_example(self) -> None:
        self.net = ScenarioProgram("ring,4")
        self.addCleanup(self.net.end)
        self.vantage = Client()
        self.link(up=True)
        monitor = self.start("monitor.py")
        for example in ("spanning_tree.py", "shortest_path.py"):
            with self.subTest(example):
                app = self.start(example)
                self.ping_all(app)
                self.link(up=False)
                self.ping_all(app)
                self.link(up=True)
                self.stop(app)
        with self.subTest("monitor.py"):
            eventually(lambda: "s4 port 1: received" in monitor.line(), "counters")
        with self.subTest("learning_switch.py, whose replica is killed"):
            app = self.start("learning_switch.py")
            app.expect("at replica r1")
            self.ping_all(app)
            kill_replica("r1")
            eventually(lambda: app.said.count("ready") == 2, "the app has moved")
            self.net.do("ofctl", args=["del-flows", "s1", "dl_dst=00:00:00:00:00:03"])
            self.ping_all(app)
            self.stop(app)
