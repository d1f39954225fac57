"""Prints the last lines of `./vantage test`: what failed, the command that repeats it, and the number of tests.

It reads the JUnit reports of Maven and pytest. The arguments are further problems, such as a failed build.
$NAMES has the names that the user asked for, and $TIER the tier.
The exit code is 0 only if a test ran, and nothing failed.
"""

from __future__ import annotations

import csv
import fnmatch
import os
import re
import shlex
import sys
import xml.etree.ElementTree as ElementTree
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

RESULTS = Path("target/test-results")
SLOWEST = 10


@dataclass(frozen=True)
class Result:
    """The outcome of one test."""

    group: str  # its Java class or Python file
    name: str  # as `./vantage test` accepts it
    seconds: float
    failure: str | None  # the first line of the message, if the test failed
    skipped: bool
    details: Path  # where its stack trace and output are


def read(case: ElementTree.Element, group: str, name: str, details: Path) -> Result:
    """Reads a `testcase` element, which Maven and pytest write alike."""
    faults = case.findall("failure") + case.findall("error")
    lines = [line.strip() for fault in faults for line in (fault.get("message") or fault.text or "").splitlines()]
    failure = " ".join(filter(None, lines))[:900] if faults else None
    seconds = float(case.get("time", "0").replace(",", ""))
    return Result(group, name, seconds, failure, case.find("skipped") is not None, details)


def cases(report: Path, problems: list[str]) -> list[ElementTree.Element]:
    """Returns the tests in a report. One that is cut off, as after a crash, is added to the problems."""
    try:
        return list(ElementTree.parse(report).iter("testcase"))
    except ElementTree.ParseError as error:
        problems.append(f"The report {report} is incomplete: {error}")
        return []


def names_a_test(pattern: str, results: list[Result]) -> bool:
    """Returns whether a test ran for a name such as `a.b.RoleTest`, `FlowTest#shouldInstall*` or `test_app.py`."""
    if pattern.endswith(".py"):
        return any(result.group == Path(pattern).name for result in results)
    group = re.split("[./]", pattern.partition("#")[0].removesuffix(".java"))[-1] or "*"
    methods = (pattern.partition("#")[2] or "*").split("+")
    return any(
        fnmatch.fnmatch(result.group.partition("$")[0], group)
        and any(fnmatch.fnmatch(result.name.partition("#")[2], method) for method in methods)
        for result in results
    )


def java_results(problems: list[str]) -> list[Result]:
    """Reads the reports of all Maven modules. A failure before a class's first test has no method name."""
    results = []
    for report in sorted(Path().glob("*/target/surefire-reports/TEST-*.xml")):
        details = report.with_name(report.name.removeprefix("TEST-")).with_suffix(".txt")
        for case in cases(report, problems):
            group = case.get("classname", "").rpartition(".")[2]
            method = re.match(r"\w*", case.get("name", ""))[0]
            results.append(read(case, group, f"{group}#{method}" if method else group, details))
    return results


def python_results(problems: list[str]) -> list[Result]:
    """Reads pytest's reports. They name a class as `folder.file.Class`, and may add `@group` to a test's name."""
    results = []
    for report in sorted(RESULTS.glob("*.xml")):
        for case in cases(report, problems):
            file = case.get("file", "")
            owner = case.get("classname", "").removeprefix(file.removesuffix(".py").replace("/", ".")).strip(".")
            name = "::".join(filter(None, [file, owner, case.get("name")])).removesuffix(f"@{Path(file).stem}")
            results.append(read(case, Path(file).name, name, report.with_suffix(".log")))
    return results


def print_coverage() -> None:
    """Prints the share of each module's lines and branches that have run, if JaCoCo has written reports."""
    reports = sorted(Path().glob("*/target/site/jacoco/jacoco.csv"))
    if reports:
        print(f"{'MODULE':20} {'LINES':>6} {'BRANCHES':>9}  REPORT")
    for report in reports:
        rows = list(csv.DictReader(report.read_text(encoding="utf-8").splitlines()))
        lines, branches = covered_share(rows, "LINE"), covered_share(rows, "BRANCH")
        print(f"{report.parts[0]:20} {lines:6.0%} {branches:9.0%}  {report.with_name('index.html')}")


def covered_share(rows: list[dict[str, str]], counter: str) -> float:
    covered, missed = (sum(int(row[f"{counter}_{kind}"]) for row in rows) for kind in ("COVERED", "MISSED"))
    return covered / max(1, covered + missed)


def main(problems: list[str]) -> int:
    """Prints the summary, and returns the exit code."""
    print_coverage()
    java, python = java_results(problems), python_results(problems)
    results = java + python
    seconds: Counter[str] = Counter()
    for result in results:
        seconds[result.group] += result.seconds
    if results:
        print("The slowest were", ", ".join(f"{group} ({time:.0f} s)" for group, time in seconds.most_common(SLOWEST)))
        print(f"Tests that ran: {len(java)} in Java, and {len(python)} in Python.")
    if not problems:
        wanted = os.environ.get("NAMES", "").replace(",", " ").split()
        problems += [f"No test is named {name}." for name in wanted if not names_a_test(name, results)]
    if not problems and all(result.skipped for result in results):
        problems.append("No test ran.")

    failed = [result for result in results if result.failure is not None]
    for result in failed:
        print(f"FAILED: {result.name}\n    {result.failure}\n    See {result.details}")
    for problem in problems:
        print(f"FAILED: {problem}")
    if failed:
        tier = os.environ.get("TIER", "quick")
        words = ([] if tier == "quick" else [f"--{tier}"]) + [result.name for result in failed]
        print("To repeat what failed: sudo ./vantage test", shlex.join(dict.fromkeys(words)))
    skipped = sum(result.skipped for result in results)
    print(f"{len(results) - len(failed) - skipped} passed, {len(failed) + len(problems)} failed, {skipped} skipped")
    return 1 if failed or problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
