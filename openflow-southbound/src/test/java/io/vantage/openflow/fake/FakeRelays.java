package io.vantage.openflow.fake;

import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.SimulatedChannel;
import io.vantage.datapath.simulated.SimulatedSwitch;
import io.vantage.model.DatapathId;
import io.vantage.openflow.Southbound;
import io.vantage.openflow.reachability.SwitchRelays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Hands connections of switches from replica to replica at once. */
final class FakeRelays {
  private final Scenario scenario;
  private final Map<DatapathId, SimulatedSwitch> switches = new HashMap<>();
  private final Map<DatapathId, SimulatedChannel> relayed = new HashMap<>();

  FakeRelays(Scenario scenario) {
    this.scenario = scenario;
  }

  void add(SimulatedSwitch sw) {
    switches.put(sw.id(), sw);
  }

  SwitchRelays of(Southbound leader, ReplicaId local) {
    return (id, relay) -> {
      SimulatedSwitch sw = switches.get(id);
      Southbound owner = scenario.replica(Integer.parseInt(relay.name().substring(1)));
      SimulatedChannel before = relayed.remove(id);
      if (before != null) {
        before.close("relayed to another replica");
      } else if (!sw.isConnectedTo(owner)) {
        return CompletableFuture.failedFuture(new IllegalStateException("not connected"));
      }
      CompletableFuture<Void> over = new CompletableFuture<>();
      if (relay.equals(local)) {
        over.complete(null);
      } else {
        startRelay(sw, owner, leader, over);
      }
      return over;
    };
  }

  private void startRelay(
      SimulatedSwitch sw, Southbound owner, Southbound leader, CompletableFuture<Void> over) {
    scenario
        .time()
        .execute(() -> {
          if (leader.channel(sw.id()).isPresent()) { // it has connected meanwhile
            over.complete(null);
            return;
          }
          owner.reachability().relayed(sw.id(), true);
          sw.disconnect(owner);
          SimulatedChannel channel = sw.connect(leader);
          relayed.put(sw.id(), channel);
          channel.open(() -> {
            owner.reachability().relayed(sw.id(), false);
            sw.connect(owner);
            over.complete(null);
          });
        });
  }
}
