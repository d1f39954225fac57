"""Provides JSON-RPC over WebSockets for `ryu.app.wsgi`. Like Ryu, it needs the package tinyrpc."""

from os_ken.lib import hub
from tinyrpc import RPCError
from tinyrpc.client import RPCClient
from tinyrpc.dispatch import RPCDispatcher
from tinyrpc.dispatch import public as rpc_public  # noqa: F401
from tinyrpc.protocols.jsonrpc import JSONRPCProtocol


def _text(message) -> str:
    """Newer versions of tinyrpc write bytes, but a browser expects a text frame."""
    return message.decode() if isinstance(message, bytes) else message


class WebSocketRPCServer:
    """Lets a browser call the methods of an object that are marked with `rpc_public`."""

    def __init__(self, ws, rpc_callback):
        self.ws, self.dispatcher = ws, RPCDispatcher()
        self.dispatcher.register_instance(rpc_callback)

    def serve_forever(self):
        for message in iter(self.ws.wait, None):
            try:
                response = self.dispatcher.dispatch(JSONRPCProtocol().parse_request(message))
            except RPCError as error:
                response = error.error_respond()
            if response is not None:
                self.ws.send(_text(response.serialize()))


class WebSocketRPCClient(RPCClient):
    """Calls methods in a browser, through `get_proxy()`. It is its own transport."""

    def __init__(self, ws):
        super().__init__(JSONRPCProtocol(), self)
        self.ws, self.queue = ws, hub.Queue()

    def send_message(self, message, expect_reply=True):
        self.ws.send(_text(message))
        reply = self.queue.get() if expect_reply else ""
        if reply is None:
            self.queue.put(None)
            raise ConnectionError("the browser has closed the WebSocket")
        return reply

    def serve_forever(self):
        try:
            for message in iter(self.ws.wait, None):
                self.queue.put(message)
        finally:
            self.queue.put(None)
