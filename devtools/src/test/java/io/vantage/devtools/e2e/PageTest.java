package io.vantage.devtools.e2e;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.MatchText;
import io.vantage.seer.elector.ManualTransfers;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppStateRequest;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.server.local.RelayAddresses;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import io.vantage.testbed.topology.TopologySpec;
import io.vantage.testbed.wan.WanApi;
import io.vantage.testbed.wan.WanEmulator;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The web UI in a browser, with three processes and the emulated switches of Internet2, all behind
 * an emulated wide-area network. On the same replicas, SEER leads away from a delayed one.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("browser")
class PageTest {

  private static final Duration PING = Duration.ofSeconds(5);
  private static final int SWITCHES = 34;

  private static Sites sites;
  private static int[] places;
  private static WanEmulator emulator;
  private static ClusterProcesses cluster;
  private static EmulatedNetwork network;
  private static Browser browser;

  /** What runs, the last that was started first. */
  private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();

  private static <T extends AutoCloseable> T started(T part) {
    STARTED.push(part);
    return part;
  }

  @BeforeAll
  static void startEverything(@TempDir Path directory) throws IOException {
    TopologySpec topology = Topologies.of("internet2");
    sites = new Sites(topology);
    places = sites.median(3);
    emulator = started(new WanEmulator(sites, places));
    cluster =
        started(
            new ClusterProcesses(
                directory.resolve("cluster"),
                new LocalClusterPlan(3, 3, List.of("intents", "forwarding"), "text")
                    .throughWanEmulator()));
    network = started(new EmulatedNetwork(topology, emulator::controllers));
    cluster.setStrategy("native");
    cluster.awaitNetwork(network.size());
    useAllPartitions();
    for (int replica = 0; replica < 3; replica++) {
      awaitHosts(replica);
    }
    browser = started(new Browser(Files.createDirectory(directory.resolve("browser")), 1366, 800));
  }

  /**
   * Gives each partition a switch, because the page hides the others. Switches are assigned by
   * their round trips, so a replica that was starved at the start may have got none.
   */
  private static void useAllPartitions() {
    for (int number = 1; number <= 3; number++) {
      cluster
          .api(0, SwitchApi.class)
          .moveSwitch(
              new DatapathId(number),
              new SwitchApi.SwitchMoveRequest(PartitionId.data(number), 120_000));
    }
  }

  /** Each host talks to the next one until the replica knows all of them. */
  private static void awaitHosts(int replica) {
    List<EmulatedHost> hosts = network.hosts();
    ClusterProcesses.await(
        "hosts",
        TIMEOUT,
        () -> {
          if (cluster.api(replica, TopologyApi.class).listHosts(Optional.empty()).size()
              == SWITCHES) {
            return true;
          }
          CompletableFuture<?>[] pings = new CompletableFuture<?>[hosts.size()];
          for (int i = 0; i < pings.length; i++) {
            InetAddress next = hosts.get((i + 1) % pings.length).address();
            pings[i] = hosts.get(i).ping(next, PING).exceptionally(late -> null);
          }
          CompletableFuture.allOf(pings).join();
          return false;
        });
  }

  @AfterAll
  static void stopEverything() throws Exception {
    // Also if not all could be started: the tests that follow need the replicas' addresses.
    for (AutoCloseable part : STARTED) {
      part.close();
    }
  }

  @AfterEach
  void assertThatOnlyReplicasWereAskedAndNothingWasThrown() throws IOException {
    assertThat(browser.exceptions()).isEmpty();
    assertThat(browser.requests()).allMatch(url -> url.startsWith("http://127.0.0."));
  }

  /** Opens the page of a replica and waits until the network is drawn. */
  private static void openPage(int replica, String address) {
    browser.open("about:blank");
    browser.open(
        ApiClient.webUiOf(cluster.replicas().get(replica).url()) + address.replace('#', '&'));
    awaitPageOf(replica);
  }

  private static void awaitPageOf(int replica) {
    String id = cluster.replicas().get(replica).id();
    browser.await(
        "the page of " + id,
        TIMEOUT,
        "document.getElementById('self').textContent.startsWith('" + id + " is ready')");
    browser.await(
        "word of the others",
        TIMEOUT,
        "!document.getElementById('replicas').textContent.includes('no report yet')");
    browser.await(
        "the drawn network",
        TIMEOUT,
        """
        document.getElementById("map").ariaLabel.includes("%d switches, 42 links")
            && (map => new Set(new Uint32Array(map.getContext("2d")
                .getImageData(0, 0, map.width, map.height).data.buffer)).size > 20)(document.getElementById("map"))
        """
            .formatted(SWITCHES));
    // The sites come from the emulator, and can arrive after the switches.
    browser.await("the names", TIMEOUT, "document.querySelector('#ends [label=Denver]') !== null");
  }

