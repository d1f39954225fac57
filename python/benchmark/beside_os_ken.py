#!/usr/bin/python3
"""Measures packet-ins through a Python learning switch on Vantage and on os-ken (Debian: python3-os-ken), in turns.

Both controllers run throughout, and `vantage bench` loads one at a time. Prints medians over the rounds.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

PYTHON = Path(__file__).resolve().parent.parent
VANTAGE = str(PYTHON.parent / "vantage")
PORTS = {"Vantage": 16653, "os-ken": 16654}
HTTP = 18181
LOADS = {"1 switch, 1 packet at a time": (1, 1), "8 switches, 16 packets each": (8, 16)}
FIGURES = ("responsesPerSecond", "p50Micros", "p99Micros", "lost")


@contextlib.contextmanager
def running(command: list[str], ready: str) -> Iterator[None]:
    """Runs a program from when it has printed a text until the end of the block."""
    environment = {**os.environ, "PYTHONPATH": str(PYTHON / "src"), "VANTAGE_URL": f"http://127.0.0.1:{HTTP}"}
    with tempfile.NamedTemporaryFile() as log, subprocess.Popen(command, env=environment, stdout=log, stderr=log) as it:
        try:
            end = time.monotonic() + 300
            while ready not in (said := Path(log.name).read_text()):
                if it.poll() is not None or time.monotonic() > end:
                    sys.exit(f"{' '.join(command)} does not start:\n{said}")
                time.sleep(0.1)
            yield
        finally:
            it.terminate()


def measure(controller: str, load: str, seconds: float) -> dict[str, float]:
    switches, window = LOADS[load]
    options = {"target": f"127.0.0.1:{PORTS[controller]}", "switches": switches, "window": window, "seconds": seconds}
    command = [
        VANTAGE,
        "bench",
        "--json",
        "--hosts=100",
        "--warm-up=4",
        *(f"--{k}={v}" for k, v in options.items()),
    ]
    result = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE, timeout=seconds + 120).stdout)
    print(f"{controller}, {load}:", *(f"{key} {result[key]:.0f}" for key in FIGURES), file=sys.stderr)
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=5, help="measurements of each kind (default: 5)")
    parser.add_argument("--seconds", type=float, default=5, help="length of a measurement (default: 5)")
    parser.add_argument("--warm-up", type=float, default=20, help="seconds of each load before the first (default: 20)")
    parser.add_argument("--json", action="store_true", help="print every measurement as JSON")
    options = parser.parse_args()
    peer = ["osken-manager", f"--ofp-tcp-listen-port={PORTS['os-ken']}", str(PYTHON / "benchmark/os_ken_switch.py")]
    with contextlib.ExitStack() as stack:
        stack.enter_context(
            running([VANTAGE, "run", "--apps=", f"--port={PORTS['Vantage']}", f"--http={HTTP}"], "ready")
        )
        stack.enter_context(running([sys.executable, str(PYTHON / "examples/learning_switch.py")], "ready"))
        stack.enter_context(running(peer, "OFPHandler"))
        for controller in PORTS:
            for load in reversed(LOADS):
                measure(controller, load, options.warm_up)
        results: dict[tuple[str, str], list[dict[str, float]]] = {(load, name): [] for load in LOADS for name in PORTS}
        for _ in range(options.rounds):
            for (load, controller), runs in results.items():
                runs.append(measure(controller, load, options.seconds))
    if options.json:
        print(json.dumps([{"controller": name, **run} for (_, name), runs in results.items() for run in runs]))
        return
    print("| load | controller | packets/s | p50, µs | p99, µs | lost |\n|---|---|---|---|---|---|")
    for key, runs in results.items():
        medians = (f"{statistics.median(run[figure] for run in runs):,.0f}" for figure in FIGURES)
        print("|", " | ".join([*key, *medians]), "|")


if __name__ == "__main__":
    main()
