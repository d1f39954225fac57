"""Waiting until the cluster knows the network, with a fake API."""

from __future__ import annotations

import json
import os
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from unittest import mock

import cluster


class Api(ThreadingHTTPServer):
    """A fake API that reports one more link at each request."""

    def __init__(self, switches: int, links: int) -> None:
        self.switches, self.links, self.asked = switches, links, 0
        self.refusals, self.refusal = 0, 503
        self.pending_work: list[str] = []
        super().__init__(("127.0.0.1", 0), Answer)


class Answer(BaseHTTPRequestHandler):
    """One request to the API."""

    server: Api

    def do_GET(self) -> None:
        """Returns switches, links or the pending work, after the refusals."""
        if self.server.refusals:
            self.server.refusals -= 1
            self.send_error(self.server.refusal)
            return
        kind = self.path.rsplit("/", 1)[-1]
        if kind == "switches":
            rows: list[Any] = [{"connected": i < self.server.switches} for i in range(5)]
        elif kind == "convergence":
            kind, rows = "pendingWork", self.server.pending_work
        else:
            self.server.asked += 1
            rows = [{} for _ in range(min(self.server.asked, 2 * self.server.links))]
        body = json.dumps({kind: rows}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        """Logs nothing."""


class ArgumentsTest(unittest.TestCase):
    """What people write after `--controller vantage`, as Mininet passes it on."""

    def test_should_refuse_what_it_does_not_know_and_say_why(self) -> None:
        for positional, named, part in (
            ((3, 7), {}, "unknown argument 7"),
            ((0,), {}, "replicas must be from 1 to 9, got 0"),
            (("three",), {}, "got 'three'"),
            ((3,), {"apps": "../x"}, "names of apps"),
            ((3,), {"at": "Chicago"}, "at=Chicago names 1 sites for 3 replicas"),
        ):
            with self.subTest(part), self.assertRaises(cluster.ClusterError) as caught:
                cluster.VantageCluster("c0", *positional, **named)
            self.assertIn(part, str(caught.exception))


class AwaitNetworkTest(unittest.TestCase):
    """The conditions for which mn waits before its first ping."""

    def wait(self, port: int, switches: int, links: int, deadline: float = 30) -> str | None:
        with mock.patch.object(cluster, "API_PORT", port), mock.patch.object(cluster, "_token", return_value="t"):
            with mock.patch.object(cluster, "NETWORK_DEADLINE_SECONDS", deadline):
                return cluster.await_network("127.0.0.1", switches, links)

    def api(self, switches: int, links: int) -> Api:
        api = Api(switches, links)
        threading.Thread(target=api.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(api.server_close)
        self.addCleanup(api.shutdown)
        return api

    def test_should_wait_until_both_directions_of_every_link_are_known(self) -> None:
        api = self.api(3, 2)
        self.assertIsNone(self.wait(api.server_port, 3, 2))
        self.assertEqual(api.asked, 4)

    def test_should_say_what_is_lacking_at_the_deadline(self) -> None:
        api = self.api(3, 1)
        api.asked = 2  # Reports all its links at once, however few requests fit before the deadline.
        self.assertEqual(self.wait(api.server_port, 5, 4, 0.3), "3 of 5 switches and 1 of 4 links known")

    def test_should_wait_for_a_known_network_to_converge(self) -> None:
        api = self.api(1, 0)
        api.pending_work = ["r1: the spanning tree is changing"]
        self.assertEqual(self.wait(api.server_port, 1, 0, 0.1), "r1: the spanning tree is changing")

    def test_should_go_on_waiting_when_a_busy_replica_refuses_to_answer(self) -> None:
        api = self.api(3, 2)
        api.refusals = 2
        self.assertIsNone(self.wait(api.server_port, 3, 2))

    def test_should_not_wait_for_another_controller(self) -> None:
        api = self.api(0, 0)
        api.refusals, api.refusal = 1, 404
        self.assertIsNone(self.wait(api.server_port, 3, 2))

    def test_should_not_wait_for_another_api(self) -> None:
        with mock.patch.object(cluster.json, "loads", return_value={"switches": "none"}):
            self.assertIsNone(self.wait(self.api(0, 0).server_port, 3, 2))

    def test_should_ask_the_replica_and_not_a_proxy(self) -> None:
        api = self.api(3, 1)
        with mock.patch.dict(os.environ, {"http_proxy": "http://127.0.0.1:1", "no_proxy": ""}):
            self.assertIsNone(self.wait(api.server_port, 3, 1, 1))

    def test_should_not_wait_for_a_cluster_without_an_api(self) -> None:
        api = Api(1, 1)
        api.server_close()
        self.assertIsNone(self.wait(api.server_port, 1, 1))


class LocationsTest(unittest.TestCase):
    """The locations that mn stores for the map."""

    def test_should_replace_its_own_locations_and_leave_those_of_others(self) -> None:
        here = {"site": "Denver", "latitude": 39.7, "longitude": 0}
        switches = [mock.Mock(dpid=f"{n:x}", params=params) for n, params in ((1, here), (2, here), (3, {}))]
        stored = [
            {"key": "place.0000000000000002", "value": '{"name": "Mine"}'},
            {"key": "place.0000000000000003", "value": '{"name": "Old", "by": "mininet"}'},
        ]
        with mock.patch.object(cluster, "_list", return_value=stored), mock.patch.object(cluster, "request") as api:
            cluster.store_locations("127.0.0.1", switches)
        sent = {(method, path[-1]): body for (_, path, method, body), _ in api.call_args_list}
        self.assertEqual(sorted(sent), [("DELETE", "3"), ("PUT", "1")])
        place = json.loads(json.loads(sent["PUT", "1"])["value"])
        self.assertEqual(place, {"name": "Denver", "latitude": 39.7, "longitude": 0, "by": "mininet"})


if __name__ == "__main__":
    unittest.main()
