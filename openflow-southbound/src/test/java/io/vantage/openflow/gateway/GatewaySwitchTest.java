package io.vantage.openflow.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.reflect.Reflection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.fake.VirtualTime;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Fence;
import io.vantage.network.Network;
import io.vantage.network.TestNetwork;
import io.vantage.openflow.discovery.LinkDiscovery;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.session.Pacer;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.Answer;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plays the switch by hand, so that each test decides when an answer arrives. */
class GatewaySwitchTest implements GatewaySwitch.Client {
  private static final DatapathId DPID = new DatapathId(1);

  private final VirtualTime time = new VirtualTime();
  private final TestNetwork replica = TestNetwork.withPartitions(2, Optional.of(time));
  private final Deque<Exchange> exchanges = new ArrayDeque<>();
  private final List<String> heard = new ArrayList<>();
  private OpenFlowVersion version = OpenFlowVersion.OF_1_3;
  private long portMac = 1;
  private GatewaySwitch gateway;

  private record Exchange(List<byte[]> messages, CompletableFuture<List<Answer>> answers) {}

  @Override
  public void replies(int done, byte[] messages) {
    heard.add(done + " done");
  }

  @Override
  public void event(byte[] message, boolean isPacketIn) {}

  @Override
  public void end(boolean hasDisconnected, String reason) {
    heard.add("end");
  }

  /** Connects a switch with these rules, and returns what the gateway writes to it. */
  @SuppressWarnings("unchecked")
  private List<SwitchMessage> connect(FlowRule... rules) {
    SwitchChannel channel =
        Reflection.newProxy(
            SwitchChannel.class,
            (proxy, method, arguments) -> {
              if (method.getName().equals("exchange")) {
                exchanges.add(new Exchange((List<byte[]>) arguments[0], new CompletableFuture<>()));
                return exchanges.getLast().answers;
              }
              return Map.of("dpid", DPID, "version", version, "eventLoop", time)
                  .get(method.getName());
            });
    Network network = replica.network();
    SwitchContext context =
        new SwitchContext(
            channel,
            network,
            () -> Fence.ofTerm(PartitionId.data(1), Long.MAX_VALUE),
            time.clock(),
            new Pacer(() -> 1));
    SwitchDiscovery discovery =
        new SwitchDiscovery(
            context,
            new LinkDiscovery(network, time.clock(), new Random(1), Duration.ofSeconds(2)),
            null,
            dpid -> true);
    gateway =
        new GatewaySwitch(
            context,
            discovery,
            () -> List.of(new Port(DPID, 1, "eth1", new MacAddress(portMac), true, 0)),
            () -> true,
            () -> {});
    context.setMaster(true);
    gateway.start();
    list(rules);
    List<SwitchMessage> written = new ArrayList<>();
    while (!exchanges.isEmpty()) {
      exchanges
          .getFirst()
          .messages
          .forEach(each -> written.add(Commands.read(Unpooled.wrappedBuffer(each), DPID)));
      answer();
    }
    gateway.attach(this);
    time.advance(Duration.ZERO);
    heard.clear();
    return written;
  }

  private static FlowRule rule(int number) {
    return FlowRule.on(DPID)
        .table(0)
        .priority(number)
        .match(Field.IN_PORT.is(2))
        .cookie(new SplittableRandom(number).nextLong())
        .idleTimeoutSeconds(7)
        .hardTimeoutSeconds(9)
        .output(1)
        .owner("")
        .build();
  }

  private static SwitchMessage add(FlowRule rule) {
    return new FlowMod(FlowMod.Command.ADD, rule, false);
  }

  private static byte[] bytes(Consumer<ByteBuf> writer) {
    ByteBuf out = Unpooled.buffer();
    writer.accept(out);
    return ByteBufUtil.getBytes(out);
  }

  private void send(int... rules) {
    gateway.send(
        this,
        bytes(out ->
            Arrays.stream(rules)
                .forEach(each -> Commands.write(version, add(rule(each)), each, out))));
    time.advance(Duration.ZERO);
  }

