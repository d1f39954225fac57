package io.vantage.server.cli.apps;

import static java.util.stream.Collectors.joining;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.server.api.HostName;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.IntentApi.IntentPath;
import io.vantage.server.api.apps.IntentApi.IntentResponse;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for intents. */
@Command(
    name = "intent",
    description = "Lists, adds or removes connections between hosts or ports.",
    subcommands = IntentAddCommand.class)
public final class IntentCommands {
  private static final String INTENT = "Name of the intent, as 'vantage intent list' shows it.";

  @Command(description = "Lists the intents and their state.", footer = "  vantage intent list")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "intents",
        () -> api.of(IntentApi.class).listIntents(Optional.empty()),
        new Columns<IntentResponse>()
            .add("INTENT", IntentResponse::id)
            .add("TYPE", intent -> intent.definition().type())
            .add(
                "FROM",
                intent -> endpoint(api, intent.definition().a(), intent.definition().ingress()))
            .add(
                "TO",
                intent -> endpoint(api, intent.definition().b(), intent.definition().egress()))
            .add("STATE", IntentResponse::state)
            .add("LINKS", intent -> firstPath(intent).map(path -> path.links().size()))
            .add("BACKUP", intent -> firstPath(intent).flatMap(IntentPath::backup).map(List::size))
            .add(
                "REASON",
                intent ->
                    intent.reason()
                        + firstPath(intent).flatMap(IntentPath::unprotected).orElse("")));
  }

  private static Optional<IntentPath> firstPath(IntentResponse intent) {
    return intent.paths().stream().findFirst();
  }

  private static String endpoint(
      ApiOptions api, Optional<HostName> host, Optional<List<ConnectPoint>> ports) {
    return Columns.text(host.isPresent() ? host.map(api::hostLabel) : ports).replace(", ", ",");
  }

  @Command(
      description = "Shows an intent, its state and the paths of its packets.",
      footer = "  vantage intent show web")
  static void show(
      @Mixin ReadOptions api, @Parameters(paramLabel = "INTENT", description = INTENT) Key name) {
    api.show(() -> api.of(IntentApi.class).getIntent(name), intent -> print(intent, api));
  }

  private static void print(IntentResponse intent, ApiOptions api) {
    PrintWriter out = api.out();
    IntentRequest definition = intent.definition();
    out.printf(
        "%s: %s %s - %s%n",
        intent.id(),
        Columns.text(definition.type()),
        endpoint(api, definition.a(), definition.ingress()),
        endpoint(api, definition.b(), definition.egress()));
    out.println(
        "state: " + intent.state() + (intent.reason().isEmpty() ? "" : ", " + intent.reason()));
    for (IntentPath path : intent.paths()) {
      out.println("path from " + path.from() + " to " + path.to() + hops(path.links()));
      path.backup()
          .ifPresent(links ->
              out.println("  backup over other " + Columns.text(path.disjoint()) + hops(links)));
      path.unprotected().ifPresent(why -> out.println("  no backup: " + why));
    }
  }

  private static String hops(List<Link> links) {
    return links.isEmpty()
        ? ""
        : links.stream()
            .map(link -> link.from() + " > " + link.to())
            .collect(joining(", ", ": ", ""));
  }

  @Command(
      description = "Removes an intent, and soon afterwards its flow rules.",
      footer = "  vantage intent remove web")
  static void remove(
      @Mixin ApiOptions api, @Parameters(paramLabel = "INTENT", description = INTENT) Key name) {
    api.printCommit(
        api.of(IntentApi.class).removeIntent(name, Optional.empty()), "removal committed");
  }
}
