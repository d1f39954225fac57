"""Runs the commands in the documentation, and compares their output. Needs root and the launcher."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import openvswitch
import pytest
import run_pages
from harness import eventually, remains
from shared_cluster import DEFAULT_APPS

NEEDS_OWN_CLUSTER = re.compile(r"vantage (cluster|backup|token create|replica (?!list)|partition add)|from=p1:1")
"""Matches commands that change the cluster itself, or that show what has happened since its start."""

CHECKED_BY_A_LIVE_TEST = {
    "apps/learning-switch": "test_topologies_live.py",
    "apps/proxy-arp": "test_addresses_live.py",
    "apps/router": "test_router_live.py",
    "concepts/seer": "DemoTest",
    "guides/java-apps": "test_java_apps_live.py",
    "guides/link-failures": "test_protection_live.py",
    "guides/policies": "test_policies_live.py",
    "guides/ports-and-queues": "test_switches_live.py",
    "guides/routing": "test_router_live.py",
    "guides/running-apps": "test_supervisor_live.py",
    "guides/ryu-apps": "test_ryu_live.py",
    "guides/traffic-engineering": "test_traffic_live.py",
    "operations/backup": "ClusterCommandsTest",
    "operations/monitoring": "test_monitoring_live.py",
    "operations/upgrade": "UpgradeTest",
}
"""Slow pages that run only with --release, because CI runs the named test of the same feature."""


@pytest.fixture
def empty_machine() -> Iterator[None]:
    openvswitch.ensure_open_vswitch()
    yield
    eventually(lambda: not remains(), "the page leaves nothing running")


def shared_cluster_for(page: Path) -> list[pytest.MarkDecorator]:
    """Returns the marker for a shared cluster like the one that the page starts, if the page can do with that."""
    commands = [command.text for command in run_pages.commands(page)]
    starts = list(filter(None, map(run_pages.NEW_CLUSTER.search, commands)))
    if len(starts) != 1 or any(map(NEEDS_OWN_CLUSTER.search, commands)):
        return []
    apps = DEFAULT_APPS if starts[0]["apps"] is None else starts[0]["apps"].replace("+", " ").split()
    return [pytest.mark.cluster(replicas=int(starts[0]["replicas"]), apps=apps)]


def with_markers(page: Path) -> object:
    """Chooses the tier of a page. An experiment takes minutes of both cores, so it runs only with --release."""
    name = f"{page.parent.name}/{page.stem}"
    has_experiments = any(command.text.startswith("vantage experiment") for command in run_pages.commands(page))
    if has_experiments or name in CHECKED_BY_A_LIVE_TEST:
        return pytest.param(page, marks=pytest.mark.release, id=name)
    return pytest.param(page, marks=[pytest.mark.slow, *shared_cluster_for(page)], id=name)


@pytest.mark.usefixtures("empty_machine")
@pytest.mark.parametrize("page", [with_markers(page) for page in run_pages.all_pages()])
def test_should_print_what_the_page_shows(page: Path, request: pytest.FixtureRequest) -> None:
    run_pages.run(page, use_running_cluster=bool(request.node.get_closest_marker("cluster")))


def page_with(folder: Path, blocks: str) -> Path:
    page = folder / "page.md"
    page.write_text("# A page\n" + blocks, encoding="utf-8")
    return page


def test_should_name_the_command_that_fails(tmp_path: Path) -> None:
    page = page_with(tmp_path, "```sh\nfalse\n```\n```console\n$ cd docs\n$ test -f index.md\n$ test -f none.md\n```\n")
    with pytest.raises(run_pages.PageError, match="page.md:8: test -f none.md\nIts exit code is 1"):
        run_pages.run(page)


def test_should_check_the_exit_code_although_the_output_fits(tmp_path: Path) -> None:
    run_pages.run(page_with(tmp_path, "```console fails\n$ false\n...\n```\n"))
    with pytest.raises(run_pages.PageError, match="Its exit code is 1"):
        run_pages.run(page_with(tmp_path, "```console\n$ false\n...\n```\n"))


def test_should_not_give_a_command_a_second_try(tmp_path: Path) -> None:
    page = page_with(tmp_path, "```console\n$ echo >>tries; wc -l <tries\n2\n```\n")
    with pytest.raises(run_pages.PageError, match="its output differs"):
        run_pages.run(page)


def test_should_fail_on_other_output_and_correct_it_on_request(tmp_path: Path) -> None:
    page = page_with(tmp_path, "```text file=ping\n0 received\n```\n```console\n$ cat ping\n1 received\n```\n")
    with pytest.raises(run_pages.PageError, match="its output differs"):
        run_pages.run(page)

    run_pages.run(page, update=True)

    assert page.read_text(encoding="utf-8").endswith("$ cat ping\n0 received\n```\n")


@pytest.mark.parametrize(
    ("shown", "markers", "output", "same"),
    [
        ("added (p1:5) in 2.5 ms", "", "added  (p2:77) in 10 ms\n\n", True),
        ("1 received", "", "0 received", False),
        ("r1 has 1 rule", "varies", "r3 has 20 rule", True),
        ("s01 has 2.33 and 0", "counts", "s01 has 0.5 and 0", True),
        ("dropped 77", "counts", "dropped 0", False),
        ("r1 leads", "varies", "r1 follows", False),
        ("first\n...\nlast ...", "", "first\na\nb\nlast one", True),
        ("first", "", "first\nsecond", False),
        ("done", "", "waiting: r2 is joining\ndone", True),
    ],
)
def test_should_let_only_the_marked_parts_differ(shown: str, markers: str, output: str, same: bool) -> None:
    assert run_pages.Command("page.md:1", "true", frozenset(markers.split()), shown).is_shown(output) == same
