"""Implements `vantage gateway`, which presents Vantage's switches to an external OpenFlow controller (ADR 54)."""

from __future__ import annotations

import argparse
import asyncio
import contextlib
import functools
import math
import sys
import time

from . import openflow as of
from .app import App
from .client import Client
from .model import Switch
from .rest import NotFound, Replicas, Unavailable, VantageError, backoff, log
from .session import ControllerConnection, Mismatch, Session
from .stream import Disconnected, SwitchStream
from .websocket import Refused

_MODE = "configuration/gateway.openflow"
"""While this has a value, the replicas leave the switches to an external controller with that version."""

_CONNECT_SECONDS = 30.0
_QUIET_SECONDS = 3.0


class Gateway(App):
    """Opens one connection to a controller for each switch. The switches keep their rules when it stops.

    Args:
        controller: the host and port where the controller listens.
        url: as for `Client`.
        clear: first removes all rules, groups and meters from the switches that are connected.
    """

    def __init__(self, controller: tuple[str, int], url: str | None = None, clear: bool = False) -> None:
        super().__init__("gateway", url, keep_flows=True)
        self._controller = controller
        self._clear = clear
        self._uncleared: set[int] = set()
        self._connectors: dict[int, asyncio.Future[None]] = {}
        self._first_connection: ControllerConnection | None = None
        self.on_switch(self._switch_changed)

    async def serve(self) -> None:
        """Runs the gateway until it is cancelled. Raises `VantageError` if Vantage refuses it."""
        # The hello names the controller's version. The first switch gets this connection, so that none is wasted.
        self._first_connection = await self._await_controller()
        hello = self._first_connection.hello
        versions = (of.VERSION_13, of.VERSION_14, of.VERSION_10)
        usable = [each for each in (hello[0], *versions) if each in versions and of.offers(hello, each)]
        self._newest_version, self._version = hello[0], usable[0] if usable else of.VERSION_13
        await super().serve()

    async def _await_controller(self) -> ControllerConnection:
        delays, warning_time = backoff(longest=0.2), time.monotonic() + _QUIET_SECONDS
        while True:
            try:
                return await asyncio.wait_for(self._connect(), _CONNECT_SECONDS)
            except (OSError, EOFError, asyncio.TimeoutError) as error:
                if time.monotonic() > warning_time:
                    warning_time = math.inf
                    log.warning("waiting for the controller at %s:%d: %s", *self._controller, str(error) or "no hello")
                await asyncio.sleep(next(delays))

    async def _connect(self) -> ControllerConnection:
        first, self._first_connection = self._first_connection, None
        if first and not first.reader.at_eof():
            return first
        reader, writer = await asyncio.open_connection(*self._controller)
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(writer.close)
            header = await reader.readexactly(of.HEADER_BYTES)
            if header[1] != of.HELLO:
                raise ConnectionError("it has not begun with an OpenFlow hello")
            body = await reader.readexactly(max(0, int.from_bytes(header[2:4], "big") - of.HEADER_BYTES))
            on_failure.pop_all()
        return ControllerConnection(reader, writer, header + body)

    def _read_topology(self, again: bool = False) -> None:
        if self._clear:
            self._clear, self._uncleared = False, {each.id for each in self.switches() if each.connected}
        try:
            self.request("PUT", _MODE, {"value": of.version_name(self._version)})
        except VantageError as error:
            raise (error if isinstance(error, Unavailable) else Refused(str(error))) from None
        super()._read_topology()

    def _switch_changed(self, switch: Switch) -> None:
        if not switch.connected and switch.id in self._connectors:
            self._connectors.pop(switch.id).cancel()
        elif switch.connected and switch.id not in self._connectors:
            self._connectors[switch.id] = self._spawn(self._stay_connected(switch.id))

    async def _stay_connected(self, dpid: int) -> None:
        delays, reported = backoff(), ""
        while True:
            problem = ""
            try:
                await self._serve_switch(dpid)
            except Disconnected:
                delays = backoff()
            except Mismatch as mismatch:
                problem, delays = await asyncio.to_thread(self._explain, dpid, mismatch.args[0]), backoff(5, 5)
            except EOFError:
                problem = "the controller has closed the connection"
            except (OSError, VantageError) as error:
                problem = str(error)
            if problem and problem != reported:
                log.warning("switch %x: %s", dpid, problem)
            reported = problem
            await asyncio.sleep(next(delays))

    async def _serve_switch(self, dpid: int) -> None:
        stream = SwitchStream(self._replicas, dpid)

        async def talk() -> None:
            if dpid in self._uncleared:
                await _clear(stream)
                self._uncleared.remove(dpid)
            controller = await self._await_controller()
            with contextlib.closing(controller.writer):
                await Session(stream, controller).run()

        await stream.run(talk)

    def _explain(self, dpid: int, version: int) -> str:
        if self._version == version or self._newest_version not in (self._version, of.VERSION_14 + 1):
            needed = of.version_name(self._newest_version)
            return f"the controller needs OpenFlow {needed}, but Vantage supports only 1.0, 1.3 and 1.4"
        bridge, needed = "BRIDGE", of.version_name(self._version)
        with contextlib.suppress(Unavailable, LookupError):
            bridge = self.ports(dpid)[0].name.rpartition("-eth")[0] or bridge  # as Mininet names ports
        return (
            f"it speaks OpenFlow {of.version_name(version)}, but the controller needs {needed}. "
            f"Run: sudo ovs-vsctl set bridge {bridge} protocols=OpenFlow{needed.replace('.', '')}"
        )


