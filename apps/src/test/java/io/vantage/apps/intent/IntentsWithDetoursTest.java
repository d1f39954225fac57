package io.vantage.apps.intent;

import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.forwarding.Forwarding;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.Frames;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.path.Constraints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An intent connects the first two hosts of a ring of four, beside the app "forwarding". */
class IntentsWithDetoursTest {
  private static final Constraints AVOIDS_THE_DETOUR =
      new Constraints(Set.of(new DatapathId(4)), Set.of(), 0, Optional.empty());

  private final Forwarding forwarding = new Forwarding();
  private final Fabric fabric = new Fabric(new Intents(), forwarding);
  private final List<FakeHost> hosts = fabric.ring(4);
  private final FakeHost sender = hosts.get(0);
  private final FakeHost receiver = hosts.get(1);

  @AfterEach
  void close() {
    fabric.close();
  }

  private void add(Constraints constraints) {
    hosts.forEach(IntentsWithDetoursTest::announce);
    StateKey key = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), "pair");
    Intent intent =
        new Intent.HostToHost(
            new IntentId(1), Samples.hostId(1), Samples.hostId(2), constraints, false);
    fabric
        .network()
        .apply(
            new NetworkCommand.PutState(
                fabric.network().view().partitionOf(key),
                key,
                IntentCodec.encode(intent),
                NetworkCommand.PutState.ANY_VERSION));
    fabric.advance(Duration.ofSeconds(3));
    assertThat(arrivals()).containsOnly(1L);
  }

  private static void announce(FakeHost host) {
    host.send(Frames.announcement(host.mac(), host.address(), 0));
  }

  /** Returns how many copies of each frame arrive, for two seconds. */
  private List<Long> arrivals() {
    List<Long> copies = new ArrayList<>();
    for (int step = 0; step < 40; step++) {
      receiver.received().clear();
      sender.sendText(receiver, "hello");
      fabric.advance(Duration.ofMillis(50));
      copies.add(receiver.heard("hello"));
    }
    return copies;
  }

  @Test
  void shouldTakeTheDetourWithoutTheController() {
    add(Constraints.NONE);

    fabric.loseControllerAfter(0);
    fabric.unwire(at(1, 2));

    assertThat(arrivals()).containsOnly(1L);
  }

  @Test
  void shouldStayOnTheDetourWhileItsNewPathIsNotConfirmed() {
    add(Constraints.NONE);

    fabric.stall(3);
    fabric.cut(at(1, 2), at(2, 1));

    assertThat(arrivals()).containsOnly(1L);
  }

  @Test
  void shouldLetTheGroupsGoWhenProtectionIsTurnedOff() {
    add(Constraints.NONE);

    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", 1000, false));

    assertThat(arrivals()).containsOnly(1L);
    assertThat(fabric.groups(1)).isEmpty();
  }

  @Test
  void shouldDropRatherThanBreakItsConstraints() {
    add(AVOIDS_THE_DETOUR);

    fabric.cut(at(1, 2), at(2, 1));
    assertThat(arrivals()).containsOnly(0L);

    fabric.mend(at(1, 2), at(2, 1));
    fabric.rest();
    assertThat(arrivals()).containsOnly(1L);
  }

  @Test
  void shouldFollowAHostToAPlaceWithoutAnAllowedPath() {
    add(AVOIDS_THE_DETOUR);

    fabric.move(sender, at(4, 5));
    announce(sender);
    fabric.advance(Duration.ofSeconds(1));

    assertThat(arrivals()).containsOnly(0L);
  }
}
