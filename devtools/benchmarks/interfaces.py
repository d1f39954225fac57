"""Times the same everyday tasks as a command, as a REST request and as a Python script, and loads the web UI."""

from __future__ import annotations

import json
import os
import shlex
import statistics
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable
from typing import Any, NamedTuple

from on_emulated_switches import Figures, await_ring
from programs import NO_PROXY, Program, Switches, Vantage, listens, until

REPEATS = 3
REPEAT_SECONDS = 2
RULE = "priority=7,ip,nw_dst=192.0.2.1,actions=drop"


class Task(NamedTuple):
    command: str
    request: str
    """The method, the path, and a body if there is one."""
    python: str = ""
    """A call of the client. By default, it sends the request."""


TASKS = (
    Task("switch list", "GET switches", "switches()"),
    Task("port list", "GET ports", "ports()"),
    Task("link list", "GET links", "links()"),
    Task("host list", "GET hosts", "hosts()"),
    Task("topology", "GET topology"),
    Task("flow list", "GET flows", "flows()"),
    Task("flow list 1", "GET switches/1/flows", "flows(1)"),
    Task(f"flow add 1 {RULE}", f'POST switches/1/flows/text {{"text": "{RULE}"}}'),
    Task("group list", "GET groups", "groups()"),
    Task("port counters 1", "GET counters?dpid=1&seconds=1", "counters(1, 1)"),
    Task("link paths 1 3", "GET paths/alternatives?from=1&to=3", "paths(1, 3)"),
    Task("trace --passive h1 h2", "GET trace?from=h1&to=h2"),
    Task("intent list", "GET intents", "intents()"),
    Task("app list", "GET apps"),
    Task("app start forwarding", 'PUT apps/forwarding/state {"state": "running"}'),
    Task("alarm list", "GET alarms"),
    Task("replica list", "GET replicas"),
    Task("partition list", "GET partitions"),
    Task("seer status", "GET seer"),
    Task("export", "GET export", "request('GET', 'export', format='json')"),
)


def _millis(action: Callable[[], object]) -> float:
    """Returns the median time of a few runs. A slow action runs only once."""
    times: list[float] = []
    while len(times) < REPEATS and sum(times) < REPEAT_SECONDS:
        began = time.monotonic()
        action()
        times.append(time.monotonic() - began)
    return 1000 * statistics.median(times)


def _time_task(vantage: Vantage, task: Task) -> Figures:
    method, path, *body = task.request.split(" ", 2)
    call = task.python or f"request({method!r}, {path!r}, {json.loads(body[0]) if body else None})"
    environment = {**os.environ, "PYTHONPATH": str(vantage.checkout / "python/src")}

    def run(*command: object) -> None:
        subprocess.run([*map(str, command)], env=environment, capture_output=True, check=True, timeout=120)

    yield "REST", _millis(lambda: vantage.call(f"/api/v1/{path}", method, body[0].encode() if body else None))
    yield "Python", _millis(lambda: run(sys.executable, "-c", f"import vantage_sdn; vantage_sdn.Client().{call}"))
    yield "command", _millis(lambda: run(vantage.checkout / "vantage", *shlex.split(task.command)))


class Browser(Program):
    """Chromium with an empty cache, driven through WebDriver."""

    name, ports = "Chromium", [9515]

    def start(self) -> None:
        self.spawn("chromedriver", f"--port={self.ports[0]}")
        until(self.name, lambda: listens("127.0.0.1", self.ports[0]))
        options = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-background-networking"]
        options += ["--disable-component-update", f"--user-data-dir={self.directory}/profile"]
        wanted = {"capabilities": {"alwaysMatch": {"goog:chromeOptions": {"args": options}}}}
        self._session = self._post("session", wanted)["sessionId"]

    def _post(self, path: str, body: object) -> Any:
        request = urllib.request.Request(f"http://127.0.0.1:{self.ports[0]}/{path}", json.dumps(body).encode())
        with NO_PROXY.open(request, timeout=120) as response:
            return json.load(response)["value"]

    def millis_until_map(self, url: str, switches: int) -> float:
        """Opens the web UI, and returns how long it takes to draw all switches."""
        self._post(f"session/{self._session}/url", {"url": url})
        script = f"""const done = arguments[0];
            (function check() {{
              const map = document.querySelector('[aria-label^="Map of the network: {switches} switches"]');
              requestAnimationFrame(map ? () => done(performance.now()) : check);
            }})();"""
        return self._post(f"session/{self._session}/execute/async", {"script": script, "args": []})


def interfaces(vantage: Vantage, _: float, switches: int, hosts: int, rules: int) -> Figures:
    """20 tasks through REST, a new Python process and the command line, and the first load of the web UI"""
    with Switches(switches, vantage.hosts) as ring:
        await_ring(vantage, switches)
        time.sleep(2)  # Hosts are learned only at ports that have been probed for a second.
        ring.execute(f"hosts 1 {hosts}")
        until("the hosts", lambda: vantage.has(hosts=hosts))
        lines = (f"table=1,tcp,nw_dst=192.0.2.2,tp_dst={port},actions=output:1" for port in range(rules // switches))
        body = json.dumps({"text": "\n".join(lines)}).encode()
        for dpid in range(1, switches + 1):
            vantage.call(f"/api/v1/switches/{dpid}/flows/text", "POST", body)
        await_ring(vantage, switches)
        for task in TASKS:
            for interface, millis in _time_task(vantage, task):
                yield f"{switches} switches: {task.command.removesuffix(RULE).strip()}: {interface}, ms", millis
        link = json.loads(vantage.call("/api/v1/logins", "POST"))["url"]
        with Browser() as browser:
            yield f"{switches} switches: first load of the web UI, ms", browser.millis_until_map(link, switches)
