#!/usr/bin/python3
"""Types the commands of documentation pages, and compares what they print with what the pages show.

docs/development/documentation.md explains how the blocks of a page are marked. This needs root, Open vSwitch and
Mininet. The exit code is 1 if a command fails or prints something else.

Example:
  sudo scripts/run_pages.py docs/guides/flow-rules.md
"""

from __future__ import annotations

import argparse
import contextlib
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

HOME = Path(__file__).resolve().parent.parent

INSTALLING = "install.md"
"""This page would change the machine, so only test_packages_live.py runs it, in a container."""

BLOCK = re.compile(r"^```(\w*) *(.*)\n((?s:.*?))^```$", re.MULTILINE)
COMMAND = re.compile(r"^(\$|mininet>) ((?:.*\\\n)*.*)\n((?:(?!\$ |mininet> ).*\n)*)", re.MULTILINE)
"""Matches a prompt, a command that may continue after a backslash, and the output up to the next prompt."""

NEW_CLUSTER = re.compile(r"--controller vantage,(?P<replicas>[13])(?:,apps=(?P<apps>[\w+-]*))?$")
"""Matches the option with which Mininet starts an ordinary cluster."""

MININET_PROMPT = "mininet> "
READY = re.compile(f"^(ready|{MININET_PROMPT})|capture: listening", re.MULTILINE)
END_MARK = "--- exit code"

START_SECONDS = 300
"""The time that a command may take, or a program until it is ready."""

QUERY = re.compile(
    r"vantage (\w+ )*?(list|show|status|topology|trace|explain|log|counters|paths|audit|policy test|seer$)"
    r"|curl [^|]*/(health|metrics)"
)
"""Matches the commands that only read the controller's state. All others run once, so that no lost packet is hidden."""

QUERY_SECONDS = 60
"""How long a query is repeated until it shows the expected state, because counters and measurements take time."""

TIME_OR_COMMIT = r"(?:[\d-]+T)?\d\d:\d\d:\d\d(?:\.\d+Z?|Z)|\d[\d./]* ?(?:ms|s|min)\b|\bp\d+:\d+"
"""Matches the parts of an output that may always differ."""

PARTITION = r"\b(?:system|p\d+)\b"
VALUE = (
    r"(?:[\da-f]{2}:){5}[\da-f]{2}|\b[\da-f]{16}\b"  # a MAC address, a hash
    rf"|{PARTITION}(?:, {PARTITION})*|\d+(?:[.,]\d+)*|(?<!\S)-(?!\S)"  # partitions, a number, an empty cell
)
"""Matches the parts that may differ in a block with the marker 'varies'."""

COUNT = r"(?<![\d.])(?!0)\d+(?:\.\d+)?|\b0\.\d*[1-9]\d*"
"""Matches the parts that may differ in a block with the marker 'counts': numbers that are more than zero."""


class PageError(Exception):
    """A command has failed or printed something else. The message contains its location and its output."""


@dataclass(frozen=True)
class Command:
    """A command of a page, and the output that the page shows for it."""

    place: str
    text: str
    markers: frozenset[str] = frozenset()
    shown: str = ""
    span: tuple[int, int] = (0, 0)
    """The position of the shown output in the text of the page."""

    def is_shown(self, output: str, *, more_may_follow: bool = False) -> bool:
        """Returns whether the page shows this output. Blank lines and the width of columns do not count."""
        variable = VALUE if "varies" in self.markers else COUNT if "counts" in self.markers else TIME_OR_COMMIT
        pattern = "".join(_line_pattern(line, variable) for line in _lines(self.shown))
        compare = re.match if more_may_follow else re.fullmatch
        return bool(compare(pattern, "".join(line + "\n" for line in _lines(output))))

    def is_expected(self, exit_code: int, output: str) -> bool:
        """Returns whether the command has done what the page says."""
        return (exit_code != 0) == ("fails" in self.markers) and (not self.shown.strip() or self.is_shown(output))

    def error(self, problem: str, output: str) -> PageError:
        """Returns an error that shows the expected and the real output."""
        return PageError(f"{self.place}: {self.text}\n{problem}. The page shows:\n{self.shown}It printed:\n{output}")


def _lines(text: str) -> list[str]:
    """Leaves out the notes with which a command shows progress after two seconds, as it may on a slow machine."""
    return [" ".join(line.split()) for line in text.splitlines() if line.strip() and not line.startswith("waiting: ")]


def _line_pattern(line: str, variable: str) -> str:
    """Returns a regular expression for a shown line, in which '...' and the variable parts may differ."""
    if line == "...":
        return r"(?:.*\n)*?"
    pattern = ""
    for index, part in enumerate(re.split(rf"(\.\.\.|{variable})", line)):
        if index % 2 == 0:
            pattern += re.escape(part)
        else:
            pattern += ".*" if part == "..." else f"(?:{variable})"
    return pattern + "\n"


