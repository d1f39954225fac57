"""Generates random rules in the syntax of ovs-ofctl, and random packets that often match them."""

from __future__ import annotations

import ipaddress
import random

from scapy.contrib.mpls import MPLS
from scapy.layers.inet import ICMP, IP, TCP, UDP
from scapy.layers.inet6 import ICMPv6ND_NA, ICMPv6ND_NS, ICMPv6NDOptDstLLAddr, ICMPv6NDOptSrcLLAddr, IPv6
from scapy.layers.l2 import ARP, Dot1Q, Ether
from scapy.layers.sctp import SCTP, SCTPChunkCookieAck

ANY = "dl_src dl_dst metadata tun_id tun_src tun_dst " + " ".join(
    f"reg{number}" for number in (*range(8), *range(12, 16))
)
IPV4 = "nw_src nw_dst ip_dscp nw_ecn nw_ttl"
IPV6 = "ipv6_src ipv6_dst ipv6_label ip_dscp nw_ecn nw_ttl"
PROTOCOLS = {
    "": "",
    "ip": IPV4,
    "icmp": f"{IPV4} icmp_type icmp_code",
    "tcp": f"{IPV4} tcp_src tcp_dst tcp_flags",
    "udp": f"{IPV4} udp_src udp_dst",
    "sctp": f"{IPV4} sctp_src sctp_dst",
    "ipv6": IPV6,
    "tcp6": f"{IPV6} tcp_src tcp_dst tcp_flags",
    "udp6": f"{IPV6} udp_src udp_dst",
    "icmp6": "icmpv6_type icmpv6_code",
    "icmp6,icmpv6_type=135,icmpv6_code=0": "nd_target nd_sll",
    "icmp6,icmpv6_type=136,icmpv6_code=0": "nd_target nd_tll",
    "arp": "arp_op arp_spa arp_tpa arp_sha arp_tha",
    "mpls": "mpls_label mpls_tc mpls_bos mpls_ttl",
}
"""The fields that a rule can use after each of these prerequisites, in addition to `ANY`."""

WIDTHS = {
    1: "mpls_bos",
    2: "nw_ecn",
    3: "mpls_tc",
    6: "ip_dscp",
    8: "nw_ttl mpls_ttl icmp_type icmp_code icmpv6_type icmpv6_code arp_op",
    12: "tcp_flags",
    16: "tcp_src tcp_dst udp_src udp_dst sctp_src sctp_dst ct_zone",
    20: "ipv6_label mpls_label",
    48: "dl_src dl_dst arp_sha arp_tha nd_sll nd_tll",
    64: "metadata tun_id",
    128: "ipv6_src ipv6_dst nd_target",
}
"""The fields that do not have 32 bits."""

IPV4_ADDRESSES = "nw_src nw_dst arp_spa arp_tpa tun_src tun_dst".split()
WITHOUT_MASK = [*" ".join(WIDTHS[bits] for bits in (1, 2, 3, 6, 8)).split(), "mpls_label", "ct_zone"]
READ_ONLY = ["tcp_flags", "mpls_bos"]
RESERVED_METADATA = 15 << 40
LAST_TABLE = 14


def width(field: str) -> int:
    return next((bits for bits, fields in WIDTHS.items() if field in fields.split()), 32)


def spell(field: str, value: int) -> str:
    if width(field) == 48:
        return value.to_bytes(6, "big").hex(":")
    if width(field) == 128:
        return str(ipaddress.IPv6Address(value))
    return str(ipaddress.IPv4Address(value)) if field in IPV4_ADDRESSES else hex(value)


