package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.api.AppApi;
import io.vantage.testbed.lab.ClusterProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a ring of four switches h1 and h2, at s1, send to h3 and h4, at s2: all over one link. */
@Tag("slow")
class TrafficOnOpenVSwitchTest {
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final Pattern SENT_BYTES = Pattern.compile("tx pkts=\\d+, bytes=(\\d+)");

  @TempDir Path directory;

  private Laboratory lab;

  @Test
  void shouldPartTwoFlowsThatShareALinkThoughTheLeaderOfTheClusterDies() throws Exception {
    try (Laboratory started =
        new Laboratory(directory, "ring,4,2", "OpenFlow13", "traffic", "forwarding")) {
      lab = started;
      lab.awaitTopology(TIMEOUT);
      ObjectNode settings = JsonNodeFactory.instance.objectNode().put("pollSeconds", 1);
      lab.api(AppApi.class).putSettingsOfApp("traffic", settings);
      assertThat(lab.network().ping("h1", "h3", 2) + lab.network().ping("h2", "h4", 2))
          .isEqualTo(4);
      lab.network().startPings("h1", "h3", INTERVAL);
      send("h1", "h3");
      send("h2", "h4");
      ClusterProcesses.await("both on one link", TIMEOUT, () -> megabits("s2") > 40);
      assertThat(megabits("s4")).isLessThan(1);

      // Only from here on is the link crowded: no leader before the next one can have moved a flow.
      lab.api(AppApi.class).putSettingsOfApp("traffic", settings.put("linkMbps", 40));
      lab.cluster().kill(lab.cluster().leaderOf("system", 0));

      ClusterProcesses.await(
          "each on a link of its own", TIMEOUT, () -> megabits("s4") > 20 && megabits("s2") < 40);
      JsonNode pings = lab.network().run(command("pingStop").put("name", "lab"));
      System.out.println("two flows parted under pings every " + INTERVAL + ": " + pings);
      assertThat(lab.network().ping("h1", "h3", 5)).isEqualTo(5);
    }
  }

  /** Starts to send 25 Mbit/s, until the network is taken down. */
  private void send(String from, String to) {
    inHost("spawn", to, "iperf", "-s", "-u");
    inHost("spawn", from, "iperf", "-c", address(to), "-u", "-b", "25M", "-t", "600");
  }

  private void inHost(String how, String host, String... words) {
    ObjectNode command = command(how).put("host", host);
    for (String word : words) {
      command.withArray("args").add(word);
    }
    lab.network().run(command);
  }

  private String address(String host) {
    for (JsonNode each : lab.network().topology().path("hosts")) {
      if (each.path("name").asText().equals(host)) {
        return each.path("ip").asText();
      }
    }
    throw new AssertionError("no host " + host);
  }

  /** What s1 sends to a neighbour, measured for a moment. */
  private double megabits(String neighbour) {
    int port = portTo(neighbour);
    long start = System.nanoTime();
    long before = sentBytes(port);
    inHost("exec", "h1", "sleep", "0.5");
    return 8e3 * (sentBytes(port) - before) / (System.nanoTime() - start);
  }

  private long sentBytes(int port) {
    ObjectNode command = command("ofctl");
    command.withArray("args").add("dump-ports").add("s1").add(String.valueOf(port));
    String text = lab.network().run(command).path("out").asText();
    Matcher found = SENT_BYTES.matcher(text);
    assertThat(found.find()).as(text).isTrue();
    return Long.parseLong(found.group(1));
  }

  private int portTo(String neighbour) {
    for (JsonNode link : lab.network().topology().path("links")) {
      if (link.path("a").asText().equals("s1") && link.path("b").asText().equals(neighbour)) {
        return link.path("aPort").asInt();
      }
      if (link.path("b").asText().equals("s1") && link.path("a").asText().equals(neighbour)) {
        return link.path("bPort").asInt();
      }
    }
    throw new AssertionError("no link from s1 to " + neighbour);
  }

  private static ObjectNode command(String name) {
    return JsonNodeFactory.instance.objectNode().put("cmd", name);
  }
}
