"""Draws a random site with subnets, routes, NAT and an access list, and describes it to Vantage and to Linux."""

from __future__ import annotations

import ipaddress
import random
from dataclasses import dataclass

HOSTS = range(1, 6)
"""The numbers of the hosts. Each has an IPv4 and an IPv6 subnet of its own, and is the router of a remote address."""

PORTS = (22, 53, 80, 1023, 1024, 8080)
FAMILIES = (4, 6)


@dataclass(frozen=True)
class Probe:
    """A first packet, which its receiver answers with an echo reply, a reset or an ICMP error."""

    sender: int
    source: str
    target: str
    protocol: str
    port: int
    is_fragmented: bool


class Site:
    """The site of one seed. Its addresses differ from those of the seeds around it, so they can share a network."""

    def __init__(self, seed: int) -> None:
        self._chance = chance = random.Random(seed)
        self._number = 1 + seed % 250
        self._lengths = {(host, 4): chance.randint(24, 30) for host in HOSTS}
        self._lengths |= {(host, 6): chance.choice((48, 64, 126)) for host in HOSTS}
        self.outside = chance.choice([None, None, *HOSTS])
        self.routes = {
            self._prefix_around(self.remote(host, family)): self.address(host, family)
            for host in HOSTS
            for family in FAMILIES
            if chance.random() < 0.7
        }
        inside = [host for host in HOSTS if host != self.outside]
        self.forwards = {
            (protocol, chance.choice(PORTS)): f"{self.address(chance.choice(inside), 4)}:{chance.choice(PORTS)}"
            for protocol in ("tcp", "udp")
            if self.outside
        }
        self.access_list = [self._line() for _ in range(chance.randint(1, 8))]
        """Each line as the app acl and as nftables write it."""
        if chance.random() < 0.6:
            replies = "allow reply", "ct direction reply ct state established,related accept"
            self.access_list.insert(chance.choice((0, 0, 1)), replies)
        self.probes = [self._probe() for _ in range(60)]
        for protocol, port in self.forwards:
            ends = self.address(self.outside, 4), self.gateway(self.outside, 4)
            self.probes.append(Probe(self.outside, *ends, protocol, port, is_fragmented=False))

    def mac(self, host: int) -> str:
        return f"02:00:00:00:{self._number:02x}:{host:02x}"

    def address(self, host: int, family: int, last: int = 2) -> str:
        return f"10.{self._number}.{host}.{last}" if family == 4 else f"fd00:{self._number}:{host}::{last}"

    def gateway(self, host: int, family: int) -> str:
        return self.address(host, family, last=1)

    def remote(self, host: int, family: int) -> str:
        return f"20.{self._number}.{host}.9" if family == 4 else f"2001:{self._number}:{host}::9"

    def length(self, host: int, family: int) -> int:
        return self._lengths[host, family]

    def _prefix_around(self, address: str) -> str:
        length = self._chance.choice((0, 46, 47, 48, 128) if ":" in address else (0, 22, 23, 24, 32))
        return str(ipaddress.ip_network((address, length), strict=False))

    def _any_address(self, host: int, family: int) -> str:
        return self._chance.choice((self.address, self.address, self.remote))(host, family)

    def _line(self) -> tuple[str, str]:
        chance = self._chance
        family = chance.choice(FAMILIES)
        words = []
        for ours, theirs in ("src", "saddr"), ("dst", "daddr"):
            if chance.random() < 0.5:
                prefix = self._prefix_around(self._any_address(chance.choice(HOSTS), family))
                words.append((f"{ours}={prefix}", f"{'ip' if family == 4 else 'ip6'} {theirs} {prefix}"))
        protocol = chance.choice(("tcp", "udp", "icmp" if family == 4 else "icmpv6"))
        if not words or chance.random() < 0.6:
            words.append((f"proto={protocol}", f"meta l4proto {protocol}"))
            if protocol.startswith("icmp"):
                key, value = "type", chance.choice(("echo-request", "echo-reply", "destination-unreachable"))
            else:
                key = chance.choice(("dport", "dport", "sport"))
                value = "-".join(map(str, sorted(chance.sample(PORTS, chance.randint(1, 2)))))
            words += [(f"{key}={value}", f"{protocol} {key} {value}")] * (chance.random() < 0.8)
        words.append(("allow", "accept") if chance.random() < 0.3 else ("deny", "drop"))
        return " ".join(ours for ours, _ in words), " ".join(theirs for _, theirs in words)

    def _probe(self) -> Probe:
        chance = self._chance
        family, protocol = chance.choice(FAMILIES), chance.choice(("tcp", "udp", "ping"))
        sender, receiver, victim = chance.sample(HOSTS, 3)
        source = self._any_address(sender, family)
        if chance.random() < 0.15:
            source = chance.choice((self._any_address(victim, family), "127.0.0.1" if family == 4 else "fe80::9"))
        is_fragmented = protocol != "tcp" and chance.random() < 0.3
        return Probe(sender, source, self._any_address(receiver, family), protocol, chance.choice(PORTS), is_fragmented)

    def router_settings(self) -> dict[str, list[str]]:
        return {
            "subnets": [
                f"{self.gateway(*subnet)}/{length}" + " nat" * (subnet == (self.outside, 4))
                for subnet, length in self._lengths.items()
            ],
            "routes": [f"{prefix} via={via}" for prefix, via in self.routes.items()],
            "forwards": [f"proto={protocol} dport={port} to={to}" for (protocol, port), to in self.forwards.items()],
        }

    def nftables(self) -> str:
        """Returns the rule set of a Linux router that has host N at its interface r-ethN."""
        lines = [
            "flush ruleset",
            "add table inet site",
            "add chain inet site passing { type filter hook forward priority 0; }",
            "add rule inet site passing ct state new counter",  # Tracking joins fragments, so that they have ports.
            "add chain inet site sources { type filter hook prerouting priority 0; }",
            "add rule inet site sources fib saddr . iif oif missing drop",
            "add rule inet site passing ip6 saddr fe80::/10 drop",  # Linux would route it back onto its own link.
            *(f"add rule inet site passing {theirs}" for _, theirs in self.access_list),
        ]
        if self.outside:
            port, gateway = f"r-eth{self.outside}", self.gateway(self.outside, 4)
            lines += [
                "add table ip site",
                "add chain ip site leaving { type nat hook postrouting priority 100; }",
                "add chain ip site arriving { type nat hook prerouting priority -100; }",
                f"add rule ip site leaving oifname {port} snat to {gateway}",
                *(
                    f"add rule ip site arriving iifname {port} ip daddr {gateway} {proto} dport {number} dnat to {to}"
                    for (proto, number), to in self.forwards.items()
                ),
            ]
        return "\n".join(lines) + "\n"
