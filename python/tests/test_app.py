"""Apps against a real replica with simulated switches."""

import asyncio
import struct
import threading
import time

import pytest
from scapy.layers.inet import IP, UDP, Ether
from vantage_sdn import App, Hop, VantageError
from vantage_sdn.testing import Network

H1, H2 = "00:00:00:00:00:01", "00:00:00:00:00:02"
SYN_TO_UNKNOWN_MAC = bytes.fromhex(
    "000000000063 000000000001 0800"  # Ethernet
    "4500 0028 0000 0000 4006 66ce 0a000001 0a000002"  # IPv4
    "c000 0050 00000000 00000000 5002 ffff 0000 0000"  # TCP
)


PAYLOAD = b"hello".ljust(46)


def frame(payload=PAYLOAD, tag=b""):
    return bytes.fromhex("000000000002000000000001") + tag + b"\x88\xb5" + payload


def test_decodes_packets_and_passes_on_those_that_it_does_not_claim():
    app, seen = App("observer_13"), []
    app.on_packet_in(seen.append)
    with Network("single,2", app, built_in=["reactive"]) as net:
        assert net.reaches("h1", "h2", "tcp/80", timeout=120)
        net.send("h1", SYN_TO_UNKNOWN_MAC)  # The rules between h1 and h2 may have been faster than their first SYN.
        net.send("h1", frame(tag=struct.pack("!HH", 0x8100, 7)))
        net.until(lambda: any(p.tcp_dst for p in seen) and any(p.eth_type == 0x88B5 for p in seen))
    arp, tcp = seen[0], next(packet for packet in seen if packet.tcp_dst)
    tagged = next(packet for packet in seen if packet.eth_type == 0x88B5)
    assert (arp.switch, arp.in_port, arp.eth_src, arp.arp_op, arp.arp_tpa) == (1, 1, H1, 1, "10.0.0.2")
    assert arp.is_multicast and arp.ip_src is None and arp.vlan_vid is None and arp.reason == "no-match"
    assert (tcp.eth_type, tcp.ip_src, tcp.ip_proto, tcp.tcp_dst, tcp.udp_dst) == (0x0800, "10.0.0.1", 6, 80, None)
    assert (tcp.ipv4_dst, tcp.ipv6_dst, tagged.vlan_vid) == ("10.0.0.2", None, 7)


def test_gets_the_packets_that_it_asks_for_once_although_rules_exist():
    app, seen = App("asker", deadline=60), []
    app.on_packet_in("icmp")(lambda packet: seen.append((packet.switch, packet.ip_src)))
    with Network("linear,3", built_in=["forwarding"]) as net:
        assert net.ping("h1", "h3", timeout=120)
        stop = net.start(app)
        assert net.ping("h1", "h3", timeout=120)
        assert seen == [(1, "10.0.0.1"), (3, "10.0.0.3")]
        stop()
        net.until(lambda: not any(flow.owner == "requests" for flow in net.flows()))


def test_tries_the_handlers_whose_filters_match_until_one_claims():
    app, calls = App("filters", deadline=60), []
    app.on_packet_in("tcp,tcp_dst=22")(lambda packet: packet.drop())
    app.on_packet_in({"eth_type": 0x0800, "ip_dst": ("10.0.0.0", "255.0.0.0")}, switches=[1])(calls.append)
    app.on_packet_in(lambda packet: packet.flood())
    with Network("linear,2", app) as net:
        assert net.reaches("h1", "h2", "tcp/80", timeout=120)
        assert not net.reaches("h1", "h2", "tcp/22", timeout=0.3)
        trace = net.request("GET", "trace", **{"from": "h1", "to": "h2", "traffic": "tcp/22"})
        assert trace["verdict"]["outcome"] == "unknown" and "filters" in trace["verdict"]["sentence"]
    assert [(packet.switch, packet.tcp_dst) for packet in calls] == [(1, 80)]


