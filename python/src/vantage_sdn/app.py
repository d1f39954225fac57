"""Defines `App`, which holds the handlers and runs the loop that calls them."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import contextvars
import dataclasses
import functools
import inspect
import itertools
import json
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from typing import Any, Literal

from .aio import AsyncClient
from .client import Client
from .connection import Connection
from .handlers import Handlers
from .leftovers import Leftovers, Run, paths_of
from .model import Actions, Flow, Frame, Host, Json, Refusal, RemovedFlow, Switch, switch_json
from .outdated import is_outdated
from .packet import Packet, PacketCopy, packet_out
from .rest import Unavailable, VantageError, backoff, log
from .topology import KINDS, Topology
from .watching import Copies
from .websocket import Refused

_DISCOVERY_SECONDS = 5.0
_LOG_INTERVAL_SECONDS = 10.0
_START_SECONDS = 30.0
_SAVE_SECONDS = 1.0

_derives = contextvars.ContextVar("derives", default=False)
"""Whether the running code was called by a handler that is called again after a change of settings."""


class App(Client, Handlers):
    """A network application. Register handlers with the decorators, then call `run`.

    Handlers run on one thread, one at a time. An `async def` handler lets others run while it awaits, and should
    make its requests with `aio`. An exception in a handler is logged, and the app continues. If its replica fails,
    the app reconnects to another one. Only the functions of `route` get other threads.

    Args:
        name: lower-case letters, digits, `-` and `_`. An app ends when another one with its name starts.
        url: as for `Client`.
        order: `"early"` gets packets before the built-in apps. `"late"` gets them after apps like `dhcp`, but
            before `forwarding`.
        deadline: the seconds that a handler has for a packet. By default, one that fails closed has ten, and the packet
            is then dropped. Any other has one, and the packet then goes on to the next app. If there is no next app, a
            handler without a match gets at least ten seconds.
        keep_flows: keeps the app's rules, groups, meters and intents when it starts and stops. By default, they are
            removed when it stops. At its start, it removes those of an earlier run that it has not added again.
        standby: waits until no other copy with this name runs, and then takes over with all its stored rules.
            `VANTAGE_STANDBY=1` does the same.
        settings: the defaults of `settings`.
        public_settings: the names of the settings whose values viewers and the audit log may see. The others are
            secret.
        description: one sentence for the web UI. The default is the first line of the script's docstring.
    """

    def __init__(
        self,
        name: str,
        url: str | Sequence[str] | None = None,
        *,
        order: Literal["early", "late"] = "early",
        deadline: float | None = None,
        keep_flows: bool = False,
        standby: bool = False,
        settings: Mapping[str, Any] | None = None,
        public_settings: Sequence[str] = (),
        description: str = "",
    ) -> None:
        Client.__init__(self, name, url)
        Handlers.__init__(self)
        self._replicas.is_tested = not url
        self.settings: Json = json.loads(json.dumps(dict(settings or {})))
        """The values from `vantage app settings`.

        After a change, the handlers for switches, ports, links and hosts are called again, and replace their rules.
        """
        if isinstance(public_settings, str) or not set(public_settings) <= set(self.settings):
            raise ValueError(f"public_settings must list some of {list(self.settings)}, but got {public_settings!r}")
        self.aio = AsyncClient(self)
        """The same requests as coroutines, for `async def` handlers."""
        self._options: Json = {
            "app": name,
            "order": order,
            **({} if deadline is None else {"deadlineMs": round(deadline * 1000)}),
            "standby": standby or os.environ.get("VANTAGE_STANDBY") == "1",
            "settings": dict(self.settings),
            "publicSettings": list(public_settings),
            "description": (description or sys.modules["__main__"].__doc__ or "").strip().partition("\n")[0][:200],
        }
        self._keep_flows = keep_flows
        self._leftovers: Leftovers | None = None
        self._changes_before_start: list[Callable[[], Any]] = []
        self._event_tasks: set[asyncio.Future[Any]] = set()
        self._failures = 0
        self._outdated = ""
        """The error which has shown that this program cannot work with this version of Vantage."""
        self._copies = Copies(self._watch)
        self._background: tuple[threading.Thread, asyncio.Task[Any]] | None = None
        self._accepted = threading.Event()
        self._connection: Connection | None = None
        self._topology: dict[str, Topology] = {}
        self._logged: dict[str, float] = {}
        self._on_failure: Callable[[BaseException], None] = lambda error: None
        self._ready = threading.Event()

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
        self._changes_before_start.clear()
        self._clear_ephemeral()

    def _store(self, method: str, path: str, item: Json, **query: str) -> Json:
        if not self._topology:
            self._changes_before_start.append(functools.partial(self._store, method, path, item, **query))
        response = super()._store(method, path, item, **query)
        if self._leftovers:
            self._leftovers.keep(path, response.get("keys", []), _derives.get())
        return response

    def _remove(self, path: str, body: Json | None = None) -> None:
        if not self._topology:
            self._changes_before_start.append(functools.partial(self._remove, path, body))
        super()._remove(path, body)

    def _clear_stored(self) -> None:
        self.request("DELETE", "flows", owner=self.name)
        for path in paths_of(self):
            self._remove(path)

    def _clear_ephemeral(self) -> None:
        if self._connection:
            for switch in self.switches():
                self._send({"type": "clear-flows", "dpid": switch_json(switch)})

    def _send(self, message: Json) -> None:
        if connection := self._connection:
            connection.socket.send(message)
            if self._leftovers and self.settings and message["type"] in ("add-flow", "remove-flow"):
                self._leftovers.note_ephemeral(message, _derives.get())
        elif self._ready.is_set():
            raise Unavailable(f"app {self.name} is reconnecting")
        else:
            super()._send(message)

    # ---- running

    def run(self) -> None:
        """Runs the app until Ctrl-C. Exits with a message if Vantage refuses it.

        Inside an event loop, as in Jupyter, it calls `start` instead, and returns.
        """
        logging.basicConfig(level=logging.INFO, format="%(message)s")
        if asyncio._get_running_loop():
            self.start()
            return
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

    def start(self) -> None:
        """Runs the app on a thread of its own until `stop` is called. Returns when it is ready, or stands by."""
        self._require_stopped()
        task: concurrent.futures.Future[Any] = concurrent.futures.Future()
        errors: list[Exception] = []

        async def serve() -> None:
            task.set_result(asyncio.current_task())
            try:
                with contextlib.suppress(asyncio.CancelledError):
                    await self.serve()
            except Exception as error:
                log.warning("%s: %s", self.name, error)
                errors.append(error)
                if self._accepted.is_set():
                    self._on_failure(error)
                self._accepted.set()

        self._accepted.clear()
        thread = threading.Thread(target=asyncio.run, args=[serve()], name=self.name, daemon=True)
        thread.start()
        self._background = thread, task.result()
        if not self._accepted.wait(_START_SECONDS) or errors:
            self.stop()
            raise errors[0] if errors else Unavailable(f"app {self.name} has not started in {_START_SECONDS:.0f} s")

    def stop(self) -> None:
        """Stops an app that `start` has started, as Ctrl-C would."""
        if self._background:
            thread, task = self._background
            with contextlib.suppress(RuntimeError):  # It has ended by itself.
                task.get_loop().call_soon_threadsafe(task.cancel)
            if thread is not threading.current_thread():
                thread.join(_START_SECONDS)

    async def serve(self) -> None:
        """Runs the app in the current event loop until it is cancelled. Raises `VantageError` if it is refused."""
        self._require_stopped()
        self._loop = asyncio.get_running_loop()
        self._copies, self._outdated = Copies(self._watch), ""
        self._topology = {kind: Topology(kind, functools.partial(self._notify, kind)) for kind in KINDS}
        try:
            await self._reconnect_forever()
        finally:
            self._pause()
            self._topology, self._loop = {}, None

    def _pause(self) -> None:
        for task in self._tasks:
            task.cancel()
        self._ready.clear()

    def _stand_by(self, replica: str) -> None:
        log.info("standby: app %s waits at replica %s until no other copy runs", self.name, replica)
        self._accepted.set()

    async def _reconnect_forever(self) -> None:
        subscription = {
            "type": "subscribe",
            "removals": bool(self._handlers["flow-removed"]),
            **self._options,
            "filters": self._filters,
            "watch": self._watched,
            "started": time.time_ns() // 10**6,
        }
        attempts, delays = itertools.count(), backoff()
        lost, warned = "", False
        while True:
            problem = "start it with 'vantage run'"
            for url in self._replicas.urls:
                connection = Connection(url, self._receive, self._stand_by)
                try:
                    await connection.open({**subscription, "attempt": next(attempts)}, self._kinds())
                    # After an outage or a restart of the same replica, the cluster may be new and lack the app's rules.
                    await self._use(connection, may_be_new=warned or connection.replica == lost)
                except (OSError, EOFError, asyncio.TimeoutError, Unavailable) as error:
                    self._end_if_outdated()
                    self._replicas.avoid(url)
                    if self._connection:
                        log.warning("lost replica %s (%s), reconnecting", connection.replica, error)
                        delays, lost, warned = backoff(), connection.replica, False
                        break
                    problem = f"{url}: {error}" if type(error) is ConnectionError else problem
                finally:
                    self._connection = None
                    connection.close()
                    if self._options["standby"]:  # Another copy may take over now.
                        self._pause()
            else:
                if not warned:
                    log.warning("waiting for Vantage at %s: %s", self._replicas.named, problem)
                    warned = True
            await asyncio.sleep(next(delays))

    async def _use(self, connection: Connection, may_be_new: bool) -> None:
        self._replicas.prefer(connection.url)
        self._connection = connection
        is_first = not self._ready.is_set()
        has_new_settings = self._adopt(connection.settings)
        if is_first:
            await self._take_over()
        elif has_new_settings:
            self._apply_settings()
        else:
            self._read_topology(again=may_be_new)
            self._send({"type": "ready"})
        self._end_if_outdated()
        self._spawn(self._watch_replicas(connection))
        if is_first:
            if self._watchers:
                self._spawn(self._copies.deliver())
            for seconds, task in self._timers:
                self._spawn(self._repeat(seconds, task))
            if self.settings and self._leftovers:
                self._spawn(self._repeat(_SAVE_SECONDS, self._save_derived))
            if self._filters and all(each.get("match") == "" for each in self._filters):
                self._spawn(self._warn_about_forwarding())
        log.info("ready: app %s runs at replica %s, %s", self.name, connection.replica, connection.url)
        self._ready.set()
        self._accepted.set()
        try:
            await connection.run(self._event)
        except asyncio.CancelledError:
            for handler in self._handlers["stop"]:
                if rest := self._call(handler):
                    await rest
            try:
                if not self._keep_flows:
                    self._clear_ephemeral()
                    if not connection.has_standby:
                        self._clear_stored()
            except VantageError as error:
                log.warning("the rules of app %s stay until it starts again: %s", self.name, error)
            await connection.socket.finish()
            raise

    def _end_if_outdated(self) -> None:
        if self._outdated:
            raise Refused(f"it ends, because it needs a change. {self._outdated}")

    def _adopt(self, stored: Json) -> bool:
        """Returns whether the settings have changed."""
        before = dict(self.settings)
        self.settings.update({key: stored.get(key, default) for key, default in self._options["settings"].items()})
        return self.settings != before

    def _has_started(self) -> None:
        """Is called when the handlers have seen the network, before anything of an earlier run is removed."""

    def _current_run(self) -> Run:
        return Run()

    async def _take_over(self) -> None:
        """Calls all handlers for the start, and then removes the earlier rules that they have not added again."""
        failures = self._failures
        if not self._keep_flows:
            self._leftovers = Leftovers(self, self._current_run(), is_takeover=self._options["standby"])
        await self._call_start_handlers()
        if self._leftovers:
            for change in self._changes_before_start:
                self._call(change)
        self._read_topology(again=True)
        self._remove_leftovers(failures)

    async def _call_start_handlers(self) -> None:
        if not self._keep_flows:
            self._clear_ephemeral()
        for handler in self._handlers["start"]:
            try:
                if inspect.isawaitable(result := handler()):
                    await result
            except Unavailable:
                raise  # The app reconnects, and tries again.
            except Exception as error:
                log.error("on_start has failed, so the app ends", exc_info=error)
                raise Refused(f"on_start has failed: {type(error).__name__}: {error}") from error

    def _apply_settings(self) -> None:
        """Calls the handlers for the topology again, and then removes those of their rules that are left over."""
        failures = self._failures
        if self._leftovers:
            self._leftovers.add_derived(self._current_run())
        self._read_topology(again=True)
        self._remove_leftovers(failures)

    def _save_derived(self) -> None:
        with contextlib.suppress(Unavailable):  # The next call tries again.
            assert self._leftovers
            self._leftovers.save()

    def _remove_leftovers(self, failures_before: int) -> None:
        """A disconnected switch keeps its leftovers, because the handlers have not seen it."""
        if unfinished := next((task for task in self._event_tasks if not task.done()), None):
            unfinished.add_done_callback(
                lambda task: None if task.cancelled() else self._remove_leftovers(failures_before)
            )
            return
        self._has_started()
        if self._leftovers and not self._leftovers.are_held:
            if self._failures == failures_before:
                connected = [each["id"] for each in self._topology["switch"].items() if each["connected"]]
                self._call(self._leftovers.remove, connected)
            elif self._leftovers.are_left():
                log.warning("the rules of the earlier run stay, because a handler has failed")
                self._leftovers.are_held = True
        if self._connection and not self._outdated:
            self._send({"type": "ready"})

    async def _is_idle(self) -> bool:
        """Returns whether the handlers have seen the present state of the network, and have all returned."""
        for kind in self._kinds() if self._ready.is_set() else []:
            if self._handlers[kind] and not self._topology[kind].knows(
                await asyncio.to_thread(self._list, KINDS[kind].plural)
            ):
                return False
        return not self._event_tasks and self._copies.is_idle

    async def _watch_replicas(self, connection: Connection) -> None:
        while self._connection is connection:
            if await asyncio.to_thread(self._replicas.leave_if_removed, connection.replica):
                connection.socket.close()
            await asyncio.sleep(_DISCOVERY_SECONDS)

    def _kinds(self) -> list[str]:
        return [kind for kind in KINDS if kind == "switch" or self._handlers[kind]]

    def _read_topology(self, again: bool = False) -> None:
        for kind in self._kinds():
            self._topology[kind].replace(self._list(KINDS[kind].plural), again)

    def _event(self, event: Json) -> None:
        kind = event["type"].removesuffix("-changed")
        if kind in KINDS:
            failures = self._failures
            self._topology[kind].change(event[kind], event["change"] == "put")
            if kind == "switch" and self._leftovers and self._leftovers.are_left():
                self._remove_leftovers(failures)
        elif kind == "gap":
            self._read_topology()

    # ---- calling handlers

    def _notify(self, kind: str, item: Any) -> None:
        if isinstance(item, (Switch, Host)) and item.name is None and self._handlers[kind]:  # Events have no names.
            path = f"hosts/{item.mac}" if isinstance(item, Host) else f"switches/{switch_json(item)}"
            with contextlib.suppress(VantageError):
                item = dataclasses.replace(item, name=self.request("GET", path).get("name"))
        before = _derives.set(kind in KINDS and bool(self.settings))
        try:
            for handler in self._handlers[kind]:
                if rest := self._call(handler, item):
                    self._event_tasks.add(task := self._spawn(rest))
                    task.add_done_callback(self._event_tasks.discard)
        finally:
            _derives.reset(before)

    def _receive(self, message: Json) -> None:
        kind = message["type"]
        if kind == "packet-in":
            assert self._connection
            self._offer(Packet(message, self._connection.socket.send, self._send), iter(message["filters"]))
        elif kind == "packet-copy":
            self._copies.add(message)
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
        elif kind == "request":
            self._spawn(self._answer(message))
        elif kind == "settings" and self._adopt(message["settings"]):
            self._call(self._apply_settings)
        elif kind == "settings":
            self._send({"type": "ready"})

    async def _answer(self, message: Json) -> None:
        connection = self._connection
        try:
            status, body = await self._routes.answer(message["request"])
        except Exception as error:
            self._failed("a REST operation", error)
            status, body = 500, "the app has failed. See its log"
        if connection:
            connection.socket.send({"type": "response", "id": message["id"], "status": status, "body": body})

    def _offer(self, packet: Packet, positions: Iterable[int]) -> None:
        for position in positions:
            if packet.settled:
                return
            if rest := self._call(self._packet_handlers[position], packet):
                self._spawn(rest).add_done_callback(
                    lambda done: None if done.cancelled() else self._offer(packet, positions)
                )
                return
        if not packet.settled:
            packet.pass_on()

    def _watch(self, position: int, copy: PacketCopy) -> Awaitable[None] | None:
        return self._call(self._watchers[position], copy)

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

    def _failed(self, who: str, error: BaseException) -> None:
        """Logs a failure. Each kind is logged at most every 10 s, because a handler may fail for every packet."""
        self._failures += 1
        self._on_failure(error)
        if error.__traceback__ and self._connection:  # raised by a handler, so 'vantage app list' should count it
            self._send({"type": "failure", "during": who[:100], "error": f"{type(error).__name__}: {error}"[:250]})
        if is_outdated(error) and self._connection:
            log.error("%s has failed", who, exc_info=error if error.__traceback__ else None)
            self._outdated = f"{type(error).__name__}: {error}"
            self._connection.socket.close()
            return
        kind, now = f"{who} {type(error)}", time.monotonic()
        if now >= self._logged.get(kind, now):
            self._logged[kind] = now + _LOG_INTERVAL_SECONDS
            if error.__traceback__:
                log.error("%s has failed. The app goes on", who, exc_info=error)
            else:
                log.error("%s refuses %s", who, error)
