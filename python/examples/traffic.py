from vantage_sdn import App

app = App("traffic")


@app.on_packet_in("ip", fail_closed=False)  # Without this app, the packets take the usual paths.
def place(packet):
    """Puts each new pair of hosts on the path that has the most capacity left."""
    pair = {"eth_src": packet.eth_src, "eth_dst": packet.eth_dst}
    for hop in reversed(app.path(packet.switch, packet.eth_dst, "free-capacity")):
        app.add_flow(hop.switch, pair, hop.out_port, idle_timeout=10, ephemeral=True)


@app.on_link
@app.on_host
def forget(change):
    app.clear_flows()


app.run()
