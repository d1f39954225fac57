#!/usr/bin/python3
"""Kills the replica that a Python app talks to, and measures the longest pause in pings that all pass through the app.

Three replicas, Open vSwitch, a ping every 10 ms. Every other round, that replica also leads all partitions. Needs root.
"""

from __future__ import annotations

import argparse
import re
import sys
import threading
from pathlib import Path

PYTHON = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(PYTHON / "src"), str(PYTHON.parent / "mininet-topologies/tests/live")]

from harness import LAUNCHER, Program, ScenarioProgram, controllers, eventually, kill_replica, openvswitch
from vantage_sdn import Client, VantageError

HUB = "from vantage_sdn import App; app = App('hub'); app.on_packet_in(lambda packet: packet.flood()); app.run()"


def leads(replica: str, partition: str) -> bool:
    try:
        return bool(Client().request("POST", f"partitions/{partition}/leader", {"replica": replica}))
    except VantageError:
        return False


def longest_pause(leader: str) -> tuple[float, int]:
    """Returns it in seconds, and the number of lost pings. The app talks to r1."""
    with controllers(LAUNCHER, "--timeout", "240", "--apps", ""):
        network = ScenarioProgram("linear,3")
        app = Program([sys.executable, "-c", HUB], PYTHONPATH=str(PYTHON / "src"))
        try:
            app.expect("at replica r1")
            network.await_discovery()
            network.do("pingall")
            for partition in ("system", "p1", "p2", "p3"):
                eventually(lambda name=partition: leads(leader, name), f"{leader} leads {partition}")
            threading.Timer(4, kill_replica, ["r1"]).start()
            said = network.do("exec", host="h1", args=["ping", "-D", "-i", "0.01", "-w", "9", "10.0.0.3"])["out"]
            app.expect("lost replica r1")
        finally:
            app.interrupt()
            app.wait()
            network.end()
    answers = [(float(at), int(number)) for at, number in re.findall(r"\[([\d.]+)\].*icmp_seq=(\d+) ttl", said)]
    times = [at for at, _ in answers]
    if times[-1] - times[0] < 8:
        sys.exit("the pings have not come back")
    numbers = {number for _, number in answers}
    return max(b - a for a, b in zip(times, times[1:])), max(numbers) - len(numbers)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=6, help="number of kills (default: 6)")
    openvswitch.ensure_open_vswitch()
    for number in range(parser.parse_args().rounds):
        leader = "r1" if number % 2 else "r2"
        pause, lost = longest_pause(leader)
        print(f"r1 killed while {leader} leads: longest pause {1000 * pause:.0f} ms, {lost} pings lost", flush=True)


if __name__ == "__main__":
    main()