def commands(page: Path) -> Iterator[Command]:
    """Yields the commands of a page. A block that is marked as a file becomes a command that writes this file."""
    text = page.read_text(encoding="utf-8")

    def place(position: int) -> str:
        return f"{page}:{text.count(chr(10), 0, position) + 1}"

    if indented := re.search(r"^ +```console", text, re.MULTILINE):
        raise PageError(f"{place(indented.start())}: an indented block would not be run. Move it out of its list")
    for block in BLOCK.finditer(text):
        language, markers, content = block[1], frozenset(block[2].split()), block[3]
        if file := re.search(r"file=(\S+)", block[2]):
            yield Command(place(block.start()), f"printf %s {shlex.quote(content)} >{file[1]}")
        elif language == "console":
            for found in COMMAND.finditer(text, *block.span(3)):
                typed = re.sub(r"^(until )?sudo ", r"\1", found[2])  # We are root, and sudo may be missing.
                how = markers | {"mininet"} if found[1] != "$" else markers
                yield Command(place(found.start()), typed, how, found[3], found.span(3))


def environment(folder: Path) -> dict[str, str]:
    """Returns the environment of a new user, so that the data of the real user's replicas is not touched."""
    own = {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "PYTHONPATH": str(folder / "python" / "src")}
    return {**os.environ, **own, "PYTHONUNBUFFERED": "1"}


def await_convergence() -> None:
    """Waits until the switches have caught up, as they do while a reader types. This needs the sources."""
    if (module := HOME / "mininet-topologies").exists():
        code = "import cluster; cluster.await_network('127.0.0.1')"
        subprocess.run(["/usr/bin/python3", "-Bc", code], cwd=module, check=True)


