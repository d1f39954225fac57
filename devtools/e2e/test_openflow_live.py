"""Compares Vantage with the tools of Open vSwitch, on random rules and packets. Needs root."""

from __future__ import annotations

import os
import re
import time

import pytest
from dummy_switches import PORTS, dummy_switches
from harness import eventually
from random_rules import LAST_TABLE, Generator
from vantage_sdn import Client, VantageError

SEED = int(os.environ.get("VANTAGE_SEED", "1"))
FIRST = 1000
"""The lowest cookie and priority of the random rules, which tells them from Vantage's own."""

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=1, apps=[])]


@pytest.fixture
def ovs():
    print("VANTAGE_SEED is", SEED)
    with dummy_switches() as switches:
        yield switches


def bridge(ovs, dpid: int, controlled: bool, protocol: str = "OpenFlow13") -> str:
    """Adds a bridge with the groups and the meter that the random rules use."""
    name = ovs.add(dpid, protocol, controlled)
    if controlled:
        eventually(lambda: dpid in [switch.id for switch in Client().switches()], "the switch connects")
        Client().add_group(dpid, 1, "all", [["set_field:00:00:00:00:00:09->eth_dst", 1], [2]])
        Client().add_group(dpid, 2, "fast-failover", [3, 4])
        Client().add_meter(dpid, 1, kbps=1000)
    else:
        ovs.ofctl("add-groups", name, "-", text="group_id=1,type=all\ngroup_id=2,type=all")
        ovs.ofctl("add-meter", name, "meter=1,kbps,band=type=drop,rate=1000")
    return name


def dump(ovs, name: str) -> dict[int, str]:
    """Returns the random rules of a bridge by their cookies. Vantage's tag and the flags are left out."""
    lines = re.findall(r"cookie=(\w+), (.*)", ovs.ofctl("dump-flows", name, "--no-stats"))
    rules = {int(cookie, 16) % (1 << 48): re.sub(r"(send_flow_rem|reset_counts) ", "", rest) for cookie, rest in lines}
    return {cookie: rule for cookie, rule in rules.items() if FIRST <= cookie <= 0xFFFF}


def assert_same(ours: dict, theirs: dict, inputs: dict) -> None:
    wrong = [
        f"{inputs[key]}\n  ours:   {ours.get(key)}\n  theirs: {theirs.get(key)}"
        for key in inputs
        if ours.get(key) != theirs.get(key)
    ]
    if wrong:
        pytest.fail(f"{len(wrong)} of {len(inputs)} differ:\n" + "\n".join(sorted(wrong, key=len)[:2]))


def last_failure_of_fragments() -> dict | None:
    return Client().request("GET", "apps/fragments")["replicas"]["r1"].get("lastFailure")


def ages(ovs, name: str) -> list[float]:
    return [float(age) for age in re.findall(r"duration=([\d.]+)s", ovs.ofctl("dump-flows", name))]


@pytest.mark.parametrize("protocol, dpid, count", [("OpenFlow13", 10, 5000), ("OpenFlow14", 20, 1000)])
def test_should_install_the_same_rules_as_ofctl(ovs, protocol, dpid, count):
    generator, vantage = Generator(SEED), Client("rest")  # An operator can use all tables.
    rules = {n: generator.rule(n, generator.randint(0, LAST_TABLE)) for n in range(FIRST, FIRST + count)}
    ours, from_dump, theirs, from_list = (bridge(ovs, dpid + i, i < 2, protocol) for i in range(4))
    failure = last_failure_of_fragments()

    ovs.ofctl("add-flows", theirs, "-", text="\n".join(rules.values()))
    expected = dump(ovs, theirs)
    assert len(expected) == count
    vantage.add_flows(dpid, "\n".join(rules.values()))
    assert_same(dump(ovs, ours), expected, rules)

    # Each program reads what the other one prints.
    vantage.add_flows(dpid + 1, ovs.ofctl("dump-flows", theirs))
    assert_same(dump(ovs, from_dump), expected, rules)
    listed = [flow.text for flow in vantage.flows(dpid) if flow.owner == "rest"]
    ovs.ofctl("add-flows", from_list, "-", text="\n".join(listed))
    assert_same(dump(ovs, from_list), expected, rules)

    # To repair one rule, Vantage must compare them all. It must not write any other rule again.
    start = time.monotonic()
    ovs.ofctl("del-flows", ours, f"cookie={FIRST}/0xffff")
    eventually(lambda: FIRST in dump(ovs, ours), "the rule is repaired")
    vantage.add_flow(dpid, "arp", "drop", table=100)
    found = ages(ovs, ours)
    elapsed = time.monotonic() - start  # The ages include the time until the switch has listed the rules.
    assert sum(age < elapsed for age in found) == 2
    assert last_failure_of_fragments() == failure


