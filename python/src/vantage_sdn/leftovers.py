"""Replaces what an earlier run of an app has stored, without a moment in which a rule of both runs is missing."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable

from .client import Client
from .model import Json
from .rest import NotFound

_MARK = "left by an earlier run. "
_MAX_PURPOSE = 200
_RULES_PER_REQUEST = 1000


def _stored(client: Client, kind: str, dpid: str | None = None) -> list[Json]:
    entries = client.request("GET", kind, dpid=dpid, owner=client.name)[kind]
    return [each for each in entries if each["state"] != "PENDING_REMOVE"]


def groups_and_meters(client: Client) -> list[str]:
    """Returns the paths of the groups and meters of a client."""
    return [f"switches/{it['dpid']}/{kind}/{it['id']}" for kind in ("groups", "meters") for it in _stored(client, kind)]


class Leftovers:
    """Marks the purposes of the app's rules, which touches no switch. A rule that is added again loses its mark."""

    def __init__(self, client: Client, inherits: bool) -> None:
        """With `inherits`, only those rules are leftovers that the earlier run has marked already."""
        self._client = client
        rules = _stored(client, "flows")
        self.paths = set(() if inherits else groups_and_meters(client))
        """The groups and meters that this run has not stored again."""
        self.switches = {rule["dpid"] for rule in rules} | {path.split("/")[1] for path in self.paths}
        unmarked = (rule for rule in rules if not inherits and not rule.get("purpose", "").startswith(_MARK))
        self._send("POST", [{**it, "purpose": (_MARK + it.get("purpose", ""))[:_MAX_PURPOSE]} for it in unmarked])

    def remove(self, switches: Iterable[str]) -> None:
        """Removes the leftovers of some switches. Drop rules go last, so that none opens the way for another rule."""
        for dpid in self.switches.intersection(switches):
            rules = [it for it in _stored(self._client, "flows", dpid) if it.get("purpose", "").startswith(_MARK)]
            rules.sort(key=lambda rule: not rule["actions"] and "gotoTable" not in rule)
            keys = [{key: rule[key] for key in ("dpid", "table", "priority", "match")} for rule in rules]
            self._send("DELETE", keys, owner=self._client.name)
            for path in [each for each in self.paths if each.startswith(f"switches/{dpid}/")]:
                with contextlib.suppress(NotFound):
                    self._client.request("DELETE", path, owner=self._client.name)
            self.switches.remove(dpid)

    def _send(self, method: str, rules: list[Json], **query: str) -> None:
        for first in range(0, len(rules), _RULES_PER_REQUEST):
            self._client.request(method, "flows", rules[first : first + _RULES_PER_REQUEST], **query)
