"""Tells pytest which live tests it may import, and which may run in different processes."""

from __future__ import annotations

from pathlib import Path

import pytest

INDEPENDENT_TESTS = {"test_forwarding_live.py", "test_pages_live.py", "test_router_live.py"}
"""The long files whose tests share no fixture. The tests of any other file stay in one process."""


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Leaves out a file of slow tests in the other tiers, because its imports, such as os-ken, may be missing."""
    if config.option.markexpr in ("", "slow") or not collection_path.match("test_*.py"):
        return None
    source = collection_path.read_text(encoding="utf-8")
    return ("\npytestmark = pytest.mark.slow" in source and "pytest.mark.kernel" not in source) or None


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item], config: pytest.Config) -> None:
    if config.pluginmanager.hasplugin("xdist"):
        for item in items:
            if item.path.name not in INDEPENDENT_TESTS:
                item.add_marker(pytest.mark.xdist_group(item.path.stem))