  /** Waits until the text of an element matches a regular expression. */
  private static void awaitText(String id, String pattern) {
    browser.await(
        pattern + " in " + id,
        TIMEOUT,
        "/%s/s.test(document.getElementById('%s').textContent)".formatted(pattern, id));
  }

  /** Nobody has stored places: they are those of the emulated network. */
  @Test
  void shouldNamePlacesAndHostsAndKeepDelaysApart() {
    openPage(1, "#chosen=switch+0000000000000006");
    PageMap map = new PageMap(browser, TIMEOUT);

    map.awaitTexts(3, "(s6 Denver|s\\d+ Miami|h6)");
    map.awaitTexts(3, "[\\d.]+ ms");
    assertThat(map.overlappingTexts()).isEmpty();

    browser.click("#details [data-key^='replica']"); // its leader, with the delays of all it leads
    map.awaitTexts(4, "[\\d.]+ ms");
    assertThat(map.overlappingTexts()).isEmpty();
  }

  @Test
  void shouldShowTheLoadOfLinks() {
    openPage(1, "");
    PageMap map = new PageMap(browser, TIMEOUT);
    List<EmulatedHost> hosts = network.hosts();
    awaitText("levels", "idle.*1 Mbit.*down");

    ClusterProcesses.await(
        "the load of pings",
        TIMEOUT,
        () -> {
          for (int i = 0; i < 10; i++) {
            var _ = hosts.get(0).ping(hosts.get(5).address(), PING);
          }
          return map.has("load-1") && map.hasTexts(1, "[\\d.]+ kbit.s(, \\d+ ms)?");
        });

    awaitText("details", "Busiest links.*s6.*kbit");
  }

  @Test
  void shouldRelateTheLoadOfALinkToItsCapacity() {
    TopologyApi api = cluster.api(1, TopologyApi.class);
    Link link = api.listLinks(Optional.empty(), false, false).get(0).link();
    Consumer<Double> setCapacity =
        mbps ->
            api.changeLink(
                link.from().dpid(),
                new PortNumber(link.from().port()),
                new TopologyApi.LinkRequest(Optional.empty(), Optional.of(mbps)));
    String key =
        Stream.of(link.from(), link.to())
            .map(end -> end.dpid() + "/" + end.port())
            .sorted()
            .collect(Collectors.joining("-"));

    try {
      setCapacity.accept(0.5);
      openPage(1, "#chosen=link+" + key);
      awaitText("details", "% of 500 kbit.*% of 500 kbit");
    } finally {
      setCapacity.accept(0.0);
    }
  }

  @Test
  void shouldShowLinksAndPortsThatGoDownAndComeBack() {
    openPage(1, "");
    PageMap map = new PageMap(browser, TIMEOUT);
    TopologySpec.SwitchLink link = sites.topology().links().get(0);
    TopologySpec.End port = sites.topology().hosts().get(5).attachedTo();
    assertThat(map.has("bad")).isFalse();

    try {
      network.setLinkState(link, false);
      awaitText("history", "the link from .* is down");
      map.awaitColour("bad");
      network.setPortState(port, false);
      awaitText("alert", "s6-eth1 is down");
    } finally {
      network.setLinkState(link, true);
      network.setPortState(port, true);
    }

    awaitText("history", "the link from [^:]* is up");
    awaitText("history", "s6-eth1 is up");
  }

  @Test
  void shouldTraceAPacketToTheRuleThatDropsIt() {
    openPage(1, "#tab=trace");
    PageMap map = new PageMap(browser, TIMEOUT);
    browser.click("#trace-from");
    browser.type("h1" + Keys.TAB + "h6" + Keys.TAB + "80" + Keys.ENTER);
    awaitText("trace-verdict", "write tcp.80");

    browser.evaluate("document.getElementById('trace-traffic').select()");
    browser.type("ping" + Keys.ENTER);
    awaitText("trace-verdict", "^. h1 can reach h6.*Checked at");
    map.awaitColour("path");
    assertThat(map.has("bad")).isFalse();

    FlowRule drop =
        FlowRule.on(new DatapathId(6))
            .table(0)
            .match(MatchText.parse("icmp"))
            .owner("wall")
            .build();
    CommandLoad.addRules(cluster.clients().get(1), List.of(drop), Optional.empty());
    try {
      awaitText("trace-verdict", "^. h1 cannot reach h6, because.*s6");
      awaitText("trace-result", "On the switches: . lost.*s1.*s6.*wall.* . drop");
      map.awaitColour("bad");
    } finally {
      cluster
          .api(1, FlowApi.class)
          .removeFlows(Optional.empty(), Optional.of("wall"), Optional.empty());
    }
  }

