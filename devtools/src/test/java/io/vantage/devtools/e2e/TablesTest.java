package io.vantage.devtools.e2e;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.network.names.Names;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.api.network.NameApi.NameRequest;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.schema.Role;
import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.testbed.emulation.EmulatedHost;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * The tables and the changes of the web UI, in a browser, with three replicas and an emulated fat
 * tree.
 */
@Tag("browser")
class TablesTest {
  private static final Deque<AutoCloseable> STARTED = new ArrayDeque<>();
  private static ClusterProcesses cluster;
  private static Browser browser;

  private static <T extends AutoCloseable> T started(T part) {
    STARTED.push(part);
    return part;
  }

  @BeforeAll
  static void startEverything(@TempDir Path directory) throws IOException {
    LocalClusterPlan plan = new LocalClusterPlan(3, 3, List.of("intents", "forwarding"), "text");
    cluster = started(new ClusterProcesses(directory.resolve("cluster"), plan));
    EmulatedNetwork network =
        started(new EmulatedNetwork(Topologies.of("fattree,4"), cluster.controllers()));
    cluster.awaitNetwork(network.size());
    List<EmulatedHost> hosts = network.hosts();
    ClusterProcesses.await(
        "hosts",
        TIMEOUT,
        () -> {
          hosts.stream()
              .skip(1)
              .map(host ->
                  hosts
                      .get(0)
                      .ping(host.address(), Duration.ofSeconds(5))
                      .exceptionally(late -> null))
              .toList()
              .forEach(CompletableFuture::join);
          return cluster.api(0, TopologyApi.class).listHosts(Optional.empty()).size()
              == hosts.size();
        });
    browser = started(new Browser(Files.createDirectory(directory.resolve("browser")), 1400, 900));
  }

  @AfterAll
  static void stopEverything() throws Exception {
    for (AutoCloseable part : STARTED) {
      part.close();
    }
  }

  @AfterEach
  void assertThatNothingWasThrown() {
    assertThat(browser.exceptions()).isEmpty();
  }

  private static void open(String parameters) {
    browser.open("about:blank");
    browser.open(ApiClient.webUiOf(cluster.replicas().get(0).url()) + "&" + parameters);
    browser.await(
        "the network", TIMEOUT, "document.getElementById('map').ariaLabel.includes('20 switches')");
  }

  private static void awaitText(String id, String pattern) {
    browser.await(
        pattern + " in " + id,
        TIMEOUT,
        "/%s/s.test(document.getElementById('%s').textContent)".formatted(pattern, id));
  }

  private static void press(String label) {
    browser.click("#listing [aria-label^='" + label + "']");
  }

  private static void fill(String field, String text) {
    browser.click("#field-" + field);
    browser.evaluate("document.activeElement.select()");
    browser.type(text);
  }

  private static void save() {
    browser.click("#form [type=submit]");
  }

  @Test
  void shouldAddRepairAndRemoveARule() {
    open("table=rules&switch=0000000000000001&search=priority%3D777");
    browser.click("#listing-add button");
    fill("text", "priority=777,ip,nw_dst=10.0.0.300,actions=drop");
    save();
    awaitText("error-text", "10.0.0.300");
    fill("text", "priority=777,ip,nw_dst=10.9.9.9,actions=group:99");
    save();
    awaitText("error-text", "^(?!.*vantage flow remove).*group");
    browser.press(Keys.ESCAPE);
    awaitText("alarm-count", "1 alarm");
    awaitText("history", "alarm at s1: the switch has refused the rule");
    awaitText("listing-rows", "group:99.*web.*failed");

    press("Change");
    fill("text", "priority=777,ip,nw_dst=10.9.9.8,actions=drop");
    save();
    awaitText("listing-rows", "^(?!.*group:99).*10.9.9.8 actions=drop.*added");
    awaitText("history", "refused. at s1 has ended");

    // Neither a refused change nor another spelling may lose the rule.
    press("Change");
    fill("text", "priority=777,ip,nw_dst=10.9.9.8,actions=group:99");
    save();
    awaitText("error-text", "^(?!.*vantage flow remove).*group");
    awaitText("listing-rows", "^(?!.*group:99).*10.9.9.8 actions=drop.*added");
    fill(
        "text",
        "priority=777,ip,nw_dst=10.9.9.8/32,actions=drop\npriority=777,arp,arp_op=9,actions=drop");
    save();
    browser.await("the form to close", TIMEOUT, "!document.getElementById('form').open");
    awaitText("listing-pages", "^2 rows");
    press("Remove");
    awaitText("listing-pages", "^1 row");
    press("Remove");
    awaitText("listing-pages", "^0 rows");
  }

