"""Machines for replicas: network namespaces with their own addresses, on one bridge. Needs root."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import shlex
import shutil
import ssl
import subprocess
import threading
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness import HOME, LAUNCHER, eventually

DEPLOY = HOME / "docs" / "deploy"
REQUEST_SECONDS = 2


def run(command: str) -> str:
    """Runs a command; if it fails, the error includes its output."""
    done = subprocess.run(shlex.split(command), capture_output=True, text=True, timeout=60, check=False)
    if done.returncode:
        raise AssertionError(f"{command}: {done.stderr}")
    return done.stdout


class Machine:
    """A replica in a network namespace; `directory` is its disk, with the files written by `vantage cluster init`."""

    def __init__(self, name: str, address: str, directory: Path) -> None:
        self.name = name
        self.address = address
        self.directory = directory
        self.process: subprocess.Popen[bytes] | None = None
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=directory / "ca.crt"))
        self._client = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls)
        self._token = (directory / "admin.token").read_text().strip()
        self.namespace = f"vantage-{name}"
        if Path("/run/netns", self.namespace).exists():
            run(f"ip netns del {self.namespace}")  # Left by a killed run.
        run(f"ip netns add {self.namespace}")
        run(f"ip link add {name} type veth peer name eth0 netns {self.namespace}")
        run(f"ip link set {name} master bridge up")
        for device in (f"addr add {address}/24 dev eth0", "link set eth0 up", "link set lo up"):
            run(f"ip -n {self.namespace} {device}")

    def start(self) -> None:
        """Starts the replica, which ends with this process at the latest."""
        config = self.directory / "vantage.conf"
        with open(self.directory / "log", "ab") as log:
            self.process = subprocess.Popen(
                ["ip", "netns", "exec", self.namespace, LAUNCHER, "node", "--config", str(config)]
                + ["--until-end-of", str(os.getpid())],
                env={**os.environ, "VANTAGE_OPTS": os.environ.get("VANTAGE_OPTS", "") + " -Xmx512m"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def kill(self) -> None:
        """Kills the replica with SIGKILL."""
        if self.process:
            self.process.kill()
            self.process.wait(10)

    def lose_disk(self) -> None:
        """Deletes its data."""
        shutil.rmtree(self.directory / "data")

    @contextlib.contextmanager
    def cut_off(self) -> Iterator[None]:
        """Unplugs its cable for the duration of the context."""
        run(f"ip link set {self.name} down")
        yield
        run(f"ip link set {self.name} up")

    def ask(self, path: str, value: dict[str, Any] | None = None) -> Any:
        """Returns the answer to GET, or to PUT if there is a value; raises OSError for an error or no answer."""
        request = urllib.request.Request(
            f"https://{self.address}:8181{path}",
            method="GET" if value is None else "PUT",
            headers={"Content-Type": "application/json", "Authorization": f"Bearer {self._token}"},
            data=None if value is None else json.dumps(value).encode(),
        )
        with self._client.open(request, timeout=REQUEST_SECONDS) as answer:
            return json.load(answer)

    def is_ready(self) -> bool:
        """Returns the answer of /health."""
        assert self.process is not None and self.process.poll() is None, self.said()
        try:
            return bool(self.ask("/health")["ready"])
        except OSError:
            return False

    def said(self) -> str:
        """Returns the end of its log."""
        return f"{self.name} said: " + (self.directory / "log").read_text(encoding="utf-8")[-3000:]

    def close(self) -> None:
        """Stops the replica and removes its network."""
        self.kill()
        run(f"ip netns del {self.namespace}")


class Updates:
    """Clients that set one new value after the other, each until a replica has acknowledged it."""

    def __init__(self, machines: list[Machine], clients: int = 2) -> None:
        self.machines = machines
        self.acknowledged: list[str] = []
        self._ended = threading.Event()
        self._clients = [threading.Thread(target=self._run, args=(n,), daemon=True) for n in range(clients)]
        for client in self._clients:
            client.start()

    def _run(self, client: int) -> None:
        turn = client
        number = 0
        while not self._ended.is_set():
            key = f"test.{client}.{number}"
            try:
                self.machines[turn % len(self.machines)].ask(f"/api/v1/configuration/{key}", {"value": "kept"})
                self.acknowledged.append(key)
                number += 1
            except (OSError, http.client.HTTPException):
                turn += 1
            self._ended.wait(0.01)

    def go_on(self) -> None:
        """Waits until more updates have been acknowledged."""
        before = len(self.acknowledged)
        eventually(lambda: len(self.acknowledged) >= before + 50, "50 more updates", 90)

    def missing_at(self, machine: Machine) -> set[str]:
        """Returns acknowledged updates that a replica does not have."""
        wanted = set(self.acknowledged)
        return wanted - {value["key"] for value in machine.ask("/api/v1/configuration")["configuration"]}

    def close(self) -> None:
        """Stops the clients."""
        self._ended.set()
        for client in self._clients:
            client.join(30)
