"""The record of a run: the claim on the machine, and what a crash leaves. Needs neither root nor a network."""

from __future__ import annotations

import contextlib
import os
import subprocess
import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

import leftovers
from leftovers import Ledger, NetworkBusyError


class LedgerTest(unittest.TestCase):
    """Claiming, recording and cleaning up; removals are only recorded."""

    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)
        self.cleanup = contextlib.ExitStack()
        self.addCleanup(self.cleanup.close)
        self.removed: list[list[dict[str, object]]] = []
        self.cleanup.enter_context(mock.patch.object(leftovers, "remove", self.removed.append))
        self.cleanup.enter_context(mock.patch.object(leftovers, "_refuse_foreign_switches"))
        self.cleanup.enter_context(mock.patch.object(leftovers, "_remove_dead_mininet"))
        self.cleanup.enter_context(mock.patch.object(leftovers, "ensure_open_vswitch"))
        self.marked = self.cleanup.enter_context(mock.patch.object(leftovers, "marked_bridges", return_value=[]))
        self.cleanup.enter_context(mock.patch.dict(os.environ))

    def ledger(self) -> Ledger:
        ledger = Ledger(self.directory)
        self.addCleanup(ledger.clean_up)
        return ledger

    def test_should_refuse_a_second_claim_and_name_the_process(self) -> None:
        self.ledger().claim()
        with self.assertRaises(NetworkBusyError) as caught:
            self.ledger().claim()
        self.assertIn(f"process {os.getpid()}", str(caught.exception))

    def test_should_clean_up_on_any_thread(self) -> None:
        ledger = self.ledger()
        ledger.claim()
        with ThreadPoolExecutor() as other:
            other.submit(ledger.clean_up).result()
        self.assertFalse(ledger.claimed)

    def test_should_remove_what_was_noted_and_give_the_machine_back(self) -> None:
        ledger = self.ledger()
        ledger.claim()
        ledger.bridge("s1")
        ledger.cluster("/bin/launcher", "/tmp/x", True)
        ledger.clean_up()
        ledger.clean_up()
        self.assertEqual(len(self.removed), 1)
        self.assertEqual(self.removed[0][0], {"run": ledger.run_id})
        self.assertEqual(self.removed[0][1], {"bridge": "s1"})
        self.assertEqual(self.removed[0][2]["directory"], "/tmp/x")
        self.ledger().claim()
        self.assertEqual(len(self.removed), 1)

    def test_should_remove_what_a_crashed_run_left(self) -> None:
        self.directory.joinpath("state.jsonl").write_text(
            '{"run": "dead"}\n{"bridge": "s7"}\n{"bridge": "s', encoding="utf-8"
        )
        self.ledger().claim()
        self.assertEqual(self.removed, [[{"run": "dead"}, {"bridge": "s7"}]])

    def test_should_remove_bridges_that_outlived_their_state_file(self) -> None:
        self.marked.return_value = ["s4"]
        self.ledger().claim()
        self.assertEqual(self.removed, [[{"bridge": "s4"}]])

    def test_should_give_the_lock_back_when_the_machine_is_busy(self) -> None:
        with mock.patch.object(leftovers, "_refuse_foreign_switches", side_effect=NetworkBusyError("s1")):
            self.assertRaises(NetworkBusyError, self.ledger().claim)
        self.ledger().claim()

    def test_should_survive_the_owner_being_killed(self) -> None:
        code = (
            "import sys, os, signal; sys.path.insert(0, sys.argv[1]); import leftovers, pathlib;"
            "leftovers._refuse_foreign_switches = leftovers._remove_dead_mininet = lambda: None;"
            "leftovers.ensure_open_vswitch = lambda: None;"
            "leftovers.marked_bridges = lambda: [];"
            "l = leftovers.Ledger(pathlib.Path(sys.argv[2])); l.bridge('s9'); os.kill(os.getpid(), signal.SIGKILL)"
        )
        here = str(Path(leftovers.__file__).parent)
        killed = subprocess.run([sys.executable, "-B", "-c", code, here, str(self.directory)], timeout=30, check=False)
        self.assertEqual(killed.returncode, -9)
        self.ledger().claim()
        self.assertIn({"bridge": "s9"}, self.removed[0])


class RemoveTest(unittest.TestCase):
    """The order in which a run is removed, without removing anything."""

    def test_should_end_processes_before_it_deletes_bridges_that_they_could_bring_back(self) -> None:
        steps: list[str] = []
        with (
            mock.patch.object(leftovers, "_kill_run", side_effect=steps.append),
            mock.patch.object(leftovers, "_run", side_effect=lambda command, *_: steps.append(command[0])),
            mock.patch.object(leftovers, "_remove_interfaces"),
            mock.patch.object(leftovers, "is_up", return_value=True),
        ):
            leftovers.remove([{"run": "dead"}, {"bridge": "s1"}])
        self.assertEqual(steps, ["dead", "ovs-vsctl"])


class ProcessesTest(unittest.TestCase):
    """Finding the processes of a run, and no others, by the environment that they inherit."""

    def test_should_find_exactly_the_children_that_carry_the_mark(self) -> None:
        command = ["/bin/sleep", "60"]
        marked = subprocess.Popen(command, env={leftovers.RUN_MARKER: "run-a"})
        other = subprocess.Popen(command, env={leftovers.RUN_MARKER: "run-ab"})
        try:
            # The environment of a process is empty until it has started its program.
            deadline = time.monotonic() + 10
            while not leftovers.processes_of("run-a") and time.monotonic() < deadline:
                time.sleep(0.01)
            self.assertEqual(leftovers.processes_of("run-a"), [marked.pid])
            leftovers._kill_run("run-a")
            self.assertIsNone(other.poll())
            self.assertEqual(leftovers.processes_of("run-a"), [])
        finally:
            for process in (marked, other):
                process.kill()
                process.wait()


if __name__ == "__main__":
    unittest.main()