def test_should_refuse_what_ofctl_refuses(ovs):
    generator, refusals = Generator(SEED), ({}, {})
    rules = {n: generator.rule(n, 10, consistent=False) for n in range(FIRST, FIRST + 300)}
    lacking = [
        "dl_type=0x88e7,pbb_isid=1 actions=1",
        "ipv6,ipv6_exthdr=1 actions=1",
        "in_port=1,in_phy_port=1 actions=1",
    ]
    lacking += [f"mpls actions={action}" for action in ("push_pbb:0x88e7", "pop_pbb", "copy_ttl_in", "copy_ttl_out")]
    rules.update(enumerate(lacking))
    ours, theirs = bridge(ovs, 30, controlled=True), bridge(ovs, 31, controlled=False)
    for number, rule in rules.items():
        try:
            Client().add_flows(30, rule)
        except VantageError:
            refusals[0][number] = "refused"
        try:
            ovs.ofctl("add-flow", theirs, rule)
        except ValueError:
            refusals[1][number] = "refused"

    assert 50 < len(refusals[1]) < 250
    assert_same(dump(ovs, ours) | refusals[0], dump(ovs, theirs) | refusals[1], rules)
    for rule, name in (
        ("actions=write_metadata:0x10000000000", "metadata"),
        ("cookie=0x1000000000000 actions=1", "cookie"),
    ):
        with pytest.raises(VantageError, match=name):
            Client().add_flows(30, rule)


@pytest.mark.parametrize("dpid", range(40, 44))
def test_should_trace_packets_as_the_switch_handles_them(ovs, dpid):
    generator, vantage, name = Generator(f"{SEED} {dpid}"), Client("random"), bridge(ovs, dpid, controlled=True)
    generator.dense = True
    rules = [generator.rule(n, generator.randint(10, LAST_TABLE)) for n in range(FIRST, FIRST + 300)]
    vantage.add_flows(dpid, "\n".join([*rules, "table=0,priority=1,actions=goto_table:10"]))
    ours, theirs, packets = {}, {}, {}
    for number in range(250):
        port, frame = generator.choice(PORTS), generator.packet().hex()
        trace = vantage.request("GET", f"switches/{dpid:016x}/trace", packet=f"in_port={port}", frame=frame)
        assert not trace.get("incomplete")
        hits = [each["priority"] for each in trace["rules"]]
        packets[number] = "\n".join([f"in_port={port} {frame}", *(rules[hit - FIRST] for hit in hits[1:])])
        sent = [(each["port"], each["frame"]) for each in trace["outputs"] if each["port"] in PORTS]
        ours[number] = [sorted(sent), hits, sum(each["port"] == "controller" for each in trace["outputs"])]

        ovs.ofctl("packet-out", name, f"in_port={port} packet={frame} actions=table")
        story = ovs.run("ovs-appctl", "ofproto/trace", name, f"in_port={port}", frame)
        hits = [int(priority) for priority in re.findall(r"^ *\d+\. .*priority (\d+)", story, re.MULTILINE)]
        theirs[number] = [ovs.sent(name), hits, story.count("controller(reason")]
        if "recirc(" in story:  # ofproto/trace stops after pop_mpls, so only the frames can be compared.
            del ours[number][1:], theirs[number][1:]

    assert sum(len(sent) > 0 for sent, *_ in theirs.values()) > 100
    assert_same(ours, theirs, packets)


def test_should_say_where_a_trace_gives_up(ovs):
    bridge(ovs, 50, controlled=True)
    Client().add_group(50, 3, "select", [1, 2])
    for actions, reason in ("ct(table=7)", "connection tracking"), ("normal", "normal"), ("group:3", "select"):
        Client().add_flow(50, "ip", actions)
        assert reason in Client().request("GET", f"switches/{50:016x}/trace", packet="in_port=1,ip")["incomplete"]


def test_should_raise_an_alarm_while_a_switch_speaks_only_openflow_15(ovs):
    def has_alarm() -> bool:
        return "protocols=OpenFlow13" in str(Client().request("GET", "alarms"))

    name = ovs.add(60, "OpenFlow15", controlled=True)
    eventually(has_alarm, "the alarm has a command")

    ovs.run("ovs-vsctl", "set", "bridge", name, "protocols=OpenFlow13")
    eventually(lambda: not has_alarm(), "the alarm has ended")
