"""Implements `vantage pox`. It runs the user's checkout of POX in a child process, and the gateway in this one."""

from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

from .gateway import add_options
from .supervisor import Controller, Supervisor, free_port

_LISTENER = "openflow.of_01"


def _find_pox(source: str | None) -> Path:
    folders = [source] if source else [".", "pox", "~/pox"]
    for folder in folders:
        if (script := Path(folder).expanduser() / "pox.py").is_file():
            return script
    raise ValueError(
        f"there is no pox.py in {' or '.join(folders)}. Name your checkout with --pox-source, "
        "or get one: git clone https://github.com/noxrepo/pox"
    )


def controller(script: Path, words: list[str]) -> Controller:
    """Returns how to run POX with these words. The options of POX's listener apply to Vantage instead.

    Raises:
        ValueError: if a word is wrong.
    """
    arguments, listener, component = [], {}, ""
    folders = os.environ.get("PYTHONPATH", "").split(os.pathsep)
    for word in words:
        component = component if word.startswith("-") else word
        if component == _LISTENER:
            name, _, value = word.partition("=")
            if name not in (_LISTENER, "--address") and not (name == "--port" and value.isdigit()):
                raise ValueError(f"{_LISTENER} takes only --address=ADDRESS and --port=NUMBER here, got {word}")
            listener[name] = value
        elif word == component and word.endswith(".py"):
            if not Path(word).is_file():
                raise ValueError(f"there is no file {word}")
            folders.append(str(Path(word).resolve().parent))
            arguments.append(Path(word).stem)
        else:
            arguments.append(word)
    private_port = free_port()
    return Controller(
        [sys.executable, "-u", str(script), *arguments, _LISTENER, "--address=127.0.0.1", f"--port={private_port}"],
        {"PYTHONPATH": os.pathsep.join(folders)},
        private_port,
        listener.get("--address"),
        int(listener["--port"]) if "--port" in listener else None,
        f"{_LISTENER} --port=NUMBER",
    )


def main() -> None:
    """Runs `vantage pox`."""
    parser = argparse.ArgumentParser(
        prog="vantage pox",
        usage="vantage pox [OPTIONS] COMPONENT [COMPONENT'S OPTIONS]...",
        allow_abbrev=False,
        description="Runs POX components unchanged, in place of pox.py. A COMPONENT is a module or a file. "
        "If no Vantage is running, this starts one.",
        epilog="Example: vantage pox log.level --DEBUG forwarding.l2_learning",
    )
    parser.add_argument(
        "--pox-source",
        metavar="DIRECTORY",
        default=os.environ.get("POX_SOURCE"),
        help="A checkout of POX (default: $POX_SOURCE, the current folder, ./pox or ~/pox).",
    )
    add_options(parser)
    options, words = parser.parse_known_args()
    if not words:
        parser.error("name a component, for example forwarding.l2_learning")
    try:
        child = controller(_find_pox(options.pox_source), words)
    except ValueError as error:
        parser.error(str(error))
    Supervisor(child, options.url, options.clear).run()


if __name__ == "__main__":
    main()
