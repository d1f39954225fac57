"""The one live test of the quick tier: three replicas, Mininet, a firewall, a move by SEER and a crash. Needs root."""

from __future__ import annotations

import re
import subprocess

from harness import (
    VANTAGE,
    LiveTest,
    Program,
    await_convergence,
    command,
    eventually,
    host_process,
    kill_replica,
)
from vantage_sdn import Client


def ping(sender: int, receiver: int, *options: str) -> list[str]:
    """Returns the command with which one host pings another."""
    return ["mnexec", "-a", host_process(f"h{sender}"), "ping", *options, f"10.0.0.{receiver}"]


def is_answered(sender: int, receiver: int, seconds: int = 60) -> bool:
    return subprocess.run(ping(sender, receiver, "-c", "1", "-W", str(seconds)), check=False).returncode == 0


def masters() -> list[str | None]:
    return [switch.get("master") for switch in Client().request("GET", "switches")["switches"]]


class TourTest(LiveTest):
    def test_should_keep_the_traffic_and_the_firewall_through_a_move_and_a_crash(self) -> None:
        mininet = Program(["mn", "--custom", VANTAGE, "--topo", "ring,3", "--controller", "vantage,3,at=s1+s2+s3"])
        self.addCleanup(mininet.end)
        mininet.write("pingall")
        mininet.expect(" received)")
        self.assertIn(" 0% dropped (6/6 received)", mininet.said)

        command("app", "settings", "acl", 'rules=["deny src=h1 dst=h3"]')
        command("app", "start", "acl")
        await_convergence()
        allowed, denied = self.start_pings(1, 2), self.start_pings(1, 3)

        self.delay_a_master_until_seer_replaces_it()
        self.kill_a_master()

        replies = self.replies_of(allowed)
        self.assertTrue(replies)
        self.assertEqual(replies, list(range(1, len(replies) + 1)), "each allowed ping is answered once")
        self.assertTrue(is_answered(1, 2))
        self.assertEqual(self.replies_of(denied), [])

        # The two remaining replicas still accept changes, and bring them to the switches.
        command("app", "settings", "acl", 'rules=["deny src=h1 dst=h2"]')
        await_convergence()
        self.assertTrue(is_answered(1, 3))
        self.assertFalse(is_answered(1, 2, seconds=1))

    def delay_a_master_until_seer_replaces_it(self) -> None:
        def moves_away() -> int:
            partitions = Client().request("GET", "seer")["partitions"]
            explanations = [Client().request("GET", f"seer/partitions/{each['id']}") for each in partitions]
            return sum(move["decision"]["from"] == delayed for each in explanations for move in each["moves"])

        delayed = next(filter(None, masters()))
        before = moves_away()
        command("wan", "delay", delayed, "100")
        eventually(lambda: delayed not in masters() and moves_away() > before, f"SEER moves the leaders of {delayed}")
        command("wan", "heal")
        await_convergence()

    def kill_a_master(self) -> None:
        victim = next(filter(None, masters()))
        kill_replica(victim)
        eventually(lambda: not {None, victim} & set(masters()), "every switch has a living master")
        await_convergence()

    def start_pings(self, sender: int, receiver: int) -> Program:
        pings = Program(["sh", "-c", 'exec "$@" >&2', "-", *ping(sender, receiver, "-i", "0.05")])
        self.addCleanup(lambda: (pings.process.kill(), pings.wait()))
        return pings

    def replies_of(self, pings: Program) -> list[int]:
        """Stops the pings, and returns the sequence numbers of their replies."""
        pings.interrupt()
        pings.wait()
        self.assertRegex(pings.said, r"\d\d packets transmitted")
        return sorted(map(int, re.findall(r"bytes from .* icmp_seq=(\d+)", pings.said)))
