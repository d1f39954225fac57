package io.vantage.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkEvent.ConfigurationChanged;
import io.vantage.network.NetworkEvent.LinkChanged;
import io.vantage.network.NetworkEvent.PartitionRestored;
import io.vantage.network.NetworkEvent.SwitchAssigned;
import io.vantage.network.store.LocalView;
import io.vantage.server.api.events.EventType;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventCursorTest {
  private static final List<PartitionId> PARTITIONS = FakeCluster.partitionIds(2);
  private static final PartitionId SYSTEM = PartitionId.SYSTEM;
  private static final PartitionId P1 = PartitionId.data(1);
  private static final PartitionId P2 = PartitionId.data(2);
  private static final EventCursor.Filter ALL =
      new EventCursor.Filter(
          EnumSet.allOf(EventType.class), Set.copyOf(PARTITIONS), Optional.empty());
  private static final int MAX_EVENTS_PER_PARTITION = 20;
  private static final int BEHIND = 16;

  private final RecentEvents recent = new RecentEvents(MAX_EVENTS_PER_PARTITION);

  @Test
  void shouldReportWhatHappensFromNowOnWithTheVectorOfAllPartitions() {
    link(P1, 5, 1);
    EventCursor cursor = cursor(ALL, "");

    link(P1, 6, 1);
    link(P1, 6, 2);
    link(P2, 3, 3);

    assertThat(ids(read(cursor)))
        .containsExactly(
            "system:0.0,p1:6.0,p2:0.0", "system:0.0,p1:6.1,p2:0.0", "system:0.0,p1:6.1,p2:3.0");
    assertThat(read(cursor)).isEmpty();
  }

  @Test
  void shouldGoOnAfterAnIdAtAnotherReplica() {
    RecentEvents other = new RecentEvents(MAX_EVENTS_PER_PARTITION);
    List<String> eventIds = new ArrayList<>();
    for (int index = 1; index <= 10; index++) {
      link(P1, index, 1);
      other.onEvent(P1, index, linkOf(1));
    }
    EventCursor cursor = cursor(ALL, "p1:0");
    eventIds.addAll(ids(read(cursor)));
    String id = eventIds.get(6);

    EventCursor moved = new EventCursor(other, ALL, EventPosition.parseId(id, PARTITIONS), BEHIND);

    assertThat(ids(read(moved))).containsExactlyElementsOf(eventIds.subList(7, 10));
  }

  @Test
  void shouldWaitForWhatTheReplicaHasNotAppliedYet() {
    link(P1, 1, 1);
    EventCursor cursor = cursor(ALL, "p1:4.0");

    link(P1, 3, 1);
    link(P1, 4, 1);
    assertThat(read(cursor)).isEmpty();
    link(P1, 4, 2);

    assertThat(ids(read(cursor))).containsExactly("system:0.0,p1:4.1,p2:0.0");
  }

  @Test
  void shouldStartOverForWhoHasFollowedAnotherCluster() {
    LocalView view = new LocalView(FakeCluster.partitionIds(2));
    try (FakeCluster fresh = new FakeCluster(new ReplicaId("r1"), 2, view::stateMachine)) {
      recent.follow(fresh);
      fresh.partitions().keySet().forEach(id -> fresh.lead(id, Optional.of(fresh.local())));
      link(P1, 1, 1);
      EventCursor cursor = cursor(ALL, "p1:500.0");
      assertThat(read(cursor)).isEmpty();

      ByteArrayOutputStream gap = new ByteArrayOutputStream();
      cursor.restartIfFromOtherCluster(fresh, gap);

      assertThat(gap.toString(StandardCharsets.UTF_8)).contains("gap", "\"partition\":\"p1\"");
      assertThat(ids(read(cursor))).containsExactly("system:0.0,p1:1.0,p2:0.0");
    }
  }

  /** The events of a log entry are delivered before it counts as applied. */
  @Test
  void shouldReportNoGapWhileAnEntryIsBeingApplied() {
    LocalView view = new LocalView(PARTITIONS);
    try (FakeCluster busy = new FakeCluster(new ReplicaId("r1"), 2, view::stateMachine)) {
      EventCursor cursor = cursor(ALL, "");
      link(P1, 1, 1);
      assertThat(ids(read(cursor))).containsExactly("system:0.0,p1:1.0,p2:0.0");
      EventCursor fromAnotherReplica = cursor(ALL, "p1:1.0");

      ByteArrayOutputStream gap = new ByteArrayOutputStream();
      cursor.restartIfFromOtherCluster(busy, gap);
      fromAnotherReplica.restartIfFromOtherCluster(busy, gap);

      assertThat(gap.toString(StandardCharsets.UTF_8)).isEmpty();
    }
  }

  @Test
  void shouldReportAGapOnceAndThenWhatIsThere() {
    links(P1, 1, 2 * MAX_EVENTS_PER_PARTITION);

    EventCursor cursor = cursor(ALL, "p1:3.0");
    List<String> eventIds = read(cursor);

    assertThat(eventIds).hasSize(1 + MAX_EVENTS_PER_PARTITION);
    assertThat(eventIds.get(0))
        .contains("event: gap")
        .contains("\"reason\":\"dropped\",\"from\":" + (MAX_EVENTS_PER_PARTITION + 1) + "}")
        .contains("id: system:0.0,p1:" + MAX_EVENTS_PER_PARTITION + ".0,p2:0.0");
    assertThat(eventIds.get(1)).contains("\"index\":" + (MAX_EVENTS_PER_PARTITION + 1));
    assertThat(read(cursor)).isEmpty();
  }

  @Test
  void shouldReportAGapToThoseForWhomASnapshotHasTakenThePlaceOfEvents() {
    link(P1, 1, 1);
    EventCursor early = cursor(ALL, "p1:1.0");
    EventCursor ahead = cursor(ALL, "p1:12.0");

    recent.onEvent(P1, 10, new PartitionRestored(P1));
    link(P1, 13, 1);

    List<String> eventIds = read(early);
    assertThat(eventIds).hasSize(2);
    assertThat(eventIds.get(0)).contains("\"reason\":\"restored\",\"from\":13}");
    assertThat(ids(eventIds).get(0)).contains("p1:10,");
    assertThat(ids(read(ahead))).containsExactly("system:0.0,p1:13.0,p2:0.0");
  }

  @Test
  void shouldSendAwayWhoIsTooSlowWhileItCanStillComeBack() {
    EventCursor cursor = cursor(ALL, "");
    links(P1, 1, 3);
    String last = lastId(read(cursor));

    links(P1, 4, BEHIND + 1);
    List<String> eventIds = read(cursor);

    assertThat(eventIds).hasSize(1);
    assertThat(eventIds.get(0))
        .contains("event: overrun")
        .contains("\"behind\":" + (BEHIND + 1))
        .doesNotContain("id:");
    assertThat(cursor.isOverrun()).isTrue();
    List<String> again = read(cursor(ALL, last));
    assertThat(again).hasSize(BEHIND + 1).noneMatch(block -> block.contains("gap"));
    assertThat(again.get(0)).contains("\"index\":4,");
  }

  @Test
  void shouldNotSendAwayWhoHasAskedForALongReplay() {
    links(P1, 1, MAX_EVENTS_PER_PARTITION);

    EventCursor cursor = cursor(ALL, "p1:0");

    assertThat(read(cursor)).hasSize(MAX_EVENTS_PER_PARTITION);
    assertThat(cursor.isOverrun()).isFalse();
  }

  @Test
  void shouldPassOnlyWhatIsWantedButKnowHowFarItIs() {
    EventCursor.Filter filter =
        new EventCursor.Filter(
            Set.of(EventType.LINK_CHANGED), Set.of(P1), Optional.of(new DatapathId(2)));
    EventCursor cursor = cursor(filter, "");

    link(P1, 1, 1);
    link(P1, 2, 2);
    link(P2, 3, 2);
    recent.onEvent(P1, 4, new SwitchAssigned(new DatapathId(2), P1));
    link(P1, 5, 3);
    recent.onEvent(SYSTEM, 6, new ConfigurationChanged("k", Optional.of("v")));

    assertThat(ids(read(cursor))).containsExactly("p1:2.0");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    cursor.writeId(out);
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("id: p1:5.0\n");
  }

  @Test
  void shouldReportLeadershipWithoutAPlaceInTheLogAndOnlyWhenItChanges() {
    recent.onLeadership(leader(1, "r1"));
    EventCursor cursor = cursor(ALL, "");
    assertThat(read(cursor)).isEmpty();

    recent.onLeadership(leader(1, "r1"));
    recent.onLeadership(new Leadership(P1, 2, Optional.empty()));
    recent.onLeadership(leader(2, "r2"));

    List<String> eventIds = read(cursor);
    assertThat(eventIds).hasSize(2).noneMatch(block -> block.contains("id:"));
    assertThat(eventIds.get(0)).contains("\"term\":2,\"leader\":null");
    assertThat(eventIds.get(1)).contains("event: leadership-changed").contains("\"leader\":\"r2\"");
  }

  @Test
  void shouldNotShowSecretsOfTheConfiguration() {
    EventCursor cursor = cursor(ALL, "");

    recent.onEvent(SYSTEM, 1, new ConfigurationChanged("discovery.key", Optional.of("s3cret")));
    recent.onEvent(SYSTEM, 2, new ConfigurationChanged("seer.strategy", Optional.of("native")));

    List<String> eventIds = read(cursor);
    assertThat(eventIds.get(0)).contains("discovery.key").doesNotContain("s3cret");
    assertThat(eventIds.get(1)).contains("\"value\":\"native\"");
  }

  @Test
  void shouldKnowTheTypeOfEveryEvent() {
    for (Class<?> kind : NetworkEvent.class.getPermittedSubclasses()) {
      assertThat(EventMapper.MAPPINGS.containsKey(kind))
          .as(kind.getName())
          .isEqualTo(kind != PartitionRestored.class && kind != NetworkEvent.DrainChanged.class);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "p1 | got 'p1'",
        "p1:x | 'x' is not INDEX.NUMBER, for example 120.0",
        "p1:-1.0 | is not INDEX.NUMBER",
        "p1:1.0.0 | is not INDEX.NUMBER",
        "p1:99999999999999999999.0 | is not INDEX.NUMBER",
        "p1:1.0, | got ''",
        "p9:1.0 | no partition 'p9'. Known: system, p1, p2",
        "p1:1.0,p1:2.0 | p1 appears twice",
      })
  void shouldSayWhatIsWrongWithAnId(String text, String rule) {
    assertThatThrownBy(() -> EventPosition.parseId(text, PARTITIONS))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must be PARTITION:INDEX.NUMBER")
        .hasMessageContaining(rule);
  }

  @Test
  void shouldReadTheIdsThatItWrites() {
    String text = "system:12.0,p1:120.3,p2:88";

    assertThat(EventPosition.id(EventPosition.parseId(text, PARTITIONS))).isEqualTo(text);
  }

  private EventCursor cursor(EventCursor.Filter filter, String from) {
    return new EventCursor(
        recent,
        filter,
        from.isEmpty() ? Map.of() : EventPosition.parseId(from, PARTITIONS),
        BEHIND);
  }

  private void link(PartitionId partition, long index, long dpid) {
    recent.onEvent(partition, index, linkOf(dpid));
  }

  private void links(PartitionId partition, int first, int count) {
    for (int index = first; index < first + count; index++) {
      link(partition, index, 1);
    }
  }

  private static LinkChanged linkOf(long dpid) {
    ConnectPoint from = new ConnectPoint(new DatapathId(dpid), 1);
    return new LinkChanged(Change.PUT, new Link(from, new ConnectPoint(new DatapathId(99), 1)));
  }

  private static Leadership leader(long term, String replica) {
    return new Leadership(P1, term, Optional.of(new ReplicaId(replica)));
  }

  /** Returns the events that the subscriber gets now. */
  private static List<String> read(EventCursor cursor) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    boolean more = true;
    while (more) {
      more = cursor.write(out);
    }
    String text = out.toString(StandardCharsets.UTF_8);
    return text.isEmpty() ? List.of() : Arrays.asList(text.split("\n\n"));
  }

  private static List<String> ids(List<String> blocks) {
    return blocks.stream().map(block -> block.substring(block.indexOf("id: ") + 4)).toList();
  }

  private static String lastId(List<String> blocks) {
    return ids(blocks).get(blocks.size() - 1);
  }
}
