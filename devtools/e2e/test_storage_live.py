"""Kills real replicas, and damages their files. It runs only with './vantage test --release'."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import subprocess
import urllib.error
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness import HOME, REPLICAS, eventually, running, vantage

pytestmark = pytest.mark.release

LARGE = "x" * 4000
CLIENTS = 8


def read(path: str, at: str = REPLICAS[0]) -> tuple[int, str]:
    try:
        return 200, str(vantage(path, at=at))
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def write_until_killed(keys: Iterator[int], on_confirmed: Callable[[str], None]) -> None:
    with contextlib.suppress(OSError, http.client.HTTPException):
        for key in map("key{}".format, keys):
            vantage("configuration/filler", "PUT", {"value": key + LARGE})
            vantage(f"configuration/{key}", "PUT", {"value": "kept"})
            on_confirmed(key)


def test_should_start_alone_with_all_values_after_each_of_20_kills_under_load(tmp_path: Path) -> None:
    confirmed: set[str] = set()
    keys = itertools.count()
    for start in range(1, 22):
        with ThreadPoolExecutor(CLIENTS) as clients, running(tmp_path, REPLICAS[:1]):
            eventually(lambda: read("health")[0] == 200, "a ready replica")
            assert confirmed <= {each["key"] for each in vantage("configuration")["configuration"]}
            for _ in range(CLIENTS):
                clients.submit(write_until_killed, keys, confirmed.add)
            eventually(lambda enough=150 * start: len(confirmed) > enough, "more writes")


def test_should_serve_no_reads_if_a_snapshot_is_damaged_on_all_replicas(tmp_path: Path) -> None:
    with running(tmp_path, REPLICAS):
        eventually(lambda: all(read("health", ip)[0] == 200 for ip in REPLICAS), "ready replicas")
        for i in range(1200):
            vantage("configuration/filler", "PUT", {"value": f"{i}{LARGE}"})
        eventually(lambda: not any(tmp_path.glob("r?/system/system-1.log")), "compacted logs")
    for snapshot in tmp_path.glob("r?/system/*.snapshot"):
        content = bytearray(snapshot.read_bytes())
        content[len(content) // 2] ^= 1
        snapshot.write_bytes(content)

    with running(tmp_path, REPLICAS):
        eventually(lambda: all("snapshot" in read("health", ip)[1] for ip in REPLICAS), "the cause in /health", 60)
        assert {read(path, ip)[0] for path in ("health", "configuration") for ip in REPLICAS} == {503}


@pytest.mark.parametrize("replicas", [1, 3])
def test_should_never_be_silently_wrong_after_damage(replicas: int) -> None:
    subprocess.run([HOME / "scripts/devtools", "damage-sweep", f"--replicas={replicas}", "--places=3"], check=True)
