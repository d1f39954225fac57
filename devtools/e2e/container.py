"""Types commands into the shell of a container."""

from __future__ import annotations

import os
import shlex
import signal
import subprocess
import threading
from pathlib import Path

from harness import HOME

MARK = "--- exit code"

# A clean machine has no network. If its Java 25 is not Debian's, this tells apt about it, as Temurin's package does.
DECLARE_JAVA = (
    "mkdir -p /tmp/java/DEBIAN && printf '%s\\n' 'Package: local-java' 'Version: 25' 'Architecture: all'"
    " 'Maintainer: nobody' 'Description: Java' 'Provides: java25-runtime-headless' >/tmp/java/DEBIAN/control"
    " && dpkg-deb --build /tmp/java && dpkg -i /tmp/java.deb"
)


def until(command: str) -> str:
    """Returns a command that repeats this one until it succeeds."""
    return "timeout 120 sh -c " + shlex.quote(f"until {command}; do sleep 0.2; done")


class Container:
    """A shell in a container."""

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


class CleanMachine(Container):
    """The container of packaging/clean-machine, with the packages of a folder in /mnt."""

    def __init__(self, packages: Path, timeout_seconds: float) -> None:
        super().__init__([HOME / "packaging" / "clean-machine", packages], timeout_seconds)
        self.run(f"apt-cache policy openjdk-25-jre-headless | grep -q 'Installed: 2' || {{ {DECLARE_JAVA}; }}")