def test_sends_replies_copies_and_large_frames():
    app, large = App("sender", deadline=60), frame(bytes(range(256)) * 100)

    @app.on_packet_in("arp")
    def answer(packet):
        packet.reply_arp(H2)

    @app.on_packet_in
    def copy(packet):
        packet.output(2)
        packet.output(["set_field:eth_src=00:00:00:00:00:09", 3])

    with Network("single,3", app) as net:
        assert net.reaches("h1", "h2", "udp/53", timeout=120)
        net.until(lambda: [each[11] for each in net.received("h3")] == [9])
        net.send("h1", large)
        net.until(lambda: large in net.received("h2"))
        for _ in range(50):
            app.packet_out(1, 1, large)
        net.until(lambda: large in net.received("h1"))


def test_lets_a_packet_go_on_at_its_deadline():
    app, release = App("stuck", deadline=0.1), threading.Event()

    @app.on_packet_in
    def hang(packet):
        release.wait(60)
        packet.drop()

    with Network("single,2", app, built_in=["forwarding"]) as net:
        assert net.ping("h1", "h2", timeout=120)
        assert net.request("GET", "apps/stuck")["replicas"]["r1"]["late"] > 0
        release.set()


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        (lambda switch: {"goto_table": 15}, "Use the tables from 60"),
        (lambda switch: {"table": switch.forwarding_table}, "Leave out the argument table"),
    ],
)
def test_ends_a_program_that_needs_a_change(arguments, advice):
    app = App("old")
    app.on_switch(lambda switch: app.add_flow(switch, "ip", [], **arguments(switch)))
    with Network("single,2"), pytest.raises(VantageError, match=f"needs a change.*{advice}"):
        app.start()


def test_leaves_a_watcher_out_of_a_trace():
    app = App("watcher")
    app.watch_packets(lambda copy: None)
    with Network("linear,2", app, built_in=["forwarding"]) as net:
        assert net.ping("h1", "h2", timeout=120)
        net.settle()
        trace = net.request("GET", "trace", **{"from": "h1", "to": "h2", "traffic": "tcp/22"})
        assert trace["verdict"]["outcome"] == "works", trace["verdict"]["sentence"]


def test_sends_an_answer_while_its_handler_goes_on():
    app, release = App("lingering", deadline=60), threading.Event()
    app.on_packet_in("eth_type=0x88b5")(lambda packet: (packet.output(2), release.wait(60)))
    with Network("single,2", app) as net:
        net.send("h1", frame())
        net.until(lambda: frame() in net.received("h2"))
        release.set()


def test_runs_coroutines_side_by_side():
    app, ticks = App("waiting", deadline=30), []

    @app.every(0.01)
    async def tick():
        ticks.append(await app.aio.map("ticks").apply("count", lambda count: count + 1, 0))

    @app.on_packet_in
    async def wait_for_a_tick(packet):
        before = len(ticks)
        while len(ticks) == before:
            await asyncio.sleep(0.001)

    @app.on_packet_in
    async def forward(packet):
        hops = await app.aio.path(packet.switch, packet.eth_dst)
        packet.output(hops[0].out_port if hops else "flood")

    with Network("linear,2", app) as net:
        assert net.ping("h1", "h2", timeout=120)
    assert ticks[:2] == [1, 2]


def test_reports_existing_state_and_changes():
    app, received = App("events", deadline=60), []
    for register in (app.on_switch, app.on_port, app.on_link, app.on_host):
        register(received.append)
    app.on_packet_in(lambda packet: packet.flood())

    def of(kind):
        return [each for each in received if type(each).__name__ == kind]

    with Network("linear,2", app) as net:
        assert [(each.id, each.connected) for each in of("Switch")] == [(1, True), (2, True)]
        assert (len(of("Port")), len(of("Link"))) == (4, 2)
        assert net.ping("h1", "h2", timeout=120)
        net.until(lambda: {(host.ip, host.switch) for host in of("Host")} >= {("10.0.0.1", 1), ("10.0.0.2", 2)})
        assert app.path("h1", H2) == [Hop(1, 1, 2), Hop(2, 2, 1)]
        assert app.counters(1)[0].rx_packets > 0
        net.link("s1", "s2", up=False)
        net.until(lambda: [each.up for each in of("Link")] == [True, True, False, False] and len(of("Port")) == 6)
        assert app.path(1, 2) == []


