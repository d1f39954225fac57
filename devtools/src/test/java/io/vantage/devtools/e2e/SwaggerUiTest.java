package io.vantage.devtools.e2e;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.client.ApiClient;
import io.vantage.server.client.ClientCredentials;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user tries out the REST API in Swagger UI, with Chromium. */
@Tag("browser")
@Tag("release")
class SwaggerUiTest {
  private static final String GROUP = ".opblock-tag[data-tag=configuration]";

  @Test
  void shouldChangeWithAPastedTokenAndReadWithTheLoginOfTheWebUi(@TempDir Path directory)
      throws IOException {
    LocalClusterPlan plan = new LocalClusterPlan(1, 1, List.of("forwarding"), "text");
    try (ClusterProcesses cluster = new ClusterProcesses(directory.resolve("cluster"), plan);
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("ring,4"), cluster.controllers());
        Browser browser =
            new Browser(Files.createDirectory(directory.resolve("browser")), 1366, 800)) {
      cluster.awaitNetwork(network.size());
      String url = cluster.replicas().get(0).url();
      browser.open(url + "/api/v1/docs");
      browser.click(GROUP);
      execute(browser, tryOut(browser, "listConfiguration"), 401);

      browser.click(".auth-wrapper .authorize");
      browser.click("#auth-bearer-value");
      browser.type(ClientCredentials.token(url, TIMEOUT).orElseThrow());
      browser.click(".modal-ux .authorize");
      browser.click(".modal-ux .btn-done");
      String put = tryOut(browser, "putConfiguration");
      browser.click(put + " [data-param-name=key] input");
      browser.type("greeting");
      browser.click(put + " textarea"); // Swagger UI applies a parameter when it loses the focus.
      execute(browser, put, 200);

      browser.open(ApiClient.webUiOf(url));
      browser.await("the login", TIMEOUT, "'role' in document.body.dataset");
      browser.click("a[href='/api/v1/docs']");
      browser.click(GROUP);
      assertThat(execute(browser, tryOut(browser, "listConfiguration"), 200)).contains("greeting");

      assertThat(browser.exceptions()).isEmpty();
      assertThat(browser.requests()).allMatch(request -> request.startsWith(url));
    }
  }

  /** Opens the form of an operation, and returns its selector. */
  private static String tryOut(Browser browser, String operationId) {
    String form = ".opblock[id$=-" + operationId + "]";
    browser.await(operationId, TIMEOUT, "document.querySelector('" + form + "') !== null");
    browser.click(form + " .opblock-summary-control");
    browser.click(form + " .try-out__btn");
    return form;
  }

  /** Sends the request of a form, checks the status, and returns the response as it is shown. */
  private static String execute(Browser browser, String form, int status) {
    browser.click(form + " .execute");
    String response = "document.querySelector('" + form + " .live-responses-table .response')";
    browser.await("the response", TIMEOUT, response + " !== null");
    String text = browser.evaluate(response + ".textContent").asString();
    assertThat(text).startsWith(Integer.toString(status));
    return text;
  }
}
