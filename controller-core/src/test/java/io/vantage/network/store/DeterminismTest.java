package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.SwitchState;
import io.vantage.network.topology.Topology;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

class DeterminismTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final int COMMANDS = 1000;

  /** A state machine with the events it emitted and the answers it gave. */
  private static final class Copy {
    final LocalView view = new LocalView(FakeCluster.partitionIds(1));
    final NetworkStateMachine machine = view.stateMachine(P1);
    final List<NetworkEvent> events = new ArrayList<>();
    final List<CommandResult> results = new ArrayList<>();

    Copy() {
      NetworkView.Subscription kept = view.subscribe((partition, index, e) -> events.add(e));
      assertThat(kept).isNotNull();
    }

    void apply(long index, byte[] update) {
      byte[] result = machine.apply(index, 1 + index / 100, index, update);
      machine.endBatch(index);
      results.add(NetworkStateMachine.decodeResult(result));
    }

    byte[] snapshot() throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      machine.capture().writeTo(out);
      return out.toByteArray();
    }
  }

  @RepeatedTest(3)
  void shouldKeepAnImageAsItWasCaptured(RepetitionInfo repetition) throws IOException {
    RandomCommands commands = new RandomCommands(repetition.getCurrentRepetition());
    Copy copy = new Copy();
    Map<StateMachine.Image, byte[]> images = new HashMap<>();
    for (int index = 1; index <= COMMANDS; index++) {
      copy.apply(index, NetworkTypes.CODEC.encode(commands.next()));
      if (index % (COMMANDS / 10) == 0) {
        images.put(copy.machine.capture(), copy.snapshot());
      }
    }

    for (var image : images.entrySet()) {
      ByteArrayOutputStream later = new ByteArrayOutputStream();
      image.getKey().writeTo(later);
      assertThat(later.toByteArray()).isEqualTo(image.getValue());
    }
  }

  @RepeatedTest(5)
  void shouldShowWhatIsStored(RepetitionInfo repetition) throws IOException {
    int seed = repetition.getCurrentRepetition();
    RandomCommands commands = new RandomCommands(seed);
    Copy copy = new Copy();
    byte[] empty = copy.snapshot();

    for (int index = 1; index <= COMMANDS; index++) {
      copy.apply(index, NetworkTypes.CODEC.encode(commands.next()));
      if (index == COMMANDS / 2) {
        copy.machine.restore(index, new ByteArrayInputStream(empty));
      }
      if (index % seed == 0) {
        assertShows(copy.view.topology(), copy.machine.image().topology(), seed + "/" + index);
      }
    }
  }

  private static void assertShows(Topology shown, StoredTopology stored, String when) {
    var states = new TreeMap<>(stored.switches());
    List<Link> links =
        states.values().stream()
            .flatMap(state -> state.links().stream())
            .filter(link ->
                !stored.knows(link.to().dpid()) || states.get(link.to().dpid()).isPortUp(link.to()))
            .toList();
    assertThat(shown.switches()).as(when).isEqualTo(Maps.transformValues(states, SwitchState::sw));
    assertThat(shown.ports().values())
        .as(when)
        .containsExactlyElementsOf(
            states.values().stream().flatMap(s -> s.ports().values().stream()).toList());
    assertThat(shown.links()).as(when).containsExactlyElementsOf(links);
    assertThat(shown.hosts()).as(when).containsExactlyElementsOf(stored.hosts());
    for (DatapathId id : states.keySet()) {
      assertThat(shown.linksTo(id))
          .as(when)
          .hasSameElementsAs(links.stream().filter(link -> link.to().dpid().equals(id)).toList());
    }
    for (InetAddress address : RandomCommands.ADDRESSES) {
      assertThat(shown.hostsWith(address))
          .as(when)
          .isEqualTo(
              Streams.stream(stored.hosts())
                  .filter(host -> host.addresses().contains(address))
                  .toList());
    }
  }

  @RepeatedTest(10)
  void shouldReachTheSameStateAnswersAndEventsOnEveryReplica(RepetitionInfo repetition)
      throws IOException {
    RandomCommands commands = new RandomCommands(repetition.getCurrentRepetition());
    Copy one = new Copy();
    Copy other = new Copy();
    Copy late = new Copy();
    Set<Class<?>> kindsOfResults = new HashSet<>();
    Set<Class<?>> kindsOfEvents = new HashSet<>();
    for (int index = 1; index <= COMMANDS; index++) {
      byte[] update = NetworkTypes.CODEC.encode(commands.next());
      one.apply(index, update);
      other.apply(index, update);
      if (index == COMMANDS / 2) {
        late.machine.restore(index, new ByteArrayInputStream(one.snapshot()));
        assertThat(late.snapshot()).isEqualTo(one.snapshot());
        late.events.clear();
        one.events.forEach(event -> kindsOfEvents.add(event.getClass()));
        one.events.clear();
        other.events.clear();
      } else if (index > COMMANDS / 2) {
        late.apply(index, update);
      }
    }

    String seed = "seed " + repetition.getCurrentRepetition();
    assertThat(other.snapshot()).as(seed).isEqualTo(one.snapshot());
    assertThat(late.snapshot()).as(seed).isEqualTo(one.snapshot());
    assertThat(other.results).as(seed).isEqualTo(one.results);
    assertThat(late.results).as(seed).isEqualTo(one.results.subList(COMMANDS / 2, COMMANDS));
    assertThat(other.events).as(seed).isEqualTo(one.events);
    assertThat(late.events).as(seed).isEqualTo(one.events);
    one.results.forEach(result -> kindsOfResults.add(result.getClass()));
    assertThat(kindsOfResults).as("the mix tries every outcome").hasSize(4);
    assertThat(kindsOfEvents).as("the mix causes every event of switches").hasSize(8);
  }
}
