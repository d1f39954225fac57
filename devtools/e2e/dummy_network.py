"""Builds a ring of bridges on the dummy datapath, whose hosts are played by the test. It needs no namespaces."""

from __future__ import annotations

import ipaddress
import json
import socket
import struct
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

from dummy_switches import PCAP_HEADER_BYTES, RECORD_HEADER_BYTES, DummySwitches

HOST_PORTS = (1, 2, 3)
ANALYSER_PORT, NEXT_PORT, PREVIOUS_PORT = 4, 5, 6
BROADCAST = "ff:ff:ff:ff:ff:ff"
IPV4, ARP, VLAN, UDP = 0x0800, 0x0806, 0x8100, 17


@dataclass(frozen=True)
class Host:
    number: int
    switch: int
    port: int

    @property
    def mac(self) -> str:
        return f"02:00:00:00:00:{self.number:02x}"

    @property
    def ip(self) -> str:
        return f"10.0.0.{self.number}"

    def answer(self, frame: bytes) -> bytes | None:
        """Returns the reply if the frame is an ARP request for this host. Vantage forgets a host that is silent."""
        if frame[12:14] + frame[20:22] + frame[38:42] != struct.pack("!HH", ARP, 1) + socket.inet_aton(self.ip):
            return None
        own = _mac(self.mac) + socket.inet_aton(self.ip)
        return frame[6:12] + _mac(self.mac) + frame[12:20] + struct.pack("!H", 2) + own + frame[22:32]

    def announcement(self) -> bytes:
        own = _mac(self.mac) + socket.inet_aton(self.ip)
        arp = struct.pack("!HHBBH", 1, IPV4, 6, 4, 1) + own + bytes(6) + socket.inet_aton(self.ip)
        return _mac(BROADCAST) + _mac(self.mac) + struct.pack("!H", ARP) + arp


@dataclass(frozen=True)
class Datagram:
    """A UDP datagram. Its payload is a serial number, by which it is recognised after any rewriting."""

    serial: int
    eth_src: str
    eth_dst: str
    src: str
    dst: str
    sport: int
    dport: int
    is_tagged: bool = False

    def frame(self) -> bytes:
        udp = struct.pack("!HHHHQ", self.sport, self.dport, 16, 0, self.serial)
        addresses = socket.inet_aton(self.src) + socket.inet_aton(self.dst)
        header = struct.pack("!BBHHHBBH", 0x45, 0, 20 + len(udp), 0, 0, 64, UDP, 0) + addresses
        checksum = struct.pack("!H", 0xFFFF - (sum(struct.unpack("!10H", header)) % 0xFFFF or 0xFFFF))
        ethernet = _mac(self.eth_dst) + _mac(self.eth_src) + struct.pack("!H", IPV4)
        return ethernet + header[:10] + checksum + addresses + udp

    @staticmethod
    def parse(frame: bytes) -> Datagram | None:
        ip = 18 if struct.unpack_from("!H", frame, 12) == (VLAN,) else 14
        if struct.unpack_from("!H", frame, ip - 2) != (IPV4,) or frame[ip + 9] != UDP:
            return None
        sport, dport, _, _, serial = struct.unpack_from("!HHHHQ", frame, ip + 20)
        src, dst = (str(ipaddress.ip_address(frame[at : at + 4])) for at in (ip + 12, ip + 16))
        return Datagram(serial, frame[6:12].hex(":"), frame[:6].hex(":"), src, dst, sport, dport, ip > 14)

    def is_for(self, host: Host) -> bool:
        return (self.eth_dst, self.dst, self.is_tagged) == (host.mac, host.ip, False)


def _mac(text: str) -> bytes:
    return bytes.fromhex(text.replace(":", ""))


