"""Tests the pings between all pairs of hosts, without a network."""

from __future__ import annotations

import threading
import time
import unittest
from typing import Any

import echoes
from echoes import Echo


class FakeEngine:
    """Immediately answers the echoes that a rule lets through."""

    def __init__(self, answers: Any) -> None:
        self.changed = threading.Condition()
        self.answers = answers
        self.sent: list[Echo] = []
        self.flying = self.most_flying = 0

    def send(self, source: str, target: str) -> Echo:
        echo = Echo(source, target, len(self.sent), time.monotonic())
        self.sent.append(echo)
        if self.answers(source, target, sum(e.source == source and e.target == target for e in self.sent)):
            echo.replied = time.monotonic()
        else:
            self.flying += 1
            self.most_flying = max(self.most_flying, self.flying)
        return echo

    def forget(self, gone: Any) -> None:
        self.flying -= len(list(gone))


class SweepTest(unittest.TestCase):
    """The report of a ping of all pairs."""

    PAIRS = [(f"h{i}", f"h{j}", f"10.0.0.{j}") for i in range(1, 5) for j in range(1, 5) if i != j]

    def sweep(self, engine: FakeEngine, parallel: int = 4, seconds: float = 20) -> echoes.Sweep:
        return echoes.sweep(engine, self.PAIRS, 0.01, parallel, time.monotonic() + seconds)  # type: ignore

    def test_should_count_every_pair_once(self) -> None:
        done = self.sweep(FakeEngine(lambda *_: True))
        self.assertEqual((done.sent, done.received, done.lost), (12, 12, []))

    def test_should_report_loss_and_name_the_pairs(self) -> None:
        engine = FakeEngine(lambda source, target, n: source != "h2")
        done = self.sweep(engine)
        self.assertEqual((done.sent, done.received), (12, 9))
        self.assertEqual(sorted(done.lost), [("h2", "h1"), ("h2", "h3"), ("h2", "h4")])
        self.assertLessEqual(engine.most_flying, 4)
        self.assertEqual(engine.flying, 0)

    def test_should_not_repeat_a_lost_ping(self) -> None:
        engine = FakeEngine(lambda source, target, n: n == 2)
        done = self.sweep(engine)
        self.assertEqual((done.sent, done.received, len(engine.sent)), (12, 0, 12))

    def test_should_stop_at_the_deadline_and_say_what_was_not_sent(self) -> None:
        done = self.sweep(FakeEngine(lambda *_: False), parallel=1, seconds=0.1)
        self.assertEqual((done.received, done.sent + done.unsent), (0, 12))
        self.assertEqual(len(done.lost), done.sent)


if __name__ == "__main__":
    unittest.main()
