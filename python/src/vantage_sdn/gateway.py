"""Implements `vantage gateway`, which presents Vantage's switches to an external OpenFlow controller.

The gateway opens one connection to the controller for each switch. It only relays most messages, because the replicas
decode and execute them. `Session` handles the few that concern the connection itself.
"""

from __future__ import annotations

import argparse
import asyncio
import base64
import contextlib

from .app import App
from .model import Json, Switch
from .rest import Unavailable, VantageError, backoff, log
from .session import Mismatch, Session
from .websocket import Refused

_ANSWER_SECONDS = 5.0
_FIRST_RESERVED_PORT = 0xFFFFFF00
_KNOWN_PORTS = 1000


class Gateway(App):
    """Relays between Vantage and one controller. Its rules stay when it stops.

    Args:
        name: the owner of the controller's rules.
        controller: the host and port where the controller listens.
        url: as for `Client`.
        clear: first removes the rules, groups and meters that external controllers have left.
    """

    def __init__(self, name: str, controller: tuple[str, int], url: str | None = None, clear: bool = False) -> None:
        super().__init__(name, url, keep_flows=True)
        self._options.update(openflow=True, removals=True)
        self._filters += [{}, {"match": "eth_type=0x88cc"}]
        self._controller = controller
        self._clear = clear
        self._connectors: dict[int, asyncio.Future[None]] = {}
        self._sessions: dict[int, Session] = {}
        self._answers: dict[tuple[str, int], asyncio.Future[Json]] = {}
        self.on_switch(self._switch_changed)

    async def serve(self) -> None:
        """Runs the gateway until it is cancelled. Raises `VantageError` if another controller has a switch."""
        self._refusal: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        serving = asyncio.ensure_future(super().serve())
        try:
            done, _ = await asyncio.wait([serving, self._refusal], return_when=asyncio.FIRST_COMPLETED)
            done.pop().result()
        finally:
            serving.cancel()
            await asyncio.wait([serving])

    def _kinds(self) -> list[str]:
        return ["switch", "port"]

    def _read_topology(self, again: bool = False) -> None:
        if self._clear:
            self._clear = False
            entrances = [
                each for each in self._list("flows", table=5) if each["priority"] == 1 and each.get("gotoTable")
            ]
            for owner in {self.name, *(each["owner"] for each in entrances if each["priority"] == 1)}:
                self._clear_entries_of(owner)
        super()._read_topology(again)
        for session in self._sessions.values():
            session.check_ports()

    def _event(self, event: Json) -> None:
        super()._event(event)
        if event["type"] == "port-changed" and (session := self._sessions.get(int(event["port"]["dpid"], 16))):
            session.check_ports()
            self._spawn(self._reconnect_if_replaced(session))

    def _receive(self, message: Json) -> None:
        if message["type"] == "openflow-event":
            if session := self._sessions.get(int(message["dpid"], 16)):
                session.deliver(base64.b64decode(message["data"]))
        elif message["type"] == "openflow":
            if (answer := self._answers.pop((message["dpid"], message["number"]), None)) and not answer.done():
                answer.set_result(message)
        elif message["type"] != "refused":  # The controller has got that as an OpenFlow error.
            super()._receive(message)

    def _switch_changed(self, switch: Switch) -> None:
        if connector := self._connectors.pop(switch.id, None):
            connector.cancel()
        if switch.connected:
            self._connectors[switch.id] = self._spawn(self._stay_connected(switch))

    async def _stay_connected(self, switch: Switch) -> None:
        delays, reported = backoff(), ""
        while True:
            try:
                await asyncio.to_thread(self._clear_if_replaced, switch)
                reader, writer = await asyncio.wait_for(asyncio.open_connection(*self._controller), _ANSWER_SECONDS)
                with contextlib.closing(writer):
                    await self._run(Session(switch, reader, writer, self._ask))
            except Mismatch as mismatch:
                problem, delays = await asyncio.to_thread(self._explain, switch, mismatch), backoff(5, 5)
            except (OSError, EOFError, asyncio.TimeoutError, VantageError) as error:
                reason = "it has closed the connection" if isinstance(error, EOFError) else error
                problem = f"switch {switch.id:x} waits for the controller at %s:%d: " % self._controller + str(reason)
            if problem != reported:
                log.warning("%s", problem)
            reported = problem
            await asyncio.sleep(next(delays))

    async def _reconnect_if_replaced(self, session: Session) -> None:
        """Starts a new session for a switch that was replaced so quickly that it never counted as disconnected."""
        with contextlib.suppress(VantageError):  # Each new connection checks this too.
            is_replaced = await asyncio.to_thread(self._is_replaced, session.switch)
            if is_replaced and self._sessions.get(session.switch.id) is session:
                del self._sessions[session.switch.id]
                self._switch_changed(session.switch)

    def _port_macs(self, switch: Switch) -> list[str]:
        return sorted(port.mac for port in self.ports(switch) if port.number < _FIRST_RESERVED_PORT)[:_KNOWN_PORTS]

    def _is_replaced(self, switch: Switch) -> bool:
        """Returns whether all ports of a switch are new, as in each run of Mininet. If not, it remembers them."""
        known = self.map("ports")
        before, now = known.get(str(switch.id)), self._port_macs(switch)
        if before and now and set(before).isdisjoint(now):
            return True
        if now and now != before:
            known[str(switch.id)] = now
        return False

    def _clear_if_replaced(self, switch: Switch) -> None:
        """Removes the rules of a replaced switch, because they may not fit the new network."""
        if self._is_replaced(switch):
            self._clear_entries_of(self.name, switch)
            self.map("ports")[str(switch.id)] = self._port_macs(switch)
            log.warning("switch %x has only new ports, so it starts without the rules of its predecessor", switch.id)

    async def _run(self, session: Session) -> None:
        self._sessions[session.switch.id] = session
        try:
            await session.run()
        finally:
            if self._sessions.get(session.switch.id) is session:
                del self._sessions[session.switch.id]

    def _explain(self, switch: Switch, mismatch: Mismatch) -> str:
        problem = f"switch {switch.id:x} speaks OpenFlow {switch.openflow}, but the controller needs {mismatch}"
        if str(mismatch) not in ("1.0", "1.3", "1.4"):
            return problem + ". Vantage supports only 1.0, 1.3 and 1.4"
        bridge = "BRIDGE"
        with contextlib.suppress(Unavailable, LookupError):
            bridge = self.ports(switch)[0].name.rpartition("-eth")[0] or bridge  # as Mininet names ports
        return f"{problem}. Run: sudo ovs-vsctl set bridge {bridge} protocols=OpenFlow{str(mismatch).replace('.', '')}"

    async def _ask(self, batch: Json) -> Json:
        """Sends a batch once. The answer lacks `done` if it is unknown whether the switch's master has got it."""
        connection, key = self._connection, (batch["dpid"], batch["number"])
        if not connection:
            return {}
        answer = self._answers[key] = asyncio.get_running_loop().create_future()
        try:
            connection.socket.send(batch)
            waiting: list[asyncio.Future[object]] = [answer, connection.socket.closed]  # type: ignore[list-item]
            await asyncio.wait(waiting, timeout=_ANSWER_SECONDS, return_when=asyncio.FIRST_COMPLETED)
        finally:
            self._answers.pop(key, None)
        result: Json = answer.result() if answer.done() else {}
        if "rival" in result and not self._refusal.done():
            problem = f"switch {int(key[0], 16):x} has the rules of another controller, '{result['rival']}'"
            self._refusal.set_exception(Refused(f"{problem}. Stop that one, and start this one again with --clear"))
        return result


