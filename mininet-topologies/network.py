"""Provides switches that work with both the kernel datapath and the userspace datapath of Open vSwitch.

Everything is recorded in the ledger before it is created. All switches of a network start in one
ovs-vsctl transaction.
"""

from __future__ import annotations

import contextlib
import re
import subprocess
import time
from pathlib import Path
from typing import Any, Protocol

import mininet.net
from leftovers import LEDGER
from mininet.link import Intf
from mininet.log import warn
from mininet.node import Node, OVSSwitch, Switch
from openvswitch import RUN_KEY, OpenVSwitchError, controller_states, ensure_open_vswitch, vsctl

KERNEL_DATAPATH = Path("/sys/module/openvswitch")
VSCTL_DEADLINE_SECONDS = 60
ETHERNET_MTU, LINK_MTU = 1500, 1504
"""A link between switches needs room for the tag of a detour, beside that of a host."""
DEFAULT_PROTOCOLS = "OpenFlow10,OpenFlow13"
"""Controllers negotiate the newer version. The older one lets `ovs-ofctl dump-flows s1` work without options."""


class Endpoint(Protocol):
    """An address that a switch connects to, either a Mininet controller or one replica of a cluster."""

    name: str
    protocol: str
    port: int

    def IP(self) -> str: ...


def default_datapath() -> str:
    """Returns 'kernel' if the kernel module is loaded, else 'user'."""
    return "kernel" if KERNEL_DATAPATH.is_dir() else "user"


class VantageSwitch(OVSSwitch):
    """An Open vSwitch bridge that speaks OpenFlow 1.3 and connects to every replica of a cluster."""

    controller: Endpoint | None = None
    """The first controller to which a switch was told to connect."""

    _connected: dict[str, bool] = {}
    _connected_at = 0.0

    def __init__(self, name: str, bfd: int = 0, **params: Any) -> None:
        """With `bfd`, the switch checks its links to other such switches at that interval, in milliseconds."""
        if isinstance(bfd, bool) or not isinstance(bfd, int) or bfd < 0:
            raise OpenVSwitchError(f"bfd must be an interval in milliseconds, such as bfd=100, not {bfd!r}")
        self.bfd = bfd
        self.checkSetup()  # Starting Open vSwitch may load the kernel module.
        params.setdefault("protocols", DEFAULT_PROTOCOLS)
        params.setdefault("datapath", default_datapath())
        if params["datapath"] == "user" and not Path("/dev/net/tun").exists():
            raise OpenVSwitchError(
                "the userspace datapath of Open vSwitch needs /dev/net/tun. Run 'modprobe tun', or give this"
                " container access to that file"
            )
        params["protocols"] = str(params["protocols"]).replace("+", ",")
        LEDGER.bridge(name)
        super().__init__(name, **params)

    @classmethod
    def setup(cls) -> None:
        """Starts Open vSwitch. This replaces Mininet's check, which exits unless Open vSwitch answers within 1 s."""
        ensure_open_vswitch()
        cls.OVSVersion = re.findall(r"\d+\.\d+", vsctl("--version"))[0]

    def addIntf(self, intf: Intf, *args: Any, **kwargs: Any) -> None:
        """Adds a port and disables IPv6 on it, so that packets of the root namespace do not enter the network."""
        if intf.name != "lo":
            with contextlib.suppress(OSError):  # No IPv6, or a container that may not change it.
                Path(f"/proc/sys/net/ipv6/conf/{intf.name}/disable_ipv6").write_text("1")
        super().addIntf(intf, *args, **kwargs)

    def vsctl(self, *args: Any, **kwargs: Any) -> str | None:
        """Queues the command while the network starts. Later, it runs the command with a timeout."""
        if self.batch:
            return super().vsctl(*args, **kwargs)
        command = f"ovs-vsctl --timeout={VSCTL_DEADLINE_SECONDS} " + " ".join(str(a) for a in args)
        return self.vsctl_shell(command)

    def dpctl(self, *args: Any) -> str | None:
        """Runs ovs-ofctl for `dpctl` at Mininet's prompt, in an OpenFlow version that the switch speaks."""
        return self.cmd("ovs-ofctl -O", self.protocols, args[0], self, *args[1:])

    def bridgeOpts(self) -> str:
        """Marks the bridge as part of this run."""
        return f"{super().bridgeOpts()} external-ids:{RUN_KEY}={LEDGER.run_id}"

    def intfOpts(self, intf: Intf) -> str:
        """Adds BFD to the settings of a port."""
        return super().intfOpts(intf) + self._bfd_command(intf)

    def _bfd_command(self, intf: Intf) -> str:
        """Both ends need BFD, because a port that gets no answers counts as down."""
        if not (self.bfd and intf.link and getattr(_peer_of(intf).node, "bfd", 0)):
            return ""
        return f" -- set Interface {intf} bfd:enable=true bfd:min_tx={self.bfd} bfd:min_rx={self.bfd}"

    @staticmethod
    def vsctl_shell(command: str) -> str:
        """Runs an ovs-vsctl command line composed by Mininet (quoted for a shell)."""
        outcome = subprocess.run(
            command,
            shell=True,
            capture_output=True,
            text=True,
            timeout=VSCTL_DEADLINE_SECONDS + 5,
            check=False,
        )
        if outcome.returncode:
            raise OpenVSwitchError(f"ovs-vsctl: {outcome.stderr.strip()}")
        return outcome.stdout

    @classmethod
    def batchStartup(cls, switches: Any, run: Any = None) -> Any:
        """Starts all switches in as few transactions as the command line allows. Raises an error if one fails."""

        def checked(command: str, **_: Any) -> tuple[str, str, int]:
            if command.strip() == "ovs-vsctl":  # Switches added by hand have queued nothing.
                return "", "", 0
            limited = command.replace("ovs-vsctl", f"ovs-vsctl --timeout={VSCTL_DEADLINE_SECONDS}", 1)
            return cls.vsctl_shell(limited), "", 0

        started = super().batchStartup(switches, run=run or checked)
        for switch in switches:
            switch.commands = []
        return started

    def start(self, controllers: Any) -> None:
        """Connects the switch to every endpoint of every controller."""
        endpoints: list[Endpoint] = []
        for controller in controllers:
            expand = getattr(controller, "endpoints", None)
            endpoints += expand(self) if expand else [controller]
        super().start(endpoints)
        VantageSwitch.controller = endpoints[0] if endpoints else None
        for intf in self.intfList():
            self._fill_in_checksums(intf)
            self._raise_mtu(intf)

    def attach(self, intf: Intf | str) -> None:
        """Adds a port, perhaps given by its name, while the switch is running."""
        super().attach(intf)
        port = self.nameToIntf[str(intf)]
        self._fill_in_checksums(port)
        self._raise_mtu(port)
        if command := self._bfd_command(port):
            self.vsctl(command)

    def _raise_mtu(self, intf: Intf) -> None:
        """Gives a link between switches the LINK_MTU, unless the user has chosen another."""
        mtu = Path("/sys/class/net", intf.name, "mtu")
        is_link = intf.link and isinstance(_peer_of(intf).node, VantageSwitch)
        if is_link and mtu.exists() and int(mtu.read_text()) == ETHERNET_MTU:
            self.cmd("ip link set", intf, "mtu", LINK_MTU)

    def _fill_in_checksums(self, intf: Intf) -> None:
        """Makes the host compute checksums. A veth leaves them to hardware that is not there, and TCP would fail."""
        if self.datapath != "user" or not intf.link:
            return
        peer = _peer_of(intf)
        if not isinstance(peer.node, Switch):
            _, error, code = peer.node.pexec("ethtool", "-K", peer.name, "tx", "off")
            if code:
                warn(f"*** {peer.node.name} can ping, but TCP will not work: {error.strip()}\n")

    def connected(self) -> bool:
        """Returns whether a controller is connected, or there is none to wait for. The state is cached for 0.2 s."""
        cls = VantageSwitch
        if time.monotonic() - cls._connected_at > 0.2:
            states = controller_states()
            cls._connected = {name: not rows or any(c["connected"] for c in rows) for name, rows in states.items()}
            cls._connected_at = time.monotonic()
        return cls._connected.get(self.name, False) or self.failMode == "standalone"


