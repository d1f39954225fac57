package io.vantage.northbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import io.vantage.network.FactStore;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FactsTest {
  record Lane(int number) {}

  record Settings(int first, int last) {}

  private final App publisher =
      app(
          "publisher",
          context -> {
            FactPublisher facts = new FactPublisher(context);
            context.configure(
                new Settings(1, 0),
                lanes ->
                    facts.setDesired(
                        () -> IntStream.rangeClosed(lanes.first, lanes.last).mapToObj(Lane::new)));
          });
  private final App reader =
      app(
          "reader",
          context -> {
            Facts<Lane> lanes = new Facts<>(context, Lane.class);
            RuleReconciler.onMasters(context)
                .dependsOn(lanes)
                .setDesired((sw, topology) ->
                    DesiredRules.of(
                        lanes.all().stream().map(lane -> ruleFor(sw.id(), lane)).toList()));
          });
  private final Fabric fabric = Fabric.cluster(3, () -> List.of(publisher, reader));

  private static FlowRule ruleFor(DatapathId dpid, Lane lane) {
    return FlowRule.on(dpid)
        .table(0)
        .priority(lane.number)
        .purpose(Purpose.internal("a lane"))
        .build();
  }

  private static App app(String name, Consumer<InternalContext> start) {
    return new InternalApp() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void start(InternalContext context) {
        start.accept(context);
      }
    };
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void publish(int first, int last) {
    fabric.configure(publisher, new Settings(first, last));
    fabric.rest();
  }

  @Test
  void shouldRecomputeTheRulesOfAnotherAppAtOnce() {
    fabric.addSwitch(1, 1);

    publish(1, 300);
    assertThat(fabric.rules(1)).hasSize(300);

    publish(300, 301);
    assertThat(fabric.rules(1)).extracting(FlowRule::priority).containsOnly(300, 301);
  }

  @Test
  void shouldKeepTheFactsOfAStoppedAppAfterAFailover() {
    publish(7, 7);

    fabric.stop(publisher);
    fabric.killLeader();
    fabric.advance(Duration.ofSeconds(20));

    assertThat(FactStore.read(fabric.network().view(), Lane.class))
        .isEqualTo(Map.of(new Lane(7), "publisher"));
  }

  private static final class OtherVersion {
    record Lane(int number, String colour) {}
  }

  private void publishUnreadable(String app) {
    FactStore.nextChanges(fabric.network().view(), app, List.of(new OtherVersion.Lane(8, "red")))
        .forEach(fabric.network()::apply);
  }

  @Test
  void shouldKeepTheRulesWhileAFactCannotBeRead() {
    fabric.addSwitch(1, 1);
    publish(7, 7);

    publishUnreadable("stopped");
    fabric.configure(publisher, new Settings(9, 9));
    fabric.advance(Duration.ofSeconds(20));
    assertThat(fabric.rules(1)).extracting(FlowRule::priority).containsOnly(7);
    assertThat(fabric.pendingWork()).isNotEmpty();

    FactStore.nextChanges(fabric.network().view(), "stopped", List.of())
        .forEach(fabric.network()::apply);
    fabric.rest();
    assertThat(fabric.rules(1)).extracting(FlowRule::priority).containsOnly(9);
  }

  @Test
  void shouldReplaceAnUnreadableFactOfARunningApp() {
    publish(7, 7);

    publishUnreadable("publisher");
    fabric.rest();

    assertThat(FactStore.unreadable(fabric.network().view(), Lane.class)).isEmpty();
  }

  @Test
  void shouldPutBackAFactThatSomebodyHasRemoved() {
    publish(7, 7);

    FactStore.nextChanges(fabric.network().view(), "publisher", List.of())
        .forEach(fabric.network()::apply);
    fabric.rest();

    assertThat(FactStore.read(fabric.network().view(), Lane.class)).containsOnlyKeys(new Lane(7));
  }

  @Test
  void shouldKeepTheRulesOfOldDataUntilAllFactsCanBeThere() {
    fabric.addSwitch(1, 1);
    publish(7, 7);
    DatapathId dpid = new DatapathId(1);
    List<FlowRule> old =
        Stream.of(7, 8, 9)
            .map(lane -> FlowRule.on(dpid).table(0).priority(lane).owner("reader").build())
            .toList();
    fabric.network().apply(new NetworkCommand.AddFlows(dpid, old));

    fabric.killLeader(); // The next leader finds the rules, as an upgraded replica would.
    fabric.advance(Duration.ofSeconds(5));
    assertThat(fabric.rules(1)).extracting(FlowRule::priority).containsOnly(7, 8, 9);

    fabric.configure(publisher, new Settings(7, 8));
    fabric.advance(Duration.ofSeconds(6));
    assertThat(fabric.rules(1)).extracting(FlowRule::priority).containsOnly(7, 8);
  }
}
