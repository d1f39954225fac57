"""Notifies an app of every change to switches, ports, links and hosts, including those while it was disconnected."""

from __future__ import annotations

import asyncio
import json
from collections.abc import AsyncIterator, Callable
from typing import Any, NamedTuple

from .model import Host, Json, Link, Port, Switch
from .rest import PREFIX


class _Kind(NamedTuple):
    plural: str
    parse: Callable[[Json, bool], Any]
    key: Callable[[Any], Any]


KINDS = {
    "switch": _Kind("switches", Switch.from_json, lambda switch: switch.id),
    "port": _Kind("ports", Port.from_json, lambda port: (port.switch, port.number)),
    "link": _Kind("links", Link.from_json, lambda link: (link.src, link.src_port, link.dst, link.dst_port)),
    "host": _Kind("hosts", Host.from_json, lambda host: (host.mac, host.vlan)),
}
"""The kinds of items by their names in the API, in the order in which an app is notified of them."""


class Topology:
    """Remembers the items of one kind that an app has been notified of."""

    def __init__(self, kind: str, notify: Callable[[Any], None]) -> None:
        self._kind = KINDS[kind]
        self._notify = notify
        self._known: dict[Any, Json] = {}

    def change(self, item: Json, present: bool, again: bool = False) -> None:
        """Notifies the app if an item has changed. With `again`, an existing item is reported even if it has not."""
        now = self._kind.parse(item, present)
        key = self._kind.key(now)
        before = self._known.pop(key, None)
        if present:
            self._known[key] = item
        absent = self._kind.parse(item, False)
        if now != (self._kind.parse(before, True) if before else absent) or (again and now != absent):
            self._notify(now)

    def items(self) -> list[Json]:
        return list(self._known.values())

    def knows(self, items: list[Json]) -> bool:
        """Returns whether the app has been notified of exactly these items."""
        known, given = ([self._kind.parse(item, True) for item in each] for each in (self.items(), items))
        return {self._kind.key(item): item for item in known} == {self._kind.key(item): item for item in given}

    def replace(self, items: list[Json], again: bool) -> None:
        """Replaces all items, and notifies the app of the differences."""
        keys = {self._kind.key(self._kind.parse(item, True)) for item in items}
        for gone in [item for key, item in self._known.items() if key not in keys]:
            self.change(gone, False)
        for item in items:
            self.change(item, True, again)


async def subscribe(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, headers: str, kinds: list[str]) -> None:
    """Asks for server-sent events, and returns when they have begun. HTTP/1.0 has no chunks to decode."""
    types = ",".join(f"{kind}-changed" for kind in kinds)
    writer.write(f"GET {PREFIX}events?types={types} HTTP/1.0\r\n{headers}\r\n".encode())
    status = (await reader.readuntil(b"\r\n\r\n")).partition(b"\r\n")[0].decode(errors="replace")
    if " 200" not in status:
        raise ConnectionError(f"it answers {status[:80]}")


async def events(reader: asyncio.StreamReader) -> AsyncIterator[Json]:
    """Yields events until the stream ends."""
    async for line in reader:
        if line.startswith(b"data: ") and line.endswith(b"\n"):
            yield json.loads(line[6:])
