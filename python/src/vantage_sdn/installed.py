"""Runs an installed app for the supervisor of a replica, whose side is the class `AppProcess`.

The arguments are the app's name, its jar, the folder in which it runs, and its script.
"""

from __future__ import annotations

import asyncio
import contextlib
import faulthandler
import hmac
import json
import math
import os
import runpy
import secrets
import subprocess
import sys
import time
import traceback
import zipfile
from collections.abc import Awaitable, Callable, Iterable
from pathlib import Path
from typing import Any, NoReturn

import vantage_sdn

from .leftovers import Run
from .packet import Packet

NAME, JAR, FOLDER, SCRIPT = sys.argv[1:]
TOKEN = os.environ["VANTAGE_TOKEN"].encode()
REPORTS = os.dup(1)

START_SECONDS = 300
"""The time for the script to reach `app.run()`, for its `on_start` handlers, and for any async event handler."""
HANDLER_SECONDS = 15
"""How long a handler may overrun its deadline. One request of it may take ten seconds."""
NICENESS = 10


def report(phase: str, seconds: int) -> None:
    """Announces the next report within some seconds. If that fails, the log shows where the app hung."""
    faulthandler.dump_traceback_later(seconds - 1, file=2)
    os.write(REPORTS, f"{phase} {seconds}\n".encode())


class InstalledApp(vantage_sdn.App):
    """Always a standby at its own replica. The cluster removes its rules when it is stopped."""

    has_run = False

    def __init__(self, name: str = NAME, url: object = None, **options: Any) -> None:
        options["standby"] = True
        super().__init__(NAME, **options)
        self._phase = "STARTING"
        self._timeout = self._handler_timeout = HANDLER_SECONDS + math.ceil(
            self._options.get("deadlineMs", 1000) / 1000
        )
        self._next_report = 0.0
        self._last_packet: Packet | None = None
        self._unanswered_since = 0.0
        self._task_times: dict[asyncio.Future[Any], float] = {}

    async def serve(self) -> None:
        InstalledApp.has_run = True
        watchdog = asyncio.ensure_future(self._report_forever())
        try:
            await super().serve()
        finally:
            watchdog.cancel()

    async def _report_forever(self) -> None:
        while True:
            self._report()
            await asyncio.sleep(1)
            self._task_times = {task: self._task_times.get(task, time.monotonic()) for task in self._event_tasks}
            if any(time.monotonic() - began > START_SECONDS for began in self._task_times.values()):
                end_with_tasks(f"an async handler has not returned for {START_SECONDS} s")
            is_awaited = self._last_packet and not self._last_packet.settled
            if is_awaited and time.monotonic() - self._unanswered_since > self._timeout:
                end_with_tasks(f"its async handlers have answered no packet for {self._timeout} s")

    def _report(self, phase: str = "") -> None:
        self._phase = max(self._phase, phase or self._phase, key=["STARTING", "READY", "PROVEN"].index)
        self._next_report = time.monotonic() + 1
        report(self._phase, self._timeout)

    def _call(self, handler: Callable[..., Any], *arguments: Any) -> Awaitable[None] | None:
        if time.monotonic() > self._next_report:  # Many quick handlers in a row may occupy the loop for long.
            self._report()
        return super()._call(handler, *arguments)

    def _offer(self, packet: Packet, positions: Iterable[int]) -> None:
        if not self._last_packet or self._last_packet.settled:
            self._unanswered_since = time.monotonic()
        self._last_packet = packet
        super()._offer(packet, positions)

    def _stand_by(self, replica: str) -> None:
        super()._stand_by(replica)
        self._report("READY")

    def _pause(self) -> None:
        self._last_packet = None
        super()._pause()

    async def _call_start_handlers(self) -> None:
        self._timeout = START_SECONDS
        self._report("READY")
        too_late = f"on_start has not returned within {START_SECONDS} s"
        alarm = asyncio.get_running_loop().call_later(START_SECONDS, end_with_tasks, too_late)
        try:
            await super()._call_start_handlers()
        finally:
            alarm.cancel()
            self._timeout = self._handler_timeout
            self._report()

    def _has_started(self) -> None:
        self._report("PROVEN")

    def _current_run(self) -> Run:
        # Viewers can read maps, so the result must not reveal secret settings.
        settings = hmac.digest(TOKEN, json.dumps(self.settings, sort_keys=True).encode(), "sha256").hex()
        return Run(Path(JAR).stem, settings if self.settings else "")

    def _clear_stored(self) -> None:
        """Leaves the rules to the next version."""


