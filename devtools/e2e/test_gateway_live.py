"""Sends the same OpenFlow messages to Open vSwitch directly and through the gateway, and compares. Needs root."""

from __future__ import annotations

import contextlib
import os
import random
import struct
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

import pytest
from dummy_switches import dummy_switches
from harness import LAUNCHER, Program, command, eventually, kill_replica
from scripted_controller import DATAPATH as DP
from scripted_controller import ScriptedController, messages, ofp
from vantage_sdn import Client, VantageError

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3, apps=[])]

SEED = int(os.environ.get("VANTAGE_SEED", "1"))
FRAME = bytes.fromhex("000000000002 000000000001 88b5").ljust(60, b"\0")
COOKIES = [0, 1, 0xFEDC_0000_0000_0001, 0xFEDC_0000_0000_0002]


@contextlib.contextmanager
def attached(ovs, *options: str):
    """Attaches a controller to switch 1 through the gateway."""
    with contextlib.closing(ScriptedController()) as controller:
        controller.gateway = Program([LAUNCHER, "gateway", controller.address, *options])
        try:
            controller.features = controller.accept(1)
            yield controller
        finally:
            controller.gateway.interrupt()
            assert controller.gateway.wait() == 0 and "Traceback" not in controller.gateway.said, (
                controller.gateway.said
            )


@pytest.fixture
def cluster():
    """Three replicas that control the switch s1."""
    print("VANTAGE_SEED is", SEED)
    with dummy_switches() as ovs:
        ovs.add(1, "OpenFlow13", controlled=False)
        ovs.run("ovs-vsctl", "set-controller", "s1", *(f"tcp:127.0.0.{number}" for number in (1, 2, 3)))
        yield ovs


@pytest.fixture
def ours(cluster):
    with attached(cluster, "--clear") as controller:
        yield controller


def apply(*actions):
    return [messages.OFPInstructionActions(ofp.OFPIT_APPLY_ACTIONS, list(actions))]


def add(priority: int, *actions, **options):
    return messages.OFPFlowMod(DP, priority=priority, instructions=apply(*actions), **options)


def output(port: int):
    return messages.OFPActionOutput(port, ofp.OFPCML_NO_BUFFER)


def random_selection(chance: random.Random) -> dict:
    match = chance.choice([{}, {"in_port": chance.randint(1, 2)}, {"vlan_vid": ofp.OFPVID_PRESENT}, {"pkt_mark": 1}])
    subnet = ("10.0.0.0", chance.choice(["255.0.0.0", "255.255.0.0", "255.255.255.255"]))
    match.update(chance.choice([{}, {"eth_type": 0x0800}, {"eth_type": 0x0800, "ipv4_dst": subnet}]))
    return {
        "table_id": chance.randint(0, 1),
        "match": messages.OFPMatch(**match),
        "cookie": chance.choice(COOKIES),
        "cookie_mask": chance.choice([0, 0, 0, 2**64 - 1, 0xFFFF << 48]),
        "out_port": chance.choice([ofp.OFPP_ANY] * 3 + [1]),
        "out_group": chance.choice([ofp.OFPG_ANY] * 5 + [1]),
    }


def random_change(chance: random.Random):
    kind, number = chance.random(), chance.randint(1, 2)
    if kind < 0.08:
        command = chance.choice([0, 0, 1, 2])
        buckets = [messages.OFPBucket(actions=[output(chance.randint(1, 4))])] * (command != ofp.OFPGC_DELETE)
        return messages.OFPGroupMod(DP, command, ofp.OFPGT_ALL, number, buckets)
    if kind < 0.14:
        bands = [messages.OFPMeterBandDrop(rate=chance.randint(1, 999))]
        return messages.OFPMeterMod(DP, chance.choice([0, 0, 1, 2]), ofp.OFPMF_KBPS | ofp.OFPMF_STATS, number, bands)
    command, selection = chance.choice([ofp.OFPFC_ADD] * 6 + [1, 2, 3, 4]), random_selection(chance)
    shortened = messages.OFPActionOutput(ofp.OFPP_CONTROLLER, chance.randrange(200))
    instructions = apply(chance.choice([output(1), shortened, messages.OFPActionGroup(number)]))
    instructions += chance.choice(
        [[], [], [messages.OFPInstructionGotoTable(2)], [messages.OFPInstructionMeter(number)]]
    )
    if command >= ofp.OFPFC_DELETE:
        instructions, selection["table_id"] = [], chance.choice([0, 1, ofp.OFPTT_ALL])
    flags = chance.choice([0, 0, ofp.OFPFF_CHECK_OVERLAP])
    flags |= chance.choice([0, ofp.OFPFF_RESET_COUNTS, ofp.OFPFF_SEND_FLOW_REM, ofp.OFPFF_SEND_FLOW_REM])
    timeout = 900 * (number - 1)
    return messages.OFPFlowMod(
        DP, command=command, priority=number, flags=flags, idle_timeout=timeout, instructions=instructions, **selection
    )


