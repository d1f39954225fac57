from vantage_sdn import App

app = App("shortest-path")

@app.on_packet_in
def route(packet):
    hops = app.path(packet.switch, packet.eth_dst)
    for hop in reversed(hops):
        app.add_flow(hop.switch, {"eth_dst": packet.eth_dst}, hop.out_port, ephemeral=True)
    packet.output(hops[0].out_port if hops else "flood")

@app.on_link
@app.on_host
def forget(change):
    app.clear_flows()

app.run()
