"""Tells an app of every change to switches, ports, links and hosts, also of those while it was not connected."""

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
"""By their names in the API, in the order in which an app learns of them."""


class Topology:
    """What an app has been told of one kind of thing."""

    def __init__(self, kind: str, tell: Callable[[Any], None]) -> None:
        self._kind = KINDS[kind]
        self._tell = tell
        self._known: dict[Any, Json] = {}

    def change(self, item: Json, present: bool, again: bool = False) -> None:
        """Tells of an item, unless that is no news; with `again`, as if it had been unknown."""
        now = self._kind.parse(item, present)
        key = self._kind.key(now)
        before = self._known.pop(key, None)
        if present:
            self._known[key] = item
        absent = self._kind.parse(item, False)
        if now != (self._kind.parse(before, True) if before else absent) or (again and now != absent):
            self._tell(now)

    def replace(self, items: list[Json], again: bool) -> None:
        """Tells how all items differ from those that are known."""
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
