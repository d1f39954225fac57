package io.vantage.devtools.e2e.lan;

import static io.vantage.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.model.DatapathId;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.server.api.AwaitedState;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.PartitionResponse;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.cli.Main;
import io.vantage.testbed.lab.CommandLoad;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code vantage flow list --json} and {@code ovs-ofctl} agree on every rule of a switch. */
@Tag("mininet")
class FlowsOnOpenVSwitchTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final DatapathId DPID = new DatapathId(1);
  private static final int RULES = 1000;

  /** One for each rule with a port, and one that has fragments sent to the controller. */
  private static final int RULES_FOR_FRAGMENTS = RULES / 5 + 1;

  /** Two of discovery, one for priority tags, and the misses of all tables. */
  private static final int BASE_RULES = 5 + Stage.DESTINATIONS.ordinal();

  @TempDir Path directory;

  @Test
  void shouldAgreeWithTheSwitchWhateverHappensToIt() throws Exception {
    try (Laboratory lab = new Laboratory(directory, "linear,2", "OpenFlow13")) {
      lab.awaitNetwork();

      long start = System.nanoTime();
      // The client waits longer for the response than the replica waits for the switch.
      lab.cluster()
          .client(1, TIMEOUT.multipliedBy(2))
          .of(FlowApi.class)
          .addFlows(
              Optional.of(DPID), Optional.of(AwaitedState.ADDED), Optional.of(120_000), rules());
      long millis = (System.nanoTime() - start) / 1_000_000;
      System.out.printf("%d rules in one request are ADDED after %d ms%n", RULES, millis);
      awaitAgreement(lab, "after adding");

      lab.network().run(command("delFlows").put("switch", "s1"));
      awaitAgreement(lab, "after rules were deleted behind our back");

      lab.network().run(command("switch").put("name", "s1").put("action", "stop"));
      lab.network().run(command("switch").put("name", "s1").put("action", "start"));
      awaitAgreement(lab, "after a restart of the switch");

      moveLeadership(lab);
      lab.network().run(command("delFlows").put("switch", "s1"));
      awaitAgreement(lab, "after the new leader had to repair");

      refuse(lab);
    }
  }

  private static ObjectNode command(String name) {
    return JSON.createObjectNode().put("cmd", name);
  }

  /** Rules of five shapes. */
  private static OneOrMany<FlowRequest> rules() {
    return new OneOrMany<>(
        IntStream.range(0, RULES).mapToObj(i -> FlowRequest.of(rule(i))).toList());
  }

  private static FlowRule rule(int i) {
    FlowRule.Builder rule =
        FlowRule.on(DPID).priority(300 + i % 7).cookie(i).owner(CommandLoad.OWNER);
    String address = "02:00:00:00:%02x:%02x".formatted(i >> 8, i & 255);
    String subnet = "10.%d.%d.0/24".formatted(i >> 8, i & 255);
    return switch (i % 5) {
      case 0 -> complete(rule, "eth_dst=" + address, "output:1");
      case 1 -> complete(rule, "in_port=2,eth_src=" + address, "output:1,output:controller");
      case 2 -> complete(rule, "eth_type=0x0800,ip_dst=" + subnet, "drop");
      case 3 ->
          complete(
              rule,
              "eth_type=0x0800,ip_proto=6,tcp_dst=" + i,
              "set_field:eth_dst=" + address + ",output:2");
      default -> complete(rule.idleTimeoutSeconds(3000 + i), "vlan_vid=" + i, "pop_vlan,output:1");
    };
  }

  private static FlowRule complete(FlowRule.Builder rule, String match, String actions) {
    return rule.match(MatchText.parse(match)).actions(ActionText.parseList(actions)).build();
  }

  private void awaitAgreement(Laboratory lab, String when) {
    long start = System.nanoTime();
    Awaitility.await("agreement of the cluster and the switches " + when)
        .untilAsserted(
            () -> {
              assertThat(added(flows(1))).isEqualTo(RULES + RULES_FOR_FRAGMENTS + BASE_RULES);
              assertThat(difference(lab, 1)).isEmpty();
              assertThat(added(flows(2))).isEqualTo(BASE_RULES);
              assertThat(difference(lab, 2)).isEmpty();
            });
    System.out.printf("agreement %s took %d ms%n", when, (System.nanoTime() - start) / 1_000_000);
  }

  /** What ovs-ofctl finds different between the rules of the command line and the switch's. */
  private String difference(Laboratory lab, int number) throws IOException {
    List<String> lines = new ArrayList<>();
    flows(number).forEach(flow -> lines.add(inWordsOfOpenVSwitch(flow)));
    Path file = directory.resolve("flows-" + number);
    Files.write(file, lines);
    ObjectNode diff = command("ofctl");
    diff.putArray("args").add("diff-flows").add("s" + number).add(file.toString());
    try {
      return lab.network().run(diff).path("out").asText();
    } catch (IllegalStateException e) {
      return e.getMessage(); // it ends with an error if anything differs
    }
  }

  private static JsonNode flows(int number) throws IOException {
    StringWriter out = new StringWriter();
    String[] words = {"flows", "" + number, "--json", "--url", "http://127.0.0.1:8181"};
    int code = Main.commandLine(words).setOut(new PrintWriter(out)).execute(words);
    assertThat(code).isZero();
    return JSON.readTree(out.toString()).path("flows");
  }

  private static int added(JsonNode flows) {
    int added = 0;
    for (JsonNode flow : flows) {
      added += flow.path("state").asText().equals("ADDED") ? 1 : 0;
    }
    return added == flows.size() ? added : -1;
  }

  private static String inWordsOfOpenVSwitch(JsonNode flow) {
    StringBuilder line = new StringBuilder();
    line.append("cookie=").append(flow.path("cookie").asText());
    line.append(",table=").append(flow.path("table").asText());
    line.append(",priority=").append(flow.path("priority").asText());
    line.append(",idle_timeout=").append(flow.path("idleTimeoutSeconds").asText());
    line.append(",hard_timeout=").append(flow.path("hardTimeoutSeconds").asText());
    flow.path("match")
        .fields()
        .forEachRemaining(
            field ->
                line.append(',')
                    .append(field.getKey().replace("vlan_vid", "dl_vlan"))
                    .append('=')
                    .append(field.getValue().asText().replace("priority", "0")));
    List<String> actions = new ArrayList<>();
    flow.path("actions")
        .forEach(
            action ->
                actions.add(
                    action
                        .asText()
                        .replace("output:controller", "controller:65535")
                        .replaceFirst("set_field:(.*)=(.*)", "set_field:$2->$1")));
    if (flow.has("gotoTable")) {
      actions.add("goto_table:" + flow.path("gotoTable").asText());
    }
    return line + " actions=" + (actions.isEmpty() ? "drop" : String.join(",", actions));
  }

  private static void moveLeadership(Laboratory lab) {
    for (PartitionResponse partition : lab.api(PartitionApi.class).listPartitions()) {
      String id = partition.id().name();
      lab.cluster().lead(id, (lab.cluster().leaderOf(id, 0) + 1) % 3);
    }
  }

  private static void refuse(Laboratory lab) {
    FlowRule rule =
        FlowRule.on(DPID)
            .priority(1)
            .actions(new Action.ToGroup(99))
            .owner(CommandLoad.OWNER)
            .build();
    CommandLoad.addRules(lab.cluster().clients().get(0), List.of(rule), Optional.empty());
    EntryFilter onlyFailed = new EntryFilter(Optional.of(FlowState.FAILED), Optional.empty());
    List<FlowResponse> failed =
        Awaitility.await("the refused rule to be FAILED")
            .ignoreExceptions()
            .until(
                () ->
                    lab.api(FlowApi.class)
                        .listFlows(Optional.of(DPID), onlyFailed, Optional.empty(), false, false),
                found -> found.size() == 1);
    assertThat(failed.get(0).status().reason()).contains("OFPBAC_BAD_OUT_GROUP");
  }
}
