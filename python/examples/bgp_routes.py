#!/usr/bin/env python3
"""Feeds the router with the routes that ExaBGP receives. ExaBGP starts this script, and writes each update to it."""

import json
import sys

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
    try:
        if added or withdrawn:
            vantage.change_routes(added, withdrawn)
            learned = learned - withdrawn | set(added)
    except VantageError as error:
        print(error, file=sys.stderr)
