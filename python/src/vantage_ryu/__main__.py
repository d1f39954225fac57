"""Implements `vantage ryu`. It runs the apps in a child process, and the gateway in this one."""

from __future__ import annotations

import argparse
import contextlib
import os
import subprocess
import sys

from vantage_sdn.gateway import add_options
from vantage_sdn.supervisor import Controller, Supervisor, free_port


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


def main() -> None:
    options, words = parse_options()
    python, private_port = python_with_os_ken(), free_port()
    listen = "--ofp-listen-host", "127.0.0.1", "--ofp-tcp-listen-port", str(private_port)
    environment = {"RYU_SOURCE": options.ryu_source}
    if python != sys.executable:
        environment["VANTAGE_PYTHON_WITHOUT_OS_KEN"] = sys.executable
    command = [python, "-B", "-m", "vantage_ryu.manager", *listen, *words]
    host, port = options.ofp_listen_host, options.ofp_tcp_listen_port
    controller = Controller(command, environment, private_port, host, port, "--ofp-tcp-listen-port")
    Supervisor(controller, options.url, options.clear).run()


main()
