"""Placement strategies in Python.

A strategy is a file with a function `decide(cluster)`. Vantage calls it with a `Cluster` about ten times a second.
`vantage experiment --strategy mine.py` compares it with other strategies, and `vantage seer run mine.py` lets it
control a running cluster. Times are in milliseconds, and a round trip that is unknown or has failed is `math.inf`.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from .model import Json

_MAX_REASON_LENGTH = 500


@dataclass(frozen=True, eq=False)
class Replica:
    """The latest measurements of a replica."""

    name: str
    """For example `r1`."""
    silent: bool
    """Whether it has stopped reporting, so that its other values are outdated."""
    rtt_ms: dict[str, float]
    """The round-trip time to each replica, by name. That to itself is 0."""
    cpu: float
    """The share of its CPU time that is in use, from 0 to 1, including that of other processes."""
    own_cpu: float
    """The share of its CPU time that it uses itself."""
    cores: float
    """Its CPU time in cores, for example 0.5 under a limit of half a core."""
    memory: float
    """The share of its memory that is in use."""
    flush_ms: float
    """The time that its disk needs to flush a log."""
    sick: bool
    """Whether a majority waits much longer for it than for each other. Your strategy must then move its leaders."""


@dataclass(frozen=True, eq=False)
class Switch:
    """A switch. Its master is the leader of its partition."""

    dpid: int
    """The datapath ID. In a topology file, the first node has the ID 1."""
    partition: str
    """The name of its partition."""
    rtt_ms: dict[str, float]
    """The round-trip time to each replica, by name."""
    packet_ins_per_second: float
    """Its requests, as a moving average."""


@dataclass(frozen=True, eq=False)
class Partition:
    """A group of switches with one leader."""

    name: str
    """For example `p1`."""
    leader: str | None
    """The name of its leader, or None during an election."""
    targets: list[str]
    """The replicas that may lead now. It is empty for ten minutes after a user has chosen the leader."""
    switches: list[Switch]
    """Its switches, which may be none."""
    commands_per_second: dict[str, float]
    """The changes that clients send to each replica, by name."""
    commits_per_second: float
    """All its changes, including those that switches cause."""
    pause_ms: float | None
    """How long its latest move has held up requests, if that is known."""


@dataclass(frozen=True)
class Commit:
    """The measured delay of one change, from its arrival at the replica `source` until that knew of the commit."""

    partition: str
    source: str
    leader: str
    delay_ms: float


class Cluster:
    """What a strategy sees in one round. Its moves take effect later, so they do not change this object."""

    def __init__(self, state: Json, seconds: float = 0) -> None:
        """Creates the view from a response of `GET /api/v1/seer/round`."""
        seen = {each["id"]: each for each in state["replicas"]}
        self.seconds = seconds
        """The time since the first round. In a simulation, use it instead of the module `time`."""
        self.replicas = {name: _replica(name, seen) for name in seen}
        """The replicas by name."""
        self.partitions = {each["id"]: _partition(each, seen) for each in state["partitions"]}
        """The partitions by name."""
        self.switches = dict(sorted((s.dpid, s) for each in self.partitions.values() for s in each.switches))
        """The switches by datapath ID."""
        self.commits = [Commit(c["partition"], c["source"], c["leader"], c["delayMs"]) for c in state["commits"]]
        """A sample of the changes since the previous round."""
        self._leaders: dict[str, Json] = {}
        self._switches: dict[int, Json] = {}

    def move_leader(self, partition: Partition | str, to: Replica | str, reason: str = "") -> None:
        """Asks for another leader. The reason appears in `moves.csv` and in `vantage seer`.

        Nothing happens if that replica leads already, is not one of the partition's `targets`, or if the limit on
        moves is reached. So ask again in the next round. An unknown name raises a ValueError.
        """
        name, target = _key("partition", partition, self.partitions), _key("replica", to, self.replicas)
        self._leaders.pop(name, None)
        if target != self.partitions[name].leader:
            self._leaders[name] = {"partition": name, "to": target, "reason": str(reason)[:_MAX_REASON_LENGTH]}

    def move_switch(self, switch: Switch | int, to: Partition | str, reason: str = "") -> None:
        """Moves a switch to another partition, whose leader becomes its master.

        Only one switch moves at a time, and it then stays for at least two seconds. The first switch that may move is
        chosen, so ask again for the others in the next round. The reason appears in the replica's log.
        An unknown ID or name raises a ValueError.
        """
        dpid, target = _key("switch", switch, self.switches), _key("partition", to, self.partitions)
        self._switches.pop(dpid, None)
        if target != self.switches[dpid].partition:
            self._switches[dpid] = {"dpid": f"{dpid:016x}", "to": target, "reason": str(reason)[:_MAX_REASON_LENGTH]}

    def moves(self) -> Json:
        """Returns the moves of this round, as the body of `POST /api/v1/seer/moves`."""
        return {"leaders": list(self._leaders.values()), "switches": list(self._switches.values())}


def _key(kind: str, given: Any, known: Mapping[Any, object]) -> Any:
    key = given.dpid if isinstance(given, Switch) else getattr(given, "name", given)
    if key not in known:
        raise ValueError(f"there is no {kind} {key!r}. Use one of {list(known)}")
    return key


def _rtt(millis: float | None) -> float:
    return math.inf if millis is None else millis


def _rate(replica: Json, kind: str, key: str) -> float:
    return 0.0 if replica["silent"] else float(replica[kind].get(key, 0))


def _replica(name: str, seen: dict[str, Json]) -> Replica:
    own = seen[name]
    rtts = {other: 0.0 if other == name else _rtt(own["replicaRttMs"].get(other)) for other in seen}
    load = own["cpu"], own["ownCpu"], own["cores"], own["memory"]
    return Replica(name, own["silent"], rtts, *load, own["flushMs"], own["sick"])


def _partition(state: Json, seen: dict[str, Json]) -> Partition:
    name = state["id"]
    switches = [
        Switch(
            int(dpid, 16),
            name,
            {replica: _rtt(each["switchRttMs"].get(dpid)) for replica, each in seen.items()},
            sum(_rate(each, "packetInsPerSecond", dpid) for each in seen.values()),
        )
        for dpid in state["switches"]
    ]
    commands = {replica: _rate(each, "commandsPerSecond", name) for replica, each in seen.items()}
    commits = sum(_rate(each, "commitsPerSecond", name) for each in seen.values())
    return Partition(name, state["leader"], state["targets"], switches, commands, commits, state["pauseMs"])
