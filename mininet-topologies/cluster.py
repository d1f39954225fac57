"""Provides the controllers of a Mininet network: running replicas, or a cluster that starts with the network."""

from __future__ import annotations

import contextlib
import hmac
import http.client
import json
import os
import re
import secrets
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from leftovers import CLUSTER_STOP_DEADLINE_SECONDS, LEDGER
from mininet.log import info
from mininet.node import Controller, Switch

LAUNCHER = Path(__file__).resolve().parent.parent / "vantage"
OPENFLOW_PORT = 6653
API_PORT = 8181
MAX_REPLICAS = 9
START_DEADLINE_SECONDS = 600
"""This is long, because the first start builds the project."""
NETWORK_DEADLINE_SECONDS = 30
_NO_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))
"""Ignores `http_proxy`, because a proxy cannot reach the replicas of this machine."""
_DEGREES = ("latitude", "longitude")
_OWNER_MARK = {"by": "mininet"}
"""Marks the locations that this module has stored."""


class ClusterError(Exception):
    """The cluster cannot be started as requested. The message is one line."""


@dataclass(frozen=True)
class Replica:
    """One OpenFlow endpoint."""

    name: str
    ip: str
    port: int = OPENFLOW_PORT
    protocol: str = "tcp"

    def IP(self) -> str:
        """Returns the address, under the name that Mininet expects."""
        return self.ip


def replicas_at(text: str) -> list[Replica]:
    """Parses '127.0.0.1:6653,127.0.0.2:6653'. The port may be omitted."""
    replicas = []
    for i, part in enumerate(text.split(","), 1):
        ip, _, port = part.strip().partition(":")
        try:
            socket.inet_aton(ip)
            number = int(port or OPENFLOW_PORT)
        except (OSError, ValueError):
            number = 0
        if not 0 < number < 65536 or ip.count(".") != 3:
            raise ClusterError(f"--replicas-at: {part.strip()!r} is not ADDRESS:PORT")
        replicas.append(Replica(f"r{i}", ip, number))
    return replicas


class Replicas(Controller):
    """One Mininet controller that represents all replicas, which are already running.

    With `over_wan`, the switches connect through the emulated wide-area network (`vantage wan run`).
    """

    def __init__(self, name: str, replicas: list[Replica], over_wan: bool = False, **params: Any) -> None:
        self.over_wan = over_wan
        self.replicas = [Replica(f"{name}{r.name}", r.ip, r.port) for r in replicas]
        super().__init__(name, ip=replicas[0].ip, port=replicas[0].port, **params)

    def checkListening(self) -> None:
        """Does nothing, because switches retry until the replicas answer."""

    def endpoints(self, switch: Any) -> list[Replica]:
        """Returns the replicas with the addresses at which this switch reaches them."""
        if not self.over_wan:
            return self.replicas
        number = int(switch.dpid, 16)
        if not 1 <= number <= 0xFFFF:
            raise ClusterError(f"--controller vantage: at=...: the datapath id of {switch.name} is not below 65536")
        return [
            Replica(r.name, f"127.{100 + i}.{number >> 8}.{number & 255}", r.port)
            for i, r in enumerate(self.replicas, 1)
        ]

    def start(self) -> None:
        """Does nothing, because the replicas are already running."""

    def stop(self, *args: Any, **kwargs: Any) -> None:
        """Stops only Mininet's shell. The replicas keep running."""
        self.terminate()