  /** Emulated hosts have no TCP, which only a probe can find out. */
  @Test
  void shouldProbeHostsOnlyOnAClickAndKeepTheResult() {
    openPage(1, "#tab=trace&trace=h2+h3+tcp/80");
    awaitText("trace-verdict", "hosts themselves were not asked");
    browser.evaluate(
        """
        window.methods = [];
        (real => window.fetch = (url, options) => {
          if (url.includes("/trace?")) methods.push(options.method ?? "GET");
          return real(url, options);
        })(fetch)
        """);

    browser.click("#trace-form button");

    browser.await("two refreshes", TIMEOUT, "/^(GET,)*POST(,GET){2,}$/.test(methods.join())");
    awaitText("trace-verdict", "reach h3, because.*Checked at");
  }

  /** The page is told that p3 has no switches: moving them all away would take long. */
  @Test
  void shouldLeaveOutPartitionsWithoutSwitches() {
    openPage(1, "#tab=cluster");
    awaitText("candidates", "Candidates for p3");

    browser.evaluate(
        """
        (real => window.fetch = async (url, options) => {
          if (!url.endsWith("/cluster")) return real(url, options);
          const cluster = await (await real(url, options)).json();
          cluster.partitions.find(each => each.id === "p3").switches = 0;
          return Response.json(cluster);
        })(fetch)
        """);

    for (String part : List.of("legend", "partitions", "candidates")) {
      awaitText(part, "^(?!.*p3).*p2");
    }
    browser.click("#partitions [data-key='unused']");
    awaitText("partitions", "p3.*Hide 1 partition without switches");
  }

  @Test
  void shouldMoveALeaderByAClickAndSayWhatCameOfIt() {
    openPage(0, "#tab=cluster");

    int to = (cluster.leaderOf("p1", 0) + 1) % 3;
    String id = cluster.replicas().get(to).id();

    browser.click("#partitions .move[data-key='p1 " + id + "']");

    awaitText("history", "p1 moved from r. to " + id + ", and changes waited");
    ClusterProcesses.await("p1 at " + id, TIMEOUT, () -> cluster.leaderOf("p1", 2) == to);
    browser.await(
        "the new leader in the table",
        TIMEOUT,
        "document.querySelector(`#partitions [data-key='p1 %s']`).textContent.includes('leads')"
            .formatted(id));
  }

  @Test
  void shouldNotLoseAClickIfNewDataArrivesWhileTheButtonIsDown() {
    openPage(1, "");
    browser.evaluate(
        """
        import(new URL("dom.js", document.querySelector("script[type=module]").src)).then(({element, fill}) => {
          const box = document.body.appendChild(element("div", {id: "box"}));
          Object.assign(box.style, {position: "fixed", top: "300px", left: "300px", zIndex: 99});
          window.show = text => fill(box, text, () => element("button", {onclick: () => window.clicked = text}, text));
          show("old");
        })
        """);

    browser.clickSlowly("#box button", () -> browser.evaluate("show('new')"));

    awaitText("box", "new");
    assertThat(browser.evaluate("window.clicked").asString()).isEqualTo("old");
  }

  @Test
  void shouldSayWhichReplicaIsDrained() {
    openPage(0, "#tab=cluster");
    // Not the leader of p1, which other tests move.
    String id = cluster.replicas().get((cluster.leaderOf("p1", 0) + 1) % 3).id();
    ReplicaApi replicas = cluster.api(0, ReplicaApi.class);

    replicas.drainReplica(new ReplicaId(id));
    try {
      browser.await(
          "the drained replica",
          TIMEOUT,
          "document.getElementById('replicas').textContent.includes('(drained)')");
    } finally {
      replicas.undrainReplica(new ReplicaId(id));
    }
  }

