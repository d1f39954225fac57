"""Runs the linters for Python, shell scripts and JavaScript."""

import subprocess

import pytest
from harness import HOME


@pytest.mark.slow
def test_should_satisfy_the_linters() -> None:
    subprocess.run([HOME / "scripts" / "lint"], check=True)
