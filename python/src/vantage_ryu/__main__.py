"""Implements `vantage ryu`. It runs the apps in a child process, and the gateway in this one."""

from __future__ import annotations

import argparse
import asyncio
import collections
import contextlib
import os
import signal
import socket
import subprocess
import sys

from vantage_sdn import Client, Unavailable, VantageError
from vantage_sdn.credentials import address
from vantage_sdn.gateway import Gateway, add_options
from vantage_sdn.rest import Replicas, log
from vantage_sdn.websocket import Refused

OLD_OPENFLOW_PORT, OPENFLOW_PORT, HTTP_PORT = 6633, 6653, 8181
STOP_SECONDS = 20
NAMESAKE_SECONDS = 8
"""How long to wait for Vantage to notice that an earlier run has ended."""


def parse_options() -> tuple[argparse.Namespace, list[str]]:
    """Returns our own options, and the words for os-ken."""
    parser = argparse.ArgumentParser(
        prog="vantage ryu",
        usage="vantage ryu [OPTIONS] APP...",
        allow_abbrev=False,
        description="Runs Ryu apps unchanged, in place of ryu-manager. An APP is a file or a module. If no Vantage is "
        "running, this starts one. The other options of ryu-manager work too, such as --observe-links, --verbose, "
        "--wsapi-port and --config-file.",
        epilog="Example: vantage ryu --observe-links my_app.py",
    )
    parser.add_argument(
        "--ryu-source",
        metavar="DIRECTORY",
        default=os.environ.get("RYU_SOURCE", ""),
        help="A checkout of Ryu, for its samples such as ryu.app.ofctl_rest (default: $RYU_SOURCE).",
    )
    parser.add_argument(
        "--ofp-tcp-listen-port", type=int, metavar="PORT", help="Port for switches (default: 6653 and 6633)."
    )
    parser.add_argument(
        "--ofp-listen-host",
        metavar="ADDRESS",
        help="Address for switches (default: 127.0.0.1). Any program that reaches it can act as a switch.",
    )
    add_options(parser)
    options, rest = parser.parse_known_args()
    if not rest:
        parser.error("name an app, for example ryu.app.simple_switch_13")
    if options.ryu_source and not os.path.isdir(os.path.join(options.ryu_source, "ryu", "app")):
        parser.error(f"{options.ryu_source} is not a checkout of Ryu, because it lacks the folder ryu/app")
    return options, rest


