"""A packet that a switch has sent to the controller."""

from __future__ import annotations

import socket
import struct
from binascii import a2b_base64, b2a_base64
from collections.abc import Callable
from typing import Any, Generic, TypeVar

from .model import Actions, Frame, Json, actions_json, frame_bytes, port_number, switch_json

T = TypeVar("T")
_ARP = 0x0806
_TCP_FLAGS = ("fin", "syn", "rst", "psh", "ack", "urg", "ece", "cwr", "ns")


class _Field(Generic[T]):
    def __init__(self, otherwise: str = "") -> None:
        self._otherwise = otherwise

    def __set_name__(self, owner: type, name: str) -> None:
        self._name = name

    def __get__(self, packet: PacketCopy, owner: type | None = None) -> T:
        value: Any = self if packet is None else packet.fields.get(self._name, packet.fields.get(self._otherwise))
        return value  # type: ignore[no-any-return]


def packet_out(switch: str, in_port: int | str, actions: Actions, data: Frame) -> Json:
    encoded = b2a_base64(frame_bytes(data), newline=False).decode()
    return {
        "type": "packet-out",
        "dpid": switch,
        "inPort": in_port,
        "actions": actions_json(actions),
        "data": encoded,
    }


class PacketCopy:
    """The copy of a packet that a watcher gets. It can only be read.

    Header fields have the names that they have in matches, and are None if the packet lacks them. `ip_src` and
    `ip_dst` are IPv4 or IPv6 addresses. For anything else, parse the frame with Scapy: `Ether(packet.data)`.
    """

    __slots__ = ("switch", "in_port", "fields", "_json")

    eth_src = _Field[str]()
    eth_dst = _Field[str]()
    vlan_pcp = _Field[int | None]()
    ip_src = _Field[str | None]("ipv6_src")
    ip_dst = _Field[str | None]("ipv6_dst")
    ipv6_src = _Field[str | None]()
    ipv6_dst = _Field[str | None]()
    ipv6_flabel = _Field[int | None]()
    ip_ecn = _Field[int | None]()
    ip_ttl = _Field[int | None]("nw_ttl")
    ip_proto = _Field[int | None]()
    ip_dscp = _Field[int | None]()
    tcp_src = _Field[int | None]()
    tcp_dst = _Field[int | None]()
    udp_src = _Field[int | None]()
    udp_dst = _Field[int | None]()
    sctp_src = _Field[int | None]()
    sctp_dst = _Field[int | None]()
    icmpv4_type = _Field[int | None]()
    icmpv4_code = _Field[int | None]()
    icmpv6_type = _Field[int | None]()
    icmpv6_code = _Field[int | None]()
    arp_op = _Field[int | None]()
    arp_spa = _Field[str | None]()
    arp_tpa = _Field[str | None]()
    arp_sha = _Field[str | None]()
    arp_tha = _Field[str | None]()
    ipv6_nd_target = _Field[str | None]()
    ipv6_nd_sll = _Field[str | None]()
    ipv6_nd_tll = _Field[str | None]()
    mpls_label = _Field[int | None]()
    mpls_tc = _Field[int | None]()
    mpls_bos = _Field[int | None]()
    mpls_ttl = _Field[int | None]()
    pbb_isid = _Field[int | None]()
    tunnel_id = _Field[int | None]()

    def __init__(self, json: Json) -> None:
        self.switch = int(json["dpid"], 16)
        """The datapath ID of the switch."""
        self.in_port = port_number(json["inPort"])
        self.fields: Json = json["fields"]
        """All header fields and the port, in the form of a match."""
        self._json = json

    @property
    def eth_type(self) -> int:
        """The type of the payload, after a VLAN tag."""
        return int(self.fields["eth_type"], 16)

    @property
    def vlan_vid(self) -> int | None:
        """The VLAN ID, or None if the packet is untagged."""
        vlan = self.fields["vlan_vid"]
        return vlan if isinstance(vlan, int) else None

    ipv4_src = property(lambda self: self.fields.get("ip_src"))
    ipv4_dst = property(lambda self: self.fields.get("ip_dst"))

    @property
    def tcp_flags(self) -> int | None:
        """The flags of a TCP segment. For example, 0x02 is SYN, and 0x12 is SYN with ACK."""
        flags = self.fields.get("tcp_flags")
        if not isinstance(flags, str):
            return flags
        return int(flags, 16) if flags.startswith("0x") else sum(1 << _TCP_FLAGS.index(f) for f in flags.split("|"))

    @property
    def metadata(self) -> int:
        """The value that rules have written with `write_metadata`."""
        return int(self.fields.get("metadata", "0"), 16)

    @property
    def is_multicast(self) -> bool:
        """Whether its destination is a multicast or broadcast address."""
        return bool(int(self.eth_dst[:2], 16) & 1)

    @property
    def data(self) -> bytes:
        """The whole Ethernet frame."""
        return a2b_base64(self._json["data"])

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={value}" for name, value in self.fields.items() if value != "none")
        return f"{type(self).__name__}(switch={self.switch}, {fields})"


