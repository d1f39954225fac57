"""Breaks a network in everyday ways, and checks that `vantage trace` names each cause. Needs root."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Iterator
from typing import Any

import cluster
import pytest
from harness import LAUNCHER, await_convergence, await_discovery, command, eventually, vantage
from live_network import API, network
from mininet.topo import Topo

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=1, apps=["forwarding", "acl"], scope="module")]

# The node that runs the commands, the fault, its repair, and the cause that the trace must name.
FAULTS = [
    (
        "s1",
        '{v} app settings acl rules=\'["deny src=printer", "deny dst=web"]\'',
        "{v} app settings acl rules='[]'",
        "line 2 of the firewall, 'deny dst=web@192.168.7.20'",
    ),
    (
        "s1",
        "{v} flow add s2 table=forwarding,icmp,in_port=s2-eth1,actions=drop",
        "{v} flow remove s2 table=forwarding,icmp,in_port=s2-eth1",
        "the reply is lost: a rule of cli on switch s2",
    ),
    (
        "s1",
        "{of} add-flow s2 arp,in_port=2,actions=drop",
        "{of} del-flows s2 table=0,arp",
        "the ARP request for 192.168.7.20 is lost: a rule of an unknown owner on switch s2",
    ),
    (
        "web",
        "sysctl net.ipv4.icmp_echo_ignore_all=1",
        "sysctl net.ipv4.icmp_echo_ignore_all=0",
        "web is up, but does not reply",
    ),
    ("laptop", "ip route add blackhole 192.168.7.20", "ip route del 192.168.7.20", "laptop is up, but does not reply"),
    ("laptop", "arp -s 192.168.7.20 02:00:00:00:00:99", "arp -d 192.168.7.20", "a wrong entry in its ARP table"),
    (
        "web",
        "ip address flush web-eth0",
        "ip address add 192.168.7.20/24 dev web-eth0",
        "web does not answer for 192.168.7.20 at s2-eth1",
    ),
]


class Office(Topo):
    def build(self) -> None:
        for name, address, switch in ("laptop", 10, "s1"), ("web", 20, "s2"), ("printer", 30, "s1"):
            self.addLink(self.addHost(name, ip=f"192.168.7.{address}/24"), self.addSwitch(switch))
        self.addLink("s1", "s2")
        self.addLink(self.addHost("isp", ip="192.0.2.2/24"), "s2")
        # Each of the following hosts belongs to one test, and is silent before it. guest4 and guest5 share an address.
        for name, address in ("phone", 50), ("kiosk", 51), ("camera", 52):
            self.addLink(self.addHost(name, ip=f"192.168.7.{address}/24"), "s1")
        for number, address in enumerate((41, 42, 43, 44, 44, 46), 1):
            self.addLink(self.addHost(f"guest{number}", ip=f"192.168.7.{address}/24"), "s2")


@pytest.fixture(name="net", scope="module")
def office() -> Iterator[Any]:
    with network(Office(), 1) as net:
        cluster.declare_hosts(API, net.switches)
        await_convergence()
        assert verdict() == "laptop can reach web with ping."
        yield net


def verdict(traffic: str = "ping", sender: str = "laptop") -> str:
    return vantage(f"trace?from={sender}&to=web&traffic={traffic}", "POST")["verdict"]["sentence"]


def test_should_find_silent_hosts_by_their_names(net: Any) -> None:
    output = subprocess.check_output([LAUNCHER, "trace", "phone", "guest6"], text=True)
    assert "\ns1-eth4 " in output and output.endswith("\nphone can reach guest6 with ping.\n")
    assert verdict("tcp/80").endswith("no program on web accepts connections to TCP port 80.")


@pytest.mark.parametrize(
    ("guest", "rules", "expected"),
    [
        ("guest1", "arp,actions=flood", "laptop can reach guest1 with ping."),
        ("guest2", "table=forwarding,arp,actions=flood icmp,actions=drop", "cannot reach guest2, because a rule of"),
        ("guest3", "in_port=s2-eth6,actions=drop", "cannot reach guest3, because the reply is lost: a rule of"),
        ("guest4", "arp,actions=flood ip,actions=flood priority=1,actions=drop", "has the same address as guest4"),
    ],
    ids=["flood", "flood-and-drop", "blocked-port", "duplicate"],
)
def test_should_find_a_host_whose_arp_a_users_rule_takes(net: Any, guest: str, rules: str, expected: str) -> None:
    body = {"text": rules.replace(" ", "\n")}
    vantage("switches/s2/flows/text?wait=ADDED", "POST", body)
    try:
        subprocess.run(["ovs-appctl", "revalidator/purge"], check=True)
        assert expected in vantage(f"trace?from=laptop&to={guest}", "POST")["verdict"]["sentence"]
    finally:
        vantage("switches/s2/flows/text", "DELETE", body)
        await_convergence()


def test_should_follow_the_action_normal_but_promise_nothing(net: Any) -> None:
    normal, drop = {"text": "actions=normal"}, {"text": "icmp,actions=drop"}
    vantage("switches/s1/flows/text?wait=ADDED", "POST", normal)
    try:
        assert re.fullmatch("It is not certain .* arrives at s2-eth1, unless the action normal drops it.", verdict())
        vantage("switches/s2/flows/text?wait=ADDED", "POST", drop)
        sentence = verdict()
        test = [LAUNCHER, "policy", "test", "-"]
        policy = subprocess.run(test, input="laptop to web: denied", capture_output=True, text=True, check=False)
        vantage("switches/s2/flows/text", "DELETE", drop)
        assert "line 1 is unknown" in policy.stdout
        assert "on switch s2 (table 0, priority 32768, icmp) drops it" in sentence
    finally:
        vantage("switches/s1/flows/text", "DELETE", normal)
        await_convergence()
        subprocess.run(["ovs-appctl", "revalidator/purge"], check=True)


@pytest.mark.parametrize(("node", "fault", "repair", "cause"), FAULTS, ids=[each[3] for each in FAULTS])
def test_should_name_the_cause(net: Any, node: str, fault: str, repair: str, cause: str) -> None:
    def change(command: str) -> None:
        _, error, code = net[node].pexec(["sh", "-c", command.format(v=LAUNCHER, of="ovs-ofctl -O OpenFlow13")])
        assert code == 0, error
        await_convergence()
        subprocess.run(["ovs-appctl", "revalidator/purge"], check=True)
        for host in net.hosts:
            host.cmd("ip neigh flush all")

    assert verdict() == "laptop can reach web with ping."
    change(fault)
    try:
        assert " 1 received" not in net["laptop"].cmd("ping -c1 -W1 192.168.7.20")
        assert cause in verdict()
    finally:
        change(repair)


@pytest.mark.parametrize(
    ("rule", "cause"),
    [
        ("tcp,tcp_flags=+ack-syn,actions=drop", "drops it"),
        ("tcp,tp_dst=8080,actions=mod_tp_dst:80,output:1", "rewrites only one direction"),
    ],
)
def test_should_follow_a_whole_tcp_connection(net: Any, rule: str, cause: str) -> None:
    vantage("switches/s2/flows/text?wait=ADDED", "POST", {"text": rule})
    sentence = verdict("tcp/8080")
    vantage("switches/s2/flows/text", "DELETE", {"text": rule})
    await_convergence()
    assert cause in sentence


def test_should_apply_the_firewall_before_a_rule_in_the_first_table(net: Any) -> None:
    rules = {"text": "tcp,actions=output:1\npriority=100,udp,actions=drop"}
    vantage("apps/acl/settings", "PUT", {"rules": ["allow proto=udp", "deny dst=web"]})
    vantage("switches/s2/flows/text?wait=ADDED", "POST", rules)
    await_convergence()
    try:
        assert "line 2 of the firewall" in verdict("tcp/80")
        assert "(table 0, priority 100, udp) drops it" in verdict("udp/53")
        assert {flow["table"] for flow in vantage("switches/s2/flows?owner=rest")["flows"]} == {0}
    finally:
        vantage("switches/s2/flows/text", "DELETE", rules)
        vantage("apps/acl/settings", "PUT", {"rules": []})
        await_convergence()


def test_should_enforce_a_firewall_when_its_command_returns(net: Any) -> None:
    # A long list takes the switches more time than the command needs to exit.
    lines = [f"deny proto=tcp dport={port}" for port in range(1, 900)] + ["deny src=web"]
    command("app", "settings", "acl", f"rules={json.dumps(lines)}")
    try:
        # Convergence would be the wrong question here, because the app's next audit also counts as pending work.
        rules = vantage("flows?owner=acl")["flows"]
        assert len(rules) > 2 * len(lines) and {rule["state"] for rule in rules} == {"ADDED"}
        assert " 0 received" in net["laptop"].cmd("ping -c1 -W1 192.168.7.20")
        assert "put 'allow reply' first" in verdict()
        assert re.search(
            r"ip_src=192\.168\.7\.20 +drop .* acl +line 900 of the firewall", command("flow", "list", "s2")
        )
    finally:
        command("app", "settings", "acl", "rules=[]")


def test_should_not_promise_what_the_router_does_not_do(net: Any) -> None:
    def trace(source: str, target: str, traffic: str) -> str:
        return vantage(f"trace?from={source}&to={target}&traffic={traffic}")["verdict"]["sentence"]

    command("app", "start", "router")
    subnets = 'subnets=["192.168.7.1/24", "192.0.2.1/24 nat"]'
    command("app", "settings", "router", subnets, 'forwards=["proto=tcp dport=81 to=web:80"]')
    try:
        assert " 1 received" in net["isp"].cmd("ping -c1 -W5 192.0.2.1")
        assert " 1 received" in net["web"].cmd("ping -c1 -W5 192.168.7.1")
        await_convergence()
        assert trace("isp", "192.0.2.1", "tcp/81").startswith("The rules let")
        assert trace("web", "192.168.7.1", "ping").startswith("The rules let")
        assert "answers only pings" in trace("web", "192.168.7.1", "tcp/22")

        rule = "table=4,tcp,ip_src=web,actions=mod_nw_src:192.168.7.100,goto_table:5"
        command("flow", "add", "s2", rule, "--wait", "ADDED")
        sentence = trace("isp", "192.0.2.1", "tcp/81")
        command("flow", "remove", "s2", rule)
        assert "NAT may not recognise the reply" in sentence

        command("app", "stop", "router")
        assert " 0 received" in net["web"].cmd("ping -c1 -W1 192.168.7.1")
        assert "the app router, which is stopped" in trace("web", "192.168.7.1", "ping")
    finally:
        command("app", "stop", "router", "--clear")


@pytest.mark.parametrize(
    ("there", "back"),
    [("mod_tp_dst:80", "mod_tp_src:8080"), ("load:80->NXM_OF_TCP_DST[]", "load:8080->NXM_OF_TCP_SRC[]")],
    ids=["set-field", "load"],
)
def test_should_doubt_that_the_firewall_recognises_a_rewritten_reply(net: Any, there: str, back: str) -> None:
    text = f"table=4,tcp,tcp_dst=8080,actions={there},goto_table:5\n"
    text += f"table=4,tcp,tcp_src=80,actions={back},goto_table:5"
    command("app", "settings", "acl", 'rules=["allow reply", "deny src=web"]')
    vantage("switches/s2/flows/text?wait=ADDED", "POST", {"text": text})
    try:
        assert verdict() == "laptop can reach web with ping."
        sentence = vantage("trace?from=laptop&to=web&traffic=tcp/8080")["verdict"]["sentence"]
        assert "the firewall may not recognise the reply" in sentence
    finally:
        vantage("switches/s2/flows/text", "DELETE", {"text": text})
        command("app", "settings", "acl", "rules=[]")


def test_should_warn_if_a_rule_gets_the_old_address_of_a_host(net: Any) -> None:
    def warnings() -> list[str]:
        rule = {"text": "table=forwarding,ip,ip_dst=printer,actions=drop"}
        added = vantage("switches/s1/flows/text?wait=ADDED", "POST", rule)
        vantage("switches/s1/flows/text", "DELETE", rule)
        return added["warnings"]

    assert warnings() == []
    net["printer"].setIP("192.168.7.31/24")
    try:
        assert "cannot confirm that printer has the address 192.168.7.30" in warnings()[0]
    finally:
        net["printer"].setIP("192.168.7.30/24")


def test_should_warn_if_a_switch_refuses_the_rules_of_the_firewall(net: Any) -> None:
    table = "--id=@table create Flow_Table flow_limit=1 overflow_policy=refuse"
    assert not net["s2"].pexec(f"ovs-vsctl -- {table} -- set Bridge s2 flow_tables:0=@table")[2]
    try:
        assert "not fully in force" in command("app", "settings", "acl", 'rules=["deny dst=web"]')
    finally:
        net["s2"].cmd("ovs-vsctl clear Bridge s2 flow_tables")
        command("app", "settings", "acl", "rules=[]")


def test_should_cover_fragments_beside_a_stateful_firewall_and_unusual_rules(net: Any) -> None:
    matches = "udp,udp_dst=69", "tcp,tcp_dst=23,tcp_flags=+syn", "sctp6,sctp_dst=9"
    rules = {"text": "".join(f"table=forwarding,{match},actions=drop\n" for match in matches)}
    failures = vantage("apps/fragments")["replicas"]["r1"]["failures"]
    command("app", "settings", "acl", 'rules=["allow reply", "deny src=printer"]')
    vantage("switches/s2/flows/text?wait=ADDED", "POST", rules)
    try:
        await_convergence()
        assert vantage("apps/fragments")["replicas"]["r1"]["failures"] == failures
        # One rule sends the fragments of UDP to the controller, and one drops those for the port.
        # The other two drop the first fragments of TCP and SCTP.
        assert vantage("flows?owner=fragments")["total"] == 4
    finally:
        vantage("switches/s2/flows/text", "DELETE", rules)
        command("app", "settings", "acl", "rules=[]")


@pytest.mark.parametrize(
    "actions", ["load:5353->NXM_OF_UDP_DST[],output:1", "write_actions(set_field:5353->udp_dst,output:1)"]
)
def test_should_give_the_switch_valid_fragment_rules_for_a_rewritten_port(net: Any, actions: str) -> None:
    rules = {"text": "".join(f"table=forwarding,{udp},udp_dst=53,actions={actions}\n" for udp in ("udp", "udp6"))}
    vantage("switches/s2/flows/text?wait=ADDED", "POST", rules)
    try:
        await_convergence()
        assert {rule["state"] for rule in vantage("flows?owner=fragments")["flows"]} == {"ADDED"}
    finally:
        vantage("switches/s2/flows/text", "DELETE", rules)


def test_should_name_an_intent_that_has_failed(net: Any) -> None:
    def run_all(*lines: str) -> None:
        for line in lines:
            command(*line.split())
        await_convergence()

    run_all("app start intents", "intent add big --hosts laptop,web --bandwidth 20000", "app stop forwarding --clear")
    try:
        assert "the intent big has failed" in verdict()
    finally:
        run_all("intent remove big", "app stop intents", "app start forwarding")


def test_should_name_a_port_that_is_down_and_a_duplicate_address(net: Any) -> None:
    assert verdict(sender="kiosk") == "kiosk can reach web with ping."
    net.configLinkStatus("s1", "s2", "down")
    try:
        eventually(lambda: not vantage("links")["links"], "the link is gone")
        await_convergence()
        assert "port s1-eth3 is down" in verdict(sender="kiosk")
        net["camera"].cmd("ip address add 192.168.7.51/24 dev camera-eth0")
        assert "camera at s1-eth6 has the same address as kiosk" in verdict(sender="kiosk")
    finally:
        net.configLinkStatus("s1", "s2", "up")
        await_discovery([API], 2, 1)
