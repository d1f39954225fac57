"""An intent alone connects two hosts on opposite sides of a ring, while links and replicas fail. Needs root."""

from __future__ import annotations

from typing import Any

import pytest
from harness import ScenarioProgram, await_convergence, eventually, kill_replica, scenario, vantage
from vantage_sdn import Client

pytestmark = [pytest.mark.slow, pytest.mark.cluster(replicas=3)]


def await_intent(what: str, avoided: Any = None) -> Any:
    """Waits until the intent has a backup path, or until it avoids a link. Returns its first path."""
    paths: list[Any] = []

    def is_ready() -> bool:
        intent = Client().intents()["pair"]
        paths[:] = intent["paths"]
        if intent["state"] != "INSTALLED":
            return False
        if avoided is None:
            return "backup" in paths[0]
        return not any(link["from"] in (avoided["from"], avoided["to"]) for path in paths for link in path["links"])

    eventually(is_ready, what)
    return paths[0]


def cut_and_await_detour(net: ScenarioProgram, victim: str | None) -> None:
    """Cuts a link in the middle of the path, where no group can help. A replica may die at that moment."""
    _, middle, _ = await_intent("two paths")["links"]
    a, b = (f"s{int(middle[end]['dpid'], 16)}" for end in ("from", "to"))
    net.do("pingStart", pairs=[["h1", "h4"]], interval=0.05)
    assert net.ping("h1", "h4", 5) == 5

    if victim:
        kill_replica(victim)
    net.do("link", a=a, b=b, up=False)
    await_intent("another path", avoided=middle)

    assert net.ping("h1", "h4", 5) == 5
    print(f"no answer for {net.do('pingStop')['longestGapMs']:.0f} ms, with the crash of {victim}")
    net.do("link", a=a, b=b, up=True)


def test_should_restore_the_traffic_after_a_cut_even_if_the_leader_dies() -> None:
    with scenario("ring,6") as net:
        assert net.ping("h1", "h4") == 1
        hosts = {host["name"]: host for host in net.do("topology")["hosts"]}
        for name, peer in ("h1", hosts["h4"]), ("h4", hosts["h1"]):
            # A host that doubts an address sends a broadcast, which no intent carries.
            net.shell(name, f"ip neigh replace {peer['ip']} lladdr {peer['mac']} nud permanent dev {name}-eth0")
        await_convergence()
        Client().add_intent("pair", hosts["h1"]["mac"], hosts["h4"]["mac"], protect=True)
        vantage("apps/forwarding/state", "PUT", {"state": "stopped"})
        eventually(lambda: not vantage("flows?owner=forwarding")["flows"], "the rules of forwarding are gone")
        await_convergence()

        cut_and_await_detour(net, victim=None)
        cut_and_await_detour(net, victim=vantage("partitions/system")["leader"])
