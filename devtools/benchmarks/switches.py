"""Plays thousands of OpenFlow 1.3 switches in one process, for any controller. It uses only the standard library.

The switches form a ring, in which port 1 is cabled to port 2 of the next switch. All connect at once, each to every
controller, and connect again a second after a loss. They keep roles and rules, answer echoes, barriers and statistics,
and pass link probes to their neighbours. Their hosts answer ARP requests. They forward no other packets, and
they refuse bundles.

Each line of standard input is a command, which gets one line of JSON with the counters on standard output:

    status                  does nothing else
    hosts FIRST COUNT       each host sends a gratuitous ARP, spread over the switches
    link DPID up|down       changes the cable at port 1 of a switch

Example: python3 switches.py 200 127.0.0.1 127.0.0.2 127.0.0.3
"""

from __future__ import annotations

import collections
import json
import resource
import select
import socket
import struct
import sys
import time
from struct import pack, unpack_from

# Message types (OpenFlow 1.3, section 7.1). A reply has the type after that of its request.
HELLO, ERROR, ECHO, EXPERIMENTER, FEATURES, GET_CONFIG, PACKET_IN, FLOW_REMOVED, PORT_STATUS = (
    0,
    1,
    2,
    4,
    5,
    7,
    10,
    11,
    12,
)
PACKET_OUT, FLOW_MOD, GROUP_MOD, MULTIPART, BARRIER, ROLE, METER_MOD = 13, 14, 15, 18, 20, 24, 29
EQUAL, MASTER, SLAVE = 1, 2, 3
ADD, MODIFY_STRICT, DELETE, DELETE_STRICT = 0, 2, 3, 4
DESCRIPTION, FLOWS, PORT_COUNTERS, PORT_LIST = 0, 1, 4, 13
IS_SLAVE, BAD_EXPERIMENTER, BAD_MULTIPART, STALE_ROLE = (1, 10), (1, 3), (1, 2), (11, 0)
PROBE_TYPES = (b"\x88\xcc", b"\x89\x42")
ARP, ARP_REQUEST, ARP_REPLY, HOST_PREFIX = b"\x08\x06", 1, 2, b"\x06\x00"
PORTS, HOST_PORT, TABLES, ALL_TABLES = (1, 2, 3, 4), 3, 254, 255
HEADER = struct.Struct("!BBHI")
RULE = struct.Struct("!QQBBHHHIIIH4xH")
LISTED_RULE = struct.Struct("!HBxIIHHHH4xQQQ")


def match_fields(match: bytes) -> set[bytes]:
    """Returns the fields of an OXM match, each with its header and value."""
    at, end, fields = 4, unpack_from("!H", match, 2)[0], set()
    while at < end:
        fields.add(match[at : at + 4 + match[at + 3]])
        at += 4 + match[at + 3]
    return fields


def host_address(number: int) -> bytes:
    return pack("!I", (10 << 24) + number)


def arp(host: int, operation: int, target: bytes) -> bytes:
    """Returns an ARP frame of a host. The target is a MAC address, followed by an IP address."""
    mac = HOST_PREFIX + pack("!I", host)
    return target[:6] + mac + ARP + pack("!HHBBH", 1, 0x800, 6, 4, operation) + mac + host_address(host) + target


