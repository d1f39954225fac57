"""Answers the REST requests for an app's own operations."""

from __future__ import annotations

import asyncio
import concurrent.futures
import dataclasses
import inspect
import json
import re
import threading
from collections.abc import Callable
from typing import Any
from urllib.parse import unquote

from .model import Json

_METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE")
_MAX_RESPONSE_BYTES = 400_000
_MAX_THREADS = 32


@dataclasses.dataclass(frozen=True)
class Request:
    """An HTTP request for an operation of `App.route`."""

    parameters: dict[str, str]
    """Those of the query, and the parts of the path that the operation has in braces."""
    body: str

    def json(self) -> Any:
        """Returns the parsed body. If that is not JSON, the client gets the status 400."""
        return json.loads(self.body)


@dataclasses.dataclass(frozen=True)
class Response:
    """What an operation returns to choose its status, as in `Response(201, {"id": 7})`."""

    status: int
    """From 200 to 599."""
    body: Any = None
    """It is sent as JSON. With a status from 400 on, a string becomes the message of an error."""

    def __post_init__(self) -> None:
        if not 200 <= self.status <= 599:
            raise OverflowError(f"the status must be from 200 to 599, not {self.status}")


class Routes:
    """The operations of one app."""

    def __init__(self) -> None:
        self._handlers: dict[str, Callable[[Request], Any]] = {}
        self._free_threads = threading.Semaphore(_MAX_THREADS)

    def add(self, method: str, path: str, handler: Callable[[Request], Any]) -> None:
        if method.upper() not in _METHODS:
            raise ValueError(f"the method must be one of {', '.join(_METHODS)}, but got {method!r}")
        self._handlers[f"{method.upper()} {path.strip('/')}"] = handler

    async def answer(self, request: Json) -> tuple[int, str]:
        """Returns the status and the body. An unexpected exception of the handler is passed on."""
        try:
            handler, argument = self._find(request)
            result = (
                handler(argument) if inspect.iscoroutinefunction(handler) else await self._on_thread(handler, argument)
            )
            result = await result if inspect.isawaitable(result) else result
        except LookupError as error:
            return 404, f"not found: {error}"
        except ValueError as error:
            return 400, str(error)
        response = result if isinstance(result, Response) else Response(200, result)
        if response.status >= 400 and isinstance(response.body, str):
            return response.status, response.body
        body = json.dumps(response.body, default=lambda it: vars(it) if dataclasses.is_dataclass(it) else list(it))
        if len(body) > _MAX_RESPONSE_BYTES:
            raise OverflowError(f"a response may have {_MAX_RESPONSE_BYTES} bytes, but this one has {len(body)}")
        return response.status, body

    async def _on_thread(self, handler: Callable[[Request], Any], request: Request) -> Any:
        """Uses no thread pool, because Python would wait for a hung function when the app ends."""
        if not self._free_threads.acquire(blocking=False):
            return Response(503, f"{_MAX_THREADS} operations of the app have not returned yet. Try again later")
        result: concurrent.futures.Future[Any] = concurrent.futures.Future()
        result.set_running_or_notify_cancel()

        def run() -> None:
            try:
                result.set_result(handler(request))
            except BaseException as error:
                result.set_exception(error)
            finally:
                self._free_threads.release()

        threading.Thread(target=run, name="route", daemon=True).start()
        return await asyncio.wrap_future(result)

    def _find(self, request: Json) -> tuple[Callable[[Request], Any], Request]:
        wanted = f"{request['method']} {request['path'].strip('/')}"
        for operation, handler in self._handlers.items():
            if found := re.fullmatch(re.sub(r"\\{(\w+)\\}", r"(?P<\1>[^/]+)", re.escape(operation)), wanted):
                in_path = {name: unquote(value) for name, value in found.groupdict().items()}
                return handler, Request({**request["parameters"], **in_path}, request["body"])
        raise LookupError(f"{wanted}. The app serves {list(self._handlers)}")