class VantageCluster(Replicas):
    """`--controller vantage[,N][,at=SITES][,apps=a+b][,dir=D]`: starts N replicas with the network, and stops them.

    With `at` (sites joined by +, or auto), messages between replicas, and between switches and replicas, are
    delayed by the distances of the network. Without arguments, it uses Vantage if that is already running here.
    """

    network = "internet2"
    """The value of `--topo`, which is set before the start."""

    def __init__(
        self,
        name: str,
        replicas: int | None = None,
        *extra: Any,
        at: str = "",
        apps: str | None = None,
        dir: str = "",
        inNamespace: bool = False,
        **unknown: Any,
    ) -> None:
        if extra or unknown:
            words = [str(e) for e in extra] + [f"{k}={v}" for k, v in unknown.items()]
            raise ClusterError(
                f"--controller vantage: unknown argument {', '.join(words)}."
                " Known: N (number of replicas), at=auto or at=SITE+SITE+..., apps=a+b, dir=DIRECTORY"
            )
        running = _running_replicas() if replicas is None and apps is None and not (at or dir) else []
        self.uses_running_cluster = bool(running)
        replicas = 3 if replicas is None else replicas
        if isinstance(replicas, bool) or not isinstance(replicas, int) or not 1 <= replicas <= MAX_REPLICAS:
            raise ClusterError(f"--controller vantage: replicas must be from 1 to {MAX_REPLICAS}, got {replicas!r}")
        self.apps = None if apps is None else [a for a in str(apps).split("+") if a]
        """The apps to run. None stands for the default apps, and an empty list, as with `apps=`, for none."""
        if any(not re.fullmatch(r"[a-z][a-z0-9-]*", a) for a in self.apps or []):
            raise ClusterError(f"--controller vantage: apps={apps}: names of apps, joined by +")
        self.at = [p for p in str(at).split("+") if p]
        if self.at and self.at != ["auto"] and len(self.at) != replicas:
            raise ClusterError(f"--controller vantage: at={at} names {len(self.at)} sites for {replicas} replicas")
        self.wide_area: subprocess.Popen[str] | None = None
        self.launcher = os.environ.get("VANTAGE_LAUNCHER") or str(LAUNCHER)
        self.directory = os.path.abspath(os.path.expanduser(str(dir))) if dir else ""
        self.is_temporary = not dir
        addresses = [Replica(f"r{i}", f"127.0.0.{i}") for i in range(1, replicas + 1)]
        if not running:
            for replica in addresses:
                _require_free(replica)
        super().__init__(name, running or addresses, over_wan=bool(self.at), inNamespace=inNamespace)

    def start(self) -> None:
        """Starts the replicas and returns when all are ready. Raises ClusterError if that fails."""
        if self.uses_running_cluster:
            info(f"\n*** Using the Vantage that already runs on {self.ip}, with its apps and rules\n")
            return
        if not os.access(self.launcher, os.X_OK):
            raise ClusterError(f"the launcher {self.launcher} is missing or not executable")
        directory = tempfile.mkdtemp(prefix="vantage-mn-") if self.is_temporary else self.directory
        LEDGER.cluster(self.launcher, directory, self.is_temporary)
        command = [self.launcher, "cluster", "start", "--replicas", str(len(self.replicas)), "--dir", directory]
        command += ["--for", str(os.getpid())]
        if self.apps is not None:
            command += ["--apps", ",".join(self.apps)]
        if self.at:
            self.wide_area = self._start_wide_area()
            command += ["--over-wan"]
        # In a session of its own, so that Ctrl-C at Mininet's prompt does not reach the replicas.
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True)
        try:
            code = process.wait(START_DEADLINE_SECONDS)
        except BaseException as error:
            os.killpg(process.pid, signal.SIGTERM)
            if isinstance(error, subprocess.TimeoutExpired):
                raise ClusterError(f"{' '.join(command)}: not ready after {START_DEADLINE_SECONDS} s") from None
            raise
        if code:
            raise ClusterError(f"{' '.join(command)}: exit code {code}. Its logs are in ~/.vantage/logs")
        self.directory = directory

    def _start_wide_area(self) -> subprocess.Popen[str]:
        """Starts the emulated wide-area network and returns when it is ready. It ends with this run at the latest."""
        command = [self.launcher, "wan", "run", "--topology", self.network, "--replicas", str(len(self.replicas))]
        if self.at != ["auto"]:
            command += ["--at", ",".join(self.at)]
        process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, start_new_session=True
        )
        timer = threading.Timer(START_DEADLINE_SECONDS, process.kill)
        timer.daemon = True
        timer.start()
        assert process.stdout is not None
        try:
            for line in process.stdout:
                info(f"*** {line}")
                if line.startswith("ready"):
                    return process
        finally:
            timer.cancel()
        raise ClusterError(f"{' '.join(command)}: exit code {process.wait()}")

    def stop(self, *args: Any, **kwargs: Any) -> None:
        """Stops the replicas. If this is interrupted, the ledger's clean-up stops them."""
        if self.directory:
            command = [self.launcher, "cluster", "stop", "--dir", self.directory]
            stopped = subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                start_new_session=True,
                timeout=CLUSTER_STOP_DEADLINE_SECONDS,
                check=False,
            )
            if self.is_temporary and stopped.returncode == 0:
                # Without the directory, the clean-up does not spend another second on stopping the replicas.
                shutil.rmtree(self.directory, ignore_errors=True)
        if self.wide_area:
            self.wide_area.terminate()
            self.wide_area.wait(CLUSTER_STOP_DEADLINE_SECONDS)
            self.wide_area = None
        self.terminate()

    @classmethod
    def isAvailable(cls) -> bool:
        """Returns True. Mininet calls this if there is no --controller."""
        return True


