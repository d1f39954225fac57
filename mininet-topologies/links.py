"""Provides links that accept Mininet's parameters (bw, delay, jitter, loss, max_queue_size, ...) on any kernel.

Mininet needs the kernel's netem for delay, jitter and loss. Where netem is missing, as in many containers and
cloud machines, VDE's wirefilter applies them in userspace. A parameter that cannot be applied gets a warning.
"""

from __future__ import annotations

import functools
import itertools
import os
import re
import shutil
import socket
import subprocess
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, ClassVar

from mininet.link import Intf, Link, TCIntf
from mininet.log import warn
from mininet.node import Node, Switch

NETEM_PARAMETERS = ("delay", "jitter", "loss")
TC_PARAMETERS = (*NETEM_PARAMETERS, "bw", "max_queue_size")
MILLISECONDS_OF_UNIT = {"s": 1000.0, "ms": 1.0, "us": 0.001, "": 0.001}
WIRE_START_SECONDS = 60
# All ports of the userspace datapath send through one socket, whose buffer holds about 90 packets. A longer queue at
# one port would make all other ports lose packets.
USERSPACE_QUEUE_PACKETS = 40
LIVENESS_FILTERS = (
    "ip u32 match ip protocol 17 0xff match ip dport 3784 0xffff",
    "0x88cc u32 match u32 0 0",
    "0x8942 u32 match u32 0 0",
)
"""Select the frames that show a link to be alive: BFD, LLDP and BDDP."""


@functools.cache
def has_netem() -> bool:
    """Returns whether this kernel can delay packets. The test runs once, in a network namespace of its own."""
    command = ["unshare", "-n", "tc", "qdisc", "add", "dev", "lo", "root", "netem", "delay", "1ms"]
    try:
        return subprocess.run(command, capture_output=True, timeout=60, check=False).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def has_wirefilter() -> bool:
    """Returns whether links can be delayed in userspace."""
    return bool(shutil.which("wirefilter") and shutil.which("vde_switch") and os.path.exists("/dev/net/tun"))


def milliseconds(time_text: object) -> float:
    """Reads a time as tc does, for example '5ms', '1s' or '250us'. A plain number is in microseconds."""
    match = re.fullmatch(r"(\d+\.?\d*|\.\d+)(?:([mu]?s)(?:ecs?)?)?", str(time_text).strip().lower())
    if not match:
        raise ValueError(f"{time_text!r} is not a time such as '5ms' or '1s'")
    return float(match[1]) * MILLISECONDS_OF_UNIT[match[2] or ""]


def wirefilter_options(direction: str, params: Mapping[str, Any]) -> list[str]:
    """Translates the parameters of one interface. The direction is LR for a link's first interface, otherwise RL."""
    options = []
    if params.get("delay"):
        # Like netem, wirefilter draws the jitter from a uniform distribution.
        delay, jitter = milliseconds(params["delay"]), milliseconds(params.get("jitter") or 0)
        options += ["-d", f"{direction}{delay:f}+{jitter:f}"]
    elif params.get("jitter"):
        raise ValueError("jitter needs a delay")
    if params.get("loss"):
        if not 0 <= float(params["loss"]) <= 100:
            raise ValueError(f"loss is a percentage from 0 to 100, not {params['loss']!r}")
        options += ["-l", f"{direction}{params['loss']}"]
    return options


