#!/usr/bin/python3
"""Compares Ryu's examples with ours: their lines, and the time from the first command until h1 has pinged h3.

Controller, app and Mininet start together. Ryu's examples run on os-ken (Debian: python3-os-ken), with only their
imports and base class renamed. Needs root.
"""

from __future__ import annotations

import argparse
import ast
import re
import sys
import tempfile
import time
from pathlib import Path

PYTHON = Path(__file__).resolve().parent.parent
sys.path[:0] = [str(PYTHON.parent / "mininet-topologies/tests/live")]

from harness import LAUNCHER, SCENARIO, Program, openvswitch

# The network, Ryu's files (the last is the app, which extends the others) and ours.
EXAMPLES = (
    ("linear,3", ["simple_switch_13"], ["learning_switch"]),
    ("linear,3", ["simple_switch_13", "simple_monitor_13"], ["learning_switch", "monitor"]),
    ("ring,4", ["simple_switch_13", "simple_switch_stp_13"], ["spanning_tree"]),
    ("ring,4", [], ["shortest_path"]),
)
PING = '{"cmd": "exec", "host": "h1", "args": ["ping", "-c", "1", "-i", "0.1", "-w", "1", "10.0.0.3"]}'


def lines(files: list[Path]) -> int:
    """Counts lines that are neither blank, nor comments, nor a module's docstring."""
    count = 0
    for text in map(Path.read_text, files):
        module = ast.parse(text)
        first = module.body[0].end_lineno if ast.get_docstring(module) else 0
        count += sum(bool(re.match(r"\s*[^#\s]", line)) for line in text.splitlines()[first:])
    return count


def seconds_until_traffic(topo: str, commands: list[list[str]], modules: Path) -> float:
    begin = time.monotonic()
    programs = [Program(command, PYTHONPATH=str(modules)) for command in commands]
    network = Program(["/usr/bin/python3", SCENARIO, "--topo", topo, "--replicas-at", "127.0.0.1:6653"])
    try:
        network.line()
        while time.monotonic() - begin < 90:
            network.write(PING)
            if "bytes from" in network.line():
                return time.monotonic() - begin
        sys.exit(f"no traffic with {commands}:\n{programs[-1].said}")
    finally:
        network.end()
        for program in programs:
            program.process.terminate()
            program.wait()


def with_ryu(topo: str, files: list[Path]) -> float:
    with tempfile.TemporaryDirectory() as directory:
        for file in files:
            text = file.read_text().replace("from ryu.app import", "import").replace("RyuApp", "OSKenApp")
            Path(directory, file.name).write_text(text.replace("from ryu.", "from os_ken."))
        return seconds_until_traffic(topo, [["osken-manager", files[-1].stem]], Path(directory))


def with_vantage(topo: str, files: list[Path]) -> float:
    commands = [[LAUNCHER, "run", "--apps="], *([sys.executable, str(file)] for file in files)]
    return seconds_until_traffic(topo, commands, PYTHON / "src")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ryu", type=Path, help="a checkout of https://github.com/faucetsdn/ryu")
    apps = parser.parse_args().ryu / "ryu/app"
    if not apps.is_dir():
        parser.error(f"{apps} does not exist")
    openvswitch.ensure_open_vswitch()
    print("| example | network | Ryu: lines | seconds | Vantage: lines | seconds |\n|---|---|---|---|---|---|")
    for topo, their_names, our_names in EXAMPLES:
        theirs = [apps / f"{name}.py" for name in their_names]
        ours = [PYTHON / f"examples/{name}.py" for name in our_names]
        peer = f"{lines(theirs)} | {with_ryu(topo, theirs):.1f}" if theirs else "no example |"
        print(f"| {our_names[-1]} | {topo} | {peer} | {lines(ours)} | {with_vantage(topo, ours):.1f} |", flush=True)


if __name__ == "__main__":
    main()
