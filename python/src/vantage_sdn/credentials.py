"""Finds the token and the CA certificate for a replica, in the same way as the command line."""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import http.client
import ipaddress
import json
import os
import secrets
import ssl
from pathlib import Path
from urllib.parse import urlsplit

_TIMEOUT_SECONDS = 4.0

named: set[str] = set()
"""The URLs that a user has named alone. They get `VANTAGE_TOKEN` without a proof, because they may be tunnels."""


def address(url: str) -> tuple[str, int]:
    parts = urlsplit(url if "//" in url else "http://" + url)
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ValueError(f"the URL of a replica must be like http://127.0.0.1:8181, but got {url!r}")
    # Use only the IPv4 address of localhost, because another program may listen on the IPv6 address.
    is_local = parts.hostname == "localhost"
    return "127.0.0.1" if is_local else parts.hostname, parts.port or 8181


def tls(url: str) -> ssl.SSLContext | None:
    """Returns the TLS context for a URL, or None for plain HTTP."""
    if not url.startswith("https://"):
        return None
    known = _directory(url) / "ca.crt"
    return ssl.create_default_context(cafile=os.environ.get("VANTAGE_CA") or (known if known.exists() else None))


def token(url: str) -> str:
    """Returns the token, or "" if there is none or it would cross the network unencrypted. May raise OSError."""
    given = os.environ.get("VANTAGE_TOKEN")  # If it is empty, do not fall back to the administrator's token.
    if url.startswith("https://"):
        return _read(_directory(url) / "admin.token") if given is None else given.strip()
    with contextlib.closing(http.client.HTTPConnection(*address(url), timeout=_TIMEOUT_SECONDS)) as connection:
        connection.connect()
        host, port = connection.sock.getpeername()[:2]
        if not ipaddress.ip_address(host).is_loopback:
            return ""
        if given is not None and url in named:
            return given.strip()
        # The replica must prove that it knows the token, because any program could be listening on this port.
        try:
            if given is None:
                return _token_in_file(connection, host, port)
            return given.strip() if _knows(connection, given.strip(), host, port) else ""
        except (ValueError, KeyError, TypeError, http.client.HTTPException):
            return ""


def _token_in_file(connection: http.client.HTTPConnection, host: str, port: int) -> str:
    challenge = secrets.token_hex(16)
    connection.request("GET", f"/api/v1/local?challenge={challenge}")
    local = json.load(connection.getresponse())
    message = f"{challenge} {ipaddress.ip_address(host).packed.hex()} {port}".encode()
    proofs = local["proof"], local.get("sudoProof")
    found = (_read(Path(file)) for file in local["tokenFiles"])
    return next((it for it in found if hmac.digest(it.encode(), message, "sha256").hex() in proofs), "")


def _knows(connection: http.client.HTTPConnection, secret: str, host: str, port: int) -> bool:
    key, challenge = hashlib.sha256(secret.encode()).hexdigest().encode(), secrets.token_hex(16)
    connection.request("GET", f"/api/v1/proof?id={hashlib.sha256(key).hexdigest()}&challenge={challenge}")
    response = connection.getresponse()
    if response.status == http.client.SERVICE_UNAVAILABLE:
        raise ConnectionError("it cannot check tokens until it is up to date")
    url = f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
    return bool(json.load(response)["proof"] == hmac.digest(key, f"{challenge} {url}".encode(), "sha256").hex())


def _directory(url: str) -> Path:
    return Path.home() / ".vantage" / "hosts" / address(url)[0]


def _read(file: Path) -> str:
    try:
        return file.read_text().strip() if file.is_file() and file.stat().st_size <= 1024 else ""
    except (OSError, ValueError):
        return ""