  @Test
  void shouldLeadFromATraceToItsRuleAndUndoARemoval() {
    open("table=rules&switch=0000000000000007");
    browser.click("#listing-add button");
    fill("text", "priority=888,ip,nw_dst=10.0.0.3,actions=drop");
    save();
    awaitText("status", "has confirmed");
    open("tab=trace");
    browser.click("#trace-from");
    browser.type("h1" + Keys.TAB + "h3" + Keys.TAB + "ping" + Keys.ENTER);

    browser.click("#trace-result .lost a");
    awaitText("listing-pages", "^1 row");
    press("Remove");
    awaitText("listing-pages", "^0 rows");
    browser.click("#status button");

    awaitText("listing-rows", "priority=888.*web.*added");
  }

  @Test
  void shouldShowInternalRulesOnlyOnRequest() {
    open("table=rules&switch=0000000000000002");
    awaitText("listing-pages", "Show \\d+ auxiliary rules");
    awaitText("listing-rows", "^(?!.*core)");

    browser.click("#listing [data-key=internal]");

    awaitText("listing-rows", "core");
  }

  @Test
  void shouldShowAndAcceptTheNamesThatAUserSets() {
    open("table=ports&search=Printer");
    NameApi names = cluster.api(0, NameApi.class);

    names.setName(new NameRequest(Names.Kind.SWITCH, "s3", Optional.of("Spine")));
    names.setName(new NameRequest(Names.Kind.PORT, "3/1", Optional.of("trunk")));
    names.setName(new NameRequest(Names.Kind.HOST, "h12", Optional.of("Printer")));

    awaitText("listing-rows", "Printer");
    open("table=links&search=Spine");
    awaitText("listing-rows", "Spine.trunk");
    open("from=Spine&to=Printer");
    awaitText("path-result", "2 links:Spine");
  }

  @Test
  void shouldDisableAndEnableAPort() {
    open("table=ports&search=h16");
    press("Disable");
    awaitText("history", "-eth. is down");
    open("table=ports&search=down");
    press("Enable");
    awaitText("listing-pages", "^0 rows");
  }

  @Test
  void shouldAddAndRemoveAnIntent() {
    open("table=intents");
    browser.click("#listing-add button");
    fill("name", "web");
    fill("a", "h1");
    fill("b", "10.0.0.99");
    save();
    awaitText("error-b", "no host has the address");
    fill("b", "h9");
    save();
    awaitText("listing-rows", "web.*h1, h9.*installed");
    press("Remove");
    awaitText("listing-pages", "^0 rows");
  }

  @Test
  void shouldConfigureTheRouterAndAddARoute() {
    open("table=apps");
    press("Settings router");
    fill("subnets", "10.7.0.1/16\n10.7.1.1/24");
    save();
    awaitText("error-subnets", "overlaps");
    fill("subnets", "10.7.0.1/16");
    save();
    awaitText("status", "changed the settings of router");
    browser.click("#views [href='#table=routes']");
    browser.click("#listing-add button");
    fill("prefix", "10.8.0.0/16");
    fill("via", "10.6.0.2");
    save();
    awaitText("form-error", "^the next hop 10.6.0.2 is unreachable");
    fill("via", "10.7.0.2");
    save();
    awaitText("listing-rows", "10.7.0.0.16.*10.8.0.0.16");
    press("Remove");
    awaitText("listing-pages", "^1 row");
  }