  @Test
  void shouldChangeAnEmulatedDelay() {
    openPage(0, "#tab=seer");
    browser.await(
        "the emulated network", TIMEOUT, "document.querySelectorAll('#wan tbody tr').length === 3");
    browser.evaluate("document.querySelector(`[data-key='wan r2']`).select()");
    browser.type("40");
    browser.press(Keys.ENTER);
    browser.await(
        "the message",
        TIMEOUT,
        "document.getElementById('status').textContent.includes('added 40 ms')");
    assertThat(addedAtR2()).isEqualTo(40);
    browser.await(
        "the delay in the table",
        TIMEOUT,
        "document.getElementById('wan').textContent.includes('40 ms')");

    browser.click("#wan [data-key='wan heal']");

    browser.await(
        "the end of it",
        TIMEOUT,
        "document.getElementById('status').textContent.includes('removed all disturbances')");
    assertThat(addedAtR2()).isZero();
  }

  /** Milliseconds, as any replica tells. */
  private static double addedAtR2() {
    WanApi wan = new ApiClient(List.of(RelayAddresses.CONTROL_URL), TIMEOUT).of(WanApi.class);
    return wan.status().replicas().get(1).extraMs();
  }

  @Test
  void shouldSayWhyAChangeIsRefused() {
    openPage(0, "#tab=seer");
    browser.await(
        "the strategies", TIMEOUT, "document.querySelectorAll('#strategy option').length > 3");
    browser.evaluate(
        "document.getElementById('strategy').append(new Option('nonsense', 'nonsense', true,"
            + " true))");

    browser.click("#strategy-set");

    browser.await(
        "the rule",
        TIMEOUT,
        "document.getElementById('alert').textContent.includes('unknown strategy')");
  }

  @Test
  void shouldShowASwitchAndAPathByKeyboardAlone() throws IOException {
    openPage(1, "");
    browser.evaluate("document.getElementById('search').focus()");
    browser.type("denver");
    browser.press(Keys.ARROW_DOWN);
    browser.press(Keys.ENTER);
    browser.await(
        "the switch",
        TIMEOUT,
        "document.getElementById('details').textContent.includes('Switch s6 Denver')"
            + " && /Ports.*\\d packets/s.test(document.getElementById('tables').textContent)");
    awaitText("tables", "^(?!.*core).*Show \\d+ auxiliary rules");
    browser.click("#tables [data-key=internal]");
    browser.await(
        "the owners of its rules",
        TIMEOUT,
        "/Flow rules.*core/s.test(document.getElementById('tables').textContent)");
    awaitText("tables", "goto_table:1");
    String rules = "document.querySelector(`[data-key='table Flow rules']`)";
    assertThat(browser.evaluate(rules + ".scrollWidth - " + rules + ".clientWidth").asInt())
        .as("pixels of the rules that are out of view")
        .isZero();
    browser.await(
        "delays of its control channels",
        TIMEOUT,
        "/\\d ms/.test(document.getElementById('details').textContent)");

    browser.evaluate("document.getElementById('path-from').focus()");
    browser.type("s1");
    browser.evaluate("document.getElementById('path-to').focus()");
    browser.type("h6");
    browser.press(Keys.ENTER);
    browser.await(
        "the path", TIMEOUT, "/^s1.*s6$/.test(document.querySelector('.hops')?.textContent)");
    browser.screenshot(Path.of("target", "page-path.png"));

    browser.evaluate("document.getElementById('map').focus()");
    browser.press(Keys.ARROW_RIGHT);
    browser.await(
        "a neighbour of Denver",
        TIMEOUT,
        "!document.getElementById('chosen').textContent.includes('Denver')");
  }

  @Test
  void shouldInstallAPathBetweenHostsAndRemoveIt() {
    awaitHosts(1);
    List<HostResponse> hosts = cluster.api(1, TopologyApi.class).listHosts(Optional.empty());
    String ends = "#from=%s&to=%s".formatted(hosts.get(0).mac(), hosts.get(9).mac());
    openPage(1, ends);

    browser.click("#path-install");
    awaitText("history", "installing a path");

    browser.await(
        "the path",
        TIMEOUT,
        "document.querySelector('#intents .state')?.textContent.startsWith('installed')");

    browser.click("#intents [data-key^='remove']");

    browser.await("its end", TIMEOUT, "document.querySelector('#intents table') === null");
  }

