"""Defines the values that describe a network, and their JSON forms.

A switch is identified by its datapath ID, which is an int. The methods of a client also take its name.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Any, SupportsBytes

from .outdated import RemovedAttribute

Json = dict[str, Any]

Match = str | Mapping[str, Any]
"""Packets to match: `"tcp,tcp_dst=80"`, or `{"eth_type": 0x0800, "ip_dst": "10.0.0.0/24"}`. Empty matches all.

Fields have the names of Ryu or of `ovs-ofctl`. A value with a mask can also be a pair.
"""

Actions = int | str | Iterable[int | str]
"""What to do with a packet: one action or a list, in order. A number is an output port, and `[]` or `"drop"` drops.

The others are written as for `ovs-ofctl`, such as `"flood"`, `"group:7"` or `"push_mpls,set_field:100->mpls_label"`.
"""

Frame = bytes | SupportsBytes
"""An Ethernet frame, as bytes or as a packet of Scapy."""

_RESERVED_PORTS = {"controller": 0xFFFFFFFD, "local": 0xFFFFFFFE}


def switch_json(switch: int | Switch) -> str:
    number = switch.id if isinstance(switch, Switch) else switch
    if not isinstance(number, int):
        raise TypeError(f"this needs the datapath ID of a switch, such as 1 for s1, but got {switch!r}")
    return f"{number:016x}"


def match_json(match: Match) -> str | Json:
    if isinstance(match, str):
        return match
    return {key: "/".join(map(str, value)) if isinstance(value, tuple) else value for key, value in match.items()}


def actions_json(actions: Actions) -> list[str]:
    if isinstance(actions, (int, str)):
        actions = (actions,)
    elif actions is None:
        raise TypeError('actions must be a port, a string such as "flood", or a list of them, but got None')
    return [f"output:{each}" if isinstance(each, int) else each for each in actions]


def port_number(port: int | str) -> int:
    return port if isinstance(port, int) else _RESERVED_PORTS.get(port, 0xFFFFFFFF)


def frame_bytes(frame: Frame) -> bytes:
    if isinstance(frame, (int, str)):
        raise TypeError(f"a frame must be bytes or a packet of Scapy, but got {frame!r}")
    return bytes(frame)


def _seconds(instant: str | None) -> float:
    """Converts a time of the API to seconds since 1970. Before Python 3.11, fromisoformat cannot read it whole."""
    if not instant:
        return 0.0
    whole, _, fraction = instant.rstrip("Z").partition(".")
    return datetime.fromisoformat(whole + "+00:00").timestamp() + float("0." + fraction)


def _connect_point(json: Json) -> tuple[int, int]:
    return int(json["dpid"], 16), port_number(json["port"])


@dataclass(frozen=True)
class Switch:
    """A switch. Every function that takes a datapath ID also takes this."""

    id: int
    connected: bool
    openflow: str
    """`"1.0"`, `"1.3"` or `"1.4"`."""
    name: str | None = field(default=None, compare=False)
    """For example `"s1"`."""

    if not TYPE_CHECKING:

        def __getattr__(self, name):
            if name == "forwarding_table":
                raise RemovedAttribute(
                    "Switch.forwarding_table no longer exists, because each app has a table of its own."
                    " Leave out the argument table"
                )
            raise AttributeError(f"'Switch' object has no attribute '{name}'", name=name, obj=self)

    @staticmethod
    def from_json(json: Json, present: bool = True) -> Switch:
        connected = present and json["connected"]
        return Switch(int(json["id"], 16), connected, json.get("openflow", ""), json.get("name"))


@dataclass(frozen=True)
class Port:
    """A port of a switch. One that was removed is not up."""

    switch: int
    number: int
    name: str
    mac: str
    up: bool

    @staticmethod
    def from_json(json: Json, present: bool = True) -> Port:
        return Port(*_connect_point(json), json["name"], json["mac"], present and json["up"])


@dataclass(frozen=True)
class Link:
    """One direction of a link between two switches."""

    src: int
    src_port: int
    dst: int
    dst_port: int
    up: bool = True
    latency_ms: float | None = field(default=None, compare=False)
    """The one-way latency, or None until it is measured. Only `links()` returns current measurements."""
    capacity_mbps: float | None = field(default=None, compare=False)
    load_mbps: float = field(default=0, compare=False)
    weight: int = field(default=1, compare=False)

    @staticmethod
    def from_json(json: Json, present: bool = True) -> Link:
        metrics = json.get("latencyMillis"), json.get("capacityMbps"), json.get("loadMbps", 0), json.get("weight", 1)
        (src, src_port), (dst, dst_port) = _connect_point(json["from"]), _connect_point(json["to"])
        return Link(src, src_port, dst, dst_port, present, *metrics)


@dataclass(frozen=True)
class Host:
    """A host, known from the packets that it has sent to the controller."""

    mac: str
    vlan: int
    """0 if untagged."""
    addresses: tuple[str, ...]
    switch: int
    port: int
    present: bool = True
    name: str | None = field(default=None, compare=False)
    """For example `"web"`. A host that is gone has none."""

    @property
    def ip(self) -> str | None:
        """Its first IPv4 address, if one is known."""
        return next((address for address in self.addresses if ":" not in address), None)

    @staticmethod
    def from_json(json: Json, present: bool = True) -> Host:
        return Host(
            json["mac"],
            json["vlan"],
            tuple(json["addresses"]),
            *_connect_point(json["location"]),
            present,
            json.get("name"),
        )


@dataclass(frozen=True)
class Hop:
    """A switch on a path. A path that begins or ends at a switch, not at a host, has None for the port there."""

    switch: int
    in_port: int | None
    out_port: int | None

    @staticmethod
    def along(path: Json) -> list[Hop]:
        ends = [path["from"], *(link[end] for link in path["links"] for end in ("from", "to")), path["to"]]
        return [Hop(int(a["dpid"], 16), a.get("port"), b.get("port")) for a, b in zip(ends[::2], ends[1::2])]


@dataclass(frozen=True)
class PortCounters:
    """The counters of a port since its switch started. A counter that the switch does not support is 0."""

    switch: int
    port: int
    rx_packets: int
    rx_bytes: int
    rx_errors: int
    rx_dropped: int
    tx_packets: int
    tx_bytes: int
    tx_errors: int
    tx_dropped: int
    rx_bits_per_second: float
    """Both rates are 0 unless `counters` was called with `seconds`."""
    tx_bits_per_second: float
    read_at: float
    """When the counters were read, in seconds as from `time.time()`."""

    @staticmethod
    def from_json(json: Json) -> PortCounters:
        counts = [way + what for way in ("received", "sent") for what in ("Packets", "Bytes", "Errors", "Dropped")]
        values = [json.get(key, 0) for key in [*counts, "receivedBitsPerSecond", "sentBitsPerSecond"]]
        values.append(_seconds(json["readAt"]))
        return PortCounters(*_connect_point(json), *values)


@dataclass(frozen=True)
class Flow:
    """A flow rule with its counters. For a rate, divide the change of `packets` by the change of `age`."""

    switch: int
    table: int
    priority: int
    match: Json
    """A dictionary of the matched fields. For example, `flow.match["in_port"]` is a port number."""
    actions: list[str]
    """The actions as strings. The list is empty if the rule drops its packets or only continues in a table."""
    owner: str
    """The app that has added it. Empty if that is unknown, as for the rules of other controllers."""
    state: str
    """`ADDED`, `PENDING_ADD`, `PENDING_REMOVE` or `FAILED`."""
    packets: int
    bytes: int
    age: float
    """The seconds for which the rule had been on the switch when its counters were read."""
    read_at: float
    """When the counters were read, in seconds as from `time.time()`. It is 0 if the switch has not reported them."""
    cookie: int
    text: str
    """The whole rule in the syntax of `ovs-ofctl`."""
    purpose: str
    """Why the rule exists, for example `path to h2`. Empty if its owner has not said."""

    @staticmethod
    def from_json(json: Json) -> Flow:
        values = [json[key] for key in ("table", "priority", "match", "actions", "owner", "state")]
        values += [json.get(key, 0) for key in ("packets", "bytes", "ageSeconds")]
        cookie = int(json["cookie"], 16) % (1 << (64 if json.get("foreign") else 48))  # without Vantage's tag
        values += [_seconds(json.get("readAt")), cookie, json["text"], json.get("purpose", "")]
        return Flow(int(json["dpid"], 16), *values)


@dataclass(frozen=True)
class RemovedFlow:
    """A rule that a switch has removed."""

    flow: Flow
    """The rule with its final counters. An ephemeral rule has no actions here, because switches do not report them."""
    reason: str
    """`"idle-timeout"`, `"hard-timeout"`, `"delete"` or `"group-delete"`."""


@dataclass(frozen=True)
class Refusal:
    """An error with which a switch has refused a rule, a group, a meter or a packet-out."""

    switch: int
    request: str
    """What the switch has refused, such as `rule table=5,priority=100,ip actions=drop`."""
    error: str
    """The reason, such as `OFPET_BAD_ACTION/OFPBAC_BAD_OUT_GROUP`."""

    def __str__(self) -> str:
        return f"{self.request}: {self.error}"


@dataclass(frozen=True)
class Group:
    """A group with its counters. `owner`, `state` and `read_at` are as in `Flow`."""

    switch: int
    id: int
    kind: str
    buckets: list[list[str]]
    """The actions of each bucket."""
    owner: str
    state: str
    packets: int
    bytes: int
    bucket_packets: list[int]
    bucket_bytes: list[int]
    read_at: float

    @staticmethod
    def from_json(json: Json) -> Group:
        values = [json["id"], json["type"], [each["actions"] for each in json["buckets"]], json["owner"], json["state"]]
        values += [json.get(key, 0) for key in ("packets", "bytes")]
        values += [json.get("bucketPackets", []), json.get("bucketBytes", []), _seconds(json.get("readAt"))]
        return Group(int(json["dpid"], 16), *values)


@dataclass(frozen=True)
class Meter:
    """A meter with its counters. `owner`, `state` and `read_at` are as in `Flow`."""

    switch: int
    id: int
    unit: str
    rate: int
    burst: int
    owner: str
    state: str
    packets: int
    bytes: int
    dropped_packets: int
    dropped_bytes: int
    read_at: float

    @staticmethod
    def from_json(json: Json) -> Meter:
        values = [json[key] for key in ("id", "unit", "rate", "burst", "owner", "state")]
        values += [json.get(key, 0) for key in ("packets", "bytes", "droppedPackets", "droppedBytes")]
        values.append(_seconds(json.get("readAt")))
        return Meter(int(json["dpid"], 16), *values)


@dataclass(frozen=True)
class Table:
    """The counters of a flow table. `read_at` is as in `Flow`."""

    switch: int
    id: int
    rules: int
    lookups: int
    """The number of packets that were looked up in the table."""
    matches: int
    """The number of those packets that matched a rule."""
    read_at: float

    @staticmethod
    def from_json(json: Json) -> Table:
        values = [*(json[key] for key in ("table", "rules", "lookups", "matches")), _seconds(json["readAt"])]
        return Table(int(json["dpid"], 16), *values)
