package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.HostAndPort;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the members of a running cluster. */
@Command(
    description = {
      "Adds, removes or replaces a replica while the cluster runs, one at a time.",
      "The cluster finishes a change by itself, even if this command or a replica dies; repeat the command to"
          + " wait again. In a cluster from 'vantage cluster start', it also starts and stops the processes."
    })
final class MemberCommand {
  private static final String PATH = "members/change";
  private static final String NEW_LABEL = "NAME=HOST[:PORT]";
  private static final String NEW =
      "The new replica, which runs with an empty data directory and 'join = true' (default port: 5679), and with a certificate from 'vantage certificates issue'."
          + " Leave it out in a cluster from 'vantage cluster start'.";

  @Command(description = "Adds a replica; it votes once it has caught up.")
  static void add(
      @Mixin Change change,
      @Parameters(paramLabel = NEW_LABEL, arity = "0..1", description = NEW) Optional<String> added)
      throws Exception {
    change.add(added, Optional.empty());
  }

  @Command(description = "Moves all leadership away from a replica, and removes it for good.")
  static void remove(
      @Mixin Change change,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommand.REPLICA) String replica)
      throws Exception {
    change.request("PUT", PATH, object().put("remove", replica));
    change.finish(membership -> has(membership, "removed", replica));
  }

  @Command(description = "Adds a replica and then removes another one, which may be dead.")
  static void replace(
      @Mixin Change change,
      @Parameters(paramLabel = "REPLICA", description = ReplicaCommand.REPLICA) String replica,
      @Parameters(paramLabel = NEW_LABEL, arity = "0..1", description = NEW) Optional<String> added)
      throws Exception {
    change.add(added, Optional.of(replica));
  }

  @Command(
      description =
          "Cancels the change in progress: a joining replica is removed, a leaving one stays.")
  static void cancel(@Mixin Change change) throws Exception {
    change.request("DELETE", PATH, object());
    change.finish(membership -> true);
  }

  private static boolean has(JsonNode membership, String list, String name) {
    return membership.path(list).valueStream().anyMatch(each -> each.asText().equals(name));
  }

  /** The options and steps that all changes have in common. */
  static final class Change extends RequestOptions {
    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        defaultValue = "120",
        description = "How long to wait until the change is done (default: ${DEFAULT-VALUE}).")
    private int seconds;

    private void add(Optional<String> word, Optional<String> leaving) throws Exception {
      Optional<LocalCluster> local = word.isPresent() ? Optional.empty() : localCluster();
      if (word.isEmpty() && (local.isEmpty() || local.get().isOverWan())) {
        throw wrong(
            "missing "
                + NEW_LABEL
                + ": only a cluster from 'vantage cluster start', without --over-wan, starts replicas itself");
      }
      if (word.isEmpty() && leaving.isPresent() && has(get(PATH), "removed", leaving.get())) {
        finish(membership -> true); // the command is repeated
        return;
      }
      Replica added =
          word.isPresent()
              ? InitCommand.parse(word.get())
              : local.get().exclusively(() -> start(local.get()));
      String name = added.id().name();
      ObjectNode body = object();
      body.putObject("add").put("id", name).put("host", added.host()).put("port", added.port());
      leaving.ifPresent(replica -> body.put("remove", replica));
      try {
        request("PUT", PATH, body);
      } catch (CliException e) {
        boolean refused = e.exitCode() == ExitCode.FAILED || e.exitCode() == ExitCode.USAGE;
        if (refused && local.isPresent() && !has(get(PATH), "members", name)) {
          discard(local.get(), name::equals);
        }
        throw e;
      }
      finish(membership -> has(membership, "members", name) || has(membership, "removed", name));
      if (!has(get(PATH), "members", name)) {
        throw CliException.failed("adding %s was cancelled", name);
      }
      explainHowToConnectSwitches(name);
    }

    /**
     * Switches have a fixed list of controllers, so they never find a new replica by themselves.
     */
    private void explainHowToConnectSwitches(String added) {
      List<JsonNode> switches = get("switches").path("switches").valueStream().toList();
      long unaware = switches.stream().filter(each -> !has(each, "replicas", added)).count();
      if (unaware == 0) {
        return;
      }
      JsonNode membership = get(PATH);
      String controllers =
          get("replicas")
              .path("replicas")
              .valueStream()
              .filter(each -> has(membership, "members", each.path("id").asText()))
              .map(
                  each ->
                      "tcp:"
                          + HostAndPort.fromParts(
                              each.path("host").asText(), LocalReplica.OPENFLOW_PORT))
              .collect(Collectors.joining(" "));
      note(
          """
          %d of %d switches are not connected to %s, because they do not know its address. Until they do,
          the other replicas relay their messages. With Open vSwitch, type this for each bridge (with ssl:
          instead of tcp:, or another port, if your replicas use that):
            sudo ovs-vsctl set-controller BRIDGE %s\
          """
              .formatted(unaware, switches.size(), added, controllers));
    }

    /** Returns the cluster, if 'vantage cluster' has started the replica that answers. */
    private Optional<LocalCluster> localCluster() {
      JsonNode replica = get("cluster");
      long pid = replica.path("process").asLong();
      return LocalCluster.containing(Path.of(replica.path("data").asText()))
          .filter(
              cluster ->
                  cluster.running().stream()
                      .flatMap(each -> each.process().stream())
                      .anyMatch(process -> process.pid() == pid));
    }

    /** Starts the replica that is joining, or else the first whose name was never used. */
    private Replica start(LocalCluster cluster) throws IOException, InterruptedException {
      JsonNode membership = get(PATH);
      LocalReplica replica =
          IntStream.rangeClosed(1, LocalCluster.MAX_REPLICAS)
              .mapToObj(cluster::replica)
              .filter(each -> !has(membership, "removed", each.id()))
              .filter(
                  each ->
                      !has(membership, "members", each.id())
                          || each.id().equals(membership.path("joining").asText()))
              .findFirst()
              .orElseThrow(
                  () ->
                      CliException.failed(
                          "all %d local names have been used", LocalCluster.MAX_REPLICAS));
      if (replica.process().isEmpty()) {
        PortUserFinder.requireFree(replica);
        cluster.setUpJoining(replica.number()).start(NodeProcess.command(replica));
      }
      long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
      while (health(replica.url()).isMissingNode()) {
        if (replica.process().isEmpty() || System.nanoTime() - end > 0) {
          cluster.discard(replica);
          throw CliException.failed("%s did not start; see %s", replica.id(), replica.outputFile());
        }
        Thread.sleep(ClusterStartCommand.POLL_MILLIS);
      }
      note(
          "%s started: API %s, OpenFlow %s:%d"
              .formatted(replica.id(), replica.url(), replica.host(), LocalReplica.OPENFLOW_PORT));
      return new Replica(new ReplicaId(replica.id()), replica.host(), LocalReplica.RAFT_PORT);
    }

    /**
     * Waits until no change is in progress, and prints the members.
     *
     * @param known whether the replica that answers has heard of the change
     */
    private void finish(Predicate<JsonNode> known) throws Exception {
      JsonNode membership =
          await(
              PATH,
              seconds,
              now ->
                  Optional.of(fill("[{joining} is joining; ][{leaving} is leaving; ]", now))
                      .filter(steps -> !steps.isEmpty() || !known.test(now)),
              steps -> steps + "the cluster goes on with that until 'vantage member cancel'");
      Optional<LocalCluster> local = localCluster();
      if (local.isPresent()) {
        discard(local.get(), name -> has(membership, "removed", name));
      }
      print(membership, fill("members: {members}", membership));
    }

    private void discard(LocalCluster cluster, Predicate<String> names) throws IOException {
      for (LocalReplica replica : cluster.replicas()) {
        if (names.test(replica.id())) {
          cluster.discard(replica);
          note(replica.id() + " stopped, and its data deleted");
        }
      }
    }
  }
}
