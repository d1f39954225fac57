package io.vantage.devtools.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.base.Stopwatch;
import com.google.common.io.Resources;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.model.rule.ActionType;
import io.vantage.model.rule.Field;
import io.vantage.server.api.cluster.DocumentationApi;
import io.vantage.server.api.cluster.MetricsApi;
import io.vantage.server.cli.cluster.SingleReplica;
import io.vantage.server.client.ApiClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates Markdown from the code. Each text becomes part of a page in {@code docs/reference}. */
final class Reference {
  /** Matches the name, description, type and first label of a metric in Prometheus's format. */
  private static final Pattern METRIC =
      Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\S+ (\\S+)\n(?:\\S*\\{(\\w+)=)?");

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Reference() {}

  /** Returns the texts by name. It runs a replica briefly, to read its REST API and its metrics. */
  static Map<String, String> texts(CommandLine vantage) throws IOException {
    String settings = Resources.toString(Resources.getResource("reference.conf"), UTF_8);
    return SingleReplica.runWith(replica -> {
      ApiClient client = new ApiClient(List.of("http://127.0.0.1:" + replica.httpPort()), TIMEOUT);
      return Map.of(
          "commands", commands(vantage.setUsageHelpAutoWidth(false)),
          "settings", "```text\n" + settings + "```\n",
          "match-fields", fields(),
          "actions", actions(),
          "rest", RestReference.markdown(client.of(DocumentationApi.class).getOpenApi()),
          "metrics", metrics(awaitAllMetrics(client.of(MetricsApi.class))));
    });
  }

  private static String commands(CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    String heading = name.split(" ").length > 2 ? "###" : "##";
    String help = command.getUsageMessage(Ansi.OFF).strip();
    return "\n%s %s\n```text\n%s\n```\n".formatted(heading, name, help)
        + command.getSubcommands().values().stream()
            .distinct()
            .filter(each -> !each.getCommandSpec().usageMessage().hidden())
            .map(Reference::commands)
            .collect(joining());
  }

  private static String fields() {
    return table(
        List.of("field", "other names", "bits", "mask", "needs", "defined by"),
        Stream.of(Field.values())
            .map(field ->
                List.of(
                    code(field.toString()),
                    field.aliases().stream().map(Reference::code).collect(joining(", ")),
                    Integer.toString(field.width()),
                    field.isMaskable() ? "yes" : "",
                    prerequisite(field.protocol()),
                    field.openFlow10Layout().bytes() > 0
                        ? "OpenFlow 1.0"
                        : field.oxm() >= 0 && field.oxm() < 40 ? "OpenFlow 1.3" : "Open vSwitch")));
  }

  private static String prerequisite(Field.Protocol protocol) {
    return switch (protocol) {
      case IP -> "`ip` or `ipv6`";
      case IPV4 -> code("ip");
      case ICMPV6 -> code("icmp6");
      case ARP, MPLS, IPV6, ICMP, TCP, UDP, SCTP -> code(protocol.name().toLowerCase(Locale.ROOT));
      default -> protocol.missingFrom(List.of()).map(it -> code(it.toString())).orElse("");
    };
  }

  private static String actions() {
    return table(
        List.of("action", "effect"),
        ActionType.ALL.stream()
            .map(
                type -> List.of(code(type.name() + (type.bits() > 0 ? ":N" : "")), type.effect())));
  }

  /** A new replica leaves out the metrics of SEER and of the apps until they have started. */
  private static String awaitAllMetrics(MetricsApi api) {
    Stopwatch waiting = Stopwatch.createStarted();
    while (waiting.elapsed().compareTo(TIMEOUT) < 0) {
      String response = new String(api.getMetrics().bytes(), UTF_8);
      if (response.contains("vantage_seer_") && response.contains("vantage_app_")) {
        return response;
      }
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(100));
    }
    throw new IllegalStateException("the replica serves no metrics of SEER or of its apps");
  }

  private static String metrics(String response) {
    return table(
        List.of("name", "type", "label", "description"),
        METRIC
            .matcher(response)
            .results()
            .map(metric ->
                List.of(
                    code(metric.group(1)),
                    metric.group(3),
                    Objects.toString(metric.group(4), ""),
                    metric.group(2))));
  }

  static String code(String text) {
    return "`" + text + "`";
  }

  /** Returns a Markdown table, or nothing if there are no rows. */
  static String table(List<String> columns, Stream<List<String>> rows) {
    String body = rows.map(Reference::row).collect(joining());
    String rule = "|---".repeat(columns.size()) + "|\n";
    return body.isEmpty() ? "" : "\n" + row(columns) + rule + body + "\n";
  }

  private static String row(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|"))
        .collect(joining(" | ", "| ", " |\n"));
  }
}
