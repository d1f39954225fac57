"""Prints an alarm when a port is busy, loses frames, or keeps going up and down."""

import time

from vantage_sdn import App

MAX_BITS_PER_SECOND = 9e6
MAX_LOST_PER_SECOND = 1
MAX_CHANGES_PER_MINUTE = 3

app = App("port-alarms")
readings = {}
changes = {}


def lost(port):
    return port.rx_errors + port.rx_dropped + port.tx_errors + port.tx_dropped


@app.every(10)
def check_counters():
    for now in app.counters():
        before = readings.get((now.switch, now.port))
        readings[now.switch, now.port] = now
        if before:
            seconds = now.read_at - before.read_at
            rate = 8 * max(now.rx_bytes - before.rx_bytes, now.tx_bytes - before.tx_bytes) / seconds
            if rate > MAX_BITS_PER_SECOND:
                print(f"s{now.switch} port {now.port} carries {rate / 1e6:.0f} Mbit/s", flush=True)
            if lost(now) - lost(before) > MAX_LOST_PER_SECOND * seconds:
                print(f"s{now.switch} port {now.port} has lost {lost(now) - lost(before)} frames", flush=True)


@app.on_port
def count_change(port):
    now = time.monotonic()
    recent = [then for then in changes.get((port.switch, port.number), []) if now - then < 60] + [now]
    changes[port.switch, port.number] = recent
    if len(recent) > MAX_CHANGES_PER_MINUTE:
        print(f"s{port.switch} port {port.number} has changed {len(recent)} times within a minute", flush=True)


app.run()
