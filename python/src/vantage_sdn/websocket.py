"""Implements a WebSocket client (RFC 6455), because Python's standard library has none."""

from __future__ import annotations

import asyncio
import base64
import collections
import json
import os
import struct
import threading
from collections.abc import Callable
from typing import Any, cast

from .model import Json
from .rest import VantageError

_TEXT, _BINARY, _CLOSE, _PING, _PONG = 1, 2, 8, 9, 10
_CLOSE_PERMANENT = 4000
_BATCH = 20  # messages per frame. A replica accepts this many even if all have the maximum size
_MAX_UNSENT_BYTES = 16 << 20
_MAX_UNSENT_MESSAGES = 100_000
_MAX_HEADER_BYTES = 16 << 10
_encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode


class Refused(VantageError):
    """The replica has refused this app, and reconnecting to another replica would not help."""


class WebSocket(asyncio.BufferedProtocol):
    """One WebSocket connection. `send` is thread-safe, and all other methods must run on the event loop."""

    def __init__(self, receive: Callable[[Any], None]) -> None:
        """`receive` gets the JSON of each text message, and the bytes of each binary one."""
        self._loop = asyncio.get_running_loop()
        self.closed: asyncio.Future[bool] = self._loop.create_future()
        """Completes when the connection ends, with whether the replica has asked the app not to reconnect."""
        self.close_reason = ""
        self.reads = 0
        self._is_binary = False
        self._thread = threading.get_ident()
        self._receive = receive
        self._open = False
        self._buffer = memoryview(bytearray(1 << 16))
        self._unread = b""
        self._fragments: list[bytes] = []
        self._outbox: collections.deque[str] = collections.deque()
        self._flush_scheduled = True  # once it is open

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def upgrade(self, path: str, headers: str) -> None:
        """Sends the request that opens the WebSocket. Each line of `headers` must end with CR LF."""
        key = base64.b64encode(os.urandom(16)).decode()
        self._transport.write(
            f"GET {path} HTTP/1.1\r\n{headers}Upgrade: websocket\r\nConnection: Upgrade\r\n"
            f"Sec-WebSocket-Key: {key}\r\nSec-WebSocket-Version: 13\r\n\r\n".encode()
        )

    def connection_lost(self, error: Exception | None) -> None:
        self._end(False)

    def _end(self, permanent: bool) -> None:
        if not self.closed.done():
            self.closed.set_result(permanent)
        self._transport.abort()

    async def finish(self) -> None:
        """Sends what is left, and gives the replica a moment to read it."""
        if not self.closed.done():
            self._flush()
            self._write(_CLOSE, struct.pack("!H", 1000))
            self._receive = lambda message: None
            await asyncio.wait([self.closed], timeout=1)

    def close(self) -> None:
        self._end(False)

    def get_buffer(self, wanted: int) -> memoryview:
        return self._buffer

    def buffer_updated(self, count: int) -> None:
        self.reads += 1
        self._unread += self._buffer[:count]
        if self._open or self._upgrade():
            self._flush_scheduled = True
            try:
                self._read_frames()
            finally:
                self._scheduled_flush()

    def _upgrade(self) -> bool:
        header, complete, rest = self._unread.partition(b"\r\n\r\n")
        if complete and header.startswith(b"HTTP/1.1 101"):
            self._open, self._unread = True, rest
        elif complete or len(header) > _MAX_HEADER_BYTES:
            status = header.partition(b"\r\n")[0][:80].decode(errors="replace")
            if status[9:12] in ("401", "403"):
                self.closed.set_exception(Refused(f"it answers {status}. An app needs an operator's VANTAGE_TOKEN"))
            else:
                self.closed.set_exception(ConnectionError(f"it answers {status}"))
            self._transport.abort()
        return self._open

    def _read_frames(self) -> None:
        data, at = self._unread, 0
        while len(data) >= at + 2 and not self.closed.done():
            first, length, start = data[at], data[at + 1], at + 2
            if length >= 126:
                start += 2 if length == 126 else 8
                length = int.from_bytes(data[at + 2 : start], "big")
            if len(data) < start + length:
                break
            at = start + length
            self._frame(first & 0x80 != 0, first & 0x0F, data[start:at])
        self._unread = data[at:]

    def _frame(self, is_last: bool, opcode: int, payload: bytes) -> None:
        if opcode == _CLOSE:
            self.close_reason = payload[2:].decode(errors="replace")
            self._end(int.from_bytes(payload[:2], "big") == _CLOSE_PERMANENT)
        elif opcode == _PING:
            self._write(_PONG, payload)
        elif opcode != _PONG:
            self._is_binary = opcode == _BINARY if opcode else self._is_binary
            self._fragments.append(payload)
            if is_last:
                whole = b"".join(self._fragments)
                self._fragments.clear()
                self._receive(whole if self._is_binary else json.loads(whole.decode()))

    def ping(self) -> None:
        self._write(_PING, b"")

    def send_bytes(self, payload: bytes) -> None:
        """Sends a binary message on the open connection. The caller must limit how much is in flight."""
        if not self._transport.is_closing():
            self._write(_BINARY, payload)

    def send(self, message: Json) -> None:
        """Sends a message, unless the connection has ended. A rule may be batched with the next message."""
        if len(self._outbox) > _MAX_UNSENT_MESSAGES:
            raise VantageError(f"{_MAX_UNSENT_MESSAGES} messages wait to be sent to Vantage. Send more slowly")
        if not self.closed.done():
            self._outbox.append(_encode(message))  # encoded here, so that the caller gets any encoding error
            if self._open and message["type"] != "add-flow" and threading.get_ident() == self._thread:
                self._flush()  # at once, because the handler may keep running for a long time
            elif not self._flush_scheduled:
                self._flush_scheduled = True
                self._loop.call_soon_threadsafe(self._scheduled_flush)

    def resume_writing(self) -> None:
        self._flush()

    def _scheduled_flush(self) -> None:
        self._flush_scheduled = False
        self._flush()

    def _flush(self) -> None:
        outbox = self._outbox
        while outbox and not self.closed.done() and self._transport.get_write_buffer_size() < _MAX_UNSENT_BYTES:
            batch = [outbox.popleft() for _ in range(min(len(outbox), _BATCH))]
            self._write(_TEXT, f"[{','.join(batch)}]".encode())

    def _write(self, opcode: int, payload: bytes) -> None:
        length = len(payload)
        if length < 126:
            header = struct.pack("!BB", 0x80 | opcode, 0x80 | length)
        elif length < 1 << 16:
            header = struct.pack("!BBH", 0x80 | opcode, 0x80 | 126, length)
        else:
            header = struct.pack("!BBQ", 0x80 | opcode, 0x80 | 127, length)
        mask = os.urandom(4)
        masked = int.from_bytes(payload, "big") ^ int.from_bytes((mask * (length // 4 + 1))[:length], "big")
        self._transport.write(header + mask + masked.to_bytes(length, "big"))
