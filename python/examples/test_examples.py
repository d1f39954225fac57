from pathlib import Path

from vantage_sdn.testing import Network

HERE = Path(__file__).parent


def test_learning_switch_connects_all_hosts():
    with Network("tree,2,2", HERE / "learning_switch.py") as net:
        net.until(net.ping_all)
        net.until(lambda: any(flow.owner == "my-switch" for flow in net.flows(1)))


def test_spanning_tree_survives_the_loss_of_a_link():
    with Network("ring,4", HERE / "spanning_tree.py") as net:
        net.until(net.ping_all)
        net.link("s1", "s2", up=False)
        net.until(lambda: net.ping("h1", "h2"))


def test_shortest_path_takes_the_other_way_round():
    with Network("ring,4", HERE / "shortest_path.py") as net:
        net.until(net.ping_all)
        net.link("s1", "s2", up=False)
        net.until(lambda: net.ping("h1", "h2"))
        assert [hop.switch for hop in net.path("10.0.0.1", "10.0.0.2")] == [1, 4, 3, 2]


def test_firewall_blocks_one_pair():
    with Network("linear,3", HERE / "firewall.py", built_in=["forwarding"]) as net:
        assert net.reaches("h1", "h2", "tcp/80", timeout=10)
        assert net.reaches("h3", "h1", "tcp/80", timeout=10)
        assert not net.reaches("h1", "h3", "tcp/80")


def test_traffic_avoids_a_link_with_little_capacity():
    with Network("ring,3", HERE / "traffic.py", built_in=["forwarding"]) as net:
        port = net.path(1, 2)[0].out_port
        net.request("PUT", f"configuration/link.{1:016x}.{port}.capacity-mbps", {"value": "1"})
        net.until(lambda: net.ping("h1", "h2") and any(flow.owner == "traffic" for flow in net.flows(3)))


def test_port_alarms_names_a_port_that_flaps(capfd):
    with Network("linear,2", HERE / "port_alarms.py") as net:
        for up in (False, True, False, True):
            net.link("s1", "s2", up=up)
        net.until(lambda: "has changed 4 times" in capfd.readouterr().out)
