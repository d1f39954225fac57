"""Plays one switch on one connection to an external controller, for `vantage gateway`."""

from __future__ import annotations

import asyncio
import struct
import time
from dataclasses import dataclass
from typing import cast

from . import openflow as of
from .rest import log
from .stream import SwitchStream

_NO_CHANGE, _EQUAL, _MASTER, _SLAVE = range(4)
_PORT_ADDED, _PORT_DELETED, _PORT_MODIFIED = range(3)
_EVENTS = {of.PACKET_IN: (0, 14), of.PORT_STATUS: (2, 8), of.FLOW_REMOVED: (4, 18)}
"""For each event, the position of its mask in the asynchronous configuration, and that of its reason."""

# The types and codes of errors.
_BAD_LENGTH, _IS_SLAVE, _STALE_GENERATION, _BAD_ROLE = b"\0\1\0\6", b"\0\1\0\x0a", b"\0\x0b\0\0", b"\0\x0b\0\2"
_GROUP_EXISTS, _METER_EXISTS = b"\0\6\0\0", b"\0\x0c\0\1"

_SLOT_SECONDS, _MESSAGES_PER_SLOT = 0.005, 25
_CONGESTED_BYTES = 256 << 10
_MAX_UNREAD_BYTES = 256 << 20
_LOG_INTERVAL_SECONDS = 10.0


class Mismatch(Exception):
    """The controller does not speak the switch's version of OpenFlow, which is the argument."""


@dataclass(frozen=True)
class ControllerConnection:
    """A new connection, on which the controller has sent its hello."""

    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter
    hello: bytes


