"""Puts each known defect back, and checks that the test or the seed that it names fails with it, and only with it."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
from harness import HOME

DEVTOOLS = HOME / "scripts/devtools"
FOUND_BY = {
    file.stem: "".join(re.findall(r"^Found by: (.*)", file.read_text(), re.MULTILINE))
    for file in sorted(HOME.glob("devtools/mutations/*.mutation"))
}
SEEDS = {name: command for name, command in FOUND_BY.items() if command.startswith("fault-test ")}
TESTS = {name: test for name, test in FOUND_BY.items() if name not in SEEDS}


def expect(exit_code: int, *command: str | Path) -> str:
    done = subprocess.run(command, cwd=HOME, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert done.returncode == exit_code, done.stdout[-3000:]
    return done.stdout


@pytest.fixture(scope="module", name="console")
def junit_console(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Compiles the tests, and returns JUnit's own launcher, because Maven cannot put classes first on a class path."""
    folder = tmp_path_factory.mktemp("junit")
    (minor,) = re.findall(r"<junit.version>5\.(.*)<", (HOME / "pom.xml").read_text())
    artifact = f"org.junit.platform:junit-platform-console-standalone:1.{minor}"
    expect(0, "mvn", "-q", "-N", "dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={folder}")
    expect(0, "mvn", "-q", "test-compile", "dependency:build-classpath", "-Dmdep.outputFile=target/test-classpath")
    return next(folder.iterdir())


def junit(console: Path, test: str, patches: Path) -> list[str | Path]:
    """Returns the command that runs `Class#method`. It exits with 1 if the test fails, and with 2 if there is none."""
    class_name, method = test.split("#")
    (source,) = HOME.glob(f"*/src/test/java/**/{class_name}.java")
    module, _, _, _, *name = source.relative_to(HOME).with_suffix("").parts
    target = HOME / module / "target"
    path = f"{patches}:{target}/test-classes:{target}/classes:{(target / 'test-classpath').read_text()}:{console}"
    return [
        *(HOME / "scripts/run-java", "simulation", f"-Dvantage.home={HOME}", "-cp", path),
        *(
            "org.junit.platform.console.ConsoleLauncher",
            "execute",
            "--fail-if-no-tests",
            "--include-engine=junit-jupiter",
            "--config=junit.jupiter.extensions.autodetection.enabled=true",  # as in pom.xml, for the class Timeouts
        ),
        *(f"--select-class={'.'.join(name)}", f"--include-methodname=.*#{method}"),
    ]


def test_should_name_a_seed_or_an_existing_test_for_each_defect() -> None:
    code = "".join(file.read_text() for file in HOME.glob("*/src/test/java/**/*.java"))
    assert [name for name, test in TESTS.items() if f"void {test.partition('#')[2]}(" not in code] == []


@pytest.mark.release
@pytest.mark.parametrize("defect", TESTS)
def test_should_fail_its_test(defect: str, console: Path, tmp_path: Path) -> None:
    command = junit(console, TESTS[defect], patches=tmp_path)
    expect(0, *command)
    expect(0, DEVTOOLS, "mutate", defect, "--classes", tmp_path)
    assert re.search(r"[1-9]\d* tests failed", expect(1, *command))


@pytest.mark.release
@pytest.mark.parametrize("defect", SEEDS)
def test_should_fail_its_seed(defect: str) -> None:
    expect(0, DEVTOOLS, *SEEDS[defect].split())
    assert "VIOLATION" in expect(1, DEVTOOLS, "mutate", defect, "--", *SEEDS[defect].split())


@pytest.mark.slow
def test_should_show_that_the_fault_test_can_fail() -> None:
    assert "VIOLATION" in expect(1, DEVTOOLS, "mutate", "flush-entries", "--", *SEEDS["flush-entries"].split())