def identity(rule) -> str:
    return f"{rule.table_id} {rule.priority} {rule.cookie:x} {rule.idle_timeout} {sorted(rule.match.items())}"


def listed(controller, **selection) -> list[str]:
    """Returns the bytes of the selected rules, without their durations."""
    items = []
    for reply in controller.ask(messages.OFPFlowStatsRequest(DP, **selection)):
        rest = bytes(reply.buf[16:]) if reply.msg_type == ofp.OFPT_MULTIPART_REPLY else b""
        while length := int.from_bytes(rest[:2], "big"):
            items.append((rest[:4] + rest[12:length]).hex())
            rest = rest[length:]
    return sorted(items)


def test_should_have_the_semantics_of_open_vswitch(cluster, ours):
    theirs = ScriptedController()
    cluster.run("ovs-vsctl", "set-controller", cluster.add(2, "OpenFlow13", controlled=False), f"tcp:{theirs.address}")
    theirs.accept(2)
    chance, refusals = random.Random(SEED), 0
    for _ in range(150):
        changes, selection = [random_change(chance) for _ in range(chance.randint(1, 8))], random_selection(chance)
        results = []
        for controller in (ours, theirs):
            answers = controller.ask(*changes)
            errors = [
                (each.xid - changes[0].xid, each.type, each.code, each.data[8:])
                for each in answers
                if each.msg_type == 1
            ]
            results.append((sorted(errors), listed(controller), listed(controller, **selection)))
        assert results[0] == results[1], "\n".join(map(str, changes))
        refusals += len(results[1][0])
    assert refusals > 30

    def removed(controller) -> Counter:  # Open vSwitch may report a removal after the barrier's reply.
        controller.ask()
        return Counter(map(identity, controller.removed))

    eventually(lambda: len(removed(theirs)) > 30 and removed(ours) == removed(theirs), "all reports arrive", 60)


def test_should_report_packets_and_ports_with_the_controllers_own_numbers(cluster, ours):
    assert ours.features.n_tables == 254 and not ours.rules()
    eventually(lambda: "actions" not in cluster.ofctl("dump-flows", "s1"), "the rule for probes has expired")
    goto = messages.OFPFlowMod(DP, instructions=[messages.OFPInstructionGotoTable(3)])
    to_controller = add(7, output(ofp.OFPP_CONTROLLER), table_id=3, cookie=COOKIES[2])
    ours.send(goto, to_controller, messages.OFPPacketOut(DP, ofp.OFP_NO_BUFFER, 1, [output(ofp.OFPP_TABLE)], FRAME))

    packet = ours.receive()  # So the packet-out has not overtaken the rules.
    assert (packet.table_id, packet.cookie, packet.match["in_port"], packet.data) == (3, COOKIES[2], 1, FRAME)
    (total,) = ours.ask(
        messages.OFPAggregateStatsRequest(DP, 0, 255, ofp.OFPP_ANY, ofp.OFPG_ANY, 0, 0, messages.OFPMatch())
    )
    (tables,) = ours.ask(messages.OFPTableStatsRequest(DP))
    assert total.body.flow_count == 2 and [each.active_count for each in tables.body[:5]] == [1, 0, 0, 1, 0]

    (ports,) = ours.ask(messages.OFPPortDescStatsRequest(DP))
    port = next(each for each in ports.body if each.port_no == 4)
    ours.ask(messages.OFPPortMod(DP, 4, port.hw_addr, ofp.OFPPC_NO_FWD, ofp.OFPPC_NO_FWD))
    cluster.ofctl("mod-port", "s1", "4", "no-receive")  # Open vSwitch reports only the changes of others.
    assert ours.receive().desc.config == ofp.OFPPC_NO_FWD | ofp.OFPPC_NO_RECV
    cluster.run("ovs-vsctl", "del-port", "s1-eth4")
    while ours.receive().reason != ofp.OFPPR_DELETE:
        pass

    ours.ask(
        messages.OFPFlowMod(DP, table_id=255, command=ofp.OFPFC_DELETE, out_port=ofp.OFPP_ANY, out_group=ofp.OFPG_ANY)
    )
    assert not ours.rules() and not Client().flows(1)


