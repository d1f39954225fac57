"""Replaces what an app has stored earlier, without a moment in which a rule that it stores again is missing.

A new version replaces everything. New settings replace only the *derived* items, which are those that the handlers
for switches, ports, links and hosts have stored, because only these handlers are called again.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import threading
from collections.abc import Callable, Iterable
from typing import NamedTuple
from urllib.parse import quote

from .client import Client
from .model import Json
from .rest import NotFound

_KEY_FIELDS = ("dpid", "table", "priority", "match")
_RULES_PER_REQUEST = 1000
_DIGESTS_PER_ENTRY = 1000


class Run(NamedTuple):
    """Identifies the code and the settings of a copy. Empty strings mean that all copies are alike."""

    version: str = ""
    settings: str = ""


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


def _digest(key_or_path: str) -> str:
    return hashlib.blake2s(key_or_path.encode(), digest_size=6).hexdigest()


class Leftovers:
    """What the app had stored before its handlers were called again, and has not stored again.

    Any thread may call `keep` and `note_ephemeral`. The other methods belong to the event loop.
    """

    def __init__(self, client: Client, run: Run, is_takeover: bool) -> None:
        """A standby inherits everything from a run like its own, unless that was still replacing its rules."""
        self._client, self._run = client, run
        self._lock = threading.RLock()
        self._rules: dict[str, Json] = {}
        self._paths: set[str] = set()
        self._ephemeral: dict[str, Json] = {}
        self._derived_ephemeral: dict[str, Json] = {}
        self._state = client.map("vantage-run")
        self._recorded: Json = {"complete": "", "next": None, "settings": "", **self._state.copy()}
        self._derived = self._load("derived")
        self._derived_limit = _DIGESTS_PER_ENTRY
        self.are_held = False
        """Whether the leftovers must stay, because a handler has failed."""
        if not is_takeover or self._recorded["complete"] != run.version or self._recorded["next"] == run.version:
            self._rules, self._paths = self._read()
            self._begin_version()
        elif self._recorded["next"] is not None:  # That version has been refused, so what it has added must go.
            before = self._load("before")
            self._add(lambda digest: digest not in before)
        if self._recorded["settings"] != run.settings:
            self.add_derived(run)

    def _begin_version(self) -> None:
        """Records that the rules are a mixture until `remove` has finished, in case another copy must go on."""
        is_upgrade = self._recorded["complete"] not in ("", self._run.version)
        if is_upgrade and self._recorded["next"] is None:
            self._store("before", map(_digest, (*self._rules, *self._paths)))
        if is_upgrade or self.are_left():
            self._record("next", self._run.version)

    def _read(self) -> tuple[dict[str, Json], set[str]]:
        return {_key(rule): rule for rule in _stored(self._client, "flows")}, set(paths_of(self._client))

    def _add(self, is_left_over: Callable[[str], bool]) -> None:
        rules, paths = self._read()
        self._rules.update((key, rule) for key, rule in rules.items() if is_left_over(_digest(key)))
        self._paths.update(path for path in paths if is_left_over(_digest(path)))

    def add_derived(self, run: Run) -> None:
        """Lets the derived items count as leftovers, because the settings have changed."""
        with self._lock:
            self._add(self._derived.__contains__)
            self._ephemeral.update(self._derived_ephemeral)
            self._run, self.are_held = run, False
        if run.settings:
            self._record("settings", None)

    def _record(self, key: str, value: str | None) -> None:
        """Most apps never need such a commit."""
        if value != self._recorded.get(key, ""):
            self._state[key] = value
            self._recorded[key] = value

    def _load(self, kind: str) -> set[str]:
        return {each for key, text in self._recorded.items() if key.startswith(kind) for each in text.split()}

    def _store(self, kind: str, digests: Iterable[str]) -> None:
        ordered = sorted(digests)
        for first in range(0, max(len(ordered), len(self._load(kind))), _DIGESTS_PER_ENTRY):
            self._record(f"{kind}-{first}", " ".join(ordered[first : first + _DIGESTS_PER_ENTRY]))

    def are_left(self) -> bool:
        return bool(self._rules or self._paths or self._ephemeral)

    def keep(self, path: str, keys: Iterable[Json], is_derived: bool = False) -> None:
        """Notes that this run has stored an intent, a group or a meter at a path, or rules with these keys."""
        with self._lock:
            self._paths.discard(path)
            for name in [_key(key) for key in keys] or [path]:
                self._rules.pop(name, None)
                if is_derived:
                    self._derived.add(_digest(name))
                elif self._derived:
                    self._derived.discard(_digest(name))

    def note_ephemeral(self, message: Json, is_derived: bool) -> None:
        """Notes that this run has added or removed an ephemeral rule."""
        if is_derived or self._derived_ephemeral:
            key = _key(message)
            with self._lock:
                self._ephemeral.pop(key, None)
                self._derived_ephemeral.pop(key, None)
                if is_derived and message["type"] == "add-flow":
                    self._derived_ephemeral[key] = {**json.loads(key), "type": "remove-flow"}

    def save(self) -> None:
        """Stores which items are derived, for a copy that takes over with other settings."""
        with self._lock:
            if len(self._derived) > self._derived_limit:  # Many may have expired, or have been removed.
                rules, paths = self._read()
                self._derived &= {_digest(name) for name in (*rules, *paths)}
                self._derived_limit = max(_DIGESTS_PER_ENTRY, 2 * len(self._derived))
            digests = list(self._derived)
        if self._run.settings:
            self._store("derived", digests)

    def remove(self, switches: Iterable[str]) -> None:
        """Removes the intents and ephemeral rules, and the other leftovers of some switches."""
        ids = set(switches)
        with self._lock:
            for key in list(self._ephemeral):
                self._client._send(self._ephemeral.pop(key))
            # Drop rules go last, so that none opens the way for another rule.
            keys = [key for key, rule in self._rules.items() if rule["dpid"] in ids]
            keys.sort(key=lambda key: not self._rules[key]["actions"] and "gotoTable" not in self._rules[key])
            for first in range(0, len(keys), _RULES_PER_REQUEST):
                part = [json.loads(key) for key in keys[first : first + _RULES_PER_REQUEST]]
                self._client.request("DELETE", "flows", part, owner=self._client.name)
                self.keep("", part)
            for path in [each for each in self._paths if each.startswith("intents/") or each.split("/")[1] in ids]:
                with contextlib.suppress(NotFound):
                    self._client.request("DELETE", path, owner=self._client.name)
                self.keep(path, [])
        self.save()
        if not self.are_left():
            self._record("complete", self._run.version)
            self._record("next", None)
            self._store("before", [])
            self._record("settings", self._run.settings)
