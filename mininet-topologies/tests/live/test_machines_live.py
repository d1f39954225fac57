"""Replicas on separate machines, run as docs/several-machines.md describes. Needs root."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import tempfile
import textwrap
import unittest
from pathlib import Path

from harness import LAUNCHER, eventually
from machines import DEPLOY, Machine, Updates, run
from namespaces import own_network


class SeveralMachinesTest(unittest.TestCase):
    """Three machines, each with its address, its disk and its cable."""

    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start_machines(self) -> list[Machine]:
        """Writes the configuration, copies each file to its machine, and starts all replicas."""
        self.enterContext(own_network())
        run("ip link add bridge type bridge")
        run("ip addr add 10.77.0.254/24 dev bridge")
        run("ip link set bridge up")
        addresses = {f"r{number}": f"10.77.0.{number}" for number in (1, 2, 3)}
        members = " ".join(f"{name}={address}" for name, address in addresses.items())
        run(f"{LAUNCHER} init {members} --dir {self.directory} --data data --remote-api")
        machines = []
        for name, address in addresses.items():
            disk = self.directory / name
            disk.mkdir()
            (self.directory / f"{name}.conf").rename(disk / "vantage.conf")
            machines.append(Machine(name, address, disk))
            self.addCleanup(machines[-1].close)
        for machine in machines:
            machine.start()
        for machine in machines:
            eventually(machine.is_ready, f"{machine.name} ready", 120)
        return machines

    def test_should_lose_no_update_when_each_replica_is_cut_off_and_one_comes_back_with_an_empty_disk(self) -> None:
        machines = self.start_machines()
        with contextlib.closing(Updates(machines)) as updates:
            updates.go_on()
            for machine in machines:
                with machine.cut_off():
                    updates.go_on()
                self.await_all(updates, machine)

            first, _, replaced = machines
            replaced.kill()
            updates.go_on()
            replaced.lose_disk()
            replaced.start()
            eventually(replaced.is_ready, f"{replaced.name} ready again", 120)
            with first.cut_off():
                updates.go_on()  # Only the new replica can form a majority with the second one.

        for machine in machines:
            self.await_all(updates, machine)

    def await_all(self, updates: Updates, machine: Machine) -> None:
        """Waits until a replica has every update acknowledged so far."""

        def complete() -> bool:
            with contextlib.suppress(OSError):
                return not updates.missing_at(machine)
            return False

        eventually(complete, f"all updates at {machine.name}", 90)

    def test_should_accept_the_configuration_for_kubernetes(self) -> None:
        manifest = (DEPLOY / "kubernetes.yaml").read_text(encoding="utf-8")
        found = re.search(r"vantage\.conf: \|\n((?: {4}.*\n)+)", manifest)
        assert found
        config = self.directory / "vantage.conf"
        config.write_text(textwrap.dedent(found[1]), encoding="utf-8")
        command = [LAUNCHER, "node", "--check", "--config", str(config)]
        subprocess.run(command, env={**os.environ, "HOSTNAME": "vantage-1"}, check=True, timeout=60)
