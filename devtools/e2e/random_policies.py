"""Draws policies, says whom they deny, and draws rules, apps and intents that send packets anywhere."""

from __future__ import annotations

import ipaddress
import random
from dataclasses import dataclass

from dummy_network import ANALYSER_PORT, HOST_PORTS, NEXT_PORT, PREVIOUS_PORT, Datagram, DummyNetwork, Host

PORTS = (53, 80)
"""The UDP ports to which the hosts send, and between which rules translate."""

VIRTUAL_MAC, VIRTUAL_IP = "02:00:00:00:00:99", "10.0.0.99"


@dataclass(frozen=True)
class Line:
    """A line of the access list. An empty condition selects everything."""

    verb: str
    src: str
    dst: str
    dport: int

    def __str__(self) -> str:
        conditions = {"src=": self.src, "dst=": self.dst, "proto=udp dport=": self.dport}
        return " ".join([self.verb, *(f"{key}{value}" for key, value in conditions.items() if value)])

    def selects(self, sender: Host, receiver: Host, packet: Datagram) -> bool:
        # A packet in a frame to a host may be meant for a router there, so its own address counts.
        is_routed = packet.eth_dst == receiver.mac and packet.dst.startswith("10.") and not packet.dst.endswith(".255")
        denies_host = (self.verb, self.dst) == ("deny", receiver.ip)
        ends = (sender.ip, self.src), (packet.dst if is_routed and not denies_host else receiver.ip, self.dst)
        return self.dport in (0, packet.dport) and all(
            ipaddress.ip_address(address) in ipaddress.ip_network(prefix or "0.0.0.0/0") for address, prefix in ends
        )


class Policies:
    def __init__(self, chance: random.Random, hosts: list[Host]) -> None:
        def endpoint() -> str:
            address = chance.choice(hosts).ip
            return chance.choice(("", address, address, str(ipaddress.ip_network(f"{address}/30", strict=False))))

        verbs = [*chance.choices(("allow", "deny"), k=chance.randint(0, 4)), "deny"]
        self._lines = [Line(verb, endpoint(), endpoint(), chance.choice((0, 0, *PORTS))) for verb in verbs]
        self._segments = {host: chance.choice("aab-") for host in hosts} if chance.random() < 0.4 else {}
        """The segment of each host, or a dash for none."""
        if self._segments and chance.random() < 0.3:
            self._lines = []
        replies = ["allow reply"] * (chance.random() < 0.4)
        self.settings: dict[str, dict[str, list[str]]] = {"acl": {"rules": [*replies, *map(str, self._lines)]}}
        if members := sorted(set(self._segments.values()) - {"-"}):
            self.settings["segments"] = {"segments": [f"{name} ports={self._ports_of(name)}" for name in members]}
        if chance.random() < 0.3:
            self.settings["limits"] = {"limits": [f"src={chance.choice(hosts).ip} kbps=1000000"]}
        if chance.random() < 0.3:
            self.settings["mirror"] = {"mirrors": [f"host={chance.choice(hosts).ip} switch=1 to={ANALYSER_PORT}"]}

    def _ports_of(self, segment: str) -> str:
        return ",".join(f"{host.switch}/{host.port}" for host, name in self._segments.items() if name == segment)

    def denies(self, sender: Host, receiver: Host, packet: Datagram) -> bool:
        """Returns whether the first packet of a connection must not reach a host, whatever its addresses are."""
        verb = next((line.verb for line in self._lines if line.selects(sender, receiver, packet)), "allow")
        return verb == "deny" or self._segments.get(sender) != self._segments.get(receiver)


class Forwarding:
    """Draws matches and actions. Only packets from hosts are sent to links, so that none can circle."""

    def __init__(self, chance: random.Random, network: DummyNetwork, is_traceable: bool) -> None:
        self._chance, self._network, self._is_traceable = chance, network, is_traceable
        self._priorities = chance.sample([*range(2, 89), *range(20_000, 20_040), 32_768, 45_555, 65_000], 80)

    def priority(self) -> int:
        return self._priorities.pop()

    def match(self, in_port: int) -> str:
        further = (f",ip_dst={self._chance.choice(self._network.hosts).ip}", f",ip_dst={VIRTUAL_IP}", ",udp_dst=53")
        return f"udp,in_port={in_port}{self._chance.choice(('', '', '', *further))}"

    def links_of(self, dpid: int) -> list[int]:
        ends = zip((NEXT_PORT, PREVIOUS_PORT), zip(*self._network.links, strict=True), strict=False)
        return [port for port, switches in ends if dpid in switches] if self._network.links else []

    def rewrite(self, host: Host) -> list[str]:
        addresses = [f"set_field:{host.mac}->eth_dst", f"set_field:{host.ip}->ip_dst"]
        port = [f"set_field:{self._chance.choice(PORTS)}->udp_dst"]
        return self._chance.choice(([], [], addresses, addresses, addresses[:1], port))

    def output(self, dpid: int, from_host: bool) -> list[str]:
        """Returns actions that are also valid in an action set."""
        receiver = self._chance.choice([host for host in self._network.hosts if from_host or host.switch == dpid])
        port = receiver.port if receiver.switch == dpid else self._chance.choice(self.links_of(dpid))
        floods = ["flood", "all", *["normal"] * (not self._is_traceable)]
        output = self._chance.choice(floods) if from_host and self._chance.random() < 0.3 else f"output:{port}"
        return [*self.rewrite(receiver), output]

    def rule(self, dpid: int, groups: list[int], tables: tuple[int, ...] = ()) -> str:
        """Returns a rule for one of the tables, or one that names none."""
        in_port = self._chance.choice((*HOST_PORTS, *HOST_PORTS, *self.links_of(dpid)))
        from_host = in_port in HOST_PORTS
        table = self._chance.choice((None, None, *tables))
        output = self.output(dpid, from_host)
        choices = [output, output, [*output, *self.output(dpid, from_host)], ["drop"]]
        choices.append([f"write_actions({','.join(output)})"])
        if from_host:
            onward = [f"goto_table:{later}" for later in (1, 3, 5, 6) if later > (table or 0)] if tables else ["allow"]
            onward += ["resubmit(,5)"] * (bool(tables) and table != 5)
            choices += [[*self.rewrite(self._chance.choice(self._network.hosts)), self._chance.choice(onward)]] * 2
            choices += [[f"group:{group}"] for group in groups]
        prefix = "" if table is None else f"table={table},"
        actions = ",".join(self._chance.choice(choices))
        return f"{prefix}priority={self.priority()},{self.match(in_port)},actions={actions}"

    def tunnel(self, link: tuple[int, int]) -> dict[int, str]:
        """Returns the rules at both ends of a tunnel, in which the firewall cannot see the packets."""
        label, one, other = self.priority() + 16, self._chance.choice(HOST_PORTS), self._chance.choice(HOST_PORTS)
        push = f"push_mpls:0x8847,set_field:{label}->mpls_label,output:{NEXT_PORT}"
        pop = f"mpls,in_port={PREVIOUS_PORT},mpls_label={label},mpls_bos=1,actions=pop_mpls:0x0800,output:{other}"
        return {link[0]: f"priority={self.priority()},{self.match(one)},actions={push}", link[1]: pop}
