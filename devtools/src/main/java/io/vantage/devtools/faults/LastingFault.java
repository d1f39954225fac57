package io.vantage.devtools.faults;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Ends a run with a fault that does not heal, but leaves a working majority. Within five seconds, a
 * change must take effect on the switches, a cut must be reported, and its victims must have given
 * up their partitions (docs/concepts/guarantees.md). A link that fails afterwards must be avoided.
 */
final class LastingFault {
  private static final Duration PROMISED = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration TRANSFER_TIME = Duration.ofMillis(500);

  /**
   * A fault between the replicas.
   *
   * @param unfit the replicas that must not lead while it lasts
   */
  private record Cut(List<Links.Block> blocks, Set<ReplicaId> unfit) {}

  private final World world;
  private final SwitchRing ring;
  private final PacketChecks packets;
  private final SplittableRandom random;

  LastingFault(World world, SwitchRing ring, PacketChecks packets) {
    this.world = world;
    this.ring = ring;
    this.packets = packets;
    this.random = world.simulation.random("lasting fault");
  }

  void check() {
    if (world.cluster.ids().size() < 3) {
      return;
    }
    ReplicaId master = Plan.oneOf(world.cluster.ids(), random);
    ReplicaId other = Plan.oneOf(world.links.others(master), random);
    // The fault hurts most if one victim computes the rules, and the other one installs them.
    partitions().forEach(id -> lead(id, id.isSystem() && random.nextBoolean() ? other : master));
    world.simulation.sleep(TRANSFER_TIME);

    Optional<Cut> cut = inject(master, other);
    SimulatedReplica client = replica(Plan.oneOf(world.links.others(master), random));
    Supplier<List<String>> problems =
        () -> {
          // Like a user, the test repeats its change until it works.
          client.call(0, api -> api.network().submit(PacketChecks.laterDenial()));
          return Stream.concat(
                  packets.problemsOfLaterDenial().stream(), cut.stream().flatMap(this::problems))
              .toList();
        };
    if (world.awaitNo(problems, PROMISED, POLL_INTERVAL)) {
      packets
          .problems()
          .forEach(problem -> world.history.violation("while the fault lasts: " + problem));
    }
    if (world.history.isClean()) {
      checkFailedLink();
    }
  }

  private List<PartitionId> partitions() {
    return List.copyOf(world.cluster.running().iterator().next().cluster().partitions().keySet());
  }

  private SimulatedReplica replica(ReplicaId id) {
    return world.cluster.replica(id).orElseThrow();
  }

  private void lead(PartitionId partition, ReplicaId id) {
    replica(id).call(0, api -> api.cluster().partition(partition).transfer(id, TRANSFER_TIME));
  }

  /** Injects a cut, or else cuts the master off from the switches. */
  private Optional<Cut> inject(ReplicaId master, ReplicaId other) {
    Set<ReplicaId> both = Set.of(master, other);
    List<Links.Block> closedPort =
        world.links.others(master).stream()
            .map(each -> new Links.Block(each, master, false))
            .toList();
    Optional<Cut> cut =
        Plan.oneOf(
            List.of(
                Optional.of(new Cut(Links.between(other, master), both)),
                Optional.of(new Cut(List.of(new Links.Block(other, master, false)), both)),
                Optional.of(new Cut(List.of(new Links.Block(master, other, false)), both)),
                Optional.of(new Cut(closedPort, Set.of(master))),
                Optional.<Cut>empty()),
            random);
    world.history.add(
        "a fault lasts: "
            + cut.map(it -> it.blocks.toString()).orElse(master + " is cut off from the switches"));
    cut.ifPresent(it -> world.links.set(it.blocks, true));
    ring.setControlCut(replica(master), cut.isEmpty());
    return cut;
  }

  private Stream<String> problems(Cut cut) {
    Links.Block block = cut.blocks.get(0);
    boolean isReported =
        replica(block.from()).cluster().connectivity().isCut(block.from(), block.to());
    return Stream.concat(
        Stream.of(block.from() + " does not say that it cannot reach " + block.to())
            .filter(problem -> !isReported),
        partitions().stream()
            .flatMap(id ->
                world.cluster.leader(id).filter(cut.unfit::contains).stream()
                    .map(leader -> leader + " still leads " + id + ", although it is cut off")));
  }

  /**
   * Checks that traffic avoids a failed link, even if a relay dies at the same time. In other runs,
   * all replicas die first, and only the protected intent must survive the loss of each link.
   */
  private void checkFailedLink() {
    if (random.nextBoolean()) {
      ring.relayingReplica()
          .ifPresent(relay -> {
            world.history.add("the relay " + relay + " dies");
            world.kill(relay, /* announced= */ false);
          });
      int cable = random.nextInt(ring.switches.size());
      world.history.add("a cable fails at " + ring.switches.get(cable).id());
      ring.setCable(cable, false);
      world.awaitNo(packets::problems, PROMISED, POLL_INTERVAL);
      return;
    }
    List.copyOf(world.cluster.running()).forEach(replica -> world.kill(replica.id(), false));
    for (int cable = 0; cable < ring.switches.size(); cable++) {
      ring.setCable(cable, false);
      packets.problemsOfIntent().forEach(world.history::violation);
      ring.setCable(cable, true);
    }
  }
}
