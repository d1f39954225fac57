"""Follows the README as an ordinary user of a minimal Debian 13. It runs only with './vantage test --release'."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Iterator

import pytest
from container import Container
from harness import HOME

SECONDS = 3600
pytestmark = [pytest.mark.release, pytest.mark.timeout(SECONDS)]

PACKAGES = "dpkg-query --show | wc -l"
SHOW_FAILURES = "grep -rhs -A 60 -e '<<< ' -e '= FAILURES' */target/surefire-reports/*.txt target/test-results"
SERVICES = r"find /etc/systemd /etc/rc?.d -type l \( -path '*.wants/*' -o -name 'S*' \) -printf '%f\n'"


@pytest.fixture(scope="module")
def debian() -> Iterator[Container]:
    """The machine after the README's two commands, which must succeed."""
    commands = re.findall(r"^sudo \./vantage.*", (HOME / "README.md").read_text(encoding="utf-8"), re.MULTILINE)
    assert commands == ["sudo ./vantage demo", "sudo ./vantage test"]
    with contextlib.closing(Container([HOME / "scripts/machines/in-debian", "trixie"], SECONDS)) as machine:
        machine.run(f"{SERVICES} >~/services-before")
        for command in commands:
            packages, start = int(machine.run(PACKAGES)), time.monotonic()
            output = machine.run(f"{command} || {{ {SHOW_FAILURES}; false; }}")
            added = int(machine.run(PACKAGES)) - packages
            print(f"{output}\n'{command}' took {time.monotonic() - start:.0f} s, and added {added} packages.")
            assert "The switches are emulated" not in output
        yield machine


def test_should_enable_no_service_other_than_open_vswitch(debian: Container) -> None:
    enabled = set(debian.run(SERVICES).split()) - set(debian.run("cat ~/services-before").split())
    print("Newly enabled:", *sorted(enabled))
    assert enabled and all(re.search("openvswitch-switch|^ovs", name) for name in enabled)


def test_should_leave_the_user_no_file_that_belongs_to_root(debian: Container) -> None:
    assert debian.run("find ~ ! -user student") == ""


def test_should_see_without_sudo_that_open_vswitch_runs(debian: Container) -> None:
    assert re.search("ovs-vswitchd +good +running", debian.run("./vantage doctor"))


def test_should_let_the_user_build_a_java_app(debian: Container) -> None:
    debian.run("cd ~; vantage/vantage app new my-switch")
    debian.run("cd ~/my-switch; PATH=~/vantage/target/downloads/bin:$PATH mvn -B -q verify")
