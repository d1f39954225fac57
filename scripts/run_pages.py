#!/usr/bin/python3
"""Runs the commands that the documentation shows. docs/README.md explains how their blocks are marked.

    sudo scripts/run_pages.py [PAGE ...]      all pages if none is named; exit code 1 if a command fails

Needs root, Open vSwitch and Mininet. Most pages share one network, and are ordered so that it starts only once.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from dataclasses import dataclass
from pathlib import Path

HOME = Path(__file__).resolve().parent.parent
NETWORK = "sudo mn --custom mininet-topologies/vantage.py --topo ring,4 --mac --controller vantage,3"
"""The shared network, which runs while a page is tested unless the page starts its own. The quick start uses it too."""

INSTALLING = "install.md"
"""This page is only run in a container with the packages, never in a checkout."""

BLOCK = re.compile(r"^```(\w*) ?(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
COMMAND_AND_WORDS = re.compile(r"(\./)?vantage .*")
"""Matches a line of an unmarked block. Three spaces separate the command from its explanation."""

PROMPT = "mininet> "
READY = re.compile(f"^(ready|{PROMPT})", re.MULTILINE)
DEADLINE_SECONDS = 300
MARK = "--- end of block"


class PageError(Exception):
    """A command on a page has failed. The message contains its location and its output."""


@dataclass(frozen=True)
class Block:
    """A block of commands on a page, and how it is run: terminal, beside, mininet, alone, checked, or empty."""

    place: str
    how: str
    text: str


def report(started: float, what: str) -> None:
    """Prints how long a step took."""
    print(f"{time.monotonic() - started:6.1f} s  {what}", file=sys.stderr, flush=True)


def blocks(page: Path) -> list[Block]:
    """Returns the blocks of a page that are marked as commands, or that contain only vantage commands."""
    text = page.read_text(encoding="utf-8")
    found = []
    for block in BLOCK.finditer(text):
        place = f"{page}:{text.count(chr(10), 0, block.start()) + 1}"
        lines = block[3].splitlines()
        if block[1] == "sh":
            found.append(Block(place, block[2], block[3].strip()))
        elif not block[1] and all(map(COMMAND_AND_WORDS.fullmatch, lines)):
            found.append(Block(place, "", "\n".join(line.partition("   ")[0] for line in lines)))
    return found


def needs_own_cluster(page: Path) -> bool:
    """Returns whether this page starts its own replicas instead of using the shared network."""
    return any(b.how == "alone" or (b.how == "terminal" and b.text != NETWORK) for b in blocks(page))


def sort_key(page: Path) -> int:
    """Sorts pages that end with the shared network first, then those that use it, begin with it, or do not need it."""
    if not needs_own_cluster(page):
        return 1
    terminals = [b.text for b in blocks(page) if b.how == "terminal"]
    if terminals[:1] == [NETWORK]:
        return 2
    return 0 if terminals[-1:] == [NETWORK] else 3


def without_sudo(text: str) -> str:
    """Removes sudo from commands, because this script runs as root and sudo may not be installed."""
    return re.sub(r"^(until )?sudo ", r"\1", text, flags=re.MULTILINE)


def with_retries(text: str) -> str:
    """Retries leader transfers as a user would, because a transfer fails while the new leader lags behind."""
    return re.sub(r"^(.*vantage leader transfer .*)$", r"until \1\ndo sleep 1; done", text, flags=re.MULTILINE)


def environment(folder: Path) -> dict[str, str]:
    """Returns the environment of a new user, so that the data of the real user's replicas is not touched."""
    own = {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "PYTHONPATH": str(folder / "python" / "src")}
    return {**os.environ, **own}


