"""Compares `vantage capture` with a capture of the wire, both as Wireshark decodes them. Needs root."""

from __future__ import annotations

import collections
import subprocess
from pathlib import Path

import pytest
from harness import LAUNCHER, Program, await_convergence, command, eventually, kill_replica, openvswitch, vantage

# isort: split
from live_network import network
from topologies import topology

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3)]


def tshark(file: Path, condition: str, *fields: str) -> list[list[str]]:
    tshark = ["tshark", "-n", "-r", str(file), "-Y", condition, "-Tfields", *(f"-e{field}" for field in fields)]
    lines = subprocess.run(tshark, capture_output=True, text=True, check=True).stdout.splitlines()
    return [line.split("\t") for line in lines]


def messages(file: Path) -> dict[tuple[str, ...], list[tuple[str, ...]]]:
    """Returns the type, transaction ID and length of the messages in each direction of each connection."""
    found = collections.defaultdict(list)
    fields = ["openflow_v4.type", "openflow_v4.xid", "openflow_v4.length"]
    for row in tshark(file, "openflow_v4", "ip.src", "ip.dst", "tcp.srcport", "tcp.dstport", *fields):
        columns = [column.split(",") for column in row]
        found[tuple(column[0] for column in columns[:4])] += zip(*columns[4:], strict=True)
    return found


def start(request: pytest.FixtureRequest, command: str) -> Program:
    program = Program(["sh", "-c", f"exec {command}"])
    request.addfinalizer(program.wait)
    request.addfinalizer(program.process.terminate)
    program.expect("listening")
    return program


def test_should_show_the_messages_of_the_wire(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    wire, ours = tmp_path / "wire.pcap", tmp_path / "ours.pcap"
    capture = start(request, f"{LAUNCHER} capture --all --pcap - >{ours}")
    tcpdump = start(request, f"tcpdump -i lo -B 65536 -w - tcp port 6653 >{wire}")
    with network(topology("ring,3"), 3) as net:
        assert net.pingAll(timeout="5") == 0
        await_convergence()
        tcpdump.interrupt()
        tcpdump.wait()
    expected = messages(wire)

    eventually(lambda: {end: got[: len(expected[end])] for end, got in messages(ours).items()} == expected, "equality")
    assert len(expected) == 2 * 3 * 3 and "warning" not in capture.said
    assert not tshark(ours, "_ws.malformed || tcp.analysis.flags", "frame.number", "_ws.expert.message")


def test_should_warn_while_the_switch_is_not_connected(request: pytest.FixtureRequest) -> None:
    capture = start(request, f"{LAUNCHER} capture s1")
    capture.expect("is not connected")

    with network(topology("single,1"), 3):
        assert "HELLO" in capture.line()
        assert vantage("capture?dpid=1")["warnings"] == []
        assert "0000000000000009 is not connected" in vantage("capture?dpid=9")["warnings"][0]


def test_should_follow_a_switch_through_a_relay_and_a_crash(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    text = tmp_path / "text"
    with network(topology("linear,2"), 3) as net:
        capture = start(request, f"{LAUNCHER} capture s1 >{text}")
        assert net.pingAll(timeout="5") == 0
        master = vantage("switches/1")["master"]
        other = "2" if master == "r1" else "1"

        openvswitch.vsctl("set-controller", "s1", f"tcp:127.0.0.{other}:6653")
        eventually(lambda: f"s1 <- r{other}  FEATURES_REQUEST" in text.read_text(), "the handshake through the relay")
        kill_replica(master)
        capture.expect(f"{master} does not answer")
        command("flow", "add", "s1", "priority=7,udp,actions=drop")

        eventually(lambda: "priority=7,udp actions=drop" in text.read_text(), "the rule of the new master")
    assert "ARP who has 10.0.0.2? Tell 10.0.0.1" in text.read_text()
    assert not [word for word in ("ECHO", "link discovery", "s2 ->", "malformed") if word in text.read_text()]
