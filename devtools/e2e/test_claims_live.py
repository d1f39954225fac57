"""A replica claims only what it knows, and names the real cause of a fault. Needs root."""

from __future__ import annotations

import contextlib
import http.server
import json
import os
import shutil
import socket
import ssl
import struct
import threading
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

import pytest
from harness import REPLICAS, command, eventually, kill_replica, running, vantage
from vantage_sdn import Client, VantageError

pytestmark = pytest.mark.slow


def new_token(name: str, role: str) -> str:
    return str(vantage("tokens", "POST", {"name": name, "role": role})["token"])


def read_as(token: str, path: str, at: str = REPLICAS[0]) -> tuple[int, str]:
    """Returns the status and the body of a read."""
    request = urllib.request.Request(f"http://{at}:8181/api/v1/{path}", headers={"Authorization": f"Bearer {token}"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_say_how_old_its_answers_are_and_distrust_tokens_without_a_leader() -> None:
    client, operator = Client(url=REPLICAS[0]), new_token("stays", "operator")
    new_token("leaves", "operator")
    change = vantage("apps/notes/maps/all/entries", "POST", {"key": "a", "value": "1"})
    read = f"apps/notes/maps/all/entries?minIndex={change['partition']}:{change['index']}"
    assert vantage(read, at=REPLICAS[2])["total"] == 1
    assert "old" not in command("switch", "list")

    kill_replica("r3")
    eventually(lambda: "r3" not in str([each["leader"] for each in vantage("partitions")["partitions"]]), "new leaders")
    assert "r3 has not applied the revocation" in command("token", "revoke", "leaves")
    assert read_as(operator, "capture")[0] == 200

    kill_replica("r2")
    eventually(lambda: read_as(operator, "capture")[0] == 503, "the token is refused")
    assert read_as(operator, "switches")[0] == 503
    assert vantage("capture")["messages"] == []
    assert " s old, because http://127.0.0.1:8181 has had no leader" in command("switch", "list")
    assert "the replica on 127.0.0.1 is not ready" in command("doctor", check=False)
    assert client.switches() == [] and client.age >= 5


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_record_a_capture_once() -> None:
    token = new_token("listens", "operator")
    position = vantage("capture")["next"]
    assert read_as(token, "capture?all=banana")[0] == 400
    for _ in range(5):
        assert read_as(token, f"capture?after={position}")[0] == 200

    assert sorted(each["status"] for each in vantage("audit?user=listens")["entries"]) == [200, 400]


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_hide_secret_settings_from_viewers(tmp_path: Path) -> None:
    viewer, operator = new_token("watches", "viewer"), new_token("works", "operator")
    script = tmp_path / "radius.py"
    script.write_text(
        'from vantage_sdn import App\nApp(settings={"server": "a", "key": ""}, public_settings=["server"]).run()\n'
    )
    command("app", "install", str(script))
    last_run = "apps/radius/maps/vantage-run/entries"
    eventually(lambda: vantage(last_run)["total"] == 2, "the first run")
    first_run = vantage(last_run)

    command("app", "settings", "radius", "server=example", "key=sesame")
    eventually(lambda: vantage(last_run) != first_run, "the run with the new settings")

    for path in ("apps/radius/settings", "configuration"):
        assert "sesame" in read_as(operator, path)[1]
    for path in ("apps/radius/settings", "configuration", last_run):
        assert "sesame" not in read_as(viewer, path)[1]
    assert (read_as(operator, "export")[0], read_as(viewer, "export")[0]) == (200, 403)
    assert json.loads(read_as(viewer, "apps/radius/settings")[1]) == {"server": "example", "key": "(hidden)"}
    assert "example" in str(vantage("audit")) and "sesame" not in str(vantage("audit"))


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_give_no_token_to_a_program_at_the_address_of_a_stopped_replica(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("VANTAGE_TOKEN", new_token("travels", "viewer"))
    received = []

    class Relay(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            received.append(self.headers.get("Authorization", ""))
            status, body = read_as("", self.path.removeprefix("/api/v1/").lstrip("/"), at=REPLICAS[1])
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body.encode())

    eventually(lambda: read_as(os.environ["VANTAGE_TOKEN"], "switches", at=REPLICAS[1])[0] == 200, "the token is known")
    assert Client().switches() == [] and "token" not in command("switch", "list")
    kill_replica("r1")
    with http.server.ThreadingHTTPServer((REPLICAS[0], 8181), Relay) as relay:
        threading.Thread(target=relay.serve_forever).start()
        try:
            command("switch", "list", check=False)
            with contextlib.suppress(VantageError):
                Client().switches()
        finally:
            relay.shutdown()

    assert received and os.environ["VANTAGE_TOKEN"] not in str(received)


@pytest.mark.cluster(replicas=1, apps=[])
def test_should_let_the_user_of_sudo_do_all_but_run_code(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("SUDO_USER", "nobody")
    command("cluster", "restart", "r1")
    command("backup", str(tmp_path / "backup"))
    (tmp_path / "mine.py").write_text("import vantage_sdn\nvantage_sdn.App().run()\n")
    file = Path(vantage("local")["tokenFiles"][1])
    assert file.owner() == "nobody"
    monkeypatch.setenv("VANTAGE_TOKEN", file.read_text())
    file.unlink()

    command("token", "create", "helper", "--role", "operator")
    for line in f"app install {tmp_path}/mine.py", f"restore {tmp_path}/backup", "token create x --role administrator":
        assert "Repeat the command with sudo" in command(*line.split(), check=False), line


def greet_with_version(version: int) -> None:
    """Opens a connection to r1, as a replica r2 of another release would."""
    credentials = Path(vantage("local")["tokenFiles"][0]).parent
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations(credentials / "ca.crt")
    context.load_cert_chain(credentials / "r2.crt", credentials / "r2.key")
    hello = b"HVANT" + bytes([version]) + b"\2r2\2r1"
    with context.wrap_socket(socket.create_connection((REPLICAS[0], 5679), timeout=30)) as connection:
        connection.sendall(struct.pack("!I", len(hello)) + hello)
        with contextlib.suppress(OSError):
            connection.recv(1)


def is_reported(text: str) -> bool:
    """Returns whether both the alarms and the health check of r1 contain a text."""
    try:
        health: Any = vantage("health")
    except urllib.error.HTTPError as error:
        health = json.load(error)
    return text in str(health["warnings"]) and text in str(vantage("alarms"))


def test_should_name_the_real_cause_of_each_fault(tmp_path: Path, capfd: pytest.CaptureFixture[str]) -> None:
    few_files = "prlimit --nofile=600"
    # When faketime is killed, it leaves shared memory behind that would make a later run fail.
    one_minute_ahead = (
        """unshare --mount sh -c 'mount -t tmpfs none /dev/shm && exec "$@"' sh"""
        " env FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 faketime -f +60"
    )
    with running(tmp_path, REPLICAS[:2], [few_files, one_minute_ahead]), contextlib.ExitStack() as connections:
        eventually(lambda: is_reported("the clock of r2 is 60 s ahead of that of r1"), "the wrong clock")

        for _ in range(700):
            connections.enter_context(socket.create_connection((REPLICAS[0], 6653), timeout=30))
        vantage("partitions", "POST", {"id": "p3"})  # This opens new files.
        assert vantage("health")["ready"]

    foreign_log = shutil.copy(tmp_path / "r2/system/system-1.log", tmp_path / "r1/system")
    with running(tmp_path, REPLICAS[:2], [""]):
        assert f"{foreign_log} belongs to another replica" in "".join(capfd.readouterr())
        eventually(lambda: is_reported("r2 does not answer"), "the missing replica")
        greet_with_version(99)
        assert is_reported("r2 speaks version 99")
