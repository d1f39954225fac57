"""Tests the behaviours of apps in the kit. devtools/e2e/test_apps_live.py tests the same ones in a real cluster."""

import itertools
from pathlib import Path

import behaviours
import pytest
from vantage_sdn import App, VantageError
from vantage_sdn.testing import Network

EXAMPLES = Path(__file__).parents[1] / "examples"
APPS = sorted(file.name for file in EXAMPLES.glob("*.py") if "app.run()" in file.read_text())


@pytest.mark.slow
@pytest.mark.parametrize("behaviour", behaviours.ALL)
def test_should_behave_in_the_kit(behaviour):
    with Network("ring,3", built_in=["forwarding", "intents"]) as net:
        net.until(net.ping_all)
        behaviour(net)


def test_should_keep_a_tested_app_from_a_real_controller():
    with pytest.raises(VantageError, match="only inside"):
        App("early").map("visits")["h1"] = 1


@pytest.mark.release
def test_should_combine_each_pair_of_examples_in_both_orders():
    with Network("linear,3", built_in=["forwarding"]) as net:
        for pair in itertools.permutations(APPS, 2):
            stops = []
            for count, file in enumerate(pair, 1):
                stops.append(net.start(EXAMPLES / file))
                is_open = "firewall.py" not in pair[:count]
                assert net.ping("h1", "h2", timeout=10), pair
                assert net.reaches("h1", "h3", "tcp/80", timeout=10 if is_open else 0.3) == is_open, pair
            for stop in stops:
                stop()
