"""The few parts of OpenFlow's wire format that `vantage gateway` needs (OpenFlow 1.3, appendix A)."""

from __future__ import annotations

import struct

VERSION_10, VERSION_13, VERSION_14 = 1, 4, 5

# The message types of OpenFlow 1.3. Up to FLOW_MOD, those of 1.0 are the same.
HELLO, ERROR = range(2)
FEATURES_REQUEST, FEATURES_REPLY, GET_CONFIG_REQUEST, GET_CONFIG_REPLY, SET_CONFIG = range(5, 10)
PACKET_IN, FLOW_REMOVED, PORT_STATUS, PACKET_OUT, FLOW_MOD, GROUP_MOD, PORT_MOD, TABLE_MOD = range(10, 18)
MULTIPART_REQUEST, MULTIPART_REPLY, BARRIER_REQUEST = range(18, 21)
ROLE_REQUEST, ROLE_REPLY, GET_ASYNC_REQUEST, GET_ASYNC_REPLY, SET_ASYNC, METER_MOD = range(24, 30)
_BARRIER_REQUEST_10 = 18

HEADER_BYTES = 8
OWN_XID = b"VANT"
"""Marks the gateway's own requests, whose replies the controller must not see."""


def message(version: int, kind: int, body: bytes = b"", xid: bytes = OWN_XID) -> bytes:
    return struct.pack("!BBH", version, kind, HEADER_BYTES + len(body)) + xid + body


def split(data: bytes) -> tuple[list[bytes], bytes]:
    """Returns the whole messages at the start of the data, and the rest."""
    messages, at = [], 0
    while len(data) - at >= HEADER_BYTES:
        length = data[at + 2] << 8 | data[at + 3]
        if length < HEADER_BYTES:
            raise ConnectionError(f"it has sent a message of {length} bytes, which is not OpenFlow")
        if at + length > len(data):
            break
        messages.append(data[at : at + length])
        at += length
    return messages, data[at:]


def version_name(version: int) -> str:
    return f"1.{version - 1}"


def version_number(name: str) -> int:
    return int(name[-1]) + 1


def offers(hello: bytes, version: int) -> bool:
    """Returns whether a hello offers a version. Without a bitmap, it offers all up to the one in its header."""
    return bool(int.from_bytes(hello[12:16], "big") >> version & 1) if hello[8:10] == b"\0\1" else hello[0] >= version


def ports_request(version: int) -> bytes:
    if version == VERSION_10:
        return message(version, FEATURES_REQUEST)
    return message(version, MULTIPART_REQUEST, struct.pack("!H6x", 13))


def ports_in(reply: bytes) -> list[bytes]:
    """Returns the descriptions of ports in a reply to `ports_request`."""
    ports, at = [], 32 if reply[0] == VERSION_10 else 16
    while at < len(reply):
        size = {VERSION_10: 48, VERSION_13: 64}.get(reply[0]) or max(8, reply[at + 4] << 8 | reply[at + 5])
        ports.append(reply[at : at + size])
        at += size
    return ports


def barrier(version: int) -> bytes:
    return message(version, _BARRIER_REQUEST_10 if version == VERSION_10 else BARRIER_REQUEST)


def clearing(version: int) -> list[bytes]:
    """Returns the messages that delete all rules, groups and meters."""
    if version == VERSION_10:
        return [message(version, FLOW_MOD, struct.pack("!I44xH6xihH", 0x3FFFFF, 3, -1, -1, 0))]
    return [
        message(version, FLOW_MOD, struct.pack("!16xBB6xiii4xHH4x", 0xFF, 3, -1, -1, -1, 1, 4)),
        message(version, GROUP_MOD, struct.pack("!H2xi", 2, -4)),
        message(version, METER_MOD, struct.pack("!H2xi", 2, -1)),
    ]
