"""Tests the balancer and the stateful firewall where the two datapaths of Open vSwitch differ. Needs root."""

from __future__ import annotations

import contextlib
import select
import socket
from collections.abc import Iterator
from typing import Any

import pytest
from harness import await_convergence, eventually, vantage
from live_network import network, ofctl

# isort: split
from mininet.topo import SingleSwitchTopo
from namespaces import socket_in

pytestmark = [
    pytest.mark.slow,
    pytest.mark.kernel,
    pytest.mark.cluster(replicas=1, apps=["forwarding", "balancer"], scope="module"),
]


@pytest.fixture(name="net", scope="module")
def five_hosts() -> Iterator[Any]:
    with network(SingleSwitchTopo(5), 1) as net:
        yield net


def udp_socket(host: Any, port: int) -> socket.socket:
    created = socket_in(host.pid, lambda: socket.socket(type=socket.SOCK_DGRAM))
    created.bind(("", port))
    return created


def test_should_choose_the_server_by_addresses_and_ports_alone(net: Any) -> None:
    service = "dst=10.0.0.100 proto=udp dport=53 to=10.0.0.2,10.0.0.3"
    vantage("apps/balancer/settings", "POST", {"services": [service], "misses": 20})
    eventually(lambda: all(f"10.0.0.{n}" in ofctl("dump-groups", "s1") for n in (2, 3)), "both servers are up")
    await_convergence()

    def server_for(port: int) -> int:
        with udp_socket(net["h1"], port) as client:
            client.connect(("10.0.0.100", 53))  # Linux gives each connected socket a random hash.
            client.send(b"?")
        (server,) = select.select(servers, [], [], 60)[0]
        server.recv(1)
        return servers.index(server)

    with contextlib.ExitStack() as cleanup:
        servers = [cleanup.enter_context(udp_socket(net[name], 53)) for name in ("h2", "h3")]
        first, second = ([server_for(port) for port in range(5000, 5040)] for _ in range(2))
    assert set(first) == {0, 1}
    assert first == second


def test_should_deliver_a_first_packet_that_the_tracker_has_reassembled(net: Any) -> None:
    vantage("apps/acl/settings", "POST", {"rules": ["allow reply"]})
    # Without the rules towards hosts, each first packet takes the way through the controller.
    vantage("apps/forwarding/settings", "POST", {"maxRules": 0})
    vantage("apps/acl/state", "PUT", {"state": "running"})
    await_convergence()
    assert "ct(" in ofctl("dump-flows", "s1", "table=0"), "convergence includes the start of an app"

    assert " 1 received" in net["h4"].cmd("ping -c1 -s 2900 10.0.0.5")
