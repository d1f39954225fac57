"""Checks that Mininet gets the networks that Vantage reads. TopologiesTest covers the reading itself."""

import pytest
from mininet.topo import LinearTopo
from mininet.topolib import TorusTopo, TreeTopo
from topologies import TOPOLOGIES, TopologyError, VantageTopo, topology


@pytest.mark.parametrize(
    ("spec", "theirs"), [("torus,3,4,2", TorusTopo(3, 4, 2)), ("tree,2,3", TreeTopo(2, 3)), ("linear,3", LinearTopo(3))]
)
def test_should_name_and_wire_a_network_as_mininet_does(spec, theirs):
    assert VantageTopo(spec).ports == theirs.ports


def test_should_pass_on_the_arguments_of_mn():
    topo = TOPOLOGIES["internet2"](hosts=2)

    assert (len(topo.switches()), len(topo.hosts())) == (34, 68)
    assert topo.nodeInfo("s4")["site"] == "Chicago"
    assert topo.nodeInfo("s10")["dpid"] == "000000000000000a"


def test_should_shape_links_and_report_repairs(tmp_path, capsys):
    file = tmp_path / "three.gml"
    file.write_text("""graph [ node [ id 1 ] node [ id 2 ] node [ id 3 ] node [ id 4 label "Alone" ]
        edge [ source 1 target 2 delay 7 bandwidth 10 ] edge [ source 2 target 3 length 400 bandwidth "10Gbps" ] ]""")

    topo = topology(f"zoo,{file}")

    links = [topo.linkInfo("s1", "s2"), topo.linkInfo("s2", "s3")]
    assert [(link["delay"], link.get("bw")) for link in links] == [("7.000ms", 10), ("2.000ms", None)]
    assert "left out 1 of 4 nodes (Alone)" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("spec", "reason"), [("ring,2", "^topology 'ring,2': n must be"), ("linear,1,2,3,4", "linear")]
)
def test_should_refuse_in_one_line(spec, reason):
    with pytest.raises(TopologyError, match=reason) as caught:
        topology(spec)
    assert "\n" not in str(caught.value)
