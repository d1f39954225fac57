"""Checks the gateway's stream and session against a scripted master."""

import asyncio
import struct
from unittest import mock

import pytest
from vantage_sdn import openflow as of
from vantage_sdn import stream
from vantage_sdn.rest import Replicas
from vantage_sdn.session import ControllerConnection, Mismatch, Session


def message(kind, body=b"", xid=1):
    return of.message(of.VERSION_13, kind, body, xid.to_bytes(4, "big"))


def ports(*numbers):
    return of.message(4, of.MULTIPART_REPLY, bytes(8) + b"".join(struct.pack("!I60x", each) for each in numbers))


async def settle():
    for _ in range(20):
        await asyncio.sleep(0)


class Master(mock.Mock):
    """Takes the place of a WebSocket."""

    def answer(self, done, *messages):
        self.receive(done.to_bytes(4, "big") + b"".join(messages))

    def batches(self):
        return [of.split(call.args[0])[0] for call in self.send_bytes.call_args_list]


class Rig:
    def __init__(self):
        self.masters, self.reader, self.writer = asyncio.Queue(), asyncio.StreamReader(), mock.Mock()
        self.writer.transport.get_write_buffer_size.return_value = 0
        self.writer.is_closing.return_value = False
        self.writer.transport.is_reading.return_value = False  # So the session never pauses in real time.

    def new_socket(self, receive):
        self.masters.put_nowait(master := Master(receive=receive, closed=asyncio.Future()))
        return master

    async def next_master(self):
        self.master = await self.masters.get()
        self.master.answer(0, message(of.HELLO))
        await settle()

    async def fail_over(self):
        self.master.closed.set_result(False)
        await self.next_master()

    async def send(self, *messages):
        self.reader.feed_data(b"".join(messages))
        await settle()

    def received(self):
        return of.split(b"".join(call.args[0] for call in self.writer.write.call_args_list))[0]


def with_rig(test):
    """Runs a test on a session whose handshake is complete."""

    async def run():
        rig, to_switch = Rig(), stream.SwitchStream(Replicas(None), 1)
        controller = ControllerConnection(rig.reader, rig.writer, message(of.HELLO))
        with mock.patch.object(stream, "WebSocket", rig.new_socket), mock.patch.object(to_switch, "_connect"):
            rig.running = asyncio.ensure_future(to_switch.run(lambda: Session(to_switch, controller).run()))
            await rig.next_master()
            rig.master.answer(2, ports(1, 2), message(of.FEATURES_REPLY))
            rig.writer.write.reset_mock()
            rig.master.send_bytes.reset_mock()
            await test(rig)

    return lambda: asyncio.run(run())


@with_rig
async def test_should_stream_and_repeat_only_unfinished_messages(rig):
    a, b, c = (message(of.GROUP_MOD, xid=xid) for xid in range(3))
    await rig.send(a, b, c[:3])
    await rig.send(c[3:])
    assert rig.master.batches() == [[a, b], [c]]

    rig.master.answer(1)
    await rig.fail_over()
    assert rig.master.batches()[0][:2] == [b, c]

    group_exists = message(of.ERROR, struct.pack("!HH", 6, 0))
    rig.master.answer(4, group_exists)
    assert rig.received() == []
    await rig.send(c)
    rig.master.answer(1, group_exists)
    assert rig.received() == [group_exists]


@with_rig
async def test_should_slow_a_fast_controller_down_and_lose_nothing(rig):
    sent = [message(of.PACKET_OUT, bytes(1000), xid) for xid in range(1500)]
    await rig.send(*sent)
    assert sum(map(len, rig.master.batches())) < 600

    passed, answered = [], 0
    while batches := rig.master.batches()[answered:]:
        for batch in batches:
            rig.master.answer(len(batch))
            passed += batch
        answered += len(batches)
        await settle()
    assert passed == sent


@with_rig
async def test_should_report_the_ports_that_changed_without_a_master(rig):
    await rig.fail_over()
    rig.master.answer(2, ports(2, 3))

    assert [(each[8], each[19]) for each in rig.received()] == [(1, 1), (0, 3)]  # port 1 deleted, port 3 added


@with_rig
async def test_should_keep_the_role_away_from_the_switch(rig):
    await rig.send(message(of.ROLE_REQUEST, struct.pack("!I4xq", 3, 0)), message(of.FLOW_MOD))
    rig.master.answer(0, message(of.PACKET_IN, bytes(24)))

    assert [each[1] for each in rig.received()] == [of.ROLE_REPLY, of.ERROR]
    assert rig.master.batches() == []


@with_rig
async def test_should_end_when_the_switch_disconnects(rig):
    rig.master.closed.set_result(True)
    with pytest.raises(stream.Disconnected):
        await rig.running


@with_rig
async def test_should_end_when_the_controller_refuses_the_version(rig):
    await rig.send(message(of.ERROR, bytes(4)))
    with pytest.raises(Mismatch):
        await rig.running
