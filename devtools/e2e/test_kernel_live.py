"""Tests that need a kernel with Open vSwitch's module. They run only with './vantage test --release'."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest
from harness import LAUNCHER, VANTAGE, Program, ScenarioProgram

pytestmark = [pytest.mark.release, pytest.mark.kernel]


def test_should_choose_the_datapath_of_the_kernel() -> None:
    net = ScenarioProgram("single,2")
    try:
        assert "s1-eth1" in subprocess.check_output(["ovs-dpctl", "show", "system@ovs-system"], text=True)
    finally:
        net.end()


def test_should_run_the_demo_without_losing_a_ping() -> None:
    report = json.loads(subprocess.check_output([LAUNCHER, "demo", "--topology", "ring,4", "--json"]))

    assert not report["emulated"]
    # A ping that is on a link when it is cut cannot be saved.
    during_cut = report["pings"].pop("duringCut")
    assert during_cut["received"] > 0
    assert all(pings["received"] == pings["sent"] > 0 for pings in report["pings"].values()), report


def test_should_use_the_userspace_datapath_if_the_module_cannot_be_loaded(tmp_path: Path) -> None:
    (tmp_path / "modprobe").symlink_to("/bin/false")
    script = """
        mount -t tmpfs tmpfs /sys/module && mount -t tmpfs tmpfs /run/openvswitch || exit
        mn --custom "$0" --controller vantage,1 --test pingall
        /usr/share/openvswitch/scripts/ovs-ctl stop
    """
    run = Program(
        ["unshare", "--mount", "sh", "-c", script, VANTAGE],
        PATH=f"{tmp_path}:{os.environ['PATH']}",
        OVS_DBDIR=str(tmp_path),
    )
    run.end()

    assert "0% dropped (2/2 received)" in run.said