def await_network(ip: str, switches: int = 0, links: int = 0) -> str | None:
    """Waits until the cluster knows this many switches and links, and the network has converged.

    Until then, pings may fail. After a timeout, it returns what is missing. It does not wait if the controller at this
    address is not Vantage.
    """
    deadline = time.monotonic() + NETWORK_DEADLINE_SECONDS
    while True:
        try:
            missing = _missing(ip, switches, links)
        except (ValueError, KeyError, TypeError, http.client.HTTPException):
            return None
        except OSError as error:
            if getattr(error, "code", 503) != 503 or _is_free(ip, API_PORT):
                return None
            missing = f"no answer from {ip}:{API_PORT}: {error}"
        if not missing or time.monotonic() > deadline:
            return missing
        time.sleep(0.1)


def _missing(ip: str, switches: int, links: int) -> str | None:
    connected = sum(switch["connected"] for switch in _list(ip, "switches"))
    directions = len(_list(ip, "links"))
    if connected < switches or directions < 2 * links:
        return f"{connected} of {switches} switches and {directions // 2} of {links} links known"
    return ", ".join(request(ip, "convergence")["pendingWork"]) or None


def store_locations(ip: str, switches: Any) -> None:
    """Stores the locations of the switches for the map in the web UI, and removes those of an earlier network.

    Locations that a user has stored are kept. Errors are ignored, because the network works without a map.
    """
    desired = {
        f"place.{int(switch.dpid, 16):016x}": json.dumps(
            {"name": switch.params.get("site", switch.name), **{k: switch.params[k] for k in _DEGREES}, **_OWNER_MARK}
        )
        for switch in switches
        if all(switch.params.get(k) is not None for k in _DEGREES)
    }
    _replace_configuration(ip, "place.", desired, own_suffix=json.dumps(_OWNER_MARK)[1:])


def store_bandwidths(ip: str, switches: Any) -> None:
    """Passes on the `bw` of the ports, which all report 10 Gbit/s, in place of those of an earlier network."""
    desired = {
        f"bandwidth-kbps.{int(switch.dpid, 16):016x}.{number}": str(round(1000 * float(interface.params["bw"])))
        for switch in switches
        for interface, number in switch.ports.items()
        if 0 < float(interface.params.get("bw") or 0) <= getattr(interface, "bwParamMax", 0)
    }
    _replace_configuration(ip, "bandwidth-kbps.", desired)


def _replace_configuration(ip: str, prefix: str, desired: dict[str, str], own_suffix: str = "") -> None:
    """Replaces the entries whose keys have a prefix, and whose values have a suffix. Errors are ignored."""

    def store(key: str) -> None:
        body = json.dumps({"value": desired[key]}).encode() if key in desired else None
        request(ip, f"configuration/{key}", "PUT" if body else "DELETE", body)

    with contextlib.suppress(OSError, ValueError, KeyError, TypeError, http.client.HTTPException):
        stored = {each["key"]: each["value"] for each in _list(ip, "configuration") if each["key"].startswith(prefix)}
        ours = {key for key, value in stored.items() if value.endswith(own_suffix)}
        changed = [key for key in ours | (desired.keys() - stored.keys()) if stored.get(key) != desired.get(key)]
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(store, changed))


