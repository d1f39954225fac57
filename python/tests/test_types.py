"""The package passes mypy with the strict settings of pyproject.toml."""

import os
import subprocess
import sys
from pathlib import Path


def test_the_package_is_typed():
    command = [sys.executable, "-m", "mypy", f"--cache-dir={os.devnull}"]
    run = subprocess.run(command, cwd=Path(__file__).parent.parent, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stdout + run.stderr
