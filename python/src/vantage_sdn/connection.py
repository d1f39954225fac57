"""Connects an app to one replica."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Callable

from . import topology
from .credentials import address, tls, token
from .model import Json
from .rest import PREFIX, log
from .websocket import Refused, WebSocket

_CONNECT_SECONDS = 1.0
_SUBSCRIBE_SECONDS = 5.0
_HEARTBEAT_SECONDS = 0.5
_MISSED_HEARTBEATS = 3


class Connection:
    """Receives the packets and events of one replica. Use it only on the event loop."""

    def __init__(self, url: str, on_message: Callable[[Json], None], on_standby: Callable[[str], None]) -> None:
        self.url = url
        self.replica = ""
        self.settings: Json = {}
        self.has_standby = False
        """Whether another copy of the app will take over its rules."""
        self._on_message, self._on_standby = on_message, on_standby
        self._subscribed: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._close_reason = "it has closed the connection"
        self._held: list[Json] | None = []
        self._events: asyncio.StreamReader | None = None
        self._closing = contextlib.ExitStack()
        self.socket = WebSocket(self._receive)

    async def open(self, subscription: Json, kinds: list[str]) -> None:
        """Subscribes to packets, and to the events of the given kinds. Both are held back until `run` is called."""
        host, port = address(self.url)
        loop, secure = asyncio.get_running_loop(), tls(self.url)
        secret = await asyncio.wait_for(loop.run_in_executor(None, token, self.url), _CONNECT_SECONDS)
        headers = f"Host: {self.url.split('//')[-1].rstrip('/')}\r\nAuthorization: Bearer {secret}\r\n"
        connecting = loop.create_connection(lambda: self.socket, host, port, ssl=secure)
        await asyncio.wait_for(connecting, _CONNECT_SECONDS)
        self._closing.callback(self.socket.close)
        self.socket.upgrade(PREFIX + "packets", headers)
        self.socket.send(subscription)
        reads = -1
        while not self._subscribed.done() and reads != self.socket.reads:  # A standby gets only heartbeats.
            reads = self.socket.reads
            await self._first_of(self._subscribed, timeout=_SUBSCRIBE_SECONDS)
        if not self._subscribed.done():
            raise ConnectionError("it does not answer")
        if kinds:
            reader, writer = await asyncio.wait_for(asyncio.open_connection(host, port, ssl=secure), _CONNECT_SECONDS)
            self._closing.callback(writer.close)
            await asyncio.wait_for(topology.subscribe(reader, writer, headers, kinds), _SUBSCRIBE_SECONDS)
            self._events = reader

    async def run(self, on_event: Callable[[Json], None]) -> None:
        """Passes on packets and events until the connection ends, which raises ConnectionError or `Refused`."""
        early, self._held = self._held or [], None
        for message in early:
            self._on_message(message)
        tasks = [asyncio.ensure_future(self._check_heartbeats())]
        if self._events:
            tasks.append(asyncio.ensure_future(self._read_events(self._events, on_event)))
        for task in tasks:
            self._closing.callback(task.cancel)
        await self._first_of(*tasks)

    def close(self) -> None:
        self._closing.close()

    async def _first_of(self, *futures: asyncio.Future[None], timeout: float | None = None) -> None:
        closed = self.socket.closed
        await asyncio.wait([closed, *futures], timeout=timeout, return_when=asyncio.FIRST_COMPLETED)  # type: ignore
        errors = [each.exception() for each in futures if each.done()]
        if closed.done():
            raise Refused(self._close_reason) if closed.result() else ConnectionError(self._close_reason)
        for error in filter(None, errors):
            raise error

    async def _check_heartbeats(self) -> None:
        """Raises if heartbeats stop. It counts loop iterations, because nothing is read while a handler blocks."""
        missed = 0
        while missed < _MISSED_HEARTBEATS:
            reads = self.socket.reads
            await asyncio.sleep(_HEARTBEAT_SECONDS)
            missed = missed + 1 if self.socket.reads == reads else 0
        raise ConnectionError("it has fallen silent")

    @staticmethod
    async def _read_events(stream: asyncio.StreamReader, on_event: Callable[[Json], None]) -> None:
        async for event in topology.events(stream):
            on_event(event)
        raise ConnectionError("its events have ended")

    def _receive(self, message: Json) -> None:
        kind = message["type"]
        if kind == "subscribed":
            self.replica = message["replica"]
            self._subscribed.set_result(None)
        elif kind == "standby":
            self._on_standby(message["replica"])
        elif kind == "heartbeat":
            self.has_standby = message["hasStandby"]
        elif kind == "settings" and self._held is not None:
            self.settings = message["settings"]
        elif kind == "warning":
            log.warning("%s", message["message"])
        elif kind == "end":
            self._close_reason = message["message"]
        elif self._held is None or kind == "packet-copy":  # The app has a bounded queue for copies.
            self._on_message(message)
        else:
            self._held.append(message)