  @Test
  void shouldGoOnWithAnotherReplicaWhenItsOwnIsKilled() {
    openPage(0, "#tab=details&chosen=switch+0000000000000006&theme=dark");
    browser.await(
        "the addresses of the others",
        TIMEOUT,
        "document.querySelectorAll('#replicas a').length === 2");

    cluster.kill(0);
    try {
      browser.await("another page", TIMEOUT, "!location.href.includes('127.0.0.1')");
      int next = browser.evaluate("location.hostname").asString().equals("127.0.0.2") ? 1 : 2;
      awaitPageOf(next);
      browser.await(
          "the same switch, theme and a reason",
          TIMEOUT,
          """
          document.getElementById("details").textContent.includes("Switch s6 Denver")
              && document.documentElement.dataset.theme === "dark"
              && document.getElementById("status").textContent.includes("r1 did not answer")
          """);
      browser.await(
          "r1 to be shown as silent",
          TIMEOUT,
          "document.getElementById('legend').textContent.includes('r1 does not answer')");
      browser.await(
          "an alarm",
          TIMEOUT,
          "document.getElementById('alarms').textContent.includes('r1 does not answer')");
    } finally {
      cluster.restart(0);
    }
  }

  /** The first reads overlap and time out together. Later ones take three seconds. */
  @Test
  void shouldStayWithASlowReplicaButLeaveOneThatHangs() {
    browser.open("about:blank");
    browser.open(
        ApiClient.webUiOf(cluster.replicas().get(0).url()),
        """
        window.delayMillis = 60000;
        (real => window.fetch = async (url, options) => {
          if (!url.endsWith("/cluster")) return real(url, options);
          await new Promise(resolve => {
            options.signal.onabort = resolve;
            setTimeout(resolve, delayMillis);
          });
          if (!window.hangs) delayMillis = 3000;
          options.signal.throwIfAborted();
          return real(url, {...options, signal: null});
        })(fetch)
        """);

    awaitPageOf(0);
    assertThat(browser.evaluate("document.getElementById('history').textContent").asString())
        .doesNotContain("Looking for another replica");

    browser.evaluate("hangs = true, delayMillis = 60000");
    awaitText("history", "r1 did not answer. This is now the page of r[23]");
  }

  /** The page of the other replica never arrives, as if that replica hung after the probe. */
  @Test
  void shouldRepeatAFailoverThatHangsUntilItsOwnReplicaIsBack() {
    openPage(0, "");
    browser.evaluate(
        """
        window.navigations = 0;
        window.stop = () => window.isCancelled = true;
        window.fake = Object.assign(new EventTarget(), {lost: true, replicas: [{id: "r2", url: "%s"}]});
        import(new URL("failover.js", document.querySelector("script[type=module]").src))
            .then(({findAnother}) => void findAnother(fake, () => navigations++, () => {}))
        """
            .formatted(cluster.replicas().get(1).url()));
    browser.await("a second attempt", TIMEOUT, "navigations >= 2");

    browser.evaluate("fake.lost = false, fake.dispatchEvent(new Event('found'))");

    assertThat(browser.evaluate("window.isCancelled").asBoolean()).isTrue();
  }

  @Test
  void shouldSayHowOldTheViewIsWhileItsReplicaHasNoLeader() {
    String isShown = "document.getElementById('age').checkVisibility()";
    openPage(0, "");
    assertThat(browser.evaluate(isShown).asBoolean()).isFalse();

    cluster.kill(1);
    cluster.kill(2);
    try {
      browser.await("the notice", TIMEOUT, isShown);
      assertThat(browser.evaluate("document.getElementById('age').textContent").asString())
          .matches("No leader: this view may be \\d+ s old");
    } finally {
      cluster.start(1);
      cluster.restart(2);
      cluster.awaitNetwork(network.size());
    }
    browser.await("the end of the notice", TIMEOUT, "!" + isShown);
  }

  @Test
  void shouldWarnOfSettingsThatDoNotFitTheNetwork() {
    ObjectNode settings = JsonNodeFactory.instance.objectNode();
    settings.putArray("mirrors").add("switch=99 port=1 to=2");
    AppApi apps = cluster.api(2, AppApi.class);
    apps.putSettingsOfApp("mirror", settings);
    apps.setStateOfApp("mirror", new AppStateRequest(RunState.RUNNING));
    try {
      openPage(2, "");

      browser.await(
          "a warning",
          TIMEOUT,
          "document.getElementById('apps').textContent.includes('there is no switch')");
    } finally {
      apps.setStateOfApp("mirror", new AppStateRequest(RunState.STOPPED));
    }
  }

