package io.vantage.server.apps;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.vantage.Timeouts;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.concurrent.TimeSource;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Fence;
import io.vantage.network.Fences;
import io.vantage.network.GatewayMode;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.TestNetwork;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.path.Paths;
import io.vantage.runtime.Dispatcher;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.apps.supervisor.Release;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppControlTest {
  private static final String KEY = DesiredApp.key("mine");

  @TempDir private Path directory;

  private final LocalView view = new LocalView(FakeCluster.partitionIds(1));
  private final FakeCluster cluster = new FakeCluster(new ReplicaId("r1"), 1, view::stateMachine);
  private final Network network = new ReplicatedNetwork(cluster, view);
  private final AtomicReference<Runnable> somebodyElse = new AtomicReference<>(() -> {});
  private final Dispatcher dispatcher =
      new Dispatcher(
          cluster,
          network,
          new Paths(view::topology),
          port -> true,
          new JsonSettings(),
          TimeSource.real(Clock.systemUTC()));

  private CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);

  /** Runs a concurrent change before the next command; may lag behind the leader. */
  private record Interrupted(
      Network network, AtomicReference<Runnable> somebodyElse, CompletableFuture<Void> caughtUp)
      implements Network {
    @Override
    public NetworkView view() {
      return network.view();
    }

    @Override
    public CompletableFuture<Receipt> submit(NetworkCommand command) {
      somebodyElse.getAndSet(() -> {}).run();
      return network.submit(command);
    }

    @Override
    public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
      return caughtUp.thenCompose(done -> network.await(receipt, timeout));
    }
  }

  @AfterEach
  void close() {
    dispatcher.close();
    cluster.close();
  }

  private void want(String version, int attempt) {
    DesiredApp wanted = desired(true, attempt, new Release(version, "0".repeat(64), 1));
    network.submit(new SetConfiguration(KEY, wanted.text())).join();
  }

  private static DesiredApp desired(boolean run, int attempt, Release release) {
    return new DesiredApp(run, attempt, "", release, false, List.of(), "");
  }

  private DesiredApp wanted() {
    return DesiredApp.parse(view.configuration().get(KEY)).orElseThrow();
  }

  private AppControl control(Set<String> configured) {
    return new AppControl(
        cluster,
        new Interrupted(network, somebodyElse, caughtUp),
        dispatcher.apps(),
        configured,
        ListedApps.directoryIn(directory),
        Optional.empty());
  }

  @Test
  void shouldReportAJarThatNoReplicaHasUntilItIsBack() {
    byte[] jar = {1};
    DesiredApp stopped = desired(false, 1, new Release("1", AppJar.sha256(jar), jar.length));
    network.submit(new SetConfiguration(KEY, stopped.text())).join();
    try (AppControl apps = control(Set.of())) {
      apps.start(caughtUp);
      Awaitility.await().atMost(Timeouts.TIMEOUT).until(() -> !apps.lostJars().isEmpty());
      assertThat(apps.lostJars()).singleElement().asString().contains("app mine");

      apps.jars.put(jar);

      Awaitility.await().atMost(Timeouts.TIMEOUT).until(() -> apps.lostJars().isEmpty());
    }
  }

  @Test
  void shouldKeepTheReleaseThatSomebodyInstallsWhileTheAppIsBeingStopped() {
    try (AppControl apps = control(Set.of())) {
      want("1.0", 1);
      somebodyElse.set(() -> want("2.0", 2));

      apps.setRunning("mine", false).join();
    }

    DesiredApp now = wanted();
    assertThat(now.run()).isFalse();
    assertThat(now.release().version()).isEqualTo("2.0");
  }

  @Test
  void shouldNotAnswerBeforeThisReplicaShowsTheRequest() {
    want("1.0", 1);
    caughtUp = new CompletableFuture<>();
    try (AppControl apps = control(Set.of())) {
      CompletableFuture<Receipt> stopped = apps.setRunning("mine", false);
      assertThat(stopped).failsWithin(Duration.ofMillis(200));

      caughtUp.complete(null);
      assertThat(stopped).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void shouldRemoveARuleThatThisReplicaLearnsOfOnlyAfterTheAppHasStopped() {
    DatapathId dpid = new DatapathId(1);
    FlowRule rule = FlowRule.on(dpid).table(0).owner("mine").build();
    network.submit(new NetworkCommand.AssignSwitch(dpid, PartitionId.data(1))).join();
    network.submit(TestNetwork.connectCommand(dpid, 1)).join();
    want("1.0", 1);
    try (AppControl apps = control(Set.of())) {
      Runnable late = () -> network.submit(new NetworkCommand.AddFlows(dpid, List.of(rule))).join();
      somebodyElse.set(() -> somebodyElse.set(late)); // after the command that stops the app

      apps.remove("mine").join();
    }

    assertThat(view.flows(dpid)).allMatch(entry -> entry.state() == FlowState.PENDING_REMOVE);
  }

  @Test
  void shouldKeepTheReleaseThatSomebodyInstallsWhileTheAppIsBeingRemoved() {
    want("1.0", 1);
    try (AppControl apps = control(Set.of())) {
      DesiredApp next = desired(true, 2, new Release("2.0", "0".repeat(64), 1));
      // After the command that stops the app.
      somebodyElse.set(
          () -> somebodyElse.set(() -> network.submit(new SetConfiguration(KEY, next.text()))));

      assertThatThrownBy(() -> apps.remove("mine").join()).isInstanceOf(CompletionException.class);
    }

    DesiredApp now = wanted();
    assertThat(now.run()).isTrue();
    assertThat(now.release().version()).isEqualTo("2.0");
  }

  @Test
  void shouldKeepTheReleaseThatSomebodyInstallsRightAfterTheAppToRemoveHasStopped() {
    want("1.0", 1);
    caughtUp = new CompletableFuture<>();
    try (AppControl apps = control(Set.of())) {
      CompletableFuture<Receipt> removed = apps.remove("mine");
      await().until(() -> !wanted().run());
      want("2.0", 2);
      caughtUp.complete(null); // only now the removal goes on

      assertThat(removed).failsWithin(Duration.ofSeconds(5));
    }

    assertThat(wanted().release().version()).isEqualTo("2.0");
  }

  @Test
  void shouldKeepTheRulesOfAnAppThatIsStartedWhileTheirRemovalIsOnItsWay() {
    DatapathId dpid = new DatapathId(1);
    FlowRule rule = FlowRule.on(dpid).table(0).owner("mine").build();
    network.submit(new NetworkCommand.AssignSwitch(dpid, PartitionId.data(1))).join();
    network.submit(TestNetwork.connectCommand(dpid, 1)).join();
    network.submit(new NetworkCommand.AddFlows(dpid, List.of(rule))).join();
    network
        .submit(
            new SetConfiguration(
                KEY, desired(false, 1, new Release("1", "0".repeat(64), 1)).text()))
        .join();
    CompletableFuture<Void> hasStarted = new CompletableFuture<>();
    try (AppControl paused = control(Set.of())) {
      somebodyElse.set(() -> {
        paused.setRunning("mine", true).join();
        new Fences(network).raise(Fence.ofApp(view, "mine")).join();
        hasStarted.complete(null);
      });

      paused.start(caughtUp);

      hasStarted.join();
      await().atMost(TIMEOUT).until(() -> paused.local("mine").orElseThrow().attempt() > 1);
      network.submit(new NetworkCommand.PartitionBarrier(PartitionId.data(1))).join();
    }

    assertThat(view.flow(rule.key()).orElseThrow().state()).isEqualTo(FlowState.PENDING_ADD);
  }

  @Test
  void shouldNotLetAConfiguredAppActThatTheClusterHasStopped() {
    AtomicReference<AppContext> given = new AtomicReference<>();
    dispatcher.start(List.of(app("acl", given::set)));
    try (AppControl apps = control(Set.of("acl"))) {
      apps.start(new CompletableFuture<>());
      assertThat(given.get().leadsCluster()).isTrue();

      apps.setRunning("acl", false).join();

      assertThat(given.get().leadsCluster()).isFalse();
    }
  }

  @Test
  void shouldIgnoreADamagedRequestForAnApp() {
    AtomicReference<AppContext> given = new AtomicReference<>();
    dispatcher.start(List.of(app("acl", given::set)));
    try (AppControl apps = control(Set.of("acl"))) {
      apps.start(new CompletableFuture<>());

      network.submit(new SetConfiguration(DesiredApp.key("acl"), "{damaged")).join();

      assertThat(given.get().leadsCluster()).isTrue();
    }
  }

  @Test
  void shouldStartTheOthersIfAConfiguredAppFailsAndTryThatAgain() {
    dispatcher.start(List.of(app("acl", context -> List.of().get(0)), app("dhcp", context -> {})));
    assertThat(dispatcher.apps().statistics()).containsOnlyKeys("dhcp");

    try (AppControl apps = control(Set.of("acl", "dhcp"))) {
      apps.start(caughtUp);

      await().until(() -> dispatcher.apps().statistics().containsKey("acl"));
    }
  }

  /** Starts a replica with a list of apps, and returns the apps that should run afterwards. */
  private Set<String> startWith(String... listed) {
    try (AppControl apps = control(Set.of(listed))) {
      apps.start(caughtUp);
      await()
          .atMost(TIMEOUT)
          .until(() ->
              ListedApps.last(directory).map(Set::copyOf).equals(Optional.of(Set.of(listed))));
      return Set.copyOf(Maps.filterValues(apps.list(), DesiredApp::run).keySet());
    }
  }

  @Test
  void shouldKeepAListedFirewallThatALaterListLacks() {
    assertThat(startWith("forwarding", "acl")).containsOnly("forwarding", "acl");

    assertThat(startWith("forwarding", "intents")).containsOnly("forwarding", "intents", "acl");
  }

  @Test
  void shouldLetAChangedListChooseAnotherWayToForward() {
    startWith("forwarding", "intents", "router");

    assertThat(startWith("reactive")).containsOnly("reactive");
    assertThat(startWith("forwarding")).containsOnly("forwarding");
    assertThat(startWith()).isEmpty();
  }

  @Test
  void shouldNotLetAListOverrideARequest() {
    try (AppControl apps = control(Set.of())) {
      apps.setRunning("reactive", true).join();
      apps.setRunning("acl", false).join();
    }

    assertThat(startWith("forwarding", "acl")).containsOnly("reactive");
  }

  @Test
  void shouldShowAListedAppAsStoppedWhileAnExternalControllerOwnsTheSwitches() {
    network.submit(new SetConfiguration(GatewayMode.KEY, "1.3")).join();

    assertThat(startWith("acl")).isEmpty();

    try (AppControl apps = control(Set.of())) {
      assertThat(apps.outages()).singleElement().asString().contains("acl", "gateway --release");
      network.submit(new NetworkCommand.RemoveConfiguration(GatewayMode.KEY)).join();
      assertThat(apps.list().get("acl").run()).isTrue();
    }
  }

  @Test
  void shouldRefuseAnImportThatGivesTheSwitchesAwayWhileAnAppRuns() {
    String key = DesiredApp.key("acl");
    Map<String, String> runs = Map.of(GatewayMode.KEY, "1.3");
    Map<String, String> stops =
        Map.of(GatewayMode.KEY, "1.3", key, DesiredApp.builtIn(false).text());
    try (AppControl apps = control(Set.of("acl"))) {
      apps.requireEffect(Map.of(), stops);

      assertThatThrownBy(() -> apps.requireEffect(Map.of(), runs))
          .hasMessageStartingWith("acl cannot run");
      assertThatThrownBy(() -> apps.requireEffect(stops, runs))
          .hasMessageStartingWith("acl cannot run");
    }
  }

  private static App app(String name, Consumer<AppContext> start) {
    return new App() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void start(AppContext context) {
        start.accept(context);
      }
    };
  }
}
