"""Plays one switch on one connection to an external controller, for `vantage gateway`."""

from __future__ import annotations

import asyncio
import base64
import itertools
import random
import struct
import time
from collections.abc import Awaitable, Callable

from .model import Json, Switch, switch_json
from .rest import Unavailable, backoff, log

# The message types of OpenFlow 1.3 (section A.1). Up to FLOW_MOD, those of 1.0 are the same.
HELLO, ERROR, ECHO_REQUEST, ECHO_REPLY = range(4)
FEATURES_REQUEST, FEATURES_REPLY, GET_CONFIG_REQUEST, GET_CONFIG_REPLY, SET_CONFIG = range(5, 10)
PACKET_IN, FLOW_REMOVED, PORT_STATUS, PACKET_OUT, FLOW_MOD, GROUP_MOD, PORT_MOD, TABLE_MOD = range(10, 18)
MULTIPART_REQUEST = 18
ROLE_REQUEST, ROLE_REPLY, GET_ASYNC_REQUEST, GET_ASYNC_REPLY, SET_ASYNC, METER_MOD = range(24, 30)
NO_CHANGE, EQUAL, MASTER, SLAVE = range(4)

_VERSION_10, _VERSION_13 = 1, 4
_HEADER = struct.Struct("!BBHI")
_EVENTS = {PACKET_IN: (0, 14), PORT_STATUS: (2, 8), FLOW_REMOVED: (4, 18)}
"""For each event, the position of its mask in the asynchronous configuration, and that of its reason."""

_MAX_QUEUED_MESSAGES = 2048
_MAX_BATCH_BYTES = 256 << 10
_MAX_UNREAD_BYTES = 4 << 20
_TIMEOUT_SECONDS = 30.0
_LOG_INTERVAL_SECONDS = 10.0
_batch_numbers = itertools.count()


class Mismatch(Exception):
    """The controller does not speak the switch's version of OpenFlow. The message is the version that it wants."""


