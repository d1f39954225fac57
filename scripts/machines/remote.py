#!/usr/bin/python3 -IS
"""Runs commands across the link between a guest in QEMU and its host, for the script in-qemu.

    remote.py serve ADDRESS            runs the commands that arrive at this address
    remote.py run ADDRESS COMMAND...   passes on the command's input, output, errors and exit code

The server trusts every client, so it may only run in a private network namespace. A command ends with its client.
"""

import contextlib
import os
import socket
import struct
import sys
import threading
from collections.abc import Iterator

PORT = 7000
HEADER = struct.Struct("!BI")
"""The kind of a message, and its length. An empty message ends a stream."""
INPUT, OUTPUT, ERRORS, COMMAND, EXIT_CODE = range(5)


class Channel:
    """A connection that carries messages. Any thread may send."""

    def __init__(self, connection: socket.socket) -> None:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)  # to notice that the guest has crashed
        for option in socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL:
            connection.setsockopt(socket.IPPROTO_TCP, option, 10)
        self._connection = connection
        self._sending = threading.Lock()

    def send(self, kind: int, data: bytes) -> None:
        with self._sending, contextlib.suppress(OSError):  # The reader notices a broken connection.
            self._connection.sendall(HEADER.pack(kind, len(data)) + data)

    def send_stream(self, kind: int, descriptor: int) -> None:
        while data := os.read(descriptor, 65536):
            self.send(kind, data)
        self.send(kind, b"")

    def messages(self) -> Iterator[tuple[int, bytes]]:
        with self._connection.makefile("rb") as stream, contextlib.suppress(OSError):
            while header := stream.read(HEADER.size):
                kind, length = HEADER.unpack(header)
                yield kind, stream.read(length)


def start(function, *arguments) -> threading.Thread:
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def execute(channel: Channel) -> None:
    from subprocess import PIPE, Popen  # A client in the guest starts much sooner without this module.

    messages = channel.messages()
    directory, *words = next(messages)[1].decode().split("\0")
    if "--for" in words:  # This option of 'vantage cluster start' names a process on the other side.
        del words[words.index("--for") : words.index("--for") + 2]
    process = Popen(["env", "--chdir", directory, *words], stdin=PIPE, stdout=PIPE, stderr=PIPE, bufsize=0)

    def receive_input() -> None:
        for _, data in messages:
            with contextlib.suppress(BrokenPipeError):
                process.stdin.write(data) if data else process.stdin.close()
        process.terminate()

    start(receive_input)
    streams = [start(channel.send_stream, OUTPUT, process.stdout.fileno())]
    streams += [start(channel.send_stream, ERRORS, process.stderr.fileno())]
    exit_code = process.wait()
    for stream in streams:
        stream.join(5)  # A daemon that the command has started may keep the stream open.
    channel.send(EXIT_CODE, b"%d" % exit_code)


def serve(address: str) -> None:
    server = socket.create_server((address, PORT))
    while True:
        start(execute, Channel(server.accept()[0]))


def run(address: str, *command: str) -> None:
    connection = socket.socket()
    connection.connect((address, PORT))
    channel = Channel(connection)
    channel.send(COMMAND, "\0".join([os.getcwd(), *command]).encode())
    start(channel.send_stream, INPUT, INPUT)
    for kind, data in channel.messages():
        if kind == EXIT_CODE:
            sys.exit(int(data))
        os.write(kind, data)
    sys.exit(f"lost the connection to {address}")


if __name__ == "__main__":
    {"serve": serve, "run": run}[sys.argv[1]](*sys.argv[2:])