  @Test
  void shouldShowTheDescriptionAndTheLogOfAnApp() {
    open("table=apps");
    awaitText("listing-rows", "Filters traffic, as a firewall");
    AppApi apps = cluster.api(0, AppApi.class);
    apps.setStateOfApp("limits", new AppApi.AppStateRequest(AppApi.RunState.RUNNING));
    press("Log limits");
    awaitText("form", "Log of limits.*r1 started app limits");
    apps.setStateOfApp("limits", new AppApi.AppStateRequest(AppApi.RunState.STOPPED));
  }

  @Test
  void shouldDrainAReplica() {
    open("table=replicas");
    press("Drain r3");
    awaitText("listing-rows", "nothing .drained");
    press("Undrain r3");
    awaitText("listing-rows", "^(?!.*drained)");
  }

  @Test
  void shouldOfferNoChangesToAViewer() {
    String token =
        cluster
            .api(0, AccessApi.class)
            .createToken(
                new AccessApi.TokenRequest(new Key("guest"), Role.VIEWER, Optional.empty()))
            .token();
    for (String table : List.of("ports", "rules", "apps", "replicas")) {
      browser.open("about:blank");
      browser.open(
          cluster.replicas().get(0).url() + "/#table=" + table + "&internal=shown&token=" + token);
      awaitText("listing-pages", "[1-9]\\d* rows");
      assertThat(
              browser
                  .evaluate(
                      "[...document.querySelectorAll('.change')].map(each => each.checkVisibility())")
                  .toString())
          .contains("false")
          .doesNotContain("true");
    }
    browser.evaluate("document.querySelector('#listing .change').click()");
    awaitText("alert", "viewer");
  }

  /** The page is told of the rules, because installing so many would take long. */
  @Test
  void shouldSearchAndSortAHundredThousandRules() {
    open("table=hosts");
    browser.evaluate(
        """
        (real => window.fetch = async (url, options) => !url.includes("/flows") ? real(url, options) : Response.json({flows:
          Array.from({length: 100000}, (_, n) => ({dpid: "0000000000000001", table: 5, priority: n % 65536, owner: "bulk",
            state: "ADDED", packets: n, text: `reg0=${n} actions=drop`}))}))(fetch)
        """);
    browser.click("#views [href='#table=rules']");
    awaitText("listing-pages", "1 to 100 of 100,000 rows");
    browser.click("[data-key='sort packets']");
    awaitText("listing-rows", "packets ▲");
    browser.click("[data-key='sort packets']");
    awaitText("listing-rows", "reg0=99999.*reg0=99900");
    browser.click("#listing-search");
    browser.type("reg0=4711 -47115");
    awaitText("listing-pages", "^10 rows");
    assertThat(browser.evaluate("location.hash").asString())
        .contains("table=rules", "sort=-packets", "search=reg0");
  }

  @Test
  void shouldDrawLayersAndBeUsableOnAPhone() throws IOException {
    open("theme=light");
    String layers =
        "Object.values(Object.groupBy(Object.values(JSON.parse(localStorage['vantage.positions']).at), ([x, y]) => y)).map(layer => layer.length).sort()";
    assertThat(browser.evaluate(layers).toString()).isEqualTo("[4,8,8]");
    try {
      for (String theme : List.of("light", "dark")) {
        for (int width : List.of(1400, 390)) {
          browser.resize(width, 900);
          open("theme=" + theme + "&table=rules&internal=shown");
          awaitText("listing-pages", "1 to 100");
          browser.screenshot(Path.of("target", "page-rules-%s-%d.png".formatted(theme, width)));
          assertThat(PageCheck.complaints(browser)).as("%s at %d", theme, width).isEmpty();
          assertThat(
                  browser
                      .evaluate(
                          "(rows => rows.scrollWidth - rows.clientWidth)(document.querySelector('#listing .scroll'))")
                      .asInt())
              .as("pixels out of view")
              .isZero();
        }
      }
    } finally {
      browser.resize(1400, 900);
    }
  }
}
