"""Every host reaches every other one, in networks with loops. Needs root."""

from __future__ import annotations

import pytest
from harness import eventually, scenario, vantage

pytestmark = pytest.mark.slow


@pytest.mark.cluster(replicas=3, apps=["forwarding"])
@pytest.mark.parametrize(("topology", "protocol"), [("fattree,4", "OpenFlow13"), ("ring,4", "OpenFlow10")])
def test_should_connect_all_hosts(topology: str, protocol: str) -> None:
    def known_hosts() -> int:
        return sum(any(ip.startswith("10.0.") for ip in host["addresses"]) for host in vantage("hosts")["hosts"])

    with scenario(topology, protocol) as net:
        hosts = net.first["hosts"]
        assert net.do("pingall")["received"] == hosts * (hosts - 1)
        eventually(lambda: known_hosts() == hosts, "every host is known with its address")


@pytest.mark.cluster(replicas=3, apps=["learning-switch"])
def test_should_connect_all_hosts_with_the_learning_switch() -> None:
    with scenario("ring,4") as net:
        assert net.do("pingall")["received"] == 12
        assert vantage("hosts")["hosts"] == []
