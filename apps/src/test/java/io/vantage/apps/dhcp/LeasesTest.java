package io.vantage.apps.dhcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class LeasesTest {
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final Duration LONG_AFTER = LEASE.plus(Leases.GRACE).plusSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final SharedMap map = new SharedMap();
  private final SharedMap.View[] views = {map.view(), map.view(), map.view()};
  private final Leases[] replicas = {
    new Leases(views[0], time.clock()),
    new Leases(views[1], time.clock()),
    new Leases(views[2], time.clock())
  };

  private static Pool pool(int size) {
    long first = Ipv4.parse("first", "10.0.0.10");
    return new Pool(
        first, first + size - 1, 24, 1, Optional.empty(), List.of(), (int) LEASE.toSeconds());
  }

  private Optional<Long> offer(int replica, String client, int size) {
    return replicas[replica].offer(client, Optional.empty(), pool(size), any -> false);
  }

  private boolean acquire(int replica, String client, long address, int size) {
    return done(replicas[replica].acquire(client, address, pool(size), any -> false));
  }

  /** False too for what is not known. */
  private static boolean done(CompletableFuture<Boolean> change) {
    assertThat(change).isDone();
    return !change.isCompletedExceptionally() && change.join();
  }

  private long lease(int replica, String client, int size) {
    long address = offer(replica, client, size).orElseThrow();
    assertThat(acquire(replica, client, address, size)).isTrue();
    return address;
  }

  private void catchUp() {
    for (SharedMap.View view : views) {
      view.catchUp();
    }
  }

  @Test
  void shouldOfferTheAddressThatAClientHasAlsoAfterARestart() {
    long before = Ipv4.parse("before", "10.0.0.11");
    long now = Ipv4.parse("now", "10.0.0.100"); // comes first as text
    assertThat(acquire(0, "c", before, 95)).isTrue();
    time.advance(LONG_AFTER);
    assertThat(replicas[0].offer("c", Optional.of(now), pool(95), used -> used == before))
        .contains(now);
    assertThat(acquire(0, "c", now, 95)).isTrue();

    SharedMap.View view = map.view();
    view.catchUp();
    Leases restarted = new Leases(view, time.clock());

    assertThat(restarted.offer("c", Optional.empty(), pool(95), any -> false)).contains(now);
  }

  @Test
  void shouldOfferEveryAddressOnceAndThenNone() {
    Set<Long> offered = new HashSet<>();
    for (int client = 0; client < 5; client++) {
      offered.add(offer(0, "c" + client, 5).orElseThrow());
    }

    assertThat(offered).hasSize(5).allMatch(pool(5)::contains);
    assertThat(offer(0, "late", 5)).isEmpty();
    time.advance(Leases.OFFER_LIFETIME);
    assertThat(offer(0, "late", 5)).as("nobody has taken it").isPresent();
  }

  @Test
  void shouldGiveAClientItsAddressAgainAtAnyReplica() {
    long address = lease(0, "a", 50);
    catchUp();

    assertThat(offer(1, "a", 50)).contains(address);
    assertThat(acquire(2, "a", address, 50)).as("a renewal").isTrue();
    time.advance(LONG_AFTER);
    assertThat(offer(1, "a", 50)).as("after the lease has ended").contains(address);
  }

  @Test
  void shouldGiveAnAddressToOneOfTwoClientsThatAskTwoReplicas() {
    long address = offer(0, "a", 1).orElseThrow();
    assertThat(offer(1, "b", 1)).contains(address);

    assertThat(acquire(0, "a", address, 1)).isTrue();
    assertThat(acquire(1, "b", address, 1)).as("though this replica has not heard of it").isFalse();
    catchUp();
    assertThat(acquire(1, "b", address, 1)).isFalse();
  }

  @Test
  void shouldNotGiveAwayAReleasedAddressThatAnotherHostHasTakenSince() {
    long address = lease(0, "a", 1);
    catchUp();
    assertThat(done(replicas[0].release("a", address))).isTrue();
    catchUp();
    assertThat(replicas[0].offer("b", Optional.empty(), pool(1), any -> true))
        .as("the first host is still known with it")
        .contains(address);

    time.advance(Duration.ofMinutes(10));

    assertThat(replicas[0].offer("a", Optional.empty(), pool(1), any -> true)).isEmpty();
  }

  @Test
  void shouldNotRefuseAClientOfWhoseLeaseItHasNotHeard() {
    long address = lease(0, "a", 1);

    CompletableFuture<Boolean> renewal = replicas[1].acquire("a", address, pool(1), any -> false);
    assertThat(renewal).as("no answer, so that the client asks again").isCompletedExceptionally();
    catchUp();

    assertThat(acquire(1, "a", address, 1)).isTrue();
  }

  @Test
  void shouldLeaveAnAddressToItsClientUntilTheLeaseAndTheGraceAreOver() {
    long address = lease(0, "a", 1);
    catchUp();

    time.advance(LEASE.plus(Leases.GRACE).minusSeconds(1));
    assertThat(offer(1, "b", 1)).isEmpty();
    assertThat(acquire(1, "b", address, 1)).isFalse();
    time.advance(Duration.ofSeconds(2));

    assertThat(lease(1, "b", 1)).isEqualTo(address);
    catchUp();
    assertThat(acquire(0, "a", address, 1)).as("the former client").isFalse();
  }

  @Test
  void shouldPreferAddressesThatNobodyHadAndTheWishOfTheClient() {
    long first = lease(0, "a", 2);
    time.advance(LONG_AFTER);

    assertThat(offer(0, "b", 2).orElseThrow()).isNotEqualTo(first);
    assertThat(replicas[0].offer("c", Optional.of(first), pool(2), any -> false)).contains(first);
    assertThat(replicas[0].offer("d", Optional.of(4L), pool(9), any -> false).orElseThrow())
        .as("a wish beyond the pool")
        .matches(pool(9)::contains);
  }

  @Test
  void shouldFreeWhatIsReleasedByItsClientAlone() {
    long address = lease(0, "a", 1);
    catchUp();

    assertThat(done(replicas[1].release("b", address))).isFalse();
    assertThat(offer(1, "b", 1)).isEmpty();
    assertThat(done(replicas[1].release("a", address))).isTrue();
    assertThat(offer(1, "b", 1)).contains(address);
  }

  @Test
  void shouldGiveNobodyAnAddressThatSomebodyUsesUnknown() {
    long address = lease(0, "a", 1);

    assertThat(done(replicas[0].decline("a", address, pool(1)))).isTrue();
    assertThat(offer(0, "a", 1)).isEmpty();
    time.advance(LONG_AFTER);
    assertThat(offer(0, "a", 1)).contains(address);
    assertThat(replicas[1].offer("b", Optional.empty(), pool(1), used -> used == address))
        .as("an address that a host has without a lease")
        .isEmpty();
  }

  @Test
  void shouldGiveNobodyAnAddressThatAHostHasTakenSinceItsLeaseEnded() {
    long address = lease(0, "a", 1);
    time.advance(LONG_AFTER);

    for (String client : List.of("a", "b")) {
      assertThat(replicas[0].offer(client, Optional.empty(), pool(1), used -> used == address))
          .as(client)
          .isEmpty();
    }
  }

  @Test
  void shouldOfferTheAddressInThePoolThatAClientHasAfterARestart() {
    assertThat(acquire(0, "a", pool(9).last(), 9)).isTrue();
    long newest = lease(0, "a", 5);

    SharedMap.View view = map.view();
    view.catchUp();
    Leases restarted = new Leases(view, time.clock());

    assertThat(restarted.offer("a", Optional.empty(), pool(5), any -> false)).contains(newest);
  }

  @Test
  void shouldTakeNoAddressBeyondThePool() {
    assertThat(acquire(0, "a", pool(3).last() + 1, 3)).isFalse();
    long address = lease(0, "a", 3);

    assertThat(acquire(0, "a", address, (int) (address - pool(3).first())))
        .as("it shrank")
        .isFalse();
  }

  /** Replicas hear of each other's leases late or at once; clients do anything at any of them. */
  @RepeatedTest(20)
  void shouldNeverGiveTwoClientsOneAddress(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Map<Long, Lease> truth = new HashMap<>(); // as the clients know it
    List<String> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      clients.add("c" + i);
    }
    for (int step = 0; step < 2_000; step++) {
      time.advance(Duration.ofSeconds(random.nextInt(20)));
      views[random.nextInt(3)].catchUp();
      String client = clients.get(random.nextInt(clients.size()));
      int replica = random.nextInt(3);
      long address = pool(5).first() + random.nextInt(5);
      if (random.nextInt(4) == 0) {
        if (done(replicas[replica].release(client, address))) {
          truth.remove(address);
        }
        continue;
      }
      address = offer(replica, client, 5).orElse(address);
      if (acquire(random.nextInt(4) == 0 ? random.nextInt(3) : replica, client, address, 5)) {
        long now = time.clock().millis();
        Lease before = truth.put(address, new Lease(client, now + LEASE.toMillis()));
        assertThat(before == null || before.belongsTo(client) || !before.isActive(now))
            .as("step %d: %s gets the address of %s", step, client, before)
            .isTrue();
      }
    }
    assertThat(truth).isNotEmpty();
  }
}
