"""Shared by the live tests: controllers to connect to, the programs under test, and checks for leftovers."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

import cluster
import leftovers
import openvswitch

HOME = Path(__file__).resolve().parents[2]
SCENARIO = str(HOME / "testbed/mininet/scenario.py")
VANTAGE = str(HOME / "mininet-topologies/vantage.py")
FAKE_LAUNCHER = str(HOME / "mininet-topologies/tests" / "fake_launcher")
LAUNCHER = str(HOME / "vantage")
REPLICAS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
SHARED_REPLICAS: list[str] = []
"""The addresses of the shared cluster while it runs. Only shared_cluster.py changes this list."""
DEADLINE_SECONDS = 300
"""Only a defect takes this long, so that a slow machine makes tests slower but does not fail them."""


def eventually(condition: Callable[[], bool], what: str, seconds: float = DEADLINE_SECONDS) -> None:
    """Waits for a condition, up to a deadline. A request of the condition that times out is tried again."""
    end = time.monotonic() + seconds
    while True:
        with contextlib.suppress(TimeoutError):
            if condition():
                return
        if time.monotonic() > end:
            raise AssertionError(f"not within {seconds} s: {what}")
        time.sleep(0.05)


def listening(ip: str, port: int = 6653) -> bool:
    """Returns whether something accepts connections there."""
    try:
        socket.create_connection((ip, port), timeout=1).close()
    except OSError:
        return False
    return True


def vantage(path: str, method: str = "GET", body: Any = None, at: str = REPLICAS[0]) -> Any:
    """Calls the REST API."""
    return cluster.request(at, path, method, None if body is None else json.dumps(body).encode(), timeout=130)


def remains() -> list[str]:
    """Returns bridges, interfaces, processes and files of a network that should no longer exist."""
    found = [f"bridge {name}" for name in openvswitch.bridges()]
    found += [f"interface {n}" for n in os.listdir("/sys/class/net") if re.fullmatch(r"[sh][\dx]+-eth\d+", n)]
    for entry in os.scandir("/proc"):
        if entry.name.isdigit():
            with contextlib.suppress(OSError):
                if f"{openvswitch.RUN_MARKER}=".encode() in Path(entry.path, "environ").read_bytes():
                    found.append(f"process {entry.name}")
    if leftovers.STATE_DIR.joinpath("state.jsonl").exists():
        found.append("state file")
    found += [f"listener {ip}" for ip in REPLICAS if ip not in SHARED_REPLICAS and listening(ip)]
    found += [str(p) for p in Path(tempfile.gettempdir()).glob("vantage-mn-*")]
    return found


def state_lines() -> int:
    """Returns the number of entries recorded by the current run."""
    try:
        return len(leftovers.STATE_DIR.joinpath("state.jsonl").read_text(encoding="utf-8").splitlines())
    except OSError:
        return 0


def run_mark() -> dict[str, str]:
    """Returns the environment variable that marks processes of the current run."""
    first = leftovers.STATE_DIR.joinpath("state.jsonl").read_text(encoding="utf-8").splitlines()[0]
    return {openvswitch.RUN_MARKER: json.loads(first)["run"]}


def command(*words: object, check: bool = True) -> str:
    """Runs a command of `vantage`, and returns its output and its errors. With `check`, it must succeed."""
    streams: dict[str, Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    done = subprocess.run([LAUNCHER, *map(str, words)], **streams, timeout=DEADLINE_SECONDS, check=False)
    assert not check or done.returncode == 0, f"vantage {words} has failed: {done.stdout}"
    return done.stdout


@contextlib.contextmanager
def running(folder: Path, addresses: list[str], wrappers: Sequence[str] | None = None) -> Iterator[None]:
    """Runs replicas with their data in a folder, and ends them with SIGKILL.

    Each wrapper is the start of one replica's command line. If there are fewer of them, the last replicas stay down.
    """
    members = ", ".join(f"{{id = r{i}, host = {ip}, port = 5679}}" for i, ip in enumerate(addresses, 1))
    started = dict(zip(addresses, wrappers or itertools.repeat(""), strict=False))
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(eventually, lambda: not any(map(listening, addresses)), "the end of the replicas")
        for i, (ip, wrapper) in enumerate(started.items(), 1):
            own = f"replica = r{i}, data-directory = r{i}, openflow.bind = {ip}, http.bind = {ip}"
            (config := folder / f"r{i}.conf").write_text(f"vantage {{ {own}, members = [{members}] }}")
            line = [*shlex.split(wrapper), LAUNCHER, "replica", "run", "--config", str(config)]
            process = subprocess.Popen(line, start_new_session=True)
            cleanup.callback(process.wait)
            cleanup.callback(os.killpg, process.pid, signal.SIGKILL)
        eventually(lambda: all(listening(ip, 8181) for ip in started), "the replicas")
        yield


def kill_replica(name: str) -> None:
    """Kills a replica. The launcher does that, because under QEMU the replicas run outside."""
    command("cluster", "kill", name)


def lead(partition: str, replica: str) -> None:
    """Makes a replica the leader of a partition."""
    vantage(f"partitions/{partition}/leader", "POST", {"replica": replica})


def await_discovery(addresses: list[str], switches: int, links: int) -> None:
    """Waits until these replicas know the network, as mn does before its prompt. From then on, no ping may be lost."""
    for address in addresses:
        eventually(lambda at=address: not cluster.await_network(at, switches, links), "all switches and links")


def await_convergence() -> None:
    """Waits until the switches have caught up with the changes that the first running replica knows of."""
    address = next(filter(listening, REPLICAS))
    eventually(lambda: cluster.request(address, "convergence")["converged"], "the network has converged")


def await_paths(addresses: list[str], at: str = REPLICAS[0]) -> None:
    """Waits until the rules on the switches lead from each of these hosts to each other, as after a link has failed."""
    for source, target in itertools.permutations(addresses, 2):
        query = f"trace?from={source}&to={target}"
        try:
            eventually(lambda q=query: cluster.request(at, q, timeout=30)["onSwitches"]["packet"]["arrives"], query, 60)
        except AssertionError as late:
            seen = [cluster.request(at, path, timeout=30) for path in (query, "convergence", "alarms")]
            raise AssertionError(f"{late}: {seen}") from None


def host_process(name: str) -> str:
    """Returns the ID of the shell that keeps a host's network namespace."""
    for process in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if Path("/proc", process, "cmdline").read_bytes().endswith(f"mininet:{name}\0".encode()):
                return process
    raise AssertionError(f"no shell of {name}")


