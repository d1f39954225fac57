from vantage_sdn import App

app = App("firewall")

@app.on_switch
def block(switch):
    if switch.connected:
        app.add_flow(switch, "ip,ip_src=10.0.0.1,ip_dst=10.0.0.3", "drop")

app.run()
