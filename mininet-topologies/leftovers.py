"""Records everything that a run creates on this machine in advance, so that it can be removed after a crash.

Only one network may be up at a time. A run holds a lock file until its process exits, and lists what it creates in
a state file of JSON lines. If the lock is free but the state file exists, the last run has crashed, and `claim`
removes what it left behind.

Nothing is removed by a name pattern. The bridges and the cluster are those in the state file, the interfaces are
those of these bridges, and the processes are those with the run's ID in their environment. Switches that another
Mininet has left behind are removed too, unless a Mininet is still running.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
import uuid
from pathlib import Path

from openvswitch import RUN_MARKER, bridges, ensure_open_vswitch, is_up, marked_bridges, mininet_bridges

STATE_DIR = Path("/run/vantage-mininet")
OVSDB_DEADLINE_SECONDS = 30
CLUSTER_STOP_DEADLINE_SECONDS = 60
NETWORK_INTERFACES = Path("/sys/class/net")
_SWITCH_INTERFACE = re.compile(r"s\d+(x\d+)?-eth\d+")


class NetworkBusyError(Exception):
    """Another network is up on this machine. The message is one line and suggests a remedy."""


class Ledger:
    """Records what one run creates. `clean_up` may be called any number of times. Not thread-safe."""

    def __init__(self, directory: Path = STATE_DIR) -> None:
        self._directory = directory
        self._state = directory / "state.jsonl"
        self._lock: int | None = None
        self.run_id = uuid.uuid4().hex

    def claim(self) -> None:
        """Takes the machine-wide lock for this process, and removes what a crashed run has left behind.

        Raises NetworkBusyError if there is a live run, or switches of another program.
        """
        self._directory.mkdir(parents=True, exist_ok=True)
        lock = os.open(self._directory / "lock", os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o644)
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            owner = os.read(lock, 32).decode(errors="replace").strip() or "unknown"
            os.close(lock)
            raise NetworkBusyError(
                f"a Vantage network is already up (process {owner}): stop it first, because only one can run"
            ) from None
        os.truncate(lock, 0)
        os.pwrite(lock, f"{os.getpid()}\n".encode(), 0)
        self._lock = lock
        try:
            self._remove_stale()
            _remove_dead_mininet()
            _refuse_foreign_switches()
        except BaseException:
            self._release()
            raise
        self._write({"run": self.run_id})
        os.environ[RUN_MARKER] = self.run_id

    @property
    def claimed(self) -> bool:
        """Returns whether this process holds the lock."""
        return self._lock is not None

    def bridge(self, name: str) -> None:
        """Records an Open vSwitch bridge before it is created."""
        self._write({"bridge": name})

    def cluster(self, launcher: str, directory: str, temporary: bool) -> None:
        """Records a cluster before it is started. A temporary directory is removed at the end."""
        self._write({"launcher": launcher, "directory": directory, "temporary": temporary})

    def clean_up(self) -> None:
        """Removes everything recorded, ignoring signals until it has finished."""
        if not self.claimed:
            return
        # Signals interrupt only the main thread, and no other thread may set their handlers.
        is_main = threading.current_thread() is threading.main_thread()
        interrupts = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP) if is_main else ()
        ignored = {s: signal.signal(s, signal.SIG_IGN) for s in interrupts}
        try:
            remove(_read(self._state))
            self._state.unlink(missing_ok=True)
            os.environ.pop(RUN_MARKER, None)
            self._release()
        finally:
            for number, handler in ignored.items():
                signal.signal(number, handler)

    def _remove_stale(self) -> None:
        """Removes what earlier runs have left, such as bridges, which survive a reboot. The caller holds the lock."""
        ensure_open_vswitch()  # Only then can we see its bridges.
        entries = _read(self._state)
        noted = {e.get("bridge") for e in entries}
        entries += [{"bridge": name} for name in marked_bridges() if name not in noted]
        if entries:
            print("removing what a crashed run left", file=sys.stderr)
            remove(entries)
        self._state.unlink(missing_ok=True)

    def _release(self) -> None:
        if self._lock is not None:
            os.close(self._lock)
            self._lock = None

    def _write(self, entry: dict[str, object]) -> None:
        if not self.claimed:
            self.claim()
        with self._state.open("a", encoding="utf-8") as out:
            out.write(json.dumps(entry) + "\n")


def remove(entries: list[dict[str, object]]) -> None:
    """Removes everything named in the entries, and ignores what no longer exists."""
    names = [str(e["bridge"]) for e in entries if "bridge" in e]
    clusters = [e for e in entries if "launcher" in e]
    for cluster in clusters:
        _stop_cluster(str(cluster["launcher"]), str(cluster["directory"]))
    # Before the bridges, because an ovs-vsctl that is still running could recreate one.
    for entry in entries:
        if "run" in entry:
            _kill_run(str(entry["run"]))
    if names and is_up("ovsdb-server"):
        arguments = " -- ".join(f"--if-exists del-br {name}" for name in names).split()
        _run(["ovs-vsctl", f"--timeout={OVSDB_DEADLINE_SECONDS}", *arguments], OVSDB_DEADLINE_SECONDS + 5)
    _remove_interfaces(set(names))
    for cluster in clusters:
        if cluster["temporary"]:
            shutil.rmtree(str(cluster["directory"]), ignore_errors=True)


def processes_of(run_id: str) -> list[int]:
    """Returns the IDs of processes, other than this one, with the run's ID in their environment."""
    wanted = f"{RUN_MARKER}={run_id}".encode()
    found = []
    for entry in os.scandir("/proc"):
        if entry.name.isdigit() and int(entry.name) != os.getpid():
            try:
                environment = Path(entry.path, "environ").read_bytes()
            except OSError:
                continue
            if wanted in environment.split(b"\0"):
                found.append(int(entry.name))
    return found


