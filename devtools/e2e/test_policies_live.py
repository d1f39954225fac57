"""An access list, a limit, a mirror, segments and a load balancer, while leaders die. Needs root.

The network is a ring of four switches with two hosts each: h1 and h2 are at s1, h3 and h4 at s2, and so on.
"""

from __future__ import annotations

import contextlib
import re
import socket
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import ScenarioProgram, await_convergence, eventually, host_process, kill_replica, lead, scenario
from namespaces import socket_in
from vantage_sdn import Client

APPS = ["acl", "limits", "mirror", "segments", "balancer", "forwarding"]
pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=APPS)]

PINGS = 60
FAST_MBPS = 20
"""Only traffic without a limit, or with a high one, reaches this rate."""


@pytest.fixture(name="net")
def ring() -> Iterator[ScenarioProgram]:
    with scenario("ring,4,2") as net:
        assert net.do("pingall")["lost"] == []
        yield net


def configure(app: str, **settings: list[str]) -> None:
    Client().request("PUT", f"apps/{app}/settings", settings)
    await_convergence()


def socket_of(host: str, kind: int, timeout: float | None = None) -> socket.socket:
    created = socket_in(int(host_process(host)), lambda: socket.socket(type=kind))
    created.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    created.settimeout(timeout)
    return created


def ports_of(net: ScenarioProgram, *hosts: str) -> str:
    attached = [host for host in net.do("topology")["hosts"] if host["name"] in hosts]
    return ",".join(f"{host['switch'][1:]}/{host['port']}" for host in attached)


def await_reachability(net: ScenarioProgram, a: str, b: str, wanted: bool) -> None:
    expected = 3 if wanted else 0
    eventually(lambda: net.ping(a, b, 3, timeout=1) == expected, f"{a} reaches {b}: {wanted}")


def await_hearers(net: ScenarioProgram, sender: str, *hearers: str) -> None:
    request = {"from": sender, "address": "10.0.0.200"}
    eventually(lambda: sorted(net.do("arp", **request)["heardBy"]) == list(hearers), f"only {hearers} hear {sender}")


def kill_the_leader_of_s1_and_of_the_cluster() -> None:
    victim = Client().request("GET", "partitions/system")["leader"]
    lead(Client().request("GET", "switches/1")["partition"], victim)
    kill_replica(victim)


def test_should_filter_fragmented_datagrams_by_their_port(net: ScenarioProgram) -> None:
    def is_answered() -> bool:
        with socket_of("h1", socket.SOCK_DGRAM, 1) as client, socket_of("h5", socket.SOCK_DGRAM, 1) as server:
            server.bind(("", 5000))
            client.sendto(bytes(4000), ("10.0.0.5", 5000))
            with contextlib.suppress(TimeoutError):
                server.sendto(*server.recvfrom(65535))
                return len(client.recv(65535)) == 4000
        return False

    eventually(is_answered, "a large datagram is answered")
    configure("acl", rules=["deny proto=udp dport=5000"])
    eventually(lambda: not is_answered(), "it is denied")
    assert net.ping("h1", "h5") == 1
    configure("acl", rules=["allow proto=udp dport=5000", "allow proto=udp sport=5000", "deny"])
    eventually(is_answered, "it is allowed as an exception")


def test_should_separate_segments_and_move_a_host_between_them(net: ScenarioProgram) -> None:
    def separate(sales: list[str], labs: list[str]) -> None:
        configure(
            "segments", segments=[f"sales vlan=10 ports={ports_of(net, *sales)}", f"labs ports={ports_of(net, *labs)}"]
        )

    separate(["h1", "h2", "h5", "h6"], ["h3", "h4", "h7", "h8"])
    for a, b, wanted in ("h1", "h3", False), ("h3", "h1", False), ("h1", "h5", True), ("h7", "h3", True):
        await_reachability(net, a, b, wanted)
    await_hearers(net, "h1", "h2", "h5", "h6")
    await_hearers(net, "h4", "h3", "h7", "h8")

    kill_the_leader_of_s1_and_of_the_cluster()
    assert net.ping("h1", "h3", 5, timeout=1) == 0

    separate(["h1", "h2", "h3", "h5", "h6"], ["h4", "h7", "h8"])
    await_reachability(net, "h7", "h3", False)
    await_reachability(net, "h1", "h3", True)
    await_hearers(net, "h3", "h1", "h2", "h5", "h6")

    configure("segments", segments=[])
    await_reachability(net, "h1", "h8", True)


