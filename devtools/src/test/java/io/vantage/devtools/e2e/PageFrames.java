package io.vantage.devtools.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.client.ApiClient;
import io.vantage.server.local.LocalClusterPlan;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.topology.Topologies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Measures how fluid the page is with 1,000 switches, to {@code testbed/target/frames.txt}. Takes
 * two minutes and runs only when asked for by name.
 */
class PageFrames {
  private static final int SWITCHES = 1000;
  private static final Duration START = Duration.ofSeconds(120);

  /** Notes what each frame takes and who wanted it. */
  private static final String WATCH =
      """
      window.frames_ = [];
      const plain = window.requestAnimationFrame.bind(window);
      window.requestAnimationFrame = task => {
        const by = new Error().stack.split("\\n").slice(2).map(line => line.trim().replace(/http.*page./, "")).join(" < ");
        return plain(now => {
          const start = performance.now();
          task(now);
          window.frames_.push({ start, took: performance.now() - start, by });
        });
      };
      """;

  /**
   * Five seconds of frames, in each of which the wheel turns if that is wanted: the times from
   * frame to frame, and what each took the page's thread from drawing until it was painted.
   */
  private static final String FRAMES =
      """
      new Promise(done => {
        const map = document.getElementById("map");
        const times = [];
        const work = [];
        const painted = new MessageChannel();
        painted.port1.onmessage = ({ data }) => work.push(performance.now() - data);
        let start;
        const step = (now) => {
          times.push(now);
          if (now - times[0] > 5000) return done({ gaps: times.slice(1).map((time, i) => time - times[i]), work });
          if (start) painted.port2.postMessage(start);
          requestAnimationFrame(() => { start = performance.now(); });
          const deltaY = Math.sin(times.length / 20) > 0 ? -40 : 40;
          if (%s) map.dispatchEvent(new WheelEvent("wheel", { deltaY, clientX: 400, clientY: 300, cancelable: true }));
          requestAnimationFrame(step);
        };
        requestAnimationFrame(step);
      })
      """;

  private static final String REST =
      "new Promise(done => { window.frames_.length = 0; setTimeout(() => done(window.frames_), 15000); })";

  @TempDir private Path directory;

  @Test
  void shouldStayFluidWithAThousandSwitches() throws IOException {
    try (ClusterProcesses cluster =
            new ClusterProcesses(
                directory.resolve("cluster"),
                new LocalClusterPlan(3, 3, List.of("forwarding"), "text"));
        EmulatedNetwork network =
            new EmulatedNetwork(Topologies.of("torus,25,40"), cluster.controllers());
        Browser browser =
            new Browser(Files.createDirectory(directory.resolve("browser")), 1600, 900)) {
      cluster.awaitNetwork(network.size());
      browser.open(ApiClient.webUiOf(cluster.replicas().get(0).url()));
      browser.await(
          "the map",
          START,
          "document.getElementById('map').ariaLabel.includes('1,000 switches, 2,000 links')");
      String zooming = frames(browser, true);
      String still = frames(browser, false);
      browser.evaluate(WATCH);
      JsonNode rested = browser.evaluate(REST);
      browser.screenshot(Path.of("target", "frames.png"));
      String figures =
          "zooming with %d switches\n%sthe same with nothing to draw\n%sat rest for 15 s: %d frames\n%s"
              .formatted(SWITCHES, zooming, still, rested.size(), rested.toPrettyString());
      Files.writeString(Path.of("target", "frames.txt"), figures);
    }
  }

  private static String frames(Browser browser, boolean zooming) {
    Browser.Work before = browser.work();
    JsonNode frames = browser.evaluate(FRAMES.formatted(zooming));
    Browser.Work after = browser.work();
    assertThat(frames.path("gaps")).isNotEmpty();
    double busy = after.busySeconds() - before.busySeconds();
    double ran = after.ranSeconds() - before.ranSeconds();
    return """
      frame to frame   %s
      work of a frame  %s
      of 5 s the page's thread had work for %.2f s, and waited for a core for %.2f s of them
    """
        .formatted(spread(frames.path("gaps")), spread(frames.path("work")), busy, busy - ran);
  }

  private static String spread(JsonNode millis) {
    double[] sorted = new double[millis.size()];
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = millis.get(i).asDouble();
    }
    java.util.Arrays.sort(sorted);
    int last = sorted.length - 1;
    return "%d: median %.1f ms, 95 %% %.1f ms, longest %.1f ms"
        .formatted(sorted.length, sorted[last / 2], sorted[last * 95 / 100], sorted[last]);
  }
}