def declare_hosts(ip: str, switches: Any) -> None:
    """Passes on the names of the hosts at these switches, in place of those of an earlier network.

    A host's further interfaces go by their own names. Errors are ignored, because the network works without names.
    """
    hosts = []
    for switch in switches:
        for near in filter(lambda interface: interface.link, switch.intfList()):
            far = near.link.intf2 if near is near.link.intf1 else near.link.intf1
            name = far.node.name if far is far.node.defaultIntf() else far.name
            if not isinstance(far.node, Switch) and far.MAC() and re.fullmatch(r"[A-Za-z][\w.-]{0,39}", name):
                address = {"address": far.IP()} if far.IP() not in (None, "0.0.0.0") else {}
                hosts.append(
                    {"name": name, "mac": far.MAC(), "port": f"0x{switch.dpid}/{switch.ports[near]}", **address}
                )
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError, http.client.HTTPException):
        request(ip, "names/hosts", "PUT", json.dumps(hosts).encode())


def _list(ip: str, kind: str) -> list[dict[str, Any]]:
    return request(ip, kind)[kind]


def request(ip: str, path: str, method: str = "GET", body: bytes | None = None, timeout: float = 5) -> Any:
    """Calls the REST API of a replica on this machine, and returns its JSON."""
    return json.loads(request_bytes(ip, path, method, body, "application/json", timeout))


def request_bytes(ip: str, path: str, method: str, body: bytes | None, content_type: str, timeout: float) -> bytes:
    """Calls the REST API of a replica on this machine, and returns the body of its response."""
    headers = {"Content-Type": content_type, "Authorization": f"Bearer {_token(ip, timeout)}"}
    url = f"http://{ip}:{API_PORT}/api/v1/{path}"
    with _NO_PROXY.open(urllib.request.Request(url, body, headers, method=method), timeout=timeout) as answer:
        return answer.read()


def _local(ip: str, challenge: str = "", timeout: float = 5) -> Any:
    with _NO_PROXY.open(f"http://{ip}:{API_PORT}/api/v1/local?challenge={challenge}", timeout=timeout) as answer:
        return json.load(answer)


def _token(ip: str, timeout: float) -> str:
    """Returns the local token, but only if the replica proves that it knows it, because any program could listen."""
    challenge = secrets.token_hex(16)
    local = _local(ip, challenge, timeout)
    message = f"{challenge} {socket.inet_aton(socket.gethostbyname(ip)).hex()} {API_PORT}".encode()
    for file in filter(os.path.isfile, local["tokenFiles"]):
        with contextlib.suppress(OSError), open(file, "rb") as content:
            token = content.read(1024).strip()
            if hmac.digest(token, message, "sha256").hex() == local["proof"]:
                return token.decode()
    return ""


def _is_free(ip: str, port: int) -> bool:
    try:
        socket.create_connection((ip, port), timeout=1).close()
    except OSError:
        return True
    return False


def _running_replicas() -> list[Replica]:
    """Returns the replicas on this machine: of the service, of `vantage run`, or of a cluster."""
    found: dict[int, Replica] = {}
    for i in range(1, MAX_REPLICAS + 1):
        replica = Replica(f"r{i}", f"127.0.0.{i}")
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError, http.client.HTTPException):
            if not _is_free(replica.ip, replica.port):
                found.setdefault(_local(replica.ip)["process"], replica)  # A replica may listen on all addresses.
    return list(found.values())


def _require_free(replica: Replica) -> None:
    if _is_free(replica.ip, replica.port):
        return
    raise ClusterError(
        f"something listens on {replica.ip}:{replica.port} already: if it is Vantage, use it with a plain"
        " '--controller vantage', or stop it: the service with 'sudo systemctl stop vantage', 'vantage run'"
        " with Ctrl-C, a cluster with 'vantage cluster stop'"
    )
