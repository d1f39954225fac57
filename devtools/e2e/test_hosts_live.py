"""Networks with three replicas: hosts that change, switches that not every replica controls. Needs root."""

from __future__ import annotations

import subprocess

import pytest
from harness import LiveTest, ScenarioProgram, cluster, command, eventually, openvswitch


@pytest.mark.slow
@pytest.mark.cluster(replicas=3)
class HostsTest(LiveTest):
    """One cluster, first with a network of switches that know every replica, then with one of switches that do not."""

    def shell(self, host: str, command: str) -> None:
        self.assertEqual(self.net.do("exec", host=host, args=["sh", "-ec", command])["exitCode"], 0, command)

    def test_should_reach_every_host(self) -> None:
        self.net = ScenarioProgram("linear,3")
        self.addCleanup(self.net.end)
        self.assertTrue(self.net.do("connected", wait=20)["allConnected"])
        self.net.await_discovery()
        self.assertEqual(self.net.do("pingall")["lost"], [])
        with self.subTest("other network cards, and two addresses exchanged"):
            self.check_hosts_that_change()
        with self.subTest("the switch in the middle has no controller any more"):
            self.check_a_plain_switch()
        self.assertEqual(self.net.end(), 0)
        self.nothing_remains()
        with self.subTest("switches connect to one replica, which leads nothing"):
            self.check_one_address()

    def check_hosts_that_change(self) -> None:
        """Every ping is answered at the first attempt."""
        for number, address in ((1, 2), (2, 1), (3, 3)):
            port = f"h{number}-eth0"
            self.shell(f"h{number}", f"ip link set {port} down; ip addr flush dev {port}")
            self.shell(f"h{number}", f"ip link set {port} address 02:00:00:00:07:0{number}")
            self.shell(f"h{number}", f"ip addr add 10.0.0.{address}/8 dev {port}")
            self.shell(f"h{number}", f"ip link set {port} up; ip neigh flush all")
        for asker, address in ((1, 1), (2, 3), (3, 2), (3, 1)):  # No edge port in its first second.
            self.shell(f"h{asker}", f"ping -c 1 -W 3 10.0.0.{address}")

    def check_a_plain_switch(self) -> None:
        """Every ping is answered at the first attempt."""
        openvswitch.vsctl("del-controller", "s2", "--", "set-fail-mode", "s2", "standalone")
        self.net.do("delFlows", switch="s2")
        self.net.do("ofctl", args=["add-flow", "s2", "actions=normal"])
        eventually(lambda: len(cluster.request("127.0.0.1", "links")["links"]) == 6, "the links across s2", 60)
        self.net.do("exec", host="h1", args=["sleep", "3"])  # The tree changes, and s2 is taught the hosts.
        for asker, address in ((2, 2), (1, 1), (3, 2), (3, 1), (1, 3), (2, 3)):
            self.shell(f"h{asker}", f"ping -c 1 -W 1 10.0.0.{address}")

    def check_one_address(self) -> None:
        """Mininet's own controller option has room for one address."""
        command("seer", "strategy", "off")
        for partition in ("p1", "p2", "p3"):
            command("leader", "transfer", partition, "r2")
        switches = ["--topo", "linear,3", "--switch", "ovs,datapath=user"]
        mn = ["mn", *switches, "--controller", "remote,ip=127.0.0.1", "--test", "pingall"]
        run = subprocess.run(mn, capture_output=True, text=True, timeout=300, check=False)
        self.assertIn("Results: 0% dropped (6/6 received)", run.stderr)
