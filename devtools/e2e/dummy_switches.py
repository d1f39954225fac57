"""Runs a private Open vSwitch with the dummy datapath, whose ports record what they send."""

from __future__ import annotations

import contextlib
import io
import os
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from harness import DEADLINE_SECONDS, eventually
from scapy.utils import RawPcapReader

PORTS = (1, 2, 3, 4)
PCAP_HEADER_BYTES, RECORD_HEADER_BYTES = 24, 16
PROBE_TYPES = (b"\x88\xcc", b"\x89\x42")


class DummySwitches:
    """Runs the commands of Open vSwitch against the private daemons."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.environment = {**os.environ, **dict.fromkeys(("OVS_RUNDIR", "OVS_DBDIR", "OVS_LOGDIR"), str(directory))}
        self._protocols: dict[str, str] = {}
        self._reported: Counter[tuple[str, int]] = Counter()

    def run(self, *command: str, text: str = "") -> str:
        """Returns a command's output. Raises ValueError with its message if it fails."""
        done = subprocess.run(
            command, input=text, env=self.environment, capture_output=True, text=True, timeout=DEADLINE_SECONDS
        )
        if done.returncode:
            raise ValueError(done.stderr)
        return done.stdout

    def ofctl(self, command: str, bridge: str, *arguments: str, text: str = "") -> str:
        """Runs ovs-ofctl in the bridge's version of OpenFlow. Looking up names would triple its time."""
        return self.run(
            "ovs-ofctl", "--no-names", "-O", self._protocols[bridge], command, bridge, *arguments, text=text
        )

    def add(self, dpid: int, protocol: str, controlled: bool) -> str:
        """Adds a bridge with four ports, and returns its name. If it is `controlled`, it connects to this machine."""
        name = f"s{dpid}"
        self._protocols[name] = protocol
        command = f"ovs-vsctl add-br {name} -- set bridge {name} datapath_type=dummy fail_mode=secure"
        command += f" protocols={protocol} other_config:datapath-id={dpid:016x} other_config:disable-in-band=true"
        for port in PORTS:
            command += f" -- add-port {name} {name}-eth{port} -- set interface {name}-eth{port} type=dummy"
            command += f" ofport_request={port} options:tx_pcap={self.directory}/{name}-{port}.pcap"
        self.run(*command.split(), *(f"-- set-controller {name} tcp:127.0.0.1".split() if controlled else []))
        return name

    def sent(self, bridge: str) -> list[tuple[int, str]]:
        """Returns the ports and frames, in hexadecimal, that were sent since the last call. Probes are left out."""
        frames = []
        for port in PORTS:
            with open(f"{self.directory}/{bridge}-{port}.pcap", "rb") as file:
                header = file.read(PCAP_HEADER_BYTES)
                file.seek(self._reported[bridge, port], os.SEEK_CUR)
                recorded = [frame for frame, _ in RawPcapReader(io.BytesIO(header + file.read()))]
            frames += [(port, frame.hex()) for frame in recorded if frame[12:14] not in PROBE_TYPES]
            self._reported[bridge, port] += sum(RECORD_HEADER_BYTES + len(frame) for frame in recorded)
        return sorted(frames)


@contextlib.contextmanager
def dummy_switches() -> Iterator[DummySwitches]:
    """Starts the daemons, and ends them afterwards."""
    with contextlib.ExitStack() as closing:
        ovs = DummySwitches(Path(closing.enter_context(tempfile.TemporaryDirectory())))

        def start(*command: str) -> None:
            daemon = subprocess.Popen([*command, "--pidfile", "-vconsole:off"], env=ovs.environment)
            closing.callback(lambda: (daemon.kill(), daemon.wait()))

        ovs.run("ovsdb-tool", "create")
        start("ovsdb-server", f"--remote=punix:{ovs.directory}/db.sock")
        eventually((ovs.directory / "db.sock").exists, "ovsdb-server listens")
        ovs.run("ovs-vsctl", "--no-wait", "--retry", "init")
        # With its default limit of one VLAN tag, the datapath corrupts a frame that it changes after a second push.
        ovs.run("ovs-vsctl", "--no-wait", "set", "Open_vSwitch", ".", "other_config:vlan-limit=2")
        start("ovs-vswitchd", "--enable-dummy", "--disable-system", "--disable-system-route")
        yield ovs