def test_keeps_rules_while_it_runs_and_explains_wrong_ones():
    app, keeper = App("rules"), App("keeper", keep_flows=True)

    with Network("single,2", keeper) as net:
        stop = net.start(app)

        def owners():
            plumbing = "core", "requests"  # The latter owns the rules that combine the apps.
            return sorted(flow.owner for flow in net.flows() if flow.owner not in plumbing and flow.state == "ADDED")

        app.add_flow(1, "in_port=1", 2)
        app.add_flow(1, "in_port=2", 1, ephemeral=True)
        app.add_flow(1, "udp", 1, priority=7)
        app.add_flow(1, "sctp", "count", table=4)
        with pytest.raises(VantageError, match="cannot be combined with the rule .* of rules"):
            keeper.add_flow(1, "ip", "count", table=4)
        keeper.add_flow(1, "udp", "drop", priority=7)
        assert net.ping("h1", "h2", timeout=120)
        app.add_flow(1, {}, "controller", priority=0)
        with pytest.raises(ValueError, match="table-miss"):
            app.add_flow(1, "", "drop", priority=0)
        with pytest.raises(VantageError, match="tcp_dst=80 needs"):
            app.add_flow(1, {"tcp_dst": 80}, 1)
        with pytest.raises(VantageError, match="OFPBAC_BAD_OUT_PORT"):
            app.add_flow(1, "arp", "normal")
        with pytest.raises(VantageError, match="no switch"):
            app.add_flow(9, "arp", 1)
        app.add_group(1, 7, "fast-failover", [1, ["dec_ttl", 2]])
        app.add_meter(1, 3, kbps=1000)
        app.add_flow(1, "tcp,tcp_dst=9", "group:7", meter=3, priority=1)
        stop()
        net.until(lambda: not net.request("GET", "groups")["total"] and not net.request("GET", "meters")["total"])
        net.until(lambda: owners() == ["keeper"] and not net.reaches("h2", "h1", "tcp/80", timeout=0.2))
        keeper.remove_flow(1, "udp", priority=7)
        net.until(lambda: not owners())


def test_shares_a_map_and_loses_no_update():
    with Network("single,1") as net:
        shared = net.map("things")
        shared["a/b?c=ü"] = {"list": [1, None]}
        assert shared == {"a/b?c=ü": {"list": [1, None]}} and "x" not in shared
        del shared["a/b?c=ü"]

        def count():
            for _ in range(10):
                shared.apply("count", lambda old: old + 1, 0)

        threads = [threading.Thread(target=count) for _ in range(4)]
        for step in (threading.Thread.start, threading.Thread.join):
            for thread in threads:
                step(thread)
        assert shared.copy() == {"count": 40}
        with pytest.raises(VantageError, match="read-only"):
            net.request("POST", "apps/intents/maps/intents/entries", {"key": "a", "value": "b"})


def test_fails_a_test_with_the_mistakes_of_the_app():
    app = App("faulty", deadline=60)
    app.on_packet_in("eth_type=0x88b6")(lambda packet: pytest.fail("no"))
    app.on_packet_in("eth_type=0x88b5")(lambda packet: packet.output("flod"))
    with Network("single,2", app) as net:
        with pytest.raises(VantageError, match="action 'flod'"):
            net.send("h1", frame())
            net.until(lambda: False)
        with pytest.raises(pytest.fail.Exception):
            net.send("h1", frame().replace(b"\xb5", b"\xb6"))
            net.until(lambda: False)
        net.until(lambda: "Failed: no" in str(net.request("GET", "apps/faulty")))
        with pytest.raises(VantageError, match="another app with the name faulty"):
            net.start(App("faulty"))
            net.until(lambda: False)
        with pytest.raises(VantageError, match="built-in or installed"):
            net.start(App("dhcp"))