class Session:
    """Passes messages unchanged between a controller and a switch. Use it only on the event loop.

    It answers only for the role and the asynchronous configuration. The real switch must not see those, because its
    connections belong to the replicas.
    """

    def __init__(self, stream: SwitchStream, controller: ControllerConnection) -> None:
        self._stream, self._dpid, self._version = stream, stream.dpid, stream.version
        self._controller, self._writer = controller, controller.writer
        stream.receive, stream.resumed = self._from_switch, self._synchronize
        self._role, self._generation = _EQUAL, -1
        self._config = struct.pack("!HH", 0, 128)
        self._reasons = [0xFF ^ 0b100, 0, 0b111, 0b111, 0xFF, 0]  # for each event, as a master and as a slave
        self._ports: dict[bytes, bytes] = {}
        self._listed_ports: dict[bytes, bytes] = {}
        self._reported_ports: set[bytes] = set()
        """The ports whose latest status may be newer than the list that was requested."""
        self._sends_events = False
        self._slot_end, self._messages_in_slot = 0.0, 0
        self._next_warning_time = 0.0

    def _synchronize(self) -> None:
        """Configures the connection of a new master, and finds the changes of ports that no master has reported."""
        self._reported_ports.clear()
        self._stream.send([of.message(self._version, of.SET_CONFIG, self._config), of.ports_request(self._version)])

    # ---- from the controller

    async def run(self) -> None:
        """Runs until the controller's connection ends, which raises an exception."""
        if not of.offers(self._controller.hello, self._version):
            raise Mismatch(self._version)
        self._synchronize()
        bitmap = b"" if self._version == of.VERSION_10 else struct.pack("!HHI", 1, 8, 1 << self._version)
        self._writer.write(of.message(self._version, of.HELLO, bitmap, bytes(4)))
        rest = b""
        while data := await self._controller.reader.read(1 << 16):
            messages, rest = of.split(rest + data)
            self._stream.send([each for each in messages if self._is_for_switch(each)])
            await self._coalesce(len(messages))
            await self._stream.has_room.wait()
        await self._stream.finished.wait()
        raise EOFError

    async def _coalesce(self, count: int) -> None:
        """Reads only once in each slot while messages pour in, because large batches are much cheaper."""
        now = time.monotonic()
        if now > self._slot_end:
            self._slot_end, self._messages_in_slot = now + _SLOT_SECONDS, 0
        self._messages_in_slot += count
        transport = cast(asyncio.Transport, self._writer.transport)
        if self._messages_in_slot > _MESSAGES_PER_SLOT and transport.is_reading():
            transport.pause_reading()
            await asyncio.sleep(self._slot_end - now)
            transport.resume_reading()

    def _is_for_switch(self, message: bytes) -> bool:
        """Handles a message if it concerns only this connection."""
        kind = message[1]
        if kind == of.ERROR and message[8:10] == bytes(2):  # OFPET_HELLO_FAILED
            raise Mismatch(self._version)
        if kind == of.SET_CONFIG:
            self._config = message[of.HEADER_BYTES :]
        elif self._version != of.VERSION_10 and kind in (of.ROLE_REQUEST, of.SET_ASYNC, of.GET_ASYNC_REQUEST):
            try:
                self._answer(message, kind, message[of.HEADER_BYTES :])
            except struct.error:
                self._refuse(message, _BAD_LENGTH)
            return False
        elif self._role == _SLAVE and (of.PACKET_OUT <= kind <= of.TABLE_MOD or kind == of.METER_MOD):
            self._refuse(message, _IS_SLAVE)
            return False
        return True

    def _answer(self, request: bytes, kind: int, body: bytes) -> None:
        """Answers for the switch. OpenFlow 1.4 has the asynchronous masks as properties, with the slave's first."""
        if kind == of.ROLE_REQUEST:
            self._set_role(request, *struct.unpack("!I4xq", body))
        elif kind == of.GET_ASYNC_REQUEST:
            properties = b"".join(struct.pack("!HHI", i ^ 1, 8, mask) for i, mask in enumerate(self._reasons))
            masks = struct.pack("!6I", *self._reasons) if self._version == of.VERSION_13 else properties
            self._reply(request, of.GET_ASYNC_REPLY, masks)
        elif self._version == of.VERSION_13:
            self._reasons = list(struct.unpack("!6I", body))
        else:
            for position, _, mask in struct.iter_unpack("!HHI", body):
                if position < len(self._reasons):
                    self._reasons[position ^ 1] = mask

    def _set_role(self, request: bytes, role: int, generation: int) -> None:
        if role > _SLAVE:
            self._refuse(request, _BAD_ROLE)
        elif role >= _MASTER and self._generation != -1 and (generation - self._generation) % 2**64 >= 2**63:
            self._refuse(request, _STALE_GENERATION)
        else:
            self._role = self._role if role == _NO_CHANGE else role
            self._generation = generation if role >= _MASTER else self._generation
            self._reply(request, of.ROLE_REPLY, struct.pack("!I4xq", self._role, self._generation))

    def _reply(self, request: bytes, kind: int, body: bytes) -> None:
        self._writer.write(of.message(self._version, kind, body, request[4:8]))

    def _refuse(self, request: bytes, error: bytes) -> None:
        self._reply(request, of.ERROR, error + request[:64])

    # ---- from the switch

    def _from_switch(self, data: bytes) -> None:
        passed = b"".join(each for each in of.split(data)[0] if self._is_for_controller(each))
        if self._writer.transport.get_write_buffer_size() > _MAX_UNREAD_BYTES:
            log.warning("switch %x: the controller does not read its replies, so it is disconnected", self._dpid)
            self._writer.transport.abort()
        elif not self._writer.is_closing():
            self._writer.write(passed)

    def _is_for_controller(self, message: bytes) -> bool:
        kind = message[1]
        if kind in _EVENTS:
            return self._passes_event(message)
        if message[4:8] == of.OWN_XID:
            if kind != of.ERROR:
                self._compare_ports(message)
            return False
        self._sends_events |= kind == of.FEATURES_REPLY
        return not (self._stream.repeated and kind == of.ERROR and message[8:12] in (_GROUP_EXISTS, _METER_EXISTS))

    def _passes_event(self, event: bytes) -> bool:
        mask_at, reason_at = _EVENTS[event[1]]
        if event[1] == of.PORT_STATUS:
            self._reported_ports.add(self._number(event[16:]))
            self._ports[self._number(event[16:])] = event[16:]
            if event[reason_at] == _PORT_DELETED:
                del self._ports[self._number(event[16:])]
        elif event[1] == of.PACKET_IN and self._writer.transport.get_write_buffer_size() > _CONGESTED_BYTES:
            if time.monotonic() > self._next_warning_time:
                self._next_warning_time = time.monotonic() + _LOG_INTERVAL_SECONDS
                log.warning("switch %x: the controller reads too slowly, so it misses packet-ins", self._dpid)
            return False
        mask = self._reasons[mask_at + (self._role == _SLAVE)]
        return self._sends_events and (self._version == of.VERSION_10 or bool(mask >> event[reason_at] & 1))

    def _number(self, port: bytes) -> bytes:
        return port[: 2 if self._version == of.VERSION_10 else 4]

    def _compare_ports(self, reply: bytes) -> None:
        self._listed_ports.update((self._number(port), port) for port in of.ports_in(reply))
        if reply[1] == of.MULTIPART_REPLY and reply[11] & 1:  # More parts follow.
            return
        before, now, self._listed_ports = dict(self._ports), self._listed_ports, {}
        for number, port in {**before, **now}.items():
            if before.get(number) != now.get(number) and number not in self._reported_ports:
                reason = _PORT_ADDED if number not in before else _PORT_MODIFIED if number in now else _PORT_DELETED
                body = struct.pack("!B7x", reason) + port
                self._from_switch(of.message(self._version, of.PORT_STATUS, body, bytes(4)))
