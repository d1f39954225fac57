"""Checks the subjects of the slow tests, so that running them one by one leaves out nothing."""

import re
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
TABLE = (HOME / "scripts/test-subjects.txt").read_text()
PATTERNS = re.findall(r"^ +(\S+)", TABLE, re.MULTILINE)
SLOW = re.compile(r"@Tag\(|extends\sFuzzTarget|pytest\.mark\.(slow|alone)")


def test_should_give_every_slow_test_one_subject():
    files = [*HOME.glob("*/src/test/**/*.java"), *HOME.glob("*/*/test_*.py")]
    slow = [file for file in files if SLOW.search(file.read_text())]
    places = [place for pattern in PATTERNS for place in HOME.glob(pattern)]

    assert len(slow) > 50
    wrong = [file.name for file in slow if sum(map(file.is_relative_to, places)) != 1]
    assert not wrong, "List each of these files under one subject in scripts/test-subjects.txt"


def test_should_list_only_files_that_exist():
    assert [pattern for pattern in PATTERNS if not any(HOME.glob(pattern))] == []


def test_should_tell_contributors_of_every_subject():
    page = (HOME / "CONTRIBUTING.md").read_text()
    assert [subject for subject in re.findall(r"^\w+", TABLE, re.MULTILINE) if f"| `{subject}` |" not in page] == []
