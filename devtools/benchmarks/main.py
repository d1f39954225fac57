"""Measures Vantage beside other programs that do the same work, and prints one table. All of it takes about an hour.

Each program runs alone, with the same client. The exit code is 1 if a benchmark of this checkout cannot finish.
"""

from __future__ import annotations

import argparse
import functools
import json
import re
import shlex
import signal
import statistics
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import interfaces
import link_failures
import on_emulated_switches as emulated
import on_openvswitch as real
import python_apps
import sickness
import traffic
from programs import (
    CHECKOUT,
    BenchmarkError,
    Etcd,
    LocalCluster,
    NotStarted,
    OsKen,
    Program,
    PythonApp,
    RyuAlone,
    RyuOnVantage,
    SizedVantage,
    TestController,
    Vantage,
    VantageOverWan,
)

SIZES = (10, 100, 1_000, 5_000)
Table = dict[str, dict[str, float]]
"""The value of each figure, by program."""
Samples = dict[str, dict[str, list[float]]]
"""The same, with a value for each run."""


@dataclass
class Benchmark:
    measure: Callable[..., emulated.Figures]
    vantage: Callable[[str, Path], Vantage] = Vantage
    peers: list[Program] = field(default_factory=list)
    variants: list[tuple[object, ...]] = field(default_factory=lambda: [()])
    """Further arguments of `measure`. The programs start anew for each variant."""


BENCHMARKS = {
    each.measure.__name__.replace("_", "-"): each
    for each in (
        Benchmark(emulated.idle, SizedVantage, variants=[(3, 34), (7, 34), (3, 1_000)]),
        Benchmark(interfaces.interfaces, variants=[(4, 8, 40), (200, 2_000, 50_000)]),
        Benchmark(emulated.writes, peers=[Etcd()]),
        Benchmark(emulated.cluster_size, LocalCluster, [Etcd()], [(3, 3), (3, 12), (5, 5), (7, 7)]),
        Benchmark(
            emulated.packet_ins, functools.partial(Vantage, replicas=1, apps="learning-switch"), [TestController()]
        ),
        Benchmark(python_apps.python_apps, functools.partial(PythonApp, replicas=1, apps=""), [OsKen()]),
        Benchmark(real.ryu_apps, functools.partial(RyuOnVantage, apps=""), [RyuAlone()], [(0,), (20,)]),
        Benchmark(emulated.failover, NotStarted),
        Benchmark(real.rules, peers=[real.Ofctl(), real.Ofctl("--bundle")]),
        Benchmark(
            real.forwarding, peers=[real.FixedRules(), TestController()], variants=[("tree,2,8",), ("fattree,4",)]
        ),
        Benchmark(real.burst, functools.partial(Vantage, apps="reactive"), [TestController()]),
        Benchmark(real.repair),
        Benchmark(
            link_failures.protection,
            peers=[link_failures.Unprotected("without protection", CHECKOUT)],
            variants=[("ring,5",), ("abilene",), ("fattree,4",)],
        ),
        Benchmark(
            traffic.traffic,
            variants=[("fattree,4", pattern) for pattern in ("stride", "staggered", "random")]
            + [("abilene", "half"), ("ring,8", "half")],
        ),
        Benchmark(traffic.traffic_watch),
        Benchmark(real.seer, VantageOverWan, [VantageOverWan("without SEER", CHECKOUT, "off")]),
        Benchmark(
            real.seer_changes,
            functools.partial(VantageOverWan, apps="forwarding"),
            [VantageOverWan("without SEER", CHECKOUT, "off", "forwarding")],
        ),
        Benchmark(sickness.takeover, sickness.VulnerableVantage),
        Benchmark(real.latency, variants=[(False,), (True,)]),
        Benchmark(emulated.hosts),
        Benchmark(emulated.overload),
        Benchmark(emulated.growth, variants=[(size,) for size in SIZES]),
    )
}


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 20 or value == int(value) else f"{value:.1f}"