def end(reason: str) -> NoReturn:
    """Ends the process, whatever its threads do. The supervisor shows the last line as the reason."""
    print(reason, flush=True)
    os._exit(1)


def end_with_tasks(reason: str) -> NoReturn:
    for task in asyncio.all_tasks():
        task.print_stack()
    end(reason)


def isolate() -> None:
    """Lets this process and its children yield to the replica, and end with it."""
    os.dup2(2, 1)
    os.setsid()
    os.nice(NICENESS)
    # Linux may share the CPU between sessions first, and ends the process with the highest score if memory runs out.
    for setting, value in ("autogroup", NICENESS), ("oom_score_adj", 1000):
        with contextlib.suppress(OSError):
            Path("/proc/self", setting).write_text(str(value))
    # A process of its own waits for the end of the input, because a thread would die or hang with the app.
    # A variable marks the children that leave the process group.
    mark = secrets.token_hex(8)
    script = f"""trap '' HUP INT TERM
        read _
        kill -KILL $(grep -lsz VANTAGE_COPY={mark} /proc/[0-9]*/environ | cut -d/ -f3) 0"""
    subprocess.Popen(["sh", "-c", script, "vantage-app"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    os.environ["VANTAGE_COPY"] = mark
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)


def unpack() -> None:
    """Brings the app's files to the state in which they were installed, and enters their folder."""
    os.makedirs(os.environ["STATE_DIRECTORY"], exist_ok=True)
    with zipfile.ZipFile(JAR) as jar:
        for name in jar.namelist():
            file, content = Path(FOLDER, name), jar.read(name)
            if not name.startswith("META-INF/") and not (file.is_file() and file.read_bytes() == content):
                unpacked = jar.extract(name, FOLDER)
                if content.startswith((b"#!", b"\x7fELF")):
                    os.chmod(unpacked, 0o755)
    os.chdir(FOLDER)
    sys.path[0] = FOLDER


def explain(error: Exception) -> str:
    """Returns one line that says what is wrong, and where."""
    if isinstance(error, ModuleNotFoundError) and error.name and "." not in error.name:
        wanted = f"-r {FOLDER}/requirements.txt" if Path(FOLDER, "requirements.txt").exists() else error.name
        return (
            f"{SCRIPT} needs the Python package {error.name}. On every replica, run '{sys.executable} -m pip install"
            f" {wanted}', or on Debian 'apt-get install python3-{error.name.lower()}'. If it is your own code,"
            " install the folder that holds it"
        )
    if isinstance(error, SyntaxError) and error.filename and error.filename.startswith(FOLDER):
        return f"{type(error).__name__}: {error.msg} ({os.path.relpath(error.filename, FOLDER)}, line {error.lineno})"
    own = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename.startswith(FOLDER)]
    place = f" ({os.path.relpath(own[-1].filename, FOLDER)}, line {own[-1].lineno})" if own else ""
    return " ".join(f"{type(error).__name__}: {error}{place}".split())


def main() -> None:
    isolate()
    report("STARTING", START_SECONDS)
    vars(vantage_sdn)["App"] = vars(vantage_sdn.app)["App"] = InstalledApp
    sys.argv = [SCRIPT]
    try:
        unpack()
        runpy.run_path(os.path.join(FOLDER, SCRIPT), run_name="__main__")
    except Exception as error:
        traceback.print_exc()
        end(explain(error))
    except SystemExit as request:
        if isinstance(request.code, str):
            end(request.code)
        raise
    if not InstalledApp.has_run:
        sys.exit(f"{SCRIPT} does not call app.run()")


if __name__ == "__main__":
    main()