class DummyNetwork(ExitStack):
    """Three or more switches form a ring, and two form a line. Each has three hosts and a port for an analyser."""

    def __init__(self, ovs: DummySwitches, size: int) -> None:
        super().__init__()
        self._ovs = ovs
        self._lock = threading.RLock()
        self.switches = range(1, size + 1)
        self.hosts = [Host(3 * (dpid - 1) + port, dpid, port) for dpid in self.switches for port in HOST_PORTS]
        self.links = [(dpid, dpid % size + 1) for dpid in self.switches if size > 2 or dpid < size]
        """Each link leads from the `NEXT_PORT` of one switch to the `PREVIOUS_PORT` of the other."""
        self._control = self.enter_context(socket.socket(socket.AF_UNIX))
        for dpid in self.switches:
            self.callback(ovs.run, "ovs-vsctl", "del-br", ovs.add(dpid, "OpenFlow13", controlled=True))
        self._control.connect(str(next(ovs.directory.glob("ovs-vswitchd.*.ctl"))))
        for one, other in self.links:
            cable = ovs.directory / f"cable{one}"
            for dpid, port, end in ((one, NEXT_PORT, "pstream=punix"), (other, PREVIOUS_PORT, "stream=unix")):
                name = f"s{dpid}-eth{port}"
                settings = ("type=dummy", f"ofport_request={port}", f"options:{end}:{cable}")
                ovs.run("ovs-vsctl", "add-port", f"s{dpid}", name, "--", "set", "interface", name, *settings)
        self._captures = {}
        for host in self.hosts:
            self._captures[host] = self.enter_context((ovs.directory / f"s{host.switch}-{host.port}.pcap").open("rb"))
            self._captures[host].seek(0, 2)
        self._unread = dict.fromkeys(self.hosts, b"")
        assert all(capture.tell() >= PCAP_HEADER_BYTES for capture in self._captures.values())
        self._arrivals: list[tuple[Host, Datagram]] = []
        ended = threading.Event()
        listener = self.enter_context(ThreadPoolExecutor(1)).submit(self._listen, ended)
        self.callback(listener.result)
        self.callback(ended.set)

    def _listen(self, ended: threading.Event) -> None:
        while not ended.wait(0.05):
            self.received()

    def appctl(self, command: str, *arguments: str) -> Any:
        """Does what ovs-appctl does, without the time to start it."""
        with self._lock:
            self._control.sendall(json.dumps({"id": 0, "method": command, "params": arguments}).encode())
            received = b""
            while not received.endswith(b"}"):
                received += self._control.recv(65536)
        response = json.loads(received)
        assert not response["error"], response
        return response["result"]

    def send(self, host: Host, frame: bytes) -> None:
        self.appctl("netdev-dummy/receive", f"s{host.switch}-eth{host.port}", frame.hex())

    def cut(self, link: tuple[int, int]) -> None:
        """A dummy port that is down would still pass frames, so its cable goes too."""
        for dpid, port in zip(link, (NEXT_PORT, PREVIOUS_PORT), strict=True):
            self.appctl("netdev-dummy/set-admin-state", f"s{dpid}-eth{port}", "down")
        self._ovs.run("ovs-vsctl", "remove", "interface", f"s{link[1]}-eth{PREVIOUS_PORT}", "options", "stream")

    def received(self) -> list[tuple[Host, Datagram]]:
        """Returns all datagrams that have left the ports of the hosts, and lets the hosts answer ARP."""
        with self._lock:
            for host in self.hosts:
                for frame in self._new_frames(host):
                    if datagram := Datagram.parse(frame):
                        self._arrivals.append((host, datagram))
                    elif reply := host.answer(frame):
                        self.send(host, reply)
            return list(self._arrivals)

    def _new_frames(self, host: Host) -> list[bytes]:
        frames, data = [], self._unread[host] + self._captures[host].read()
        while len(data) >= RECORD_HEADER_BYTES:
            end = RECORD_HEADER_BYTES + struct.unpack_from("=I", data, 8)[0]
            if len(data) < end:
                break
            frames.append(data[RECORD_HEADER_BYTES:end])
            data = data[end:]
        self._unread[host] = data
        return frames
