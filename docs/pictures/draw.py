#!/usr/bin/env python3
"""Draws the pictures of the documentation: python3 docs/pictures/draw.py"""

from __future__ import annotations

from pathlib import Path

STYLE = """
  text { font: 14px system-ui, sans-serif; fill: #1c2430; }
  .small { font-size: 12px; fill: #5a6575; }
  .bold { font-weight: 600; }
  .middle { text-anchor: middle; }
  .end { text-anchor: end; }
  .box { fill: #f3f5f8; stroke: #7c8896; }
  .leads { fill: #0b5cad; stroke: #0b5cad; }
  text.on { fill: #ffffff; font-weight: 600; }
  .line { stroke: #7c8896; fill: none; }
  .main { stroke: #0b5cad; stroke-width: 2.5; fill: none; }
  .wait { fill: #f2c14e; fill-opacity: .35; stroke: none; }
  .faint { stroke-dasharray: 4 4; }
  .paper { fill: #ffffff; }
  .tip { fill: #7c8896; }
  .maintip { fill: #0b5cad; }
  @media (prefers-color-scheme: dark) {
    .paper { fill: #131416; }
    text { fill: #dfe5ec; }
    .small { fill: #9aa7b6; }
    .box { fill: #1e242c; }
    .leads { fill: #7db8f5; stroke: #7db8f5; }
    text.on { fill: #10151b; }
    .main { stroke: #7db8f5; }
    .maintip { fill: #7db8f5; }
  }
"""


class Picture:
    """An SVG file under construction; coordinates are pixels."""

    def __init__(self, name: str, width: int, height: int, title: str) -> None:
        self.name = name
        self.parts = [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}"'
            f' role="img">\n<title>{title}</title>\n<style>{STYLE}</style>\n'
            '<rect class="paper" width="100%" height="100%"/>\n'
            '<defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8"'
            ' markerUnits="userSpaceOnUse" orient="auto-start-reverse"><path class="tip" d="M0 0L8 4L0 8z"/></marker>\n'
            '<marker id="maintip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="11" markerHeight="11"'
            ' markerUnits="userSpaceOnUse" orient="auto-start-reverse">'
            '<path class="maintip" d="M0 0L8 4L0 8z"/></marker></defs>\n'
        ]

    def text(self, x: float, y: float, words: str, kind: str = "") -> None:
        self.parts.append(f'<text class="{kind}" x="{x}" y="{y}">{words}</text>\n')

    def box(self, x: float, y: float, width: float, height: float, kind: str = "box") -> None:
        self.parts.append(f'<rect class="{kind}" x="{x}" y="{y}" width="{width}" height="{height}" rx="6"/>\n')

    def line(self, x1: float, y1: float, x2: float, y2: float, kind: str = "line", tip: str = "") -> None:
        marker = f' marker-end="url(#{tip})"' if tip else ""
        self.parts.append(f'<path class="{kind}" d="M{x1} {y1}L{x2} {y2}"{marker}/>\n')

    def bracket(self, x1: float, x2: float, y: float, via: float) -> None:
        """Draws a round trip between two points at height y, along the height `via`."""
        tips = 'marker-start="url(#maintip)" marker-end="url(#maintip)"'
        self.parts.append(f'<path class="main" d="M{x1} {y}V{via}H{x2}V{y}" {tips}/>\n')

    def save(self) -> None:
        Path(__file__).with_name(self.name).write_text("".join(self.parts) + "</svg>\n", encoding="utf-8")


def partitions() -> None:
    """Every replica has all partitions and leads one; the leader is the master of the switches."""
    picture = Picture("partitions.svg", 720, 330, "Three replicas, each with all partitions; each leads one")
    for i in range(3):
        left = 20 + 240 * i
        picture.box(left, 30, 200, 110)
        picture.text(left + 100, 55, f"replica r{i + 1}", "middle bold")
        for p in range(3):
            leads = p == i
            picture.box(left + 12 + 60 * p, 75, 54, 46, "leads" if leads else "box")
            picture.text(left + 39 + 60 * p, 95, f"p{p + 1}", "middle on" if leads else "middle")
            role, kind = ("leads", "middle on small") if leads else ("follows", "middle small")
            picture.text(left + 39 + 60 * p, 112, role, kind)
        for s in range(3):
            kind, tip = ("main", "maintip") if s == i else ("line faint", "")
            picture.line(left + 39 + 60 * s, 140, 120 + 240 * s + 20 * (i - s), 236, kind, tip)
    for i in range(2):
        picture.line(220 + 240 * i, 60, 260 + 240 * i, 60)
    for s in range(3):
        left = 50 + 240 * s
        picture.box(left, 240, 140, 44)
        picture.text(left + 70, 267, f"switches of p{s + 1}", "middle")
        if s < 2:
            picture.line(left + 140, 262, left + 240, 262)
    picture.text(
        20, 316, "A thick line connects switches to their master. Dashed lines are standby connections.", "small"
    )
    picture.save()


Step = tuple[int, int, str, str]
"""From, to, words, kind: main, line, or note for words at the first alone."""


