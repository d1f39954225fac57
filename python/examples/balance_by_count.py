"""A placement strategy that gives each replica about the same number of switches, like `balance-masters` in ONOS."""


def decide(cluster):
    counts = dict.fromkeys(cluster.replicas, 0)
    for partition in cluster.partitions.values():
        if not partition.leader:
            return  # The counts are unknown during an election.
        counts[partition.leader] += len(partition.switches)

    for partition in cluster.partitions.values():
        emptiest = min(partition.targets, key=counts.get, default=partition.leader)
        if counts[partition.leader] - counts[emptiest] > len(partition.switches) > 0:
            cluster.move_leader(partition, emptiest, f"{emptiest} has fewer switches")
            return

    for source in cluster.partitions.values():
        for target in cluster.partitions.values():
            if counts[source.leader] - counts[target.leader] > 1:
                for switch in source.switches:
                    cluster.move_switch(switch, target)
