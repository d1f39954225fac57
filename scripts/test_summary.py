"""Prints the last lines of `./vantage test`: what failed, the command that repeats it, and the number of tests.

It reads the JUnit reports of Maven and pytest. The arguments are further problems, such as a failed build.
$JAVA_TESTS has the names that the user asked for. The exit code is 0 only if a test ran, and nothing failed.
"""

from __future__ import annotations

import fnmatch
import os
import re
import shlex
import sys
import xml.etree.ElementTree as ElementTree
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

PYTHON_REPORT = Path("target/test-results/python.xml")
SLOWEST = 5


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
    failure = " ".join(filter(None, lines))[:200] if faults else None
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
    """Returns whether a test ran for a name such as `RoleTest`, `a.b.RoleTest` or `FlowTest#shouldInstall*`."""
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
    """Reads pytest's report, which names a test's class as `folder.file.Class`."""
    results = []
    for case in cases(PYTHON_REPORT, problems) if PYTHON_REPORT.exists() else []:
        file = case.get("file", "")
        owner = case.get("classname", "").removeprefix(file.removesuffix(".py").replace("/", ".")).strip(".")
        name = "::".join(filter(None, [file, owner, case.get("name")]))
        results.append(read(case, Path(file).name, name, PYTHON_REPORT.with_suffix(".log")))
    return results


def main(problems: list[str]) -> int:
    """Prints the summary, and returns the exit code."""
    java, python = java_results(problems), python_results(problems)
    results = java + python
    seconds: Counter[str] = Counter()
    for result in results:
        seconds[result.group] += result.seconds
    if results:
        print("The slowest were", ", ".join(f"{group} ({time:.0f} s)" for group, time in seconds.most_common(SLOWEST)))
        print(f"{len(java)} Java tests and {len(python)} Python tests ran.")
    if not problems:
        wanted = os.environ.get("JAVA_TESTS", "").replace(",", " ").split()
        problems += [f"No test is named {name}." for name in wanted if not names_a_test(name, java)]
    if not problems and all(result.skipped for result in results):
        problems.append("No test ran.")

    failed = [result for result in results if result.failure is not None]
    for result in failed:
        print(f"FAILED: {result.name}\n    {result.failure}\n    See {result.details}")
    for problem in problems:
        print(f"FAILED: {problem}")
    if failed:
        print("To repeat what failed: ./vantage test", shlex.join(dict.fromkeys(result.name for result in failed)))
    skipped = sum(result.skipped for result in results)
    print(f"{len(results) - len(failed) - skipped} passed, {len(failed) + len(problems)} failed, {skipped} skipped")
    return 1 if failed or problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
