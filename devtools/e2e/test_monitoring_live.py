"""Lets a real Prometheus scrape three replicas, with the alert rules and the dashboard that we ship. Needs root."""

from __future__ import annotations

import contextlib
import json
import subprocess
import urllib.parse
import urllib.request

import pytest
from harness import HOME, LAUNCHER, ScenarioProgram, eventually, kill_replica, printed

MONITORING = HOME / "packaging" / "monitoring"


def query(expression: str) -> list[dict]:
    url = "http://127.0.0.1:9099/api/v1/query?" + urllib.parse.urlencode({"query": expression})
    with contextlib.suppress(OSError), urllib.request.urlopen(url, timeout=10) as answer:
        return [each for each in json.load(answer)["data"]["result"] if each["value"][1] != "NaN"]
    return []


def alerts(state: str = ".*") -> set[str]:
    """Returns the alerts, except the one that depends on the speed of this machine."""
    selection = f'ALERTS{{alertstate=~"{state}",alertname!="VantageSlowCommits"}}'
    return {each["metric"]["alertname"] for each in query(selection)}


@pytest.mark.slow
@pytest.mark.cluster(replicas=3)
def test_should_fill_the_dashboard_and_alert_when_the_majority_is_lost(tmp_path):
    with contextlib.ExitStack() as cleanup:
        token = subprocess.check_output([LAUNCHER, "token", "create", "prometheus", "--role", "viewer"], text=True)
        (tmp_path / "prometheus.token").write_text(token)
        periods = "global: {scrape_interval: 1s, evaluation_interval: 1s}\n"
        rules = printed("monitoring", "rule_files").replace("/usr/share/vantage/monitoring", str(MONITORING))
        (tmp_path / "prometheus.yml").write_text(periods + printed("monitoring", "scrape_configs") + rules)
        prometheus = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data"]
        process = subprocess.Popen([*prometheus, "--web.listen-address=127.0.0.1:9099"], cwd=tmp_path)
        cleanup.callback(process.wait)
        cleanup.callback(process.kill)
        eventually(lambda: len(query("vantage_ready == 1")) == 3, "all replicas are scraped", 120)
        net = ScenarioProgram("linear,3")
        cleanup.callback(net.end)
        net.await_discovery()
        assert net.do("pingall")["received"] == 6

        for panel in json.loads((MONITORING / "dashboard.json").read_text())["panels"]:
            for target in panel["targets"]:
                expression = target["expr"].replace("$__rate_interval", "5m")
                eventually(lambda e=expression: bool(query(e)), f"data for {expression}", 60)
        request = urllib.request.Request(
            "http://127.0.0.1:8181/metrics", None, {"Authorization": f"Bearer {token}".strip()}
        )
        with urllib.request.urlopen(request, timeout=30) as metrics:
            subprocess.run(["promtool", "check", "metrics"], input=metrics.read(), check=True)
        eventually(lambda: not alerts(), "no alert", 60)

        kill_replica("r1")
        eventually(lambda: alerts() == {"VantageReplicaDown"}, "only a warning for one replica", 60)
        kill_replica("r2")
        eventually(lambda: "VantageNoMajority" in alerts("firing"), "the alert about the majority", 60)
