"""Opens sockets in the network namespaces of other processes, and creates new namespaces for this process."""

from __future__ import annotations

import contextlib
import ctypes
import os
import socket
from collections.abc import Callable, Iterator

CLONE_NEWNET = 0x40000000


def socket_in(pid: int, create: Callable[[], socket.socket]) -> socket.socket:
    """Creates a socket in the network namespace of a process. The calling thread stays in its own namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    home = os.open("/proc/thread-self/ns/net", os.O_RDONLY | os.O_CLOEXEC)
    there = os.open(f"/proc/{pid}/ns/net", os.O_RDONLY | os.O_CLOEXEC)
    try:
        if libc.setns(there, CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f"cannot enter the network namespace of process {pid}")
        try:
            return create()
        finally:
            if libc.setns(home, CLONE_NEWNET):
                raise SystemExit("cannot return to the own network namespace")
    finally:
        os.close(there)
        os.close(home)


@contextlib.contextmanager
def own_network() -> Iterator[None]:
    """Moves the calling thread, and the threads and processes that it starts, to a new empty network namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    home = os.open("/proc/thread-self/ns/net", os.O_RDONLY | os.O_CLOEXEC)
    try:
        if libc.unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), "cannot make a network namespace")
        try:
            yield
        finally:
            if libc.setns(home, CLONE_NEWNET):
                raise SystemExit("cannot return to the own network namespace")
    finally:
        os.close(home)