def python_with_os_ken() -> str:
    """Returns this Python if it has os-ken, so that the apps find the user's packages, and otherwise the system's."""
    check = "from importlib.util import find_spec\nexit(not all(map(find_spec, ['os_ken', 'routes', 'webob'])))"
    for python in dict.fromkeys([sys.executable, "/usr/bin/python3"]):
        with contextlib.suppress(OSError):
            if subprocess.run([python, "-c", check], timeout=60, check=False).returncode == 0:
                return python
    sys.exit(
        "vantage ryu: needs os-ken. On Debian or Ubuntu: sudo apt-get install python3-os-ken python3-routes "
        "python3-webob. Elsewhere: pip install os-ken routes webob"
    )


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def is_free(port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
        return True
    return False


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(1 << 16):
            writer.write(data)
            await writer.drain()


class RyuGateway(Gateway):
    """A gateway that starts its controller, and Vantage if necessary. If one of them ends, all end."""

    def __init__(self, options: argparse.Namespace, words: list[str]) -> None:
        super().__init__(("127.0.0.1", free_port()), options.url, options.clear)
        self._settings, self._words = options, words
        self._host = "127.0.0.1"

    async def serve(self) -> None:
        interrupted = asyncio.Event()  # Unlike an exception, a second signal cannot break off the clean-up.
        for number in (signal.SIGINT, signal.SIGTERM):
            asyncio.get_running_loop().add_signal_handler(number, interrupted.set)
        async with contextlib.AsyncExitStack() as self._cleanup:
            apps = await self._start_apps()
            self._vantage_ended: asyncio.Future[None] = asyncio.get_running_loop().create_future()
            tasks = [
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

    async def _start(self, *command: str, stop_signal=signal.SIGTERM, **options) -> asyncio.subprocess.Process:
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

    async def _start_apps(self) -> asyncio.subprocess.Process:
        listen = "--ofp-listen-host", self._controller[0], "--ofp-tcp-listen-port", str(self._controller[1])
        python = python_with_os_ken()
        environment = {**os.environ, "RYU_SOURCE": self._settings.ryu_source}
        if python != sys.executable:
            environment["VANTAGE_PYTHON_WITHOUT_OS_KEN"] = sys.executable
        return await self._start(
            python, "-B", "-m", "vantage_ryu.manager", *listen, *self._words, env=environment, stop_signal=signal.SIGINT
        )

    @staticmethod
    async def _await_exit(apps: asyncio.subprocess.Process) -> None:
        if (code := await apps.wait()) not in (0, -signal.SIGTERM):
            raise Refused(f"the apps have ended with the exit code {code}")

    async def _attach(self) -> None:
        port = self._settings.ofp_tcp_listen_port
        if self._settings.url or "VANTAGE_URL" in os.environ or await asyncio.to_thread(self._finds_vantage, port):
            await self._await_end_of_namesake()
            if port or self._settings.ofp_listen_host:
                log.warning("Vantage is running already, so the switches connect to its address and port")
        else:
            await self._start_vantage()
        if not port:
            await self._listen_at_old_port()
        await super().serve()

    @staticmethod
    def _finds_vantage(port: int | None) -> bool:
        """Returns whether a Vantage serves this port. One on another port belongs to another controller."""
        if port and is_free(port):
            return False
        try:
            Client().request("GET", "replicas")
        except VantageError as error:
            return not isinstance(error, Unavailable) or error.status != 0
        return True

    async def _await_end_of_namesake(self) -> None:
        """Refuses to replace another `vantage ryu`, which would stop the Vantage that it has started."""
        for _ in range(NAMESAKE_SECONDS):
            try:
                await asyncio.to_thread(self.request, "GET", f"apps/{self.name}")
            except VantageError:
                return
            await asyncio.sleep(1)
        raise Refused(
            "another controller is running already. Either name all Ryu apps in one command, "
            "or give each command its own --ofp-tcp-listen-port"
        )

    def _choose_http_port(self) -> int:
        """Prefers the usual port. A lock decides between commands that start at the same time."""
        with contextlib.suppress(OSError):
            self._cleanup.enter_context(socket.socket(socket.AF_UNIX)).bind("\0vantage-ryu-http")
            if is_free(HTTP_PORT):
                return HTTP_PORT
        return free_port()

    async def _start_vantage(self) -> None:
        port = self._settings.ofp_tcp_listen_port or OPENFLOW_PORT
        self._host = self._settings.ofp_listen_host or self._host
        command = [os.environ.get("VANTAGE", "vantage"), "run", "--apps", "", "--port", str(port), "--bind", self._host]
        http_port = self._choose_http_port()
        self._replicas = Replicas(f"http://127.0.0.1:{http_port}")
        command += ["--http", str(http_port)]
        command += ["--insecure"] if self._settings.ofp_listen_host else []
        log.info("starting Vantage for switches at %s:%d", self._host, port)
        vantage = await self._start(
            *command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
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

    async def _listen_at_old_port(self) -> None:
        """Accepts switches at the port 6633 too, as Ryu does, because many Mininet scripts name it."""

        async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.CancelledError):
                host = address(self._replicas.urls[0])[0] if self._host == "127.0.0.1" else self._host
                from_vantage, to_vantage = await asyncio.open_connection(host, OPENFLOW_PORT)
                await asyncio.gather(copy(reader, to_vantage), copy(from_vantage, writer))

        try:
            self._cleanup.callback((await asyncio.start_server(forward, self._host, OLD_OPENFLOW_PORT)).close)
        except OSError:
            log.warning("another program has the port %d, so switches must use %d", OLD_OPENFLOW_PORT, OPENFLOW_PORT)


RyuGateway(*parse_options()).run()