def test_should_keep_and_change_policies_after_a_leader_has_died(net: ScenarioProgram) -> None:
    h1_port, h2_port = (ports_of(net, host).split("/")[1] for host in ("h1", "h2"))

    def sent_to_h2() -> int:
        (count,) = re.findall(r"tx pkts=(\d+)", net.do("ofctl", args=["dump-ports", "s1", h2_port])["out"])
        return int(count)

    def is_mirrored() -> bool:
        before = sent_to_h2()
        assert net.ping("h1", "h6", PINGS) == PINGS
        return sent_to_h2() - before >= PINGS

    def mbps(a: str, b: str, seconds: int = 1) -> float:
        return net.do("iperf", **{"from": a}, to=b, seconds=seconds)["bitsPerSecond"] / 1e6

    def limit_h2(kbps: int) -> None:
        configure("limits", limits=[f"host=10.0.0.2 kbps={kbps}"])
        assert f"rate={kbps}" in net.do("ofctl", args=["dump-meters", "s1"])["out"]

    def check_policies() -> None:
        assert is_mirrored()
        assert net.ping("h1", "h5", 20, timeout=1) == net.ping("h5", "h1", 20, timeout=1) == 0
        assert net.ping("h2", "h5", 3) == 3
        # The traffic of one second may pass at once, and TCP does not use all that a meter leaves it.
        assert 1 <= mbps("h2", "h5", seconds=3) <= 8
        assert mbps("h1", "h6") > FAST_MBPS

    assert mbps("h2", "h5") > FAST_MBPS and not is_mirrored()
    configure("acl", rules=["deny src=10.0.0.1 dst=10.0.0.5", "deny src=10.0.0.5/32 dst=10.0.0.1"])
    configure("mirror", mirrors=[f"switch=1 port={h1_port} to={h2_port}"])
    limit_h2(5000)
    await_reachability(net, "h1", "h5", False)
    check_policies()

    kill_the_leader_of_s1_and_of_the_cluster()
    check_policies()

    configure("acl", rules=["deny src=10.0.0.2 dst=10.0.0.6"])
    configure("mirror", mirrors=[])
    limit_h2(100_000)
    await_reachability(net, "h2", "h6", False)
    await_reachability(net, "h1", "h5", True)
    assert mbps("h2", "h5") > FAST_MBPS and not is_mirrored()


@contextlib.contextmanager
def name_server(host: str) -> Iterator[None]:
    """Listens on port 80 of a host, and answers each message with the host's name."""

    def answer(connection: socket.socket) -> None:
        with connection, contextlib.suppress(OSError):
            while connection.recv(100):
                connection.sendall(host.encode())

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=answer, args=[listener.accept()[0]], daemon=True).start()

    with socket_of(host, socket.SOCK_STREAM) as listener:
        listener.bind(("", 80))
        listener.listen()
        threading.Thread(target=accept, daemon=True).start()
        yield
        listener.shutdown(socket.SHUT_RDWR)


def ask(connection: socket.socket) -> str:
    connection.sendall(b"?")
    return connection.recv(100).decode()


def connect(client: str, timeout: float) -> socket.socket:
    connection = socket_of(client, socket.SOCK_STREAM, timeout)
    connection.connect(("10.0.0.100", 80))
    return connection


def await_servers(*names: str) -> None:
    def answering() -> set[str]:
        with contextlib.suppress(OSError), contextlib.ExitStack() as connections:
            return {ask(connections.enter_context(connect(client, 2))) for client in 10 * ["h1", "h2", "h8"]}
        return set()

    eventually(lambda: answering() == set(names), f"connections reach {names}")


@pytest.mark.usefixtures("net")
def test_should_keep_a_connection_with_its_server_while_another_server_and_the_leader_die() -> None:
    done = threading.Event()

    def keep_asking(connection: socket.socket) -> list[str]:
        """Returns the answers. Each of them must come within three seconds."""
        answers = []
        with connection:
            while not done.wait(0.05):
                answers.append(ask(connection))
        return answers

    with name_server("h5"), name_server("h7"), ThreadPoolExecutor() as pool, contextlib.ExitStack() as cleanup:
        cleanup.callback(done.set)
        with name_server("h3"):
            configure("balancer", services=["dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.3,10.0.0.5,10.0.0.7"])
            await_servers("h3", "h5", "h7")
            while ask(lasting := connect("h1", 3)) == "h3":
                lasting.close()
            answers = pool.submit(keep_asking, lasting)
        await_servers("h5", "h7")
        kill_the_leader_of_s1_and_of_the_cluster()
        await_servers("h5", "h7")
        with name_server("h3"):
            await_servers("h3", "h5", "h7")

    assert len(answers.result()) > 20 and len(set(answers.result())) == 1
