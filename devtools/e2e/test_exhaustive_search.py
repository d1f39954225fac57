"""Runs the part of `TransitionTest` that takes too long for CI."""

from __future__ import annotations

import subprocess

import pytest
from harness import HOME

pytestmark = pytest.mark.release


def test_should_never_loop_or_double_a_frame_with_five_switches() -> None:
    test = ["-Dtest=TransitionTest#shouldNeverLoopOrDoubleAFrame", "-DfiveSwitches"]
    maven = ["mvn", "-B", "-pl", "apps", "-am", "-Dsurefire.failIfNoSpecifiedTests=false", "test", *test]
    done = subprocess.run(maven, cwd=HOME, stdout=subprocess.PIPE, text=True, check=False)
    assert "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0" in done.stdout, done.stdout[-3000:]
