"""Runs the file of a strategy for Vantage: `python3 -m vantage_sdn.strategy_runner FILE SEED`.

It writes `{"fingerprint": ...}` when the file is loaded. It then reads one round from each line of standard input, and
answers with a line of moves. After an exception, it writes `{"error": TRACEBACK}` and ends.
"""

from __future__ import annotations

import contextlib
import faulthandler
import hashlib
import importlib
import json
import os
import random
import signal
import sys
import traceback
import types
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from .model import Json
from .strategy import Cluster

_TIMEOUT_SECONDS = 120


@contextlib.contextmanager
def _deadline() -> Iterator[None]:
    """Ends this process with a traceback if the user's code hangs."""
    faulthandler.dump_traceback_later(_TIMEOUT_SECONDS, exit=True)
    yield
    faulthandler.cancel_dump_traceback_later()


def _load(file: Path) -> tuple[types.ModuleType, str]:
    """Executes the file. Returns it with a hash of the user's files that it has read, such as helpers and models."""
    read: set[str] = set()

    def record(event: str, arguments: tuple[Any, ...]) -> None:
        if event == "open" and not isinstance(arguments[0], int) and arguments[2] & os.O_ACCMODE == os.O_RDONLY:
            read.add(os.path.abspath(os.fsdecode(arguments[0])))

    sys.addaudithook(record)
    sys.path[0] = str(file.parent)
    sys.argv = [str(file)]
    module = sys.modules["__strategy__"] = types.ModuleType("__strategy__")
    module.__file__ = str(file)
    globals()["__getattr__"] = module.__getattribute__  # A pickled model may look for its class in __main__.
    exec(compile(file.read_bytes(), str(file), "exec", dont_inherit=True), vars(module))
    read.update(str(getattr(each, "__file__", "")) for each in list(sys.modules.values()))
    hashes = sorted(
        hashlib.sha256(os.fsencode(path.name) + path.read_bytes()).digest() for path in {file, *_users_files(read)}
    )
    return module, hashlib.sha256(b"".join(hashes)).hexdigest()


def _users_files(names: Iterable[str]) -> Iterator[Path]:
    """Leaves out libraries, caches and the system's files, because they differ between machines."""
    system = ("/etc/", "/proc/", "/sys/", "/usr/share/", sys.base_prefix + "/lib/", str(Path(__file__).parent))
    for path in [Path(name) for name in names if not name.startswith(system)]:
        if path.is_file() and not {"site-packages", "dist-packages", "__pycache__", "matplotlib"} & set(path.parts):
            yield path


def _answers(file: Path, seed: int, rounds: Iterable[str]) -> Iterator[Json]:
    random.seed(seed)
    with contextlib.suppress(ImportError):
        importlib.import_module("numpy.random").seed(seed)
    with _deadline():
        module, fingerprint = _load(file)
    if not callable(getattr(module, "decide", None)):
        raise TypeError("the file needs a function decide(cluster)")
    yield {"fingerprint": fingerprint}
    start = None
    for state in map(json.loads, rounds):
        start = start or state["timeMs"]
        cluster = Cluster(state, (state["timeMs"] - start) / 1000)
        with _deadline():
            if module.decide(cluster) is not None:
                raise TypeError("decide() must return nothing. Call cluster.move_leader() or cluster.move_switch()")
        yield cluster.moves()


def main() -> None:
    """Serves until standard input ends. Whatever the strategy prints goes to standard error."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Vantage handles Ctrl-C, and then closes standard input.
    rounds, answers = os.fdopen(os.dup(0)), os.fdopen(os.dup(1), "w")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    try:
        for answer in _answers(Path(sys.argv[1]).resolve(), int(sys.argv[2]), rounds):
            print(json.dumps(answer), file=answers, flush=True)
    except (Exception, SystemExit) as error:
        frames = error.__traceback__
        while frames and frames.tb_frame.f_globals is globals():
            frames = frames.tb_next
        text = "".join(traceback.format_exception(type(error), error, frames)).rstrip()
        with contextlib.suppress(BrokenPipeError), answers:
            print(json.dumps({"error": text}), file=answers)


if __name__ == "__main__":
    main()