  private void barrier() {
    gateway.send(
        this, bytes(out -> MessageType.write(version, MessageType.BARRIER_REQUEST, 0, out)));
    time.advance(Duration.ZERO);
    answer(
        new Answer(0, bytes(out -> MessageType.write(version, MessageType.BARRIER_REPLY, 0, out))));
  }

  private void answer(Answer... answers) {
    exchanges.remove().answers.complete(List.of(answers));
    time.advance(Duration.ofMillis(200));
  }

  private void refuse(int position, String error) {
    answer(
        new Answer(
            position,
            bytes(out ->
                Errors.write(
                    Errors.named(error),
                    Unpooled.wrappedBuffer(exchanges.getFirst().messages.get(position)),
                    out))));
  }

  private void list(FlowRule... rules) {
    ByteBuf request = Unpooled.wrappedBuffer(Iterables.getLast(exchanges.getFirst().messages));
    answer(
        MultipartType.FLOWS
            .reply(
                request,
                Stream.of(rules).map(each -> new FlowCounters(each, 3, 4, 5)).toList(),
                new UnpooledByteBufAllocator(false))
            .stream()
            .map(part -> new Answer(0, ByteBufUtil.getBytes(part)))
            .toArray(Answer[]::new));
  }

  @Test
  void shouldWaitForACommitOnlyAtABarrier() {
    connect();
    barrier();
    list();
    heard.clear();
    replica.cluster().commitSlowly(Duration.ofSeconds(1));

    send(1, 2);
    send(3, 4, 5);
    assertThat(exchanges).as("both are on their way").hasSize(2);
    answer();
    answer();
    barrier();
    send(6, 7);
    answer();
    assertThat(heard).containsExactly("2 done", "3 done");

    time.advance(Duration.ofSeconds(1));
    assertThat(heard).containsExactly("2 done", "3 done", "1 done", "2 done");
  }

  @ParameterizedTest
  @EnumSource(OpenFlowVersion.class)
  void shouldRestoreAllConfirmedRulesOfARestartedSwitch(OpenFlowVersion spoken) {
    version = spoken;
    connect();
    barrier();
    list(
        IntStream.rangeClosed(1, 5_000).mapToObj(GatewaySwitchTest::rule).toArray(FlowRule[]::new));
    send(6_000, 5_001);
    refuse(0, "OFPBAC_BAD_TYPE");
    barrier();

    assertThat(connect())
        .isEqualTo(IntStream.rangeClosed(1, 5_001).mapToObj(each -> add(rule(each))).toList());
  }

  @Test
  void shouldRepeatARefillUntilACheckpointHasFollowedIt() {
    connect();
    barrier();
    list(rule(1), rule(2));
    connect();

    assertThat(connect(rule(1))).containsExactly(add(rule(1)), add(rule(2)));

    barrier();
    list(rule(1), rule(2));
    assertThat(connect(rule(1))).isEmpty();
  }

  @Test
  void shouldNotRestoreWhatTheUserHasDeletedOrWhatAnotherNetworkHad() {
    connect();
    barrier();
    list(rule(1), rule(2));
    assertThat(connect(rule(2))).isEmpty();
    barrier();
    list(rule(2));

    assertThat(connect()).containsExactly(add(rule(2)));
    portMac++;
    assertThat(connect()).isEmpty();
  }

  @Test
  void shouldRemoveOnlyVantagesOwnRules() {
    assertThat(connect(rule(1), Cookies.replicated(rule(2))))
        .singleElement()
        .isInstanceOfSatisfying(
            FlowMod.class,
            mod -> {
              assertThat(mod.command()).isEqualTo(FlowMod.Command.DELETE);
              assertThat(mod.rule().key()).isEqualTo(rule(2).key());
            });
  }

  @Test
  void shouldSayExactlyWhichMessagesAreDoneWhenTheMasterChanges() {
    connect();
    send(1, 2, 3);
    send(4);

    gateway.stop();
    send(5);
    refuse(2, "OFPBRC_IS_SLAVE");
    answer();

    assertThat(heard).containsExactly("2 done", "end");
    assertThat(exchanges).isEmpty();
  }
}
