"""What an app can rely on. Each function runs in the test kit, and in a real cluster with Open vSwitch.

Its network is `ring,3` with the apps `forwarding` and `intents`, and all hosts are known.
"""

import asyncio
import concurrent.futures
import threading

import pytest
from vantage_sdn import App, Client, NotFound, VantageError

DENIED = "ip,ip_src=10.0.0.1,ip_dst=10.0.0.3"


def with_rules(name, *rules, **options):
    """Returns an app that adds rules to s1. Each is a match, actions, and further arguments."""
    app = App(name, **options)

    @app.on_switch
    def add(switch):
        for match, actions, arguments in rules if switch.id == 1 else ():
            app.add_flow(switch, match, actions, **arguments)

    return app


def open_ports(net, *ports):
    return [port for port in ports if net.reaches("h1", "h3", f"udp/{port}", timeout=10)]


def is_blocked(net, port):
    return not net.reaches("h1", "h3", f"udp/{port}", timeout=0.3)


def rules_of(net, app):
    return net.request("GET", "flows", owner=app)["flows"]


def a_drop_wins_but_keeps_its_exceptions(net):
    port = net.path(1, 3)[0].out_port
    for ephemeral in False, True:
        exceptions = [(f"udp,udp_dst={each}", port, {"priority": 20}) for each in (80, 81)]
        apps = [
            with_rules("steer", (DENIED, port, {"priority": 500, "ephemeral": ephemeral})),
            with_rules("first", (DENIED, "drop", {"priority": 10}), *exceptions),
            with_rules("second", ("udp,udp_dst=81", "drop", {"priority": 5})),
            with_rules("miss", ("", "drop", {"priority": 1})),
        ]
        stops = [net.start(app) for app in (apps if ephemeral else reversed(apps))]
        assert open_ports(net, 80) and is_blocked(net, 81) and is_blocked(net, 82)
        for stop in stops:
            stop()


def no_app_replaces_or_removes_the_rule_of_another(net):
    stop_first = net.start(with_rules("first", (DENIED, "drop", {}), ("arp,arp_op=9", 1, {})))
    second = with_rules("second", (DENIED, "drop", {}))
    net.start(second)
    other = Client("other")
    other.add_flow(1, "arp,arp_op=9", 2)
    other.remove_flow(1, "arp,arp_op=9")
    other.remove_flow(1, DENIED)
    assert len(rules_of(net, "first")) == 2
    second.add_meter(1, 7, 1000)
    with pytest.raises(VantageError, match="belongs to second"):
        other.add_meter(1, 7, 5000)

    stop_first()
    net.until(lambda: not rules_of(net, "first"))
    assert is_blocked(net, 80)
    second.remove_flow(1, DENIED)
    net.until(lambda: not is_blocked(net, 80))


def firewalls_share_an_exception_and_keep_their_own_order(net):
    exception = "udp,udp_dst=80", "allow", {"priority": 200}
    stop_first = net.start(with_rules("first", exception, (DENIED, "drop", {"priority": 100})))
    second = with_rules("second", exception, (DENIED, "drop", {"priority": 100}))
    net.start(second)
    stop_first()
    second.add_flow(1, DENIED, "allow", priority=101)
    net.until(lambda: not is_blocked(net, 81))
    second.remove_flow(1, DENIED, priority=101)
    net.until(lambda: len(rules_of(net, "second")) == 2)
    assert open_ports(net, 80) and is_blocked(net, 81)


def a_requested_packet_does_not_evade_a_drop(net):
    port = net.path(1, 3)[0].out_port
    relay = App("relay")
    relay.on_packet_in("udp")(lambda packet: packet.output(port))
    net.start(relay)
    net.start(with_rules("guard", ("udp,udp_dst=81", "drop", {"priority": 5})))
    assert open_ports(net, 80) and is_blocked(net, 81)


