from collections import Counter

from scapy.layers.inet import IP, TCP, Ether

from vantage_sdn import App

app = App("syn-flood")
LIMIT = 50  # new connections per second from one address
COPY = 1  # the cookie of the rule that copies SYNs
syns = Counter()

@app.on_switch
def copy_syns(switch):
    if switch.connected:
        app.add_flow(switch, "tcp,tcp_flags=+syn-ack", ["controller", "allow"], cookie=COPY)

@app.on_packet_in
def count(packet):
    if packet.cookie != COPY:
        return
    syns[packet.switch, packet.ip_src] += 1
    if syns[packet.switch, packet.ip_src] == LIMIT:
        print(f"blocking {packet.ip_src} at s{packet.switch}", flush=True)
        match = f"tcp,ip_src={packet.ip_src},tcp_flags=+syn-ack"
        app.add_flow(packet.switch, match, "drop", priority=200, idle_timeout=5)
        syn = Ether(packet.data)
        reset = TCP(sport=syn.dport, dport=syn.sport, flags="RA", ack=(syn.seq + 1) % 2**32)
        packet.reply(Ether(src=syn.dst, dst=syn.src) / IP(src=packet.ip_dst, dst=packet.ip_src) / reset)

@app.on_flow_removed
def report(removed):
    if removed.flow.owner == app.name and removed.reason == "idle-timeout":
        print(f"{removed.flow.match['ip_src']} has stopped, {removed.flow.packets} SYNs were dropped", flush=True)

app.every(1)(syns.clear)
app.run()
