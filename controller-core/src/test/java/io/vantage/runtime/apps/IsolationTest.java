package io.vantage.runtime.apps;

import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.TimeSource;
import io.vantage.kit.DefaultSettings;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.network.NetworkEvent;
import io.vantage.network.Receipt;
import io.vantage.network.TestNetwork;
import io.vantage.northbound.App;
import io.vantage.northbound.FailMode;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketHandler;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.RecordingChannel;
import io.vantage.runtime.apps.Apps.Isolation;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.lang.ref.WeakReference;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an app does wrong is felt by nobody else. */
class IsolationTest {
  private static final PartitionId P1 = PartitionId.data(1);

  private static final long LATE = AppThread.LATE_AFTER_NANOS + 1;

  private final TestNetwork network = TestNetwork.withPartitions(1);

  /** What is late is so by this clock, which a test moves: not on a machine that stalls. */
  private final AtomicLong nanos = new AtomicLong(1);

  private final Dispatcher dispatcher =
      new Dispatcher(
          network.cluster(),
          network.network(),
          new Paths(() -> network.view().topology()),
          port -> true,
          new DefaultSettings(),
          new TimeSource(
              Clock.systemUTC(), nanos::get, Executors::newSingleThreadScheduledExecutor));
  private final DatapathId dpid = network.connect(1, P1, 4);
  private final RecordingChannel channel = RecordingChannel.to(dpid, OpenFlowVersion.OF_1_3);
  private final List<Integer> last = new CopyOnWriteArrayList<>();
  private final CountDownLatch release = new CountDownLatch(1);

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

  /** The number that a packet carries, as its source address. */
  private static int number(PacketIn packet) {
    return packet.data()[11] & 0xff;
  }

  private void packet(int number) {
    byte[] frame =
        Frames.ethernet(new MacAddress(0xb), new MacAddress(number), 0, 0x88b5, new byte[0]);
    dispatcher.packetIn(
        channel.channel(),
        new PacketIn(dpid, 1, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, -1, frame));
  }

  private AppStatistics statistics(String app) {
    return dispatcher.apps().statistics().get(app);
  }

  @BeforeEach
  void start() {
    App keeper =
        app("last", context -> context.onPacketIn((packet, from) -> last.add(number(packet))));
    dispatcher.start(List.of(keeper));
    dispatcher.mastered(channel.channel(), network.leadership(dpid));
  }

  @AfterEach
  void close() {
    release.countDown();
    dispatcher.close();
    network.close();
  }

  private void install(App app) {
    dispatcher.apps().start(app, Isolation.OWN_THREAD);
  }

  private void block() {
    hold(release);
  }

