"""Runs a Ryu app with 'vantage ryu' on Open vSwitch. Needs root and os-ken."""

from __future__ import annotations

import json
import socket
import tempfile
import urllib.request
from pathlib import Path

import pytest
from harness import LAUNCHER, LiveTest, Program, ScenarioProgram, cluster, eventually, openvswitch

pytestmark = pytest.mark.slow

APP = str(Path(__file__).with_name("ryu_app.py"))


def has_learned(net: ScenarioProgram) -> bool:
    return "dl_dst=00" in net.do("ofctl", args=["dump-flows", "s1"])["out"]


def call_over_websocket(request: bytes) -> bytes:
    with socket.create_connection(("127.0.0.1", 8090), 60) as client:
        client.sendall(
            b"GET /rpc HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
        )
        assert b" 101 " in client.recv(4096)
        client.sendall(bytes([0x81, 0x80 | len(request), 0, 0, 0, 0]) + request)
        return client.recv(4096)


class RyuTest(LiveTest):
    def test_should_start_vantage_and_run_the_app(self) -> None:
        ryu = Program([LAUNCHER, "ryu", "--observe-links", "--wsapi-port", "8090", APP])
        self.addCleanup(ryu.process.kill)
        ryu.expect("ready: app gateway")
        net = ScenarioProgram("linear,3", "--replicas-at", "127.0.0.1:6633")
        self.addCleanup(net.end)

        eventually(lambda: json.load(urllib.request.urlopen("http://127.0.0.1:8090/links/2")) == [1, 3], "links")
        net.await_table_miss_rules()
        self.assertEqual(net.do("pingall")["received"], 6)
        self.assertIn("dl_dst=00:00:00:00:00:03", net.do("ofctl", args=["dump-flows", "s2"])["out"])

        eventually(lambda: "56:41:4e" not in net.do("ofctl", args=["dump-flows", "s2"])["out"], "probing has ended")
        self.assertEqual(len(cluster.request("127.0.0.1", "links")["links"]), 4)
        net.do("ofctl", args=["del-flows", "s1", "in_port=1"])  # So the next packet of h1 goes to the app.
        self.assertEqual(net.do("pingall")["received"], 6)
        eventually(lambda: "00:00:00:00:00:01" in str(cluster.request("127.0.0.1", "hosts")), "the map shows h1")
        for header in {"Host": "evil.example"}, {"Origin": "http://evil.example"}:
            with self.assertRaisesRegex(OSError, "403"):
                urllib.request.urlopen(urllib.request.Request("http://127.0.0.1:8090/links/2", headers=header))
        self.assertIn(b'"result": "hello"', call_over_websocket(b'{"jsonrpc": "2.0", "id": 1, "method": "greet"}'))

        second = Program([LAUNCHER, "ryu", "ryu.app.simple_switch_13"])
        self.addCleanup(second.process.kill)
        second.expect("name all apps in one command")
        self.assertEqual(second.wait(), 1)

        openvswitch.vsctl("set", "bridge", "s3", "protocols=OpenFlow10")
        ryu.expect("Run: sudo ovs-vsctl set bridge s3 protocols=OpenFlow13")
        ryu.interrupt()
        self.assertEqual(ryu.wait(), 0, ryu.said)
        self.assertIn("a thread of the app runs", ryu.said)
        self.assertNotIn("Traceback", ryu.said)

    @pytest.mark.cluster(replicas=1, apps=[])
    def test_should_join_a_running_vantage_and_forget_the_rules_of_an_earlier_network(self) -> None:
        ryu = Program([LAUNCHER, "ryu", "ryu.app.simple_switch_13"])
        self.addCleanup(ryu.process.kill)
        ryu.expect("ready: app gateway")
        first = ScenarioProgram("single,2", "--replicas-at", "127.0.0.1:6653")
        self.addCleanup(first.end)
        first.await_table_miss_rules()
        self.assertEqual(first.do("pingall")["lost"], [])
        eventually(lambda: has_learned(first), "the app's rules")
        first.end()

        second = ScenarioProgram("linear,2", "--replicas-at", "127.0.0.1:6633")
        self.addCleanup(second.end)
        second.await_table_miss_rules()
        self.assertFalse(has_learned(second))
        self.assertEqual(second.do("pingall")["lost"], [])
        second.end()

        ryu.interrupt()
        self.assertEqual(ryu.wait(), 0, ryu.said)

    def test_should_accept_the_options_that_a_checkout_adds(self) -> None:
        checkout = Path(self.cleanup.enter_context(tempfile.TemporaryDirectory()))
        (checkout / "ryu/app").mkdir(parents=True)
        (checkout / "ryu/flags.py").write_text(
            "from ryu import cfg\n"
            "cfg.CONF.register_cli_opts([cfg.StrOpt('dir'), cfg.IntOpt('new')], group='test-switch')"
        )
        (checkout / "ryu/app/mine.py").write_text("from ryu import cfg\nexit(cfg.CONF['test-switch'].new)")

        Program([LAUNCHER, "ryu", "--ryu-source", str(checkout), "--test-switch-new=7", "ryu.app.mine"]).expect(
            "code 7"
        )

    def test_should_say_what_is_missing(self) -> None:
        for app, hint in ("ryu.app.ofctl_rest", "--ryu-source"), ("absent.py", "there is no file or module absent.py"):
            ryu = Program([LAUNCHER, "ryu", app])
            self.assertEqual(ryu.wait(), 1)
            self.assertIn(hint, ryu.said)
