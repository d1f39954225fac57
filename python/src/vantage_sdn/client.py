"""Reads and changes the network through the REST API."""

from __future__ import annotations

import contextlib
import importlib
import re
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal
from urllib.parse import quote

from .maps import SharedMap
from .model import (
    Actions,
    Flow,
    Group,
    Hop,
    Host,
    Json,
    Link,
    Match,
    Meter,
    Port,
    PortCounters,
    Switch,
    Table,
    actions_json,
    match_json,
    switch_json,
)
from .rest import NotFound, Replicas, Unavailable, VantageError, backoff, log

Endpoint = str | int | Host | Switch

_MAX_PORT = 0xFFFFFF00
_CONFIRM_SECONDS = 10.0
_OWN_TABLE = 5  # Vantage replaces it by the table of the rule's owner.


class Client:
    """Reads and changes the network. Calls are thread-safe, and block until a replica has answered.

    If a replica fails, a call is retried at another one. If none answers for ten seconds, it raises `Unavailable`.
    A request that Vantage refuses raises `VantageError` or `NotFound`.

    Switches and tables can be given by name, such as `"s1"`. That costs one more request than a number.

    Args:
        name: the owner of this client's rules and shared maps.
        url: one or more replicas. The default is `$VANTAGE_URL`, or else this machine. One replica is enough to find
            the others. The token is `$VANTAGE_TOKEN`, or else the one that the command line would use.
    """

    def __init__(self, name: str = "python", url: str | Sequence[str] | None = None) -> None:
        self.name = name
        self._replicas = Replicas(url)

    @property
    def age(self) -> int:
        """How many seconds old the last read may be. It is 0 unless its replica has lost its leader."""
        return self._replicas.age

    def request(self, /, method: str, path: str, body: Any = None, **query: Any) -> Any:
        """Calls any operation of the REST API, such as `request("PUT", "switches/1/meters/3", {...})`."""
        return self._replicas.request(method, path, body, query, repeat=method != "POST")

    def _dpid(self, switch: int | str | Switch) -> str:
        if isinstance(switch, str):
            return str(self.request("GET", f"switches/{quote(switch, '')}")["id"])
        return switch_json(switch)

    def _table(self, table: int | str) -> int:
        if isinstance(table, int):
            return table
        numbers = {each["name"]: int(each["id"]) for each in self._list("names", kind="table")}
        if table not in numbers:
            raise NotFound(f"no table is named {table!r}. Known: {', '.join(numbers)}", 404)
        return numbers[table]

    def _list(self, what: str, switch: int | str | Switch | None = None, **query: Any) -> list[Json]:
        dpid = None if switch is None else self._dpid(switch)
        items: list[Json] = self.request("GET", what, dpid=dpid, **query)[what]
        return items

    def switches(self) -> list[Switch]:
        """Returns the connected switches."""
        return [Switch.from_json(each) for each in self._list("switches") if each["connected"]]

    def ports(self, switch: int | str | Switch | None = None) -> list[Port]:
        """Returns the ports of all switches or one."""
        return [Port.from_json(each) for each in self._list("ports", switch)]

    def edge_ports(self) -> list[Port]:
        """Returns the ports where hosts may be attached: they are up, and have no link to another switch."""
        inner = {(link.src, link.src_port) for link in map(Link.from_json, self._list("links"))}
        ordinary = (port for port in self.ports() if port.up and port.number <= _MAX_PORT)
        return [port for port in ordinary if (port.switch, port.number) not in inner]

    def links(self) -> list[Link]:
        """Returns the links between switches, each in both directions, with their loads of the last second.

        Vantage measures these only on demand, so a call takes a quarter of a second after a pause of 30 s.
        """
        return [Link.from_json(each) for each in self._list("links", fresh=True)]

    def hosts(self) -> list[Host]:
        """Returns the known hosts."""
        return [Host.from_json(each) for each in self._list("hosts")]

    def path(self, src: Endpoint, dst: Endpoint, metric: str = "hops") -> list[Hop]:
        """Returns the best path between hosts (`"h1"`, or a MAC or IP address) or switches.

        It is empty if an endpoint is unknown or there is no path. The metric is `"hops"`, `"latency"`,
        `"free-capacity"` or `"weight"`.
        """
        try:
            return Hop.along(self.request("GET", "paths", **_endpoints(src, dst), metric=metric))
        except NotFound:
            return []

    def paths(
        self, src: Endpoint, dst: Endpoint, count: int = 3, metric: str = "hops", *, disjoint: bool = False
    ) -> list[list[Hop]]:
        """Returns the best paths as for `path`, or with `disjoint` the best two that share no link, if they exist."""
        query = {**_endpoints(src, dst), "metric": metric, "count": count, "disjoint": str(disjoint).lower()}
        try:
            return [Hop.along(each) for each in self.request("GET", "paths/alternatives", **query)["alternatives"]]
        except NotFound:
            return []

    def trace(self, src: str, dst: str, traffic: str = "ping") -> str:
        """Returns one sentence that says whether a host can reach another, and why not, as `vantage trace` does."""
        return str(self.request("POST", "trace", **_endpoints(src, dst), traffic=traffic)["verdict"]["sentence"])

    def graph(self) -> Any:
        """Returns the switches and links as a `networkx.MultiDiGraph`. It needs NetworkX.

        A node is a datapath ID. An edge has its source port as its key, and the fields of a `Link` as attributes. As in
        `path`, a latency that is not measured yet is 1 ms.
        """
        graph = importlib.import_module("networkx").MultiDiGraph()
        graph.add_nodes_from(switch.id for switch in self.switches())
        for link in self.links():
            latency = 1.0 if link.latency_ms is None else link.latency_ms
            graph.add_edge(link.src, link.dst, link.src_port, **{**vars(link), "latency_ms": latency})
        return graph

    def routes(self) -> dict[str, str]:
        """Returns the next hop for each prefix, of all static and dynamic routes that the app `router` uses."""
        return {each["prefix"]: each["via"] for each in self._list("routes") if each["active"] and "via" in each}

    def change_routes(self, add: Mapping[str, str] | None = None, withdraw: Iterable[str] = ()) -> None:
        """Withdraws and then adds dynamic routes of the app `router`, such as `add={"10.8.0.0/16": "10.0.3.1"}`."""
        added = [{"prefix": prefix, "via": via} for prefix, via in (add or {}).items()]
        self.request("POST", "routes", {"add": added, "withdraw": list(withdraw)})

    def add_intent(
        self,
        name: str,
        a: str | Host,
        b: str | Host,
        *,
        match: Match = "",
        vlan: int | None = None,
        protect: bool = False,
        avoid_switches: Iterable[int | str | Switch] = (),
        avoid_links: Iterable[Link] = (),
        bandwidth_mbps: int = 0,
        max_latency_ms: float | None = None,
        metric: Literal["hops", "latency", "free-capacity", "weight"] | None = None,
    ) -> Json:
        """Adds an intent, or replaces your own one with this name. It needs the built-in app `intents`.

        Returns the intent as `intents` does, as soon as its state is `INSTALLED` or `FAILED`. Like a rule, the intent
        of an `App` is removed when the app stops.

        Args:
            a: a host such as `"h1"`, or an ingress port such as `"s1/1"`.
            b: another host, or the egress port.
            match: selects the packets between two ports.
            vlan: the VLAN of two hosts.
            protect: keeps a backup path ready that shares no link with the first.
            bandwidth_mbps: what each link of the path must have available.
            metric: what makes a path the best one. The default is `"hops"`.
        """
        if self.request("GET", "apps/intents")["desiredState"].lower() != "running":
            raise VantageError("intents need the built-in app. Run 'vantage app start intents'", 409)
        a, b = _endpoints(a, b).values()
        ports: Json = {"type": "point-to-point", "ingress": [a], "egress": [b]}
        ends: Json = ports if re.search("/|-eth", str(a)) else {"type": "host-to-host", "a": a, "b": b}
        options = {
            "match": match_json(match) if match else None,
            "vlan": vlan,
            "protect": protect,
            "avoidSwitches": [self._dpid(switch) for switch in avoid_switches],
            "avoidLinks": [
                {"from": f"{it.src:x}/{it.src_port}", "to": f"{it.dst:x}/{it.dst_port}"} for it in avoid_links
            ],
            "bandwidthMbps": bandwidth_mbps,
            "maxLatencyMillis": max_latency_ms,
            "metric": metric,
        }
        definition = {**ends, **{key: value for key, value in options.items() if value is not None}}
        stored = self._store("PUT", f"intents/{quote(name, '')}", definition, owner=self.name)
        return self._await_answer(f"intents/{quote(stored['id'], '')}", "INSTALLING")

    def remove_intent(self, name: str) -> None:
        """Removes an intent of yours, if it exists."""
        self._remove(f"intents/{quote(name, '')}")

    def intents(self) -> dict[str, Json]:
        """Returns your intents by name. Each has a `state`, the `reason` for a failure, and its `paths`."""
        own = (each for each in self._list("intents") if each.get("owner") == self.name)
        return {each["id"].removeprefix(f"{self.name}."): each for each in own}

    def counters(self, switch: int | str | Switch | None = None, seconds: int | None = None) -> list[PortCounters]:
        """Reads the port counters of all switches or one. With `seconds`, it also measures rates for that long."""
        reading = self.request("GET", "counters", dpid=None if switch is None else self._dpid(switch), seconds=seconds)
        return [PortCounters.from_json({**each, "readAt": reading["time"]}) for each in reading["counters"]]

    def flows(self, switch: int | str | Switch | None = None) -> list[Flow]:
        """Reads the rules of all switches or one, whoever has added them, with their current counters."""
        return [Flow.from_json(each) for each in self._list("flows", switch, all=True, fresh=True)]

    def groups(self, switch: int | str | Switch | None = None) -> list[Group]:
        """Reads the groups of all switches or one, with their current counters."""
        return [Group.from_json(each) for each in self._list("groups", switch)]

    def meters(self, switch: int | str | Switch | None = None) -> list[Meter]:
        """Reads the meters of all switches or one, with their current counters."""
        return [Meter.from_json(each) for each in self._list("meters", switch)]

    def tables(self, switch: int | str | Switch | None = None) -> list[Table]:
        """Reads the current counters of the flow tables that are in use, of all switches or one."""
        return [Table.from_json(each) for each in self._list("tables", switch)]

    def add_flow(
        self,
        switch: int | str | Switch,
        match: Match,
        actions: Actions,
        *,
        priority: int = 100,
        idle_timeout: int = 0,
        hard_timeout: int = 0,
        table: int | str | None = None,
        goto_table: int | str | None = None,
        meter: int | None = None,
        cookie: int = 0,
        purpose: str = "",
        ephemeral: bool = False,
    ) -> None:
        """Adds a rule, or replaces your own one with the same table, priority and match.

        Returns when the switch has it, and raises `VantageError` if the switch refuses it. Vantage stores the rule, and
        installs it again whenever the switch has lost it.

        Args:
            actions: a port, a string or a list of them. `"drop"` wins over all other apps. `"allow"` lets the packets
                go on, unless another app drops them, and `"count"` does the same. `["controller", "allow"]` sends your
                handler a copy.
            priority: among your own rules, the highest matching priority wins. The request of an `on_packet_in`
                handler has the priority 90.
            idle_timeout: seconds without a packet after which the rule expires. For both timeouts, 0 means never.
            table: by default, one that belongs to this name alone. For a pipeline of your own, use tables 60 to 245.
            cookie: a number that packet-ins and removals report. It has 48 bits, or 24 in an ephemeral rule.
            purpose: why a stored rule exists, in at most 200 characters. `vantage flow list` and `trace` show it.
            ephemeral: only in a running `App`. The rule goes straight to the switch, as in Ryu, and the call returns at
                once. The rule is not stored: it is lost when the switch reconnects or gets another master. Rules that
                only drop, or only send to the controller, are stored anyway.
        """
        rule = self._key(switch, match, priority, table)
        rule["actions"] = actions_json(actions)
        if priority == 0 and not match:
            if len(rule["actions"]) == 1 and "controller" in rule["actions"][0].lower():
                return  # the table-miss rule already does this
            raise ValueError("the table-miss rule belongs to Vantage. Give a rule for all packets priority 1")
        goto_table = None if goto_table is None else self._table(goto_table)
        optional = ("idleTimeoutSeconds", idle_timeout), ("hardTimeoutSeconds", hard_timeout), ("cookie", cookie)
        further = ("gotoTable", goto_table), ("meter", meter), ("purpose", purpose)
        rule.update(each for each in (*optional, *further) if each[1])
        if ephemeral:
            self._send({"type": "add-flow", **rule})
        else:
            self._store("POST", "flows", rule, wait="ADDED")

    def add_flows(self, switch: int | str | Switch, text: str) -> None:
        """Adds rules as `ovs-ofctl add-flows` does, one from each line. A line without a table goes into your own."""
        self._store(
            "POST", f"switches/{self._dpid(switch)}/flows/text", {"text": text, "table": _OWN_TABLE}, wait="ADDED"
        )

    def remove_flow(
        self,
        switch: int | str | Switch,
        match: Match,
        *,
        priority: int = 100,
        table: int | str | None = None,
        ephemeral: bool = False,
    ) -> None:
        """Removes a rule of yours, if it exists. The arguments must be those with which it was added."""
        key = self._key(switch, match, priority, table)
        if ephemeral:
            self._send({"type": "remove-flow", **key})
        else:
            self._remove("flows", key)

    def add_group(
        self, switch: int | str | Switch, group: int, kind: str, buckets: Iterable[Actions], weights: Sequence[int] = ()
    ) -> None:
        """Adds or replaces a group for the action `group:ID`, for example `add_group(1, 7, "select", [2, 3])`.

        Returns when the switch has it, and raises `VantageError` if the switch refuses it.

        Args:
            kind: `all`, `select`, `indirect`, or `fast-failover`, where each bucket watches its output port.
            buckets: the actions of each.
            weights: each bucket's share of the flows in a `select` group. By default, the shares are equal.
        """
        items: list[Json] = [{"actions": actions_json(bucket)} for bucket in buckets]
        if weights and len(weights) != len(items):
            raise ValueError(f"there are {len(items)} buckets, but {len(weights)} weights")
        for item, weight in zip(items, weights):
            item["weight"] = weight
        for item in items if kind == "fast-failover" else []:
            outputs = re.findall(r"output:(\w+)", ",".join(item["actions"]))
            item["watchPort"] = outputs[0] if outputs else None
        self._put(f"switches/{self._dpid(switch)}/groups/{group}", {"type": kind, "buckets": items})

    def add_meter(self, switch: int | str | Switch, meter: int, kbps: int = 0, *, pps: int = 0, burst: int = 0) -> None:
        """Adds or replaces a meter for `add_flow(..., meter=ID)`, which drops the traffic above a rate.

        Returns when the switch has it, and raises `VantageError` if the switch refuses it.

        Args:
            kbps: the rate in kbit/s.
            pps: the rate in packets per second, instead of `kbps`.
            burst: the kilobits or packets that may pass at once. With 0, the switch chooses.
        """
        if bool(kbps) == bool(pps):
            raise ValueError("a meter needs either kbps or pps")
        definition = {"unit": "kbps" if kbps else "packets-per-second", "rate": kbps or pps, "burst": burst}
        self._put(f"switches/{self._dpid(switch)}/meters/{meter}", definition)

    def remove_group(self, switch: int | str | Switch, group: int) -> None:
        """Removes a group, if it exists. Remove the rules that use it first."""
        self._remove(f"switches/{self._dpid(switch)}/groups/{group}")

    def remove_meter(self, switch: int | str | Switch, meter: int) -> None:
        """Removes a meter, if it exists. Remove the rules that use it first."""
        self._remove(f"switches/{self._dpid(switch)}/meters/{meter}")

    def clear_flows(self) -> None:
        """Removes all rules that were added under this name."""
        self.request("DELETE", "flows", owner=self.name)

    def map(self, name: str) -> SharedMap:
        """Returns a dictionary that the cluster stores under this client's name."""
        return SharedMap(self._replicas, f"apps/{quote(self.name, '')}/maps/{quote(name, '')}/entries")

    def _key(self, switch: int | str | Switch, match: Match, priority: int, table: int | str | None) -> Json:
        number = _OWN_TABLE if table is None else self._table(table)
        return {"dpid": self._dpid(switch), "table": number, "priority": priority, "match": match_json(match)}

    def _store(self, method: str, path: str, item: Json, **query: str) -> Json:
        # An intent has no field for its owner, and takes it from the query.
        body = item if "owner" in query else {**item, "owner": self.name}
        response: Json = self._replicas.request(method, path, body, query)
        for warning in response.get("warnings", []):
            log.warning("%s, in %.200s", warning, item)
        return response

    def _put(self, path: str, definition: Json) -> None:
        """Stores a group or a meter, and waits for the switch's answer."""
        self._store("PUT", path, definition)
        if (entry := self._await_answer(path, "PENDING_ADD"))["state"] == "FAILED":
            raise VantageError(f"the switch has refused {path}: {entry['reason']}", 422)

    def _await_answer(self, path: str, pending: str) -> Json:
        end, delays = time.monotonic() + _CONFIRM_SECONDS, backoff(0.002, 0.2)
        while (entry := self.request("GET", path))["state"].upper() == pending:
            if time.monotonic() > end:
                raise Unavailable(f"{path} is stored, but the switch has not confirmed it in {_CONFIRM_SECONDS:.0f} s")
            time.sleep(next(delays))
        return dict(entry)

    def _remove(self, path: str, body: Json | None = None) -> None:
        with contextlib.suppress(NotFound):
            self.request("DELETE", path, body, owner=self.name)

    def _send(self, message: Json) -> None:
        raise VantageError("packet-outs and ephemeral rules need a running App. Send them from one of its handlers")


def _endpoints(src: Endpoint, dst: Endpoint) -> dict[str, Any]:
    a, b = (e.mac if isinstance(e, Host) else e if isinstance(e, str) else switch_json(e) for e in (src, dst))
    return {"from": a, "to": b}