class Wire:
    """Two tap interfaces with wirefilter between them. Its processes end when it is closed, or with this process."""

    _numbers = itertools.count(1)

    def __init__(self, options: list[str]) -> None:
        name = f"vw{os.getpid():x}-{next(self._numbers):x}"
        self.taps = (f"{name}a", f"{name}b")
        self._processes: list[subprocess.Popen[bytes]] = []
        # wirefilter opens only its second end as a tap, so the first one needs a hub.
        hub = Path("/run", name)
        self._start(["vde_switch", "--hub", "--tap", self.taps[0], "--sock", str(hub)], hub / "ctl")
        self._console = hub / "console"
        wirefilter = ["wirefilter", "-v", f"{hub}:tap://{self.taps[1]}", "-M", str(self._console), *options]
        self._start(wirefilter, Path("/sys/class/net", self.taps[1]))

    def change(self, direction: str, params: Mapping[str, Any]) -> None:
        """Replaces the delay, jitter and loss of one direction, as for `wirefilter_options`."""
        options = wirefilter_options(direction, params)
        values = dict(zip(options[::2], options[1::2]))
        with socket.socket(socket.AF_UNIX) as console:
            console.settimeout(WIRE_START_SECONDS)
            console.connect(str(self._console))
            for command, option in ("delay", "-d"), ("loss", "-l"):
                console.sendall(f"{command} {values.get(option, direction + '0')}\n".encode())
                answer = b""
                while b"1000 Success" not in answer:
                    answer += (part := console.recv(4096))
                    if not part:
                        raise OSError(f"wirefilter has refused the {command}: {answer!r}")

    def _start(self, command: list[str], ready: Path) -> None:
        """Starts a program that exits when its input is closed, in a new session that Ctrl-C does not reach."""
        quiet = subprocess.DEVNULL
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=quiet, stderr=quiet, start_new_session=True)
        self._processes.append(process)
        deadline = time.monotonic() + WIRE_START_SECONDS
        while not ready.exists():
            if process.poll() is not None or time.monotonic() > deadline:
                self.close()
                raise OSError(f"'{' '.join(command)}' did not start")
            time.sleep(0.002)

    def close(self) -> None:
        """Ends the processes, which removes the tap interfaces."""
        for process in reversed(self._processes):
            process.terminate()
            process.communicate()
        self._processes.clear()


class VantageIntf(TCIntf):
    """Mininet's TCIntf, which here also limits the bandwidth and the queue on a kernel without netem.

    On a switch, BFD and link probes get a queue of their own. Otherwise, a full link would drop them, and seem dead.
    """

    on_new_bandwidth: ClassVar[Callable[[], None] | None] = None
    """Tells the controller, while a network runs."""

    _has_liveness_queue = False

    def config(self, **params: Any) -> Any:
        """Applies the parameters. If none of them needs tc, this is as fast as for a plain interface."""
        if getattr(self.link, "wire", None) and any(params.get(key) is not None for key in NETEM_PARAMETERS):
            self.link.wire.change("LR" if self is self.link.intf1 else "RL", params)
            params = {key: value for key, value in params.items() if key not in NETEM_PARAMETERS}
        if all(params.get(key) is None for key in (*TC_PARAMETERS, "txo", "rxo")):
            return Intf.config(self, **params)
        # The userspace datapath does not fill in the checksums that an interface leaves to its hardware.
        ends = [getattr(self.link, name, None) for name in ("intf1", "intf2")]
        if any(is_userspace_switch(end.node) for end in ends if end):
            params.setdefault("txo", False)
        result = super().config(**params)
        if any(params.get(key) is not None for key in TC_PARAMETERS):  # Mininet has replaced all earlier ones.
            self.params["bw"] = params.get("bw")
            if VantageIntf.on_new_bandwidth:
                VantageIntf.on_new_bandwidth()
        return result

    def bwCmds(self, **params: Any) -> tuple[list[str], str]:
        """Returns the tc commands for the bandwidth. The option use_tbf allows no second queue."""
        commands, parent = super().bwCmds(**params)
        # HTB derives its quantum from the rate. Above 16 Mbit/s, it warns of that, and Mininet prints an error.
        commands = [command + " quantum 1514" if " htb rate " in command else command for command in commands]
        classes = [command for command in commands if "classid 5:1" in command]
        self._has_liveness_queue = bool(classes) and isinstance(self.node, Switch)
        if self._has_liveness_queue:
            commands.append(classes[0].replace("classid 5:1", "classid 5:2"))
            for number, selector in enumerate(LIVENESS_FILTERS, 1):
                commands.append(f"%s filter add dev %s parent 5: prio {number} protocol {selector} flowid 5:2")
        return commands, parent

    def delayCmds(self, parent: str, max_queue_size: int | None = None, **netem: Any) -> tuple[list[str], str]:
        """Returns the tc commands that follow those for the bandwidth."""
        if any(netem.values()) and has_netem():
            commands, parent = super().delayCmds(parent, max_queue_size=max_queue_size, **netem)
            if self._has_liveness_queue:  # The probes measure the delay, so they must get it too.
                same, _ = super().delayCmds(" parent 5:2 ", **netem)
                commands += [command.replace("handle 10:", "handle 20:") for command in same]
            return commands, parent
        if any(netem.values()):
            warn(f"*** {self}: this kernel has no netem, so only a link that starts with a delay can get another\n")
        if max_queue_size is None and is_userspace_switch(self.node):
            max_queue_size = USERSPACE_QUEUE_PACKETS
        queue = f"%s qdisc add dev %s {parent} handle 10: pfifo limit {max_queue_size}"
        return [] if max_queue_size is None else [queue], parent


