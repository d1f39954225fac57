"""Checks the Gymnasium environment with the real simulator."""

import importlib
from pathlib import Path

import pytest
from vantage_sdn import VantageError

pytestmark = pytest.mark.slow
DOWNLOADED = Path(__file__).resolve().parents[2] / "target/downloads/lib/python3.10/site-packages"


@pytest.fixture
def make(monkeypatch):
    monkeypatch.syspath_prepend(DOWNLOADED)
    return lambda **keys: importlib.import_module("gymnasium").make("vantage_sdn.gym:vantage/Placement-v0", **keys)


def play(env, action):
    env.reset(seed=3)
    total, truncated = 0.0, False
    while not truncated:
        _, reward, _, truncated, info = env.step(action)
        total += reward
    return total, info["mean_ms"]


def test_should_pass_gymnasiums_checks_and_reward_a_good_leader(make):
    events = [{"at": "0s", "replica": "r1", "delay": "50ms"}]
    with make(topology="ring,3", duration="5s", warm_up="0s", events=events) as env:
        importlib.import_module("gymnasium.utils.env_checker").check_env(env.unwrapped)

        (bad, bad_ms), (good, good_ms) = play(env, [0, 0, 0]), play(env, [1, 1, 2])

    assert good_ms < 10 and bad_ms > 100
    assert bad / good == pytest.approx(bad_ms / good_ms)
    assert bad < good < 0


def test_should_name_a_wrong_key(make):
    with pytest.raises(VantageError, match="senario is not a key"):
        make(senario="cpu")