class Terminal:
    """A terminal with a program that keeps running, such as Mininet."""

    def __init__(self, command: Command, folder: Path) -> None:
        handle, name = tempfile.mkstemp(".log", dir=folder)
        self.log = Path(name)
        self.command = command
        self.process = subprocess.Popen(
            ["bash", "-c", "exec " + command.text],
            cwd=folder,
            env=environment(folder),
            stdin=subprocess.PIPE,
            stdout=handle,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        os.close(handle)

    def output(self) -> str:
        """Returns everything that the program has printed so far."""
        return self.log.read_text(errors="replace")

    def wait_until(self, condition: Callable[[], object], problem: str) -> None:
        """Waits for a condition, and raises PageError if the program ends or takes too long."""
        deadline = time.monotonic() + START_SECONDS
        while not condition():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise self.command.error(problem, self.output())
            time.sleep(0.05)

    def is_mininet(self) -> bool:
        """Returns whether the program has shown Mininet's prompt."""
        return MININET_PROMPT in self.output()

    def type(self, text: str) -> tuple[int, str]:
        """Types a line at Mininet's prompt. Returns an exit code, and the output up to the next prompt."""
        assert self.process.stdin
        before = len(self.output())
        self.process.stdin.write(f"{text}\n".encode())
        self.process.stdin.flush()
        self.wait_until(lambda: MININET_PROMPT in self.output()[before:], f"It does not finish '{text}'")
        answer = self.output()[before:].partition(MININET_PROMPT)[0]
        return int("Unknown command" in answer), answer

    def close(self) -> None:
        """Stops the program, and waits until it has cleaned up."""
        if self.process.poll() is None:
            if self.is_mininet():  # Plain Mininet would leave its network behind after a signal.
                self.process.communicate(b"exit\n", timeout=60)
            else:
                os.killpg(self.process.pid, signal.SIGTERM)
                self.process.communicate(timeout=60)


class Shell:
    """The shell that runs the ordinary commands of a page. It keeps its directory and its variables."""

    def __init__(self, folder: Path) -> None:
        self.script = folder / "command.sh"
        self.process = subprocess.Popen(
            ["bash"],
            cwd=folder,
            env=environment(folder),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            start_new_session=True,
        )

    def type(self, text: str) -> tuple[int, str]:
        """Runs a command, and returns its exit code and its output."""
        assert self.process.stdin and self.process.stdout
        self.script.write_text(text + "\n", encoding="utf-8")
        self.process.stdin.write(f"source {self.script} </dev/null; printf '\\n{END_MARK} %s\\n' $?\n")
        self.process.stdin.flush()
        watchdog = threading.Timer(START_SECONDS, os.killpg, (self.process.pid, signal.SIGKILL))
        watchdog.start()
        output = ""
        while (line := self.process.stdout.readline()) and not line.startswith(END_MARK):
            output += line
        watchdog.cancel()
        if not line:
            raise PageError(f"{text}\nhas not finished, or has ended the shell:\n{output}")
        return int(line.split()[-1]), output

    def close(self) -> None:
        """Stops the shell and its background processes."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()


class Reader:
    """Follows one page, as a user with several terminals would."""

    def __init__(self, folder: Path, update: bool) -> None:
        self.folder = folder
        self.update = update
        self.shell = Shell(folder)
        self.terminals: list[Terminal] = []
        self.is_network_new = False
        self.corrections: dict[tuple[int, int], str] = {}
        """In update mode, the real output for each position where the page shows something else."""

    def follow(self, command: Command) -> None:
        """Runs a command where its block says, and raises PageError if it does not do what the page shows."""
        if "mininet" in command.markers:
            if command.shown.strip() and not self.is_network_new:  # Mininet's first prompt promises a ready network.
                await_convergence()
            self._run(command, next(filter(Terminal.is_mininet, reversed(self.terminals))))
        elif "terminal" in command.markers:
            self._start(command, keep=0)
        elif "beside" in command.markers:
            self._start(command, keep=1)
        else:
            if "alone" in command.markers:
                self._close_terminals(keep=0)
            self._run(command, self.shell)
        self.is_network_new = "terminal" in command.markers

    def _start(self, command: Command, keep: int) -> None:
        self._close_terminals(keep)
        terminal = Terminal(command, self.folder)
        self.terminals.append(terminal)
        terminal.wait_until(lambda: READY.search(terminal.output()), "It does not become ready")

        def is_shown() -> bool:
            return command.is_shown(terminal.output(), more_may_follow=True)

        if self.update and not is_shown():
            time.sleep(5)
            self._correct(command, terminal.output().partition(MININET_PROMPT)[0], is_shown())
        else:
            terminal.wait_until(is_shown, "It prints something else")

    def _run(self, command: Command, where: Shell | Terminal) -> None:
        if self.update and command.shown.strip():
            time.sleep(1.5)  # Instead of repeating the command, give the network time to settle.
            output = where.type(command.text)[1]
            self._correct(command, output, command.is_shown(output))
            return
        deadline = time.monotonic() + (QUERY_SECONDS if command.shown.strip() and QUERY.match(command.text) else 0)
        first = last = where.type(command.text)
        while not command.is_expected(*last):
            if time.monotonic() >= deadline:
                later = "" if last == first else f"\nAt the last try:\n{last[1]}"
                raise command.error(f"Its exit code is {first[0]}, or its output differs", first[1] + later)
            time.sleep(0.5)
            last = where.type(command.text)

    def _correct(self, command: Command, output: str, is_shown: bool) -> None:
        if not is_shown:
            self.corrections[command.span] = "".join(line.rstrip() + "\n" for line in output.strip("\n").splitlines())

    def _close_terminals(self, keep: int) -> None:
        while len(self.terminals) > keep:
            self.terminals.pop().close()

    def close(self, stop_cluster: bool) -> None:
        """Stops everything. A page that has failed has not stopped the replicas that it started."""
        self.shell.close()
        self._close_terminals(keep=0)
        if stop_cluster:
            stop = ["sh", "-c", "vantage cluster stop"]
            subprocess.run(stop, env=environment(self.folder), capture_output=True, check=False, timeout=START_SECONDS)


def run(page: Path, update: bool = False, use_running_cluster: bool = False) -> None:
    """Runs a page in a temporary copy of the project's top folder. Raises PageError at the first wrong command.

    With `use_running_cluster`, Mininet connects to the replicas that run already, instead of starting those that
    the page names.
    """
    with tempfile.TemporaryDirectory(prefix="page-") as name:
        folder = Path(name)
        for entry in HOME.iterdir():
            (folder / entry.name).symlink_to(entry)
        reader = Reader(folder, update)
        failed = True
        try:
            for command in commands(page):
                text = NEW_CLUSTER.sub("--controller vantage", command.text) if use_running_cluster else command.text
                reader.follow(replace(command, text=text))
            failed = False
        finally:
            reader.close(stop_cluster=failed and not use_running_cluster)
            _rewrite(page, reader.corrections)


def _rewrite(page: Path, corrections: dict[tuple[int, int], str]) -> None:
    for (start, end), output in sorted(corrections.items(), reverse=True):
        text = page.read_text(encoding="utf-8")
        page.write_text(text[:start] + output + text[end:], encoding="utf-8")


def all_pages() -> list[Path]:
    """Returns the pages that have commands and can run in a checkout."""
    return [page for page in sorted(HOME.glob("docs/**/*.md")) if page.name != INSTALLING and any(commands(page))]


def main() -> int:
    """Runs the pages, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("pages", nargs="*", type=Path, metavar="PAGE", help="the pages to run (default: all)")
    parser.add_argument("--update", action="store_true", help="write the real output into the page where it differs")
    options = parser.parse_args()
    if (HOME / "pom.xml").exists() and any(page.name == INSTALLING for page in options.pages):
        parser.error(f"{INSTALLING} would change this machine. test_packages_live.py runs it in a container.")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that the page is cleaned up
    exit_code = 0
    for page in options.pages or all_pages():
        started = time.monotonic()
        try:
            run(page, options.update)
            print(f"ok      {page} ({time.monotonic() - started:.0f} s)", flush=True)
        except PageError as error:
            print(f"FAILED  {error}", flush=True)
            exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
