"""Sends REST requests, and fails over between replicas."""

from __future__ import annotations

import contextlib
import http.client
import json
import logging
import os
import selectors
import ssl
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, ClassVar
from urllib.parse import urlencode

from .credentials import address, named, tls, token

log = logging.getLogger("vantage_sdn")

PREFIX = "/api/v1/"
_LOCAL = [f"http://127.0.0.{number}:8181" for number in (1, 2, 3)]  # as in 'vantage cluster start'
_CONNECT_SECONDS = 1.0
_RESPONSE_SECONDS = 70.0  # longer than the replicas' own timeouts, whose error messages are more useful
_HEALTH_CHECK_SECONDS = 2.0
_RETRY_SECONDS = 10.0


class VantageError(Exception):
    """Vantage has refused a request. The message says why."""

    def __init__(self, message: str, status: int = 0) -> None:
        super().__init__(message)
        self.status = status
        """The HTTP status, or 0 if no replica has answered."""


class NotFound(VantageError, LookupError):
    """There is no such switch, host, path or rule."""


class Unavailable(VantageError):
    """No replica has answered in time, or there is no majority. A change may have been applied anyway."""


def backoff(first: float = 0.02, longest: float = 1.0) -> Iterator[float]:
    """Yields the seconds to wait between attempts."""
    while True:
        yield first
        first = min(longest, 2 * first)


