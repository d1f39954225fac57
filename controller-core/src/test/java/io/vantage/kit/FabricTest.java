package io.vantage.kit;

import static io.vantage.kit.Fabric.at;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FabricTest {
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final int COOKIE = 7;

  private final Listener app = new Listener();
  private final Fabric fabric = new Fabric(app);

  /** Remembers what it is offered. */
  private static final class Listener implements InternalApp {
    private final List<PacketIn> packets = new ArrayList<>();
    private InternalContext context;

    @Override
    public String name() {
      return "listener";
    }

    @Override
    public void start(InternalContext given) {
      context = given;
      context.onPacketIn((packet, from) -> packets.add(packet));
    }
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void install(Action... actions) {
    app.context.addFlows(
        List.of(
            FlowRule.on(SWITCH)
                .table(0)
                .match(MatchField.IPV4)
                .cookie(COOKIE)
                .actions(actions)
                .build()));
    fabric.rest();
  }

  private FakeHost host(int port) {
    return fabric.addHost(port, at(1, port));
  }

  @ParameterizedTest
  @CsvSource({"OF_1_3, 7", "OF_1_0, -1"})
  void shouldGiveAppsWhatARuleSendsToThem(OpenFlowVersion version, long cookie) {
    fabric.addSwitch(1, 2, version);
    install(new Action.Output(PortNumbers.CONTROLLER));

    host(1).sendUdp(host(2), 80);
    fabric.rest();

    assertThat(app.packets)
        .extracting(PacketIn::reason, PacketIn::table, PacketIn::cookie, PacketIn::inPort)
        .containsExactly(tuple(PacketIn.ACTION, 0, cookie, 1));
    assertThat(fabric.misses()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"in_port, 1 0 0", "flood, 0 1 1", "all, 0 1 1", "1, 0 0 0", "3, 0 0 1"})
  void shouldKnowReservedPorts(String port, String heard) {
    fabric.addSwitch(1, 3);
    List<FakeHost> hosts = List.of(host(1), host(2), host(3));
    install(new Action.Output(PortNumbers.parse(port)));

    hosts.get(0).sendUdp(hosts.get(1), 80);
    fabric.rest();

    assertThat(hosts.stream().map(host -> host.received().size() + "").collect(joining(" ")))
        .isEqualTo(heard);
  }

  @ParameterizedTest
  @EnumSource(Group.Type.class)
  void shouldChooseBucketsAsTheTypeOfAGroupSays(Group.Type type) {
    fabric.addSwitch(1, 3);
    FakeHost sender = host(1);
    FakeHost other = host(3);
    Group.Bucket dead = new Group.Bucket(0, 2, List.of(new Action.Output(3)));
    Group.Bucket live = new Group.Bucket(1, 3, List.of(new Action.Output(3)));
    List<Group.Bucket> buckets = type == Group.Type.INDIRECT ? List.of(live) : List.of(dead, live);
    app.context.putGroup(new Group(SWITCH, 5, type, buckets, "listener"));
    install(new Action.ToGroup(5));

    sender.sendUdp(other, 80);
    fabric.rest();

    assertThat(other.received()).hasSize(type == Group.Type.ALL ? 2 : 1);
  }

  @Test
  void shouldTakeAPacketThroughTheTablesAgainIfItIsToldTo() {
    fabric.addSwitch(1, 2);
    FakeHost one = host(1);
    FakeHost two = host(2);
    one.sendUdp(two, 80);
    fabric.rest();
    install(new Action.Output(2));

    app.context.switchOf(SWITCH).orElseThrow().packetOut(app.packets.get(0), PortNumbers.TABLE);
    fabric.rest();

    assertThat(two.heardUdp(one, 80)).isOne();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "normal | the test kit has no port 'normal'",
        "local  | the test kit has no port 'local'"
      })
  void shouldEndATestThatNeedsWhatItCannotDo(String port, String reason) {
    fabric.addSwitch(1, 2);

    assertThatThrownBy(() -> install(new Action.Output(PortNumbers.parse(port))))
        .hasMessageContaining(reason);
  }

  @Test
  void shouldReportRulesThatASwitchCannotHave() {
    fabric.addSwitch(1, 2, OpenFlowVersion.OF_1_0);

    install(new Action.ToGroup(5));

    assertThat(fabric.network().view().flows(SWITCH))
        .extracting(FlowEntry::state)
        .containsExactly(FlowState.FAILED);
  }
}
