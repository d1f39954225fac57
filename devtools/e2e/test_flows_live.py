"""Vantage and Open vSwitch agree on every rule of a switch, whatever happens to it. Needs root."""

from __future__ import annotations

import itertools
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event
from typing import Any

import pytest
from harness import REPLICAS, ScenarioProgram, eventually, lead, scenario, vantage

pytestmark = pytest.mark.slow

RULES = 1000


def rule(i: int) -> str:
    """Returns a rule of one of five shapes."""
    address = f"02:00:00:00:{i >> 8:02x}:{i & 255:02x}"
    shapes = [
        f"eth_dst={address},actions=output:1",
        f"in_port=2,eth_src={address},actions=output:1,controller",
        f"ip,ip_dst=10.{i >> 8}.{i & 255}.0/24,actions=drop",
        f"tcp,tcp_dst={i},actions=set_field:{address}->eth_dst,output:2",
        f"idle_timeout={3000 + i},dl_vlan={i},actions=pop_vlan,output:1",
    ]
    return f"priority={300 + i % 7},cookie={i},{shapes[i % 5]}"


def flows(dpid: int, query: str = "") -> list[Any]:
    return vantage(f"switches/{dpid}/flows?{query}")["flows"]


def in_ofctl_syntax(flow: Any) -> str:
    fields = {key: flow[key] for key in ("cookie", "table", "priority")}
    fields |= {"idle_timeout": flow["idleTimeoutSeconds"], "hard_timeout": flow["hardTimeoutSeconds"]}
    for name, value in flow["match"].items():
        fields[name.replace("vlan_vid", "dl_vlan")] = str(value).replace("priority", "0")
    actions = [re.sub("set_field:(.*)=(.*)", r"set_field:\2->\1", action) for action in flow["actions"]]
    actions += [f"goto_table:{flow['gotoTable']}"] if "gotoTable" in flow else []
    text = ",".join(actions).replace("output:controller", "controller:65535") or "drop"
    return ",".join(f"{name}={value}" for name, value in fields.items()) + f" actions={text}"


def await_agreement(net: ScenarioProgram, file: Path, when: str) -> None:
    def agree(dpid: int) -> bool:
        desired = flows(dpid)
        file.write_text("\n".join(map(in_ofctl_syntax, desired)))
        difference = net.do("ofctl", args=["diff-flows", f"s{dpid}", str(file)])
        return all(flow["state"] == "ADDED" for flow in desired) and difference == {"out": ""}

    eventually(lambda: agree(1) and agree(2), f"agreement {when}")
    # Each rule with a port gets one more for fragments, and so does the switch.
    assert len(flows(1)) - len(flows(2)) == RULES + RULES // 5 + 1, when


@pytest.mark.cluster(replicas=3, apps=[])
def test_should_repair_the_rules_of_a_switch(tmp_path: Path) -> None:
    file = tmp_path / "flows"
    with scenario("linear,2") as net:
        text = {"text": "\n".join(map(rule, range(RULES))), "owner": "test"}
        vantage("switches/1/flows/text?wait=ADDED&timeoutMs=120000", "POST", text, at=REPLICAS[1])
        await_agreement(net, file, "after adding")

        net.do("delFlows", switch="s1")
        await_agreement(net, file, "after somebody has deleted the rules")

        net.do("switch", name="s1", action="stop")
        net.do("switch", name="s1", action="start")
        await_agreement(net, file, "after a restart of the switch")

        switch = vantage("switches/1")
        lead(switch["partition"], "r1" if switch.get("master") != "r1" else "r2")
        net.do("delFlows", switch="s1")
        await_agreement(net, file, "after a new leader has repaired the rules")

        vantage("switches/1/flows", "POST", {"priority": 1, "actions": ["group:99"], "owner": "test"})
        eventually(lambda: bool(flows(1, "state=FAILED")), "the switch refuses a rule")
        assert ["OFPBAC_BAD_OUT_GROUP" in flow["reason"] for flow in flows(1, "state=FAILED")] == [True]


@pytest.mark.cluster(replicas=3, apps=["forwarding"])
def test_should_lose_no_rule_and_no_ping_while_switches_move_between_partitions() -> None:
    done = Event()

    def add_rules(dpid: int) -> int:
        """Adds rules until the moves are done, and returns their number."""
        for count in itertools.count(1):
            request = {"match": f"eth_type=0x88b5,in_port={count}", "actions": [], "owner": "test"}
            vantage(f"switches/{dpid}/flows", "POST", request, at=REPLICAS[dpid - 1])
            if done.wait(0.025):
                break
        return count

    with scenario("ring,4") as net, ThreadPoolExecutor() as pool:
        assert net.do("pingall")["lost"] == []
        net.do("pingStart", pairs=[["h1", "h3"], ["h2", "h4"]], interval=0.02, timeout=10)
        writers = {dpid: pool.submit(add_rules, dpid) for dpid in (1, 2, 3)}
        try:
            for turn, dpid in itertools.product((1, 2, 3), (1, 2, 3, 4)):
                move(dpid, f"p{1 + (dpid + turn) % 3}", REPLICAS[dpid % 3])
        finally:
            done.set()

        pings = net.do("pingStop")
        assert pings["received"] == pings["sent"] > 0
        for dpid, writer in writers.items():
            eventually(lambda d=dpid, w=writer: len(flows(d, "owner=test&state=ADDED")) == w.result(), "all rules")


def move(dpid: int, partition: str, at: str) -> None:
    """Moves a switch through one replica, and waits until that replica shows the new master."""

    def has_moved() -> bool:
        switch, leader = vantage(f"switches/{dpid}", at=at), vantage(f"partitions/{partition}", at=at).get("leader")
        return switch["partition"] == partition and leader is not None and switch.get("master") == leader

    vantage(f"switches/{dpid}/partition", "PUT", {"partition": partition, "timeoutMs": 15_000}, at=at)
    eventually(has_moved, f"the leader of {partition} is the master of switch {dpid}")
