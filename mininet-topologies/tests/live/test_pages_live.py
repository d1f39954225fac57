"""Runs the commands in the documentation. Needs root and the launcher."""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path

import pytest
from harness import MODULE, LiveTest

sys.path.insert(0, str(MODULE.parent / "scripts"))

import run_pages


@pytest.mark.slow
class PagesTest(LiveTest):
    """Every block of commands, on three replicas and Open vSwitch."""

    def test_should_do_what_every_page_says(self) -> None:
        failures = run_pages.run(sorted(MODULE.parent.glob("docs/**/*.md")))
        self.assertEqual(failures, [], "\n\n".join(failures))

    def test_should_tell_which_command_of_a_page_fails(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            page = Path(directory, "page.md")
            page.write_text(
                "# A page\n```sh alone\ncd docs\n```\n\n"
                "```sh alone\ntest -f README.md\ntest -f REAME.md\ntrue\n```\n```sh checked\nfalse\n```\n",
                encoding="utf-8",
            )
            (failure,) = run_pages.run([page])
        self.assertIn("page.md:6", failure)
        self.assertIn("failed: test -f REAME.md", failure)
        self.assertNotIn("README", failure)