class Switch:
    """The state that all connections of a switch share."""

    def __init__(self, dpid: int) -> None:
        self.dpid = dpid
        self.rules: dict[tuple[int, int, bytes], tuple[int, bytes]] = {}
        """The cookie and the statistics entry of each rule, by table, priority and match."""
        self.neighbours: dict[int, tuple[Switch, int]] = {}
        self.down: set[int] = set()
        self.generation: int | None = None
        self.connections: list[Connection] = []

    def describe(self, port: int) -> bytes:
        mac, name = pack("!BIB", 2, self.dpid, port), b"s%d-eth%d" % (self.dpid, port)
        return pack("!I4x6s2x16s8I", port, mac, name, 0, 1 if port in self.down else 4, 0x840, 0, 0, 0, 10**7, 0)

    def set_port(self, port: int, up: bool) -> None:
        (self.down.discard if up else self.down.add)(port)
        for connection in self.connections:
            if connection.introduced:
                connection.send(PORT_STATUS, 0, pack("!B7x", 2) + self.describe(port))

    def receive(self, port: int, frame: bytes) -> None:
        """Sends a frame that has arrived at a port to all controllers except the slaves."""
        message = pack("!IHBBQHHII6x", 0xFFFFFFFF, len(frame), 0, 0, 0, 1, 12, 0x80000004, port) + frame
        for connection in self.connections:
            if connection.introduced and connection.role != SLAVE:
                connection.send(PACKET_IN, 0, message)

    def select(self, table: int, cookie: int, mask: int, match: bytes) -> list[tuple[int, int, bytes]]:
        wanted = match_fields(match)
        return [
            key
            for key, (own, _) in self.rules.items()
            if table in (ALL_TABLES, key[0]) and own & mask == cookie & mask
            if not wanted or wanted <= match_fields(key[2])
        ]

    def flow_mod(self, body: bytes) -> None:
        cookie, mask, table, command, idle, hard, priority, _, _, _, flags, length = RULE.unpack_from(body)
        key = (table, priority, body[40 : 40 + (length + 7 & ~7)])
        if command == ADD or (command == MODIFY_STRICT and key in self.rules):
            listed = LISTED_RULE.pack(len(body) + 8, table, 1, 0, priority, idle, hard, flags, cookie, 0, 0)
            self.rules[key] = cookie, listed + body[40:]
        elif command == DELETE_STRICT:
            self.rules.pop(key, None)
        elif command == DELETE:
            for each in self.select(table, cookie, mask, key[2]):
                del self.rules[each]

    def packet_out(self, body: bytes) -> None:
        end = 16 + unpack_from("!H", body, 8)[0]
        frame, at = body[end:], 16
        if frame[12:14] == ARP and frame[:2] == HOST_PREFIX:
            self.receive(HOST_PORT, arp(int.from_bytes(frame[2:6], "big"), ARP_REPLY, frame[22:32]))
        while at < end and frame[12:14] in PROBE_TYPES:
            action, length, port = unpack_from("!HHI", body, at)
            at += length or end
            if action == 0 and port in self.neighbours and port not in self.down:
                neighbour, its_port = self.neighbours[port]
                neighbour.receive(its_port, frame)

    def statistics(self, body: bytes) -> list[bytes] | None:
        """Returns the entries of a multipart reply, or None for an unknown type."""
        kind = unpack_from("!H", body)[0]
        if kind == FLOWS:
            return [self.rules[key][1] for key in self.select(*unpack_from("!B15xQQ", body, 8), body[40:])]
        if kind == PORT_COUNTERS:
            return [pack("!I4x96xII", port, 1, 0) for port in PORTS]
        if kind == PORT_LIST:
            return [self.describe(port) for port in PORTS]
        if kind == DESCRIPTION:
            return [pack("!256s256s256s32s256s", b"Vantage", b"switches.py", b"1", b"1", b"none")]
        return None


class Connection:
    """The connection of a switch to one controller."""

    def __init__(self, network: Network, switch: Switch, address: tuple[str, int]) -> None:
        self.network, self.switch, self.address = network, switch, address
        self.socket: socket.socket | None = None
        self.inbox, self.outbox, self.awaits_room = b"", bytearray(), True
        self.introduced, self.role = False, EQUAL
        switch.connections.append(self)

    def connect(self) -> None:
        self.socket = socket.socket()
        self.socket.setblocking(False)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.connect_ex(self.address)
        self.network.by_descriptor[self.socket.fileno()] = self
        self.network.poller.register(self.socket, select.EPOLLIN | select.EPOLLOUT)
        self.inbox, self.awaits_room = b"", True
        self.outbox = bytearray(HEADER.pack(4, HELLO, 16, 0) + pack("!HHI", 1, 8, 1 << 4))

    def close(self) -> None:
        del self.network.by_descriptor[self.socket.fileno()]
        self.socket.close()
        self.network.lost_connections += self.introduced
        self.socket, self.introduced, self.role = None, False, EQUAL
        self.network.retries.append((time.monotonic() + 1, self))

    def send(self, kind: int, xid: int, body: bytes = b"") -> None:
        self.outbox += HEADER.pack(4, kind, 8 + len(body), xid) + body
        self.network.unflushed.add(self)

    def flush(self) -> None:
        try:
            del self.outbox[: self.socket.send(self.outbox)]
        except BlockingIOError:
            pass
        except OSError:
            return self.close()
        if self.awaits_room != bool(self.outbox):
            self.awaits_room = not self.awaits_room
            self.network.poller.modify(self.socket, select.EPOLLIN | select.EPOLLOUT * self.awaits_room)

    def read(self) -> None:
        try:
            data = self.socket.recv(1 << 16)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if not data:
            return self.close()
        data, at = self.inbox + data, 0
        while len(data) - at >= HEADER.size:
            _, kind, length, xid = HEADER.unpack_from(data, at)
            if length < HEADER.size:
                return self.close()
            if len(data) - at < length:
                break
            self.network.received[kind] += 1
            self.answer(kind, xid, data[at + HEADER.size : at + length])
            at += length
        self.inbox = data[at:]

    def refuse(self, error: tuple[int, int], kind: int, xid: int, body: bytes) -> None:
        self.send(ERROR, xid, pack("!HH", *error) + HEADER.pack(4, kind, 8 + len(body), xid) + body[:56])

    def answer(self, kind: int, xid: int, body: bytes) -> None:
        if kind in (PACKET_OUT, FLOW_MOD, GROUP_MOD, METER_MOD) and self.role == SLAVE:
            self.refuse(IS_SLAVE, kind, xid, body)
        elif kind == PACKET_OUT:
            self.switch.packet_out(body)
        elif kind == FLOW_MOD:
            self.switch.flow_mod(body)
        elif kind in (ECHO, BARRIER):
            self.send(kind + 1, xid, body)
        elif kind == MULTIPART:
            self.answer_multipart(xid, body)
        elif kind == FEATURES:
            self.introduced = True
            self.send(kind + 1, xid, pack("!QIBBxxII", self.switch.dpid, 0, TABLES, 0, 0x4F, 0))
        elif kind == GET_CONFIG:
            self.send(kind + 1, xid, pack("!HH", 0, 0xFFFF))
        elif kind == ROLE:
            self.change_role(xid, body)
        elif kind == EXPERIMENTER:
            self.refuse(BAD_EXPERIMENTER, kind, xid, body)

    def change_role(self, xid: int, body: bytes) -> None:
        (role, generation), switch = unpack_from("!I4xQ", body), self.switch
        if role in (MASTER, SLAVE):
            if switch.generation is not None and (generation - switch.generation) % 2**64 >= 2**63:
                return self.refuse(STALE_ROLE, ROLE, xid, body)
            switch.generation = generation
        for other in switch.connections:
            if role == other.role == MASTER:
                other.role = SLAVE
        self.role = role or self.role
        self.send(
            ROLE + 1, xid, pack("!I4xQ", self.role, 2**64 - 1 if switch.generation is None else switch.generation)
        )

    def answer_multipart(self, xid: int, body: bytes) -> None:
        entries = self.switch.statistics(body)
        if entries is None:
            return self.refuse(BAD_MULTIPART, MULTIPART, xid, body)
        part = bytearray()
        for entry in entries:
            if len(part) + len(entry) > 65_000:
                self.send(MULTIPART + 1, xid, body[:2] + pack("!H4x", 1) + part)
                part.clear()
            part += entry
        self.send(MULTIPART + 1, xid, body[:2] + bytes(6) + part)


