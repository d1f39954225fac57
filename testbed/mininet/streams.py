"""Runs TCP streams between the hosts of a Mininet network from one thread, which costs less than an iperf for each."""

from __future__ import annotations

import ctypes
import os
import selectors
import socket
import threading
import time
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

CLONE_NEWNET = 0x40000000
CHUNK = bytes(1 << 16)
TIMEOUT_SECONDS = 20


def socket_in(host: Any, kind: int = socket.SOCK_STREAM) -> socket.socket:
    """Returns a socket in the network namespace of a host. A thread of its own enters that namespace."""

    def create() -> socket.socket:
        with open(f"/proc/{host.pid}/ns/net") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET):
                raise OSError(os.strerror(ctypes.get_errno()))
        return socket.socket(type=kind)

    with ThreadPoolExecutor(1) as pool:
        created = pool.submit(create).result()
    created.settimeout(TIMEOUT_SECONDS)
    return created


def connect(sender: Any, receiver: Any, port: int = 0) -> tuple[socket.socket, socket.socket]:
    """Returns both ends of a new connection. Both use the given port, so that it takes the same path each time."""
    with socket_in(receiver) as server:
        client = socket_in(sender)
        for end, host in (server, receiver), (client, sender):
            end.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            end.setsockopt(socket.IPPROTO_TCP, socket.TCP_CONGESTION, b"cubic")
            end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, bytes(ctypes.c_int(1)) + bytes(4))  # no TIME_WAIT
            end.bind((host.IP(), port))
        server.listen()
        client.connect(server.getsockname())
        return client, server.accept()[0]


class Streams:
    """Sends as fast as TCP can between pairs of hosts, until it is closed. Stream K has the port `first_port` + K."""

    def __init__(self, pairs: Iterable[tuple[Any, Any]], first_port: int) -> None:
        self._connections = [connect(*pair, first_port + i) for i, pair in enumerate(pairs)]
        self._received = [0] * len(self._connections)
        self._is_open = True
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self) -> None:
        with selectors.DefaultSelector() as selector:
            for i, (sender, receiver) in enumerate(self._connections):
                for end, event in (sender, selectors.EVENT_WRITE), (receiver, selectors.EVENT_READ):
                    end.setblocking(False)
                    selector.register(end, event, i)
            while self._is_open:
                for key, event in selector.select(0.1):
                    sender, receiver = self._connections[key.data]
                    if event == selectors.EVENT_WRITE:
                        sender.send(CHUNK)
                    else:
                        self._received[key.data] += len(receiver.recv(1 << 20))
                time.sleep(0.01)

    def mbps(self, seconds: float) -> list[float]:
        """Waits, and returns what each stream has delivered meanwhile."""
        before, began = list(self._received), time.monotonic()
        time.sleep(seconds)
        return [8e-6 * (now - then) / (time.monotonic() - began) for now, then in zip(self._received, before)]

    def close(self) -> None:
        self._is_open = False
        self._thread.join()
        for connection in self._connections:
            for end in connection:
                end.close()
