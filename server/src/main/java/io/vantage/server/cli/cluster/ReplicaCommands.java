package io.vantage.server.cli.cluster;

import static java.util.function.Predicate.not;

import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.ReplicaApi.DrainResponse;
import io.vantage.server.api.cluster.ReplicaApi.MembershipRequest;
import io.vantage.server.api.cluster.ReplicaApi.ReplicaResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for replicas. */
@Command(
    name = "replica",
    description = {
      "Lists, runs, drains, adds or removes replicas.",
      "The cluster finishes a membership change by itself, even if the command or a replica dies. Repeat the"
          + " command to wait again. In a cluster from 'vantage cluster start', the commands also start and"
          + " stop the processes."
    },
    subcommands = ReplicaRunCommand.class)
public final class ReplicaCommands {
  static final String REPLICA = "Name of the replica, for example r2.";

  private static final String NEW_REPLICA =
      "The new replica (default port: 5679). It must run with an empty data directory, with 'join = true',"
          + " and with a certificate from 'vantage certificate issue'. Omit this argument"
          + " in a cluster from"
          + " 'vantage cluster start'.";

  @Command(
      description = {
        "Lists the replicas, and the partitions that each one leads.",
        "'*' marks the replica that has answered this command."
      },
      footer = "  vantage replica list")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "replicas",
        () -> api.of(ReplicaApi.class).listReplicas(),
        new Columns<ReplicaResponse>()
            .add("REPLICA", replica -> replica.id() + (replica.local() ? " *" : ""))
            .add("HOST", ReplicaResponse::host)
            .add("PORT", ReplicaResponse::port)
            .add(
                "LEADS",
                replica -> Columns.text(replica.leads()) + (replica.drained() ? " (drained)" : "")),
        all -> describeUnready(api, id -> true).forEach(api.out()::println));
  }

  /** Returns a line for each of the selected replicas that is not ready. */
  static List<String> describeUnready(ApiOptions api, Predicate<ReplicaId> selected) {
    return api.of(ReplicaApi.class).listMembers().stream()
        .filter(replica -> selected.test(replica.id()) && !replica.ready())
        .map(replica -> replica.id() + " is not ready: " + Columns.text(replica.reasons()))
        .toList();
  }

  @Command(
      description = {
        "Moves all leadership away from a replica, before maintenance.",
        "It waits until the replica can be stopped without a pause in service. No request fails. The replica"
            + " leads nothing until 'vantage replica undrain', even after a restart. It leads only while no other replica can."
      },
      footer = "  vantage replica drain r2")
  static void drain(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "REPLICA", description = REPLICA) ReplicaId replica,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "30",
              description =
                  "How long to wait until the replica can be stopped (default: ${DEFAULT-VALUE}).")
          int seconds) {
    ReplicaApi replicas = api.of(ReplicaApi.class);
    DrainResponse drain = replicas.drainReplica(replica);
    api.await(
        replicas::listReplicas,
        seconds,
        all -> whyStillNeeded(api, all, replica),
        why ->
            "do not stop %s yet: %s. It stays drained until 'vantage replica undrain %1$s'"
                .formatted(replica, why));
    String text = replica + " leads nothing and can be stopped";
    if (!drain.exclusiveSwitches().isEmpty()) {
      text +=
          "\nno replica controls these switches while it is down: "
              + Columns.text(drain.exclusiveSwitches());
    }
    if (!drain.neededForMajority().isEmpty()) {
      text +=
          "\nno change can be made while all of these are down: "
              + Columns.text(drain.neededForMajority());
    }
    api.print(drain, text);
  }

  /** Returns why a drained replica must not be stopped yet, or empty if it can be stopped. */
  private static Optional<String> whyStillNeeded(
      ApiOptions api, List<ReplicaResponse> all, ReplicaId replica) {
    List<String> reasons = new ArrayList<>();
    all.stream()
        .filter(each -> each.id().equals(replica) && !each.leads().isEmpty())
        .forEach(each -> reasons.add("it still leads " + Columns.text(each.leads())));
    List<String> unready = describeUnready(api, not(replica::equals));
    boolean othersAreMajority = 2 * (all.size() - 1 - unready.size()) > all.size();
    if (!othersAreMajority || !reasons.isEmpty()) {
      reasons.addAll(unready);
    }
    return reasons.stream().reduce((a, b) -> a + ". " + b);
  }

  @Command(
      description = {
        "Lets a drained replica lead again.",
        "It waits until the replica is ready, and then gives back the partitions that the replica led before."
            + " A partition is not given back if you have used 'vantage leader transfer' on"
            + " it since the drain."
      },
      footer = "  vantage replica undrain r2")
  static void undrain(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "REPLICA", description = REPLICA) ReplicaId replica,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "60",
              description =
                  "How long to wait until the replica is ready (default: ${DEFAULT-VALUE}).")
          int seconds) {
    ReplicaApi replicas = api.of(ReplicaApi.class);
    if (replicas.listReplicas().stream()
        .anyMatch(each -> each.id().equals(replica) && each.drained())) {
      api.await(
          () -> describeUnready(api, replica::equals),
          seconds,
          lines -> lines.stream().findFirst(),
          why -> replica + " stays drained, since " + why);
    }
    api.printCommit(replicas.undrainReplica(replica), replica + " may lead again");
  }

  @Command(
      description = "Adds a replica, which votes once it has caught up.",
      footer = "  vantage replica add r4=192.0.2.4")
  static void add(
      @Mixin MembershipChange change,
      @Parameters(paramLabel = MembershipChange.ADDRESS, arity = "0..1", description = NEW_REPLICA)
          Optional<String> added)
      throws Exception {
    change.add(added, Optional.empty());
  }

  @Command(
      description = "Drains a replica, and removes it permanently.",
      footer = "  vantage replica remove r2")
  static void remove(
      @Mixin MembershipChange change,
      @Parameters(paramLabel = "REPLICA", description = REPLICA) ReplicaId replica)
      throws Exception {
    change.replicas().changeMembers(new MembershipRequest(Optional.empty(), Optional.of(replica)));
    change.finish(membership -> membership.removed().contains(replica));
  }

  @Command(
      description = "Adds a replica, and then removes another one, which may be dead.",
      footer = "  vantage replica replace r2 r4=192.0.2.4")
  static void replace(
      @Mixin MembershipChange change,
      @Parameters(paramLabel = "REPLICA", description = REPLICA) ReplicaId replica,
      @Parameters(paramLabel = MembershipChange.ADDRESS, arity = "0..1", description = NEW_REPLICA)
          Optional<String> added)
      throws Exception {
    change.add(added, Optional.of(replica));
  }

  @Command(
      description = {
        "Cancels the membership change in progress.",
        "A joining replica is removed, and a leaving one stays."
      },
      footer = "  vantage replica cancel")
  static void cancel(@Mixin MembershipChange change) throws Exception {
    change.replicas().cancelMemberChange();
    change.finish(membership -> true);
  }
}
