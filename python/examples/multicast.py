"""Sends each multicast stream only to the hosts that have joined its group by IGMP.

docs/apps/forwarding.md shows how to try it.
"""
from collections import defaultdict
from ipaddress import ip_address

from vantage_sdn import App

# A general query of IGMPv3, which hosts must answer within 0.1 s. The parts are Ethernet, IP and IGMP.
QUERY = "01005e0000010200000000010800 46c00024000000000102441300000000e000000194040000 1101eefe0000000000000000"

app = App("multicast")
members = defaultdict(set)  # the switches and ports of each group

def changes(igmp):
    """Yields each group in a report, and whether the host wants it (RFC 2236 and RFC 3376)."""
    if igmp[0] in (0x16, 0x17):
        yield igmp[4:8], igmp[0] == 0x16
    records = igmp[8:] if igmp[0] == 0x22 else b""
    for _ in range(int.from_bytes(igmp[6:8], "big") if records else 0):
        kind, sources = records[0], int.from_bytes(records[2:4], "big")
        yield records[4:8], kind in (2, 4) or (kind != 6 and sources > 0)
        records = records[8 + 4 * (sources + records[1]) :]

def way_up(switch):
    """Returns the path to the root of the tree, which is the first switch that this one can reach."""
    return next(filter(None, (app.path(switch, root) for root in app.switches())), [])

def route(group):
    """Builds a tree in which each switch sends towards the root, and down to all members."""
    ports = defaultdict(set)
    for switch, port in members[group]:
        ports[switch].add(port)
        for hop in way_up(switch)[1:]:
            ports[hop.switch].add(hop.in_port)
    for switch in app.switches():
        up = {hop.out_port for hop in way_up(switch)[:-1][:1]}
        app.add_flow(switch, f"udp,ip_dst={group}", sorted(ports[switch.id] | up) or "drop")

@app.on_packet_in("ip,ip_proto=2")
def report(packet):
    packet.drop()  # A host with IGMPv2 stays silent if it hears the report of another one (RFC 4541).
    ip = packet.data[14 if packet.vlan_vid is None else 18 :]
    for address, joins in changes(ip[4 * (ip[0] & 15) :]):
        if (group := ip_address(address)) >= ip_address("224.0.1.0"):
            (members[group].add if joins else members[group].discard)((packet.switch, packet.in_port))
            route(group)

@app.on_switch
def prepare(switch):
    if switch.connected:
        app.add_flow(switch, "udp,ip_dst=224.0.0.0/24", "allow", priority=20)  # These are for all hosts.
        app.add_flow(switch, "udp,ip_dst=224.0.0.0/4", "drop", priority=10)
        hosts = [port.number for port in app.edge_ports() if port.switch == switch.id]
        app.packet_out(switch, hosts, bytes.fromhex(QUERY))

@app.on_link
def repair(link):
    for group in members:
        for switch in app.switches():  # The old and the new tree together could have a loop.
            app.remove_flow(switch, f"udp,ip_dst={group}")
        route(group)

app.run()
