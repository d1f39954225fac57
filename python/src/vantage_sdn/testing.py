"""Runs an app on simulated switches, in pytest or any other test. Needs `vantage`, but neither root nor Mininet.

with Network("ring,4", "my_app.py") as net:
    assert net.ping("h1", "h3")
"""

from __future__ import annotations

import asyncio
import atexit
import base64
import contextlib
import functools
import json
import os
import runpy
import select
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any
from unittest import mock

from .app import App
from .client import Client
from .launcher import launcher
from .model import Frame, frame_bytes
from .rest import Replicas, VantageError

_TIMEOUT_SECONDS = 60
_START_SECONDS = 600  # in a checkout, the launcher may have to build first

Replicas.simulated_url = ""


@functools.cache
def _simulator() -> subprocess.Popen[str]:
    """Starts the process that simulates the networks. It ends when this Python process ends."""
    process = subprocess.Popen([launcher(), "simulate"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    atexit.register(process.communicate, timeout=_TIMEOUT_SECONDS)
    return process


def _call_simulator(command: str, seconds: float = 0, **arguments: Any) -> Any:
    process = _simulator()
    assert process.stdin and process.stdout
    print(json.dumps({"command": command, "seconds": seconds, **arguments}), file=process.stdin, flush=True)
    answered = select.select([process.stdout], [], [], seconds + _START_SECONDS)[0]
    line = process.stdout.readline() if answered else ""
    if not line:
        process.kill()
        _simulator.cache_clear()
        raise VantageError("'vantage simulate' has ended or does not answer. Its errors are above")
    answer = json.loads(line)
    if "error" in answer:
        raise VantageError(answer["error"])
    return answer["result"]


def _is_idle(app: App) -> bool:
    """Asks the app on its own thread, which answers only between two handlers."""
    if not app._background or app._background[1].done():
        return True
    return asyncio.run_coroutine_threadsafe(app._is_idle(), app._background[1].get_loop()).result(_TIMEOUT_SECONDS)


def load(file: str | Path) -> App:
    """Executes a script with fresh variables, and returns the app on which it calls `run`. The app is not started."""
    found: list[App] = []
    file = Path(file, "main.py") if Path(file).is_dir() else file
    with mock.patch.object(App, "run", lambda app: found.append(app)), mock.patch.object(sys, "argv", [str(file)]):
        with mock.patch.object(sys, "path", [str(Path(file).resolve().parent), *sys.path]):
            runpy.run_path(str(file), run_name="__main__")
    if not found:
        raise ValueError(f"{file} does not call app.run()")
    return found[0]


class Network(Client):
    """A real controller with simulated OpenFlow 1.3 switches and hosts, for a `with` block.

    Only one network can exist at a time. Meanwhile, every `Client` and `App` of this process talks to it.

    Host hK has the IP address 10.0.0.K and the MAC address K, as with `mn --mac`. An exception in a handler, or a
    message that Vantage refuses, is raised by the next call here, or at the end of the block. Maps belong to a name, so
    read those of an app with `Client("its-name").map(...)`.

    Args:
        topology: `single,3`, `linear,4`, `ring,4`, `tree,2,2`, `fattree,4`, `torus,3,3`, `internet2` or a GraphML file.
        apps: the apps to test, or their files as for `load`. They run when the block begins, and all links are known.
            A folder with a `main.py` is the working directory meanwhile, as for an installed app.
        built_in: built-in apps to run beside them, such as `forwarding`.
    """

    def __init__(self, topology: str, *apps: App | str | Path, built_in: Iterable[str] = ()) -> None:
        super().__init__("test")
        self._replicas.is_tested = True
        self.url = ""
        """The URL of the REST API and the web UI."""
        self._start: dict[str, Any] = {"topology": topology, "apps": list(built_in)}
        self._apps = apps
        self._running: list[App] = []
        self._failures: list[BaseException] = []
        self._closing = contextlib.ExitStack()

    def __enter__(self) -> Network:
        self.url = _call_simulator("start", **self._start)
        self._closing.callback(_call_simulator, "stop")
        self._closing.enter_context(mock.patch.object(Replicas, "simulated_url", self.url))
        self._closing.enter_context(mock.patch.dict(os.environ, VANTAGE_URL=self.url)).pop("VANTAGE_TOKEN", None)
        try:
            for app in self._apps:
                self.start(app)
        except BaseException:
            self._closing.close()
            raise
        return self

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        self._closing.close()
        if kind is None:
            self._check()

    def start(self, app: App | str | Path) -> Callable[[], None]:
        """Starts one more app, on its own thread. Returns a function that stops it before the end of the block."""
        if not isinstance(app, App) and Path(app).is_dir():
            app = Path(app).resolve()
            self._closing.callback(os.chdir, Path.cwd())
            os.chdir(app)
        loaded = app if isinstance(app, App) else load(app)
        loaded._on_failure = self._failures.append
        self._closing.callback(loaded.stop)
        loaded.start()
        self._running.append(loaded)
        self.settle()
        return loaded.stop

    def settle(self) -> None:
        """Waits until the apps have handled all changes of switches, ports, links and hosts, and the rules follow.

        `ping`, `ping_all`, `reaches` and `send` do this first.
        """
        self.until(lambda: all(map(_is_idle, self._running)) and self.request("GET", "convergence")["converged"])

    def _check(self) -> None:
        if self._failures:
            first = self._failures[0]
            self._failures.clear()
            raise first

    def _do(self, command: str, **arguments: Any) -> Any:
        if command not in ("received", "link"):
            self.settle()
        result = _call_simulator(command, **arguments)
        self._check()
        return result

    def ping(self, src: str, dst: str, timeout: float = 2) -> bool:
        """Returns whether one ping is answered within this many seconds."""
        return bool(self._do("ping", src=src, dst=dst, seconds=timeout))

    def ping_all(self) -> bool:
        """Returns whether every host can ping every other."""
        return bool(self._do("ping-all"))

    def reaches(self, src: str, dst: str, traffic: str, timeout: float = 2) -> bool:
        """Returns whether one packet arrives. `traffic` is, for example, `tcp/80` or `udp/53`."""
        return bool(self._do("reach", src=src, dst=dst, traffic=traffic, seconds=timeout))

    def send(self, host: str, frame: Frame) -> None:
        """Lets a host send an Ethernet frame."""
        self._do("send", src=host, data=base64.b64encode(frame_bytes(frame)).decode())

    def received(self, host: str) -> list[bytes]:
        """Returns the last 1,000 frames that have reached a host, whatever their destination, except LLDP probes."""
        return [base64.b64decode(frame) for frame in self._do("received", dst=host)]

    def link(self, a: str, b: str, up: bool) -> None:
        """Sets the link between two switches, such as `s1` and `s2`, up or down. Waits until the controller knows."""
        self._do("link", src=a, dst=b, up=up)

    def until(self, condition: Callable[[], Any], timeout: float = 30) -> None:
        """Waits until a function returns something true. Raises AssertionError after this many seconds."""
        end = time.monotonic() + timeout
        while not condition():
            self._check()
            if time.monotonic() > end:
                raise AssertionError(f"the condition was not met within {timeout} s")
            time.sleep(0.01)
        self._check()
