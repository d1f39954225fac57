"""Holds the handlers of an app, and calls them so that their exceptions do not end it."""

from __future__ import annotations

import abc
import asyncio
import collections
import functools
import inspect
from collections.abc import Awaitable, Callable, Iterable
from typing import Any, TypeVar, overload

from .model import Host, Json, Link, Match, Port, Refusal, RemovedFlow, Switch, match_json, switch_json
from .packet import Packet, PacketCopy
from .routes import Request, Routes

OnPacket = TypeVar("OnPacket", bound=Callable[[Packet], Any])
OnCopy = TypeVar("OnCopy", bound=Callable[[PacketCopy], Any])
OnSwitch = TypeVar("OnSwitch", bound=Callable[[Switch], Any])
OnPort = TypeVar("OnPort", bound=Callable[[Port], Any])
OnLink = TypeVar("OnLink", bound=Callable[[Link], Any])
OnHost = TypeVar("OnHost", bound=Callable[[Host], Any])
OnRemoval = TypeVar("OnRemoval", bound=Callable[[RemovedFlow], Any])
OnRefusal = TypeVar("OnRefusal", bound=Callable[[Refusal], Any])
OnRequest = TypeVar("OnRequest", bound=Callable[[Request], Any])
Handler = TypeVar("Handler", bound=Callable[..., Any])
Task = TypeVar("Task", bound=Callable[[], Any])

_EXIT_EXCEPTIONS = (KeyboardInterrupt, SystemExit, GeneratorExit, asyncio.CancelledError)


def _dropping_on_error(handler: Callable[[Packet], Any]) -> Callable[[Packet], Any]:
    async def finish(packet: Packet, rest: Awaitable[Any]) -> None:
        try:
            await rest
        except BaseException:
            packet.drop()
            raise

    @functools.wraps(handler)
    def call(packet: Packet) -> Any:
        try:
            result = handler(packet)
        except BaseException:
            packet.drop()
            raise
        return finish(packet, result) if inspect.isawaitable(result) else None

    return call


