"""A Ryu app for the tests. It extends the learning switch, and offers its topology through REST."""

import json

from ryu.app import simple_switch_13
from ryu.app.wsgi import ControllerBase, Response, WebSocketRPCServer, WSGIApplication, route, rpc_public, websocket
from ryu.base import app_manager
from ryu.lib import hub
from ryu.topology.api import get_link


class Observer(simple_switch_13.SimpleSwitch13):
    _CONTEXTS = {"wsgi": WSGIApplication}

    def __init__(self, *arguments, **contexts):
        super().__init__(*arguments, **contexts)
        assert isinstance(self, app_manager.RyuApp)
        contexts["wsgi"].register(Links, {"app": self})
        hub.spawn(self.logger.info, "a thread of the app runs")

    @rpc_public
    def greet(self):
        return "hello"


class Links(ControllerBase):
    @route("links", "/links/{dpid}", methods=["GET"], requirements={"dpid": r"\d+"})
    def list_peers(self, request, dpid):
        peers = sorted(link.dst.dpid for link in get_link(self.data["app"], int(dpid)))
        return Response(content_type="application/json", body=json.dumps(peers))

    @websocket("rpc", "/rpc")
    def serve(self, ws):
        WebSocketRPCServer(ws, self.data["app"]).serve_forever()
