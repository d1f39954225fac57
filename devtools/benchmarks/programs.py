"""Starts the programs that the benchmarks compare, and reads their CPU time and memory from /proc."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parent.parent
HOSTS = [f"127.0.0.{number}" for number in range(1, 8)]
OPENFLOW_PORT = 6653
NO_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class BenchmarkError(Exception):
    """A benchmark cannot finish. The message is one line."""


def until(what: str, condition: Callable[[], Any], seconds: float = 120, pause: float = 0.2) -> float:
    """Waits until a condition holds, and returns the seconds that this took. A failed request counts as false."""
    began = time.monotonic()
    while True:
        with contextlib.suppress(OSError):
            if condition():
                return time.monotonic() - began
        if time.monotonic() - began > seconds:
            raise BenchmarkError(f"timed out after {seconds:.0f} s waiting for {what}")
        time.sleep(pause)


def listens(host: str, port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((host, port)) == 0


class Program:
    """The processes of one program. Use it in a `with` block, which starts it and kills it."""

    name: str
    ports = [OPENFLOW_PORT]

    def __enter__(self) -> Self:
        for port in self.ports:
            if listens(HOSTS[0], port):
                raise BenchmarkError(f"another program listens on port {port}. Stop it first")
        self._processes: list[subprocess.Popen[str]] = []
        self._scratch = tempfile.TemporaryDirectory(prefix="vantage-bench-", dir="/var/tmp")  # /tmp may be in memory
        self.directory = Path(self._scratch.name)
        try:
            began = time.monotonic()
            self.start()
            self.start_seconds = time.monotonic() - began
        except BaseException:
            self.__exit__()
            raise
        return self

    def kill(self) -> None:
        for process in self._processes:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def __exit__(self, *_: object) -> None:
        self.kill()
        until("the ports to be free", lambda: not any(listens(host, port) for host in HOSTS for port in self.ports))
        self._scratch.cleanup()

    def for_variant(self, *_: Any) -> Program:
        """Returns the program to start for a variant of a benchmark."""
        return self

    def start(self) -> None:
        """Starts the processes, and returns when they are ready."""
        raise NotImplementedError

    def spawn(self, *command: object, **options: Any) -> subprocess.Popen[str]:
        with open(self.directory / "output.txt", "a") as log:
            options = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log, **options}
            self._processes.append(subprocess.Popen([*map(str, command)], start_new_session=True, text=True, **options))
        return self._processes[-1]

    def sessions(self) -> set[str]:
        """Returns the IDs of the Unix sessions in which the processes run."""
        return {str(process.pid) for process in self._processes}

    def _statistics(self) -> dict[Path, list[str]]:
        """Returns /proc/PID/stat of all processes and their children, from the third field on, by /proc/PID."""
        found, sessions = {}, self.sessions()
        for file in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError):
                found[file.parent] = file.read_text().rpartition(")")[2].split()
        return {process: fields for process, fields in found.items() if fields[3] in sessions}

    def cpu_seconds(self) -> float:
        ticks = sum(int(fields[11]) + int(fields[12]) for fields in self._statistics().values())
        return ticks / os.sysconf("SC_CLK_TCK")

    def wake_ups(self) -> int:
        """Returns how often the threads that still run have gone to sleep, and so have had to be woken."""
        count = 0
        for process in self._statistics():
            for file in process.glob("task/*/status"):
                with contextlib.suppress(OSError):
                    count += int(file.read_text().partition("\nvoluntary_ctxt_switches:")[2].split()[0])
        return count

    def megabytes(self) -> float:
        """Returns the proportional set size (PSS), so a file that all replicas have mapped counts only once."""
        texts = ((process / "smaps_rollup").read_text() for process in self._statistics())
        return sum(int(size) for text in texts for size in re.findall(r"^Pss: +(\d+) kB", text, re.MULTILINE)) / 1024

    def cpu_percent(self, seconds: float) -> float:
        """Waits, and returns the share of one core that the program has used meanwhile."""
        before = self.cpu_seconds()
        time.sleep(seconds)
        return 100 * (self.cpu_seconds() - before) / seconds


class Vantage(Program):
    """Replicas of a checkout, with the default settings and the JVM options of an installation."""

    peer_port = 5679
    ports = [OPENFLOW_PORT, 8181, peer_port]

    def __init__(self, name: str, checkout: Path, replicas: int = 3, apps: str = "forwarding") -> None:
        self.name, self.checkout, self.hosts, self.apps = name, checkout, HOSTS[:replicas], apps

    def start(self) -> None:
        members = [{"id": f"r{i}", "host": host, "port": 5679} for i, host in enumerate(self.hosts, 1)]
        for member in members:
            settings = {
                "replica": member["id"],
                "members": members,
                "data-directory": member["id"],
                "apps": self.apps.split(),
                "openflow": {"bind": member["host"], "max-connections": 20_000},
                "http": {"bind": member["host"]},
            }
            file = self.directory / f"{member['id']}.conf"
            file.write_text(json.dumps({"vantage": settings}))
            self.spawn(
                self.checkout / "vantage", "replica", "run", "--config", file, env=self.environment(member["id"])
            )
        for host in self.hosts:
            until(f"the replica at {host}", lambda h=host: NO_PROXY.open(f"http://{h}:8181/health", timeout=5), 300)
        self.token = (Path.home() / ".vantage/credentials/admin.token").read_text().strip()

    def environment(self, replica: str) -> dict[str, str]:
        return dict(os.environ)

    def call(self, path: str, method: str = "GET", body: bytes | None = None, replica: int = 0) -> str:
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self.token}"}
        request = urllib.request.Request(f"http://{self.hosts[replica]}:8181{path}", body, headers, method=method)
        with NO_PROXY.open(request, timeout=90) as response:
            return response.read().decode()

    def metrics(self, replica: int) -> dict[str, float]:
        lines = re.findall(r"^vantage_(\S+) (\S+)$", self.call("/metrics", replica=replica), re.MULTILINE)
        return {name: float(value) for name, value in lines}

    def has(self, **expected: int) -> bool:
        """Returns whether every replica reports these metrics, for example `has(links=20)`."""
        return all(expected.items() <= self.metrics(replica).items() for replica in range(len(self.hosts)))

    def elections(self) -> int:
        """Returns the number of Raft terms so far, without those that SEER has started by moving a leader."""
        metrics = self.metrics(0)
        terms = sum(value for name, value in metrics.items() if name.startswith("term{"))
        return round(terms - metrics.get("seer_moves_total", 0))

    def write(self, key: str, value: str) -> tuple[int, bytes]:
        """Returns the port and the HTTP request that stores a value."""
        head = f"PUT /api/v1/configuration/{key} HTTP/1.1\r\nAuthorization: Bearer {self.token}"
        return 8181, _http(head, {"value": value})


class SizedVantage(Vantage):
    """Replicas whose number is the first value of the variant."""

    def for_variant(self, replicas: int, *_: Any) -> Program:
        return Vantage(self.name, self.checkout, replicas)


class LocalCluster(Vantage):
    """Replicas that `vantage cluster start` has started, with its JVM options."""

    def __init__(self, name: str, checkout: Path, replicas: int = 3, partitions: int = 3) -> None:
        super().__init__(name, checkout, replicas)
        self.partitions = partitions

    def for_variant(self, replicas: int, partitions: int) -> Program:
        return LocalCluster(self.name, self.checkout, replicas, partitions)

    def start(self) -> None:
        self.start_cluster("--replicas", len(self.hosts), "--partitions", self.partitions, "--timeout", 110)

    def start_cluster(self, *options: object) -> None:
        self.command("cluster", "start", "--dir", self.directory / "cluster", *options)
        self.token = (Path.home() / ".vantage/credentials/admin.token").read_text().strip()

    def command(self, *arguments: object) -> None:
        subprocess.run([self.checkout / "vantage", *map(str, arguments)], check=True, capture_output=True, timeout=120)

    def sessions(self) -> set[str]:
        return super().sessions() | {file.read_text().split()[0] for file in self.directory.glob("cluster/**/*pid")}

    def kill(self) -> None:
        with contextlib.suppress(subprocess.SubprocessError):
            self.command("cluster", "stop", "--dir", self.directory / "cluster")
        super().kill()


class VantageOverWan(LocalCluster):
    """Three replicas in cities of Abilene, behind the emulated wide-area network."""

    def __init__(self, name: str, checkout: Path, strategy: str = "vantage", apps: str = "reactive") -> None:
        super().__init__(name, checkout)
        self.strategy, self.apps = strategy, apps

    def for_variant(self, *_: Any) -> Program:
        return self

    def start(self) -> None:
        self.spawn(self.checkout / "vantage", "wan", "run", "--topology", "abilene", "--at", "Denver,Chicago,Atlanta")
        until("the wide-area network", lambda: "\nready" in "\n" + (self.directory / "output.txt").read_text())
        self.start_cluster("--over-wan", "--apps", self.apps)
        self.command("seer", "strategy", "off")

    def start_strategy(self) -> None:
        """Puts each leader at the replica that is nearest to its switches, and lets the strategy go on from there."""
        for number in (1, 2, 3):
            self.command("leader", "transfer", f"p{number}", f"r{number}")
            # Otherwise, SEER would respect this choice for ten minutes.
            self.call(f"/api/v1/configuration/seer.manual.p{number}", "PUT", b'{"value": ""}')
        self.command("seer", "strategy", self.strategy)


class Etcd(Program):
    """A cluster of etcd. Like Vantage, its members flush each write to disk and talk to each other over TLS."""

    name, peer_port = "etcd", 12380
    ports = [12379, peer_port]

    def __init__(self, members: int = 3) -> None:
        self.hosts = HOSTS[:members]

    def for_variant(self, members: int = 3, *_: Any) -> Program:
        return Etcd(members)

    def start(self) -> None:
        members = ",".join(f"e{i}=https://{host}:12380" for i, host in enumerate(self.hosts))
        for i, host in enumerate(self.hosts):
            clients, peers = f"http://{host}:12379", f"https://{host}:12380"
            self.spawn(
                *("etcd", "--name", f"e{i}", "--data-dir", self.directory / f"e{i}", "--initial-cluster", members),
                *("--listen-client-urls", clients, "--advertise-client-urls", clients, "--peer-auto-tls"),
                *("--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers),
            )
        for host in self.hosts:
            until(f"etcd at {host}", lambda h=host: NO_PROXY.open(f"http://{h}:12379/health", timeout=5))

    def write(self, key: str, value: str) -> tuple[int, bytes]:
        """Returns the port and the HTTP request that stores a value."""
        fields = {"key": key, "value": value}
        return 12379, _http(
            "POST /v3/kv/put HTTP/1.1", {k: base64.b64encode(v.encode()).decode() for k, v in fields.items()}
        )


def _http(head: str, content: object) -> bytes:
    body = json.dumps(content)
    headers = f"Host: localhost\r\nContent-Type: application/json\r\nContent-Length: {len(body)}"
    return f"{head}\r\n{headers}\r\n\r\n{body}".encode()


class TestController(Program):
    """The learning switch of Open vSwitch, which is written in C."""

    name, hosts = "ovs-testcontroller", HOSTS[:1]

    def start(self) -> None:
        control = f"--unixctl={self.directory}/control"
        idle = "--max-idle=10"  # as long as the app reactive keeps its rules
        self.spawn("ovs-testcontroller", "-O", "OpenFlow13", idle, control, f"ptcp:{OPENFLOW_PORT}:{HOSTS[0]}")
        until(self.name, lambda: listens(HOSTS[0], OPENFLOW_PORT))


class OsKen(Program):
    """A learning switch on os-ken, the successor of Ryu."""

    name = "os-ken"

    def start(self) -> None:
        self.spawn(
            "osken-manager",
            f"--ofp-listen-host={HOSTS[0]}",
            f"--ofp-tcp-listen-port={OPENFLOW_PORT}",
            HERE / "os_ken_switch.py",
        )
        until(self.name, lambda: listens(HOSTS[0], OPENFLOW_PORT))


class PythonApp(Vantage):
    """One replica with the same learning switch as `OsKen`, as a Python app."""

    def start(self) -> None:
        super().start()
        python = self.checkout / "python"
        environment = {**os.environ, "PYTHONPATH": str(python / "src"), "PYTHONUNBUFFERED": "1"}
        self.spawn(sys.executable, python / "examples/learning_switch.py", env=environment)
        until("the Python app", lambda: "my-switch" in self.call("/api/v1/apps"))


class RyuAlone(Program):
    """The app `ryu_rounds.py` on os-ken."""

    name, hosts = "os-ken", HOSTS[:1]

    def start(self) -> None:
        environment = {**os.environ, "PYTHONPATH": str(CHECKOUT / "python/src")}
        self.spawn(sys.executable, "-m", "vantage_ryu.manager", HERE / "ryu_rounds.py", env=environment)
        until(self.name, lambda: listens(HOSTS[0], OPENFLOW_PORT))


class RyuOnVantage(Vantage):
    """The same app behind three replicas."""

    def start(self) -> None:
        super().start()
        self.spawn(self.checkout / "vantage", "ryu", HERE / "ryu_rounds.py")


class NotStarted(Vantage):
    """A checkout, for a benchmark that starts its own replicas."""

    def start(self) -> None:
        """Does nothing."""


class Switches(Program):
    """A ring of emulated switches, which `switches.py` plays."""

    name, ports = "switches", []

    def __init__(self, count: int, controllers: list[str]) -> None:
        self.count, self.controllers = count, controllers

    def start(self) -> None:
        command = sys.executable, HERE / "switches.py", self.count, *self.controllers
        self._process = self.spawn(*command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=None)

    def execute(self, command: str = "status") -> dict[str, int]:
        """Runs a command of `switches.py`, and returns the counters."""
        print(command, file=self._process.stdin, flush=True)
        if not (line := self._process.stdout.readline()):
            raise BenchmarkError("the emulated switches have ended")
        return json.loads(line)