class Handlers(abc.ABC):
    """The decorators of an `App`."""

    def __init__(self) -> None:
        self._filters: list[Json] = []
        self._watched: list[Json] = []
        self._watchers: list[Callable[[PacketCopy], Any]] = []
        self._packet_handlers: list[Callable[[Packet], Any]] = []
        self._handlers: dict[str, list[Callable[..., Any]]] = collections.defaultdict(list)
        self._timers: list[tuple[float, Callable[[], Any]]] = []
        self._tasks: set[asyncio.Future[Any]] = set()
        self._routes = Routes()
        self._loop: asyncio.AbstractEventLoop | None = None

    @overload
    def on_packet_in(self, handler: OnPacket, /) -> OnPacket: ...

    @overload
    def on_packet_in(
        self, match: Match = "", *, switches: Iterable[int] = (), fail_closed: bool | None = None
    ) -> Callable[[OnPacket], OnPacket]: ...

    def on_packet_in(self, match: Any = "", *, switches: Iterable[int] = (), fail_closed: bool | None = None) -> Any:
        """Calls a function that decides on each `Packet` that it asks for. To only look at them, use `watch_packets`.

        `@app.on_packet_in("icmp", switches=[1])` gets such packets although the built-in apps have rules for them,
        where they enter the network. Each one waits for the function, and continues on its way unless a handler claims
        it. Without a match, the function gets only the packets that no rule forwards, which are very few while the app
        `forwarding` runs.

        A function with a match fails closed. Its packets are dropped if it raises an exception or misses the app's
        `deadline`, and while the app has crashed. That ends when you stop the app. With `fail_closed=False`, the
        packets go on in these cases. That is the default without a match.

        Handlers are tried in order until one claims the packet.
        LLDP frames of hosts reach only a handler whose match has `eth_type=0x88cc`.
        """

        def register(handler: OnPacket) -> OnPacket:
            self._require_stopped()
            condition = "" if match is handler else match_json(match)
            dpids = [switch_json(each) for each in switches]
            is_closed = bool(condition) if fail_closed is None else fail_closed
            self._filters.append({"match": condition, "switches": dpids, "failClosed": is_closed})
            call: Callable[[Packet], Any] = handler
            self._packet_handlers.append(_dropping_on_error(call) if is_closed else call)
            return handler

        return register(match) if callable(match) else register

    @overload
    def watch_packets(self, watcher: OnCopy, /) -> OnCopy: ...

    @overload
    def watch_packets(self, match: Match = "", *, switches: Iterable[int] = ()) -> Callable[[OnCopy], OnCopy]: ...

    def watch_packets(self, match: Any = "", *, switches: Iterable[int] = ()) -> Any:
        """Calls a function with a `PacketCopy` of each packet that meets a match, as in `@app.watch_packets("icmp")`.

        The packet itself goes on at once, so the function can neither delay nor change it, even if it fails or the app
        crashes. The copy is made once, where the packet enters the network. It is not made if a policy or the rule of
        an operator has dropped the packet. Without a match, the function gets all packets.

        Watchers get one copy at a time, even `async def` ones. If they are too slow, copies are lost, with a warning.
        """

        def register(watcher: OnCopy) -> OnCopy:
            self._require_stopped()
            condition = "" if match is watcher else match_json(match)
            self._watched.append({"match": condition, "switches": [switch_json(each) for each in switches]})
            self._watchers.append(watcher)
            return watcher

        return register(match) if callable(match) else register

    def on_switch(self, handler: OnSwitch) -> OnSwitch:
        """Calls a function with each `Switch` that is connected at the start, connects, or disconnects."""
        return self._on("switch", handler)

    def on_port(self, handler: OnPort) -> OnPort:
        """Calls a function with each `Port` that is up at the start, comes up, or goes down."""
        return self._on("port", handler)

    def on_link(self, handler: OnLink) -> OnLink:
        """Calls a function with each `Link` that exists at the start, is found, or is lost."""
        return self._on("link", handler)

    def on_host(self, handler: OnHost) -> OnHost:
        """Calls a function with each `Host` that is known at the start, appears, changes, or is gone."""
        return self._on("host", handler)

    def on_flow_removed(self, handler: OnRemoval) -> OnRemoval:
        """Calls a function with a `RemovedFlow` for each stored rule, and each ephemeral one of this app, that is gone.

        A report can be lost while a switch gets a new master, or while the app reconnects.
        """
        return self._on("flow-removed", handler)

    def on_error(self, handler: OnRefusal) -> OnRefusal:
        """Calls a function with each `Refusal` of this app's requests by a switch. By default, they are logged."""
        return self._on("refused", handler)

    def on_start(self, handler: Task) -> Task:
        """Calls a function whenever this copy begins to work: at its start, and each time it takes over as a standby.

        No other handler runs before it has returned, so this is the place to read a `map` into variables. An exception
        ends the app, because its state would be incomplete.
        """
        return self._on("start", handler)

    def on_stop(self, handler: Task) -> Task:
        """Calls a function when the app is stopped, before its rules are removed."""
        return self._on("stop", handler)

    def route(self, method: str, path: str) -> Callable[[OnRequest], OnRequest]:
        """Serves a REST operation at `/api/v1/apps/NAME/api/PATH`, such as `@app.route("PUT", "blocked/{ip}")`.

        The function gets a `Request`, and its result is sent as JSON. To choose the status, it returns a `Response`. A
        `ValueError` becomes 400, and a `KeyError` 404. GET needs a viewer's token, and all other methods an operator's.

        So that a slow operation does not hold up packets, an ordinary function runs on a thread of its own, beside the
        other handlers. An `async def` function shares their thread, so it needs no locks, but must not block.
        """

        def register(handler: OnRequest) -> OnRequest:
            self._routes.add(method, path, handler)
            return handler

        return register

    def after(self, seconds: float, task: Callable[[], Any]) -> None:
        """Calls a function once after a delay, unless the app stops first. Use it only in a handler."""

        async def later() -> None:
            await asyncio.sleep(seconds)
            if rest := self._call(task):
                await rest

        if not self._loop:
            raise RuntimeError("after needs a running app. Call it in a handler, such as on_start")
        self._loop.call_soon_threadsafe(lambda: self._spawn(later()))

    def every(self, seconds: float) -> Callable[[Task], Task]:
        """Calls a function at this interval, or as soon as its last call has returned."""
        if callable(seconds) or seconds <= 0:
            raise ValueError("every needs a positive number of seconds, as in @app.every(10)")

        def register(task: Task) -> Task:
            self._require_stopped()
            self._timers.append((seconds, task))
            return task

        return register

    def _on(self, kind: str, handler: Handler) -> Handler:
        self._require_stopped()
        self._handlers[kind].append(handler)
        return handler

    def _call(self, handler: Callable[..., Any], *arguments: Any) -> Awaitable[None] | None:
        """Calls a handler and logs its exceptions. For an async handler, returns what must still be awaited."""
        try:
            result = handler(*arguments)
        except _EXIT_EXCEPTIONS:
            raise
        except BaseException as error:  # such as that of pytest.fail
            self._failed(getattr(handler, "__name__", "a handler"), error)
            return None
        return self._finish(handler, result) if result is not None and inspect.isawaitable(result) else None

    async def _finish(self, handler: Callable[..., Any], result: Awaitable[Any]) -> None:
        try:
            await result
        except _EXIT_EXCEPTIONS:
            raise
        except BaseException as error:  # such as that of pytest.fail
            self._failed(getattr(handler, "__name__", "a handler"), error)

    def _spawn(self, work: Awaitable[Any]) -> asyncio.Future[Any]:
        task = asyncio.ensure_future(work)
        self._tasks.add(task)  # the event loop holds only a weak reference
        task.add_done_callback(self._tasks.discard)
        return task

    @abc.abstractmethod
    def _require_stopped(self) -> None: ...

    @abc.abstractmethod
    def _failed(self, who: str, error: BaseException) -> None: ...
