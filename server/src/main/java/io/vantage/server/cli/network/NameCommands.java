package io.vantage.server.cli.network;

import io.vantage.network.names.Names;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.api.network.NameApi.NameRequest;
import io.vantage.server.api.network.NameApi.NameResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for names. */
@Command(
    name = "name",
    description = "Lists or sets the names of switches, ports, hosts and tables.")
public final class NameCommands {
  private static final String KIND = "One of ${COMPLETION-CANDIDATES}.";
  private static final String TARGET = "Its ID, address or current name.";

  @Command(
      description = "Lists the names, with the IDs that they stand for.",
      footer = "  vantage name list host")
  static void list(
      @Mixin ReadOptions api,
      @Parameters(arity = "0..1", paramLabel = "KIND", description = KIND)
          Optional<Names.Kind> kind) {
    Columns<NameResponse> columns =
        new Columns<NameResponse>()
            .add("KIND", NameResponse::kind)
            .add("NAME", NameResponse::name)
            .add("ID", NameResponse::id);
    api.list(
        "names",
        () -> api.of(NameApi.class).listNames(kind),
        names -> columns.print(names, api.verbatimOut()));
  }

  @Command(
      description = {
        "Gives a switch, port, host or table a name.",
        "Existing rules and policies stay as they are."
      },
      footer = {"  vantage name set host 10.0.0.3 web", "  vantage name set port s1/2 uplink"})
  static void set(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "KIND", description = KIND) Names.Kind kind,
      @Parameters(paramLabel = "TARGET", description = TARGET) String target,
      @Parameters(paramLabel = "NAME", description = NameApi.NAME) String name) {
    api.printCommit(
        api.of(NameApi.class).setName(new NameRequest(kind, target, Optional.of(name))),
        "the %s is now named %s".formatted(kind, name));
  }

  @Command(
      description = "Removes a name that was set by hand.",
      footer = "  vantage name remove host web")
  static void remove(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "KIND", description = KIND) Names.Kind kind,
      @Parameters(paramLabel = "TARGET", description = TARGET) String target) {
    api.printCommit(
        api.of(NameApi.class).setName(new NameRequest(kind, target, Optional.empty())),
        "the %s has its default name again".formatted(kind));
  }
}
