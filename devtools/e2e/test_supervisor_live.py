"""Installed Python apps that misbehave, in a real cluster. Needs root.

VANTAGE_SEED and VANTAGE_ROUNDS choose other or more random faults.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import random
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

import pytest
from harness import REPLICAS, command, eventually, kill_replica, listening, vantage
from vantage_sdn import Client, VantageError

# isort: split
from live_network import network
from topologies import topology

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=["forwarding"])]

HEADER = "import os, subprocess, time\nfrom vantage_sdn import App\n"

MISTAKES = {
    "floods": "app.every(0.01)(lambda: print('.' * 100_000, end=''))",
    "chatters": "app.every(0.01)(lambda: print('row\\n' * 10_000))",
    "dawdles": "time.sleep(40)",
    "breaks": "import no_such_package",
    "crashes": "app.every(1)(lambda: os._exit(3))",
    "hangs": "app.every(1)(lambda: time.sleep(1000))",
    "spins": "app.every(1)(lambda: sum(range(10**12)))",
    "leaks": "kept = []\napp.every(0.1)(lambda: kept.append(b'x' * 10**7))",
    "forks": "subprocess.Popen('sleep 1717 & setsid sleep 1717', shell=True)",
}
"""The line that makes each app misbehave, by the app's name."""


def write_app(folder: Path, name: str, body: str, settings: str = "None") -> Path:
    (project := folder / name).mkdir(exist_ok=True)
    (project / "main.py").write_text(f"{HEADER}app = App('{name}', settings={settings})\n{body}\napp.run()\n")
    return project


def own_processes(text: str) -> list[int]:
    """Returns the processes in the network namespace of this test whose command lines contain a text."""
    found = subprocess.run(["pgrep", "--ns", str(os.getpid()), "--nslist", "net", "-f", text], capture_output=True)
    return [int(pid) for pid in found.stdout.split()]


def copies(app: str) -> list[int]:
    return own_processes(f"vantage_sdn.installed {app} ")


def ask(app: str, path: str) -> Any:
    """Calls an operation of an app as soon as a copy answers."""
    answers = []

    def is_answered() -> bool:
        with contextlib.suppress(VantageError):
            answers.append(Client().request("GET", f"apps/{app}/api/{path}"))
        return bool(answers)

    eventually(is_answered, f"an answer of {app}")
    return answers[0]


def alarms() -> str:
    return command("alarm", "list", check=False)


def test_should_keep_the_last_good_version_of_a_project_and_roll_back(tmp_path: Path) -> None:
    body = "from wall.data import LIST\napp.route('GET', 'list')(lambda request: LIST)"
    project = write_app(tmp_path, "wall", body + "\napp.on_start(lambda: app.map('starts').update(count=1))")
    (project / "wall").mkdir()
    (project / "wall/data.py").write_text("LIST = open('list.csv').read()")
    for version in "zero", "one", "two":
        (project / "list.csv").write_text(version)
        command("app", "install", project)
    assert "app:wall" in command("cluster", "audit")
    assert "app.run()" not in command("app", "log", "wall"), "the end of an old version is no error"

    (project / "wall/typo.py").write_text("\nif")
    for mistake, reason in [
        ("import no_such_package", "-m pip install no_such_package"),
        ("import wall.typo", "SyntaxError: invalid syntax (wall/typo.py, line 2)"),
        ("app.run = print", "main.py does not call app.run()"),
        ("app.on_start(lambda: 1 / 0)", "on_start has failed: ZeroDivisionError"),
    ]:
        refusal = command("app", "install", write_app(tmp_path, "wall", mistake), check=False)
        assert "keeps its last good version" in refusal and reason in refusal
    for replica in "r1", "r2", "r3":
        kill_replica(replica)
    eventually(lambda: not copies("wall"), "the end of the apps of killed replicas")
    for replica in "r1", "r2", "r3":
        command("cluster", "restart", replica)
    assert ask("wall", "list") == "two"

    assert "copy stands by" in command("app", "list")
    command("app", "rollback", "wall")
    assert ask("wall", "list") == "one"
    files = Path(os.readlink(f"/proc/{copies('wall')[0]}/cwd")).parent
    eventually(lambda: len(list(files.glob("*/list.csv"))) <= 2, "the removal of older versions")
    command("app", "remove", "wall")
    eventually(lambda: not files.exists() and not list(files.parents[1].glob("*.jar")), "the removal of all files")


def test_should_keep_the_rules_from_run_time_through_refused_upgrades_and_new_settings(tmp_path: Path) -> None:
    body = f"""assert not os.path.exists("{tmp_path}/broken")
app.on_switch(lambda switch: app.add_flow(switch, f"udp,udp_dst={{app.settings['port']}}", "drop"))
app.route("GET", "block")(lambda request: app.add_flow(1, "udp,udp_dst=7", "drop"))"""

    def ports() -> list[int]:
        return sorted(rule["match"]["udp_dst"] for rule in vantage("flows?owner=guard")["flows"])

    with network(topology("single,2"), 3):
        command("app", "install", write_app(tmp_path, "guard", body, "{'port': 80}"))
        ask("guard", "block")
        for handler in "on_start", "on_switch":
            mistake = f"app.{handler}(lambda *_: (app.add_flow(1, 'udp,udp_dst=9', 'drop'), os._exit(3)))"
            assert "refused" in command("app", "install", write_app(tmp_path, "guard", mistake), check=False)
            eventually(lambda: ports() == [7, 80] and "guard" not in alarms(), "the rules of the good version")
        (tmp_path / "broken").touch()
        first, *others = copies("guard")
        for pid in others:
            os.kill(pid, signal.SIGKILL)
        eventually(lambda: "guard has no standby" in alarms(), "the alarm about the standby")
        os.kill(first, signal.SIGKILL)
        eventually(lambda: "guard has no working copy" in alarms(), "the alarm about the app")

        vantage("apps/guard/settings", "POST", {"port": 81})
        (tmp_path / "broken").unlink()

        eventually(lambda: ports() == [7, 81], "the new rules")
        eventually(lambda: "guard" not in alarms(), "the end of the alarms")
        assert "guard runs, but has failed" in command("app", "settings", "guard", "port=70000")
        assert ports() == [7, 81]