def is_userspace_switch(node: Node) -> bool:
    """Returns whether a node is an Open vSwitch without the kernel module."""
    return getattr(node, "datapath", None) == "user"


class VantageLink(Link):
    """A link that applies the parameters of Mininet's TCLink. Without any, it is a plain veth pair."""

    def __init__(self, node1: Node, node2: Node, params1: Any = None, params2: Any = None, **params: Any) -> None:
        shared = {key: params.pop(key) for key in TC_PARAMETERS if key in params}
        ends = [{**(own or {}), **shared} for own in (params1, params2)]
        self.delay = ends[0].get("delay")
        self.wire: Wire | None = None
        if not has_netem():
            self._start_wire(f"{node1}-{node2}", ends)
            ends = [{key: value for key, value in end.items() if key not in NETEM_PARAMETERS} for end in ends]
        params = {"cls1": VantageIntf, "cls2": VantageIntf, **params}
        if self.wire:
            params["fast"] = True  # so that makeIntfPair receives the nodes
        super().__init__(node1, node2, params1=ends[0], params2=ends[1], **params)

    def _start_wire(self, name: str, ends: list[dict[str, Any]]) -> None:
        try:
            options = wirefilter_options("LR", ends[0]) + wirefilter_options("RL", ends[1])
            if options and not has_wirefilter():
                raise OSError("this kernel has no netem. As a substitute: apt-get install vde-switch vde-wirefilter")
            self.wire = Wire(options) if options else None
        except (ValueError, OSError) as error:
            warn(f"*** The link {name} gets no delay, jitter or loss: {error}\n")

    def makeIntfPair(
        self, name1: str, name2: str, mac1: Any = None, mac2: Any = None, *nodes: Node, **more: Any
    ) -> Any:
        """Gives the two ends of the wire to the nodes, in place of a veth pair."""
        if not self.wire:
            return super().makeIntfPair(name1, name2, mac1, mac2, *nodes, **more)
        for tap, name, mac, node in zip(self.wire.taps, (name1, name2), (mac1, mac2), nodes):
            address = ["address", mac] if mac else []
            subprocess.run(["ip", "link", "set", tap, "down"], check=True)
            subprocess.run(["ip", "link", "set", tap, "netns", str(node.pid), "name", name, *address], check=True)
        return None

    def delete(self) -> None:
        """Removes the link."""
        if self.wire:
            self.wire.close()
        super().delete()


class VantageUserLink(VantageLink):
    """A VantageLink without checksum offload, like Mininet's TCULink."""

    def __init__(self, node1: Node, node2: Node, **params: Any) -> None:
        super().__init__(node1, node2, **{**params, "txo": False, "rxo": False})
