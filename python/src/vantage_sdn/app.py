"""Defines `App`, which holds the handlers and runs the loop that calls them."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import dataclasses
import functools
import inspect
import itertools
import logging
import signal
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterable, Sequence
from typing import Any, Literal, TypeVar, overload

from .aio import AsyncClient
from .client import Client
from .connection import Connection
from .model import (
    Actions,
    Flow,
    Frame,
    Host,
    Json,
    Link,
    Match,
    Port,
    Refusal,
    RemovedFlow,
    Switch,
    match_json,
    switch_json,
)
from .packet import Packet, packet_out
from .rest import Unavailable, VantageError, backoff, log
from .topology import KINDS, Topology
from .websocket import Refused

OnPacket = TypeVar("OnPacket", bound=Callable[[Packet], Any])
OnSwitch = TypeVar("OnSwitch", bound=Callable[[Switch], Any])
OnPort = TypeVar("OnPort", bound=Callable[[Port], Any])
OnLink = TypeVar("OnLink", bound=Callable[[Link], Any])
OnHost = TypeVar("OnHost", bound=Callable[[Host], Any])
OnRemoval = TypeVar("OnRemoval", bound=Callable[[RemovedFlow], Any])
OnRefusal = TypeVar("OnRefusal", bound=Callable[[Refusal], Any])
Handler = TypeVar("Handler", bound=Callable[..., Any])
Task = TypeVar("Task", bound=Callable[[], Any])

_DISCOVERY_SECONDS = 5.0
_LOG_INTERVAL_SECONDS = 10.0
_EXIT_EXCEPTIONS = (KeyboardInterrupt, SystemExit, GeneratorExit, asyncio.CancelledError)


class App(Client):
    """A network application. Register handlers with the decorators, then call `run`.

    Handlers run on one thread, one at a time. An `async def` handler lets others run while it awaits, and should
    make its requests with `aio`. An exception in a handler is logged, and the app continues. If its replica fails,
    the app reconnects to another one.

    Args:
        name: lower-case letters, digits, `-` and `_`. An app ends when another one with its name starts.
        url: as for `Client`.
        order: `"early"` gets packets before the built-in apps. `"late"` gets them after apps like `dhcp`, but
            before `forwarding`.
        deadline: seconds after which a packet goes on to the next app if this one has not answered. If there is no next
            app, this one gets at least ten seconds.
        keep_flows: keeps the app's rules, groups and meters when it starts and stops. By default they are removed
            at both times.
    """

    def __init__(
        self,
        name: str,
        url: str | Sequence[str] | None = None,
        *,
        order: Literal["early", "late"] = "early",
        deadline: float = 1.0,
        keep_flows: bool = False,
    ) -> None:
        super().__init__(name, url)
        self.aio = AsyncClient(self)
        """The same requests as coroutines, for `async def` handlers."""
        self._options: Json = {"app": name, "order": order, "deadlineMs": round(deadline * 1000)}
        self._keep_flows = keep_flows
        self._has_earlier_rules = not keep_flows
        self._filters: list[Json] = []
        self._packet_handlers: list[Callable[[Packet], Any]] = []
        self._handlers: dict[str, list[Callable[..., Any]]] = collections.defaultdict(list)
        self._timers: list[tuple[float, Callable[[], Any]]] = []
        self._tasks: set[asyncio.Future[Any]] = set()
        self._connection: Connection | None = None
        self._topology: dict[str, Topology] = {}
        self._logged: dict[str, float] = {}
        self._on_failure: Callable[[BaseException], None] = lambda error: None
        self._ready = threading.Event()

    # ---- handlers

    @overload
    def on_packet_in(self, handler: OnPacket, /) -> OnPacket: ...

    @overload
    def on_packet_in(self, match: Match = "", *, switches: Iterable[int] = ()) -> Callable[[OnPacket], OnPacket]: ...

    def on_packet_in(self, match: Any = "", *, switches: Iterable[int] = ()) -> Any:
        """Calls a function with each `Packet` that it asks for.

        `@app.on_packet_in("icmp", switches=[1])` gets such packets although the built-in apps have rules for them,
        once, where they enter the network. A packet that no handler claims continues on its way. Without a match, the
        function gets only the packets that no rule forwards, which are very few while the app `forwarding` runs.

        Handlers are tried in order until one claims the packet.
        LLDP frames of hosts reach only a handler whose match has `eth_type=0x88cc`.
        """

        def register(handler: OnPacket) -> OnPacket:
            self._require_stopped()
            condition = "" if match is handler else match_json(match)
            self._filters.append({"match": condition, "switches": [switch_json(each) for each in switches]})
            self._packet_handlers.append(handler)
            return handler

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

    def on_stop(self, handler: Task) -> Task:
        """Calls a function when the app is stopped, before its rules are removed."""
        return self._on("stop", handler)

    def after(self, seconds: float, task: Callable[[], Any]) -> None:
        """Calls a function once after a delay, unless the app stops first. Use it only in a handler."""

        async def later() -> None:
            await asyncio.sleep(seconds)
            if rest := self._call(task):
                await rest

        asyncio.get_running_loop()  # raises outside of a handler
        self._spawn(later())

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

    def _require_stopped(self) -> None:
        if self._topology:
            raise RuntimeError(f"app {self.name} is running. Register handlers before you start it")

    # ---- calls that need the connection

    def packet_out(self, switch: int | str | Switch, actions: Actions, data: Frame, in_port: int | None = None) -> None:
        """Sends an Ethernet frame from a switch, and returns at once."""
        self._send(packet_out(self._dpid(switch), in_port or "controller", actions, data))

    def broadcast(self, data: Frame) -> None:
        """Sends an Ethernet frame, such as an ARP request, out of all `edge_ports`. It crosses no link."""
        for switch, ports in itertools.groupby(self.edge_ports(), lambda port: port.switch):
            self.packet_out(switch, [port.number for port in ports], data)

    def clear_flows(self) -> None:
        """Removes all rules that were added under this name, ephemeral ones too."""
        super().clear_flows()
        self._clear_ephemeral()

    def _store(self, method: str, path: str, item: Json, **query: str) -> None:
        self._clear_earlier_run()  # needed here if a script adds rules before it calls run
        super()._store(method, path, item, **query)

    def _clear_earlier_run(self) -> None:
        if self._has_earlier_rules:
            self._clear_stored()
            self._has_earlier_rules = False

    def _clear_stored(self) -> None:
        self.request("DELETE", "flows", owner=self.name)
        for kind in ("groups", "meters"):
            for each in self._list(kind, owner=self.name):
                if each["state"] != "PENDING_REMOVE":
                    self.request("DELETE", f"switches/{each['dpid']}/{kind}/{each['id']}")

    def _clear_ephemeral(self) -> None:
        if self._connection:
            for switch in self.switches():
                self._send({"type": "clear-flows", "dpid": switch_json(switch)})

    def _send(self, message: Json) -> None:
        if connection := self._connection:
            connection.socket.send(message)
        elif self._ready.is_set():
            raise Unavailable(f"app {self.name} is reconnecting")
        else:
            super()._send(message)

    # ---- running

    def run(self) -> None:
        """Runs the app until Ctrl-C. Exits with a message if Vantage refuses it."""
        logging.basicConfig(level=logging.INFO, format="%(message)s")
        if threading.current_thread() is threading.main_thread():
            for number in (signal.SIGTERM, getattr(signal, "SIGHUP", signal.SIGTERM)):
                if signal.getsignal(number) == signal.SIG_DFL:
                    signal.signal(number, signal.default_int_handler)
        try:
            asyncio.run(self.serve())
        except KeyboardInterrupt:
            pass
        except Refused as error:
            sys.exit(f"{self.name}: {error}")

    async def serve(self) -> None:
        """Runs the app in the current event loop until it is cancelled. Raises `VantageError` if it is refused."""
        self._require_stopped()
        self._topology = {kind: Topology(kind, functools.partial(self._notify, kind)) for kind in KINDS}
        try:
            await self._reconnect_forever()
        finally:
            for task in self._tasks:
                task.cancel()
            self._topology = {}
            self._ready.clear()

    async def _reconnect_forever(self) -> None:
        subscription = {
            "type": "subscribe",
            "removals": bool(self._handlers["flow-removed"]),
            **self._options,
            "filters": self._filters,
            "started": time.time_ns() // 10**6,
        }
        attempts, delays = itertools.count(), backoff()
        lost, warned = "", False
        while True:
            problem = "start it with 'vantage run'"
            for url in self._replicas.urls:
                connection = Connection(url, self._receive)
                try:
                    await connection.open({**subscription, "attempt": next(attempts)}, self._kinds())
                    # After an outage or a restart of the same replica, the cluster may be new and lack the app's rules.
                    await self._use(connection, may_be_new=warned or connection.replica == lost)
                except (OSError, EOFError, asyncio.TimeoutError, Unavailable) as error:
                    self._replicas.avoid(url)
                    if self._connection:
                        log.warning("lost replica %s (%s), reconnecting", connection.replica, error)
                        delays, lost, warned = backoff(), connection.replica, False
                        break
                    problem = f"{url}: {error}" if type(error) is ConnectionError else problem
                finally:
                    self._connection = None
                    connection.close()
            else:
                if not warned:
                    log.warning("waiting for Vantage at %s: %s", self._replicas.named, problem)
                    warned = True
            await asyncio.sleep(next(delays))

    async def _use(self, connection: Connection, may_be_new: bool) -> None:
        self._replicas.prefer(connection.url)
        self._connection = connection
        is_first = not self._ready.is_set()
        if is_first and not self._keep_flows:
            self._clear_earlier_run()
            self._clear_ephemeral()
        self._read_topology(again=may_be_new)
        self._spawn(self._watch_replicas(connection))
        if is_first:
            for seconds, task in self._timers:
                self._spawn(self._repeat(seconds, task))
            if self._filters and all(each.get("match") == "" for each in self._filters):
                self._spawn(self._warn_about_forwarding())
        log.info("ready: app %s runs at replica %s, %s", self.name, connection.replica, connection.url)
        self._ready.set()
        try:
            await connection.run(self._event)
        except asyncio.CancelledError:
            for handler in self._handlers["stop"]:
                if rest := self._call(handler):
                    await rest
            try:
                if not self._keep_flows:
                    self._clear_ephemeral()
                    self._clear_stored()
            except VantageError as error:
                log.warning("the rules of app %s stay until it starts again: %s", self.name, error)
            await connection.socket.finish()
            raise

    async def _watch_replicas(self, connection: Connection) -> None:
        while self._connection is connection:
            if await asyncio.to_thread(self._replicas.leave_if_removed, connection.replica):
                connection.socket.close()
            await asyncio.sleep(_DISCOVERY_SECONDS)

    def _kinds(self) -> list[str]:
        return [kind for kind in KINDS if kind == "switch" or self._handlers[kind]]

    def _read_topology(self, again: bool = False) -> None:
        self._tables.clear()
        for kind in self._kinds():
            self._topology[kind].replace(self._list(KINDS[kind].plural), again)

    def _event(self, event: Json) -> None:
        kind = event["type"].removesuffix("-changed")
        if kind in KINDS:
            self._topology[kind].change(event[kind], event["change"] == "put")
        elif kind == "gap":
            self._read_topology()

    # ---- calling handlers

    def _notify(self, kind: str, item: Any) -> None:
        if isinstance(item, Switch):
            self._tables[switch_json(item)] = item.forwarding_table
        if isinstance(item, (Switch, Host)) and item.name is None and self._handlers[kind]:  # Events have no names.
            path = f"hosts/{item.mac}" if isinstance(item, Host) else f"switches/{switch_json(item)}"
            with contextlib.suppress(VantageError):
                item = dataclasses.replace(item, name=self.request("GET", path).get("name"))
        for handler in self._handlers[kind]:
            if rest := self._call(handler, item):
                self._spawn(rest)

    def _receive(self, message: Json) -> None:
        kind = message["type"]
        if kind == "packet-in":
            assert self._connection
            self._offer(Packet(message, self._connection.socket.send, self._send), iter(message["filters"]))
        elif kind == "flow-removed":
            self._notify(kind, RemovedFlow(Flow.from_json(message["flow"]), message["reason"]))
        elif kind == "refused":
            refusal = Refusal(int(message["dpid"], 16), message["request"], message["error"])
            if self._handlers[kind]:
                self._notify(kind, refusal)
            elif message["stored"]:  # Usually, the call that has stored it has also raised an exception.
                log.warning("switch %x refuses %s", refusal.switch, refusal)
            else:
                self._failed(f"switch {refusal.switch:x}", VantageError(str(refusal)))
        elif kind == "error":
            self._failed("Vantage", VantageError(message["message"]))

    def _offer(self, packet: Packet, positions: Iterable[int]) -> None:
        for position in positions:
            if packet.settled:
                return
            if rest := self._call(self._packet_handlers[position], packet):
                self._spawn(rest).add_done_callback(lambda done: self._offer(packet, positions))
                return
        if not packet.settled:
            packet.pass_on()

    async def _warn_about_forwarding(self) -> None:
        with contextlib.suppress(VantageError):
            if (await self.aio.request("GET", "apps/forwarding"))["desiredState"].lower() == "running":
                log.warning(
                    "your handler gets few packets, because the rules of the app forwarding carry them. Ask for some,"
                    ' as in on_packet_in("icmp"), or run: vantage app stop forwarding'
                )

    async def _repeat(self, seconds: float, task: Callable[[], Any]) -> None:
        due = time.monotonic()
        while True:
            due = max(due + seconds, time.monotonic())
            await asyncio.sleep(due - time.monotonic())
            if rest := self._call(task):
                await rest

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

    def _failed(self, who: str, error: BaseException) -> None:
        """Logs a failure. Each kind is logged at most every 10 s, because a handler may fail for every packet."""
        self._on_failure(error)
        if error.__traceback__ and self._connection:  # raised by a handler, so 'vantage app list' should count it
            self._send({"type": "failure", "during": who[:100], "error": f"{type(error).__name__}: {error}"[:250]})
        kind, now = f"{who} {type(error)}", time.monotonic()
        if now >= self._logged.get(kind, now):
            self._logged[kind] = now + _LOG_INTERVAL_SECONDS
            if error.__traceback__:
                log.error("%s has failed. The app goes on", who, exc_info=error)
            else:
                log.error("%s refuses %s", who, error)
