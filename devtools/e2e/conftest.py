"""Gives the live tests their shared cluster, and tells pytest in which order and processes they may run."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from shared_cluster import SharedCluster

INDEPENDENT_TESTS = {"test_forwarding_live.py", "test_pages_live.py", "test_router_live.py"}
"""The long files whose tests share no network. The tests of any other file stay in one process."""

CLUSTER = SharedCluster()
PREPARED_FOR = pytest.StashKey[object]()
"""The test or the file that has the cluster now."""


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Leaves out a file that needs os-ken in the tiers that do not install it."""
    return (collection_path.name == "test_gateway_live.py" and config.option.markexpr not in ("", "slow")) or None


def shared_replicas(item: pytest.Item) -> int:
    """Returns the size of the shared cluster that a test uses, or 0."""
    marker = item.get_closest_marker("cluster")
    return marker.kwargs["replicas"] if marker else 0


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item], config: pytest.Config) -> None:
    """Puts the tests that share a cluster next to each other."""
    if os.environ.get("VANTAGE_TEST_ORDER") == "reverse":
        items.reverse()
    items.sort(key=lambda item: (0, 3, 1).index(shared_replicas(item)))
    if config.pluginmanager.hasplugin("xdist"):
        for item in items:
            if item.path.name not in INDEPENDENT_TESTS:
                item.add_marker(pytest.mark.xdist_group(item.path.stem))


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """Prepares or stops the shared cluster. A fixture could not do that before the fixtures of a whole file."""
    marker = item.get_closest_marker("cluster")
    wanted = dict(marker.kwargs) if marker else {}
    user = item.path if wanted.pop("scope", "") == "module" else item
    if not marker:
        CLUSTER.stop()
    elif item.session.stash.get(PREPARED_FOR, None) != user:
        CLUSTER.prepare(**wanted)
    item.session.stash[PREPARED_FOR] = user


def pytest_sessionfinish() -> None:
    CLUSTER.stop()
