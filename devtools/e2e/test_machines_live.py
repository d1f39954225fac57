"""Replicas on separate machines, run as docs/operations/deploy.md describes. Needs root."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest
import unittest.mock
from pathlib import Path

import pytest
from harness import HOME, LAUNCHER, eventually, listening
from machines import DEPLOY, Machine, Updates, run
from namespaces import own_network
from openvswitch import ensure_open_vswitch, vsctl


@pytest.mark.slow
class SeveralMachinesTest(unittest.TestCase):
    """Three machines, each with its address, its disk and its cable."""

    def setUp(self) -> None:
        self.cleanup = contextlib.ExitStack()
        self.addCleanup(self.cleanup.close)
        self.directory = Path(self.cleanup.enter_context(tempfile.TemporaryDirectory()))

    def start_machines(self) -> list[Machine]:
        """Writes the configuration, copies each file to its machine, and starts all replicas."""
        self.cleanup.enter_context(own_network())
        run("ip link add bridge type bridge")
        run("ip addr add 10.77.0.254/24 dev bridge")
        run("ip link set bridge up")
        addresses = {f"r{number}": f"10.77.0.{number}" for number in (1, 2, 3)}
        members = " ".join(f"{name}={address}" for name, address in addresses.items())
        self.cleanup.enter_context(unittest.mock.patch.dict(os.environ, HOME=str(self.directory)))
        run(f"{LAUNCHER} init {members} --dir {self.directory} --data data --remote-api")
        machines = []
        for name, address in addresses.items():
            disk = self.directory / name
            disk.mkdir()
            (self.directory / f"{name}.conf").rename(disk / "vantage.conf")
            for file in ("ca.crt", "admin.token", f"{name}.crt", f"{name}.key"):
                shutil.copy(self.directory / file, disk)
            machines.append(Machine(name, address, disk))
            self.addCleanup(machines[-1].close)
        for machine in machines:
            machine.start()
        for machine in machines:
            eventually(machine.is_ready, f"{machine.name} ready", 120)
        return machines

    def test_should_lose_no_update_when_each_replica_is_cut_off_and_one_comes_back_with_an_empty_disk(self) -> None:
        machines = self.start_machines()
        self.check_clients(machines[0])
        with contextlib.closing(Updates(machines)) as updates:
            updates.go_on()
            self.renew_certificates(machines)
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

    def check_clients(self, machine: Machine) -> None:
        """Commands and Python apps on another machine find their token and use HTTPS; nothing else is served."""
        url = f"{machine.address}:8181"
        self.assertIn("r3", run(f"{LAUNCHER} replicas --url {url}"))
        app = f"import vantage_sdn as v; a = v.App('far', 'https://{url}'); a.on_host(print); a.run()"
        environment = {**os.environ, "PYTHONPATH": str(HOME / "python" / "src")}
        with subprocess.Popen([sys.executable, "-c", app], env=environment) as process:
            try:
                eventually(lambda: "'far'" in str(machine.ask("/api/v1/apps")), "the app", 60)
            finally:
                process.kill()
        with self.assertRaisesRegex(AssertionError, "other machines must use HTTPS"):
            run(f"{LAUNCHER} replicas --url http://{url}")
        with self.assertRaisesRegex(OSError, "403"):
            machine.ask("/api/v1/local")

    def renew_certificates(self, machines: list[Machine]) -> None:
        """Later connections use them: those after each cut."""
        run(f"{LAUNCHER} certificates renew --days 20 --dir {self.directory}")
        for machine in machines:
            shutil.copy(self.directory / f"{machine.name}.crt", machine.directory)

        def renewed(machine: Machine) -> bool:
            listed = machine.ask("/api/v1/certificates")["certificates"]
            return any(each["name"] == machine.name and each["expiresSoon"] for each in listed)

        eventually(lambda: all(map(renewed, machines)), "renewed certificates", 30)

    def await_all(self, updates: Updates, machine: Machine) -> None:
        """Waits until a replica has every update acknowledged so far."""

        def complete() -> bool:
            with contextlib.suppress(OSError):
                return not updates.missing_at(machine)
            return False

        eventually(complete, f"all updates at {machine.name}", 90)

    def test_should_control_open_vswitch_only_with_a_certificate_of_the_cluster(self) -> None:
        ensure_open_vswitch()
        ours, foreign = self.directory / "ours", self.directory / "foreign"
        for place in (ours, foreign):
            run(f"{LAUNCHER} init r1=192.0.2.1 --dir {place} --data data")
            run(f"{LAUNCHER} certificates switch s1 --dir {place}")
        config = ours / "r1.conf"
        config.write_text(config.read_text().replace("192.0.2.1", "127.0.0.1"))
        log = self.directory / "log"
        with log.open("wb") as said:
            node = subprocess.Popen([LAUNCHER, "node", "--config", config], stdout=said, stderr=said)
        self.addCleanup(node.wait, 30)
        self.addCleanup(node.terminate)
        eventually(lambda: listening("127.0.0.1", 8181), "the replica")
        vsctl("add-br", "secure", "--", "set", "bridge", "secure", "datapath_type=netdev", "fail_mode=secure")
        self.addCleanup(vsctl, "del-br", "secure", "--", "del-ssl")

        def connect(files: Path) -> None:
            vsctl("del-controller", "secure")
            vsctl("set-ssl", str(files / "s1.key"), str(files / "s1.crt"), str(ours / "ca.crt"))
            vsctl("set-controller", "secure", "ssl:127.0.0.1:6653")

        connect(foreign)
        eventually(lambda: "fails at TLS" in log.read_text(), "the refusal")
        self.assertIn('"total" : 0', run(f"{LAUNCHER} switches --json"))
        connect(ours)
        eventually(lambda: '"connected" : true' in run(f"{LAUNCHER} switches --json"), "the switch")
        eventually(lambda: "cookie=0x5641" in run("ovs-ofctl dump-flows secure"), "its first rules")

    def test_should_accept_the_configuration_for_kubernetes(self) -> None:
        manifest = (DEPLOY / "kubernetes.yaml").read_text(encoding="utf-8")
        found = re.search(r"vantage\.conf: \|\n((?: {4}.*\n)+)", manifest)
        assert found
        config = self.directory / "vantage.conf"
        config.write_text(textwrap.dedent(found[1]), encoding="utf-8")
        names = " ".join(f"vantage-{i}=vantage-{i}.vantage" for i in range(3))
        run(f"{LAUNCHER} init {names} --dir {self.directory}")
        command = [LAUNCHER, "node", "--check", "--config", str(config)]
        subprocess.run(command, env={**os.environ, "HOSTNAME": "vantage-1"}, check=True, timeout=60)
