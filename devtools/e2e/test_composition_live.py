"""Each app behaves beside others as it does alone, on Open vSwitch. Needs root.

`VANTAGE_SETS=500` compares more random sets of apps with the model.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import random
import runpy
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple
from unittest import mock

import pytest
from dummy_switches import DummySwitches, dummy_switches
from harness import HOME, await_convergence, eventually, scenario, vantage
from scapy.layers.inet import IP, UDP, Ether
from vantage_sdn import App, Client

pytestmark = pytest.mark.slow

PACKETS = [(src, dst) for src in ("10.0.1.1", "10.0.1.2") for dst in ("10.0.0.1", "10.0.0.2")]
ORDERS = 24
"""Four apps can start in this many orders, and each order gets a switch."""


class Rule(NamedTuple):
    """A rule of an app. A closed meter drops all packets, and an open one none."""

    src: str | None
    dst: str | None
    effect: str
    port: int
    new_dst: str | None
    meter: str | None

    def matches(self, src: str, dst: str) -> bool:
        return self.src in (None, src) and self.dst in (None, dst)


def model(apps: dict[str, list[Rule]], src: str, dst: str) -> tuple[dict[str, Rule], list[tuple[int, str]]]:
    """The promise. Returns the rule of each app that counts a packet, and where it leaves with which destination."""
    matching = {name: [rule for rule in apps[name] if rule.matches(src, dst)] for name in sorted(apps)}
    rules = {name: found[0] for name, found in matching.items() if found}
    copies = [(rule.port, dst) for rule in rules.values() if rule.effect == "copy"]
    if any(rule.effect == "drop" or rule.meter == "closed" for rule in rules.values()):
        return rules, copies
    forwarded = [(rule.port, rule.new_dst or dst) for rule in rules.values() if rule.effect in ("output", "rewrite")]
    is_missed = any(rule.effect == "table-miss" for rule in rules.values())
    return rules, copies + (forwarded[:1] or ([] if is_missed else [(1, dst)]))


def random_rules(chance: random.Random) -> list[Rule]:
    """Returns the rules of an app, the highest priority first."""
    rules = []
    for _ in range(chance.randint(1, 3)):
        src, dst = (chance.choice([None, address]) for address in chance.choice(PACKETS))
        effect = chance.choice(["drop", "allow", "allow", "copy", "output", "output", "rewrite"])
        new_dst = chance.choice(["10.0.0.1", "10.0.0.2", "10.0.0.9", *[None] * 2 * (effect == "output")])
        meter = None if effect == "drop" else chance.choice([None, None, None, "open", "open", "closed"])
        rules.append(Rule(src, dst, effect, 1 if effect == "rewrite" else chance.randint(2, 4), new_dst, meter))
    return rules + [Rule(None, None, "table-miss", 0, None, None)] * (chance.random() < 0.15)


def add(app: Client, dpid: int, rules: list[Rule], first_meter: int) -> None:
    for i, rule in enumerate(rules):
        rewrite = [f"set_field:ip_dst={rule.new_dst}"] * bool(rule.new_dst)
        effects = {"copy": [rule.port, "allow"], "output": [*rewrite, rule.port], "rewrite": [*rewrite, "allow"]}
        match = {"eth_type": 0x0800} | {k: v for k, v in (("ip_src", rule.src), ("ip_dst", rule.dst)) if v}
        meter = first_meter + i if rule.meter else None
        if meter:
            app.add_meter(
                dpid, meter, kbps=1 if rule.meter == "closed" else 10**6, burst=rule.meter == "closed" and 1 or 0
            )
        if rule.effect == "table-miss":
            app.add_flow(dpid, "", "drop", priority=1, cookie=i)
        else:
            app.add_flow(dpid, match, effects.get(rule.effect, rule.effect), priority=100 - i, meter=meter, cookie=i)


def frame(src: str, dst: str) -> str:
    """It is larger than the burst of a closed meter."""
    return bytes(
        Ether(src="02:00:00:00:00:01", dst="02:00:00:00:00:02") / IP(src=src, dst=dst) / UDP() / bytes(300)
    ).hex()


def compare(ovs: DummySwitches, seed: int, pool: ThreadPoolExecutor) -> None:
    chance = random.Random(seed)
    apps = {f"app-{number}": random_rules(chance) for number in chance.sample(range(100), chance.randint(2, 4))}
    first_meters = {name: 1 + 10 * i for i, name in enumerate(apps)}
    orders = dict(enumerate(itertools.permutations(apps), start=1))
    clients = {name: Client(name) for name in apps}

    def start(dpid: int) -> None:
        for name in orders[dpid]:
            add(clients[name], dpid, apps[name], first_meters[name])

    list(pool.map(start, orders))
    ovs.run("ovs-appctl", "revalidator/purge")
    for dpid in orders:
        ovs.run("ovs-appctl", "netdev-dummy/receive", f"s{dpid}-eth1", *(frame(*packet) for packet in PACKETS))
    for _ in PACKETS:  # A port reads one packet in each round of Open vSwitch's loop, and a command takes a round.
        ovs.run("ovs-appctl", "version")
    ovs.run("ovs-appctl", "revalidator/wait")
    ovs.run("ovs-appctl", "revalidator/purge")

    outcomes = {packet: model(apps, *packet) for packet in PACKETS}
    counts = Counter((name, id(rule)) for rules, _ in outcomes.values() for name, rule in rules.items())
    # Each of two meters may get a packet first, so a meter that shares its packets with a closed one counts fewer.
    shares = {
        id(rule)
        for rules, _ in outcomes.values()
        for rule, other in itertools.permutations(rules.values(), 2)
        if other.meter == "closed"
    }
    reader = Client()
    flows = {(flow.switch, flow.owner, flow.cookie & 0xFF): flow.packets for flow in reader.flows()}
    meters = {(meter.switch, meter.id): meter.packets for meter in reader.meters()}
    for dpid, order in orders.items():
        where = f"seed {seed}, order {order}: {apps}"
        sent = [(port, Ether(bytes.fromhex(text))) for port, text in ovs.sent(f"s{dpid}")]
        found = sorted((packet[IP].src, port, packet[IP].dst) for port, packet in sent if UDP in packet)
        expected = sorted((src, *output) for (src, _), (_, outputs) in outcomes.items() for output in outputs)
        assert found == expected, f"{found} instead of {expected}, {where}"
        for name, rules in apps.items():
            for i, rule in enumerate(rules):
                assert flows[dpid, name, i] == counts[name, id(rule)], f"rule {i} of {name}, {where}"
                if rule.meter and id(rule) not in shares:
                    assert meters[dpid, first_meters[name] + i] == counts[name, id(rule)], (
                        f"meter {i} of {name}, {where}"
                    )
    for name, client in clients.items():
        client.clear_flows()
        for dpid, (i, rule) in itertools.product(orders, enumerate(apps[name])):
            if rule.meter:
                client.remove_meter(dpid, first_meters[name] + i)
    eventually(
        lambda: not reader.meters() and all(flow["table"] < 20 for flow in vantage("flows")["flows"]), "all is gone"
    )


@pytest.mark.cluster(replicas=1, apps=[])
def test_should_treat_packets_as_the_model_of_the_promise_does_in_every_order_of_starting() -> None:
    with dummy_switches() as ovs, ThreadPoolExecutor(8) as pool:
        for dpid in range(1, ORDERS + 1):
            ovs.add(dpid, "OpenFlow13", controlled=True)
        operator = Client("cli")
        eventually(lambda: len(operator.switches()) == ORDERS, "all switches connect")
        for switch in operator.switches():
            operator.add_flow(switch, "ip", "output:in_port", table=7)  # It stands for the built-in forwarding.
        for seed in range(int(os.environ.get("VANTAGE_SETS", 15))):
            compare(ovs, seed, pool)


EXAMPLES = "firewall learning_switch monitor port_alarms shortest_path spanning_tree syn_flood traffic".split()
FORWARDERS = {"learning_switch", "shortest_path", "spanning_tree"}
PACKET_SECONDS = 60
"""The longest deadline that an app can have."""


@contextlib.contextmanager
def running(example: str, failures: list[BaseException]) -> Iterator[App]:
    with mock.patch.object(App, "run"):
        app = runpy.run_path(str(HOME / "python" / "examples" / f"{example}.py"))["app"]
    app._replicas.is_tested = False  # Another test may have imported the kit, which keeps apps off real controllers.
    app._on_failure = lambda error: None if "another app with the name" in str(error) else failures.append(error)
    # On a busy machine, the stream can queue up for seconds at an example. Packets would then skip it.
    app._options["deadlineMs"] = 1000 * PACKET_SECONDS
    app.start()
    try:
        yield app
    finally:
        app.stop()


@pytest.mark.cluster(replicas=1, apps=["forwarding", "intents", "acl"])
def test_should_run_each_pair_of_examples_beside_an_intent_and_a_firewall() -> None:
    with scenario("linear,4") as net:
        net.await_discovery()
        assert net.do("pingall")["received"] == 12
        operator = Client("test")
        operator.add_intent("path", "h2", "h4")
        vantage("apps/acl/settings", "PUT", {"rules": ["deny src=10.0.0.1 dst=10.0.0.4"]})
        await_convergence()
        # With fixed neighbours, h1 sends without a pause. A host counts each datagram, because no socket wants it.
        for host in (3, 4):
            net.shell("h1", f"ip neigh replace 10.0.0.{host} lladdr 00:00:00:00:00:0{host} dev h1-eth0")
        stream = "while 1: [s.sendto(b'x', (f'10.0.0.{h}', 9)) for h in (3, 4)]; time.sleep(0.005)"
        net.shell("h1", f'python3 -c "import socket, time\ns = socket.socket(2, 2)\n{stream}" >/dev/null 2>&1 & true')

        def arrived(host: str) -> int:
            return int(net.shell(host, "awk '/^Udp: [0-9]/ {print $3}' /proc/net/snmp"))

        failures: list[BaseException] = []
        pairs = sorted(itertools.combinations(EXAMPLES, 2), key=lambda pair: bool(FORWARDERS.intersection(pair)))
        for first, second in pairs:
            # An example that forwards gets its packets only if the built-in app does not.
            if FORWARDERS.intersection([first, second]):
                vantage("apps/forwarding/state", "PUT", {"state": "stopped"})
            with running(first, failures):
                await_convergence()
                before = arrived("h3")
                with running(second, failures), running(second, failures), running(first, failures):
                    await_convergence()
                    for sender, receiver in (("h2", "h4"), ("h1", "h2")):
                        assert net.ping(sender, receiver, timeout=PACKET_SECONDS) == 1, (first, second, sender)
                    assert (arrived("h3") == before) == (first == "firewall"), (first, second)
            assert (arrived("h4"), failures) == (0, []), (first, second)