class Replicas:
    """The replicas of a cluster: those that were named, and those that they know. Thread-safe."""

    simulated_url: ClassVar[str | None] = None
    """Where all requests go during a test. It is empty between tests, and None unless the test kit is imported."""

    def __init__(self, url: str | Sequence[str] | None) -> None:
        url = url or os.environ.get("VANTAGE_URL") or _LOCAL
        self.is_tested = False
        """Whether requests between tests are a mistake, because they would reach a real controller."""
        self._urls = [each.strip() for each in (url.split(",") if isinstance(url, str) else url)]
        for each in self._urls:
            address(each)
        if len(self._urls) == 1:
            named.update(self._urls)
        self.named = _LOCAL[0] if url is _LOCAL else ", ".join(self._urls)
        self._reached = False
        self.age = 0
        """How many seconds old the last answer to a read may be. It is 0 unless its replica has lost its leader."""
        self._local = threading.local()

    @property
    def urls(self) -> list[str]:
        """The URLs in the order in which they are tried. The list is replaced, never changed in place."""
        if Replicas.simulated_url == "" and self.is_tested:
            raise VantageError(
                "a test may use its app only inside 'with Network(...)', so that it never reaches a real controller."
                " If the app's script makes requests before app.run(), give Network the name of its file"
            )
        self.is_tested |= bool(Replicas.simulated_url)
        return [Replicas.simulated_url] if Replicas.simulated_url else self._urls

    @urls.setter
    def urls(self, urls: list[str]) -> None:
        self._urls = urls

    def prefer(self, url: str) -> None:
        self.urls = [url, *(each for each in self.urls if each != url)]

    def avoid(self, url: str) -> None:
        self.urls = [*(each for each in self.urls if each != url), url]

    def discover(self) -> None:
        """Adds the other replicas of the cluster."""
        with contextlib.suppress(VantageError):
            members = {each["id"]: each["url"] for each in self.request("GET", "members")["members"] if each["url"]}
            here = self.urls[0]
            members[self.request("GET", "health")["replica"]] = here  # avoids a second URL for this replica
            self.urls = list(dict.fromkeys([here, *members.values(), *self.urls]))

    def leave_if_removed(self, replica: str) -> bool:
        """Discovers new replicas. If the current replica has been removed, forgets it and returns true."""
        try:
            if replica not in self.request("GET", "members/change")["removed"]:
                self.discover()
                return False
            here, (_, port) = self.urls[0], address(self.urls[0])
            # A removed replica no longer learns the URLs of the others, so derive them from their hosts.
            hosts = [each["host"] for each in self.request("GET", "replicas")["replicas"] if each["id"] != replica]
        except VantageError:
            return False
        scheme = "https" if here.startswith("https://") else "http"
        guessed = [f"{scheme}://[{host}]:{port}" if ":" in host else f"{scheme}://{host}:{port}" for host in hosts]
        others = [each for each in dict.fromkeys([*self.urls, *guessed]) if each != here]
        self.urls = others or self.urls
        return bool(others)

    def request(
        self, method: str, path: str, body: Any = None, query: Mapping[str, Any] | None = None, repeat: bool = True
    ) -> Any:
        """Returns the answer's JSON. Unless `repeat` is false, a request is sent again if its answer is lost."""
        given = {key: str(v).lower() if isinstance(v, bool) else v for key, v in (query or {}).items() if v is not None}
        target = PREFIX + path.lstrip("/") + ("?" + urlencode(given) if given else "")
        content = None if body is None else json.dumps(body).encode()
        end = time.monotonic() + _RETRY_SECONDS
        delays = backoff()
        while True:
            for url in self.urls:
                try:
                    return self._send_to(url, method, target, content)
                except ConnectionRefusedError:
                    failure = Unavailable(f"no Vantage at {self.named}. Start it with 'vantage run'")
                    self.avoid(url)
                except (OSError, http.client.HTTPException) as error:
                    failure = Unavailable(f"{url} did not answer {method} {path}: {error}")
                    self.avoid(url)
                    if not repeat:
                        raise failure from None
                except Unavailable as error:
                    failure = error
                    if error.status != 503:  # only 503 guarantees that nothing was changed
                        raise
            if not self._reached or time.monotonic() > end:
                raise failure
            time.sleep(next(delays))

    def _send_to(self, url: str, method: str, target: str, content: bytes | None) -> Any:
        connection = self._connection(url)
        try:
            headers = {"Authorization": f"Bearer {connection.token}", "Content-Type": "application/json"}
            connection.request(method, target, content, headers)
            _await_response(url, connection)
            response = connection.getresponse()
            text = response.read()
        except BaseException:
            connection.close()
            raise
        try:
            answer = json.loads(text or "null")
        except ValueError:
            raise VantageError(f"{url} does not answer like Vantage: {text[:80]!r}", response.status) from None
        if not self._reached:
            self._reached = True
            threading.Thread(target=self.discover, name="vantage-members", daemon=True).start()
        if response.status == 401:
            raise VantageError(f"{url} needs a valid token in VANTAGE_TOKEN. See 'vantage token --help'", 401)
        if response.status >= 400:
            kind = {404: NotFound, 503: Unavailable, 504: Unavailable}.get(response.status, VantageError)
            raise kind(answer.get("detail", response.reason), response.status)
        if method == "GET":
            self._record_age(url, int(response.getheader("Vantage-Age", "0")))
        return answer

    def _record_age(self, url: str, age: int) -> None:
        """Warns when answers become old, and tries another replica next."""
        if age and not self.age:
            log.warning("answers may be %d s old or more, because %s has had no leader since then", age, url)
        if age:
            self.avoid(url)
        self.age = age

    def _connection(self, url: str) -> _Connection:
        """Returns this thread's connection to a replica. Raises ConnectionRefusedError if it cannot connect."""
        connections: dict[str, _Connection] = vars(self._local)
        if url not in connections:
            connections[url] = _Connection(url, _CONNECT_SECONDS)
        connection = connections[url]
        if not connection.sock:
            try:
                connection.token = token(url)
                connection.connect()
            except ssl.SSLCertVerificationError as error:
                raise VantageError(f"cannot trust {url}: {error.verify_message}. VANTAGE_CA must name ca.crt") from None
            except OSError as error:
                raise ConnectionRefusedError(url) from error
            connection.sock.settimeout(_RESPONSE_SECONDS)
        return connection


def _await_response(url: str, connection: http.client.HTTPConnection) -> None:
    """Waits for a response. Meanwhile it checks the replica's health, and raises OSError if the replica hangs."""
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        end = time.monotonic() + _RESPONSE_SECONDS
        while not selector.select(_HEALTH_CHECK_SECONDS):
            if time.monotonic() > end:
                raise TimeoutError(f"no answer within {_RESPONSE_SECONDS:.0f} s")
            with contextlib.closing(_Connection(url, 2 * _HEALTH_CHECK_SECONDS)) as probe:
                probe.request("GET", "/health")
                probe.getresponse().close()


class _Connection(http.client.HTTPConnection):
    """An HTTP or HTTPS connection that closes itself when its thread ends."""

    def __init__(self, url: str, timeout: float) -> None:
        super().__init__(*address(url), timeout=timeout)
        self._tls = tls(url)
        self.token = ""

    def connect(self) -> None:
        super().connect()
        if self._tls:
            self.sock = self._tls.wrap_socket(self.sock, server_hostname=self.host)

    def __del__(self) -> None:
        self.close()
