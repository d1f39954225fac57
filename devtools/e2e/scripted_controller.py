"""An OpenFlow 1.3 controller that a test drives message by message. os-ken encodes and decodes the messages."""

from __future__ import annotations

import socket
import struct

from harness import DEADLINE_SECONDS
from os_ken.ofproto import ofproto_parser, ofproto_protocol
from os_ken.ofproto import ofproto_v1_3 as ofp
from os_ken.ofproto import ofproto_v1_3_parser as messages

DATAPATH = ofproto_protocol.ProtocolDesc(ofp.OFP_VERSION)


class ScriptedController:
    """Serves one switch."""

    def __init__(self) -> None:
        self._server = socket.create_server(("127.0.0.1", 0))
        self._server.settimeout(DEADLINE_SECONDS)
        self.address = f"127.0.0.1:{self._server.getsockname()[1]}"
        self._xid = 0
        self.removed = []  # The reports of removed rules that have arrived so far.

    def accept(self, dpid: int):
        """Waits for a switch, and returns its features. Other switches stay connected, but are ignored."""
        self._others = []
        while True:
            self.socket = self._server.accept()[0]
            self.socket.settimeout(DEADLINE_SECONDS)
            self._file = self.socket.makefile("rb")
            _, features = self.ask(messages.OFPHello(DATAPATH), messages.OFPFeaturesRequest(DATAPATH))
            if features.datapath_id == dpid:
                return features
            self._others.append(self.socket)

    def send(self, *requests) -> None:
        """Sends messages, with transaction IDs that count from 1. Bytes are sent as they are."""
        for request in requests:
            if not isinstance(request, bytes):
                self._xid += 1
                request.xid, request.buf = self._xid, None
                request.serialize()
        self.socket.sendall(b"".join(each if isinstance(each, bytes) else bytes(each.buf) for each in requests))

    def receive(self):
        """Returns the next message other than an echo request."""
        header = self._file.read(8)
        if not header:
            raise EOFError("the switch has closed the connection")
        version, kind, length, xid = struct.unpack("!BBHI", header)
        data = header + self._file.read(length - 8)
        if kind == ofp.OFPT_ECHO_REQUEST:
            self.send(data[:1] + bytes([ofp.OFPT_ECHO_REPLY]) + data[2:])
            return self.receive()
        message = ofproto_parser.msg(DATAPATH, version, kind, length, xid, data)
        self.removed += [message] * (kind == ofp.OFPT_FLOW_REMOVED)
        return message

    def ask(self, *requests) -> list:
        """Sends messages and a barrier, and returns everything that arrives before the barrier's reply."""
        self.send(*requests, messages.OFPBarrierRequest(DATAPATH))
        received = []
        while not isinstance(message := self.receive(), messages.OFPBarrierReply):
            received.append(message)
        assert message.xid == self._xid
        return received

    def rules(self, **selection) -> list:
        replies = self.ask(messages.OFPFlowStatsRequest(DATAPATH, **selection))
        return [rule for reply in replies if isinstance(reply, messages.OFPFlowStatsReply) for rule in reply.body]

    def close(self) -> None:
        self._server.close()
