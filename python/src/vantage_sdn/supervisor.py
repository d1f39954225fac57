"""Runs another controller as a child process behind the gateway, for `vantage ryu` and `vantage pox`."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import os
import signal
import socket
import subprocess
from dataclasses import dataclass
from typing import Any

from .client import Client
from .credentials import address
from .gateway import Gateway
from .rest import Replicas, Unavailable, VantageError, log
from .websocket import Refused

OLD_OPENFLOW_PORT, OPENFLOW_PORT, HTTP_PORT = 6633, 6653, 8181
STOP_SECONDS = 20
NAMESAKE_SECONDS = 8
"""How long to wait for Vantage to notice that an earlier run has ended."""


def free_port() -> int:
    """Returns a port of 127.0.0.1 at which nothing listens."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def _is_free(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
        return True
    return False


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(1 << 16):
            writer.write(data)
            await writer.drain()


@dataclass(frozen=True)
class Controller:
    """How to start a controller, and where its user expects the switches to connect."""

    command: list[str]
    environment: dict[str, str]
    private_port: int
    """The command makes the controller listen at this port of 127.0.0.1."""
    host: str | None
    port: int | None
    port_option: str
    """How the user chooses `port`, for error messages."""


class Supervisor(Gateway):
    """A gateway that starts its controller, and Vantage if necessary. If one of them ends, all end."""

    def __init__(self, controller: Controller, url: str | None, clear: bool) -> None:
        super().__init__(("127.0.0.1", controller.private_port), url, clear)
        self._child = controller
        self._has_url = bool(url) or "VANTAGE_URL" in os.environ
        self._host = "127.0.0.1"

    async def serve(self) -> None:
        """Runs until a signal arrives. Raises `VantageError` if a child process fails."""
        interrupted = asyncio.Event()  # Unlike an exception, a second signal cannot break off the clean-up.
        for number in (signal.SIGINT, signal.SIGTERM):
            asyncio.get_running_loop().add_signal_handler(number, interrupted.set)
        async with contextlib.AsyncExitStack() as self._cleanup:
            environment = {**os.environ, **self._child.environment}
            apps = await self._start_process(*self._child.command, env=environment, stop_signal=signal.SIGINT)
            self._vantage_ended: asyncio.Future[None] = asyncio.get_running_loop().create_future()
            tasks: list[asyncio.Future[Any]] = [
                asyncio.ensure_future(each) for each in (self._await_exit(apps), self._attach(), interrupted.wait())
            ]
            tasks.append(self._vantage_ended)
            try:
                done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
                done.pop().result()
            finally:
                for task in tasks:
                    task.cancel()
                await asyncio.wait(tasks)

    async def _start_process(
        self, *command: str, stop_signal: int = signal.SIGTERM, **options: Any
    ) -> asyncio.subprocess.Process:
        # Ctrl-C reaches only this process, which stops the children in order. If it is killed, the kernel stops them.
        process = await asyncio.create_subprocess_exec(
            "setpriv", "--pdeathsig", "TERM", *command, start_new_session=True, **options
        )

        async def stop() -> None:
            with contextlib.suppress(ProcessLookupError):
                process.send_signal(stop_signal)
                try:
                    await asyncio.wait_for(process.wait(), STOP_SECONDS)
                except asyncio.TimeoutError:
                    process.kill()

        self._cleanup.push_async_callback(stop)
        return process

    @staticmethod
    async def _await_exit(apps: asyncio.subprocess.Process) -> None:
        if (code := await apps.wait()) not in (0, -signal.SIGTERM):
            raise Refused(f"the apps have ended with the exit code {code}")

    async def _attach(self) -> None:
        port = self._child.port
        is_running = self._has_url or await asyncio.to_thread(self._finds_vantage, port)
        if is_running:
            await self._await_end_of_namesake()
            if port or self._child.host:
                log.warning("Vantage is running already, so the switches connect to its address and port")
        else:
            await self._start_vantage()
        # A 'vantage run' that was started earlier listens there itself.
        if not port and not await self._listen_at_old_port() and not is_running:
            log.warning("another program has the port %d, so switches must use %d", OLD_OPENFLOW_PORT, OPENFLOW_PORT)
        await super().serve()

    @staticmethod
    def _finds_vantage(port: int | None) -> bool:
        """Returns whether a Vantage serves this port. One on another port belongs to another controller."""
        if port and _is_free(port):
            return False
        try:
            Client().request("GET", "replicas")
        except VantageError as error:
            return not isinstance(error, Unavailable) or error.status != 0
        return True

    async def _await_end_of_namesake(self) -> None:
        """Refuses to replace another such command, which would stop the Vantage that it has started."""
        for _ in range(NAMESAKE_SECONDS):
            try:
                await asyncio.to_thread(self.request, "GET", f"apps/{self.name}")
            except VantageError:
                return
            await asyncio.sleep(1)
        raise Refused(
            "another controller is running already. Either name all apps in one command, "
            f"or give each command its own {self._child.port_option}"
        )

    def _choose_http_port(self) -> int:
        """Prefers the usual port. A lock decides between commands that start at the same time."""
        with contextlib.suppress(OSError):
            self._cleanup.enter_context(socket.socket(socket.AF_UNIX)).bind("\0vantage-ryu-http")
            if _is_free(HTTP_PORT):
                return HTTP_PORT
        return free_port()

    async def _start_vantage(self) -> None:
        port = self._child.port or OPENFLOW_PORT
        self._host = self._child.host or self._host
        command = [os.environ.get("VANTAGE", "vantage"), "run", "--apps", "", "--port", str(port), "--bind", self._host]
        http_port = self._choose_http_port()
        self._replicas = Replicas(f"http://127.0.0.1:{http_port}")
        command += ["--http", str(http_port)]
        command += ["--insecure"] if self._child.host else []
        log.info("starting Vantage for switches at %s:%d", self._host, port)
        vantage = await self._start_process(
            *command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
        assert vantage.stdout
        last_lines: collections.deque[str] = collections.deque(maxlen=3)
        async for line in vantage.stdout:
            last_lines.append(line.decode(errors="replace").strip())
            if last_lines[-1].startswith("Map of the network"):
                log.info("%s", last_lines[-1])
                self._spawn(self._show_problems(vantage.stdout))
                return
        raise Refused("Vantage has not started: " + " ".join(last_lines))

    async def _show_problems(self, output: asyncio.StreamReader) -> None:
        async for line in output:
            if b" WARN " in line or b" ERROR " in line:
                log.warning("Vantage: %s", line.decode(errors="replace").strip())
        if not self._vantage_ended.done():
            self._vantage_ended.set_exception(Refused("the Vantage that this command has started has ended"))

    async def _listen_at_old_port(self) -> bool:
        """Accepts switches at the port 6633 too, which many Mininet scripts name. Returns false if it is in use."""

        async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.CancelledError):
                host = address(self._replicas.urls[0])[0] if self._host == "127.0.0.1" else self._host
                from_vantage, to_vantage = await asyncio.open_connection(host, OPENFLOW_PORT)
                await asyncio.gather(_copy(reader, to_vantage), _copy(from_vantage, writer))

        try:
            self._cleanup.callback((await asyncio.start_server(forward, self._host, OLD_OPENFLOW_PORT)).close)
        except OSError:
            return False
        return True