def a_standby_inherits_all_rules(net):
    first, standby, working = App("guard"), App("guard", standby=True), threading.Event()
    standby.every(0.1)(working.set)
    stop = net.start(first)
    first.add_flow(1, DENIED, "drop")
    net.start(standby)
    net.until(lambda: first._connection.has_standby)
    stop()
    net.until(working.is_set)
    assert is_blocked(net, 80)


def a_new_run_keeps_the_common_rules_and_removes_the_others(net):
    net.start(with_rules("guard", (DENIED, "drop", {}), ("tcp", "drop", {"priority": 7}), keep_flows=True))()
    kept, _ = rules_of(net, "guard")
    net.start(with_rules("guard", (DENIED, "drop", {})))
    net.until(
        lambda: [(it["text"], it["revision"]) for it in rules_of(net, "guard")] == [(kept["text"], kept["revision"])]
    )


def rules_follow_the_settings(net):
    app = App("guard", settings={"port": 80})
    app.on_switch(lambda switch: app.add_flow(switch, f"udp,udp_dst={app.settings['port']}", "drop"))
    net.start(app)
    with pytest.raises(VantageError, match="same type"):
        net.request("POST", "apps/guard/settings", {"port": "web"})
    net.request("POST", "apps/guard/settings", {"port": 81})
    net.until(lambda: [rule["match"]["udp_dst"] for rule in rules_of(net, "guard")] == [81, 81, 81])
    net.request("PUT", "apps/guard/settings", {})


def new_settings_keep_the_rules_from_run_time(net):
    app = App("guard", settings={"port": 80})
    app.route("PUT", "blocked")(lambda request: app.add_flow(1, "udp,udp_dst=7", "drop"))

    @app.on_switch
    async def block(switch):
        if switch.id == 1:
            await app.aio.add_flow(1, f"udp,udp_dst={app.settings['port']}", "drop")
            app.add_flow(1, f"udp,udp_dst={app.settings['port'] + 10}", "drop", ephemeral=True)

    def await_ports(*ports):
        net.until(lambda: sorted(rule["match"]["udp_dst"] for rule in rules_of(net, "guard")) == list(ports))

    net.start(app)
    net.request("PUT", "apps/guard/api/blocked")
    app.add_flow(1, "udp,udp_dst=8", "drop", ephemeral=True)
    await_ports(7, 8, 80, 90)
    net.request("POST", "apps/guard/settings", {"port": 81})
    await_ports(7, 8, 81, 91)
    net.request("PUT", "apps/guard/settings", {})


def a_standby_learns_that_it_takes_over_before_any_event(net):
    first, standby, calls = App("guard"), App("guard", standby=True), []
    standby.on_switch(lambda switch: calls.append("switch"))

    @standby.on_start
    async def load():
        calls.append(await standby.aio.map("state").get("value"))

    stop = net.start(first)
    net.start(standby)
    first.map("state")["value"] = "new"
    stop()
    net.until(lambda: calls == ["new", "switch", "switch", "switch"])


def a_slow_route_does_not_hold_up_packets(net):
    app, entered, may_return = App("guard"), threading.Event(), threading.Event()
    app.route("GET", "slow")(lambda request: (entered.set(), may_return.wait(60)))
    app.on_packet_in("udp,udp_dst=81")(lambda packet: (packet.drop(), may_return.set()))
    net.start(app)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        answer = pool.submit(net.request, "GET", "apps/guard/api/slow")
        net.until(entered.is_set)
        assert is_blocked(net, 81)
        assert answer.result() == [None, True]


def a_handler_that_fails_closed_drops_what_it_does_not_answer(net):
    app, hung = App("guard", deadline=0.5), threading.Event()

    @app.on_packet_in("udp,udp_dst=83", fail_closed=False)
    def advise(packet):
        raise KeyError("a harmless mistake")

    @app.on_packet_in("udp,udp_dst=80")
    @app.on_packet_in("udp,udp_dst=81", fail_closed=True)
    @app.on_packet_in("udp,udp_dst=82")
    async def guard(packet):
        if packet.udp_dst == 81:
            hung.set()
            await asyncio.Event().wait()
        elif packet.udp_dst == 82:
            raise KeyError("a mistake")

    stop = net.start(app)
    app._on_failure = lambda error: None  # The kit would let the test fail.
    assert open_ports(net, 80, 83) == [80, 83] and is_blocked(net, 82)
    assert not net.reaches("h1", "h3", "udp/81", timeout=1.5) and hung.is_set()
    stop()
    net.until(lambda: not is_blocked(net, 81))


