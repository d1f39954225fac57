"""Three servers in network namespaces, which run either Vantage or etcd, and whose links can be cut."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from namespaces import socket_in

LAUNCHER = Path(__file__).resolve().parents[2] / "vantage"
ADDRESSES = {"r1": "192.0.2.1", "r2": "192.0.2.2", "r3": "192.0.2.3"}
PEER_PORT = 5679
API_PORT = 8181
START_SECONDS = 180


class SiteError(Exception):
    """The test cannot go on. The message is one line."""


def run(script: str) -> None:
    result = subprocess.run(["sh", "-ec", script], capture_output=True, text=True, timeout=120, check=False)
    if result.returncode:
        raise SiteError(f"{script.strip()}: {result.stderr.strip()}")


def within(seconds: float, condition: Callable[[], object]) -> bool:
    """Returns whether a condition becomes true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


def require(what: str, condition: Callable[[], object]) -> None:
    if not within(START_SECONDS, condition):
        raise SiteError(f"waited {START_SECONDS} s for {what}")


class Machine:
    """A network namespace. Its interface eth0 is cabled to an outer interface that has the machine's name."""

    def __init__(self, name: str, address: str) -> None:
        self.address = address
        keeper = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        assert keeper.stdout
        keeper.stdout.readline()
        self.pid = keeper.pid
        self.prefix = ["nsenter", "--net", f"--target={self.pid}"]
        run(f"ip link add {name} up type veth peer name eth0 netns {self.pid}")
        self.run("ethtool -K eth0 tx off", f"ip address add {address}/24 dev eth0")
        self.run("ip link set eth0 up", "ip link set lo up")

    def run(self, *commands: str) -> None:
        run("\n".join(" ".join([*self.prefix, command]) for command in commands))

    def open_socket(self, kind: int) -> socket.socket:
        return socket_in(self.pid, lambda: socket.socket(socket.AF_INET, kind))


class Servers:
    """The machines of the replicas, on one bridge."""

    def __init__(self) -> None:
        run("ip link add control address 02:00:00:00:00:fe up type bridge; ip address add 192.0.2.254/24 dev control")
        self.machines = {name: Machine(name, address) for name, address in ADDRESSES.items()}
        for name, machine in self.machines.items():
            run(f"ip link set {name} master control")
            machine.run("nft add table faults", "nft 'add chain faults input { type filter hook input priority 0; }'")

    def drop(self, at: str, match: str) -> None:
        """Silently drops the packets that arrive at a machine and meet a condition of nftables."""
        self.machines[at].run(f"nft add rule faults input iif eth0 {match} drop")

    def cut(self, one: str, *others: str) -> None:
        for other in others:
            self.drop(one, f"ip saddr {ADDRESSES[other]}")
            self.drop(other, f"ip saddr {ADDRESSES[one]}")

    def heal(self) -> None:
        for machine in self.machines.values():
            machine.run("nft flush chain faults input")