def sequence(name: str, title: str, actors: list[str], steps: list[Step], waits: tuple[int, int] | None = None) -> None:
    """Messages between actors, from top to bottom; `waits` are the steps between which changes wait."""
    gap, top, row = 172, 60, 38
    width, height = gap * len(actors) + 20, top + row * len(steps) + 24
    picture = Picture(name, width, height, title)
    xs = [gap // 2 + 10 + gap * i for i in range(len(actors))]
    if waits:
        first, last = waits
        picture.box(xs[0] - 70, top + row * first - 12, 70, row * (last - first), "wait")
    for x, actor in zip(xs, actors):
        picture.line(x, 44, x, height - 8, "line faint")
        picture.box(x - 70, 12, 140, 32)
        picture.text(x, 33, actor, "middle bold")
    for i, (source, target, words, kind) in enumerate(steps):
        y = top + row * i + 22
        if kind == "note":
            picture.text(xs[source] + 8, y, words, "small")
            continue
        picture.line(xs[source], y, xs[target], y, kind, "maintip" if kind == "main" else "tip")
        # Between the first two lines that it crosses, so that none runs through it.
        middle = xs[source] + (gap / 2 if target > source else -gap / 2)
        picture.text(middle, y - 6, words, "middle small")
    picture.save()


def seer() -> None:
    """Measure, report, predict, move."""
    title = "Every replica measures and reports to the others; one predicts, compares and moves"
    picture = Picture("seer.svg", 720, 210, title)
    boxes = [
        ("Measure", "delays, load, requests", "every replica"),
        ("Report", "ten times a second", "every replica"),
        ("Predict", "a time for each leader", "the elector"),
        ("Move", "if it is worth it", "the elector"),
    ]
    for i, (what, how, who) in enumerate(boxes):
        left = 10 + 178 * i
        picture.box(left, 40, 158, 76, "box" if i < 3 else "leads")
        on = " on" if i == 3 else ""
        picture.text(left + 79, 70, what, "middle bold" + on)
        picture.text(left + 79, 94, how, "middle small" + on)
        picture.text(left + 79, 28, who, "middle small")
        if i < 3:
            picture.line(left + 159, 78, left + 177, 78, "main", "maintip")
    picture.parts.append('<path class="main" d="M623 118V165H89V120" marker-end="url(#maintip)"/>\n')
    picture.text(356, 188, "measured response times correct the next prediction", "middle small")
    picture.save()


def leader_placement() -> None:
    """Draws the same request under a distant and under a near leader."""
    picture = Picture("leader-placement.svg", 720, 340, "The place of the leader decides the response time")
    cities = {"Seattle": 70, "Chicago": 290, "New York": 480}
    switch = 660
    for top, leader, to_leader, to_majority in ((0, "Seattle", 60, 40), (175, "New York", 2, 20)):
        total = f"{to_leader} + {to_majority} = {to_leader + to_majority} ms"
        picture.text(10, top + 18, f"Leader in {leader}: {total}", "bold")
        for city, x in cities.items():
            on = " on" if city == leader else ""
            picture.box(x - 55, top + 60, 110, 44, "leads" if on else "box")
            picture.text(x, top + 79, city, "middle" + on)
            picture.text(x, top + 96, "leader" if on else "follower", "middle small" + on)
        picture.box(switch - 40, top + 60, 80, 44)
        picture.text(switch, top + 87, "switch", "middle")
        at, follower = cities[leader], cities["Chicago"]
        picture.bracket(switch, at, top + 58, top + 42)
        picture.text((switch + at) / 2, top + 36, f"to the leader and back: {to_leader} ms", "middle small")
        picture.bracket(at, follower, top + 106, top + 124)
        picture.text((at + follower) / 2, top + 142, f"to a majority and back: {to_majority} ms", "middle small")
    picture.save()


Module = tuple[str, int]
"""The name of a module, and its lines of Java without comments and blank lines."""


if __name__ == "__main__":
    partitions()
    sequence(
        "rule.svg",
        "What happens to a rule, from the request to its confirmation",
        ["caller", "leader", "other replicas", "switch"],
        [
            (0, 1, "rule", "main"),
            (1, 2, "store this rule", "main"),
            (2, 1, "a majority has it on disk", "main"),
            (1, 0, "committed", "main"),
            (1, 3, "rule, then barrier", "main"),
            (3, 1, "done", "main"),
            (1, 0, "ADDED, if asked for", "line"),
        ],
    )
    sequence(
        "transfer.svg",
        "r1 hands partition p1 to r2 while changes wait",
        ["r1, leads p1", "r2", "r3", "switches of p1"],
        [
            (0, 0, "1 changes wait", "note"),
            (0, 1, "2 the rest of the log", "main"),
            (0, 1, "3 stand for election", "main"),
            (1, 2, "vote for me, term 8", "main"),
            (2, 1, "yes", "main"),
            (1, 3, "4 r2 is master in term 8", "main"),
            (0, 1, "5 the waiting changes", "main"),
        ],
        waits=(0, 7),
    )
    seer()
    leader_placement()
