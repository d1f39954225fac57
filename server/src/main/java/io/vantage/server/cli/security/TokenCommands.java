package io.vantage.server.cli.security;

import io.vantage.server.api.Key;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.NewTokenResponse;
import io.vantage.server.api.cluster.AccessApi.RevocationResponse;
import io.vantage.server.api.cluster.AccessApi.TokenRequest;
import io.vantage.server.api.cluster.AccessApi.TokenResponse;
import io.vantage.server.api.schema.Role;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.ReadOptions;
import io.vantage.server.security.Tokens;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for tokens. */
@Command(
    name = "token",
    description = {
      "Prints your API token, or lists, creates and revokes tokens.",
      "Commands find your token by themselves. They look in VANTAGE_TOKEN, then in the file admin.token of the"
          + " replica on this machine, or in ~/.vantage/hosts/HOST for another machine."
    },
    footer = "  curl -H \"Authorization: Bearer $(vantage token)\" localhost:8181/api/v1/switches")
public final class TokenCommands implements Runnable {
  @Mixin private ApiOptions api;

  @Override
  public void run() {
    String token = api.client().token();
    api.print(Map.of("token", token), token);
  }

  @Command(description = "Lists the valid tokens and logins.", footer = "  vantage token list")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "tokens",
        () -> api.of(AccessApi.class).listTokens(),
        new Columns<TokenResponse>()
            .add("NAME", TokenResponse::name)
            .add("ROLE", TokenResponse::role)
            .add("KIND", TokenResponse::kind)
            .add("EXPIRES", TokenResponse::expires));
  }

  @Command(
      description = "Creates a token and prints it. It cannot be shown again.",
      footer = "  vantage token create grafana --valid 30d")
  static void create(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "NAME", description = AccessApi.NAME) Key name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              defaultValue = "viewer",
              description =
                  "'viewer' (default) may only read. 'operator' may also change the network."
                      + " 'administrator' may also install apps and change the cluster.")
          Role role,
      @Option(
              names = "--valid",
              paramLabel = "TIME",
              description =
                  "How long it is valid, for example 90s, 15m, 12h or 30d (default: until it is revoked).")
          Optional<String> valid) {
    TokenRequest request = new TokenRequest(name, role, valid.map(TokenCommands::seconds));
    NewTokenResponse created = api.of(AccessApi.class).createToken(request);
    api.print(created, created.token());
  }

  private static int seconds(String time) {
    if (!time.matches("[1-9][0-9]{0,3}[smhd]")) {
      throw CliException.usage(
          "--valid must be 1 to 9999 with s, m, h or d, for example 30d, but got %s", time);
    }
    return (int) Duration.parse((time.endsWith("d") ? "P" : "PT") + time).toSeconds();
  }

  @Command(
      description = "Revokes a token, with its logins and connections.",
      footer = "  vantage token revoke grafana")
  static int revoke(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "NAME", description = AccessApi.NAME) String name) {
    RevocationResponse result = api.of(AccessApi.class).revokeToken(name);
    boolean revoked = !name.equals(Tokens.ADMIN);
    api.warn(result.warnings());
    api.print(result, name + (revoked ? " revoked" : " is still valid"));
    return revoked ? ExitCode.OK : ExitCode.FAILED;
  }
}
