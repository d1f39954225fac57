package io.vantage.runtime.flooding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.Topology;
import io.vantage.path.FloodTree;
import io.vantage.path.Paths;
import io.vantage.path.TopologyBuilder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PortListsTest {
  private static final DatapathId SWITCH = new DatapathId(1);

  /** Discovery may have doubts about a port, and resolve them, without a change of topology. */
  @Test
  void shouldSendNothingToAPortExactlyWhileItIsUndecided() {
    TopologyBuilder builder = new TopologyBuilder(1);
    ConnectPoint first = TopologyBuilder.host(1);
    ConnectPoint second = builder.free(SWITCH);
    ConnectPoint third = builder.free(SWITCH);
    Topology topology = builder.build();
    Set<ConnectPoint> settled = new HashSet<>(Set.of(first, second, third));
    DiscoveredPorts discovery =
        new DiscoveredPorts() {
          @Override
          public boolean isSettled(ConnectPoint port) {
            return settled.contains(port);
          }

          @Override
          public long version() {
            return settled.hashCode();
          }
        };
    Paths paths = new Paths(() -> topology);
    PortLists lists =
        new PortLists(
            SWITCH,
            new Edges(
                () -> topology,
                paths,
                discovery,
                new FloodTree(() -> topology, Set::of, () -> true, () -> 0)));
    assertThat(lists.edgeActions(first)).isEqualTo(outputs(2, 3));

    settled.remove(third);
    assertThat(lists.edgeActions(first)).as("a link may have been found").isEqualTo(outputs(2));
    assertThat(lists.edgeActions(second)).isEqualTo(outputs(1));
    assertThat(lists.undecidedPorts(second)).containsExactly(third);
    assertThat(lists.floodActions(2)).isEqualTo(outputs(1));
    settled.add(third);

    assertThat(lists.edgeActions(second)).isEqualTo(outputs(1, 3));
    assertThat(lists.floodActions(2)).isEqualTo(outputs(1, 3));
  }

  private static List<Action> outputs(int... ports) {
    return Arrays.stream(ports).<Action>mapToObj(Action.Output::new).toList();
  }
}
