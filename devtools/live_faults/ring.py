"""A ring of four Open vSwitch bridges with one host each, and streams of datagrams between the hosts."""

from __future__ import annotations

import bisect
import contextlib
import socket
import threading
import time
from collections import Counter

import openvswitch
from servers import ADDRESSES, LAUNCHER, Machine, require, run

SIZE = 4
GATEWAYS = ["10.0.0.254", "10.0.1.254"]
INTERVAL_SECONDS = 0.02
TRAVEL_SECONDS = 0.5
"""A datagram that has not arrived within this time counts as lost."""


class Ring:
    """Neighbouring hosts are in different subnets, so their traffic is routed."""

    def __init__(self) -> None:
        openvswitch.ensure_open_vswitch()
        run(f"'{LAUNCHER}' certificate switch ring; ovs-vsctl set-ssl $PWD/ring.key $PWD/ring.crt $PWD/ca.crt")
        self.hosts = [Machine(f"h{i + 1}", f"10.0.{i % 2}.{i + 1}") for i in range(SIZE)]
        for i, host in enumerate(self.hosts):
            host.run(f"ip route add default via {GATEWAYS[i % 2]}")
            run(f"ip link add east{i} up type veth peer name west{(i + 1) % SIZE}; ip link set west{(i + 1) % SIZE} up")
        controllers = " ".join(f"ssl:{address}:6653" for address in ADDRESSES.values())
        for i in range(SIZE):
            name = f"s{i + 1}"
            ports = " ".join(f"-- add-port {name} {port}" for port in (f"h{i + 1}", f"east{i}", f"west{i}"))
            options = f"datapath_type=netdev fail_mode=secure other-config:datapath-id={i + 1:016x}"
            run(
                f"ovs-vsctl add-br {name} -- set bridge {name} {options} {ports} -- set-controller {name} {controllers}"
            )

    def set_link(self, number: int, state: str) -> None:
        run(f"ip link set east{number} {state}")

    def restart_switches(self) -> None:
        run("ovs-appctl exit")
        require("the end of ovs-vswitchd", lambda: not openvswitch.is_up("ovs-vswitchd"))
        time.sleep(1)
        openvswitch.ensure_open_vswitch()


class Stream:
    """Numbered UDP datagrams from one host to another, until the process ends."""

    def __init__(self, sender: Machine, receiver: Machine, port: int) -> None:
        self._sent_at: list[float] = []
        self._copies: Counter[int] = Counter()
        self.last_arrival = 0.0
        self._out, self._in = (host.open_socket(socket.SOCK_DGRAM) for host in (sender, receiver))
        self._in.bind(("", port))
        threading.Thread(target=self._send, args=[(receiver.address, port)], daemon=True).start()
        threading.Thread(target=self._receive, daemon=True).start()

    def _send(self, target: tuple[str, int]) -> None:
        while True:
            self._sent_at.append(time.monotonic())
            with contextlib.suppress(OSError):
                self._out.sendto(b"%d" % (len(self._sent_at) - 1), socket.MSG_DONTWAIT, target)
            time.sleep(INTERVAL_SECONDS)

    def _receive(self) -> None:
        while True:
            self._copies[int(self._in.recv(32))] += 1
            self.last_arrival = time.monotonic()

    def copies_since(self, start: float) -> list[int]:
        """Returns how often each datagram has arrived, apart from those that may still be on their way."""
        first, end = (bisect.bisect(self._sent_at, at) for at in (start, time.monotonic() - TRAVEL_SECONDS))
        return [self._copies[number] for number in range(first, end)]

    def is_flowing(self) -> bool:
        return set(self.copies_since(time.monotonic() - 2)) == {1}

    def is_blocked(self) -> bool:
        return time.monotonic() - self.last_arrival > 1
