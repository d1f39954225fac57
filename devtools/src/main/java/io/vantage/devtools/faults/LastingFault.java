package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Ends a run with a fault that does not heal, but leaves a working majority. A change must then
 * take effect on the switches in time, and a cut must be reported (docs/concepts/guarantees.md).
 */
record LastingFault(World world, SwitchRing ring, PacketChecks packets) {
  private static final Duration PROMISED = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  void check() {
    SplittableRandom random = world.simulation.random("lasting fault");
    NetworkView view = world.cluster.running().iterator().next().controller().network().view();
    Optional<ReplicaId> master =
        view.partitionOf(ring.switches.get(0).id()).flatMap(world.cluster::leader);
    if (world.cluster.ids().size() < 3 || master.isEmpty()) {
      return;
    }
    List<Links.Block> blocks = inject(master.get(), random);
    long start = world.simulation.now();
    // Like a user, the test makes its change at whichever replica accepts it.
    Supplier<List<String>> problems =
        () -> {
          world
              .cluster
              .running()
              .forEach(
                  replica ->
                      replica.call(0, api -> api.network().submit(PacketChecks.laterDenial())));
          return packets.problemsOfLaterDenial();
        };
    if (world.awaitNo(problems, PROMISED, POLL_INTERVAL) && !blocks.isEmpty()) {
      world.awaitNo(
          () -> unreported(blocks.get(0)),
          PROMISED.minusNanos(world.simulation.now() - start),
          POLL_INTERVAL);
    }
    if (world.history.isClean()) {
      packets
          .problems()
          .forEach(problem -> world.history.violation("while the fault lasts: " + problem));
      checkProtectedIntent();
    }
  }

  /** Without any controller, the intent must survive the loss of each cable. */
  private void checkProtectedIntent() {
    List.copyOf(world.cluster.running()).forEach(replica -> world.kill(replica.id(), false));
    for (int cable = 0; cable < ring.switches.size(); cable++) {
      ring.cable(cable, false);
      packets.problemsOfIntent().forEach(world.history::violation);
      ring.cable(cable, true);
    }
  }

  /**
   * Injects one of the faults around a master, and returns which messages between replicas it
   * drops.
   */
  private List<Links.Block> inject(ReplicaId master, SplittableRandom random) {
    List<ReplicaId> others = world.links.others(master);
    ReplicaId other =
        world.cluster.leader(PartitionId.SYSTEM).filter(others::contains).orElse(others.get(0));
    List<Links.Block> blocks =
        Plan.oneOf(
            List.of(
                Links.between(other, master),
                List.of(new Links.Block(other, master, false)),
                List.of(new Links.Block(master, other, false)),
                others.stream().map(each -> new Links.Block(each, master, false)).toList(),
                List.of()),
            random);
    world.history.add(
        "a fault lasts: " + (blocks.isEmpty() ? master + " is cut off from the switches" : blocks));
    world.links.set(blocks, true);
    ring.cutControl(world.cluster.replica(master).orElseThrow(), blocks.isEmpty());
    return blocks;
  }

  private List<String> unreported(Links.Block block) {
    return world
            .cluster
            .replica(block.from())
            .orElseThrow()
            .cluster()
            .connectivity()
            .isCut(block.from(), block.to())
        ? List.of()
        : List.of(block.from() + " does not say that it cannot reach " + block.to());
  }
}
