"""Code that depends on the machine (kernel module, netem) or on Open vSwitch, tested without either."""

from __future__ import annotations

import json
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

import links
import network
import openvswitch
from mininet.link import Link


class MachineTest(unittest.TestCase):
    """The same program on different machines."""

    def test_should_use_the_userspace_datapath_only_without_the_kernel_module(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            with mock.patch.object(network, "KERNEL_DATAPATH", Path(directory)):
                self.assertEqual(network.default_datapath(), "kernel")
            with mock.patch.object(network, "KERNEL_DATAPATH", Path(directory, "none")):
                self.assertEqual(network.default_datapath(), "user")

    def test_should_choose_the_datapath_after_the_start_of_open_vswitch_which_loads_the_kernel_module(self) -> None:
        kinds = ["user"]
        with (
            mock.patch.object(network.VantageSwitch, "checkSetup", side_effect=lambda: kinds.append("kernel")),
            mock.patch.object(network, "default_datapath", side_effect=lambda: kinds[-1]),
            mock.patch.object(network.LEDGER, "bridge"),
            mock.patch.object(network.OVSSwitch, "__init__", return_value=None) as init,
        ):
            network.VantageSwitch("s1")
        self.assertEqual(init.call_args.kwargs["datapath"], "kernel")

    def test_should_wait_for_an_open_vswitch_that_is_slow_to_answer(self) -> None:
        with (
            mock.patch.object(network, "ensure_open_vswitch"),
            mock.patch("mininet.node.errRun", return_value=("", "Alarm clock", -14)),
            mock.patch.object(network, "vsctl", return_value="ovs-vsctl (Open vSwitch) 3.1.0\nDB Schema 8.3.1\n"),
        ):
            network.VantageSwitch.setup()
        self.assertFalse(network.VantageSwitch.isOldOVS())

    def link(self, netem: bool, **params: Any) -> dict[str, Any]:
        """Returns what Mininet's Link is given, on a machine without wirefilter."""
        with (
            mock.patch.object(links, "has_netem", return_value=netem),
            mock.patch.object(links, "has_wirefilter", return_value=False),
            mock.patch.object(Link, "__init__", return_value=None) as init,
        ):
            links.VantageLink("s1", "s2", **params)
        return dict(init.call_args.kwargs)

    def test_should_delay_a_link_with_netem_where_the_kernel_has_it(self) -> None:
        given = self.link(True, delay="1s", port1=3)
        self.assertEqual((given["cls1"], given["params1"], given["port1"]), (links.VantageIntf, {"delay": "1s"}, 3))

    def test_should_warn_of_a_delay_that_cannot_be_applied(self) -> None:
        with mock.patch.object(links, "warn") as warn:
            given = self.link(False, delay="5.30ms", bw=10)
        self.assertIn("s1-s2 gets no delay", warn.call_args.args[0])
        self.assertEqual(given["params1"], {"bw": 10})

    def test_should_limit_the_bandwidth_later_with_a_short_queue_in_userspace(self) -> None:
        switch = mock.Mock(datapath="user", **{"cmd.return_value": ""})
        intf = links.VantageIntf("s1-eth1", node=switch)
        self.assertNotIn("qdisc", str(switch.cmd.call_args_list))
        intf.config(bw=1)
        self.assertRegex(str(switch.cmd.call_args_list), r"(?s)htb rate 1\.0+Mbit.*quantum.*pfifo limit 40")


class BatchTest(unittest.TestCase):
    """Starting many switches at once."""

    def test_should_ask_nothing_of_open_vswitch_when_no_switch_has_queued_a_command(self) -> None:
        with mock.patch.object(network.VantageSwitch, "vsctl_shell") as shell:
            network.VantageSwitch.batchStartup([])
        shell.assert_not_called()


class ControllerRowsTest(unittest.TestCase):
    """Reading Open vSwitch's tables."""

    BRIDGES = {
        "headings": ["name", "controller"],
        "data": [
            ["s1", ["set", [["uuid", "c1"], ["uuid", "c2"], ["uuid", "c3"]]]],
            ["s2", ["uuid", "c4"]],
            ["s3", ["set", []]],
        ],
    }
    CONTROLLERS = {
        "headings": ["_uuid", "target", "is_connected", "role"],
        "data": [
            [["uuid", "c2"], "tcp:127.0.0.2:6653", True, "slave"],
            [["uuid", "c1"], "tcp:127.0.0.1:6653", True, "master"],
            [["uuid", "c3"], "ptcp:6654", True, "other"],
            [["uuid", "c4"], "tcp:127.0.0.1:6653", False, ["set", []]],
        ],
    }

    def test_should_list_controllers_by_switch_without_listeners(self) -> None:
        tables = {"Bridge": self.BRIDGES, "Controller": self.CONTROLLERS}

        def vsctl(*arguments: str) -> str:
            return json.dumps(tables[arguments[-1]])

        with mock.patch.object(openvswitch, "vsctl", vsctl), mock.patch.object(openvswitch, "refresh_controller_rows"):
            states = openvswitch.controller_states()
        self.assertEqual(
            states,
            {
                "s1": [
                    {"target": "tcp:127.0.0.1:6653", "connected": True, "role": "master"},
                    {"target": "tcp:127.0.0.2:6653", "connected": True, "role": "slave"},
                ],
                "s2": [{"target": "tcp:127.0.0.1:6653", "connected": False, "role": None}],
                "s3": [],
            },
        )

    def test_should_put_the_interval_back_after_asking_for_fresh_rows(self) -> None:
        for before, changes in {
            "": ["other_config:stats-update-interval=5001", "stats-update-interval"],
            '"7000"\n': ["other_config:stats-update-interval=5001", "other_config:stats-update-interval=7000"],
            '"5001"\n': ["other_config:stats-update-interval=5002", "other_config:stats-update-interval=5001"],
        }.items():
            with self.subTest(before), mock.patch.object(openvswitch, "vsctl", return_value=before) as vsctl:
                openvswitch.refresh_controller_rows()
                self.assertEqual([call.args[-1] for call in vsctl.call_args_list[1:]], changes)
