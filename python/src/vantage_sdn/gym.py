"""A Gymnasium environment for leader placement. Only this module needs the packages `gymnasium` and `numpy`."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from typing import Any

import gymnasium
import numpy as np

from .launcher import launcher
from .model import Json
from .rest import VantageError
from .strategy import Cluster

_MAX_VALUE = 1000.0
_STOP_SECONDS = 10


def observe(cluster: Cluster) -> Any:
    """Returns the observation of `PlacementEnv`, so that a strategy can use a trained policy.

    It is a flat array of float32, which `reshape(partitions, replicas, 6)` unfolds. For each partition and replica,
    it has these values, cut off at 1,000:

    0. 1 if the replica leads the partition, and otherwise 0
    1. the mean round trip to the partition's switches, in milliseconds
    2. the round trip to a majority of the replicas, which is 1,000 for a silent replica
    3. the replica's CPU load, from 0 to 1
    4. the partition's packet-ins per second
    5. the partition's commands per second that clients send to the replica
    """
    rows = [
        (
            partition.leader == name,
            sum(switch.rtt_ms[name] for switch in partition.switches) / max(1, len(partition.switches)),
            _MAX_VALUE if replica.silent else sorted(replica.rtt_ms.values())[len(cluster.replicas) // 2],
            replica.cpu,
            sum(switch.packet_ins_per_second for switch in partition.switches),
            partition.commands_per_second[name],
        )
        for partition in cluster.partitions.values()
        for name, replica in cluster.replicas.items()
    ]
    return np.array(rows, dtype=np.float32).clip(0, _MAX_VALUE).ravel()


class PlacementEnv(gymnasium.Env):  # type: ignore[misc]
    """One simulated run of an experiment in each episode, including its warm-up.

    An action has one number for each partition: the index of its leader, which is 0 for r1. `observe` describes the
    observation. The reward is minus the seconds that all requests together have waited during the step. An episode is
    truncated at the end of the run. A wrong experiment raises a `VantageError`.
    """

    cluster: Cluster
    """Everything that a strategy would see now. Call its `move_switch` before `step` to move one switch too."""

    def __init__(self, experiment: str | os.PathLike[str] | None = None, step_seconds: float = 0.5, **keys: Any):
        """Starts the simulator. `experiment` is an experiment's file, and keys such as `scenario="cpu"` override it."""
        if not step_seconds > 0:
            raise ValueError(f"step_seconds must be above 0, not {step_seconds}")
        self._step_seconds = step_seconds
        self._is_running = False
        values = json.dumps({key.replace("_", "-"): value for key, value in keys.items()}, default=str)
        command = [launcher(), "experiment", "episodes", "--keys", values, *([experiment] if experiment else [])]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        size = self._receive()
        self.action_space = gymnasium.spaces.MultiDiscrete([size["replicas"]] * size["partitions"])
        self.observation_space = gymnasium.spaces.Box(0, _MAX_VALUE, (size["partitions"] * size["replicas"] * 6,))

    def reset(self, *, seed: int | None = None, options: Json | None = None) -> tuple[Any, Json]:
        """Starts an episode. A seed gives the same requests and disturbances as in `vantage experiment`."""
        super().reset(seed=seed, options=options)
        seed = int(self.np_random.integers(2**31)) if seed is None else seed
        first = self._exchange({"seed": seed})
        self._start_ms, self._waited_seconds = first["round"]["timeMs"], 0.0
        self.cluster, self._is_running = Cluster(first["round"]), True
        return observe(self.cluster), {"seed": seed}

    def step(self, action: Any) -> tuple[Any, float, bool, bool, Json]:
        """Asks for these leaders during one step. The last step's info has the run's mean response time, `mean_ms`."""
        if not self._is_running:
            raise gymnasium.error.ResetNeeded("no episode is running. Call reset()")
        if not self.action_space.contains(np.asarray(action)):
            raise ValueError(f"the action {action!r} is not in {self.action_space}")
        end, waited_before = self.cluster.seconds + self._step_seconds, self._waited_seconds
        while self._is_running and self.cluster.seconds < end:
            for partition, index in zip(self.cluster.partitions, action, strict=True):
                self.cluster.move_leader(partition, list(self.cluster.replicas)[index])
            answer = self._exchange(self.cluster.moves())
            self._waited_seconds, self._is_running = answer["waitedSeconds"], "round" in answer
            if self._is_running:
                self.cluster = Cluster(answer["round"], (answer["round"]["timeMs"] - self._start_ms) / 1000)
        info = {} if self._is_running else {"mean_ms": answer["meanMs"]}
        return observe(self.cluster), waited_before - self._waited_seconds, False, not self._is_running, info

    def close(self) -> None:
        """Stops the simulator."""
        if self._process.returncode is None:
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.communicate(timeout=_STOP_SECONDS)
            self._process.kill()

    def _exchange(self, message: Json) -> Any:
        with contextlib.suppress(BrokenPipeError):
            print(json.dumps(message), file=self._process.stdin, flush=True)
        return self._receive()

    def _receive(self) -> Any:
        assert self._process.stdout
        answer = json.loads(self._process.stdout.readline() or '{"error": "the simulator has ended"}')
        if "error" in answer:
            self.close()
            raise VantageError(answer["error"])
        return answer


gymnasium.register("vantage/Placement-v0", PlacementEnv)
