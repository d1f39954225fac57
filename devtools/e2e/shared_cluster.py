"""Keeps a cluster running from one live test to the next, because a start costs more than most tests do.

A test asks for it with `@pytest.mark.cluster(replicas=3, apps=["forwarding"])`. It then finds these replicas and apps
running, and no switch, rule or setting of an earlier test. It may kill replicas. But a reset undoes only what a backup
contains, so it must not add, remove or drain a replica, add a partition, or hold an upgrade, and its tokens stay.
With `scope="module"`, the cluster is reset only before the first test of a file.
"""

from __future__ import annotations

import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from typing import Any

import cluster
import openvswitch
from harness import (
    DEADLINE_SECONDS,
    LAUNCHER,
    REPLICAS,
    SHARED_REPLICAS,
    await_convergence,
    eventually,
    listening,
    vantage,
)

DEFAULT_APPS = ("forwarding", "intents")
"""The apps that 'vantage cluster start' runs without the option --apps."""

ALWAYS_RUNNING = "fragments"


class SharedCluster:
    """The replicas of one pytest process. They have fixed addresses, so another size replaces them."""

    def __init__(self) -> None:
        self._directory = ""
        self._empty_backup = b""

    def prepare(self, replicas: int, apps: Sequence[str] = DEFAULT_APPS) -> None:
        """Starts or resets the cluster, and then starts the apps in this order."""
        openvswitch.ensure_open_vswitch()
        try:
            if len(SHARED_REPLICAS) == replicas:
                self._reset()
            else:
                self._start(replicas)
            for count, app in enumerate(apps, 1):
                vantage(f"apps/{app}/state", "PUT", {"state": "running"})
                _await_apps(apps[:count])
            await_convergence()
        except BaseException:
            self.stop()  # Otherwise, all later tests would fail too.
            raise

    def stop(self) -> None:
        """Frees the addresses for a test that starts its own controllers."""
        if SHARED_REPLICAS:
            SHARED_REPLICAS.clear()
            self._cluster_command("stop")
            shutil.rmtree(self._directory)

    def _start(self, replicas: int) -> None:
        self.stop()
        SHARED_REPLICAS.extend(REPLICAS[:replicas])
        self._directory = tempfile.mkdtemp(prefix="shared-cluster-")
        self._cluster_command("start", "--timeout", "240", "--replicas", str(replicas), "--apps", "")
        self._empty_backup = _exchange_bytes("backup")

    def _reset(self) -> None:
        if not all(map(listening, SHARED_REPLICAS)):
            self._cluster_command("start", "--timeout", "240")
        forget_network()
        vantage("names/hosts", "PUT", [])

        # A restore stops the apps, and removes their settings and state. An app may write once more before it stops.
        _exchange_bytes("restore", self._empty_backup)
        _await_apps([])
        _exchange_bytes("restore", self._empty_backup)

    def _cluster_command(self, *words: str) -> None:
        subprocess.run([LAUNCHER, "cluster", *words, "--dir", self._directory], check=True, timeout=DEADLINE_SECONDS)


def forget_network() -> None:
    """Removes the switches of the last network from Vantage, because the next one has the same datapath IDs."""
    eventually(lambda: not any(switch["connected"] for switch in vantage("switches")["switches"]), "switches gone")
    for switch in vantage("switches")["switches"]:
        vantage(f"switches/{switch['id']}", "DELETE")
    eventually(lambda: not any(vantage(kind)[kind] for kind in ("switches", "links", "hosts")), "the network is gone")


def _await_apps(running: Sequence[str]) -> None:
    """Waits until every replica runs these apps and no others."""

    def is_as_wanted(app: Any) -> bool:
        wanted = "running" if app["name"] in (*running, ALWAYS_RUNNING) else "stopped"
        return all(replica["state"] == wanted for replica in app["replicas"].values())

    eventually(lambda: all(map(is_as_wanted, vantage("apps")["apps"])), f"only the apps {running} run")


def _exchange_bytes(path: str, body: bytes | None = None) -> bytes:
    """Gets a binary document from the REST API, or posts one."""
    method = "POST" if body else "GET"
    return cluster.request_bytes(REPLICAS[0], path, method, body, "application/octet-stream", DEADLINE_SECONDS)