class Terminal:
    """A terminal in which a program keeps running, optionally with a second terminal."""

    def __init__(self, folder: Path, name: str = "terminal") -> None:
        self.folder = folder
        self.output = folder / f"{name}.log"
        self.text = ""
        self.process: subprocess.Popen[bytes] | None = None
        self.second: Terminal | None = None

    def beside(self, block: Block) -> Terminal:
        """Starts one more program in a terminal of its own, and returns that."""
        self.second = self.second or Terminal(self.folder, "second")
        self.second.open(block)
        return self.second

    def open(self, block: Block) -> None:
        """Starts the program, unless it is already running, and waits until it reports that it is ready."""
        if block.text == self.text:
            return
        self.close()
        output = self.output
        with output.open("wb") as log:
            self.process = subprocess.Popen(
                ["bash", "-c", "exec " + without_sudo(block.text)],
                cwd=self.folder,
                env=environment(self.folder),
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        self.text = block.text
        started = time.monotonic()
        end = started + DEADLINE_SECONDS
        while not READY.search(output.read_text(errors="replace")):
            if self.process.poll() is not None or time.monotonic() > end:
                self.close()
                raise PageError(f"{block.place}: {block.text}\nis not ready:\n{output.read_text(errors='replace')}")
            time.sleep(0.05)
        report(started, f"until ready: {block.text}")

    def type(self, block: Block) -> None:
        """Types lines at Mininet's prompt. Each is repeated until its output contains the text after its #."""
        for line in block.text.splitlines():
            command, _, expected = map(str.strip, line.partition("#"))
            end = time.monotonic() + DEADLINE_SECONDS / 2
            while expected not in (answer := self._answer(command)) or "Unknown command" in answer:
                if time.monotonic() > end or "Unknown command" in answer:
                    raise PageError(f"{block.place}: {line}\n{answer}")

    def _answer(self, command: str) -> str:
        """Returns the output up to the next prompt, or up to the timeout."""
        assert self.process and self.process.stdin
        output = self.output
        before = len(output.read_text(errors="replace"))
        self.process.stdin.write(f"{command}\n".encode())
        self.process.stdin.flush()
        end = time.monotonic() + DEADLINE_SECONDS
        while PROMPT not in (answer := output.read_text(errors="replace")[before:]) and time.monotonic() < end:
            time.sleep(0.05)
        return answer

    def is_mininet(self) -> bool:
        """Returns whether the program has shown Mininet's prompt."""
        return PROMPT in self.output.read_text(errors="replace")

    def close(self) -> None:
        """Stops the programs, and waits until they have cleaned up."""
        if self.second:
            self.second.close()
        if self.process and self.process.poll() is None:
            if self.is_mininet():  # Plain Mininet would leave its network behind after a signal.
                self.process.communicate(b"exit\n", timeout=60)
            else:
                os.killpg(self.process.pid, signal.SIGTERM)
                self.process.communicate(timeout=60)
        self.process, self.text = None, ""


class Shell:
    """The shell that runs a page. The working directory and variables are kept between blocks."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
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
        self._type("set -eE -o pipefail; trap 'echo \"failed: $BASH_COMMAND\"' ERR")

    def _type(self, line: str) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write(line + "\n")
        self.process.stdin.flush()

    def run(self, block: Block) -> None:
        """Runs a block. The first command that fails ends the shell."""
        file = self.folder / "block.sh"
        file.write_text(with_retries(without_sudo(block.text)) + "\n", encoding="utf-8")
        self._type(f"source {file} </dev/null; echo '{MARK}'")
        watchdog = threading.Timer(DEADLINE_SECONDS, lambda: os.killpg(self.process.pid, signal.SIGKILL))
        watchdog.start()
        output = []
        assert self.process.stdout is not None
        try:
            for line in self.process.stdout:
                if line.rstrip().endswith(MARK):
                    return
                output.append(line)
        finally:
            watchdog.cancel()
        raise PageError(f"{block.place}: exit code {self.process.wait()}\n{''.join(output)}")

    def close(self) -> None:
        """Stops the shell and its background processes."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()


def run_page(page: Path, folder: Path, terminal: Terminal) -> None:
    """Runs a page, and raises PageError at the first command that fails."""
    shell = Shell(folder)
    prompt = terminal
    started = time.monotonic()
    try:
        for block in blocks(page):
            if block.how == "terminal":
                terminal.open(block)
                prompt = terminal
            elif block.how == "beside":
                second = terminal.beside(block)
                prompt = second if second.is_mininet() else prompt
            elif block.how == "alone":
                terminal.close()
                shell.run(block)
            elif block.how != "checked":
                if not terminal.text:
                    terminal.open(Block("scripts/run_pages.py", "terminal", NETWORK))
                (prompt.type if block.how == "mininet" else shell.run)(block)
            if page.name == INSTALLING and block.how != "checked":  # The page says that it takes five minutes.
                report(started, f"after: {block.text.splitlines()[0]}")
    finally:
        shell.close()
        if terminal.second:
            terminal.second.close()


def run(pages: list[Path]) -> list[str]:
    """Runs pages, and returns their failures. It also cleans up after SIGTERM."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    failures = []
    if (HOME / "pom.xml").exists() and any(page.name == INSTALLING for page in pages):
        print(f"{INSTALLING} would change this machine; test_packages_live.py types it in a container", file=sys.stderr)
        pages = [page for page in pages if page.name != INSTALLING]
    with tempfile.TemporaryDirectory(prefix="pages-") as name:
        folder = Path(name)
        for entry in HOME.iterdir():  # Files that the pages create are removed afterwards.
            (folder / entry.name).symlink_to(entry)
        terminal = Terminal(folder)
        try:
            for page in sorted(filter(blocks, pages), key=lambda page: (sort_key(page), page)):
                started = time.monotonic()
                try:
                    run_page(page, folder, terminal)
                except BaseException as error:
                    if needs_own_cluster(page):  # The page failed before it stopped its replicas.
                        terminal.close()
                        stop = ["sh", "-c", "vantage cluster stop"]
                        subprocess.run(stop, env=environment(folder), check=False, timeout=DEADLINE_SECONDS)
                    if not isinstance(error, PageError):
                        raise
                    failures.append(str(error))
                report(started, str(page))
        finally:
            terminal.close()
    return failures


def main() -> int:
    """Runs the pages, and returns the exit code, which is 0 if every command succeeded."""
    pages = [Path(name) for name in sys.argv[1:]] or sorted(HOME.glob("docs/**/*.md"))
    failures = run(pages)
    print("\n".join(failures) or "every command works")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