class Network:
    """All switches, and the loop that serves their sockets."""

    def __init__(self, size: int, controllers: list[tuple[str, int]]) -> None:
        self.poller = select.epoll()
        self.by_descriptor: dict[int, Connection] = {}
        self.unflushed: set[Connection] = set()
        self.retries: collections.deque[tuple[float, Connection]] = collections.deque()
        self.received = [0] * 256
        self.lost_connections = 0
        self.switches = [Switch(dpid) for dpid in range(1, size + 1)]
        for one, following in zip(self.switches, self.switches[1:] + self.switches[:1]):
            one.neighbours[1], following.neighbours[2] = (following, 2), (one, 1)
            for address in controllers:
                Connection(self, one, address).connect()

    def execute(self, command: str, *words: str) -> None:
        if command == "hosts":
            for number in range(int(words[0]), int(words[0]) + int(words[1])):
                everybody = b"\xff" * 6 + host_address(number)
                self.switches[number % len(self.switches)].receive(HOST_PORT, arp(number, ARP_REQUEST, everybody))
        elif command == "link":
            switch = self.switches[int(words[0]) - 1]
            for end, port in (switch, 1), switch.neighbours[1]:
                end.set_port(port, words[1] == "up")
        counters = {"messages": sum(self.received)}
        counters |= collections.Counter(
            f"switches_of_{each.address[0]}" for each in self.by_descriptor.values() if each.role == MASTER
        )
        print(json.dumps({**counters, "lost_connections": self.lost_connections}), flush=True)

    def run(self) -> None:
        """Serves the switches until standard input ends."""
        self.poller.register(sys.stdin, select.EPOLLIN)
        while True:
            for descriptor, events in self.poller.poll(0.1 if self.retries else -1):
                connection = self.by_descriptor.get(descriptor)
                if connection and events & select.EPOLLOUT:
                    self.unflushed.add(connection)
                if connection and events & ~select.EPOLLOUT:
                    connection.read()
                if descriptor == sys.stdin.fileno():
                    if not (words := sys.stdin.readline().split()):
                        return
                    self.execute(*words)
            while self.unflushed:
                if (connection := self.unflushed.pop()).socket:
                    connection.flush()
            while self.retries and self.retries[0][0] < time.monotonic():
                self.retries.popleft()[1].connect()


if __name__ == "__main__":
    if len(sys.argv) < 3 or not sys.argv[1].isdigit():
        sys.exit(__doc__)
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    Network(int(sys.argv[1]), [(host, 6653) for host in sys.argv[2:]]).run()
