package io.vantage.devtools.docs;

import com.google.common.html.HtmlEscapers;
import com.google.common.io.BaseEncoding;
import io.vantage.server.api.DocumentationApi;
import io.vantage.server.api.MetricsApi;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.cli.cluster.SingleReplica;
import io.vantage.server.client.ApiClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates the reference pages from the code, so that they are always up to date. */
final class Reference {
  static final String CHAPTER = "Reference";
  private static final String FOLDER = "reference/";
  private static final String DOCUMENT = "/api/v1/openapi.json";

  private static final Pattern METRIC =
      Pattern.compile("# HELP (\\S+) (.*)\n# TYPE \\S+ (\\S+)\n(?:\\S*\\{(\\w+)=)?");

  private static final String JAVA =
      "# Java API\n\n<iframe title=\"Java API\" src=\"javadoc/index.html\"></iframe>\n";

  private Reference() {}

  /**
   * Generates all reference pages. It briefly runs a replica to read its REST API and its metrics.
   */
  static List<Page> pages(CommandLine vantage) throws IOException {
    return SingleReplica.runWith(
        replica -> {
          ApiClient client =
              new ApiClient(
                  List.of("http://127.0.0.1:" + replica.httpPort()), Duration.ofSeconds(30));
          DocumentationApi docs = client.of(DocumentationApi.class);
          return List.of(
              page("commands", commands(vantage)),
              page("configuration", configuration()),
              page("rest", rest(text(docs.getDocs()), docs.getOpenApi().toString())),
              page("java", JAVA),
              page("metrics", metrics(text(client.of(MetricsApi.class).getMetrics()))));
        });
  }

  private static Page page(String name, String markdown) {
    return Page.of(FOLDER + name + ".md", markdown);
  }

  /** Generates the page with the help of all commands. */
  private static String commands(CommandLine vantage) {
    vantage.setUsageHelpAutoWidth(false);
    StringBuilder text =
        new StringBuilder(
            "# Commands\n\nThe output of `vantage COMMAND --help` for all commands.\n");
    describe(vantage, text);
    return text.toString();
  }

  private static void describe(CommandLine command, StringBuilder into) {
    into.append("\n## ").append(command.getCommandSpec().qualifiedName()).append("\n```text\n");
    into.append(command.getUsageMessage(Ansi.OFF).strip()).append("\n```\n");
    command.getSubcommands().values().stream()
        .distinct()
        .filter(each -> !each.getCommandSpec().usageMessage().hidden())
        .forEach(each -> describe(each, into));
  }

  /** Generates the page with all settings and their defaults. */
  private static String configuration() {
    return """
    # Configuration

    Every key of a replica's configuration file, with its default and meaning. A file needs only the values that differ.
    Unknown keys are rejected with their position. `vantage replica run --check --config FILE` only checks a file.
    ```hocon
    """
        + read(() -> Reference.class.getResourceAsStream("/reference.conf"))
        + "```\n";
  }

  /** Renders a response of {@code /metrics} as a table. */
  static String metrics(String answer) {
    return """
    # Metrics

    Every replica serves its metrics at `/metrics`, in the text format of Prometheus.

    | name | type | label | description |
    |---|---|---|---|
    """
        + METRIC
            .matcher(answer)
            .results()
            .map(
                each ->
                    "| `%s` | %s | %s | %s |\n"
                        .formatted(
                            each.group(1),
                            each.group(3),
                            each.group(4) == null ? "" : each.group(4),
                            each.group(2)))
            .collect(Collectors.joining());
  }

  /**
   * Embeds the REST reference that a replica serves. The OpenAPI document is inlined, because a
   * page opened from a file is not allowed to fetch it.
   */
  private static String rest(String page, String document) {
    String data = BaseEncoding.base64().encode(document.getBytes(StandardCharsets.UTF_8));
    String whole = page.replace(DOCUMENT, "data:application/json;base64," + data);
    return "# REST API in full\n\n<iframe title=\"REST API\" srcdoc=\"%s\"></iframe>\n"
        .formatted(HtmlEscapers.htmlEscaper().escape(whole).replace("\n", "&#10;"));
  }

  private static String text(RawResponse response) {
    return new String(response.bytes(), StandardCharsets.UTF_8);
  }

  private interface Source {
    InputStream open() throws IOException;
  }

  private static String read(Source source) {
    try (InputStream in = source.open()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