  private static void hold(CountDownLatch until) {
    try {
      until.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shouldOfferPacketsToAnInstalledAppFirstAndPassOnWhatItLeaves() {
    Set<Integer> seen = ConcurrentHashMap.newKeySet();
    install(
        app(
            "odd",
            context ->
                context.onPacketIn((packet, from) -> {
                  seen.add(number(packet));
                  return number(packet) % 2 == 1;
                })));
    for (int i = 1; i <= 10; i++) {
      packet(i);
    }
    await().until(() -> last.size() == 5);
    assertThat(last).containsExactly(2, 4, 6, 8, 10);
    assertThat(seen).hasSize(10);
    assertThat(statistics("odd").packets()).isEqualTo(10);
  }

  @Test
  void shouldGoOnWithoutAnAppThatThrowsOnEveryPacket() {
    install(
        app(
            "broken",
            context ->
                context.onPacketIn((packet, from) -> {
                  throw new IllegalStateException("a mistake");
                })));
    for (int i = 1; i <= 50; i++) {
      packet(i);
    }
    await().until(() -> last.size() == 50);
    assertThat(statistics("broken").failures()).isEqualTo(50);
    assertThat(statistics("broken").lastFailure().orElseThrow())
        .satisfies(last -> {
          assertThat(last.during()).isEqualTo("a packet-in");
          assertThat(last.error()).isEqualTo("java.lang.IllegalStateException: a mistake");
          assertThat(last.place()).contains("IsolationTest.java:");
        });
  }

  /** Installs an app whose handler gets the packet with the number 1. */
  private void installGuard(FailMode mode, PacketHandler handler) {
    install(
        app("guard", context -> context.onPacketIn(Match.of(Field.ETH_SRC.is(1)), mode, handler)));
  }

  @ParameterizedTest
  @EnumSource
  void shouldDropThePacketOfAHandlerThatThrowsUnlessItFailsOpen(FailMode mode) {
    installGuard(
        mode,
        (packet, from) -> {
          throw new IllegalStateException("a mistake");
        });

    packet(1);
    packet(2);

    await().until(() -> last.contains(2));
    assertThat(last).isEqualTo(mode == FailMode.OPEN ? List.of(1, 2) : List.of(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 11})
  void shouldGiveAHandlerThatFailsClosedTenSeconds(int seconds) {
    CountDownLatch entered = new CountDownLatch(1);
    installGuard(
        FailMode.CLOSED,
        (packet, from) -> {
          entered.countDown();
          block();
          return false;
        });
    packet(1);
    hold(entered);

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    dispatcher.apps().releaseLatePackets();
    assertThat(last).isEmpty();
    release.countDown();
    await().until(() -> statistics("guard").currentNanos() == 0);
    packet(2);

    await().until(() -> last.contains(2));
    assertThat(last).isEqualTo(seconds < 10 ? List.of(1, 2) : List.of(2));
  }

  @Test
  void shouldKeepDroppingThePacketsOfAHandlerWhoseAppHasGone() {
    installGuard(FailMode.CLOSED, (packet, from) -> false);
    await().until(() -> dispatcher.apps().composer.failClosed.byApp().containsKey("guard"));

    dispatcher.apps().stop("guard");
    packet(1);
    packet(2);

    assertThat(last).containsExactly(2);
  }

  @Test
  void shouldPassByAnAppThatSleepsAndLetGoOfThePacketsThatWaitForIt() {
    CountDownLatch asleep = new CountDownLatch(1);
    install(
        app(
            "sleepy",
            context ->
                context.onPacketIn((packet, from) -> {
                  asleep.countDown();
                  block();
                  return false;
                })));
    for (int i = 1; i <= 20; i++) {
      packet(i);
    }
    await().until(() -> asleep.getCount() == 0);
    assertThat(last).as("it may take a while").isEmpty();
    nanos.addAndGet(LATE);
    await().until(() -> last.size() == 20);
    packet(21);
    assertThat(last).as("passed by at once").hasSize(21);
    assertThat(statistics("sleepy").passedBy()).isEqualTo(21);
    assertThat(statistics("sleepy").late()).as("though it has not returned").isEqualTo(1);

    release.countDown();
    await().until(() -> statistics("sleepy").currentNanos() == 0);
    nanos.addAndGet(-LATE); // its thread may be yet to note that the call has returned
    packet(22);
    await().until(() -> statistics("sleepy").packets() == 2);
    await().until(() -> last.size() == 22);
    assertThat(last).as("the first packet only once").doesNotHaveDuplicates();
  }

  private void installStalledForwarder() {
    installStalled((packet, from) -> from.packetOut(packet, 2));
  }

  /** Replaces all apps by one that has got packet 1, and handles it after {@link #release}. */
  private void installStalled(PacketHandler handler) {
    dispatcher.apps().stop("last");
    CountDownLatch stalled = new CountDownLatch(1);
    install(
        app(
            "stalled",
            context ->
                context.onPacketIn((packet, from) -> {
                  stalled.countDown();
                  block();
                  return handler.handle(packet, from);
                })));
    packet(1);
    hold(stalled);
  }

  private List<Integer> forwarded() {
    return channel.sent().stream()
        .filter(PacketOut.class::isInstance)
        .map(message -> (int) ((PacketOut) message).data()[11])
        .toList();
  }

  /** The first calls of an app are late on a busy machine, because Java has to load classes. */
  @Test
  void shouldWaitForALateAppIfItsPacketsWouldOtherwiseBeLost() {
    installStalledForwarder();
    packet(2);
    nanos.addAndGet(LATE);
    dispatcher.apps().releaseLatePackets();
    packet(3);

    release.countDown();

    assertThat(statistics("stalled").passedBy()).isZero();
    await().untilAsserted(() -> assertThat(forwarded()).containsExactly(1, 2, 3));
  }

  @Test
  void shouldGiveUpPacketsThatHaveWaitedTenSecondsForTheirOnlyApp() {
    installStalledForwarder();
    packet(2);
    nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    packet(3);
    nanos.addAndGet(Duration.ofSeconds(6).toNanos());
    await().until(() -> statistics("stalled").passedBy() == 2);

    release.countDown();

    await().untilAsserted(() -> assertThat(forwarded()).containsExactly(3));
  }

  /** An overloaded app only gets packets whose time is nearly over. */
  @Test
  void shouldLetTheOnlyAppFinishAPacketThatHasWaitedLong() {
    installStalled((packet, from) -> {
      nanos.addAndGet(Duration.ofSeconds(6).toNanos());
      dispatcher.apps().releaseLatePackets();
      return from.packetOut(packet, 2);
    });
    packet(2);

    release.countDown();

    await().until(() -> statistics("stalled").late() == 2);
    assertThat(statistics("stalled").passedBy()).isZero();
    await().untilAsserted(() -> assertThat(forwarded()).containsExactly(1, 2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldSendAPacketOnceIfTheMastershipEndsDuringItsCall(boolean isClaimed) {
    installStalled((packet, from) -> {
      from.flood(packet);
      return isClaimed;
    });
    dispatcher.unmastered(channel.channel());
    dispatcher.mastered(channel.channel(), network.leadership(dpid));

    release.countDown();

    await().until(() -> forwarded().contains(1));
    packet(2);
    await().until(() -> forwarded().contains(2));
    assertThat(forwarded()).containsExactly(1, 2);
  }

  @Test
  void shouldNotLetPacketsWaitLongForAnAppThatIsSlowWithEach() {
    AtomicInteger calls = new AtomicInteger();
    CountDownLatch sent = new CountDownLatch(1);
    install(
        app(
            "slow",
            context ->
                context.onPacketIn((packet, from) -> {
                  hold(sent);
                  nanos.addAndGet(LATE * 6 / 10);
                  if (calls.incrementAndGet() == 3) {
                    block();
                  }
                  return false;
                })));
    for (int i = 1; i <= 100; i++) {
      packet(i);
    }
    sent.countDown();
    await().until(() -> last.size() >= 99);
    release.countDown();
    await().until(() -> last.size() == 100);
    assertThat(statistics("slow").packets()).isLessThanOrEqualTo(3);
    assertThat(statistics("slow").late()).isZero();
  }

  @Test
  void shouldRunWhatFollowsACommitOnTheAppsThread() {
    List<String> threads = new CopyOnWriteArrayList<>();
    install(
        app(
            "mine",
            context -> {
              var map = context.map("words", word -> word, word -> word);
              map.put("a", "b").thenRun(() -> threads.add(threadName()));
              map.put("c", "d").join();
              var _ =
                  context
                      .network()
                      .subscribe((partition, index, event) -> threads.add(threadName()));
            }));
    network.apply(TestNetwork.updatePort(TestNetwork.port(dpid, 2, false)));
    await().until(() -> threads.size() >= 2);
    assertThat(threads).containsOnly("app-mine");
    dispatcher.apps().stop("mine");
    int before = threads.size();
    network.apply(TestNetwork.updatePort(TestNetwork.port(dpid, 2, true)));
    assertThat(threads).as("its subscriptions end with it").hasSize(before);
  }

  @Test
  void shouldKeepNothingOfAListenerThatAnAppHasTakenBack() {
    List<WeakReference<?>> listeners = new CopyOnWriteArrayList<>();
    install(
        app(
            "watcher",
            context -> {
              AtomicInteger notifications = new AtomicInteger();
              listeners.add(new WeakReference<>(notifications));
              context
                  .network()
                  .subscribe((at, index, event) -> notifications.incrementAndGet())
                  .close();
            }));
    await()
        .until(() -> {
          System.gc();
          return listeners.get(0).get() == null;
        });
  }

  private static String threadName() {
    return Thread.currentThread().getName();
  }

  @Test
  void shouldGiveASlowAppTheNetEffectOfTheEventsThatItHasMissed() {
    List<NetworkEvent> events = Collections.synchronizedList(new ArrayList<>());
    install(
        app(
            "sleepy",
            context ->
                context.onEvent((_, _, event) -> {
                  block();
                  events.add(event);
                })));
    int flaps = 10_050;
    List<CompletableFuture<Receipt>> applied = new ArrayList<>();
    for (int i = 0; i < flaps; i++) {
      Port changed = TestNetwork.port(dpid, 2, i % 2 == 1);
      applied.add(network.network().submit(TestNetwork.updatePort(changed)));
    }
    applied.forEach(CompletableFuture::join);
    Port last = TestNetwork.port(dpid, 77, true);
    network.apply(TestNetwork.updatePort(last));
    release.countDown();

    await()
        .until(() -> events.contains(new NetworkEvent.PortChanged(NetworkEvent.Change.PUT, last)));
    int gap = events.indexOf(new NetworkEvent.PartitionRestored(PartitionId.data(1)));
    assertThat(gap + statistics("sleepy").missedEvents()).isEqualTo(flaps + 1);
    // The flapping port is in the difference only if the app has last seen it down.
    assertThat(events).hasSize(gap + 2 + gap % 2);
  }

  @Test
  void shouldReplaceAnAppWithoutLosingAPacket() {
    Set<Integer> first = ConcurrentHashMap.newKeySet();
    Set<Integer> second = ConcurrentHashMap.newKeySet();
    install(app("mine", context -> context.onPacketIn((packet, from) -> slowly(packet, first))));
    for (int i = 1; i <= 40; i++) {
      packet(i);
    }
    install(app("mine", context -> context.onPacketIn((packet, from) -> slowly(packet, second))));
    for (int i = 41; i <= 80; i++) {
      packet(i);
    }
    await()
        .untilAsserted(() ->
            assertThat(Stream.of(first, second, last).flatMap(Collection::stream))
                .containsAll(IntStream.rangeClosed(1, 80).boxed().toList()));
    assertThat(first).allMatch(number -> number <= 40);

    dispatcher.apps().stop("mine");
    last.clear();
    packet(1);
    assertThat(last).contains(1);
  }

  private static boolean slowly(PacketIn packet, Set<Integer> seen) {
    long end = System.nanoTime() + 1_000_000;
    while (System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
    seen.add(number(packet));
    return true;
  }

  @Test
  void shouldKeepTheOldAppWhereTheNewOneDoesNotStart() {
    install(app("mine", context -> context.onPacketIn((packet, from) -> number(packet) < 5)));
    App broken =
        app(
            "mine",
            context -> {
              throw new IllegalStateException("no luck");
            });
    assertThatThrownBy(() -> install(broken))
        .isInstanceOf(AppFailedException.class)
        .hasMessageContaining("mine")
        .hasMessageContaining("no luck");
    packet(1);
    packet(9);
    await().until(() -> last.equals(List.of(9)));
  }

  @Test
  void shouldCallNoMoreTheAppThatAllocatesMostWhenMemoryIsShort() {
    for (String name : List.of("a-small", "c-small", "d-small")) {
      install(app(name, context -> context.onPacketIn((packet, from) -> false)));
    }
    install(
        app(
            "b-greedy",
            context ->
                context.onPacketIn((packet, from) -> {
                  byte[] much = new byte[50 << 20];
                  return much[number(packet)] != 0;
                })));
    dispatcher.apps().sampleAllocation();
    packet(1);
    await().until(() -> last.size() == 1);
    dispatcher.apps().sampleAllocation();
    List<String> notifications = new CopyOnWriteArrayList<>();
    dispatcher.apps().onSuspended((name, reason) -> notifications.add(name + ": " + reason));
    dispatcher.apps().suspendTopAllocator("memory is short");
    packet(2);
    await().until(() -> last.size() == 2);
    assertThat(notifications).containsExactly("b-greedy: memory is short");
    assertThat(statistics("b-greedy").suspended()).contains("memory is short");
    assertThat(statistics("b-greedy").packets()).isEqualTo(1);
    assertThat(statistics("d-small").packets()).isEqualTo(2);
  }

  /** Else the next one is blamed while the memory of the first is being freed. */
  @Test
  void shouldBlameNobodyForTheMemoryOfAnAppThatHasJustEnded() {
    for (String name : List.of("greedy", "innocent")) {
      install(app(name, context -> context.onPacketIn((packet, from) -> false)));
    }
    assertThat(dispatcher.apps().sampleAllocation()).isTrue();
    dispatcher.apps().stop("greedy");
    assertThat(dispatcher.apps().sampleAllocation()).isFalse();
    assertThat(dispatcher.apps().sampleAllocation()).isTrue();

    long[] millis = {0};
    MemoryGuard guard = new MemoryGuard(() -> 0.9, () -> {}, () -> millis[0] * 1_000_000);
    guard.pauseChecks();
    millis[0] += 1_900;
    assertThat(guard.isMemoryLow()).isFalse();
    millis[0] += 100;
    assertThat(guard.isMemoryLow()).isTrue();
  }

  @Test
  void shouldReportOnlyMemoryThatStaysShortWithoutItsGarbage() {
    double[] share = {0.8};
    double[] withoutGarbage = {0.2};
    long[] seconds = {100};
    int[] collected = {0};
    MemoryGuard guard =
        new MemoryGuard(
            () -> share[0],
            () -> {
              collected[0]++;
              share[0] = withoutGarbage[0];
            },
            () -> seconds[0] * 1_000_000_000L);
    assertThat(guard.isMemoryLow()).isFalse();
    assertThat(guard.isMemoryLow()).isFalse();
    assertThat(collected[0]).as("a moment may pass").isZero();
    assertThat(guard.isMemoryLow()).as("all of it garbage").isFalse();
    assertThat(collected[0]).isEqualTo(1);

    share[0] = 0.9;
    withoutGarbage[0] = 0.8;
    assertThat(guard.isMemoryLow()).as("too soon for another collection").isFalse();
    seconds[0] += 11;
    assertThat(guard.isMemoryLow()).as("at once when it is all but full").isTrue();
    assertThat(collected[0]).isEqualTo(2);
  }
}
