"""Provides the blocking calls of `Client` as coroutines."""

from __future__ import annotations

import asyncio
import functools
from collections.abc import Callable, Coroutine
from typing import TYPE_CHECKING, Any, TypeVar

from .client import Client
from .maps import SharedMap

if TYPE_CHECKING:
    from typing import Concatenate

    from typing_extensions import ParamSpec

    P = ParamSpec("P")
T = TypeVar("T")


def _awaitable(method: Callable[Concatenate[Any, P], T]) -> Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]:
    @functools.wraps(method)
    async def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await asyncio.to_thread(getattr(self.blocking, method.__name__), *args, **kwargs)

    return call


class AsyncMap:
    """A `SharedMap` whose methods do not block the event loop."""

    def __init__(self, blocking: SharedMap) -> None:
        self.blocking = blocking

    put = _awaitable(SharedMap.__setitem__)
    remove = _awaitable(SharedMap.__delitem__)
    copy = _awaitable(SharedMap.copy)
    apply = _awaitable(SharedMap.apply)

    async def get(self, key: str, default: Any = None) -> Any:
        """Returns a value, or the default."""
        return await asyncio.to_thread(lambda: self.blocking.get(key, default))


class AsyncClient:
    """A `Client` whose methods do not block the event loop. An `App` has one: `await app.aio.hosts()`."""

    def __init__(self, blocking: Client) -> None:
        self.blocking = blocking

    request = _awaitable(Client.request)
    switches = _awaitable(Client.switches)
    ports = _awaitable(Client.ports)
    edge_ports = _awaitable(Client.edge_ports)
    links = _awaitable(Client.links)
    hosts = _awaitable(Client.hosts)
    path = _awaitable(Client.path)
    paths = _awaitable(Client.paths)
    trace = _awaitable(Client.trace)
    graph = _awaitable(Client.graph)
    routes = _awaitable(Client.routes)
    change_routes = _awaitable(Client.change_routes)
    add_intent = _awaitable(Client.add_intent)
    remove_intent = _awaitable(Client.remove_intent)
    intents = _awaitable(Client.intents)
    counters = _awaitable(Client.counters)
    flows = _awaitable(Client.flows)
    groups = _awaitable(Client.groups)
    meters = _awaitable(Client.meters)
    tables = _awaitable(Client.tables)
    add_flow = _awaitable(Client.add_flow)
    add_flows = _awaitable(Client.add_flows)
    remove_flow = _awaitable(Client.remove_flow)
    add_group = _awaitable(Client.add_group)
    add_meter = _awaitable(Client.add_meter)
    remove_group = _awaitable(Client.remove_group)
    remove_meter = _awaitable(Client.remove_meter)
    clear_flows = _awaitable(Client.clear_flows)

    def map(self, name: str) -> AsyncMap:
        """Returns the same entries as `Client.map`."""
        return AsyncMap(self.blocking.map(name))