def a_watcher_gets_one_copy_and_delays_nothing(net):
    app, seen, may_return = App("watcher"), [], threading.Event()
    app.watch_packets("udp,udp_dst=80")(lambda copy: seen.append((copy.switch, copy.udp_dst)))

    @app.watch_packets("udp,udp_dst=81")
    async def wait(copy):
        await asyncio.to_thread(may_return.wait, 60)
        seen.append((copy.switch, hasattr(copy, "drop")))

    net.start(app)
    assert open_ports(net, 80, 81) == [80, 81]
    may_return.set()
    net.until(lambda: len(seen) == 2)
    assert seen == [(1, 80), (1, False)]


def a_tracked_packet_keeps_its_state_in_a_handler(net):
    firewall, other, seen = App("firewall"), App("other"), []
    other.on_packet_in("udp")(seen.append)
    net.start(firewall)
    firewall.add_flow(1, "udp,ct_state=-trk", ["set_field:7->tun_id", "set_field:1->reg0", "ct(table=5)"])
    firewall.add_flow(1, "udp,udp_dst=81,ct_state=+trk+new,tun_id=7,reg0=1", "drop")
    assert open_ports(net, 80) and is_blocked(net, 81)
    net.start(other)
    assert open_ports(net, 80) and is_blocked(net, 81) and seen


def an_app_serves_its_map_by_rest(net):
    app = App("notes")
    notes = app.map("notes")
    app.route("PUT", "notes/{key}")(lambda request: notes.update({request.parameters["key"]: int(request.json())}))
    app.route("GET", "notes/{key}")(lambda request: notes[request.parameters["key"]])
    net.start(app)
    net.request("PUT", "apps/notes/api/notes/a%2F8", 7)
    assert net.request("GET", "apps/notes/api/notes/a%2F8") == Client("notes").map("notes")["a/8"] == 7
    with pytest.raises(NotFound):
        net.request("GET", "apps/notes/api/notes/b")
    with pytest.raises(VantageError, match="invalid literal"):
        net.request("PUT", "apps/notes/api/notes/a", "seven")


def an_intent_is_installed(net):
    assert net.add_intent("pair", "10.0.0.1", "10.0.0.3", protect=True)["state"] == "INSTALLED"
    net.remove_intent("pair")
    assert net.intents() == {}


def a_small_load_is_not_zero(net):
    net.until(lambda: open_ports(net, 80) and any(it.load_mbps for it in net.links() if (it.src, it.dst) == (1, 3)))


def an_app_runs_inside_an_event_loop(net):
    app, called = App("notebook", net.url), threading.Event()
    app.on_switch(lambda switch: called.set())

    async def cell():
        app.run()

    asyncio.run(cell())
    assert called.is_set()
    app.stop()


ALL = [
    a_drop_wins_but_keeps_its_exceptions,
    no_app_replaces_or_removes_the_rule_of_another,
    firewalls_share_an_exception_and_keep_their_own_order,
    a_requested_packet_does_not_evade_a_drop,
    a_standby_inherits_all_rules,
    a_new_run_keeps_the_common_rules_and_removes_the_others,
    rules_follow_the_settings,
    new_settings_keep_the_rules_from_run_time,
    a_standby_learns_that_it_takes_over_before_any_event,
    a_slow_route_does_not_hold_up_packets,
    a_handler_that_fails_closed_drops_what_it_does_not_answer,
    a_watcher_gets_one_copy_and_delays_nothing,
    a_tracked_packet_keeps_its_state_in_a_handler,
    an_app_serves_its_map_by_rest,
    an_intent_is_installed,
    a_small_load_is_not_zero,
    an_app_runs_inside_an_event_loop,
]
