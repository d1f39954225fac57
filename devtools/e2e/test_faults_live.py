"""Runs the first faults of `scripts/devtools fault-test --live`. Needs root."""

import json
import subprocess

import pytest
from harness import HOME

SEED = "2"
"""This seed first cuts two replicas apart, and then restarts the switches."""


@pytest.mark.alone
def test_should_keep_the_guarantees_while_real_faults_last() -> None:
    command = [
        HOME / "scripts" / "devtools",
        "fault-test",
        "--live",
        "--faults",
        "2",
        "--seed",
        SEED,
        "--json",
    ]
    run = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)

    episodes = [json.loads(line) for line in run.stdout.splitlines()]
    assert [each["violations"] for each in episodes] == [[], []], episodes
    assert run.returncode == 0
    assert episodes[0]["fault"].endswith("are cut apart")
    assert episodes[1]["fault"] == "all switches restart"
    assert all(each["sent"] > 0 for each in episodes)