def _read(state: Path) -> list[dict[str, object]]:
    entries = []
    try:
        lines = state.read_text(encoding="utf-8").splitlines()
    except OSError:
        return []
    for line in lines:
        try:
            entries.append(json.loads(line))
        except ValueError:  # A crash truncated this line, before its object was created.
            continue
    return [e for e in entries if isinstance(e, dict)]


def _remove_dead_mininet() -> None:
    """Removes switches of a Mininet that did not stop them, as after an error in a script or a closed terminal."""
    names = sorted({*mininet_bridges(), *_linked_switches()})
    if names and not _mininet_is_alive():
        print(f"removing what another Mininet left: {_some(names)}", file=sys.stderr)
        remove([{"bridge": name} for name in names])


def _mininet_is_alive() -> bool:
    """Returns whether another Mininet is running, by looking for the shells of its nodes."""
    for process in filter(str.isdigit, os.listdir("/proc")):
        try:
            words = Path("/proc", process, "cmdline").read_bytes().split(b"\0")
            parent = Path("/proc", process, "stat").read_bytes().rpartition(b")")[2].split()[1]
        except OSError:
            continue
        if len(words) > 1 and words[-2].startswith(b"mininet:") and int(parent) != os.getpid():
            return True
    return False


def _linked_switches() -> list[str]:
    """Returns the names of switches that have links. It reads the interfaces, because bridges may not exist yet."""
    ends = {}
    for interface in NETWORK_INTERFACES.iterdir():
        if _SWITCH_INTERFACE.fullmatch(interface.name):
            with contextlib.suppress(OSError):  # Interfaces disappear while a network is being removed.
                peer = interface.joinpath("iflink").read_text(encoding="ascii")
                ends[interface.joinpath("ifindex").read_text(encoding="ascii")] = interface.name, peer
    return [name.rpartition("-eth")[0] for name, peer in ends.values() if peer in ends]


def _some(names: list[str]) -> str:
    return ", ".join(names[:4]) + (", ..." if len(names) > 4 else "")


def _refuse_foreign_switches() -> None:
    names = sorted(n for n in os.listdir(NETWORK_INTERFACES) if _SWITCH_INTERFACE.fullmatch(n))
    names += sorted(n for n in bridges() if re.fullmatch(r"s\d+(x\d+)?", n))
    if names:
        raise NetworkBusyError(
            f"another Mininet network is up ({_some(names)}): stop it first,"
            " or remove its bridges (ovs-vsctl del-br NAME) and interfaces (ip link del NAME) if it is dead"
        )


def _stop_cluster(launcher: str, directory: str) -> None:
    if Path(directory).is_dir():
        _run([launcher, "cluster", "stop", "--dir", directory], CLUSTER_STOP_DEADLINE_SECONDS)


def _kill_run(run_id: str) -> None:
    for _ in range(250):  # A killed process ends only when it is scheduled again.
        pids = processes_of(run_id)
        if not pids:
            return
        for pid in pids:
            try:
                os.kill(pid, signal.SIGKILL)
            except ProcessLookupError:
                continue
        _reap()
        time.sleep(0.02)
    print(f"some processes of run {run_id} did not end: {processes_of(run_id)}", file=sys.stderr)


def _reap() -> None:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass
    except ChildProcessError:
        return


def _remove_interfaces(switches: set[str]) -> None:
    """Deletes the switch ends of the run's veth pairs, and thereby the other ends."""
    names = [n for n in os.listdir(NETWORK_INTERFACES) if n.rpartition("-eth")[0] in switches]
    if names:
        batch = "".join(f"link del {name}\n" for name in names)
        _run(["ip", "-force", "-batch", "-"], 60, batch)


def _run(command: list[str], deadline_seconds: float, text: str = "") -> int:
    """Runs a command without output, in a session of its own so that Ctrl-C does not interrupt it."""
    try:
        return subprocess.run(
            command,
            input=text,
            text=True,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            timeout=deadline_seconds,
            start_new_session=True,
            check=False,
        ).returncode
    except (OSError, subprocess.TimeoutExpired) as error:
        print(f"clean-up: {command[0]}: {error}", file=sys.stderr)
        return 1


LEDGER = Ledger()
"""The ledger of this process."""
