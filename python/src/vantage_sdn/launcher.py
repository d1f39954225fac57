"""Finds the command `vantage`."""

import os
import shutil
from pathlib import Path

from .rest import VantageError


def launcher() -> str:
    """Returns the path of the command `vantage`, which runs the simulations."""
    beside = Path(__file__).resolve().parents[2].with_name("vantage")
    program = os.environ.get("VANTAGE") or shutil.which(str(beside)) or shutil.which("vantage")
    if not program:
        raise VantageError("a simulation needs the command 'vantage'. Put it on the PATH, or name it in $VANTAGE")
    return program
