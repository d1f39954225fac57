"""Makes one of three real replicas sick, and measures how soon the others serve its switches. Needs root."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import re
import statistics
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from on_emulated_switches import Figures
from programs import HERE, HOSTS, BenchmarkError, Switches, Vantage, until

# Connections on the loopback interface come from the address of r1, so packet loss could not single that one out.
VICTIM, VICTIM_HOST = "r2", HOSTS[1]
SWITCHES = 12
REQUEST_INTERVAL_SECONDS = 0.03
RECOVERY_SECONDS = 3.5
TIMEOUT_SECONDS = 10
CGROUPS = Path("/sys/fs/cgroup")


class VulnerableVantage(Vantage):
    """Three replicas, of which one can be disturbed for the time of a `with` block."""

    def __init__(self, name: str, checkout: Path) -> None:
        super().__init__(name, checkout, apps="reactive")

    def environment(self, replica: str) -> dict[str, str]:
        # The optimising compiler of three new replicas would saturate a small machine.
        variables = {**os.environ, "VANTAGE_OPTS": "-XX:TieredStopAtLevel=1"}
        if replica == VICTIM:
            library = self.directory / "slow_disk.so"
            subprocess.run(["gcc", "-shared", "-fPIC", HERE / "slow_disk.c", "-o", library, "-ldl"], check=True)
            variables |= {"LD_PRELOAD": str(library), "SLOW_DISK": str(self.directory / "slow")}
        return variables

    def _victim_pid(self) -> str:
        return subprocess.check_output(["pgrep", "-x", "java", "-s", str(self._processes[1].pid)], text=True).strip()

    @contextlib.contextmanager
    def slow_disk(self, millis: int) -> Iterator[None]:
        (self.directory / "slow").write_text(str(millis))
        yield
        (self.directory / "slow").unlink()

    @contextlib.contextmanager
    def cpu_limit(self, percent: int) -> Iterator[None]:
        """The replica is moved into a new control group, so it needs up to a second to notice the limit itself."""
        pid = self._victim_pid()
        period = str(100_000 // percent)
        if (CGROUPS / "cgroup.controllers").exists():
            (CGROUPS / "cgroup.subtree_control").write_text("+cpu")
            root, files = CGROUPS, {"cpu.max": f"1000 {period}"}
        else:
            root, files = CGROUPS / "cpu", {"cpu.cfs_period_us": period, "cpu.cfs_quota_us": "1000"}
        group = root / f"vantage-bench-{os.getpid()}"
        group.mkdir()
        try:
            for name, value in {**files, "cgroup.procs": pid}.items():
                (group / name).write_text(value)
            yield
        finally:
            (root / "cgroup.procs").write_text(pid)
            group.rmdir()

    @contextlib.contextmanager
    def loss(self, percent: int) -> Iterator[None]:
        """The connections that the replica has opened lack its address, so they are recognised by their ports."""
        sockets = subprocess.check_output(["ss", "-Htnp", "state", "established", "src", HOSTS[0]], text=True)
        ports = ",".join(re.findall(rf":(\d+) .*:\d+ .*pid={self._victim_pid()},", sockets))
        matches = [f"ip saddr {VICTIM_HOST}", f"ip daddr {VICTIM_HOST}"]
        matches += [f"ip {end}addr {HOSTS[0]} tcp {end}port {{ {ports} }}" for end in "sd"]
        drops = "".join(f"{match} numgen random mod 100 < {percent} drop;" for match in matches)
        table = f"table ip vantage_bench {{ chain input {{ type filter hook input priority 0; {drops} }}; }}"
        subprocess.run(["nft", table], check=True)
        try:
            yield
        finally:
            subprocess.run(["nft", "delete table ip vantage_bench"], check=True)


def takeover(vantage: VulnerableVantage, seconds: float) -> Figures:
    """the time until the switches of a replica with too little CPU time, a bad disk or loss have other masters"""
    if os.geteuid():
        raise BenchmarkError("needs root, for control groups and nftables")
    with Switches(SWITCHES, vantage.hosts) as switches:
        until("the links", lambda: vantage.has(links=2 * SWITCHES))
        hosts = itertools.count(1)

        def serve(limit: float, *, until_replaced: bool = False) -> float:
            """Lets new hosts appear, and returns for how many milliseconds."""
            began = time.monotonic()
            while time.monotonic() - began < limit:
                is_master = f"switches_of_{VICTIM_HOST}" in switches.execute(f"hosts {next(hosts)} 1")
                if until_replaced and not is_master:
                    break
                time.sleep(REQUEST_INTERVAL_SECONDS)
            return 1000 * (time.monotonic() - began)

        def measure(disturbance: contextlib.AbstractContextManager[None]) -> float:
            body = json.dumps({"replica": VICTIM}).encode()
            for partition in ("system", "p1", "p2", "p3"):
                path = f"/api/v1/partitions/{partition}/leader"
                until(f"{VICTIM} to lead {partition}", lambda path=path: vantage.call(path, "POST", body))
            serve(RECOVERY_SECONDS)
            if switches.execute().get(f"switches_of_{VICTIM_HOST}") != SWITCHES:
                raise BenchmarkError(f"{VICTIM} has lost switches before the disturbance")
            with disturbance:
                millis = serve(TIMEOUT_SECONDS, until_replaced=True)
            serve(1)
            return millis

        serve(seconds)
        for name, disturb, value in (
            ("a limit of 10 % of a core", vantage.cpu_limit, 10),
            ("a limit of 3 % of a core", vantage.cpu_limit, 3),
            ("flushes of 50 ms", vantage.slow_disk, 50),
            ("a hung disk", vantage.slow_disk, 60_000),
            ("a loss of 20 %", vantage.loss, 20),
        ):
            times = [measure(disturb(value)) for _ in range(max(1, round(seconds / 2)))]
            yield f"takeover after {name}, median ms", statistics.median(times)
            yield f"takeover after {name}, worst ms", max(times)
