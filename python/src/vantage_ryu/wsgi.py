"""Provides `ryu.app.wsgi`, with which apps offer a REST API and WebSockets. It builds on WebOb and Routes."""

import functools
import importlib
import ipaddress
from urllib.parse import urlsplit

import routes
import webob
import webob.dec
import webob.exc
from os_ken import cfg
from os_ken.lib import hub
from webob import Request  # noqa: F401

cfg.CONF.register_cli_opts(
    [
        cfg.StrOpt("wsapi-host", default="127.0.0.1", help="Address of the apps' REST API, which has no password."),
        cfg.IntOpt("wsapi-port", default=8080, help="Port of the apps' REST API."),
    ]
)


class Response(webob.Response):
    """A response whose body may be text, whatever its content type is."""

    def __init__(self, *arguments, charset="UTF-8", **options):
        super().__init__(*arguments, charset=charset, **options)


def route(name, path, methods=None, requirements=None):
    """Marks a method of a controller as the handler of a path, such as `/hosts/{mac}`."""

    def mark(method):
        method.route = {"name": name, "path": path, "methods": methods, "requirements": requirements or {}}
        return method

    return mark


def websocket(name, path):
    """Marks a method of a controller as the handler of a WebSocket, which it gets as its argument."""

    def mark(method):
        @route(name, path)
        @functools.wraps(method)
        def upgrade(controller, req, **_):
            def serve(ws):
                controller.parent.websocketmanager.add_connection(ws)
                try:
                    method(controller, ws)
                finally:
                    controller.parent.websocketmanager.delete_connection(ws)

            return hub.WebSocketWSGI(serve)

        return upgrade

    return mark


class WebSocketManager:
    """The open WebSockets of all apps."""

    def __init__(self):
        self._connections = []
        self.add_connection, self.delete_connection = self._connections.append, self._connections.remove

    def broadcast(self, msg):
        for each in list(self._connections):
            each.send(msg)


def __getattr__(name):
    """Loads JSON-RPC only for the apps that use it, because it needs another package."""
    if name not in ("rpc_public", "WebSocketRPCClient", "WebSocketRPCServer"):
        raise AttributeError(f"ryu.app.wsgi has no {name}")
    return getattr(importlib.import_module("vantage_ryu.rpc"), name)


def _is_loopback(host) -> bool:
    try:
        return host == "localhost" or ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def _is_foreign(request) -> bool:
    """Returns whether another site's page has made the user's browser send a request."""
    urls = "//" + request.host, request.headers.get("Origin", "//localhost")
    return not all(_is_loopback(host) or host == "0.0.0.0" for host in (urlsplit(url).hostname for url in urls))


class ControllerBase:
    """The base class of request handlers. Each request gets a new instance."""

    def __init__(self, req, link, data, **config):
        self.req, self.link, self.data, self.parent = req, link, data, None
        vars(self).update(config)

    def __call__(self, req):
        arguments = {name: value for name, value in req.urlvars.items() if name not in ("action", "controller")}
        getattr(self, "__before__", lambda: None)()
        return getattr(self, req.urlvars.get("action", "index"))(req, **arguments)


class WSGIApplication:
    """The context `wsgi` of an app. Add routes with `register`, or directly to `mapper`."""

    def __init__(self, **config):
        self.config = config
        self.mapper = routes.Mapper()
        self.websocketmanager = WebSocketManager()
        self.registory = {}  # Apps use Ryu's spelling.

    def register(self, controller, data=None):
        """Adds the routes of a controller class. Its instances get `data`."""
        self.registory[controller.__name__] = data
        for action in dir(controller):
            if isinstance(found := getattr(getattr(controller, action), "route", None), dict):
                self.mapper.connect(
                    found["name"],
                    found["path"],
                    controller=controller,
                    action=action,
                    requirements=found["requirements"],
                    conditions={"method": found["methods"]} if found["methods"] else {},
                )

    @webob.dec.wsgify
    def __call__(self, request):
        if _is_loopback(cfg.CONF.wsapi_host) and _is_foreign(request):
            return webob.exc.HTTPForbidden("The Host or Origin is not this machine. See the option --wsapi-host.")
        match = self.mapper.match(environ=request.environ)
        if not match:
            return webob.exc.HTTPNotFound()
        request.urlvars = match
        links = routes.URLGenerator(self.mapper, request.environ)
        handler = match["controller"](request, links, self.registory.get(match["controller"].__name__), **self.config)
        handler.parent = self
        return handler(request)


def start_service(manager):
    """Returns a function that serves the REST API, or None if no app has asked for the context."""
    for context in manager.contexts.values():
        if isinstance(context, WSGIApplication):
            return hub.WSGIServer((cfg.CONF.wsapi_host, cfg.CONF.wsapi_port), context).serve_forever
    return None
