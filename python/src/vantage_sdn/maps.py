"""Keeps the state of an app in the cluster."""

from __future__ import annotations

import json
import random
import time
from collections.abc import Callable, Iterator, MutableMapping
from typing import Any

from .model import Json
from .rest import Replicas, Unavailable, VantageError, backoff

_UPDATE_SECONDS = 30.0


class SharedMap(MutableMapping[str, Any]):
    """A dictionary that outlives the app and any replica. Keys are strings, and values must be JSON data.

    Every access is a request. A value that you have read is a copy, so assign it after a change, or use `apply`.
    """

    def __init__(self, replicas: Replicas, path: str) -> None:
        self._replicas = replicas
        self._path = path

    def _entries(self, key: str | None = None) -> list[Json]:
        entries: list[Json] = self._replicas.request("GET", self._path, query={"key": key})["entries"]
        return entries

    def __getitem__(self, key: str) -> Any:
        for entry in self._entries(_checked(key)):
            return json.loads(entry["value"])
        raise KeyError(key)

    def __setitem__(self, key: str, value: Any) -> None:
        self._replicas.request("POST", self._path, {"key": _checked(key), "value": json.dumps(value)})

    def __delitem__(self, key: str) -> None:
        if not self._entries(_checked(key)):
            raise KeyError(key)
        self._replicas.request("DELETE", self._path, query={"key": key})

    def __iter__(self) -> Iterator[str]:
        return iter(self.copy())

    def __len__(self) -> int:
        return len(self._entries())

    def __repr__(self) -> str:
        return repr(self.copy())

    def copy(self) -> dict[str, Any]:
        """Returns all entries, with one request."""
        return {entry["key"]: json.loads(entry["value"]) for entry in self._entries()}

    def apply(self, key: str, function: Callable[[Any], Any], default: Any = None) -> Any:
        """Atomically replaces a value, or `default` if there is none, by `function(value)`, and returns the result.

        The function is called again after a conflicting update. After `Unavailable`, it was applied at most once.
        """
        end = time.monotonic() + _UPDATE_SECONDS
        delays = backoff(0.002, 0.2)
        while time.monotonic() < end:
            (entry,) = self._entries(_checked(key)) or [{"value": json.dumps(default), "version": 0}]
            value = function(json.loads(entry["value"]))
            change = {"key": key, "value": json.dumps(value), "version": entry["version"]}
            try:
                self._replicas.request("POST", self._path, change, repeat=False)
                return value
            except VantageError as error:
                if error.status != 412:
                    raise
            time.sleep(random.uniform(0, next(delays)))
        raise Unavailable(f"others have kept changing {key!r} for {_UPDATE_SECONDS:.0f} s. It was not changed here")


def _checked(key: str) -> str:
    if not isinstance(key, str):
        raise TypeError(f"the keys of a shared map are strings, but got {key!r}")
    return key