def add_options(parser: argparse.ArgumentParser, name: str) -> None:
    """Adds the options that `vantage gateway` and `vantage ryu` share."""
    parser.add_argument("--name", default=name, help=f"Owner of the controller's rules (default: {name}).")
    parser.add_argument("--clear", action="store_true", help="First removes the rules of earlier external controllers.")
    parser.add_argument("--url", help="REST API of a replica (default: $VANTAGE_URL, or this machine).")


def _address(text: str) -> tuple[str, int]:
    host, _, port = text.removeprefix("tcp:").rpartition(":")
    if not port.isdigit() or not 0 < int(port) < 65536:
        raise argparse.ArgumentTypeError(f"'{text}' must be HOST:PORT or PORT, for example 127.0.0.1:6633")
    return host.strip("[]") or "127.0.0.1", int(port)


def main() -> None:
    """Runs `vantage gateway`."""
    parser = argparse.ArgumentParser(
        prog="vantage gateway",
        description="Lets an OpenFlow controller control the switches through Vantage. To the controller, each switch "
        "appears as one OpenFlow connection. Vantage stores its rules, and they stay when the controller stops.",
        epilog="Example: vantage gateway 127.0.0.1:6633",
    )
    parser.add_argument("controller", type=_address, metavar="HOST:PORT", help="Where the controller listens.")
    add_options(parser, "gateway")
    options = parser.parse_args()
    Gateway(options.name, options.controller, options.url, options.clear).run()


if __name__ == "__main__":
    main()