class Packet(PacketCopy):
    """A packet-in. `output`, `flood`, `drop` and `reply` decide about it. Otherwise, it continues on its way.

    It also has all the attributes of a `PacketCopy`, such as the header fields.
    """

    __slots__ = ("_answer", "_send")

    def __init__(self, json: Json, answer: Callable[[Json], None], send: Callable[[Json], None]) -> None:
        PacketCopy.__init__(self, json)
        self._answer: Callable[[Json], None] | None = answer
        self._send = send

    @property
    def reason(self) -> str:
        """Why the switch has sent it.

        The reason is `"no-match"` if no rule has forwarded it, `"action"` if a rule has sent it to the controller, and
        `"invalid-ttl"` if `dec_ttl` has found that its time to live has expired.
        """
        return str(self._json["reason"])

    @property
    def table(self) -> int:
        """The flow table of the rule that has sent it."""
        return int(self._json["table"])

    @property
    def cookie(self) -> int:
        """The cookie of the rule that has sent it. All its 64 bits are set if the switch has not reported one."""
        return int(self._json["cookie"], 16)

    @property
    def settled(self) -> bool:
        """Whether it has been claimed or passed on."""
        return self._answer is None

    def output(self, actions: Actions) -> None:
        """Sends it out of a port, or applies other actions. Call it again, even much later, to send a copy."""
        if self._answer is None:
            self._send(packet_out(self._json["dpid"], self._json["inPort"], actions, self.data))
        else:
            self._settle({"type": "answer", "id": self._json["id"], "actions": actions_json(actions)})

    def flood(self) -> None:
        """Sends it out of all other ports, except those that would close a loop."""
        self.output("flood")

    def drop(self) -> None:
        """Drops the packet, whatever other apps would do with it."""
        self._settle({"type": "answer", "id": self._json["id"], "actions": []})

    def pass_on(self) -> None:
        """Lets it continue now, not only when the handler returns."""
        self._settle({"type": "answer", "id": self._json["id"]})

    def reply(self, frame: Frame) -> None:
        """Drops it, and sends an Ethernet frame out of the port where it came in."""
        self._send(packet_out(switch_json(self.switch), "controller", self.in_port, frame))
        self.drop()

    def reply_arp(self, mac: str) -> None:
        """Answers this ARP request: the address that it asks for is at this MAC address (RFC 826)."""
        if self.arp_op != 1:
            raise ValueError(f"only an ARP request can be answered so, not {self}")
        ours, theirs = (bytes.fromhex(each.replace(":", "")) for each in (mac, self.fields["arp_sha"]))
        wanted, asker = (socket.inet_aton(self.fields[each]) for each in ("arp_tpa", "arp_spa"))
        tag = b"" if self.vlan_vid is None else self.data[12:16]
        header = struct.pack("!HHHBBH", _ARP, 1, 0x0800, 6, 4, 2)
        self.reply(theirs + ours + tag + header + ours + wanted + theirs + asker)

    def _settle(self, message: Json) -> None:
        answer, self._answer = self._answer, None
        if answer:
            answer(message)