class Store:
    """The three processes of a replicated store. Its data is in the working directory."""

    name: str

    def __init__(self, servers: Servers, logs: Path) -> None:
        self.servers, self.logs = servers, logs
        self.headers = {"Content-Type": "application/json"}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def command(self, replica: str) -> list[str]:
        raise NotImplementedError

    def write(self, at: str) -> bool:
        """Returns whether a replica acknowledges a write within a second."""
        raise NotImplementedError

    def leader(self) -> str:
        """Returns the leader that commits these writes."""
        raise NotImplementedError

    def restore(self) -> None:
        """Ends all faults of the servers, and waits until each replica accepts writes."""
        self.servers.heal()
        for name, machine in self.servers.machines.items():
            if name in self.processes:
                self.send_signal(signal.SIGCONT, name)
                continue
            with open(self.logs / f"{self.name}-{name}.log", "ab") as log:
                command = machine.prefix + self.command(name)
                self.processes[name] = subprocess.Popen(command, stdout=log, stderr=log, start_new_session=True)
        require(f"{self.name}, whose logs are in {self.logs}", lambda: all(map(self.write, ADDRESSES)))

    def send_signal(self, number: int, *replicas: str) -> None:
        for name in replicas:
            os.killpg(self.processes[name].pid, number)
            if number == signal.SIGKILL:
                self.processes.pop(name).wait()

    def call(self, at: str, method: str, path: str, body: object = None, timeout: float = 10) -> Any:
        """Returns the JSON of a response, or None if the request has failed."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", API_PORT)) as connection:
            connection.sock = self.servers.machines[at].open_socket(socket.SOCK_STREAM)
            connection.sock.settimeout(timeout)
            try:
                connection.sock.connect(("127.0.0.1", API_PORT))
                connection.request(method, path, None if body is None else json.dumps(body), self.headers)
                response = connection.getresponse()
                return json.load(response) if response.status < 300 else None
            except (OSError, http.client.HTTPException):
                return None


class Vantage(Store):
    """Replicas that are set up as in docs/operations/deploy.md."""

    name = "Vantage"

    def __init__(self, servers: Servers, logs: Path) -> None:
        super().__init__(servers, logs)
        run(f"'{LAUNCHER}' cluster init --data DATA {' '.join(map('='.join, ADDRESSES.items()))}")
        for name in ADDRESSES:
            run(f"sed -i s/DATA/data-{name}/ {name}.conf")
        self.headers["Authorization"] = "Bearer " + Path("admin.token").read_text(encoding="utf-8").strip()

    def command(self, replica: str) -> list[str]:
        return [str(LAUNCHER), "replica", "run", "--config", f"{replica}.conf"]

    def write(self, at: str) -> bool:
        return self.call(at, "PUT", "/api/v1/configuration/probe", {"value": "x"}, timeout=1) is not None

    def leader(self) -> str:
        return str(next(each["leader"] for each in self.items("partitions") if each["id"] == "system"))

    def items(self, kind: str, at: str = "r1") -> list[Any]:
        return list((self.call(at, "GET", f"/api/v1/{kind}") or {}).get(kind, []))

    def put(self, path: str, body: object) -> None:
        if self.call("r1", "PUT", f"/api/v1/{path}", body, timeout=60) is None:
            raise SiteError(f"PUT {path} has failed without a fault")


class Etcd(Store):
    """Members of etcd with its default timeouts, on the ports of Vantage."""

    name = "etcd"

    def command(self, replica: str) -> list[str]:
        peers = {name: f"http://{address}:{PEER_PORT}" for name, address in ADDRESSES.items()}
        return [
            *("etcd", f"--name={replica}", "--pre-vote", f"--initial-cluster={','.join(map('='.join, peers.items()))}"),
            *(f"--{kind}-peer-urls={peers[replica]}" for kind in ("listen", "initial-advertise")),
            *(f"--{kind}-client-urls=http://127.0.0.1:{API_PORT}" for kind in ("listen", "advertise")),
        ]

    def write(self, at: str) -> bool:
        return self.call(at, "POST", "/v3/kv/put", {"key": base64.b64encode(b"probe").decode()}, timeout=1) is not None

    def leader(self) -> str:
        statuses = {name: self.call(name, "POST", "/v3/maintenance/status", {}) for name in ADDRESSES}
        return next(name for name, status in statuses.items() if status["leader"] == status["header"]["member_id"])


PARTITIONS: dict[str, Callable[[Servers, str, str, str], None]] = {
    "{0} is isolated": lambda servers, one, two, three: servers.cut(one, two, three),
    "{0} and {1} are cut apart": lambda servers, one, two, _: servers.cut(one, two),
    "{1} cannot connect to {0}": lambda servers, one, two, _: servers.drop(
        one, f"ip saddr {ADDRESSES[two]} tcp dport {PEER_PORT}"
    ),
    "nobody can connect to {0}": lambda servers, one, *_: servers.drop(one, f"tcp dport {PEER_PORT}"),
}
"""The kinds of network partitions. Each gets the three replicas, of which the last two remain a working majority."""
