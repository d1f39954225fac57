"""Runs a network whose switches speak OpenFlow 1.0, 1.3 and 1.4. Needs root."""

from __future__ import annotations

import pytest
from harness import (
    LiveTest,
    ScenarioProgram,
    await_paths,
    eventually,
    kill_replica,
    openvswitch,
)
from vantage_sdn import Client


@pytest.mark.slow
@pytest.mark.cluster(replicas=3)
class MixedVersionsTest(LiveTest):
    def test_should_forward_before_and_after_a_failover(self) -> None:
        net, vantage = ScenarioProgram("ring,4"), Client()
        self.addCleanup(net.end)
        eventually(lambda: len(vantage.links()) == 8, "all switches have spoken OpenFlow 1.3")
        offers = {1: "OpenFlow10", 2: "OpenFlow13", 3: "OpenFlow14", 4: "OpenFlow13,OpenFlow14,OpenFlow15"}
        for dpid, protocols in offers.items():
            openvswitch.vsctl("set", "bridge", f"s{dpid}", f"protocols={protocols}")
        eventually(lambda: [each.openflow for each in vantage.switches()] == ["1.0", "1.3", "1.4", "1.3"], "versions")
        net.await_discovery()
        self.assertEqual(net.do("pingall")["received"], 12)
        eventually(lambda: "refused" not in str(vantage.request("GET", "alarms")), "no rule for 1.3 is left on s1", 60)

        def masters() -> list[str | None]:
            return [switch.get("master") for switch in vantage.request("GET", "switches")["switches"]]

        kill_replica(victim := masters()[2])
        net.do("link", a="s1", b="s4", up=False)  # The traffic needs new rules now.
        eventually(lambda: len(vantage.links()) == 6, "the link is gone")
        eventually(lambda: not {None, victim} & set(masters()), "every switch has a living master")
        await_paths([f"10.0.0.{n}" for n in offers], "127.0.0.2" if victim == "r1" else "127.0.0.1")
        self.assertEqual(net.do("pingall")["lost"], [])
        self.assertTrue(all(port.tx_packets for port in vantage.counters(3) if port.port <= 3))
