"""Sends ARP requests from hosts, and records who replies, who else receives them, and how long a reply takes."""

from __future__ import annotations

import select
import socket
import struct
import time
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from namespaces import socket_in

ETH_P_ARP = 0x0806
REQUEST, REPLY = 1, 2
BROADCAST = b"\xff" * 6


@dataclass(frozen=True)
class Station:
    """A host's network interface."""

    pid: int
    interface: str
    mac: str


def ask(stations: Mapping[str, Station], requester: str, sender: str, target_ip: str, timeout: float) -> dict[str, Any]:
    """Sends an ARP request with the source address `sender`, and listens on every host until the timeout."""
    sockets = {_listener(station): name for name, station in stations.items()}
    try:
        mine = next(raw for raw, name in sockets.items() if name == requester)
        began = time.monotonic()
        mine.send(_broadcast(stations[requester], sender, target_ip))
        macs: list[str] = []
        heard: set[str] = set()
        took = None
        while (left := began + timeout - time.monotonic()) > 0:
            for raw in select.select(list(sockets), [], [], left)[0]:
                kind, mac, source, target = read(raw.recv(2048))
                if kind == REPLY and raw is mine and source == target_ip:
                    took = took or round((time.monotonic() - began) * 1000, 3)
                    macs.append(mac)
                elif kind == REQUEST and raw is not mine and (source, target) == (sender, target_ip):
                    heard.add(sockets[raw])
        return {"macs": macs, "heardBy": sorted(heard), "ms": took}
    finally:
        for raw in sockets:
            raw.close()


class Stopwatch:
    """Measures how long hosts wait for ARP replies. It keeps its sockets, because closing one takes milliseconds."""

    def __init__(self) -> None:
        self._sockets: dict[Station, socket.socket] = {}

    def time(self, askers: Mapping[str, Station], target_ip: str, timeout: float) -> list[float | None]:
        """Sends one request from each host, given by its address. Returns the times in ms, or None for no reply."""
        sockets = [self._empty_socket(station) for station in askers.values()]
        sent = {}
        for raw, (address, station) in zip(sockets, askers.items()):
            sent[raw] = time.monotonic()
            raw.send(_broadcast(station, address, target_ip))
        took: dict[socket.socket, float] = {}
        end = time.monotonic() + timeout
        while len(took) < len(sockets) and (left := end - time.monotonic()) > 0:
            for raw in select.select(sockets, [], [], left)[0]:
                kind, _, source, _ = read(raw.recv(2048))
                if (kind, source) == (REPLY, target_ip):
                    took.setdefault(raw, round((time.monotonic() - sent[raw]) * 1000, 3))
        return [took.get(raw) for raw in sockets]

    def close(self) -> None:
        """Closes the sockets."""
        for raw in self._sockets.values():
            raw.close()

    def _empty_socket(self, station: Station) -> socket.socket:
        """Discards earlier frames, so that a late reply does not count for the next request."""
        if station not in self._sockets:
            self._sockets[station] = _listener(station)
        raw = self._sockets[station]
        while select.select([raw], [], [], 0)[0]:
            raw.recv(2048)
        return raw


def _broadcast(station: Station, sender: str, target_ip: str) -> bytes:
    own = bytes.fromhex(station.mac.replace(":", ""))
    return BROADCAST + own + struct.pack("!H", ETH_P_ARP) + request(own, sender, target_ip)


def request(mac: bytes, sender: str, target_ip: str) -> bytes:
    """Returns an ARP request (RFC 826) without its Ethernet header."""
    head = struct.pack("!HHBBH", 1, 0x0800, 6, 4, REQUEST)
    return head + mac + socket.inet_aton(sender) + bytes(6) + socket.inet_aton(target_ip)


def read(frame: bytes) -> tuple[int, str, str, str]:
    """Returns the operation (0 if it is not ARP), the sender's MAC address, and the sender's and target's IP."""
    if len(frame) < 42 or frame[12:14] != b"\x08\x06":
        return 0, "", "", ""
    kind = struct.unpack_from("!H", frame, 20)[0]
    return kind, frame[22:28].hex(":"), socket.inet_ntoa(frame[28:32]), socket.inet_ntoa(frame[38:42])


def _listener(station: Station) -> socket.socket:
    def create() -> socket.socket:
        raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ARP))
        raw.bind((station.interface, ETH_P_ARP))
        return raw

    return socket_in(station.pid, create)
