"""Builds the documentation site with Sphinx, and tests the check of the prose."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import check_prose
import pytest
from harness import HOME, LAUNCHER

pytestmark = pytest.mark.slow

COMMITTED = {page: page.read_text() for page in HOME.glob("docs/reference/*.md")}
"""The generated pages as they were before any test has built the site."""


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("site")
    subprocess.run([LAUNCHER, "docs", folder], check=True)
    return folder


@pytest.mark.parametrize(
    ("page", "text"),
    [
        ("reference/commands.html", "vantage seer explain"),
        ("reference/settings.html", "echo-interval"),
        ("reference/rest.html", "POST /api/v1/switches/{dpid}/flows"),
        ("reference/metrics.html", "vantage_applied_index"),
        ("reference/match-fields.html", "arp_tpa"),
        ("reference/match-fields.html", "dec_ttl"),
        ("reference/python.html", "on_packet_in"),
        ("reference/javadoc/io/vantage/northbound/AppContext.html", "onPacketIn"),
        ("guides/java-apps.html", 'href="../reference/javadoc/io/vantage/kit/Fabric.html"'),
        ("searchindex.js", "vantage_applied_index"),
    ],
)
def test_should_generate_the_reference_from_the_code(site: Path, page: str, text: str) -> None:
    assert text in (site / page).read_text(encoding="utf-8")


@pytest.mark.usefixtures("site")
def test_should_not_build_with_a_broken_link(tmp_path: Path) -> None:
    (tmp_path / "index.md").write_text(
        "# Top\n- [Page](page.md)\n\n[a](gone.md) [b](page.md#nowhere) [c](page.md#here)\n"
    )
    (tmp_path / "page.md").write_text("# Page\n## Here\n")
    command = [
        sys.executable,
        "-B",
        "-m",
        "sphinx",
        "-qW",
        "--keep-going",
        "-c",
        HOME / "docs",
        tmp_path,
        tmp_path / "out",
    ]

    build = subprocess.run(command, capture_output=True, text=True, check=False)

    assert build.returncode != 0
    assert [line.split()[-1] for line in build.stderr.splitlines()] == ["gone.md", "page.md#nowhere"]


@pytest.mark.usefixtures("site")
def test_should_keep_the_reference_in_the_repository_up_to_date() -> None:
    outdated = [page.name for page, text in COMMITTED.items() if page.read_text() != text]
    assert not outdated, "'./vantage docs' has updated these pages. Commit them"


def test_should_find_bad_prose_in_pages_and_messages(tmp_path: Path) -> None:
    page, code = tmp_path / "page.md", tmp_path / "Code.java"
    page.write_text("# Page\n\nIt is a device.\n\n" + "Very " * 40 + "long.\n\n`a; device` is code.\n")
    code.write_text('class Code {\n  // a device; a comment\n  String text = "no switch;"\n + " try again";\n}\n')

    found = sorted(line.removeprefix(f"{tmp_path}/") for line in check_prose.findings([page, code]))

    assert found == [
        "Code.java:3: Write two sentences instead of a semicolon.",
        "page.md:3: Use 'switch' instead of 'device' (see the glossary).",
        "page.md:5: This sentence has more than 35 words. Split it, or make it a list.",
    ]