  @Test
  void shouldBeUsableByEverybody() throws IOException {
    openPage(2, "#theme=light&chosen=switch+0000000000000006&tab=trace&trace=h1+h9");
    awaitText("trace-result", "hop by hop");
    browser.await("apps", TIMEOUT, "document.querySelector('#apps button') !== null");
    browser.click("#tab-details");
    browser.click("#tables [data-key=internal]");
    browser.await("ports", TIMEOUT, "document.querySelectorAll('#tables table').length > 1");
    browser.await(
        "candidates", TIMEOUT, "document.querySelectorAll('#candidates table').length === 3");
    for (String theme : List.of("light", "dark")) {
      assertThat(browser.evaluate("document.documentElement.dataset.theme").asString())
          .isEqualTo(theme);
      for (String tab : List.of("details", "trace", "cluster", "seer")) {
        // Not with the mouse, which would go on pointing at something.
        browser.evaluate("document.getElementById('tab-%s').click()".formatted(tab));
        String hidden = "document.getElementById('panel-%s').hidden".formatted(tab);
        assertThat(browser.evaluate(hidden).asBoolean()).as("%s is hidden", tab).isFalse();

        assertThat(PageCheck.complaints(browser)).as(tab + " in " + theme).isEmpty();
        browser.screenshot(Path.of("target", "page-%s-%s.png".formatted(tab, theme)));
      }
      browser.evaluate("document.getElementById('theme').click()");
    }
    browser.resize(360, 740);
    try {
      browser.evaluate("document.getElementById('tab-trace').click()");
      assertThat(PageCheck.complaints(browser)).as("on a phone").isEmpty();
    } finally {
      browser.resize(1366, 800);
    }
  }

  /** The last one: where it leaves the leaders would surprise the others. */
  @Test
  @Order(Integer.MAX_VALUE)
  void shouldMeasureFarReplicasAndLeadAwayFromADelayedOneWithoutLoss() {
    browser.open("about:blank");
    emulator.wan().reset();
    // Otherwise SEER would leave the leader that was chosen by a click in place.
    cluster.configure(Map.of(ManualTransfers.key(PartitionId.data(1)), ""));
    cluster.setStrategy("vantage");
    // Without a load: what a busy machine adds is no distance.
    awaitRtt(2 * sites.delaysTo(places)[0][1]);

    List<DatapathId> switches = List.of(new DatapathId(1), new DatapathId(2), new DatapathId(3));
    try (CommandLoad load =
        new CommandLoad(cluster.clients(), switches, 3, Duration.ofMillis(40))) {
      int delayed = cluster.leaderOf("p1", 0);
      emulator.wan().delay(delayed, 150);
      ClusterProcesses.await(
          "p1 to be led elsewhere", TIMEOUT, () -> cluster.leaderOf("p1", 0) != delayed);
      emulator.wan().delay(delayed, 0);
      assertThatANewPageShowsTheMoveFrom(cluster.replicas().get(delayed).id());

      int cut = cluster.leaderOf("p1", 0);
      emulator.wan().cut(cut, true);
      int other = (cut + 1) % 3;
      ClusterProcesses.await(
          "a leader that is not cut off", TIMEOUT, () -> cluster.leaderOf("p1", other) != cut);
      emulator.wan().reset();
      load.close();
      assertThat(load.lost(TIMEOUT)).isEmpty();
      assertThat(load.acknowledgedCount()).isPositive();
    }
  }

  private static void assertThatANewPageShowsTheMoveFrom(String replica) {
    openPage(0, "#tab=seer");
    awaitText("moves", "p1 moved from " + replica + " to r.: \\w");
    browser.await(
        "a curve that begins before the latest move",
        TIMEOUT,
        """
        (([curve, mark]) => curve.width > 0 && curve.x < mark.x)(
            [".measured", ".mark path"].map(part => document.querySelector(`#chart ${part}`).getBBox()))
        """);
    browser.open("about:blank");
  }

  private static void awaitRtt(double expectedMillis) {
    ClusterProcesses.await(
        "r1 to measure " + expectedMillis + " ms to r2",
        TIMEOUT,
        () -> {
          double measured =
              cluster.api(0, SeerApi.class).getSeer().replicas().stream()
                  .findFirst()
                  .flatMap(first -> first.replicaRttMs().getOrDefault("r2", Optional.empty()))
                  .orElse(0.0);
          // What a busy machine adds is no distance, but more than some milliseconds.
          return measured > expectedMillis * 0.98 && measured < expectedMillis * 2 + 10;
        });
  }
}
