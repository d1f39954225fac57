"""Checks that the pages for developers name only files, classes and tests that exist."""

import re
from pathlib import Path

HOME = Path(__file__).resolve().parents[2]
SOURCES = [
    *HOME.glob("*/src/**/*.java"),
    *HOME.glob("*/src/**/*.js"),
    *HOME.glob("*/src/**/*.py"),
    *HOME.glob("packaging/**/*.service"),
    *(
        file
        for folder in (
            "python",
            "scripts",
            "mininet-topologies",
            "testbed/mininet",
            "devtools/e2e",
            "devtools/benchmarks",
            "docs",
        )
        for file in HOME.glob(f"{folder}/**/*.py")
    ),
]
PAGES = [
    HOME / "CONTRIBUTING.md",
    HOME / "docs/concepts/guarantees.md",
    *HOME.glob("docs/development/*.md"),
    *HOME.glob("docs/adr/*.md"),
]


def test_should_name_only_code_that_exists():
    words = {word for file in SOURCES for word in re.findall(r"\w+", file.read_text())}

    def exists(name: str) -> bool:
        if name.endswith((".java", ".js", ".py")):
            return any(str(file).endswith("/" + name) for file in SOURCES)
        return not re.search("[A-Z][a-z]", name) or words.issuperset(re.findall(r"\w+", name))

    named = [(page.name, name) for page in PAGES for name in re.findall(r"`([\w./#-]+)(?:\(\))?`", page.read_text())]
    assert len(named) > 100
    assert [(page, name) for page, name in named if not exists(name)] == []
