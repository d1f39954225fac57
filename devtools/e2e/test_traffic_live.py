"""The app traffic-engineering and the example for multicast, on Open vSwitch. Needs root."""

from __future__ import annotations

import collections
import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness import HOME, REPLICAS, await_convergence, command, eventually, kill_replica, listening, vantage

# isort: split
import cluster
from live_network import network, ofctl
from streams import Streams, socket_in
from topologies import topology

pytestmark = [pytest.mark.slow, pytest.mark.kernel]


@contextlib.contextmanager
def datagrams(sender: Any, receiver: Any, port: int) -> Iterator[collections.Counter[bytes]]:
    """Sends 50 numbered datagrams a second, which is a large flow here. Counts how often each one arrives."""
    arrivals: collections.Counter[bytes] = collections.Counter()
    is_over = threading.Event()
    with socket_in(sender, socket.SOCK_DGRAM) as source, socket_in(receiver, socket.SOCK_DGRAM) as sink:
        sink.bind((receiver.IP(), port))
        sink.setblocking(False)

        def run() -> None:
            for number in itertools.takewhile(lambda _: not is_over.wait(0.02), itertools.count()):
                source.sendto(b"%-1000d" % number, (receiver.IP(), port))
                with contextlib.suppress(BlockingIOError):
                    while True:
                        arrivals[sink.recv(20)] += 1

        thread = threading.Thread(target=run)
        thread.start()
        try:
            yield arrivals
        finally:
            is_over.set()
            thread.join()


def paths() -> dict[int, list[int]]:
    """Returns the switches of each large flow, by the port of its receiver."""
    flows = vantage("traffic", at=next(filter(listening, REPLICAS)))["traffic"]
    return {int(flow["to"].rpartition(":")[2]): [int(dpid, 16) for dpid in flow["path"]] for flow in flows}


@pytest.mark.cluster(replicas=3, apps=["forwarding", "intents", "acl", "traffic-engineering"])
def test_should_spread_streams_and_keep_all_guarantees_through_faults() -> None:
    topo = topology("ring,5")
    for a, b, options in topo.links(withInfo=True):
        options.update({"bw": 2} if topo.isSwitch(a) and topo.isSwitch(b) else {})
    vantage("apps/acl/settings", "PUT", {"rules": ["deny proto=udp dport=666"]})
    with network(topo, 3) as net, contextlib.ExitStack() as stack:
        h1, h2 = net.get("h1", "h2")
        cluster.store_bandwidths(REPLICAS[0], net.switches)
        assert net.pingAll(timeout="5") == 0
        await_convergence()
        streams = stack.enter_context(contextlib.closing(Streams([(h1, h2), (h1, h2)], 5001)))
        allowed, denied = (stack.enter_context(datagrams(h1, h2, port)) for port in (777, 666))

        def expect(what: str, are_right: Callable[[list[int], list[int]], bool]) -> None:
            eventually(lambda: are_right(paths().get(5001, []), paths().get(5002, [])), what, 30)
            assert min(streams.mbps(3)) > 0, f"a stream stalls after {what}"

        def are_spread(one: list[int], other: list[int]) -> bool:
            return sorted([one, other]) == [[1, 2], [1, 5, 4, 3, 2]]

        expect("the start", are_spread)
        assert "s1 s5 s4 s3 s2" in command("traffic", "list")
        assert len({ofctl("dump-flows", "s4", f"tcp,tp_dst={port}").count("n_packets") for port in (5001, 5002)}) == 2

        net.configLinkStatus("s3", "s4", "down")
        expect("a failed link", lambda one, other: one == other == [1, 2])
        leader = next(each["leader"] for each in vantage("partitions")["partitions"] if each["id"] == "system")
        kill_replica(leader)
        net.configLinkStatus("s3", "s4", "up")
        expect("the death of the leader", are_spread)

        command("intent", "add", "direct", "--hosts", "h1,h2", "--avoid-switch", "s4")
        expect("an intent", lambda one, other: one == other == [])
        command("intent", "remove", "direct")
        expect("the removal of the intent", are_spread)
        command("app", "stop", "traffic-engineering")
        eventually(lambda: not any("tp_dst=500" in ofctl("dump-flows", each.name) for each in net.switches), "no rule")

        assert not denied and set(allowed.values()) == {1}


@pytest.mark.cluster(replicas=3, apps=["forwarding"])
def test_should_send_a_multicast_stream_only_to_members() -> None:
    group = "239.1.2.3"
    with network(topology("ring,4"), 3) as net, contextlib.ExitStack() as stack:
        stack.callback(command, "app", "remove", "multicast")
        command("app", "install", HOME / "python/examples/multicast.py")
        source = stack.enter_context(socket_in(net["h2"], socket.SOCK_DGRAM))
        source.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(net["h2"].IP()))

        def join(host: str) -> socket.socket:
            member = stack.enter_context(socket_in(net[host], socket.SOCK_DGRAM))
            request = socket.inet_aton(group) + socket.inet_aton(net[host].IP())
            member.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, request)
            return member

        def await_receivers(*members: str) -> None:
            """Counts bytes on the wire, because a host that is no member would discard the stream unseen."""

            def received() -> dict[str, int]:
                return {it.name: int(it.cmd(f"cat /sys/class/net/{it.intf()}/statistics/rx_bytes")) for it in net.hosts}

            def get_one_copy() -> bool:
                before = received()
                for _ in range(10):
                    source.sendto(bytes(1400), (group, 5000))
                time.sleep(0.2)
                copies = {host: round((now - before[host]) / 14_420) for host, now in received().items()}
                return copies == {host: int(host in members) for host in copies}

            eventually(get_one_copy, f"the stream at {members} alone", 30)

        await_receivers()
        first = join("h3")
        await_receivers("h3")
        for host in "h1", "h4":
            net[host].cmd("sysctl net.ipv4.conf.all.force_igmp_version=2 net.ipv4.igmp_qrv=1")
        join("h4")
        await_receivers("h3", "h4")
        net.configLinkStatus("s1", "s2", "down")
        await_receivers("h3", "h4")
        first.close()
        await_receivers("h4")

        join("h1")
        command("app", "stop", "multicast")
        for host in "h1", "h4":  # Hosts repeat their first report, which would hide that the app does not ask them.
            eventually(lambda host=host: " 1:" not in net[host].cmd("cat /proc/net/igmp"), "the end of the reports", 30)
        command("app", "start", "multicast")
        await_receivers("h1", "h4")
        net.configLinkStatus("s1", "s4", "down")  # This cuts off s1, which was the root of the tree.
        await_receivers("h4")
