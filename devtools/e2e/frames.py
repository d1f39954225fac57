"""Sends numbered frames from the hosts of a Mininet network, and records where they appear."""

from __future__ import annotations

import itertools
import selectors
import socket
import struct
import threading
from collections import Counter, defaultdict
from typing import Any

from namespaces import socket_in

BROADCAST = ("ff:ff:ff:ff:ff:ff", "10.255.255.255")
MULTICAST = ("01:00:5e:01:02:03", "239.1.2.3")
KINDS = ("IPv4", "IPv6", "VLAN 7")
MARK = b"test frame "
ETH_P_ALL = 3
SO_RCVBUFFORCE = 33


def ipv6(address: str) -> bytes:
    """Returns the IPv6 address that stands for an IPv4 address in the tests."""
    return b"\xfd" + bytes(11) + socket.inet_aton(address)


def udp_frame(source: tuple[str, str], destination: tuple[str, str], port: int, payload: bytes, kind: str) -> bytes:
    """Returns a UDP datagram between two pairs of a MAC address and an IPv4 address. The kind is one of `KINDS`."""
    udp = struct.pack("!HHHH", 4000, port, 8 + len(payload), 0) + payload
    target = "33:33:00:01:02:03" if kind == "IPv6" and destination == MULTICAST else destination[0]
    macs = bytes.fromhex((target + source[0]).replace(":", ""))
    if kind == "IPv6":
        ip = struct.pack("!IHBB", 6 << 28, len(udp), socket.IPPROTO_UDP, 64) + ipv6(source[1]) + ipv6(destination[1])
        return macs + b"\x86\xdd" + ip + udp
    ip = struct.pack("!BBHIBBH", 0x45, 0, 20 + len(udp), 0, 64, socket.IPPROTO_UDP, 0)
    ip += socket.inet_aton(source[1]) + socket.inet_aton(destination[1])
    total = sum(struct.unpack("!10H", ip))
    ip = ip[:10] + struct.pack("!H", 0xFFFF - total % 0xFFFF) + ip[12:]
    return macs + (b"\x81\x00\x00\x07" if kind == "VLAN 7" else b"") + b"\x08\x00" + ip + udp


class Frames:
    """Listens at every host and at both ends of every link between switches. Close it before the network stops."""

    def __init__(self, net: Any) -> None:
        self._numbers = itertools.count()
        self._lock = threading.Lock()
        self._seen: dict[int, Counter[str]] = defaultdict(Counter)
        self._selector = selectors.DefaultSelector()
        self._sockets = {host.name: self._listen(host.defaultIntf(), host.name) for host in net.hosts}
        for link in net.links:
            if link.intf1.node in net.switches and link.intf2.node in net.switches:
                self._listen(link.intf1, f"{link.intf2.node}>{link.intf1.node}")
                self._listen(link.intf2, f"{link.intf1.node}>{link.intf2.node}")
        self._closed = False
        self._receiver = threading.Thread(target=self._receive, daemon=True)
        self._receiver.start()

    def send(
        self, host: Any, destination: tuple[str, str], port: int, source_mac: str | None = None, kind: str = "IPv4"
    ) -> int:
        """Sends a frame, and returns its number."""
        number = next(self._numbers)
        payload = MARK + struct.pack("!Q", number)
        self._sockets[host.name].send(
            udp_frame((source_mac or host.MAC(), host.IP()), destination, port, payload, kind)
        )
        return number

    def announce(self, host: Any) -> None:
        """Sends a gratuitous ARP request, from which a controller learns the IP address of a host."""
        mac, ip = bytes.fromhex(host.MAC().replace(":", "")), socket.inet_aton(host.IP())
        arp = struct.pack("!HHBBH6s4s6s4s", 1, 0x0800, 6, 4, 1, mac, ip, bytes(6), ip)
        self._sockets[host.name].send(b"\xff" * 6 + mac + b"\x08\x06" + arp)

    def hosts(self, number: int) -> Counter[str]:
        """Returns how often each host has received a frame."""
        with self._lock:
            return Counter({place: count for place, count in self._seen[number].items() if ">" not in place})

    def links(self, number: int) -> Counter[str]:
        """Returns how often a frame has crossed each link, for example 's1>s2'."""
        with self._lock:
            return Counter({place: count for place, count in self._seen[number].items() if ">" in place})

    def close(self) -> None:
        """Stops listening."""
        self._closed = True
        self._receiver.join()
        for key in list(self._selector.get_map().values()):
            key.fileobj.close()

    def _listen(self, intf: Any, place: str) -> socket.socket:
        def create() -> socket.socket:
            raw = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
            raw.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 24)
            raw.bind((intf.name, ETH_P_ALL))
            return raw

        raw = socket_in(intf.node.pid, create)
        self._selector.register(raw, selectors.EVENT_READ, place)
        return raw

    def _receive(self) -> None:
        while not self._closed:
            for key, _ in self._selector.select(0.1):
                try:
                    frame, origin = key.fileobj.recvfrom(2048)
                except OSError:  # The test has taken this link down.
                    continue
                start = 62 if frame[12:14] == b"\x86\xdd" else 42  # The kernel has removed any VLAN tag.
                if origin[2] != socket.PACKET_OUTGOING and frame[start:].startswith(MARK):
                    with self._lock:
                        self._seen[struct.unpack_from("!Q", frame, start + len(MARK))[0]][key.data] += 1
