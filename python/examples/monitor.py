from vantage_sdn import App

app = App("monitor")

@app.every(10)
def report():
    for flow in app.flows():
        if flow.packets and flow.owner != "core":
            print(f"s{flow.switch} {flow.match} {flow.actions}: {flow.packets} packets, {flow.bytes} bytes")
    for port in app.counters():
        print(f"s{port.switch} port {port.port}: received {port.rx_bytes}, sent {port.tx_bytes} bytes", flush=True)

app.run()
