"""Injects faults into three real replicas with Open vSwitch, and judges the packets of the hosts meanwhile.

It needs root, and runs in namespaces of its own. The exit code is 1 after a violation, and 2 if the test itself fails.
"""

from __future__ import annotations

import argparse
import dataclasses
import itertools
import json
import os
import random
import signal
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from servers import ADDRESSES, LAUNCHER, PARTITIONS, Etcd, Servers, SiteError, Store, Vantage, within
from trial import Trial

ROW = "{:>6}  {:8}  {:34}  {:>13}  {:>6}  {:>6}  {}"
MAX_PAUSE_SECONDS = 20


def print_timeline(vantage: Vantage, options: argparse.Namespace) -> int:
    print(f"Starting the site, with seed {options.seed}. The logs go to {vantage.logs}", file=sys.stderr)
    trial, violations = Trial(vantage, options.seed), 0
    if not options.json:
        print(ROW.format("TIME", "STRATEGY", "FAULT", "LOST", "LEAKED", "CHANGE", "VERDICT"))
    for each in itertools.islice(trial.episodes(), options.faults):
        violations += len(each.violations)
        change = "-" if each.change_seconds is None else f"{each.change_seconds:.1f} s"
        results = f"{each.lost} of {each.sent}", each.passed_although_denied, change, ", ".join(each.violations) or "ok"
        row = ROW.format(f"{each.second:.0f} s", each.strategy, each.fault, *results)
        print(json.dumps(dataclasses.asdict(each)) if options.json else row, flush=True)
        if time.monotonic() - trial.began > 60 * options.minutes:
            break
    return 1 if violations else 0


def write_pause(store: Store, at: str) -> float | None:
    start = time.monotonic()
    return time.monotonic() - start if within(MAX_PAUSE_SECONDS, lambda: store.write(at)) else None


def print_write_pauses(store: Store, as_json: bool) -> None:
    """Prints how long the two followers A and B cannot write after each kind of partition."""
    for text, cut in PARTITIONS.items():
        store.restore()
        time.sleep(8)  # TCP needs a while to recover from the previous partition.
        leader = store.leader()
        followers = [name for name in ADDRESSES if name != leader]
        cut(store.servers, leader, *followers)
        with ThreadPoolExecutor() as pool:
            pauses = list(pool.map(write_pause, [store, store], followers))
        fault = text.format("the leader", "A")
        at_a, at_b = (f"over {MAX_PAUSE_SECONDS} s" if each is None else f"{each:.1f} s" for each in pauses)
        line = f"{store.name:8}  {fault:34}  at A: {at_a:10}  at B: {at_b}"
        print(json.dumps({"store": store.name, "fault": fault, "seconds": pauses}) if as_json else line, flush=True)
    store.send_signal(signal.SIGKILL, *ADDRESSES)


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="scripts/devtools fault-test --live",
        description=__doc__,
        epilog="example:\n  sudo scripts/devtools fault-test --live --minutes 20",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("--minutes", type=float, default=3, help="how long to start new faults (default: 3)")
    parser.add_argument("--faults", type=int, help="ends after this many faults, even if there is time left")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="chooses the faults and victims")
    parser.add_argument("--write-pauses", action="store_true", help="compares the pauses of writes with etcd instead")
    parser.add_argument("--json", action="store_true", help="prints a JSON object for each fault, one per line")
    options = parser.parse_args()
    logs = LAUNCHER.parent / "target" / "live-faults"
    logs.mkdir(parents=True, exist_ok=True)
    for old in logs.glob("*.log"):
        old.unlink()
    os.chdir(tempfile.mkdtemp())  # This /tmp ends with the namespaces, and so do all processes.
    try:
        servers = Servers()
        if not options.write_pauses:
            return print_timeline(Vantage(servers, logs), options)
        for store in (Vantage(servers, logs), Etcd(servers, logs)):
            print_write_pauses(store, options.json)
        return 0
    except SiteError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
