"""Carries OpenFlow messages to one switch and back for `vantage gateway`, whichever replica is its master."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import itertools
import time
from collections.abc import Awaitable, Callable

from .credentials import address, tls, token
from .rest import PREFIX, Replicas, Unavailable, backoff
from .websocket import Refused, WebSocket

_BATCH_BYTES = 32 << 10
_MAX_BATCHES = 256
_WINDOW_BYTES = 512 << 10
_CONNECT_SECONDS = 2.0
_PING_SECONDS = 1.0
_MISSED_PINGS = 3
_OUTAGE_SECONDS = 30.0


class Disconnected(Exception):
    """The switch has closed its connection to the master."""


class SwitchStream:
    """Keeps each message until the master reports it as done, and sends the rest again to the next master."""

    def __init__(self, replicas: Replicas, dpid: int) -> None:
        self._replicas, self.dpid = replicas, dpid
        self.receive: Callable[[bytes], None] = lambda messages: None
        """Gets whole messages from the switch, one after the other."""
        self.resumed: Callable[[], None] = lambda: None
        """Is called when another master has accepted the stream."""
        self.version = 0
        """The switch's version of OpenFlow, as on the wire."""
        self.finished = asyncio.Event()
        """Is set while all messages are done."""
        self._unsent: collections.deque[bytes] = collections.deque()
        self._batches: collections.deque[list[bytes]] = collections.deque()
        self._bytes = 0
        self._socket: WebSocket | None = None
        self._progress_time = time.monotonic()
        self.repeated = 0
        """The number of unfinished messages that an earlier master may have executed."""
        self.has_room = asyncio.Event()
        """Wait for this before you send more, so that a fast controller is slowed down."""

    def send(self, messages: list[bytes]) -> None:
        self._unsent.extend(messages)
        self._bytes += sum(map(len, messages))
        self._flush()

    async def run(self, work: Callable[[], Awaitable[None]]) -> None:
        """Runs the work once the master is found. Raises if the switch disconnects, or has no master for 30 seconds."""

        async def start_work() -> None:
            await self.has_room.wait()
            await work()

        tasks = [asyncio.ensure_future(each) for each in (start_work(), self._follow_master())]
        try:
            await next(asyncio.as_completed(tasks))
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)

    async def _follow_master(self) -> None:
        delays, urls = backoff(0.005, 0.1), self._replicas.urls
        while True:
            problems = []
            for url in urls:
                before = self._progress_time
                problems.append(f"{url}: {await self._use(url)}")
                if self._progress_time != before:
                    delays = backoff(0.005, 0.1)
                    urls = sorted(self._replicas.urls, key=url.__eq__)
                    break
            else:
                urls = list(dict.fromkeys([*urls, *self._replicas.urls]))
            if time.monotonic() - self._progress_time > _OUTAGE_SECONDS:
                raise Unavailable(f"no replica has served it for {_OUTAGE_SECONDS:.0f} s ({', '.join(problems)})")
            await asyncio.sleep(next(delays))

    async def _use(self, url: str) -> str:
        """Streams through one replica as long as possible, and returns why that has ended."""
        socket: WebSocket = WebSocket(lambda frame: self._on_frame(socket, frame))
        try:
            await asyncio.wait_for(self._connect(url, socket), _CONNECT_SECONDS)
            with contextlib.closing(socket):
                await self._watch(socket)
        except (OSError, asyncio.TimeoutError, Refused) as error:
            return str(error) or "it does not answer"
        finally:
            self._socket = None
            unfinished = list(itertools.chain.from_iterable(self._batches))
            self._batches.clear()
            self._unsent.extendleft(reversed(unfinished))
            self.repeated = max(self.repeated, len(unfinished))
        if socket.closed.result():
            raise Disconnected(f"switch {self.dpid:x} has disconnected")
        return socket.close_reason or "the connection has ended"

    async def _connect(self, url: str, socket: WebSocket) -> None:
        secret = await asyncio.to_thread(token, url)
        await asyncio.get_running_loop().create_connection(lambda: socket, *address(url), ssl=tls(url))
        headers = f"Host: {url.split('//')[-1].rstrip('/')}\r\nAuthorization: Bearer {secret}\r\n"
        socket.upgrade(f"{PREFIX}openflow?dpid={self.dpid:016x}", headers)

    async def _watch(self, socket: WebSocket) -> None:
        missed = 0
        while missed < _MISSED_PINGS:
            reads = socket.reads
            if self._socket:
                socket.ping()
            await asyncio.wait([socket.closed], timeout=_PING_SECONDS)
            if socket.closed.done():
                socket.closed.result()
                return
            missed = missed + 1 if socket.reads == reads else 0
            if self._socket and not missed:
                self._progress_time = time.monotonic()
        raise ConnectionError("it has fallen silent")

    def _on_frame(self, socket: WebSocket, frame: bytes) -> None:
        if not self._socket:
            if self.version not in (0, frame[4]):
                socket.closed.set_result(True)  # The switch has come back with another version.
                return
            self._socket, self.version = socket, frame[4]
            self.resumed()
        elif len(frame) > 4:
            self.receive(frame[4:])
        if done := int.from_bytes(frame[:4], "big"):
            batch = self._batches.popleft()
            if batch[done:]:
                self._batches.appendleft(batch[done:])
            self._bytes -= sum(map(len, batch[:done]))
            self.repeated = max(0, self.repeated - done)
            self._progress_time = time.monotonic()
        self._flush()

    def _flush(self) -> None:
        while self._socket and self._unsent and len(self._batches) < _MAX_BATCHES:
            batch, size = [], 0
            while self._unsent and size < _BATCH_BYTES:
                batch.append(self._unsent.popleft())
                size += len(batch[-1])
            self._batches.append(batch)
            self._socket.send_bytes(b"".join(batch))
        (self.has_room.set if self._bytes < _WINDOW_BYTES else self.has_room.clear)()
        (self.finished.clear if self._bytes else self.finished.set)()
