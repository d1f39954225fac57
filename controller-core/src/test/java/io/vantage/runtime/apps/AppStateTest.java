package io.vantage.runtime.apps;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.TimeSource;
import io.vantage.kit.DefaultSettings;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkCommand.ForgetState;
import io.vantage.network.TestNetwork;
import io.vantage.northbound.App;
import io.vantage.northbound.AppCounter;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AppStateTest {

  private final TestNetwork network = TestNetwork.withPartitions(3);
  private final Dispatcher dispatcher =
      new Dispatcher(
          network.cluster(),
          network.network(),
          new Paths(() -> network.view().topology()),
          port -> true,
          new DefaultSettings(),
          TimeSource.real(Clock.systemUTC()));
  private InternalContext context;

  @BeforeEach
  void start() {
    dispatcher.start(
        List.of(
            new InternalApp() {
              @Override
              public String name() {
                return "mine";
              }

              @Override
              public void start(InternalContext given) {
                context = given;
              }
            }));
  }

  @AfterEach
  void close() {
    dispatcher.close();
    network.close();
  }

  private AppMap<Integer> map(String name) {
    return context.map(name, String::valueOf, Integer::valueOf);
  }

  /** Its state may have been deleted by then, and would come back with the next installation. */
  @Test
  void shouldNotChangeAnythingAfterItsEnd() {
    dispatcher.apps().stop("mine");

    assertThat(map("sizes").put("late", 1)).isCompletedExceptionally();
    assertThat(map("sizes").update("late", size -> Optional.of(1))).isCompletedExceptionally();
    assertThat(context.counter("visits").add(1)).isCompletedExceptionally();
    assertThat(map("sizes").all()).isEmpty();
  }

  @Test
  void shouldReadWhatItHasPutInAnyOrderOfKeys() {
    AppMap<Integer> map = map("sizes");
    for (int i = 0; i < 100; i++) {
      map.put("key-" + i, i).join();
    }
    map.remove("key-7").join();

    assertThat(map.all()).hasSize(99).containsEntry("key-99", 99).doesNotContainKey("key-7");
    assertThat(map.get("key-42")).contains(42);
    assertThat(map.get("key-7")).isEmpty();
    assertThat(map("others").all()).as("another map").isEmpty();
    assertThat(map("size").all()).as("a map whose name is a part of this one's").isEmpty();
  }

  @Test
  void shouldSpreadKeysOverThePartitions() {
    AppMap<Integer> map = map("sizes");
    for (int i = 0; i < 300; i++) {
      map.put("key-" + i, i).join();
    }
    network.cluster().partitions().values().stream()
        .filter(log -> !log.id().isSystem())
        .forEach(log -> assertThat(log.appliedIndex()).as(log.id().name()).isGreaterThan(50));
  }

  @Test
  void shouldPutOnlyIfTheVersionIsTheExpectedOne() {
    AppMap<Integer> map = map("sizes");
    assertThat(map.putIf("a", 1, 0).join()).isTrue();
    assertThat(map.putIf("a", 2, 0).join()).as("there is one").isFalse();
    long version = map.versioned("a").orElseThrow().version();
    assertThat(map.putIf("a", 3, version).join()).isTrue();
    assertThat(map.putIf("a", 4, version).join()).as("it is a newer one").isFalse();
    assertThat(map.get("a")).contains(3);

    map.remove("a").join();
    map.put("a", 5).join();
    assertThat(map.putIf("a", 6, map.versioned("a").orElseThrow().version() - 1).join())
        .as("no version is given twice, also after a removal")
        .isFalse();
  }

  @Test
  void shouldLetAnInstalledAppWaitForAnUpdateOnItsOwnThread() {
    List<Optional<String>> results = new CopyOnWriteArrayList<>();
    App waiting =
        new InternalApp() {
          @Override
          public String name() {
            return "waiting";
          }

          @Override
          public void start(InternalContext given) {
            AppMap<String> words = given.map("words", word -> word, word -> word);
            results.add(words.update("a", none -> Optional.of("first")).join());
          }
        };

    dispatcher.apps().start(waiting, Apps.Isolation.OWN_THREAD);

    assertThat(results).containsExactly(Optional.of("first"));
  }

  /** What follows on an earlier change may come after the app's rules have been cleared. */
  @Test
  void shouldChangeNothingAnyMoreOnceTheAppHasStopped() {
    DatapathId dpid = network.connect(1, PartitionId.data(1), 4);
    FlowRule rule = FlowRule.on(dpid).table(0).owner("mine").build();

    dispatcher.apps().stop("mine");

    assertThat(context.addFlows(List.of(rule))).isCompletedExceptionally();
    assertThat(network.view().flows(dpid)).isEmpty();
  }

  @Test
  void shouldCountEverySummandOnce() {
    AppCounter counter = context.counter("numbers");
    Set<Long> sums =
        IntStream.range(0, 500)
            .mapToObj(i -> counter.add(1))
            .map(CompletableFuture::join)
            .collect(Collectors.toSet());
    assertThat(sums).hasSize(500).contains(1L, 500L);
    assertThat(counter.add(-100).join()).isEqualTo(400);
    await().until(() -> counter.get() == 400);
    assertThatThrownBy(() -> counter.add(Long.MAX_VALUE).join())
        .hasMessageContaining("would overflow");
  }

  @Test
  void shouldReportChangesAndWhatIsThere() {
    AppMap<Integer> map = map("sizes");
    map.put("before", 1).join();
    Map<String, Optional<Integer>> notified = new ConcurrentHashMap<>();
    map.onChange(notified::put);
    assertThat(notified).containsEntry("before", Optional.of(1));

    map.put("after", 2).join();
    map.remove("before").join();
    await()
        .until(() -> notified.equals(Map.of("before", Optional.empty(), "after", Optional.of(2))));
  }

  @Test
  void shouldReportTheNewestValueLastWhicheverThreadsNotify() {
    AppMap<String> plain = context.map("words", word -> word, word -> word);
    plain.put("a", "old").join();
    CountDownLatch reading = new CountDownLatch(1);
    CountDownLatch overtaken = new CountDownLatch(1);
    AppMap<String> slow =
        context.map(
            "words",
            word -> word,
            word -> {
              if (word.equals("old")) {
                reading.countDown();
                var _ = Uninterruptibles.awaitUninterruptibly(overtaken, 300, MILLISECONDS);
              }
              return word;
            });
    List<String> notified = new CopyOnWriteArrayList<>();
    Thread first =
        new Thread(() ->
            slow.onChange((key, word) -> {
              notified.add(word.orElseThrow());
              if (word.get().equals("new")) {
                overtaken.countDown();
              }
            }));
    first.start();
    await().until(() -> reading.getCount() == 0);

    var _ = plain.put("a", "new");

    await().until(() -> !first.isAlive() && notified.contains("new"));
    assertThat(notified).last().isEqualTo("new");
  }

  @Test
  void shouldRefuseKeysAndValuesThatAreTooLong() {
    AppMap<Integer> map = map("sizes");
    assertThatThrownBy(() -> map.put("k".repeat(257), 1).join())
        .hasMessageContaining("key of an entry has 257 characters. At most 256");
    AppMap<String> texts = context.map("texts", text -> text, text -> text);
    assertThatThrownBy(() -> texts.put("a", "v".repeat(60_000)).join())
        .hasMessageContaining("fit into one command");
  }

  @Test
  void shouldForgetAllOfAnAppAndNothingOfOthers() {
    AppMap<Integer> map = map("sizes");
    for (int i = 0; i < 30; i++) {
      map.put("key-" + i, i).join();
    }
    network.view().dataPartitions().forEach(id -> forget(id, "min"));
    assertThat(map.all()).hasSize(30);
    network.view().dataPartitions().forEach(id -> forget(id, "mine"));
    await().until(() -> map.all().isEmpty());
  }

  private void forget(PartitionId partition, String app) {
    network.network().submit(new ForgetState(partition, app)).join();
  }
}
