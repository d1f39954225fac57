package io.vantage.server.cli.security;

import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.LoginResponse;
import io.vantage.server.cli.base.ApiOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints a login link for the web UI. */
@Command(
    name = "login",
    description = {
      "Prints a link that opens the web UI.",
      "The link logs one browser in, for 12 hours."
    },
    footer = "  vantage login")
public final class LoginCommand implements Runnable {
  @Mixin private ApiOptions api;

  @Override
  public void run() {
    LoginResponse login = api.of(AccessApi.class).createLogin();
    api.print(login, login.url());
  }
}
