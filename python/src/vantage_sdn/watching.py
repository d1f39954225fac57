"""Queues the copies of packets for the watchers of an app."""

from __future__ import annotations

import asyncio
import collections
import time
from collections.abc import Awaitable, Callable

from .model import Json
from .packet import PacketCopy
from .rest import log

_MAX_WAITING = 4096
_TURN_SECONDS = 0.002
_WARNING_SECONDS = 10.0


class Copies:
    """Keeps slow watchers from holding up the packets on which the same app decides. Use it only on the event loop.

    Args:
        call: calls the watcher at a position, and returns what must still be awaited.
    """

    def __init__(self, call: Callable[[int, PacketCopy], Awaitable[None] | None]) -> None:
        self._call = call
        self._waiting: collections.deque[Json] = collections.deque()
        self._has_arrived = asyncio.Event()
        self._lost = 0
        self._next_warning = 0.0

    @property
    def is_idle(self) -> bool:
        """Whether the watchers have finished with all copies."""
        return not self._has_arrived.is_set()

    def add(self, message: Json) -> None:
        """Queues a copy, unless too many wait."""
        if len(self._waiting) < _MAX_WAITING:
            self._waiting.append(message)
            self._has_arrived.set()
            return
        self._lost += 1
        if (now := time.monotonic()) >= self._next_warning:
            log.warning("the watchers are too slow, and have missed %d copies. Give them a narrower match", self._lost)
            self._next_warning = now + _WARNING_SECONDS

    async def deliver(self) -> None:
        """Calls the watchers until it is cancelled, and lets other work run between them."""
        while await self._has_arrived.wait():
            end_of_turn = time.monotonic() + _TURN_SECONDS
            while self._waiting and time.monotonic() < end_of_turn:
                message = self._waiting.popleft()
                copy = PacketCopy(message)
                for position in message["filters"]:
                    if rest := self._call(position, copy):
                        await rest
            if self._waiting:
                await asyncio.sleep(0)
            else:
                self._has_arrived.clear()