def _peer_of(intf: Intf) -> Intf:
    return intf.link.intf1 if intf.link.intf2 is intf else intf.link.intf2


def _await_iperf(client: Node, server: str, port: int) -> bool:
    """Waits until iperf's server answers."""
    for _ in range(20):
        if "/sec" in client.cmd(f"timeout 5 iperf -p {port} -t 0.1 -c {server}"):
            return True
        time.sleep(0.1)
    return False


# Mininet's own function connects with telnet, which iperf 2.1 does not report, so Mininet's `iperf` would hang.
mininet.net.waitListening = _await_iperf


def duplicate_dpids(switches: Any) -> list[str]:
    """Describes each group of switches with the same datapath ID, which a controller cannot tell apart."""
    names: dict[int, list[str]] = {}
    for switch in switches:
        names.setdefault(int(switch.dpid, 16), []).append(switch.name)
    return [
        f"The switches {' and '.join(same)} have the same datapath ID, {dpid:016x}, so Vantage serves only one of them."
        " Mininet takes that ID from the first number in a switch's name. Rename a switch, or give it its own ID:"
        f" addSwitch('{same[-1]}', dpid='{max(names) + 1:x}')"
        for dpid, same in names.items()
        if len(same) > 1
    ]


def links_between(switches: Any) -> int:
    """Returns the number of links between these switches."""
    ends = [i.link for s in switches for i in s.intfList() if i.link]
    return sum(all(i.node in switches for i in (link.intf1, link.intf2)) for link in ends) // 2
