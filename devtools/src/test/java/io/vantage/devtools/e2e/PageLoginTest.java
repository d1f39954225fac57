package io.vantage.devtools.e2e;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.vantage.server.client.ApiClient;
import io.vantage.server.client.ClientCredentials;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** A user logs in to the web UI of one replica with Chromium. {@link PageTest} covers the rest. */
@Tag("browser")
class PageLoginTest {
  private static final String NETWORK_IS_SHOWN =
      "!document.getElementById('login')?.open"
          + " && document.getElementById('map').ariaLabel.includes('4 switches, 4 links')";

  @Test
  void shouldShowNothingUntilALinkOrATokenLogsItIn(@TempDir Path directory) throws IOException {
    LocalClusterPlan plan = new LocalClusterPlan(1, 1, List.of("forwarding"), "text");
    try (ClusterProcesses cluster = new ClusterProcesses(directory.resolve("cluster"), plan);
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("ring,4"), cluster.controllers());
        Browser browser =
            new Browser(Files.createDirectory(directory.resolve("browser")), 1366, 800)) {
      cluster.awaitNetwork(network.size());
      String url = cluster.replicas().get(0).url();
      String link = ApiClient.webUiOf(url);
      browser.open(link);
      browser.await("the network", TIMEOUT, NETWORK_IS_SHOWN);
      assertThat(browser.evaluate("location.href").asString()).doesNotContain("login");

      browser.click("#log-out");
      browser.await("the form", TIMEOUT, "document.getElementById('login')?.open");
      browser.open("about:blank");
      browser.open(link);
      awaitProblem(browser, "this link has been used");
      browser.type("wrong" + Keys.ENTER);
      awaitProblem(browser, "the token is unknown");
      browser.evaluate("document.getElementById('login-token').value = ''");
      String token = ClientCredentials.token(url, TIMEOUT).orElseThrow();
      browser.type(token + Keys.ENTER);

      browser.await("the network", TIMEOUT, NETWORK_IS_SHOWN);
      assertThatAFailoverToASlowReplicaKeepsTheLogin(browser, url + "/#token=" + token);
      assertThatOnlyAReplicaGetsTheLogin(browser, url);
      assertThat(browser.exceptions()).isEmpty();
      assertThat(browser.requests()).allMatch(request -> request.startsWith("http://127.0.0."));
    }
  }

  private static void assertThatAFailoverToASlowReplicaKeepsTheLogin(Browser browser, String url) {
    browser.open("about:blank");
    browser.open(
        url,
        """
        localStorage.clear();
        let timeouts = 2;
        (real => window.fetch = async (url, options) => {
          if (timeouts-- > 0) throw new DOMException("timed out", "TimeoutError");
          return real(url, options);
        })(fetch)
        """);

    browser.await("the network after a failover", TIMEOUT, NETWORK_IS_SHOWN);
    browser.await("the role", TIMEOUT, "document.body.dataset.role === 'administrator'");
  }

  /**
   * Another program passes each request on to the replica, as one at a dead replica's address
   * could.
   */
  private static void assertThatOnlyAReplicaGetsTheLogin(Browser browser, String url)
      throws IOException {
    HttpServer relay = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    relay.createContext(
        "/",
        exchange -> {
          try (exchange;
              InputStream answer =
                  URI.create(url + exchange.getRequestURI()).toURL().openStream()) {
            exchange.getResponseHeaders().add("Access-Control-Allow-Origin", "*");
            exchange.sendResponseHeaders(200, 0);
            answer.transferTo(exchange.getResponseBody());
          }
        });
    relay.start();
    try {
      browser.evaluate(
          """
          window.fake = Object.assign(new EventTarget(), {lost: true, replicas: [{id: "r2", url: "http://127.0.0.1:%d"}]});
          import("/page/failover.js").then(({findAnother}) =>
              void findAnother(fake, url => window.outcome = url, () => window.outcome = "none"))
          """
              .formatted(relay.getAddress().getPort()));
      browser.await("the end of the search", TIMEOUT, "window.outcome !== undefined");
      assertThat(browser.evaluate("fake.lost = false, outcome").asString()).isEqualTo("none");
    } finally {
      relay.stop(0);
    }
  }

  private static void awaitProblem(Browser browser, String text) {
    String shown = "document.getElementById('login-problem').textContent.includes('%s')";
    browser.await(text, TIMEOUT, shown.formatted(text));
  }
}
