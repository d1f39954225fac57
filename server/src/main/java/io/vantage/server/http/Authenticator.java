package io.vantage.server.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.schema.Role;
import io.vantage.server.security.Token;
import io.vantage.server.security.Tokens;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Authenticates and authorizes requests. A request needs a bearer token (RFC 6750) with at least
 * the role that its route requires. This class is thread-safe.
 */
public final class Authenticator {
  static final String AUTHORIZATION = "Authorization";
  private static final String SCHEME = "Bearer ";

  /** After this time without a leader, a token may have been revoked without our knowledge. */
  private static final Duration MAX_TOKEN_AGE = Duration.ofSeconds(5);

  /**
   * The lowest role that may use a route. The other components are those of {@link
   * io.vantage.server.api.schema.Route}.
   */
  public record MinimumRole(Role role, boolean installsCode, boolean monitorsOutages) {
    public MinimumRole(Role role) {
      this(role, false, false);
    }
  }

  private final Tokens tokens;
  private final Auditor audit;
  private final Cluster cluster;

  public Authenticator(Tokens tokens, Auditor audit, Cluster cluster) {
    this.tokens = tokens;
    this.audit = audit;
    this.cluster = cluster;
  }

  public Tokens tokens() {
    return tokens;
  }

  /**
   * Runs an action for a request whose bearer token comes from a login link, and records the
   * request in the audit log.
   */
  public <T> T withLoginLink(HttpExchange exchange, Function<Token, T> action) {
    try {
      Token link = authenticate(exchange);
      if (link.kind() != TokenKind.LINK) {
        throw ApiException.unauthorized("the token does not come from a login link");
      }
      IntConsumer auditEntry = audit.begin(exchange, new byte[0]);
      T result = action.apply(link);
      auditEntry.accept(HttpResponseStatus.OK.code());
      return result;
    } catch (ApiException error) {
      audit.refused(exchange, error.status());
      throw error;
    }
  }

  /** Refuses a request whose token does not have the role that its route requires. */
  public void authorize(HttpExchange exchange, MinimumRole route) {
    Role minimumRole = route.role;
    if (minimumRole == Role.ANYONE) {
      return;
    }
    try {
      Token token = authenticate(exchange);
      if (token.kind() == TokenKind.LINK) {
        throw ApiException.unauthorized(
            "this token is part of a login link. Open the link in a browser");
      } else if (!token.role().includes(minimumRole)) {
        throw ApiException.forbidden(
            "this needs the role %s, but the token %s has the role %s"
                .formatted(minimumRole, token.name(), token.role()));
      } else if (route.installsCode) {
        requireMayInstallCode(token);
      }
      if (!isTrusted(token, route)) {
        throw ApiException.unavailable(
            "%s has no leader, so it cannot know whether this token was revoked. Use another replica, or the administrator's token"
                .formatted(cluster.local()));
      }
      exchange.connection.admit(
          token.name(), () -> tokens.find(token.hash()).isPresent() && isTrusted(token, route));
    } catch (ApiException error) {
      audit.refused(exchange, error.status());
      throw error;
    }
  }

  /** Refuses a token that must not make this replica run code, by any means. */
  public void requireMayInstallCode(Token token) {
    if (!tokens.mayInstallCode(token)) {
      throw ApiException.forbidden(
          "the controller was started with sudo, so this would let you run code as root. Repeat the command with sudo");
    }
  }

  /**
   * Returns whether a token counts although this replica may have missed its revocation. A login of
   * the administrator's own token can still read, so that the web UI shows the outage.
   */
  private boolean isTrusted(Token token, MinimumRole route) {
    return worksWithoutLeader(token)
        || route.monitorsOutages
        || cluster.partition(PartitionId.SYSTEM).age().compareTo(MAX_TOKEN_AGE) < 0
        || (route.role == Role.VIEWER && tokens.comesFromFile(token));
  }

  private static boolean worksWithoutLeader(Token token) {
    return token.kind() == TokenKind.FILE
        || token.kind() == TokenKind.APP
        || token.kind() == TokenKind.SUDO;
  }

  /** Validates the token of a request, and stores it as the caller of the request. */
  private Token authenticate(HttpExchange exchange) {
    String header = exchange.header(AUTHORIZATION).orElse("");
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      throw ApiException.unauthorized(
          "this needs the header 'Authorization: Bearer TOKEN'. 'vantage token' prints a token");
    }
    Token token = require(tokens.find(Tokens.hash(header.substring(SCHEME.length()).strip())));
    exchange.setCaller(token);
    return token;
  }

  /** Returns a token that this replica has found, or throws the reason why it cannot be used. */
  public Token require(Optional<Token> found) {
    if (found.filter(Authenticator::worksWithoutLeader).isEmpty() && !cluster.isOperational()) {
      throw ApiException.unavailable(
          "this replica admits only the administrator's token until it is up to date");
    }
    return found.orElseThrow(
        () -> ApiException.unauthorized("the token is unknown, revoked or expired"));
  }
}
