#!/usr/bin/python3
"""Checks the pages, help texts and messages of Vantage with Vale and the rules in docs/vale.

It prints each finding with its file and line. The exit code is 1 if there is any.
"""

from __future__ import annotations

import argparse
import ast
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

HOME = Path(__file__).resolve().parent.parent
SHIPPED_MODULES = ("controller-core", "openflow-southbound", "seer-election", "apps", "server", "testbed")

GENERATED = {HOME / "docs/reference/commands.md", HOME / "docs/reference/rest.md"}
"""The texts of these pages are checked in the code."""

JAVA_STRING = r'"""(?:\\.|[^\\])*?"""|"(?:\\.|[^"\\\n])*"'
JAVA_TOKEN = re.compile(rf"//.*?\n|/\*.*?\*/|'(?:\\.|[^'\\])+'|((?:{JAVA_STRING})(?:\s*\+\s*(?:{JAVA_STRING}))*)", re.S)
"""Matches a comment, a character, or, as group 1, strings that are joined with '+'."""

SCRIPT_TOKEN = re.compile(r'//.*|/\*(?s:.*?)\*/|("[^"\n]*"|`[^`\n]*`)')
"""Matches a comment of JavaScript or, as group 1, a string."""

CODE = re.compile(r"charset=|-src '|<style>|^[A-Z]+ \S+$|^\S*$|^[A-Z\d_\s\\]+$")
"""Matches a string that is no prose: an HTTP header, HTML, a route, a single word, or a list of constants."""

COLUMNS = re.compile(r"\S {3,}\S")

NAME = re.compile(r"(?<!\w)'[^']*'|`[^`]*`|\S*[\w}][/._=]\w[^\s;]*|--[^\s;]+|\w+ = ")
"""Matches a name within a message, such as a command, a path or a setting. The glossary does not apply to it."""

Text = tuple[str, str]
"""The location of a text, and the text."""


def pages() -> list[Path]:
    """Returns the pages to check."""
    docs = set(HOME.glob("docs/**/*.md")) - GENERATED
    return sorted(
        [*docs, HOME / "README.md", HOME / "CONTRIBUTING.md", HOME / "SECURITY.md", HOME / "python" / "README.md"]
    )


def sources() -> list[Path]:
    """Returns the files with the help texts and messages that users see."""
    patterns = [f"{module}/src/main/java/**/*.java" for module in SHIPPED_MODULES]
    patterns += [
        "python/src/**/*.py",
        "mininet-topologies/*.py",
        "testbed/mininet/*.py",
        "server/src/main/resources/reference.conf",
    ]
    patterns += ["server/src/main/resources/**/*.js"]
    return sorted(file for pattern in patterns for file in HOME.glob(pattern))


def strings(file: Path) -> Iterator[tuple[int, str]]:
    """Yields the string literals of a source file, or the comments of a configuration file, with their lines."""
    code = file.read_text(encoding="utf-8")
    if file.suffix == ".py":
        for node in ast.walk(ast.parse(code)):
            if isinstance(node, ast.Constant) and isinstance(node.value, str):
                yield node.lineno, node.value
    elif file.suffix == ".js":
        for token in SCRIPT_TOKEN.finditer(code):
            if token[1]:
                yield code.count("\n", 0, token.start()) + 1, re.sub(r"\$\{.*?}", "NAME", token[1][1:-1])
    elif file.suffix == ".java":
        for token in JAVA_TOKEN.finditer(code):
            if token[1]:
                parts = (part.strip('"') for part in re.findall(JAVA_STRING, token[1], re.S))
                yield code.count("\n", 0, token.start()) + 1, re.sub(r"%n|\\n", "\n\n", "".join(parts))
    else:
        for comment in re.finditer(r"(?: *#.*\n)+", code):
            yield code.count("\n", 0, comment.start()) + 1, comment[0].replace("#", "")


def messages(files: list[Path]) -> list[Text]:
    """Returns the paragraphs of all messages in these files. In a message with a table, each line counts as one."""
    return [
        (f"{file}:{line}", " ".join(NAME.sub("NAME", paragraph).split()))
        for file in files
        for line, text in strings(file)
        if not CODE.search(text)
        for paragraph in text.split("\n" if COLUMNS.search(text) else "\n\n")
    ]


def findings(files: list[Path]) -> list[str]:
    """Checks pages and source files, and returns a line for each finding."""
    texts = messages([file for file in files if file.suffix != ".md"])
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".md") as collected:
        collected.write("".join(re.sub(r"^\W+|[<*]", "", text) + "\n\n" for _, text in texts))
        collected.flush()
        vale = HOME / "target" / "downloads" / "bin" / "vale"
        options = [f"--config={HOME}/docs/vale/vale.ini", "--output=JSON", "--no-exit"]
        checked = [collected.name, *(file for file in files if file.suffix == ".md")]
        report = subprocess.run([vale, *options, *checked], stdout=subprocess.PIPE, check=True, timeout=600)
    found = []
    for name, alerts in json.loads(report.stdout).items():
        for alert in alerts:
            where = texts[alert["Line"] // 2][0] if name == collected.name else f"{name}:{alert['Line']}"
            found.append(f"{where.removeprefix(f'{HOME}/')}: {alert['Message']}")
    return found


def main() -> int:
    """Prints the findings, and returns the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*", type=Path, metavar="FILE", help="pages or source files (default: all)")
    files = parser.parse_args().files or pages() + sources()
    if subprocess.run([HOME / "scripts" / "install", "lint"], check=False).returncode:
        return 2
    found = findings(files)
    print("\n".join(found) or f"{len(files)} files follow the rules")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
