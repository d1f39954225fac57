package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.text.RuleText;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A policy that allows everything must not change what the rules of users do with a packet. */
class UserTablesTest {
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final List<Integer> TABLES = List.of(0, 1, 2, 3, 4, 5, 6, 60);

  static IntStream seeds() {
    return IntStream.range(0, 60);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldTreatEachPacketAsTheRulesDoInTheirOwnTables(int seed) {
    RandomGenerator random = new SplittableRandom(seed);
    try (Fabric fabric = new Fabric()) {
      fabric.addSwitch(1, 4);
      fabric.desireTableMissRules();
      List<FlowRule> rules =
          IntStream.range(0, 12).mapToObj(number -> draw(number, random)).toList();
      fabric.network().apply(new NetworkCommand.AddFlows(SWITCH, rules));
      NetworkView view = fabric.network().view();

      for (int port = 1; port <= 3; port++) {
        assertThat(outputs(new UserTables(SWITCH, UserTables.Mode.MOVED).all(view), port))
            .as("from port %d with %s", port, Lists.transform(rules, RuleText::text))
            .isEqualTo(outputs(view.flows(SWITCH), port));
      }
    }
  }

  private static FlowRule draw(int number, RandomGenerator random) {
    int table = TABLES.get(random.nextInt(TABLES.size() - 1));
    List<Integer> later = TABLES.stream().filter(other -> other > table).toList();
    int next = later.get(random.nextInt(later.size()));
    String output = "output:" + (10 + number);
    List<String> actions =
        List.of(
            "drop",
            output,
            output + ",goto_table:" + next,
            "resubmit(,%d),%s".formatted(next, output),
            "ct(table=%d)".formatted(next),
            "write_actions(%s),write_metadata:0x5/0xd,goto_table:%d".formatted(output, next));
    String match =
        List.of(
                "priority=0",
                "priority=%d,ip,in_port=1",
                "priority=%d,ip,in_port=2",
                "priority=%d,ip")
            .get(random.nextInt(4));
    String chosen = actions.get(random.nextInt(actions.size()));
    return RuleText.parse(
            SWITCH,
            "table=%d,%s,actions=%s"
                .formatted(
                    table, match.formatted(10 + number), match.contains("ip") ? chosen : output))
        .owner("cli")
        .build();
  }

  /** Returns the port and the metadata of each copy that leaves the switch. */
  private static List<String> outputs(List<FlowEntry> entries, int inPort) {
    List<String> outputs = new ArrayList<>();
    Pipeline.Tables tables =
        new Pipeline.Tables() {
          @Override
          public Optional<FlowRule> lookup(int table, PacketFields packet) {
            return entries.stream()
                .map(FlowEntry::rule)
                .filter(rule -> rule.table() == table && packet.meets(rule.match()))
                .max(Comparator.comparingInt(FlowRule::priority));
          }

          @Override
          public List<Group.Bucket> buckets(int group, byte[] frame) {
            return List.of();
          }

          @Override
          public Optional<Integer> member(Action.Bundle bundle, PacketFields packet) {
            return Optional.empty();
          }

          @Override
          public Optional<PacketFields> track(Action.Conntrack action, PacketFields packet) {
            return Optional.of(packet);
          }

          @Override
          public Collection<Integer> ports() {
            return List.of();
          }

          @Override
          public void transmit(int port, PacketFields packet) {
            outputs.add(port + " " + packet.low(Field.METADATA));
          }

          @Override
          public void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet) {
            transmit(PortNumbers.CONTROLLER, packet);
          }
        };
    Frames.Endpoint end = new Frames.Endpoint(InetAddress.ofLiteral("10.0.0.1"), 7);
    new Pipeline(
            tables,
            inPort,
            Frames.udp(MacAddress.BROADCAST, MacAddress.ZERO, 0, end, end, new byte[0]))
        .run();
    return outputs;
  }
}
