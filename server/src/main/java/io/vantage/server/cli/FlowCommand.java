package io.vantage.server.cli;

import static io.vantage.server.cli.ApiClient.encoded;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes flow rules. */
@Command(description = "Adds or removes a flow rule.")
final class FlowCommand {
  private static final int MOST_SECONDS = 120;

  /** Options that identify a flow rule: switch, table, priority and match. */
  static final class Key {
    @Parameters(paramLabel = "SWITCH", description = SwitchCommand.DPID)
    private String dpid;

    @Option(names = "--table", paramLabel = "N", description = "Flow table (default: 0).")
    private int table;

    @Option(
        names = "--priority",
        paramLabel = "N",
        description =
            "0 to 65535; the matching rule with the highest priority wins (default: 100).")
    private int priority = 100;

    @Option(
        names = "--match",
        paramLabel = "FIELD=VALUE,...",
        description =
            "Packets to match, for example in_port=1,eth_type=0x800,ip_dst=10.0.0.2 (default: all)."
                + " ip, ipv6, arp, icmp, tcp and udp are short for the matching types.")
    private String match = "";

    /** Returns the API path of the switch's rules. */
    private String path() {
      return "switches/" + encoded(dpid) + "/flows";
    }

    /** Returns the rule as JSON, to which more fields can be added. */
    private ObjectNode rule() {
      return object().put("table", table).put("priority", priority).put("match", match);
    }
  }

  @Command(
      description = {
        "Adds a flow rule, or replaces the one with the same table, priority and match.",
        "Example: vantage flow add 1 --priority 200 --match ip,ip_dst=10.0.0.2 --actions output:2"
      })
  static void add(
      @Mixin RequestOptions api,
      @Mixin Key key,
      @Option(
              names = "--actions",
              required = true,
              paramLabel = "ACTION,...",
              description =
                  "One or more of output:PORT, group:ID, set_field:FIELD=VALUE, push_vlan, pop_vlan,"
                      + " set_queue:ID and dec_ttl; or drop.")
          String actions,
      @Option(names = "--goto-table", paramLabel = "N", description = "Continues in this table.")
          Optional<Integer> gotoTable,
      @Option(names = "--meter", paramLabel = "ID", description = "Meter that packets pass first.")
          Optional<Integer> meter,
      @Option(
              names = "--cookie",
              paramLabel = "N",
              description = "48-bit value of your choice, for example 0x1f.")
          Optional<String> cookie,
      @Option(
              names = "--idle-timeout",
              paramLabel = "SECONDS",
              description =
                  "Removes the rule after this time without a packet (default: 0, never).")
          int idleTimeout,
      @Option(
              names = "--hard-timeout",
              paramLabel = "SECONDS",
              description = "Removes the rule after this time (default: 0, never).")
          int hardTimeout,
      @Option(
              names = "--wait",
              paramLabel = "STATE",
              description = "ADDED: waits until the switch has confirmed the rule.")
          Optional<String> wait,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              defaultValue = "10",
              description = "How long --wait may take (default: 10).")
          int timeoutSeconds) {
    if (timeoutSeconds < 1 || timeoutSeconds > MOST_SECONDS) {
      throw api.wrong("--timeout must be from 1 to " + MOST_SECONDS + ", not " + timeoutSeconds);
    }
    ObjectNode rule = key.rule().put("actions", actions).put("owner", "cli");
    rule.put("idleTimeoutSeconds", idleTimeout).put("hardTimeoutSeconds", hardTimeout);
    gotoTable.ifPresent(table -> rule.put("gotoTable", table));
    meter.ifPresent(id -> rule.put("meter", id));
    cookie.ifPresent(value -> rule.put("cookie", value));
    String query =
        wait.map(state -> "?wait=%s&timeoutMs=%d".formatted(encoded(state), timeoutSeconds * 1000))
            .orElse("");
    Duration patience = Duration.ofSeconds(timeoutSeconds);
    api.commit(
        api.request("POST", key.path() + query, rule, patience),
        wait.isPresent() ? "added" : "committed");
  }

  @Command(description = "Removes the flow rule with exactly this table, priority and match.")
  static void remove(@Mixin RequestOptions api, @Mixin Key key) {
    api.commit(api.request("DELETE", key.path(), key.rule()), "removal committed");
  }
}
