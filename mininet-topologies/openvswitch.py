"""Starts the daemons of Open vSwitch, and reads the state of bridges and controllers from its database."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from typing import Any

OVS_CTL_DIRECTORIES = "/usr/share/openvswitch/scripts:/usr/local/share/openvswitch/scripts"
OVS_START_DEADLINE_SECONDS = 60
START_VSWITCHD = "ulimit -n 65535\nnice -n -10 ovs-vswitchd -vconsole:err --pidfile --log-file --detach"
"""Starts the switch with the limit on open files and the priority that ovs-ctl would give it."""
STATS_INTERVAL = "stats-update-interval"
RUN_MARKER = "VANTAGE_MININET_RUN"
"""The environment variable that marks the processes of a run. The daemons do not get it, because they outlive it."""
RUN_KEY = "vantage-run"
"""The external ID that marks the bridges of a run."""

os.environ["PATH"] += ":/usr/sbin:/sbin"  # On Debian, 'su' does not put these directories on the PATH.


class OpenVSwitchError(Exception):
    """Open vSwitch could not be started, or refused a command. The message is one line."""


def ensure_open_vswitch() -> None:
    """Starts the daemons of Open vSwitch unless they are running. They keep running afterwards, like a service."""
    if is_up("ovsdb-server") and is_up("ovs-vswitchd"):
        return
    ovs_ctl = shutil.which("ovs-ctl", path=OVS_CTL_DIRECTORIES)
    if ovs_ctl is None:
        raise OpenVSwitchError("Open vSwitch is not installed: apt-get install openvswitch-switch")
    output = _start([ovs_ctl, "start", "--system-id=random"])
    if is_up("ovsdb-server") and not is_up("ovs-vswitchd"):
        # ovs-ctl gives up if it cannot load the kernel module, although the userspace datapath needs none.
        output = _start(["sh", "-c", START_VSWITCHD])
    if not (is_up("ovsdb-server") and is_up("ovs-vswitchd")):
        raise OpenVSwitchError(f"Open vSwitch does not start: {output}")


def _start(command: list[str]) -> str:
    """Runs a command that starts daemons, and returns its messages as one line."""
    try:
        outcome = subprocess.run(
            command,
            env={name: value for name, value in os.environ.items() if name != RUN_MARKER},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            start_new_session=True,
            timeout=OVS_START_DEADLINE_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise OpenVSwitchError(f"{' '.join(command)} did not end in {OVS_START_DEADLINE_SECONDS} s") from None
    return (outcome.stderr or outcome.stdout).strip().replace("\n", "; ")


def is_up(daemon: str) -> bool:
    """Returns whether a daemon answers on its control socket. A busy daemon may be slow to answer."""
    if shutil.which("ovs-appctl") is None:
        return False
    command = ["ovs-appctl", "--timeout=10", "-t", daemon, "version"]
    try:
        return subprocess.run(command, capture_output=True, timeout=15, check=False).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def refresh_controller_rows() -> None:
    """Makes ovs-vswitchd write the state of its connections to its database now instead of every 5 s.

    It writes whenever the interval changes. Restoring the interval also acts as a barrier: it completes only
    after the state caused by the first change has been written.
    """
    before = vsctl("--if-exists", "get", "Open_vSwitch", ".", f"other_config:{STATS_INTERVAL}").strip().strip('"')
    other = "5001" if before != "5001" else "5002"
    vsctl("set", "Open_vSwitch", ".", f"other_config:{STATS_INTERVAL}={other}")
    if before:
        vsctl("set", "Open_vSwitch", ".", f"other_config:{STATS_INTERVAL}={before}")
    else:
        vsctl("remove", "Open_vSwitch", ".", "other_config", STATS_INTERVAL)


def controller_states() -> dict[str, list[dict[str, Any]]]:
    """Returns the controllers (target, connected, role) of every bridge as seen by Open vSwitch, without listeners."""
    refresh_controller_rows()
    bridges = table("Bridge", "name,controller")
    rows = {uuid: row for uuid, *row in table("Controller", "_uuid,target,is_connected,role")}
    states: dict[str, list[dict[str, Any]]] = {}
    for name, uuids in bridges:
        found = [rows[u] for u in uuids if u in rows and not rows[u][0].startswith(("ptcp:", "pssl:", "punix:"))]
        states[name] = [
            {"target": target, "connected": connected, "role": role[0] if role else None}
            for target, connected, role in sorted(found, key=lambda row: row[0])
        ]
    return states


def vsctl(*arguments: str) -> str:
    """Runs ovs-vsctl. Raises OpenVSwitchError if it fails or times out."""
    command = ["ovs-vsctl", "--timeout=10", *arguments]
    try:
        outcome = subprocess.run(command, capture_output=True, text=True, timeout=15, check=False)
    except subprocess.TimeoutExpired:
        raise OpenVSwitchError(f"{' '.join(command)}: no answer in 15 s") from None
    if outcome.returncode:
        raise OpenVSwitchError(f"{' '.join(command)}: {outcome.stderr.strip()}")
    return outcome.stdout


def table(name: str, columns: str) -> list[list[Any]]:
    """Returns the rows of a database table, with the columns in the requested order."""
    listed = vsctl("--format=json", f"--columns={columns}", "list", name)
    document = json.loads(listed) if listed.strip() else {"headings": [], "data": []}
    wanted = [document["headings"].index(c) for c in columns.split(",")] if document["data"] else []
    return [[_plain(row[i], columns.split(",")[n]) for n, i in enumerate(wanted)] for row in document["data"]]


def bridges() -> list[str]:
    """Returns the names of all bridges, or none if ovsdb-server is not running."""
    return vsctl("list-br").split() if is_up("ovsdb-server") else []


def marked_bridges() -> list[str]:
    """Returns the names of the bridges created by runs of this program."""
    if not is_up("ovsdb-server"):
        return []
    return [name for name, ids in table("Bridge", "name,external_ids") if RUN_KEY in dict(ids[1])]


def mininet_bridges() -> list[str]:
    """Returns the names of the bridges created by any Mininet, recognised by their datapath description."""
    if not is_up("ovsdb-server"):
        return []
    return [name for name, config in table("Bridge", "name,other_config") if dict(config[1]).get("dp-desc") == name]


def _plain(value: Any, column: str) -> Any:
    """Decodes OVSDB values: sets are ["set", [...]], a set of one is its element, IDs are ["uuid", "..."]."""
    many = column in ("controller", "role")
    if isinstance(value, list) and value and value[0] == "set":
        return [_plain(v, "") for v in value[1]]
    if isinstance(value, list) and value and value[0] == "uuid":
        value = value[1]
    return [value] if many else value


if __name__ == "__main__":
    ensure_open_vswitch()
