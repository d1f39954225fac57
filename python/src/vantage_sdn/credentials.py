"""The token for a replica, and the authority for its HTTPS. Finds them as the command line does."""

from __future__ import annotations

import contextlib
import hmac
import http.client
import ipaddress
import json
import os
import secrets
import ssl
from pathlib import Path
from urllib.parse import urlsplit

_PATIENCE_SECONDS = 4.0


def address(url: str) -> tuple[str, int]:
    parts = urlsplit(url if "//" in url else "http://" + url)
    if parts.scheme not in ("http", "https") or not parts.hostname:
        raise ValueError(f"the URL of a replica must be like http://127.0.0.1:8181; got {url!r}")
    # One address, not two: another program may listen at the other.
    is_local = parts.hostname == "localhost"
    return "127.0.0.1" if is_local else parts.hostname, parts.port or 8181


def tls(url: str) -> ssl.SSLContext | None:
    """Returns None for plain HTTP."""
    if not url.startswith("https://"):
        return None
    known = _directory(url) / "ca.crt"
    return ssl.create_default_context(cafile=os.environ.get("VANTAGE_CA") or (known if known.exists() else None))


def token(url: str) -> str:
    """Returns "" if this user has none, or others could read it on its way. Blocks; raises OSError."""
    given = os.environ.get("VANTAGE_TOKEN")  # Even an empty one: it must not stand for the administrator's.
    if url.startswith("https://"):
        return _read(_directory(url) / "admin.token") if given is None else given.strip()
    with contextlib.closing(http.client.HTTPConnection(*address(url), timeout=_PATIENCE_SECONDS)) as connection:
        connection.connect()
        host, port = connection.sock.getpeername()[:2]
        if not ipaddress.ip_address(host).is_loopback:
            return ""
        if given is not None:
            return given.strip()
        # The replica tells where its token is, and proves that it knows it: any program can take a free port.
        challenge = secrets.token_hex(16)
        try:
            connection.request("GET", f"/api/v1/local?challenge={challenge}")
            local = json.load(connection.getresponse())
            message = f"{challenge} {ipaddress.ip_address(host).packed.hex()} {port}".encode()
            found = (_read(Path(file)) for file in local["tokenFiles"])
            return next((it for it in found if hmac.digest(it.encode(), message, "sha256").hex() == local["proof"]), "")
        except (ValueError, KeyError, TypeError, http.client.HTTPException):
            return ""


def _directory(url: str) -> Path:
    return Path.home() / ".vantage" / "hosts" / address(url)[0]


def _read(file: Path) -> str:
    try:
        return file.read_text().strip() if file.is_file() and file.stat().st_size <= 1024 else ""
    except (OSError, ValueError):
        return ""
