"""Provides the project's Mininet topologies: abilene, internet2, fattree, ring, torus and zoo.

The command `vantage sites` reads and describes them, so that Mininet and experiments get the same network. Switches
are s1, s2, ... with the same number as datapath ID. Hosts are h1, h2, ... (torus keeps Mininet's own names).
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable
from typing import Any

from cluster import LAUNCHER, START_DEADLINE_SECONDS
from mininet.link import TCIntf
from mininet.topo import LinearTopo, MinimalTopo, SingleSwitchTopo, Topo
from mininet.topolib import TreeTopo
from mininet.util import splitArgs


class TopologyError(Exception):
    """A topology that cannot be built. The message is one line and names the input and the rule."""


class VantageTopo(Topo):
    """A network that Vantage knows, for example `VantageTopo("ring,6")` or `VantageTopo("Geant2012.gml")`."""

    def build(self, spec: str) -> None:
        """Adds the switches, hosts and links. Links above Mininet's limit of 1 Gbit/s get no bandwidth."""
        network = _read(spec)
        switches = {
            each["dpid"]: self.addSwitch(**{**each, "dpid": f"{each['dpid']:016x}"}) for each in network["switches"]
        }
        for host in network["hosts"]:
            self.addLink(switches[host["dpid"]], self.addHost(host["name"]), port1=host["port"])
        for link in network["links"]:
            shaping: dict[str, Any] = {"delay": f"{link['delayMs']:.3f}ms"} if round(link["delayMs"], 3) else {}
            if link["mbps"] and link["mbps"] <= TCIntf.bwParamMax:
                shaping["bw"] = link["mbps"]
            self.addLink(switches[link["a"]], switches[link["b"]], link["aPort"], link["bPort"], **shaping)


def _read(spec: str) -> Any:
    if LAUNCHER.with_name("pom.xml").exists():  # A build takes a minute, so let it show its progress.
        subprocess.run([LAUNCHER, "build"], stdin=subprocess.DEVNULL, timeout=START_DEADLINE_SECONDS, check=False)
    answer = subprocess.run(
        [LAUNCHER, "sites", "--json", "--", spec],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=START_DEADLINE_SECONDS,
        check=False,
    )
    if answer.returncode or answer.stdout.count("\n") != 1:
        reason = answer.stderr.strip().rpartition("\n")[2].removeprefix("vantage sites: ")
        raise TopologyError(reason or f"topology '{spec}' must be a file, and not a folder")
    sys.stderr.write(answer.stderr)
    return json.loads(answer.stdout)


def _named(name: str) -> Callable[..., Topo]:
    def build(*args: object, **kwargs: object) -> Topo:
        return VantageTopo(",".join([name, *map(str, args), *(f"{key}={value}" for key, value in kwargs.items())]))

    build.__name__ = name
    return build


TOPOLOGIES = {name: _named(name) for name in ("abilene", "internet2", "fattree", "ring", "torus", "zoo")}
_MININET_TOPOLOGIES = {"linear": LinearTopo, "minimal": MinimalTopo, "single": SingleSwitchTopo, "tree": TreeTopo}


def topology(spec: str) -> Topo:
    """Builds the topology of mn's `--topo SPEC`. SPEC may also be the path of a file."""
    name, args, kwargs = splitArgs(spec)
    if name not in _MININET_TOPOLOGIES:
        return VantageTopo(spec)
    try:
        return _MININET_TOPOLOGIES[name](*args, **kwargs)
    except TypeError as error:
        raise TopologyError(f"--topo {spec}: {error}") from error
