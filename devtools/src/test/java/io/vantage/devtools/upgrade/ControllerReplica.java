package io.vantage.devtools.upgrade;

import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.transport.Transport;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.maintenance.Upgrade;
import io.vantage.seer.placement.Load;
import io.vantage.server.Controller;
import io.vantage.server.config.SettingsReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The controller of whichever release has loaded this class; may use only what both have. */
public final class ControllerReplica implements AnyReplica {
  private static final PartitionId DATA = PartitionId.data(1);

  /** Small files, so that snapshots are written and sent. */
  private static final Limits LIMITS = new Limits(20_000, 16 << 10, 32 << 10, 64 << 10);

  private Controller controller;

  @Override
  public CompletableFuture<Void> start(
      Map<String, Object> settings, Path directory, Transport network) {
    controller =
        new Controller(
            SettingsReader.read(settings, directory),
            new Controller.Environment(
                network, () -> new Load(0, 0, 0), LIMITS, Throwable::printStackTrace));
    return controller.start();
  }

  @Override
  public CompletableFuture<?> put(String key) {
    return CompletableFuture.allOf(
        controller.network().submit(new NetworkCommand.SetConfiguration(key, key.repeat(20))),
        controller
            .network()
            .submit(new PutState(DATA, entry(key), key.repeat(20), PutState.ANY_VERSION)));
  }

  private static StateKey entry(String key) {
    return new StateKey("test", StateKey.ofMap("values"), key);
  }

  @Override
  public boolean has(String key) {
    NetworkView view = controller.network().view();
    return view.configuration().containsKey(key) && view.state(entry(key)).isPresent();
  }

  @Override
  public List<String> faults() {
    return controller.cluster().partitions().values().stream()
        .flatMap(log -> log.fault().stream())
        .toList();
  }

  @Override
  public int level() {
    return controller.cluster().level().number();
  }

  @Override
  public List<String> stateProblems(int replicas) {
    List<String> problems = new ArrayList<>();
    for (PartitionLog log : controller.cluster().partitions().values()) {
      StateHashes hashes = log.compareStates().join();
      if (hashes.byReplica().size() != replicas || !hashes.areEqual()) {
        problems.add(log.id() + ": " + hashes);
      }
      log.alarms().forEach(alarm -> problems.add(log.id() + ": " + alarm));
    }
    return problems;
  }

  @Override
  public boolean leadsSystemPartition() {
    return controller.cluster().partition(PartitionId.SYSTEM).isUpToDateLeader();
  }

  @Override
  public CompletableFuture<?> finishUpgrade(boolean force) {
    return Upgrade.finish(controller.cluster(), force);
  }

  @Override
  public CompletableFuture<?> holdUpgrade(boolean hold) {
    return hold
        ? Upgrade.hold(controller.cluster(), controller.network())
        : controller.network().change(() -> new NetworkCommand.RemoveConfiguration(Upgrade.KEY));
  }

  @Override
  public Runnable upgradeCheck() {
    return new Upgrade(controller.cluster(), controller.network().view())::check;
  }

  @Override
  public void close() {
    controller.close();
  }
}
