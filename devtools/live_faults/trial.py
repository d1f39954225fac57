"""Injects one fault after the other into a site, and judges the four guarantees of docs/concepts/guarantees.md."""

from __future__ import annotations

import functools
import random
import signal
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

from ring import GATEWAYS, SIZE, Ring, Stream
from servers import ADDRESSES, PARTITIONS, Vantage, require, within

PROMISED_SECONDS = 5
FAULT_SECONDS = 10
ALLOWED_PORT, DENIED_PORT, CHANGED_PORT = 7000, 666, 667


@dataclass(frozen=True)
class Fault:
    text: str
    inject: Callable[[], None]
    allows_changes: bool = True
    loses_packets: bool = False
    alarm: str = ""
    """The name of the replica that an alarm must mention."""


@dataclass
class Episode:
    """One line of the timeline. It covers a fault and the recovery from it."""

    second: float
    strategy: str
    fault: str
    sent: int = 0
    lost: int = 0
    passed_although_denied: int = 0
    change_seconds: float | None = None
    violations: list[str] = field(default_factory=list)


class Trial:
    def __init__(self, vantage: Vantage, seed: int) -> None:
        self.vantage, self.random = vantage, random.Random(seed)
        vantage.restore()
        self.ring = Ring()
        hosts = self.ring.hosts
        require("the links", lambda: len(vantage.items("links")) == 2 * SIZE)
        self.allowed = [Stream(hosts[i], hosts[i - hops], ALLOWED_PORT + hops) for i in range(SIZE) for hops in (1, 2)]
        self.denied = [Stream(hosts[i], hosts[i - 2], DENIED_PORT) for i in range(2)]
        self.changed = Stream(hosts[0], hosts[2], CHANGED_PORT)
        vantage.put("apps/router/settings", {"subnets": [f"{gateway}/24" for gateway in GATEWAYS]})
        for app in ("router", "acl"):
            vantage.put(f"apps/{app}/state", {"state": "running"})
        require("traffic before the denial", lambda: all(each.is_flowing() for each in self.denied))
        vantage.put(
            "intents/a", {"type": "host-to-host", "a": hosts[0].address, "b": hosts[2].address, "protect": True}
        )
        self._recover()
        require("the denial", lambda: all(each.is_blocked() for each in self.denied))
        self.began = time.monotonic()

    def episodes(self) -> Iterator[Episode]:
        """Goes through all kinds of faults again and again, in random order and with random victims."""
        kinds = len(self._faults(*ADDRESSES))
        while True:
            for kind in self.random.sample(range(kinds), kinds):
                replicas = self.random.sample(list(ADDRESSES), 3)
                yield self._episode(self._faults(*replicas)[kind], *replicas)

    def _faults(self, one: str, two: str, three: str) -> list[Fault]:
        servers, send = self.vantage.servers, self.vantage.send_signal
        link = self.random.randrange(SIZE)
        return [
            *(
                Fault(text.format(one, two), functools.partial(cut, servers, one, two, three), alarm=one)
                for text, cut in PARTITIONS.items()
            ),
            Fault(f"{one} is killed", lambda: send(signal.SIGKILL, one), alarm=one),
            Fault(f"{one} is frozen", lambda: send(signal.SIGSTOP, one), alarm=one),
            Fault(f"{one} is cut off from the switches", lambda: servers.drop(one, "tcp dport 6653")),
            Fault("all replicas are killed", lambda: send(signal.SIGKILL, one, two, three), allows_changes=False),
            Fault(f"the link after s{link + 1} is down", lambda: self.ring.set_link(link, "down"), loses_packets=True),
            Fault("all switches restart", self.ring.restart_switches, allows_changes=False, loses_packets=True),
        ]

    def _episode(self, fault: Fault, one: str, two: str, three: str) -> Episode:
        start = time.monotonic()
        episode = Episode(start - self.began, self.random.choice(["off", "vantage"]), fault.text)
        self.vantage.put("seer/strategy", {"strategy": episode.strategy})
        # The fault should hurt. So its victim is the master, and often does not compute the access list itself.
        for partition in self.vantage.items("partitions"):
            leader = self.random.choice([one, two]) if partition["id"] == "system" else one
            self.vantage.call(three, "POST", f"/api/v1/partitions/{partition['id']}/leader", {"replica": leader})
        fault.inject()
        end = time.monotonic() + FAULT_SECONDS
        if fault.allows_changes:
            episode.change_seconds = self._time_a_denial(three)
        time.sleep(max(0, end - time.monotonic()))
        is_reported = not fault.alarm or fault.alarm in str(self.vantage.items("alarms", two))
        self._recover()

        copies = [count for stream in self.allowed for count in stream.copies_since(start)]
        episode.sent, episode.lost = len(copies), copies.count(0)
        episode.passed_although_denied = sum(sum(stream.copies_since(start)) for stream in self.denied)
        kept = {
            "not fail closed": not episode.passed_although_denied,
            "not fail static": fault.loses_packets or not episode.lost,
            "the change is late": (episode.change_seconds or 0) <= PROMISED_SECONDS,
            "no alarm": is_reported,
        }
        episode.violations = [text for text, is_kept in kept.items() if not is_kept]
        return episode

    def _time_a_denial(self, at: str) -> float:
        """Returns the seconds from the request for a new denial until the last such packet has passed."""
        start = time.monotonic()
        self.vantage.call(at, "PUT", "/api/v1/apps/acl/settings", _access_list(DENIED_PORT, CHANGED_PORT))
        within(FAULT_SECONDS, self.changed.is_blocked)
        return max(0, self.changed.last_arrival - start)

    def _recover(self) -> None:
        vantage = self.vantage
        for link in range(SIZE):
            self.ring.set_link(link, "up")
        vantage.restore()
        vantage.put("apps/acl/settings", _access_list(DENIED_PORT))
        require("the end of all alarms", lambda: not any(vantage.items("alarms", at) for at in ADDRESSES))
        require("all connections", lambda: all(len(each["replicas"]) == 3 for each in vantage.items("switches")))
        require("the allowed traffic", lambda: all(each.is_flowing() for each in [*self.allowed, self.changed]))


def _access_list(*denied_ports: int) -> object:
    """The other lines make a switch need a while for the whole list."""
    return {"rules": [f"deny proto=udp dport={port}" for port in [*range(10_000, 10_050), *denied_ports]]}
