"""Sends HTTP requests over many connections from one thread. It is the same client for Vantage and for etcd."""

from __future__ import annotations

import itertools
import math
import re
import selectors
import socket
import time
from dataclasses import dataclass, field

from programs import BenchmarkError, Etcd, Vantage

KEYS = 100
_LENGTH = re.compile(rb"content-length: (\d+)", re.IGNORECASE)


@dataclass
class Writes:
    """The outcome of a load."""

    seconds: float
    millis: list[float] = field(default_factory=list)
    """The response time of each acknowledged write."""
    refused: int = 0

    @property
    def per_second(self) -> float:
        return len(self.millis) / self.seconds


def write(store: Vantage | Etcd, clients: int, seconds: float, per_second: float = math.inf) -> Writes:
    """Lets each client write small values, one at a time. The clients are spread over the replicas.

    Together, they send at most `per_second` requests a second. They send fewer while all are waiting for an answer.
    """
    # The numbers of keys and of requests have no common divisor, so that each write changes its key.
    requests = [store.write(f"bench.{i % KEYS}", f"{i:064}") for i in range(10 * KEYS + 1)]
    port, upcoming = requests[0][0], itertools.cycle(request for _, request in requests)
    result, unanswered, idle, started = Writes(seconds), {}, [], 0

    def send(connection: socket.socket) -> None:
        unanswered[connection] = time.monotonic(), bytearray()
        connection.sendall(next(upcoming))

    with selectors.DefaultSelector() as selector:
        try:
            for host in itertools.islice(itertools.cycle(store.hosts), clients):
                connection = socket.create_connection((host, port), timeout=30)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                selector.register(connection, selectors.EVENT_READ)
                idle.append(connection)
            began = time.monotonic()
            while (elapsed := time.monotonic() - began) < seconds:
                while idle and started < elapsed * per_second:
                    send(idle.pop(0))
                    started += 1
                for key, _ in selector.select(0.002 if idle else 0.1):
                    if not (received := key.fileobj.recv(1 << 16)):
                        raise BenchmarkError(f"{store.name} has closed a connection")
                    sent, response = unanswered[key.fileobj]
                    response += received
                    if _is_complete(response):
                        if response.startswith(b"HTTP/1.1 200"):
                            result.millis.append(1000 * (time.monotonic() - sent))
                        else:
                            result.refused += 1
                        idle.append(key.fileobj)
        finally:
            for connection in {*unanswered, *idle}:
                connection.close()
    return result


def _is_complete(response: bytearray) -> bool:
    head, ended, body = response.partition(b"\r\n\r\n")
    length = _LENGTH.search(head)
    return bool(ended) and (len(body) >= int(length[1]) if length else body.endswith(b"0\r\n\r\n"))
