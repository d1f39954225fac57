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
        f"there is no pox.py in {' or '.join(folders)}. Name your checkout with --pox-source before the components, "
        "or get one: git clone https://github.com/noxrepo/pox"
    )


def _is_port(text: str) -> bool:
    return text.isdecimal() and 0 < int(text) < 2**16


def _module_name(file: Path, script: Path) -> str:
    """Returns the name by which POX imports a file. Refuses a name by which it would find another module."""
    if not file.is_file():
        raise ValueError(f"there is no file {file}")
    if "." in file.stem:
        raise ValueError(f"rename {file}, because the name of a module cannot contain a dot")
    folders = [script.parent / "pox", script.parent / "ext", script.parent]
    rivals = [folder / name for folder in folders for name in (file.name, f"{file.stem}/__init__.py")]
    if rival := next((each for each in rivals if each.exists() and not each.samefile(file)), None):
        raise ValueError(f"rename {file}, because POX would run {rival} instead")
    return file.stem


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
            if name not in (_LISTENER, "--address") and not (name == "--port" and _is_port(value)):
                raise ValueError(f"{_LISTENER} takes only --address=ADDRESS and --port=NUMBER here, got {word}")
            listener[name] = value
        elif word == component and word.endswith(".py"):
            folders.append(str(Path(word).resolve().parent))
            arguments.append(_module_name(Path(word), script))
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
    # The options after a component are its own, even if they have the same names as ours.
    parser.add_argument("components", nargs=argparse.REMAINDER, help=argparse.SUPPRESS)
    options, options_of_pox = parser.parse_known_args()
    if not options.components:
        parser.error("name a component, for example forwarding.l2_learning")
    try:
        child = controller(_find_pox(options.pox_source), options_of_pox + options.components)
    except ValueError as error:
        parser.error(str(error))
    Supervisor(child, options.url, options.clear).run()


if __name__ == "__main__":
    main()
