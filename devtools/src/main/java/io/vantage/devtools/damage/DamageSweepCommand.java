package io.vantage.devtools.damage;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.devtools.damage.CrashedCluster.Outcome;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedCluster.LogLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Damages each file of a real data directory in turn, and counts the outcomes. */
@Command(
    name = "damage-sweep",
    exitCodeOnExecutionException = 2,
    description = {
      "Damages each file of a real data directory, and counts what the replicas make of it.",
      "Each file is flipped at many places, cut short, zeroed and deleted. Each folder is deleted, emptied and swapped, on one, two and all replicas. That takes up to 20 minutes."
          + " The exit code is 1 if a result is silently wrong.",
      "Example: scripts/devtools damage-sweep --replicas 3 --places 5"
    })
public final class DamageSweepCommand implements Callable<Integer> {
  /** Several clusters share the work, because they mostly wait for elections. */
  private static final int CLUSTERS = 4;

  @Spec private CommandSpec spec;

  @Option(
      names = "--replicas",
      paramLabel = "1|3",
      description = "One replica (default), or three of which one lags.")
  private int replicas = 1;

  @Option(
      names = "--places",
      paramLabel = "N",
      description =
          "The number of flips in each file, at most one for each byte (default: ${DEFAULT-VALUE}).")
  private int places = 50;

  @Option(names = "--etcd", description = "Tests etcd instead of Vantage.")
  private boolean etcd;

  @Option(
      names = "--log",
      paramLabel = "LEVEL",
      description = "Log level of Vantage's replicas (default: ${DEFAULT-VALUE}).")
  private LogLevel log = LogLevel.OFF;

  private final Multiset<Outcome> outcomes = ConcurrentHashMultiset.create();

  @Override
  public Integer call() throws Exception {
    if ((replicas != 1 && replicas != 3) || places < 0) {
      throw new ParameterException(
          spec.commandLine(), "--replicas must be 1 or 3, and --places at least 0.");
    }
    SimulatedCluster.log(log);
    spec.commandLine().getErr().println("filling the data directories ...");
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Scratch scratch = Scratch.onDisk("vantage-sweep")) {
      List<Callable<Void>> shares = new ArrayList<>();
      for (int i = 0; i < CLUSTERS; i++) {
        int share = i;
        Path directory = scratch.path().resolve("cluster" + i);
        Store store =
            etcd ? new EtcdStore(directory, replicas, i) : new VantageStore(directory, replicas, i);
        shares.add(() -> sweep(new CrashedCluster(store), share));
      }
      for (Future<Void> share : threads.invokeAll(shares)) {
        share.get();
      }
    } finally {
      threads.shutdown();
    }
    for (Outcome outcome : Outcome.values()) {
      spec.commandLine().getOut().printf("%5d %s%n", outcomes.count(outcome), text(outcome));
    }
    return outcomes.contains(Outcome.SILENTLY_WRONG) ? 1 : 0;
  }

  private Void sweep(CrashedCluster cluster, int share) throws IOException {
    for (List<FileDamage> ofFile : cluster.possibleDamage(places)) {
      for (int i = share; i < ofFile.size(); i += CLUSTERS) {
        count(ofFile.get(i), cluster.restartWith(ofFile.get(i)));
      }
    }
    List<FolderDamage> ofFolders = cluster.possibleFolderDamage();
    for (int i = share; i < ofFolders.size(); i += CLUSTERS) {
      count(ofFolders.get(i), cluster.restartWith(ofFolders.get(i)));
    }
    return null;
  }

  private void count(Object damage, Outcome outcome) {
    outcomes.add(outcome);
    spec.commandLine().getErr().println(damage + ": " + text(outcome));
  }

  private static String text(Outcome outcome) {
    return outcome.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