class Session:
    """Relays a controller's messages to a switch's master, in order, and keeps the state of the connection.

    That state is the role, the switch configuration and the asynchronous configuration. The real switch never sees
    them, because its connections belong to the replicas. Use a session only on the event loop.
    """

    def __init__(
        self,
        switch: Switch,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
        ask: Callable[[Json], Awaitable[Json]],
    ) -> None:
        self.switch = switch
        self._version = int(switch.openflow[-1]) + 1
        self._reader, self._writer, self._ask = reader, writer, ask
        self._id = random.getrandbits(52)
        self._queue: asyncio.Queue[bytes] = asyncio.Queue(_MAX_QUEUED_MESSAGES)
        self._role, self._generation = EQUAL, -1
        self._config = struct.pack("!HH", 0, 128)
        self._reasons = [0b11, 0, 0b111, 0b111, 0b1111, 0]  # for each event, as a master and as a slave
        self._ports: dict[bytes, bytes] = {}
        self._must_check_ports = False
        self._sends_events = False
        self._logged: dict[str, float] = {}

    async def run(self) -> None:
        """Runs until the connection fails, which raises an exception."""
        await asyncio.wait_for(self._negotiate(), _TIMEOUT_SECONDS)
        self._ports = await self._read_ports()
        tasks = [asyncio.ensure_future(each) for each in (self._read_forever(), self._relay_forever())]
        try:
            await asyncio.gather(*tasks)
        finally:
            for task in tasks:
                task.cancel()

    def deliver(self, event: bytes) -> None:
        """Sends a packet-in, a port status or a removed rule, if the controller wants it and keeps up."""
        if event[0] != self._version:
            return  # The switch has returned with another version, so this session is about to end.
        mask_at, reason_at = _EVENTS[event[1]]
        is_wanted = (
            self._version == _VERSION_10 or self._reasons[mask_at + (self._role == SLAVE)] >> event[reason_at] & 1
        )
        if self._is_congested():
            self._log("the controller reads too slowly, so it misses packet-ins and other events")
        elif self._sends_events and is_wanted:
            self._writer.write(event)

    def check_ports(self) -> None:
        """Reads the ports soon, and reports the differences. So no change is lost while a replica fails."""
        self._must_check_ports = True
        if self._queue.empty():
            self._queue.put_nowait(b"")

    # ---- the connection to the controller

    def _message(self, kind: int, xid: int = 0, body: bytes = b"") -> bytes:
        return _HEADER.pack(self._version, kind, _HEADER.size + len(body), xid) + body

    def _reply(self, request: bytes, kind: int, body: bytes) -> None:
        self._writer.write(self._message(kind, _HEADER.unpack_from(request)[3], body))

    def _refuse(self, request: bytes, error: tuple[int, int], reason: str) -> None:
        self._reply(request, ERROR, struct.pack("!HH", *error) + request[:64])
        self._log(f"a message of type {request[1]} gets an error: {reason}")

    def _log(self, problem: str) -> None:
        now = time.monotonic()
        self._logged = {text: until for text, until in self._logged.items() if until > now}
        if problem not in self._logged and len(self._logged) < 20:
            self._logged[problem] = now + _LOG_INTERVAL_SECONDS
            log.warning("switch %x: %s", self.switch.id, problem)

    async def _read(self) -> bytes:
        header = await self._reader.readexactly(_HEADER.size)
        length = _HEADER.unpack(header)[2]
        if length < _HEADER.size:
            raise ConnectionError(f"it has sent a message of {length} bytes, which is not OpenFlow")
        return header + await self._reader.readexactly(length - _HEADER.size)

    async def _negotiate(self) -> None:
        bitmap = struct.pack("!HHI", 1, 8, 1 << self._version)
        self._writer.write(self._message(HELLO, body=b"" if self._version == _VERSION_10 else bitmap))
        hello = await self._read()
        if hello[1] != HELLO:
            raise ConnectionError("it has not begun with an OpenFlow hello")
        self._mismatch = Mismatch(f"1.{hello[0] - 1}")
        offered = int.from_bytes(hello[12:16], "big") if hello[8:10] == b"\0\1" else (2 << hello[0]) - 1
        if not offered >> self._version & 1:
            self._reply(hello, ERROR, bytes(4))
            raise self._mismatch

    async def _read_forever(self) -> None:
        while True:
            message = await self._read()
            try:
                if not self._handle_here(message):
                    await self._queue.put(message)  # If the queue is full, TCP slows the controller down.
            except (struct.error, IndexError):
                self._refuse(message, (1, 6), "it is malformed")
            if self._is_congested():
                await asyncio.wait_for(self._writer.drain(), _TIMEOUT_SECONDS)

    def _is_congested(self) -> bool:
        return self._writer.transport.get_write_buffer_size() > _MAX_UNREAD_BYTES

    def _handle_here(self, message: bytes) -> bool:
        """Handles a message if it concerns only this connection, and returns whether it does."""
        kind, body = message[1], message[_HEADER.size :]
        if kind == ERROR and body[:2] == bytes(2):  # OFPET_HELLO_FAILED
            raise self._mismatch
        if kind == ECHO_REQUEST:
            self._reply(message, ECHO_REPLY, body)
        elif kind == GET_CONFIG_REQUEST:
            self._reply(message, GET_CONFIG_REPLY, self._config)
        elif kind == SET_CONFIG:
            self._set_config(message, *struct.unpack("!HH", body))
        elif self._version == _VERSION_10:
            return kind in (HELLO, ERROR, ECHO_REPLY)
        elif kind == ROLE_REQUEST:
            self._set_role(message, *struct.unpack("!I4xq", body))
        elif kind == SET_ASYNC:
            self._set_reasons(body)
        elif kind == GET_ASYNC_REQUEST:
            properties = b"".join(struct.pack("!HHI", i ^ 1, 8, mask) for i, mask in enumerate(self._reasons))
            masks = struct.pack("!6I", *self._reasons) if self._version == _VERSION_13 else properties
            self._reply(message, GET_ASYNC_REPLY, masks)
        elif self._role == SLAVE and (PACKET_OUT <= kind <= TABLE_MOD or kind == METER_MOD):
            self._refuse(message, (1, 10), "the controller has the role slave")
        else:
            return kind in (HELLO, ERROR, ECHO_REPLY)
        return True

    def _set_config(self, message: bytes, flags: int, miss_send_length: int) -> None:
        if flags & 0b11:
            error = (1, 5) if self._version == _VERSION_10 else (10, 0)
            self._refuse(message, error, "Vantage needs the normal handling of IP fragments")
        else:
            self._config = struct.pack("!HH", flags, miss_send_length)

    def _set_role(self, message: bytes, role: int, generation: int) -> None:
        if role > SLAVE:
            self._refuse(message, (11, 2), f"there is no role {role}")
        elif role >= MASTER and self._generation != -1 and (generation - self._generation) % 2**64 >= 2**63:
            self._refuse(message, (11, 0), "its generation ID is older than an earlier one")
        else:
            self._role = role or self._role
            self._generation = generation if role >= MASTER else self._generation
            self._reply(message, ROLE_REPLY, struct.pack("!I4xq", self._role, self._generation))

    def _set_reasons(self, body: bytes) -> None:
        if self._version == _VERSION_13:
            self._reasons = list(struct.unpack("!6I", body))
            return
        for kind, _, mask in struct.iter_unpack("!HHI", body):  # OpenFlow 1.4 has properties, with the slave first.
            if kind < len(self._reasons):
                self._reasons[kind ^ 1] = mask

    # ---- the way to the switch

    async def _relay_forever(self) -> None:
        while True:
            batch = [await self._queue.get()]
            size = len(batch[0])
            while size < _MAX_BATCH_BYTES and not self._queue.empty():
                batch.append(self._queue.get_nowait())
                size += len(batch[-1])
            batch = [message for message in batch if message]
            await self._exchange(batch, self._writer.write)
            kinds = {message[1] for message in batch}
            self._sends_events |= FEATURES_REQUEST in kinds
            if self._must_check_ports or (GROUP_MOD if self._version == _VERSION_10 else PORT_MOD) in kinds:
                self._must_check_ports = False
                self._report_ports(await self._read_ports())

    async def _exchange(self, messages: list[bytes], on_replies: Callable[[bytes], None]) -> None:
        """Has the master execute messages. While replicas fail or leaders move, it repeats those that are not done."""
        number, is_retry = next(_batch_numbers), False
        end, delays = time.monotonic() + _TIMEOUT_SECONDS, backoff(0.005, 0.1)
        while messages:
            data = base64.b64encode(b"".join(messages)).decode()
            batch = {"dpid": switch_json(self.switch), "session": self._id, "number": number, "retry": is_retry}
            answer = await self._ask({"type": "openflow", **batch, "data": data})
            is_retry = True
            if "done" in answer:
                on_replies(base64.b64decode(answer["data"]))
                for problem in answer["problems"]:
                    self._log(problem)
                messages, number = messages[answer["done"] :], next(_batch_numbers)
            if answer.get("done"):
                end = time.monotonic() + _TIMEOUT_SECONDS
            elif time.monotonic() > end:
                raise Unavailable(f"Vantage has not reached the switch for {_TIMEOUT_SECONDS:.0f} s")
            else:
                await asyncio.sleep(next(delays))

    async def _read_ports(self) -> dict[bytes, bytes]:
        """Returns the switch's descriptions of its ports, by port number."""
        is_10 = self._version == _VERSION_10
        request = (
            self._message(FEATURES_REQUEST) if is_10 else self._message(MULTIPART_REQUEST, 0, b"\0\x0d" + bytes(6))
        )
        replies, ports = bytearray(), {}
        await self._exchange([request], replies.extend)
        while replies:
            _, kind, length, _ = _HEADER.unpack_from(replies)
            at = length if kind == ERROR else 32 if is_10 else 16
            while at < length:
                size = (
                    48
                    if is_10
                    else 64
                    if self._version == _VERSION_13
                    else max(8, replies[at + 4] << 8 | replies[at + 5])
                )
                ports[bytes(replies[at : at + (2 if is_10 else 4)])] = bytes(replies[at : at + size])
                at += size
            del replies[:length]
        return ports

    def _report_ports(self, ports: dict[bytes, bytes]) -> None:
        before, self._ports = self._ports, ports
        for number, port in {**before, **ports}.items():
            if before.get(number) != ports.get(number):
                reason = 0 if number not in before else 1 if number not in ports else 2  # added, deleted, modified
                self.deliver(self._message(PORT_STATUS, 0, struct.pack("!B7x", reason) + port))