def test_reads_counters_and_removes_groups_and_meters():
    with Network("single,3") as net:
        net.add_group(1, 7, "select", [2, 3], weights=[1, 0])
        net.add_meter(1, 3, pps=1000, burst=10)
        net.add_flows(1, "# a comment\ncookie=0x2a,dl_type=0x88b5,actions=meter:3,group:7")
        before = time.time()
        net.send("h1", frame())
        net.until(lambda: frame() in net.received("h2"))

        (flow,) = [each for each in net.flows(1) if each.owner == "test"]
        assert (flow.packets, flow.cookie) == (1, 42) and flow.read_at >= before - 0.001
        assert flow.text == "cookie=0x2a,table=20,priority=32768,eth_type=0x88b5 actions=meter:3,group:7"
        assert [(group.id, group.buckets) for group in net.groups(1)] == [(7, [["output:2"], ["output:3"]])]
        assert [(meter.id, meter.rate) for meter in net.meters(1)] == [(3, 1000)]
        assert [table.rules for table in net.tables(1) if table.id == 20] == [2]
        assert [port.number for port in net.edge_ports()] == [1, 2, 3]

        net.clear_flows()
        net.remove_group(1, 7)
        net.remove_meter(1, 3)
        net.until(lambda: not net.groups() and not net.meters())


def test_reports_what_the_switch_says():
    app, packets, removed, refused, stopped = App("listener", deadline=60), [], [], [], []
    app.on_packet_in("udp")(packets.append)
    app.on_packet_in("eth_type=0x88cc")(packets.append)
    app.on_flow_removed(removed.append)
    app.on_error(refused.append)
    app.on_stop(lambda: stopped.append(True))
    with Network("single,2", app) as net:
        app.add_flow(1, "udp", ["dec_ttl", 2], cookie=9)
        net.send("h1", Ether(src=H1, dst=H2) / IP(src="10.0.0.1", dst="10.0.0.2", ttl=1) / UDP())
        net.until(lambda: packets)
        assert [(p.reason, p.table, p.cookie, p.ip_ttl) for p in packets] == [("invalid-ttl", 20, 9, 1)]

        net.send("h1", Ether(src=H1, dst="01:80:c2:00:00:0e", type=0x88CC) / bytes(46))
        net.until(lambda: packets[-1].eth_type == 0x88CC)

        app.remove_flow(1, "udp")
        app.add_flow(1, "tcp", 2, cookie=5, hard_timeout=1, ephemeral=True)
        net.until(lambda: len(removed) == 2)
        summary = {(each.reason, each.flow.cookie, each.flow.packets, each.flow.owner) for each in removed}
        assert summary == {("delete", 9, 1, "listener"), ("hard-timeout", 5, 0, "listener")}

        app.add_flow(1, "arp", "group:4", ephemeral=True)
        net.until(lambda: refused)
        assert "group:4" in refused[0].request and "BAD_OUT_GROUP" in refused[0].error
    assert stopped


def test_shows_and_accepts_names():
    app, seen = App("names", deadline=60), set()
    app.on_switch(lambda switch: seen.add(switch.name))
    app.on_packet_in(lambda packet: packet.flood())
    with Network("linear,2", app) as net:
        assert net.reaches("h1", "h2", "ping", timeout=120)
        assert seen == {"s1", "s2"}
        assert [host.name for host in app.hosts()] == ["h1", "h2"]
        app.add_flow("s2", "icmp", "drop", table="forwarding")
        assert "because a rule of names on switch s2 (table 20" in app.trace("h1", "h2")
        with pytest.raises(VantageError, match="Known: s1, s2"):
            app.ports("core")


def test_runs_a_project_with_its_package_and_its_data(tmp_path):
    (tmp_path / "blocklist").mkdir()
    (tmp_path / "blocklist/reader.py").write_text("MATCH = open('match.txt').read()")
    (tmp_path / "match.txt").write_text("icmp")
    (tmp_path / "main.py").write_text(
        "from blocklist.reader import MATCH\nfrom vantage_sdn import App\napp = App('wall')\n"
        "app.on_switch(lambda switch: app.add_flow(switch, MATCH, 'drop'))\napp.run()"
    )
    with Network("single,2", tmp_path, built_in=["forwarding"]) as net:
        assert net.reaches("h1", "h2", "tcp/80", timeout=120)
        assert not net.reaches("h1", "h2", "ping")
