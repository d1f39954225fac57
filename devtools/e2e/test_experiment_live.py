"""Runs one experiment on real processes and in simulation."""

import csv
import json
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest
from harness import HOME

EXPERIMENT = """
topology = abilene, at = [Chicago, Atlanta, Washington], cost = 0, rate = 10, duration = 12s
seeds = 1, strategies = [vantage], baselines = nearest
events = [{ at = 0s, replica = r1, delay = 150ms }, { at = 1s, fail = [Denver, Seattle] }]
"""


def rows(folder: Path, *options: str) -> dict[str, Any]:
    (folder / "my.conf").write_text(EXPERIMENT)
    command = [str(HOME / "vantage"), "experiment", "my.conf", "--json", *options]
    return {row["strategy"]: row for row in json.loads(subprocess.check_output(command, cwd=folder))}


def replica_folders() -> set[Path]:
    return set(Path(tempfile.gettempdir()).glob("vantage-experiment*"))


@pytest.mark.release
def test_should_get_similar_results_live_and_in_simulation(tmp_path: Path) -> None:
    before = replica_folders()

    live, simulated = rows(tmp_path, "--live"), rows(tmp_path)

    # The emulated delays make up nearly all of this time, so it hardly depends on the machine.
    nearest = simulated["nearest"]["meanMs"]
    assert 0.9 * nearest < live["nearest"]["meanMs"] < 1.3 * nearest
    assert max(live["vantage"]["p50Ms"], simulated["vantage"]["p50Ms"]) < nearest / 2
    assert [row["unanswered"] for row in live.values()] == [0, 0]
    assert replica_folders() <= before


@pytest.mark.alone
def test_should_leave_real_replicas_that_lack_cpu_time(tmp_path: Path) -> None:
    (tmp_path / "my.conf").write_text("""
        topology = "ring,3", rate = 15, warm-up = 8s, duration = 12s, seeds = 1, strategies = [vantage]
        baselines = nearest, leaders = [r1, r2, r3]
        settings { cluster.election-timeout = 2s, assignment.policy = hash }
        events = [
          { at = 0s, replica = r1, cpu-limit = 5% }, { at = 5s, replica = r1, cpu-limit = 100% }
          { at = 7s, replica = r2, cpu = 90% }
        ]""")

    subprocess.run([HOME / "vantage", "experiment", "--live", "my.conf"], cwd=tmp_path, check=True)

    with open(tmp_path / "results/moves.csv") as file:
        moves = [move for move in csv.DictReader(file) if move["strategy"] == "vantage" and move["kind"] == "leader"]
    leaders = {"p1": "r1", "p2": "r2", "p3": "r3"} | {m["subject"]: m["to"] for m in moves if float(m["time_s"]) < 5}
    assert "r1" not in leaders.values(), moves
    assert not [*Path("/sys/fs/cgroup").glob("**/vantage-experiment-*")]


@pytest.mark.release
def test_should_run_a_python_strategy_live(tmp_path: Path) -> None:
    (tmp_path / "mine.py").write_text(
        "def decide(cluster):\n    cluster.move_leader('p1', 'r2')\n    cluster.move_switch(1, 'p2')\n"
    )

    rows(tmp_path, "--live", "--strategy", "mine.py", "--duration", "2s")

    moves = (tmp_path / "results/moves.csv").read_text()
    assert ",leader,p1,r1,r2," in moves and ",switch,s1," in moves
