#!/usr/bin/env python3
"""Feeds the router with the routes of one BGP peer. ExaBGP starts this script, and writes each update to it."""

import json
import sys
import time

from vantage_sdn import Client, VantageError

vantage = Client("bgp")
learned = set()

for line in sys.stdin:
    peer = json.loads(line).get("neighbor", {})
    update = peer.get("message", {}).get("update", {})
    withdrawn = {route["nlri"] for routes in update.get("withdraw", {}).values() for route in routes}
    added = {
        route["nlri"]: via
        for family in update.get("announce", {}).values()
        for via, routes in family.items()
        for route in routes
    }
    if peer.get("state") == "down":
        withdrawn = set(learned)
    while added or withdrawn:
        try:
            vantage.change_routes(added, withdrawn)
            learned = learned - withdrawn | set(added)
            break
        except VantageError as error:
            print(error, file=sys.stderr)
            if error.status == 400:  # A next hop is unusable, so its route must go.
                added, withdrawn = {}, (withdrawn | set(added)) & learned
            else:
                time.sleep(1)