def markdown(table: Table, builds: list[str]) -> str:
    rows = [["", *builds, "peers"], ["---"] * (len(builds) + 2)]
    for figure, values in table.items():
        peers = ", ".join(f"{name} {number(value)}" for name, value in values.items() if name not in builds)
        rows.append([figure, *(number(values[name]) if name in values else "failed" for name in builds), peers])
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def plot(table: Table, builds: list[str], file: Path) -> None:
    """Draws the figures of the benchmark `growth` over the number of switches, if there are any."""
    charts: dict[str, dict[int, dict[str, float]]] = {}
    for figure, values in table.items():
        if match := re.fullmatch(r"(\d+) switches: (.*)", figure):
            charts.setdefault(match[2], {})[int(match[1])] = values
    if not charts:
        return
    from matplotlib.figure import Figure  # The import takes seconds.

    picture = Figure(figsize=(9, 6), layout="constrained")
    for axes, (title, by_size) in zip(picture.subplots(2, 2).flat, charts.items()):
        for build in builds:
            points = {size: values[build] for size, values in by_size.items() if build in values}
            axes.plot(points.keys(), points.values(), marker="o", label=build)
        axes.set(xscale="log", xlabel="switches", ylim=(0, None))
        axes.set_title(title, fontsize=10)
        axes.set_xticks(SIZES, map(number, SIZES))
        axes.legend()
    picture.savefig(file, dpi=90)


def run(benchmark: Benchmark, builds: dict[str, Path], seconds: float, samples: Samples) -> bool:
    """Adds the figures of one run to the samples. Returns whether this checkout has finished it."""
    finished = True
    for variant in benchmark.variants:
        for each in [benchmark.vantage(*build) for build in builds.items()] + benchmark.peers:
            program = each.for_variant(*variant)
            try:
                with program:
                    for figure, value in benchmark.measure(program, seconds, *variant):
                        samples.setdefault(figure, {}).setdefault(program.name, []).append(value)
                        print(f"  {program.name}: {figure}: {number(value)}", file=sys.stderr)
            except (BenchmarkError, OSError, subprocess.SubprocessError) as error:
                print(f"  {program.name} failed: {error}", file=sys.stderr)
                finished &= program.name != "Vantage"
    return finished


def main() -> int:
    listing = "".join(f"  {name:14}{each.measure.__doc__}\n" for name, each in BENCHMARKS.items())
    parser = argparse.ArgumentParser(
        prog="scripts/bench",
        description=__doc__,
        epilog=f"benchmarks:\n{listing}\nexample:\n  sudo scripts/bench idle writes --before ../older-checkout",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("names", nargs="*", metavar="BENCHMARK", help="what to measure (default: all)")
    parser.add_argument("--before", type=Path, metavar="DIR", help="measures another checkout of Vantage too")
    parser.add_argument("--seconds", type=float, default=15, help="length of one measurement (default: 15)")
    parser.add_argument("--runs", type=int, default=1, help="reports the medians of this many runs (default: 1)")
    parser.add_argument("--no-peers", action="store_true", help="measures only Vantage")
    parser.add_argument(
        "--out",
        type=Path,
        default=CHECKOUT / "target/bench",
        metavar="DIR",
        help="for the table, data, plot and command (default: target/bench)",
    )
    parser.add_argument("--json", action="store_true", help="prints JSON instead of the table")
    options = parser.parse_args()
    for name in set(options.names) - BENCHMARKS.keys():
        parser.error(f"there is no benchmark {name}. Choose from {', '.join(BENCHMARKS)}")
    if options.before and not (options.before / "vantage").is_file():
        parser.error(f"--before: {options.before} is not a checkout of Vantage")
    if not options.seconds >= 1 or options.runs < 1:
        parser.error("--seconds and --runs must be at least 1")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    builds = {"Vantage": CHECKOUT} | ({"before": options.before.resolve()} if options.before else {})
    for checkout in builds.values():
        subprocess.run([checkout / "vantage", "build"], check=True)

    samples: Samples = {}
    finished = True
    options.out.mkdir(parents=True, exist_ok=True)
    (options.out / "command.txt").write_text(shlex.join([parser.prog, *sys.argv[1:]]) + "\n")
    for name in options.runs * (options.names or [*BENCHMARKS]):
        benchmark = BENCHMARKS[name]
        print(f"{name}: {benchmark.measure.__doc__} ...", file=sys.stderr)
        benchmark.peers = [] if options.no_peers else benchmark.peers
        finished &= run(benchmark, builds, options.seconds, samples)
        table = {figure: {who: statistics.median(runs) for who, runs in by.items()} for figure, by in samples.items()}
        (options.out / "figures.json").write_text(json.dumps(samples, indent=2) + "\n")
        (options.out / "table.md").write_text(markdown(table, [*builds]))
    plot(table, [*builds], options.out / "growth.png")
    print(json.dumps(table) if options.json else markdown(table, [*builds]))
    print(f"The results are in {options.out}", file=sys.stderr)
    return 0 if finished else 1


if __name__ == "__main__":
    sys.exit(main())
