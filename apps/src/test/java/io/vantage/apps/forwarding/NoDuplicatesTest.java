package io.vantage.apps.forwarding;

import static io.vantage.apps.forwarding.FailStaticTest.announce;
import static io.vantage.apps.forwarding.FailStaticTest.assertAllTalk;
import static io.vantage.kit.Fabric.at;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.network.KnownLinks;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No host gets a broadcast twice, or its own one, while the spanning tree of a ring changes. {@code
 * TransitionTest} shows that for each state of the rules. These tests add the frames that outlive a
 * state, because they are on a link or wait in the controller.
 */
class NoDuplicatesTest {
  private static final int SWITCHES = 4;
  private static final int STEP_MILLIS = 20;
  private static final Pattern TEXT = Pattern.compile("number \\d+ from \\d");

  /** This link is on the tree at first, and the spare one is not. */
  private static final Link IN_USE = linkAfter(1);

  private static final Link SPARE = linkAfter(SWITCHES);

  private final Forwarding forwarding = new Forwarding();
  private final Fabric fabric = new Fabric(forwarding);
  private final List<FakeHost> hosts = announce(fabric, fabric.ring(SWITCHES));
  private int broadcasts;

  private static Link linkAfter(int sw) {
    return new Link(at(sw, 2), at(sw % SWITCHES + 1, 1));
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  private void setProtection(boolean isOn) {
    fabric.configure(forwarding, new Forwarding.Settings(true, "hops", 1000, isOn));
    fabric.advance(Duration.ofSeconds(1));
  }

  /** Lets time pass, while the hosts take turns to send a numbered broadcast. */
  private void broadcastFor(int millis) {
    for (int step = 0; step < millis / STEP_MILLIS; step++) {
      int sender = ++broadcasts % SWITCHES;
      hosts.get(sender).broadcastText("number " + broadcasts + " from " + sender);
      fabric.advance(Duration.ofMillis(STEP_MILLIS));
    }
  }

  private void assertNoDuplicates() {
    fabric.delayLinks(Duration.ZERO);
    fabric.advance(Duration.ofSeconds(6));
    for (FakeHost host : hosts) {
      Multiset<String> texts = TreeMultiset.create();
      for (byte[] frame : host.received()) {
        TEXT.matcher(new String(frame, US_ASCII))
            .results()
            .forEach(text -> texts.add(text.group()));
      }
      // A copy with the tag of a detour counts too.
      assertThat(texts.elementSet())
          .isNotEmpty()
          .filteredOn(text -> texts.count(text) > 1 || text.endsWith(" " + hosts.indexOf(host)))
          .as("the extra copies of broadcasts at %s", host.location())
          .isEmpty();
    }
    assertAllTalk(fabric, hosts);
  }

  /**
   * The link is forgotten, so its other end takes it for a host's port and floods into it. These
   * frames wait in the controller, and everybody has had them when the port joins the tree.
   */
  @Test
  void shouldDropTheFramesThatHaveWaitedAtAPortUntilItJoinedTheTree() {
    setProtection(false);
    for (int change = 0; change < 2; change++) { // The port has no rule after the second one.
      fabric.changeAddress(SPARE.to());
      broadcastFor(1200);
    }

    fabric.cut(IN_USE.from(), IN_USE.to());
    fabric.connect(SPARE.from(), SPARE.to());
    fabric.settle(SPARE.to());
    broadcastFor(1000);

    assertNoDuplicates();
  }

  /** The link still passes frames, for example because only its probes were lost. */
  @Test
  void shouldLetTheFramesOnTheOldTreeArriveIfASwitchClosesItsPortLate() {
    setProtection(false);
    fabric.delayLinks(Duration.ofMillis(40));
    fabric.stall(1);
    fabric.stall(2);

    fabric.loseLinksAt(IN_USE.from());
    broadcastFor(600);
    fabric.resume(1);
    fabric.resume(2);
    broadcastFor(1000);

    assertNoDuplicates();
  }

  /** Without the link, the network has no loop, and so it loses all rules for detours. */
  @Test
  void shouldDeliverNoFrameOfADetourWhenItsLinkIsForgotten() {
    fabric.delayLinks(Duration.ofMillis(40));
    fabric.cut(IN_USE.from(), IN_USE.to());
    broadcastFor(1000);
    fabric.stall(1);

    fabric.network().apply(KnownLinks.forget(IN_USE, fabric.network().view()));
    broadcastFor(600);
    fabric.resume(1);
    broadcastFor(1000);

    assertNoDuplicates();
    assertThat(IntStream.rangeClosed(1, SWITCHES).mapToObj(fabric::rules))
        .allSatisfy(rules -> assertThat(rules).noneMatch(DetourRules::includes));
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("seeds", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldDeliverNoFrameTwiceWhileLinksChangeAndSwitchesAreLate(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    setProtection(random.nextBoolean());
    fabric.delayLinks(Duration.ofMillis(random.nextInt(30)));
    for (int round = 0; round < 6; round++) {
      Link link = linkAfter(1 + random.nextInt(SWITCHES));
      ConnectPoint port = random.nextBoolean() ? link.from() : link.to();
      int[] late = random.ints(random.nextInt(3), 1, SWITCHES + 1).toArray();
      IntStream.of(late).forEach(fabric::stall);
      switch (random.nextInt(3)) {
        case 0 -> fabric.cut(link.from(), link.to());
        case 1 -> {
          broadcastFor(300); // Discovery notices a silent link only after it has missed probes.
          fabric.loseLinksAt(port);
        }
        default -> fabric.changeAddress(port);
      }
      broadcastFor(random.nextInt(500));
      IntStream.of(late).forEach(fabric::resume);
      broadcastFor(random.nextInt(300));
      fabric.mend(link.from(), link.to());
      broadcastFor(random.nextInt(300));
      fabric.settle(port);
      broadcastFor(random.nextInt(300));
    }

    assertNoDuplicates();
  }
}