@contextlib.contextmanager
def learning_controllers() -> Iterator[None]:
    """Three learning switches of ovs-testcontroller at the replicas' addresses."""
    directory = tempfile.mkdtemp(prefix="controllers-")
    start = [FAKE_LAUNCHER, "cluster", "start", "--replicas", "3", "--dir", directory]
    subprocess.run(start, check=True, timeout=DEADLINE_SECONDS)
    try:
        yield
    finally:
        subprocess.run([FAKE_LAUNCHER, "cluster", "stop", "--dir", directory], check=True, timeout=DEADLINE_SECONDS)
        shutil.rmtree(directory)
        eventually(lambda: not any(map(listening, REPLICAS)), "controllers gone")


@contextlib.contextmanager
def role_controllers() -> Iterator[None]:
    """A master and two slaves at the replicas' addresses. They install no rules, which is safe with loops."""
    script = Path(__file__).with_name("role_controllers.py")
    process = subprocess.Popen(["/usr/bin/python3", str(script), *REPLICAS], stdout=subprocess.PIPE, text=True)
    try:
        assert process.stdout is not None
        if process.stdout.readline() != "ready\n":
            raise AssertionError("role_controllers.py does not start")
        yield
    finally:
        process.kill()
        process.communicate(timeout=10)


def _hear_interrupts() -> None:
    """Restores SIGINT: a shell starts background jobs with SIGINT ignored, and children inherit that."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)


class Program:
    """A program in its own process group; every wait for a line has a deadline."""

    def __init__(self, command: list[str], **environment: str) -> None:
        self.process = subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            start_new_session=True,
            env={**os.environ, **environment},
            preexec_fn=_hear_interrupts,
        )
        self.said = ""
        self._listener = threading.Thread(target=self._listen, daemon=True)
        self._listener.start()

    def _listen(self) -> None:
        assert self.process.stderr is not None
        while text := self.process.stderr.read(1):
            self.said += text

    def expect(self, text: str) -> None:
        """Waits for a text on stderr."""
        try:
            eventually(lambda: text in self.said, repr(text))
        except AssertionError as error:
            raise AssertionError(f"{error}; it said {self.said}") from None

    def line(self) -> str:
        """Returns the next line of stdout."""
        assert self.process.stdout is not None
        watchdog = threading.Timer(DEADLINE_SECONDS, self.process.kill)
        watchdog.start()
        try:
            return self.process.stdout.readline()
        finally:
            watchdog.cancel()

    def write(self, text: str) -> None:
        """Sends a line."""
        assert self.process.stdin is not None
        self.process.stdin.write(text + "\n")
        self.process.stdin.flush()

    def interrupt(self) -> None:
        """Sends SIGINT, as a terminal does at Ctrl-C."""
        os.killpg(self.process.pid, signal.SIGINT)

    def end(self) -> int:
        """Closes stdin and waits; returns the exit code."""
        assert self.process.stdin is not None and self.process.stdout is not None
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.close()
        return self.wait()

    def wait(self) -> int:
        """Waits until the program ends; returns the exit code."""
        try:
            code = self.process.wait(DEADLINE_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.send_signal(signal.SIGTERM)
            raise AssertionError(f"did not end; said {self.said}") from None
        self._listener.join(5)
        for stream in (self.process.stdin, self.process.stdout, self.process.stderr):
            if stream is not None:
                with contextlib.suppress(BrokenPipeError):
                    stream.close()
        return code


class ScenarioProgram(Program):
    """scenario.py."""

    def __init__(self, topo: str, *options: str) -> None:
        addresses = ",".join(f"{ip}:6653" for ip in REPLICAS)
        super().__init__(["/usr/bin/python3", SCENARIO, "--topo", topo, "--replicas-at", addresses, *options])
        self.first = json.loads(self.line() or "{}")

    def await_discovery(self) -> None:
        """Waits until all three replicas know this network."""
        await_discovery(REPLICAS, self.first["switches"], self.first["links"])

    def await_table_miss_rules(self) -> None:
        """Waits until a controller other than Vantage has asked every switch for its packets."""
        for switch in self.do("topology")["switches"]:
            dump = ["dump-flows", switch["name"], "cookie=0/-1"]
            eventually(lambda args=dump: "CONTROLLER" in self.do("ofctl", args=args)["out"], "the table-miss rule")

    def do(self, cmd: str, **fields: Any) -> dict[str, Any]:
        """Sends a command; returns its answer."""
        self.write(json.dumps({"cmd": cmd, **fields}))
        return json.loads(self.line())

    def ping(self, sender: str, receiver: str, count: int = 1, timeout: float = 10) -> int:
        """Sends pings from one host to another, and returns how many were answered in time."""
        return self.do("ping", **{"from": sender}, to=receiver, count=count, interval=0.02, timeout=timeout)["received"]

    def shell(self, host: str, line: str) -> str:
        """Runs a line of Bash in a host, and returns its output. It must succeed."""
        done = self.do("exec", host=host, args=["bash", "-c", line])
        assert done.get("exitCode") == 0, f"{line} has failed in {host}: {done}"
        return done["out"]


@contextlib.contextmanager
def scenario(topo: str, protocols: str = "OpenFlow13") -> Iterator[ScenarioProgram]:
    """Starts a network for three replicas, and waits until they know it."""
    net = ScenarioProgram(topo, "--protocols", protocols)
    try:
        net.await_discovery()
        yield net
    finally:
        net.end()


class LiveTest(unittest.TestCase):
    """Checks that nothing exists before a test, and nothing remains after it."""

    def setUp(self) -> None:
        openvswitch.ensure_open_vswitch()
        self.nothing_remains("the test needs an empty machine")
        self.addCleanup(self.nothing_remains)
        self.cleanup = contextlib.ExitStack()
        self.addCleanup(self.cleanup.close)

    def nothing_remains(self, why: str = "left behind") -> None:
        """Fails if anything remains after a while: processes and interfaces take a moment to disappear."""
        try:
            eventually(lambda: not remains(), "nothing remains")
        except AssertionError:
            self.fail(f"{why}: {remains()}")


def printed(page: str, text: str) -> str:
    """Returns the only code block of a page in docs/operations that contains a text."""
    content = (HOME / f"docs/operations/{page}.md").read_text(encoding="utf-8")
    blocks: list[str] = re.findall(r"^```\w.*\n((?s:.*?))^```$", content, re.MULTILINE)
    (block,) = (each for each in blocks if text in each)
    return block
