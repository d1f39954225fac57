package io.vantage.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FabricClusterTest {
  private static final DatapathId SWITCH = new DatapathId(1);

  private final List<Counting> apps = new ArrayList<>();
  private final Fabric fabric = Fabric.cluster(3, () -> List.of(new Counting()));
  private final FakeHost host = fabric.linear(1).get(0);

  /** Counts packets in its own memory and in a shared map. */
  private final class Counting implements InternalApp {
    private InternalContext context;
    private AppMap<Integer> shared;
    private int own;

    @Override
    public String name() {
      return "counting";
    }

    @Override
    public void start(InternalContext given) {
      apps.add(this);
      context = given;
      shared = given.map("packets", String::valueOf, Integer::valueOf);
      given.onPacketIn((packet, from) -> {
        own++;
        shared.update("all", count -> Optional.of(count.orElse(0) + 1));
        return true;
      });
      given.onStop(() -> shared.put("farewell", 1));
    }
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void sendPacket() {
    host.broadcastText("hello");
    fabric.rest();
  }

  @Test
  void shouldHandPacketsAndSharedStateToTheNextLeader() {
    sendPacket();
    sendPacket();
    assertThat(apps).map(app -> app.context.leadsCluster()).containsExactly(true, false, false);

    host.broadcastText("lost");
    fabric.killLeader();
    sendPacket();

    assertThat(fabric.leader().name()).isEqualTo("r2");
    assertThat(apps).map(app -> app.context.leads(SWITCH)).containsExactly(false, true, false);
    assertThat(apps).map(app -> app.own).containsExactly(2, 1, 0);
    assertThat(apps.get(2).shared.all()).containsOnlyKeys("all").containsEntry("all", 3);
  }

  @Test
  void shouldKeepCommittedRulesAndLoseEphemeralOnes() {
    FlowRule.Builder rule = FlowRule.on(SWITCH).table(0).match(Field.IN_PORT.is(1)).output(2);
    apps.get(2).context.addFlows(List.of(rule.priority(1).build()));
    apps.get(0).context.switchOf(SWITCH).orElseThrow().installEphemeral(rule.priority(2).build());
    fabric.rest();
    assertThat(fabric.rules(1)).hasSize(2);

    fabric.killLeader();

    assertThat(fabric.rules(1)).map(FlowRule::priority).containsExactly(1);
  }

  @Test
  void shouldCarryAFrameFromAFollowerToTheLeader() {
    fabric.killLeader();

    apps.get(0).context.send(host.location(), new byte[61]);
    apps.get(2).context.send(host.location(), new byte[60]);
    fabric.rest();

    assertThat(host.received()).map(frame -> frame.length).containsExactly(60);
  }

  @Test
  void shouldRefuseToKillTheMajority() {
    fabric.killLeader();

    assertThatThrownBy(fabric::killLeader).hasMessageContaining("1 of 3 replicas would be left");
  }
}
