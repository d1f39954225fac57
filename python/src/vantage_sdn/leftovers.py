"""Replaces what an earlier run of an app has stored, without a moment in which a rule of both runs is missing."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable
from urllib.parse import quote

from .client import Client
from .model import Json
from .rest import NotFound

_KEY_FIELDS = ("dpid", "table", "priority", "match")
_RULES_PER_REQUEST = 1000


def _stored(client: Client, kind: str) -> list[Json]:
    entries = client.request("GET", kind, owner=client.name)[kind]
    return [each for each in entries if each["state"] != "PENDING_REMOVE"]


def paths_of(client: Client) -> list[str]:
    """Returns the paths of the intents, groups and meters of a client."""
    return [f"intents/{quote(name, '')}" for name in client.intents()] + [
        f"switches/{it['dpid']}/{kind}/{it['id']}" for kind in ("groups", "meters") for it in _stored(client, kind)
    ]


def _key(rule: Json) -> str:
    return json.dumps({field: rule[field] for field in _KEY_FIELDS}, sort_keys=True)


class Leftovers:
    """What the app had stored when this run began, and has not stored again."""

    def __init__(self, client: Client, version: str, is_takeover: bool) -> None:
        """A standby inherits everything from a run of the same version, unless that was still replacing its rules."""
        self._client, self._version = client, version
        self._state = client.map("vantage-run")
        self._complete: str | None = self._state.get("complete", "")
        inherits = is_takeover and self._complete == version
        self._rules = {} if inherits else {_key(rule): rule for rule in _stored(client, "flows")}
        self._paths = set(() if inherits else paths_of(client))
        if self.are_left():
            self._record(None)

    def _record(self, complete: str | None) -> None:
        """Stores the version whose rules are complete. Most apps never need this commit."""
        if complete != self._complete:
            self._state["complete"] = self._complete = complete

    def are_left(self) -> bool:
        return bool(self._rules or self._paths)

    def keep(self, path: str, keys: Iterable[Json]) -> None:
        """Notes that this run has stored an intent, a group or a meter at a path, or rules with these keys."""
        self._paths.discard(path)
        for key in keys:
            self._rules.pop(_key(key), None)

    def remove(self, switches: Iterable[str]) -> None:
        """Removes the intents, and the leftovers of some switches."""
        ids = set(switches)
        # Drop rules go last, so that none opens the way for another rule.
        keys = [key for key, rule in self._rules.items() if rule["dpid"] in ids]
        keys.sort(key=lambda key: not self._rules[key]["actions"] and "gotoTable" not in self._rules[key])
        for first in range(0, len(keys), _RULES_PER_REQUEST):
            part = keys[first : first + _RULES_PER_REQUEST]
            self._client.request("DELETE", "flows", [json.loads(key) for key in part], owner=self._client.name)
            self.keep("", map(json.loads, part))
        for path in [each for each in self._paths if each.startswith("intents/") or each.split("/")[1] in ids]:
            with contextlib.suppress(NotFound):
                self._client.request("DELETE", path, owner=self._client.name)
            self.keep(path, [])
        if not self.are_left():
            self._record(self._version)