def test_should_restore_a_restarted_switch_without_what_the_user_has_deleted(cluster, ours):
    def tables() -> list[str]:
        dumps = ("dump-flows", "s1", "--no-stats", "table=1"), ("dump-groups", "s1"), ("dump-meters", "s1")
        return sorted("".join(cluster.ofctl(*each) for each in dumps).splitlines())

    ours.ask(add(1, table_id=1))
    cluster.ofctl("del-flows", "s1")
    cluster.ofctl("add-group", "s1", "group_id=1,type=ff,bucket=watch_port:1,output:1")
    cluster.ofctl("add-meter", "s1", "meter=1,kbps,band=type=drop,rate=9")
    cluster.ofctl("add-flow", "s1", "table=1,actions=meter:1,learn(table=2,eth_dst=eth_src),group:1")
    answers = ours.ask(
        messages.ONFBundleAddMsg(DP, 7, ofp.ONF_BF_ATOMIC, add(2, output(2), table_id=1), []),
        messages.ONFBundleCtrlMsg(DP, 7, ofp.ONF_BCT_COMMIT_REQUEST, ofp.ONF_BF_ATOMIC, []),
    )
    assert [each.msg_type for each in answers] == [ofp.OFPT_EXPERIMENTER]
    ours.ask(add(3, output(3), table_id=1))
    before, replicas = tables(), cluster.run("ovs-vsctl", "get-controller", "s1").split()

    cluster.run("ovs-vsctl", "del-controller", "s1")
    assert "actions" not in cluster.ofctl("dump-flows", "s1")
    cluster.run("ovs-vsctl", "set-controller", "s1", *replicas)

    eventually(lambda: tables() == before, "the tables are back", 60)
    assert sorted(flow.priority for flow in Client().flows(1) if flow.table) == [2, 3, 32768]


def test_should_keep_the_state_of_the_connection_and_survive_nonsense(ours):
    def error_of(request) -> tuple[int, int]:
        (error,) = ours.ask(request)
        return error.type, error.code

    (config,) = ours.ask(messages.OFPSetConfig(DP, 0, 77), messages.OFPGetConfigRequest(DP))
    (masks,) = ours.ask(messages.OFPSetAsync(DP, [7, 0], [0, 0], [1, 0]), messages.OFPGetAsyncRequest(DP))
    (role,) = ours.ask(messages.OFPRoleRequest(DP, ofp.OFPCR_ROLE_SLAVE, 5))
    assert (config.miss_send_len, masks.packet_in_mask, role.role) == (77, [7, 0], ofp.OFPCR_ROLE_SLAVE)
    assert error_of(add(1)) == (ofp.OFPET_BAD_REQUEST, ofp.OFPBRC_IS_SLAVE)
    assert error_of(messages.OFPRoleRequest(DP, ofp.OFPCR_ROLE_MASTER, 4)) == (ofp.OFPET_ROLE_REQUEST_FAILED, 0)
    ours.ask(messages.OFPRoleRequest(DP, ofp.OFPCR_ROLE_MASTER, 6))

    chance = random.Random(SEED)
    for kind in [9, 13, 14, 15, 16, 18, 24, 28, 29, 77] * 30:
        body = bytes(chance.choice([0, 0, 0, 1, 4, 8, chance.randrange(256)]) for _ in range(chance.choice([0, 4, 64])))
        ours.ask(struct.pack("!BBHI", 4, kind, 8 + len(body), 1) + body)
    assert not ours.ask(add(1, output(2)))


def test_should_leave_the_switch_to_a_dead_controller_until_it_is_released(cluster):
    with attached(cluster, "--clear") as first:
        first.ask(add(4321, output(2)))
    with attached(cluster) as second:
        assert [rule.priority for rule in second.rules()] == [4321]
    with pytest.raises(VantageError, match="--release"):
        Client().add_flow(1, {"in_port": 1}, 2)
    upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Key": "A" * 22 + "=="}
    with contextlib.closing(HTTPConnection("127.0.0.1", 8181)) as stranger:
        stranger.request("GET", f"/api/v1/openflow?dpid={1:016x}", headers={**upgrade, "Sec-WebSocket-Version": "13"})
        assert stranger.getresponse().status == 401

    command("gateway", "--release")

    eventually(lambda: "goto_table" in cluster.ofctl("dump-flows", "s1"), "Vantage's rules are back")
    assert "priority=4321" not in cluster.ofctl("dump-flows", "s1")


def test_should_lose_no_rule_while_each_replica_is_killed(cluster, ours):
    count, pauses = 0, []
    packet_out = messages.OFPPacketOut(DP, ofp.OFP_NO_BUFFER, 1, [], FRAME)
    for victim in ("r1", "r2", "r3"):
        pauses.append(0.0)
        with ThreadPoolExecutor() as pool:
            killed, rounds_left = pool.submit(kill_replica, victim), 20
            while rounds_left := rounds_left - killed.done():
                start = time.monotonic()
                for _ in range(10):
                    count += 1
                    ours.send(add(1, output(2), match=messages.OFPMatch(metadata=count)), packet_out)
                assert not ours.ask()
                pauses[-1] = max(pauses[-1], time.monotonic() - start)
        killed.result()
        assert len(ours.rules()) == count
        command("cluster", "start")
        eventually(
            lambda: all(each["ready"] for each in Client().request("GET", "members")["members"]), "all are ready"
        )
    print("the longest pauses, in seconds:", pauses)

    replicas = cluster.run("ovs-vsctl", "get-controller", "s1").split()
    cluster.run("ovs-vsctl", "del-controller", "s1")  # This empties the switch, so the rules must come from the store.
    cluster.run("ovs-vsctl", "set-controller", "s1", *replicas)
    eventually(lambda: cluster.ofctl("dump-flows", "s1").count("metadata") == count, "all rules are back", 60)