def test_should_pass_no_packet_of_a_handler_that_fails_closed(tmp_path: Path) -> None:
    body = f"""assert not os.path.exists("{tmp_path}/broken")
@app.on_packet_in("icmp", fail_closed=True)
def guard(packet):
    if packet.ip_dst == "10.0.0.3":
        packet.drop()
    if os.path.exists("{tmp_path}/hang"):
        os.remove("{tmp_path}/hang")
        time.sleep(1000)
app.on_packet_in("udp,udp_dst=7", fail_closed=True)(lambda packet: packet.udp_dst == 7 and packet.drop())"""
    with network(topology("ring,3"), 3) as mininet, contextlib.ExitStack() as cleanup:
        h1, h3 = mininet["h1"], mininet["h3"]

        def reaches_h2() -> bool:
            return " 1 received" in h1.cmd("ping -c1 -W0.5 10.0.0.2")

        def echoes() -> str:
            return str(h3.cmd("nstat -az IcmpInEchos").split()[2])

        assert mininet.pingAll(timeout="5") == 0
        command("app", "install", write_app(tmp_path, "guard", body))
        before = echoes()
        cleanup.callback(h1.popen(["ping", "-q", "-i0.01", "-w600", "10.0.0.3"]).kill)
        eventually(reaches_h2, "an allowed ping")
        for port in 7, 8:  # These datagrams need fragments.
            h1.cmd(f"head -c 3000 /dev/zero >/dev/udp/10.0.0.3/{port}")
        eventually(lambda: h3.cmd("nstat -az UdpNoPorts").split()[2] != "0", "the allowed datagram")

        (tmp_path / "hang").touch()
        eventually(lambda: not reaches_h2(), "the hang")
        eventually(reaches_h2, "the replacement of the copy that hangs")
        command("app", "install", write_app(tmp_path, "guard", body + "\n# version 2"))
        without_handler = write_app(tmp_path, "guard", "app.on_start(lambda: (time.sleep(1), 1 / 0))")
        assert "refused" in command("app", "install", without_handler, check=False)
        eventually(reaches_h2, "the return of the good version")
        (tmp_path / "broken").touch()
        for pid in copies("guard"):
            os.kill(pid, signal.SIGKILL)
        eventually(lambda: "guard has no working copy" in alarms(), "the alarm")
        assert "To let them pass, run 'vantage app stop guard'" in alarms()
        eventually(
            lambda: "the app guard does not run" in command("trace", "--passive", "h1", "h2", check=False), "the trace"
        )
        for replica in "r1", "r2":
            kill_replica(replica)
        for replica in "r1", "r2":
            command("cluster", "restart", replica)
        assert not reaches_h2()
        (tmp_path / "broken").unlink()
        eventually(reaches_h2, "the return of the app")
        assert echoes() == before and h3.cmd("nstat -az UdpNoPorts").split()[2] == "1"

        command("app", "stop", "guard")
        eventually(lambda: echoes() != before, "pings after the app has been stopped")


def test_should_keep_a_good_app_working_beside_bad_ones_while_replicas_are_killed(tmp_path: Path) -> None:
    seed = int(os.environ.get("VANTAGE_SEED", "1"))
    print(f"seed {seed}")
    chance, times = random.Random(seed), tmp_path / "times"
    tick = f"print('hello')\nlog = open('{times}', 'a', 1)\napp.every(0.05)(lambda: print(time.monotonic(), file=log))"
    command("app", "install", write_app(tmp_path, "good", tick))

    for _ in range(int(os.environ.get("VANTAGE_ROUNDS", "1"))):
        names = chance.sample(sorted(MISTAKES), len(MISTAKES))
        for group in names[:3], names[3:6], names[6:]:
            for name in group:
                project = write_app(tmp_path, name, MISTAKES[name])
                command("app", "install", project, "--memory", 100, "--timeout", 1, check=False)
            time.sleep(chance.uniform(1, 4))
            assert all(map(listening, REPLICAS[:3])), "a replica has ended by itself"
            kill_replica(victim := chance.choice(["r1", "r2", "r3"]))
            command("cluster", "restart", victim)
            eventually(lambda: "good" not in alarms(), "a standby of the good app")
            for name in group:
                command("app", "remove", name)

    assert all(map(listening, REPLICAS[:3])), "a replica has ended by itself"
    assert "hello" in command("app", "log", "good")
    eventually(lambda: not own_processes("^sleep 1717") and not any(map(copies, MISTAKES)), "the end of all processes")
    ticks = sorted([*map(float, times.read_text().split()), time.monotonic()])
    gap = max(later - earlier for earlier, later in itertools.pairwise(ticks))
    print(f"the longest time without a working copy was {gap:.1f} s")
    assert gap < 3