class Generator(random.Random):
    """With `dense`, all values are from 1 to 3, so that packets match, and all actions can be traced."""

    dense = False

    def number(self, field: str) -> int:
        bits = width(field)
        value = self.randint(1, 3) if self.dense else self.choice([0, -1, *[self.getrandbits(bits)] * 6])
        return value % (1 << bits) & ~(RESERVED_METADATA if field == "metadata" else 0)

    def value(self, field: str, may_have_mask: bool = False) -> str:
        value = self.number(field)
        if field in WITHOUT_MASK or not may_have_mask or self.random() < 0.5:
            return spell(field, value)
        prefix = (1 << width(field)) - (1 << self.randrange(width(field)))
        mask = self.choice([prefix, self.getrandbits(width(field))])
        mask |= 3 << 126 if width(field) == 128 else 0  # ovs-ofctl misreads an IPv6 mask that begins with a digit.
        return f"{spell(field, value & mask)}/{spell(field, mask)}"

    def bits(self, field: str, count: int) -> str:
        first = self.randint(0, min(width(field), 40 if field == "metadata" else 128) - count)
        return f"{field}[{first}..{first + count - 1}]"

    def rule(self, number: int, table: int, consistent: bool = True) -> str:
        """Returns a rule whose priority and cookie are `number`. Unless it is `consistent`, it is often invalid."""
        protocol = self.choice(list(PROTOCOLS))
        own = PROTOCOLS[protocol].split()
        fields = {self.choice(own if own and self.random() < 0.7 else ANY.split()) for _ in range(self.randint(0, 3))}
        match = [protocol, *(f"{field}={self.value(field, may_have_mask=True)}" for field in sorted(fields))]
        vlan = self.choice([*[""] * 8, "dl_vlan=2", "dl_vlan=1,dl_vlan_pcp=3", "vlan_tci=0x1000/0x1000", "vlan_tci=0"])
        match += [vlan, self.choice(["", "", "", f"in_port={self.randint(1, 4)}"])]
        if not self.dense:
            match += self.sample(["ct_state=+trk+est-rpl", "ct_zone=7", "ct_mark=0x10/0xf0", *[""] * 12], 2)
            match += self.sample(["idle_timeout=900", "hard_timeout=65535", *[""] * 6], 2)
        acts_on = protocol if consistent else self.choice(list(PROTOCOLS))
        actions = self.instructions(acts_on, vlan not in ("", "vlan_tci=0") or not consistent, table)
        return f"cookie={number:#x},table={table},priority={number},{','.join(filter(None, match))} actions={actions}"

    def instructions(self, protocol: str, tagged: bool, table: int) -> str:
        actions = [self.action(protocol, table) for _ in range(self.randint(0, 4))]
        if self.random() < 0.3:
            actions += [self.encapsulation(protocol, tagged), self.output()]
        elif self.random() < 0.3:
            written = [self.rewrite(protocol) for _ in range(self.randint(0, 2))]
            # In an action set, ovs-ofctl accepts mod_tp_dst even for protocols without ports. Vantage does not.
            written = [action for action in written if not action.startswith("mod_tp_dst")]
            actions += self.sample(["clear_actions", "", ""], 1) + [
                f"write_actions({','.join([*written, self.output()])})"
            ]
        if self.random() < 0.2:
            actions.append("write_metadata:" + self.value("metadata", may_have_mask=True))
        if table < LAST_TABLE and self.random() < 0.6:
            actions.append(f"goto_table:{self.randint(table + 1, LAST_TABLE)}")
        meter = "meter:1" if not self.dense and self.random() < 0.1 else ""
        return ",".join(filter(None, [meter, *actions])) or "drop"

    def output(self) -> str:
        return self.choice(["output:1", "2", "output:3", "4", "in_port", "group:1", "group:2", "flood", "all"])

    def action(self, protocol: str, table: int) -> str:
        choices = [self.output(), self.output(), self.rewrite(protocol), self.rewrite(protocol), "set_queue:3"]
        if table < LAST_TABLE:
            choices.append(f"resubmit({self.choice(['', 2])},{self.randint(table + 1, LAST_TABLE)})")
        if self.random() < 0.2:
            choices += ["controller", "controller:128", "enqueue:2:1", "pop_queue", "ct_clear"]
        if not self.dense:
            choices += ["normal", "local", "resubmit:3", self.conntrack(protocol)]
        return self.choice(choices)

    def rewrite(self, protocol: str) -> str:
        own = [field for field in PROTOCOLS[protocol].split() if field not in READ_ONLY]
        field, source = (self.choice(own if own and self.random() < 0.7 else ANY.split()) for _ in range(2))
        if self.dense and field in ("icmpv6_type", "icmpv6_code"):
            field = "reg0"  # Open vSwitch would go on treating the packet as neighbour discovery.
        count = self.randint(1, min(width(field), width(source), 32))
        choices = [f"set_field:{self.value(field)}->{field}"] * 3
        choices.append(f"load:{self.getrandbits(count):#x}->{self.bits(field, count)}")
        choices.append(f"move:{self.bits(source, count)}->{self.bits(field, count)}")
        choices += [f"mod_dl_dst:{self.value('dl_dst')}", f"set_tunnel:{self.value('tun_id')}"]
        if "nw_src" in own:
            choices += [f"mod_nw_src:{self.value('nw_src')}", "mod_nw_tos:184"]
        if "nw_ttl" in own:
            choices += ["dec_ttl", "dec_ttl", f"mod_nw_ttl:{self.value('nw_ttl')}", "mod_nw_ecn:1"]
        if protocol[:3] in ("tcp", "udp"):
            choices.append(f"mod_tp_dst:{self.value('tcp_dst')}")
        if protocol == "mpls":
            choices += ["dec_mpls_ttl", f"set_mpls_ttl:{self.number('mpls_ttl')}"]
        return self.choice(choices)

    def encapsulation(self, protocol: str, tagged: bool) -> str:
        choices = ["mod_vlan_vid:3", "mod_vlan_pcp:2", "push_vlan:0x8100,set_field:4098->vlan_vid"] * (not tagged)
        choices += ["pop_vlan", "strip_vlan", "mod_vlan_vid:1", "set_field:5->vlan_pcp"] * tagged
        choices += ["push_mpls:0x8847,set_field:2->mpls_label", "push_mpls:0x8848"] * ("nw_ttl" in PROTOCOLS[protocol])
        choices += ["pop_mpls:0x0800", "push_mpls:0x8847"] * 2 * (protocol == "mpls")
        return self.choice(choices + ["push_vlan:0x88a8"] * (not self.dense))

    def conntrack(self, protocol: str) -> str:
        if "nw_ttl" not in PROTOCOLS[protocol]:
            return "ct_clear"
        addresses = ["10.0.0.1", "10.0.0.1-10.0.0.9"] if "nw_src" in PROTOCOLS[protocol] else ["[fd00::1]"]
        nat = f"nat({self.choice(['src', 'dst'])}={self.choice(addresses)}{self.choice(['', ':80', ':100-200'])}"
        nat += self.choice(["", ",random", ",persistent", ",hash"]) + ")"
        kinds = ["", "table=20", "nat,table=9", f"commit,{nat}", "commit,force", "commit,exec(set_field:5->ct_mark)"]
        return f"ct(zone={self.number('ct_zone')},{self.choice(kinds)})"

    def packet(self) -> bytes:
        """Returns a frame of any of the protocols. Its addresses and ports are those of dense rules."""

        def small():
            return self.randint(1, 3)

        ports = {"sport": small(), "dport": small()}
        tos, ttl = small() << 2 | small(), self.choice([1, 2, 3, 64])
        ip = IP(src=self.value("nw_src"), dst=self.value("nw_dst"), tos=tos, ttl=ttl)
        ipv6 = IPv6(src=self.value("ipv6_src"), dst=self.value("ipv6_dst"), tc=tos, hlim=ttl, fl=small())
        mac, target = self.value("dl_src"), self.value("nd_target")
        payloads = [
            ip / ICMP(type=3, code=small()),
            ip / SCTP(**ports) / SCTPChunkCookieAck(),
            *(network / TCP(**ports, flags=small()) for network in (ip, ipv6)),
            *(network / UDP(**ports) / bytes(20) for network in (ip, ipv6)),
            ipv6 / ICMPv6ND_NS(tgt=target) / ICMPv6NDOptSrcLLAddr(lladdr=mac),
            ipv6 / ICMPv6ND_NA(tgt=target) / ICMPv6NDOptDstLLAddr(lladdr=mac),
            ARP(op=small(), psrc=ip.src, pdst=ip.dst, hwsrc=mac, hwdst=self.value("arp_tha")),
            MPLS(label=small(), cos=small(), ttl=ttl) / ip / UDP(**ports),
        ]
        header = Ether(src=self.value("dl_src"), dst=self.value("dl_dst"))
        if self.random() < 0.3:
            header /= Dot1Q(vlan=small(), prio=small())
        return bytes(header / self.choice(payloads))
