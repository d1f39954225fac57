from vantage_sdn import App

app = App("spanning-tree")
ports = {}  # (switch, MAC address) -> port

@app.on_packet_in
def learn(packet):
    ports[packet.switch, packet.eth_src] = packet.in_port
    port = ports.get((packet.switch, packet.eth_dst))
    if port:
        match = {"in_port": packet.in_port, "eth_src": packet.eth_src, "eth_dst": packet.eth_dst}
        app.add_flow(packet.switch, match, port, ephemeral=True)
    packet.output(port or "flood")

@app.on_link
def forget(link):
    ports.clear()
    app.clear_flows()

app.run()
