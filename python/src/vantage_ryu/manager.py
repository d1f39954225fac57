"""Loads and runs Ryu apps on os-ken, as ryu-manager does. It listens for switches, and knows nothing of Vantage."""

# ruff: noqa: E402
import os

os.environ["OSKEN_HUB_TYPE"] = "eventlet"  # Ryu apps expect it, but os-ken 4 has another default.

from os_ken.lib import hub

hub.patch(thread=False)  # before any module that uses sockets

import importlib
import runpy
import signal
import sys
from importlib import metadata

from os_ken import cfg, log
from os_ken.base.app_manager import AppManager
from os_ken.controller import controller  # noqa: F401
from os_ken.ofproto import ofproto_v1_0

from . import imports, wsgi

CLOSE_SECONDS = 2

cfg.CONF.register_cli_opts(
    [
        cfg.ListOpt("app-lists", default=[], help="Apps to run, separated by commas."),
        cfg.MultiStrOpt("app", positional=True, default=[], required=False, help="An app's file or module."),
        cfg.StrOpt("pid-file", help="A file for the process ID."),
        cfg.StrOpt("user-flags", help="A file that registers further options."),
        cfg.BoolOpt("enable-debugger", default=False, help="Keeps Python's own threads."),
    ]
)


def load(manager: AppManager, names: list[str]) -> None:
    """Loads apps and their dependencies. One that is named both as ryu.X and as os_ken.X is loaded once."""
    try:
        manager.load_apps(names)
        manager.load_apps(imports.required_apps())
    except ImportError as error:
        missing = str(error.name or "")
        if missing.startswith(("ryu.app.", "os_ken.app.")):
            sys.exit(
                f"os-ken lacks the sample {missing}. Run 'git clone https://github.com/faucetsdn/ryu', "
                "and add '--ryu-source ryu'"
            )
        if missing == "tinyrpc":
            sys.exit("this app needs tinyrpc. Run 'sudo apt-get install python3-tinyrpc' or 'pip install tinyrpc'")
        if any(missing and name.split(".")[0] == missing for name in names):
            sys.exit(f"there is no file or module {next(name for name in names if name.split('.')[0] == missing)}")
        if isinstance(error, ModuleNotFoundError) and (python := os.environ.get("VANTAGE_PYTHON_WITHOUT_OS_KEN")):
            sys.exit(
                f"{error}. The apps run with {sys.executable}, because {python} lacks os-ken. To use its packages, "
                f"run: {python} -m pip install os-ken routes webob tinyrpc"
            )
        raise
    seen = set(manager.contexts_cls.values())
    for name, app in list(manager.applications_cls.items()):
        if app in seen:
            del manager.applications_cls[name]
        seen.add(app)


def load_flags() -> None:
    """Registers the options that the user has added to ryu/flags.py. os-ken has registered the others."""

    def register_new(options, group=None) -> None:
        known = getattr(cfg.CONF, getattr(group, "name", group), ()) if group else cfg.CONF
        for option in options:
            if option.dest not in known:
                cfg.CONF.register_cli_opt(option, group)

    importlib.import_module("os_ken.flags")
    cfg.CONF.register_cli_opts = register_new
    try:
        importlib.import_module("ryu.flags")
    except ImportError as error:
        print(f"ryu/flags.py is ignored, because it cannot be loaded: {error}", file=sys.stderr)
    del cfg.CONF.register_cli_opts


def await_end(threads: list) -> None:
    """Waits for Ctrl-C or the end of the threads. The handler must not raise: os-ken's threads catch all."""
    signals = []
    signal.signal(signal.SIGINT, lambda received, _: signals.append(received))
    while not signals and not all(thread.dead for thread in threads):
        hub.sleep(0.1)


def main() -> None:
    imports.install(os.environ.get("RYU_SOURCE", ""))
    load_flags()
    importlib.import_module("ryu.topology.switches")  # It registers options too.
    ofproto_v1_0.OFPET_EXPERIMENTER = 0xFFFF  # Without it, os-ken drops an OpenFlow 1.0 switch at its first error.
    if "--user-flags" in sys.argv[:-1]:
        runpy.run_path(sys.argv[sys.argv.index("--user-flags") + 1])
    cfg.CONF(prog="vantage ryu", project="ryu", version=f"os-ken {metadata.version('os-ken')}")
    log.init_log()
    if not cfg.CONF.enable_debugger:
        hub.patch(thread=True)
    if cfg.CONF.pid_file:
        with open(cfg.CONF.pid_file, "w", encoding="ascii") as file:
            file.write(str(os.getpid()))
    sys.stdout.reconfigure(line_buffering=True)

    manager = AppManager.get_instance()
    load(manager, [*cfg.CONF.app_lists, *cfg.CONF.app, "os_ken.controller.ofp_handler"])
    contexts = manager.create_contexts()
    threads = manager.instantiate_apps(**contexts)
    if server := wsgi.start_service(manager):
        threads.append(hub.spawn(server))
    await_end(threads)
    with hub.Timeout(CLOSE_SECONDS, False):  # An app's thread may never end.
        manager.close()


if __name__ == "__main__":
    main()
