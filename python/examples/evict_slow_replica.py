"""A placement strategy that takes all leaders off a slow replica, like `evict-slow-store-scheduler` in TiKV.

Each replica has a score from 1 to 100, which doubles while its commits time out, and otherwise falls steadily. TiKV
times writes to the disk, and takes minutes. These times are scaled down to the disturbances of an experiment.
"""

TIMEOUT_MS = 30
RECOVERY_PER_ROUND = 2
scores = {}
evicted = set()


def decide(cluster):
    for name, replica in cluster.replicas.items():
        delays = [commit.delay_ms for commit in cluster.commits if commit.source == commit.leader == name]
        score = scores.get(name, 1)
        if replica.silent or max([replica.flush_ms, *delays]) > TIMEOUT_MS:
            scores[name] = min(100, 2 * score)
        elif delays or name in evicted:
            scores[name] = max(1, score - RECOVERY_PER_ROUND)

    # If several replicas are slow, the cause is probably elsewhere. So at most one is evicted.
    evicted.intersection_update(name for name, score in scores.items() if score > 1)
    slow = [name for name, score in scores.items() if score == 100]
    if len(slow) == 1 and not evicted:
        evicted.update(slow)

    leaders = [partition.leader for partition in cluster.partitions.values()]
    for partition in cluster.partitions.values():
        best = min((name for name in partition.targets if name not in evicted), key=leaders.count, default=None)
        if best and (partition.leader in evicted or leaders.count(partition.leader) > leaders.count(best) + 1):
            cluster.move_leader(partition, best, "evicted" if partition.leader in evicted else "balanced")
            return
