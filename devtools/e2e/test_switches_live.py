"""What users do to single switches with commands, at replicas that are not their master. Needs root.

In the ring of four switches, port 1 of each switch has a host.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import REPLICAS, ScenarioProgram, await_convergence, await_paths, command, eventually, scenario, vantage
from vantage_sdn import Client, VantageError

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=["forwarding"], scope="module")]

ADDRESSES = [f"10.0.0.{number}" for number in range(1, 5)]


@pytest.fixture(name="net", scope="module")
def ring() -> Iterator[ScenarioProgram]:
    with scenario("ring,4", "OpenFlow10,OpenFlow13") as net:
        assert net.do("pingall")["lost"] == []
        yield net


def shell(line: str) -> str:
    return subprocess.check_output(line, shell=True, text=True)


def at_follower(dpid: int, line: str) -> str:
    """Runs a command about a switch, at a replica that is not its master."""
    address = REPLICAS[1 if vantage(f"switches/{dpid}").get("master") == "r1" else 0]
    return command(*line.split(), "--url", f"http://{address}:8181")


@contextlib.contextmanager
def speaking_openflow_10(net: ScenarioProgram, dpid: int) -> Iterator[None]:
    def speak(protocols: str, version: str) -> None:
        shell(f"ovs-vsctl set bridge s{dpid} protocols={protocols}")
        eventually(lambda: vantage(f"switches/{dpid}").get("openflow") == version, f"OpenFlow {version}")
        net.await_discovery()

    speak("OpenFlow10", "1.0")
    try:
        yield
    finally:
        speak("OpenFlow10,OpenFlow13", "1.3")


def test_should_switch_ports_off_and_on_in_both_versions(net: ScenarioProgram) -> None:
    with speaking_openflow_10(net, 2):
        for dpid in 1, 2:
            assert "-eth1 is disabled" in at_follower(dpid, f"port disable {dpid} 1")
            assert re.search(r" 1\(.*\n.*PORT_DOWN", shell(f"ovs-ofctl dump-ports-desc s{dpid}"))
            assert net.ping(f"h{dpid}", "h3", timeout=1) == 0

            at_follower(dpid, f"port enable {dpid} s{dpid}-eth1")
            eventually(lambda host=f"h{dpid}": net.ping(host, "h3", timeout=1) == 1, "the host is back")


@pytest.mark.parametrize("dpid", [1, 2])
def test_should_notice_a_link_that_carries_nothing_in_both_versions(net: ScenarioProgram, dpid: int) -> None:
    def verdicts() -> int:
        return sum(log.read_text().count("carries no traffic") for log in Path.home().glob(".vantage/logs/r?.log"))

    with speaking_openflow_10(net, 2):
        before = verdicts()
        shell(f"ovs-ofctl mod-port s{dpid} 2 no-forward")
        try:
            eventually(lambda: len(vantage("links")["links"]) == 7, "the link is gone")
            eventually(lambda: verdicts() == before + 1, "the verdict is in a log")
        finally:
            shell(f"ovs-ofctl mod-port s{dpid} 2 forward")


@pytest.mark.usefixtures("net")
def test_should_show_a_rule_of_others_and_delete_it_on_request() -> None:
    shell("ovs-ofctl add-flow s1 cookie=0xabc,priority=7,in_port=77,actions=drop")

    eventually(lambda: "(foreign, cookie 0xabc)" in at_follower(1, "flows 1 --all"), "the foreign rule")
    assert "in_port=77" not in at_follower(1, "flows 1")

    at_follower(1, "flow remove 1 --priority 7 --match in_port=77")
    assert "in_port=77" not in shell("ovs-ofctl dump-flows s1")


def test_should_count_what_groups_and_meters_handle(net: ScenarioProgram) -> None:
    await_paths(ADDRESSES)
    assert net.ping("h4", "h3") == 1
    vantage("switches/4/groups/7", "PUT", {"type": "all", "buckets": [{"actions": []}, {"actions": []}]})
    vantage("switches/4/meters/3", "PUT", {"unit": "packets-per-second", "rate": 1, "burst": 5})
    at_follower(4, "flow add 4 --match udp,udp_dst=7 --actions group:7 --wait ADDED")
    at_follower(4, "flow add 4 --match udp,udp_dst=3 --meter 3 --actions output:1 --wait ADDED")
    shell("ovs-appctl revalidator/purge")  # The datapath has cached the flow of the ping, which matches them too.

    net.shell("h4", "for i in {1..30}; do for p in 3 7; do echo >/dev/udp/10.0.0.3/$p; done; done")

    eventually(lambda: bool(re.search("ADDED +30 +1290 +30, 30 ", at_follower(4, "groups 4"))), "the group's counters")
    eventually(lambda: bool(re.search(r"ADDED +30 +1290 +[12]\d ", at_follower(4, "meters 4"))), "the meter's counters")


def test_should_limit_the_rate_of_a_queue(net: ScenarioProgram) -> None:
    def sent_kbps() -> float:
        (port,) = (each for each in vantage("counters?dpid=3&seconds=1")["counters"] if each["port"] == 1)
        return port.get("sentBitsPerSecond", 0) / 1000

    # Only the kernel's datapath lets rules choose a queue. The other one always takes queue 0.
    in_kernel = "netdev" not in shell("ovs-vsctl get bridge s3 datapath_type")
    at_follower(3, "queue set 3 1 0 --max-kbps 1000 --port-kbps 50000")
    assert ("userspace datapath" in at_follower(3, "queue set 3 1 7 --min-kbps 100 --max-kbps 3000")) != in_kernel
    at_follower(3, "flow add 3 --match udp,udp_dst=5007 --actions set_queue:7,output:1 --wait ADDED")
    assert re.search("1 +0 +- +1000 +50000\n1 +7 +100 +3000 +50000", at_follower(3, "queue list 3"))
    assert re.search("(?s)Queue 7:.*max-rate: 3000000", shell("ovs-appctl qos/show s3-eth1"))

    net.do("spawn", host="h3", args=["iperf", "-s", "-u", "-p", "5007"])
    sender = net.do("spawn", host="h4", args=["iperf", "-c", "10.0.0.3", "-u", "-p", "5007", "-b", "8M", "-t", "600"])
    eventually(lambda: sent_kbps() == pytest.approx(3000 if in_kernel else 1000, rel=0.2), "the rate of the queue")

    at_follower(3, "queue remove 3 1 7")
    at_follower(3, "queue remove 3 1 0")
    eventually(lambda: sent_kbps() > 5000, "the full rate")
    assert not shell("ovs-vsctl list qos -- list queue").strip()
    os.kill(sender["pid"], signal.SIGTERM)


@pytest.mark.usefixtures("net")
def test_should_give_a_returning_port_its_state_and_queues() -> None:
    def plug_in(number: int) -> None:
        shell("ip link add guest type veth peer name guest-peer; ip link set guest up; ip link set guest-peer up")
        shell(f"ovs-vsctl add-port s2 guest -- set interface guest ofport_request={number}")
        eventually(lambda: bool(re.search(f" {number} +guest", at_follower(2, "port list 2"))), "the port")

    def has_settings() -> bool:
        return ",UP" not in shell("ip link show guest") and "max-rate: 700000" in shell("ovs-appctl qos/show guest")

    unplug = "ovs-vsctl del-port s2 guest; ip link del guest"
    plug_in(20)
    at_follower(2, "port disable 2 guest")
    at_follower(2, "queue set 2 guest 0 --max-kbps 700")
    shell(unplug)
    plug_in(21)
    eventually(has_settings, "the settings are back")

    for setting in "disabled", "queues":  # as an import without them does
        vantage(f"configuration/{setting}.0000000000000002.guest", "DELETE")
    eventually(lambda: ",UP" in shell("ip link show guest"), "the port is enabled")
    eventually(lambda: not shell("ovs-vsctl list qos").strip(), "the queue is gone")
    shell("tc qdisc add dev guest root handle 5: htb")
    assert "would end the bw and delay" in command("queue", "set", "2", "guest", "0", check=False)
    shell(unplug)


@pytest.mark.usefixtures("net")
def test_should_make_its_own_bridges_secure_without_losing_a_rule() -> None:
    shell("ovs-vsctl add-br plain -- set bridge plain datapath_type=netdev other-config:datapath-id=0000000000000004")
    shell("ovs-ofctl add-flow s4 priority=7,in_port=78,actions=drop")

    shell("ovs-vsctl del-fail-mode s4")

    eventually(lambda: "secure" in shell("ovs-vsctl get-fail-mode s4"), "the fail mode")
    assert not shell("ovs-vsctl get-fail-mode plain -- del-br plain").strip()
    assert "in_port=78" in shell("ovs-ofctl dump-flows s4")
    shell("ovs-ofctl del-flows s4 in_port=78")


@pytest.mark.usefixtures("net")
def test_should_leave_queues_of_others_alone() -> None:
    shell("ovs-vsctl set port s1-eth1 qos=@q -- --id=@q create qos type=linux-htb")

    with pytest.raises(VantageError, match="sudo ovs-vsctl clear port s1-eth1 qos") as refusal:
        Client().request("PUT", "switches/1/ports/1/queues/1", {})

    assert refusal.value.status == 409
    shell("ovs-vsctl destroy qos s1-eth1 -- clear port s1-eth1 qos")


@pytest.mark.usefixtures("net")
def test_should_say_what_to_type_if_the_database_is_out_of_reach() -> None:
    socket = Path("/var/run/openvswitch/db.sock")
    control = "ovs-appctl -t ovsdb-server ovsdb-server/%s-remote ptcp:6640:127.0.0.1"
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(socket.rename(f"{socket}.away").rename, socket)
        assert control % "add" in command("queue", "list", "1", check=False)

        shell(control % "add")
        cleanup.callback(shell, control % "remove")
        eventually(lambda: "QUEUE" in command("queue", "list", "1", check=False), "the list of queues")


def test_should_spread_connections_over_both_ways_and_survive_the_loss_of_one(net: ScenarioProgram) -> None:
    def both_ways_carry_packets() -> bool:
        net.shell("h1", "for p in {6000..6063}; do echo >/dev/tcp/10.0.0.3/$p; done; :")
        rules = [net.do("ofctl", args=["dump-flows", s, "table=7,dl_dst=00:00:00:00:00:03"]) for s in ("s2", "s4")]
        return all(re.search(r"n_packets=[1-9]\d{2}", rule["out"]) for rule in rules)

    await_paths(ADDRESSES)
    eventually(both_ways_carry_packets, "both ways carry packets")
    trace = command("trace", "h1", "h3")
    assert "bundle(" in trace and "h1 can reach h3" in trace, trace

    for neighbour in "s2", "s4":
        net.do("link", a=neighbour, b="s3", up=False)
        eventually(lambda: len(vantage("links")["links"]) == 6, "the link is gone")
        await_convergence()
        assert net.ping("h1", "h3") == 1
        net.do("link", a=neighbour, b="s3", up=True)
        net.await_discovery()
