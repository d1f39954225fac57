package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.RemoveLink;
import io.vantage.network.NetworkCommand.UpdateHost;
import io.vantage.server.events.EventPosition;
import io.vantage.server.events.Subscribers;
import io.vantage.server.rest.EventTap.Received;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class EventsApiTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final String START = "system:0.0,p1:0.0,p2:0.0";
  private static final Link LINK =
      new Link(new ConnectPoint(TestApi.S1, 2), new ConnectPoint(TestApi.S2, 1));
  private static final int KEPT = 2_000;

  private final TestApi api =
      new TestApi(KEPT, new Subscribers.Limits(1_000, KEPT, Duration.ofMillis(200), TIMEOUT));
  private final List<EventTap> taps = new ArrayList<>();

  @AfterEach
  void stop() {
    taps.forEach(EventTap::close);
    api.close();
  }

  private EventTap tap(String query, String lastId) {
    EventTap tap = EventTap.open(api.url(), query, lastId);
    taps.add(tap);
    return tap;
  }

  /** Counters are read from the switch; they are no part of a change. */
  private JsonNode firstWithoutCounters(String list) {
    ObjectNode first = (ObjectNode) api.get("/api/v1/" + list).path(list).get(0);
    return first.without(List.of("packets", "bytes", "droppedPackets", "droppedBytes", "readAt"));
  }

  @Test
  void shouldTellChangesAsTheApiShowsThem() {
    EventTap tap = tap("", "");

    rule(7);
    api.send("PUT", "/api/v1/switches/1/groups/7", "{\"type\":\"all\",\"buckets\":[]}");
    api.send("PUT", "/api/v1/switches/2/meters/3", "{\"unit\":\"kbps\",\"rate\":1000}");
    api.submit(new RemoveLink(LINK));

    await().untilAsserted(() -> assertThat(types(tap)).contains("link-changed", "meter-changed"));
    Received flow = first(tap, "flow-changed");
    JsonNode shown = api.get("/api/v1/switches/1/flows").path("flows").get(0);
    assertThat(flow.data().path("change").asString()).isEqualTo("put");
    assertThat(flow.data().path("flow")).isEqualTo(shown);
    JsonNode group = first(tap, "group-changed").data().path("group");
    assertThat(group).isEqualTo(firstWithoutCounters("groups"));
    JsonNode meter = first(tap, "meter-changed").data();
    assertThat(meter.path("partition").asString()).isEqualTo("p2");
    assertThat(meter.path("meter")).isEqualTo(firstWithoutCounters("meters"));
    Received link = first(tap, "link-changed");
    assertThat(link.data().path("change").asString()).isEqualTo("removed");
    assertThat(link.data().path("link").path("to").path("port").asInt()).isEqualTo(1);
  }

  @Test
  void shouldReplayWhatHasHappenedAndGoOnInTheOrderOfTheLog() {
    rules(1, 50);
    EventTap tap = tap("?from=p1:0&partition=p1", "");
    rules(51, 50);

    await().until(() -> priorities(tap.received()).size() == 100);
    assertThat(priorities(tap.received()))
        .isEqualTo(IntStream.rangeClosed(1, 100).boxed().toList());
    List<EventPosition> places =
        tap.received().stream().map(t -> EventPosition.parse(t.place().substring(3))).toList();
    assertThat(places).isSortedAccordingTo(EventPosition.LOG_ORDER).doesNotHaveDuplicates();
    assertThat(tap.received().get(0).type()).isEqualTo("switch-changed");
  }

  @Test
  void shouldTellAnEventAtOnceThoughItsHeartbeatIsSlow() {
    try (TestApi slow =
            new TestApi(
                KEPT, new Subscribers.Limits(1, KEPT, Duration.ofHours(1), Duration.ofHours(2)));
        EventTap tap = EventTap.open(slow.url(), "?types=flow-changed", "")) {
      for (int count = 1; count <= 20; count++) {
        FlowRule rule = FlowRule.on(TestApi.S1).table(0).priority(count).build();
        slow.submit(new AddFlows(TestApi.S1, List.of(rule)));
        tap.await(count);
      }
    }
  }

  @Test
  void shouldCountTheEventsOfOneCommand() {
    EventTap tap = tap("?types=flow-changed", "");

    List<FlowRule> rules =
        List.of(
            FlowRule.on(TestApi.S1).table(0).priority(1).build(),
            FlowRule.on(TestApi.S1).table(0).priority(2).build());
    api.submit(new AddFlows(TestApi.S1, rules));

    List<Received> told = tap.await(2);
    long index = told.get(0).data().path("index").asLong();
    assertThat(told)
        .extracting(Received::place)
        .containsExactly("p1:" + index + ".0", "p1:" + index + ".1");
    EventTap second = tap("?types=flow-changed", told.get(0).id());
    assertThat(second.await(1).get(0).data()).isEqualTo(told.get(1).data());
  }

  @Test
  void shouldMissNothingAndRepeatNothingAcrossManyConnections() {
    int rules = 1_000;
    String id = tap("", "").id();
    CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> rules(1, rules));

    List<Received> told = new ArrayList<>();
    while (priorities(told).size() < rules) {
      EventTap tap = EventTap.open(api.url(), "?partition=p1", id);
      tap.await(1);
      tap.close();
      told.addAll(tap.received());
      id = tap.id();
    }

    writer.join();
    assertThat(types(told)).containsOnly("flow-changed");
    assertThat(priorities(told)).isEqualTo(IntStream.rangeClosed(1, rules).boxed().toList());
  }

  @Test
  void shouldSayWhereEventsAreMissing() {
    rules(1, KEPT + 50);

    EventTap tap = tap("?partition=p1", START);

    List<Received> told = tap.await(1 + KEPT);
    JsonNode gap = told.get(0).data();
    assertThat(told.get(0).type()).isEqualTo("gap");
    assertThat(gap.path("partition").asString()).isEqualTo("p1");
    assertThat(gap.path("reason").asString()).isEqualTo("dropped");
    assertThat(gap.path("from").asLong()).isEqualTo(told.get(1).data().path("index").asLong());
    assertThat(priorities(told)).isEqualTo(IntStream.rangeClosed(51, KEPT + 50).boxed().toList());
    EventTap again = tap("?partition=p1", told.get(0).id());
    assertThat(again.await(KEPT).get(0).type()).isEqualTo("flow-changed");
  }

  @Test
  void shouldSayThatASnapshotHasTakenThePlaceOfEvents() throws IOException {
    EventTap live = tap("?partition=p1", "");
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    api.view.stateMachine(P1).capture().writeTo(snapshot);
    long index = api.cluster.partition(P1).appliedIndex();

    api.view.stateMachine(P1).restore(index, new ByteArrayInputStream(snapshot.toByteArray()));
    rules(1, 3);

    List<Received> told = live.await(4);
    assertThat(told.get(0).type()).isEqualTo("gap");
    assertThat(told.get(0).data().path("reason").asString()).isEqualTo("restored");
    assertThat(priorities(told)).containsExactly(1, 2, 3);
  }

  @Test
  void shouldNotTellAgainWhatWasSeenAtAReplicaThatIsAhead() {
    long applied = api.cluster.partition(P1).appliedIndex();
    EventTap tap = tap("?partition=p1", "p1:" + (applied + 3) + ".0");

    rules(1, 5);

    assertThat(priorities(tap.await(2))).containsExactly(4, 5);
  }

  @Test
  void shouldTellThoseWhoFollowASwitchThatAHostHasLeftIt() {
    DatapathId third = new DatapathId(3);
    api.connect(third, "p1");
    EventTap left = tap("?dpid=1&types=host-changed", "");
    Host host = api.view.topology().hosts().get(0);
    ConnectPoint place = new ConnectPoint(third, 1);

    api.submit(new UpdateHost(new Host(host.mac(), host.vlan(), host.addresses(), place, 2_000)));

    JsonNode told = left.await(1).get(0).data();
    assertThat(told.at("/host/location/dpid").asString()).isEqualTo(third.toString());
  }

  @Test
  void shouldPassOnlyWhatIsWanted() {
    EventTap types = tap("?types=port-changed,meter-changed", "");
    EventTap partition = tap("?partition=p2", "");
    EventTap sw = tap("?dpid=2&types=flow-changed", "");

    rule(1);
    api.submit(
        new AddFlows(TestApi.S2, List.of(FlowRule.on(TestApi.S2).table(0).priority(2).build())));
    api.send("PUT", "/api/v1/switches/2/meters/3", "{\"unit\":\"kbps\",\"rate\":1000}");

    assertThat(types(partition.await(2))).containsExactly("flow-changed", "meter-changed");
    assertThat(types(types.await(1))).containsExactly("meter-changed");
    assertThat(priorities(sw.await(1))).containsExactly(2);
  }

  @Test
  void shouldTellHowFarItIsWhenNothingPasses() {
    EventTap tap = tap("?types=meter-changed&partition=p1", "");
    String before = tap.id();

    rules(1, 5);

    String last = "p1:" + api.cluster.partition(P1).appliedIndex() + ".0";
    assertThat(before).isNotEqualTo(last);
    await().untilAsserted(() -> assertThat(tap.id()).isEqualTo(last));
    await().until(() -> tap.heartbeats() > 2);
    assertThat(tap.received()).isEmpty();
  }

  @Test
  void shouldTellWhoLeads() {
    EventTap tap = tap("?partition=p1&types=leadership-changed", "");

    api.cluster.lead(P1, Optional.empty());
    api.cluster.lead(P1, Optional.of(new ReplicaId("r2")));

    List<Received> told = tap.await(2);
    assertThat(types(told)).containsOnly("leadership-changed");
    assertThat(told.get(0).data().path("leader").isNull()).isTrue();
    assertThat(told.get(1).data().path("leader").asString()).isEqualTo("r2");
    assertThat(told.get(1).data().path("term").asLong()).isEqualTo(3);
    assertThat(told.get(1).hasPlace()).isFalse();
    assertThat(told.get(1).id()).isEqualTo(tap.id());
  }

  @Test
  void shouldEndTheStreamsWhenItStops() {
    EventTap tap = tap("", "");
    rule(1);
    tap.await(1);

    api.close();

    tap.awaitEnd();
    assertThat(tap.id()).isNotEmpty();
  }

  private void rule(int priority) {
    FlowRule rule =
        FlowRule.on(TestApi.S1).table(0).priority(priority).output(PortNumbers.LOCAL).build();
    api.submit(new AddFlows(TestApi.S1, List.of(rule)));
  }

  private void rules(int first, int count) {
    IntStream.range(first, first + count).forEach(this::rule);
  }

  private static List<Integer> priorities(List<Received> told) {
    return told.stream()
        .filter(event -> event.type().equals("flow-changed"))
        .map(event -> event.data().path("flow").path("priority").asInt())
        .toList();
  }

  private static List<String> types(EventTap tap) {
    return types(tap.received());
  }

  private static List<String> types(List<Received> told) {
    return told.stream().map(Received::type).toList();
  }

  private static Received first(EventTap tap, String type) {
    return tap.received().stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElseThrow();
  }
}