async def _clear(stream: SwitchStream) -> None:
    stream.send([*of.clearing(stream.version), of.barrier(stream.version)])
    await stream.finished.wait()


async def release(url: str | None) -> str:
    """Empties the connected switches and gives all switches back to Vantage. Returns what has happened."""
    client, replicas = Client(url=url), Replicas(url)
    try:
        client.request("GET", _MODE)
    except NotFound:
        return "Vantage controls the switches already"
    with contextlib.suppress(NotFound):
        client.request("GET", "apps/gateway")
        raise VantageError("the gateway or 'vantage ryu' is still running. Stop it first")
    replicas.discover()
    streams = [SwitchStream(replicas, each.id) for each in client.switches() if each.connected]
    await asyncio.gather(*(each.run(functools.partial(_clear, each)) for each in streams))
    client.request("DELETE", _MODE)
    return "Vantage controls the switches again. To forward packets, run: vantage app start forwarding"


def add_options(parser: argparse.ArgumentParser) -> None:
    """Adds the options that `vantage gateway` and `vantage ryu` share."""
    parser.add_argument("--clear", action="store_true", help="First empties the tables of the connected switches.")
    parser.add_argument("--url", help="REST API of a replica (default: $VANTAGE_URL, or this machine).")


def _address(text: str) -> tuple[str, int]:
    host, _, port = text.removeprefix("tcp:").rpartition(":")
    if not port.isdigit() or not 0 < int(port) < 65536:
        raise argparse.ArgumentTypeError(f"'{text}' must be HOST:PORT or PORT, for example 127.0.0.1:6654")
    return host.strip("[]") or "127.0.0.1", int(port)


def main() -> None:
    """Runs `vantage gateway`."""
    parser = argparse.ArgumentParser(
        prog="vantage gateway",
        description="Lets an OpenFlow controller control the switches through Vantage. To the controller, each switch "
        "appears as one OpenFlow connection. It owns the switches until you release them, even after it has stopped.",
        epilog="Example: vantage gateway 127.0.0.1:6654",
    )
    task = parser.add_mutually_exclusive_group(required=True)
    task.add_argument("controller", nargs="?", type=_address, metavar="HOST:PORT", help="Where the controller listens.")
    task.add_argument("--release", action="store_true", help="Empties the switches, and gives them back to Vantage.")
    add_options(parser)
    options = parser.parse_args()
    try:
        if options.release:
            print(asyncio.run(release(options.url)))
        else:
            Gateway(options.controller, options.url, options.clear).run()
    except (VantageError, Disconnected) as error:
        sys.exit(f"vantage gateway: {error}")


if __name__ == "__main__":
    main()
