"""Java apps in a real cluster: they are installed and replaced, and live beside apps that misbehave. Needs root."""

from __future__ import annotations

import contextlib
import os
import subprocess
import zipfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from harness import HOME, REPLICAS, command, eventually, kill_replica, listening, scenario, vantage

pytestmark = pytest.mark.slow

ON_PACKET = "context.onPacketIn((packet, from) -> { %s });"
STARTS = {
    "hub": ON_PACKET % "return from.flood(packet);",
    "throwing": ON_PACKET % 'throw new IllegalStateException("a mistake");',
    "sleeping": ON_PACKET % "try { Thread.sleep(3_600_000); } catch (InterruptedException e) {} return false;",
    "greedy": "var kept = new java.util.ArrayList<byte[]>();"
    "context.every(java.time.Duration.ofMillis(50), () -> kept.add(new byte[4 << 20]));",
}
"""The method `start` of small apps. The hub installs no rule, so every packet passes all apps at every switch."""


@pytest.fixture(name="classes", scope="module")
def compile_apps(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Compiles all apps of this file, and returns the folder of their classes."""
    folder = tmp_path_factory.mktemp("apps")
    command("app", "new", "my-switch", "--dir", folder / "project")
    for name, start in STARTS.items():
        # Apps get packets in the order of their names, so the others come before the hub.
        app = name if name == "hub" else f"a-{name}"
        (folder / f"{name.title()}App.java").write_text(
            f"package org.example; import io.vantage.northbound.*; public class {name.title()}App implements App {{"
            f'public String name() {{ return "{app}"; }} public void start(AppContext context) {{ {start} }} }}'
        )
    sources = [
        *folder.glob("*.java"),
        folder / "project/src/main/java/org/example/MySwitchApp.java",
        HOME / "devtools/src/test/java/org/example/BehavioursApp.java",
    ]
    javac = Path(os.environ["JAVA_HOME"], "bin/javac")
    subprocess.run([javac, "-proc:none", "-cp", f"{HOME}/target/lib/*", "-d", folder, *sources], check=True)
    return folder


def install(classes: Path, main: str, version: str = "1.0") -> None:
    jar = classes / f"{main}-{version}.jar"
    with zipfile.ZipFile(jar, "w") as archive:
        manifest = f"Manifest-Version: 1.0\nVantage-App: org.example.{main}\nVantage-Api: 1\n"
        archive.writestr("META-INF/MANIFEST.MF", f"{manifest}Implementation-Version: {version}\n")
        for file in classes.glob(f"org/example/{main}*.class"):
            archive.write(file, file.relative_to(classes))
    command("app", "install", jar)


@pytest.mark.cluster(replicas=3)
def test_should_behave_as_in_the_kit(classes: Path) -> None:
    with scenario("linear,2") as net:
        assert net.do("pingall")["lost"] == []
        install(classes, "BehavioursApp")

        for line in (HOME / "devtools/src/test/resources/behaviours.txt").read_text().splitlines():
            name, outcome = line.split()
            assert vantage(f"apps/behaviours/api/try/{name}", "POST") == outcome, name
        eventually(lambda: "INSTALLED" in vantage("apps/behaviours/api/try/intent", "POST"), "the intent")


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_obey_the_installed_app_through_an_upgrade_and_a_crash(classes: Path) -> None:
    with scenario("ring,4") as net:
        assert net.do("pingall", timeout=2)["received"] == 0
        install(classes, "MySwitchApp")
        for number in range(1, 5):
            net.shell(f"h{number}", "ip neigh flush all")  # A ping would fail with the ARP request before it.
        assert net.do("pingall")["lost"] == []

        net.do("pingStart", pairs=[["h1", "h3"], ["h2", "h4"]], interval=0.05)
        install(classes, "MySwitchApp", "2.0")
        kill_replica("r3")
        command("cluster", "restart", "r3")
        eventually(lambda: vantage("apps/my-switch")["replicas"]["r3"].get("version") == "2.0", "r3 runs version 2.0")
        print("during the upgrade and the crash:", net.do("pingStop"))
        assert net.do("pingall")["lost"] == []

        command("app", "remove", "my-switch")
        eventually(lambda: net.do("pingall", timeout=2)["received"] == 0, "the pings end with the app")


def has_counted(counter: str) -> Callable[[Any], bool]:
    return lambda app: any(replica.get(counter) for replica in app["replicas"].values())


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_forward_beside_apps_that_misbehave(classes: Path) -> None:
    symptoms = {
        "throwing": has_counted("failures"),
        "sleeping": has_counted("skippedPackets"),
        "greedy": lambda app: app["desiredState"] == "stopped",
    }
    with scenario("ring,4") as net:
        install(classes, "HubApp")
        net.do("pingStart", pairs=[["h1", "h3"], ["h2", "h4"]], interval=0.1)
        for name, shows in symptoms.items():
            with contextlib.ExitStack() as cleanup:
                install(classes, f"{name.title()}App")
                cleanup.callback(command, "app", "remove", f"a-{name}")
                eventually(lambda n=name, s=shows: s(vantage(f"apps/a-{n}")), f"the {name} app shows its fault")
                assert net.do("pingall")["lost"] == [], name
                assert all(map(listening, REPLICAS))
