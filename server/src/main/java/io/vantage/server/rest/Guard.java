package io.vantage.server.rest;

import com.google.common.base.Strings;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.javalin.security.RouteRole;
import io.vantage.server.openapi.Role;
import io.vantage.server.security.Token;
import io.vantage.server.security.Tokens;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Admits a request only with a bearer token (RFC 6750) whose role its route allows. A route without
 * a role is for administrators. Thread-safe.
 */
final class Guard {
  static final String AUTHORIZATION = "Authorization";
  private static final String SCHEME = "Bearer ";
  private static final String CALLER = Guard.class.getName();

  /** The least role for a route. */
  record Least(Role role) implements RouteRole {}

  final Tokens tokens;
  final AuditResource audit;
  private final BooleanSupplier isUpToDate;

  /**
   * @param isUpToDate whether this replica knows which tokens have been revoked
   */
  Guard(Tokens tokens, AuditResource audit, BooleanSupplier isUpToDate) {
    this.tokens = tokens;
    this.audit = audit;
    this.isUpToDate = isUpToDate;
  }

  void register(RoutesConfig routes) {
    routes.beforeMatched(context -> check(context, least(context)));
    routes.after(
        context -> {
          if (caller(context).isEmpty()) { // else a stranger could send work for minutes ahead
            context.header("Connection", "close");
          }
        });
    routes.wsBeforeUpgrade(
        context -> {
          check(context, Role.OPERATOR);
          audit.begin(context, new byte[0]).accept(HttpStatus.SWITCHING_PROTOCOLS.getCode());
        });
  }

  private static Role least(Context context) {
    return context.routeRoles().stream()
        .map(role -> ((Least) role).role)
        .findFirst()
        .orElse(Role.ADMINISTRATOR);
  }

  /** Returns the token of a request; empty if it has none, or needs none. */
  static Optional<Token> caller(Context context) {
    return Optional.ofNullable(context.attribute(CALLER));
  }

  private void check(Context context, Role least) {
    if (least == Role.ANYONE) {
      return;
    }
    try {
      Token token = identify(context);
      if (token.kind() == Token.Kind.LINK) {
        throw Problem.unauthorized("this token is part of a login link; open that in a browser");
      } else if (!token.role().includes(least)) {
        throw Problem.forbidden(
            "this needs the role %s, but the token %s has the role %s"
                .formatted(least, token.name(), token.role()));
      }
      DirectConnector.clientOf(context)
          .admit(token.name(), () -> tokens.find(token.hash()).isPresent());
    } catch (Problem refusal) {
      audit.refused(context, refusal.status);
      throw refusal;
    }
  }

  /** Returns the valid token of a request, which is its {@link #caller} from now on. */
  Token identify(Context context) {
    String header = Strings.nullToEmpty(context.header(AUTHORIZATION));
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      throw Problem.unauthorized(
          "this needs the header 'Authorization: Bearer TOKEN'; 'vantage token' prints a token");
    }
    Optional<Token> found = tokens.find(Tokens.hash(header.substring(SCHEME.length()).strip()));
    if (found.filter(token -> token.kind() == Token.Kind.FILE).isEmpty()
        && !isUpToDate.getAsBoolean()) {
      throw Problem.unavailable(
          "this replica admits only the administrator's token until it is up to date");
    }
    Token token =
        found.orElseThrow(() -> Problem.unauthorized("the token is unknown, revoked or expired"));
    context.attribute(CALLER, token);
    return token;
  }
}
