"""Types commands into the shell of a container."""

from __future__ import annotations

import os
import shlex
import signal
import subprocess
import threading
from pathlib import Path

MARK = "--- exit code"


def until(command: str) -> str:
    """Returns a command that repeats this one until it succeeds."""
    return "timeout 120 sh -c " + shlex.quote(f"until {command}; do sleep 0.2; done")


class Container:
    """A shell in a container, such as that of packaging/clean-machine."""

    def __init__(self, command: list[str | Path], timeout_seconds: float) -> None:
        """Starts the container. It is ended if one call of `run` takes longer than the timeout."""
        self.timeout_seconds = timeout_seconds
        self.process = subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            start_new_session=True,
        )

    def run(self, script: str, code: int = 0) -> str:
        """Runs commands until one fails, and returns their output; fails unless they end with this exit code."""
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(f"bash -ec {shlex.quote(script)} </dev/null; printf '\\n{MARK} %s\\n' $?\n")
        self.process.stdin.flush()
        watchdog = threading.Timer(self.timeout_seconds, lambda: os.killpg(self.process.pid, signal.SIGTERM))
        watchdog.start()
        said = ""
        while (line := self.process.stdout.readline()) and not line.startswith(MARK):
            said += line
        watchdog.cancel()
        if line != f"{MARK} {code}\n":
            raise AssertionError(f"{script}\n{said}{line or 'the container has ended'}")
        return said.strip()

    def close(self) -> None:
        """Ends the container with all its processes and files."""
        self.process.communicate(timeout=60)
