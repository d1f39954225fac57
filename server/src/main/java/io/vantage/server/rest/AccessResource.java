package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.Tls;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Token;
import io.vantage.server.security.Tokens;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

@Description("Tokens, logins and certificates.")
record AccessResource(ApiContext backend, Identity identity, Guard guard) {
  private static final String NAME = "Who holds the token; the audit log shows it.";
  private static final String EXPIRES = "When it ends; missing if it never does.";

  @Description("A token, without its secret.")
  private record TokenAnswer(
      @Description(NAME) String name,
      @Description("What it may do.") Role role,
      @Description(
              "The administrator's file, an issued token, a login link, or a browser's session.")
          Token.Kind kind,
      @Description(EXPIRES) Optional<Instant> expires) {
    static TokenAnswer of(Token token) {
      return new TokenAnswer(token.name(), token.role(), token.kind(), token.expires());
    }
  }

  @Description("A new token.")
  private record SecretAnswer(
      @JsonUnwrapped TokenAnswer about,
      @Description("The secret; it is shown only this once.") String token) {
    static SecretAnswer of(CompletableFuture<Tokens.Created> pending) {
      Tokens.Created created = ApiContext.committed(pending);
      return new SecretAnswer(TokenAnswer.of(created.token()), created.secret());
    }
  }

  @Description("A token to create.")
  @Sent(examples = "{\"name\": \"grafana\", \"role\": \"viewer\", \"validSeconds\": 86400}")
  private record TokenSent(
      @Description(NAME) Json.Key name,
      @Description("What it may do.") Role role,
      @Description("How long it is valid; by default until it is revoked.")
          @Bounds(min = 1, max = Integer.MAX_VALUE)
          Optional<Integer> validSeconds) {}

  @Description("What has been revoked.")
  private record RevokedAnswer(
      @Description("Number of tokens, links and sessions.") int revoked,
      @Description("Says so if a token remains valid.") List<String> warnings) {}

  @Description("A link that logs a browser in, once.")
  private record LoginAnswer(
      @Description("The link.") String url,
      @Description("When the link and its session end.") Instant expires) {}

  @Description("What the users of a replica's machine need to find its token.")
  private record LocalAnswer(
      ReplicaId replica,
      @Description("Process ID of the replica.") long process,
      @Description("Its data directory.") String data,
      @Description("The members of its cluster.") List<LocalMemberAnswer> replicas,
      @Description("Files with the administrator's token.") List<String> tokenFiles,
      @Description(
              "HMAC-SHA256, with that token as the key, of 'CHALLENGE ADDRESS PORT'. The replica's address, and the result, are in hexadecimal.")
          String proof) {}

  @Description("A replica and its address.")
  private record LocalMemberAnswer(@JsonUnwrapped Replica replica) {}

  @Description("A certificate.")
  private record CertificateAnswer(
      @Description("Its common name.") String name,
      @Description("authority or replica.") String use,
      @Description("When it ends.") Instant ends,
      @Description("Whether it ends within 30 days.") boolean endsSoon,
      @Description("Why this replica does not use its changed files.") Optional<String> problem) {
    static CertificateAnswer of(String use, X509Certificate it, Optional<String> problem) {
      return new CertificateAnswer(
          Tls.nameIn(it), use, it.getNotAfter().toInstant(), Credentials.endsSoon(it), problem);
    }
  }

  @Needs(Role.ADMINISTRATOR)
  @Route("GET tokens")
  @Description("Lists the valid tokens")
  List<TokenAnswer> listTokens() {
    return guard.tokens.list().stream().map(TokenAnswer::of).toList();
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(value = "POST tokens", notes = "Only its hash is stored.")
  @Description("Creates a token")
  SecretAnswer createToken(TokenSent body) {
    return SecretAnswer.of(
        guard.tokens.issue(
            body.name.name(), body.role, body.validSeconds.map(Duration::ofSeconds)));
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(value = "DELETE tokens/{name}", notes = "Also ends its logins, streams and WebSockets.")
  @Description("Revokes a token")
  RevokedAnswer revokeToken(@Description(NAME) String name) {
    List<Token> all = guard.tokens.list();
    Problem.find(
        "no token", name, all.stream().map(Token::name).distinct().toList(), known -> known);
    List<Token> stored =
        all.stream().filter(it -> it.name().equals(name) && it.kind() != Token.Kind.FILE).toList();
    ApiContext.committed(guard.tokens.revoke(stored));
    String remains =
        "only logins were revoked; to revoke the token, replace admin.token on every replica";
    return new RevokedAnswer(
        stored.size(), name.equals(Tokens.ADMIN) ? List.of(remains) : List.of());
  }

  @Needs(Role.VIEWER)
  @Route(value = "POST logins", notes = "The browser gets the caller's role, for at most 12 hours.")
  @Description("Creates a link to the web page")
  LoginAnswer createLogin(Context context) {
    SecretAnswer link = SecretAnswer.of(guard.tokens.link(Guard.caller(context).orElseThrow()));
    String page = context.scheme() + "://" + context.host();
    return new LoginAnswer(page + "/#login=" + link.token, link.about.expires.orElseThrow());
  }

  @Needs(Role.ANYONE)
  @Route(
      value = "POST session",
      notes = "Takes the token of a link as its bearer token.",
      refusals = 401)
  @Description("Exchanges a login link for a session")
  SecretAnswer createSession(Context context) {
    try {
      Token link = guard.identify(context);
      if (link.kind() != Token.Kind.LINK) {
        throw Problem.unauthorized("the token is not that of a login link");
      }
      IntConsumer record = guard.audit.begin(context, new byte[0]);
      SecretAnswer session = SecretAnswer.of(guard.tokens.session(link));
      record.accept(HttpStatus.OK.getCode());
      return session;
    } catch (Problem refusal) {
      guard.audit.refused(context, refusal.status);
      throw refusal;
    }
  }

  @Route(value = "GET session", replicated = false)
  @Description("Returns the caller's token")
  TokenAnswer getSession(Context context) {
    return TokenAnswer.of(Guard.caller(context).orElseThrow());
  }

  @Needs(Role.VIEWER)
  @Route(value = "DELETE session", notes = "Other kinds of tokens stay valid.")
  @Description("Ends the caller's session")
  RevokedAnswer endSession(Context context) {
    List<Token> own =
        Guard.caller(context).filter(it -> it.kind() == Token.Kind.SESSION).stream().toList();
    ApiContext.committed(guard.tokens.revoke(own));
    return new RevokedAnswer(own.size(), List.of());
  }

  @Needs(Role.ANYONE)
  @Route(value = "GET local", notes = "Only over loopback.", replicated = false, refusals = 403)
  @Description("Tells where the administrator's token is")
  LocalAnswer getLocal(
      Context context,
      @Description("A random text.") @Bounds(max = 100) @Default("\"\"") String challenge) {
    DirectConnector.Client client = DirectConnector.clientOf(context);
    if (!client.isLoopback()) {
      throw Problem.forbidden("this is only for the replica's own machine");
    }
    return new LocalAnswer(
        backend.cluster().local(),
        ProcessHandle.current().pid(),
        backend.settings().dataDirectory().toString(),
        backend.cluster().members().stream().map(LocalMemberAnswer::new).toList(),
        identity.tokenFiles().stream().map(Path::toString).toList(),
        Credentials.proof(identity.token(), challenge, client.local()));
  }

  @Route(
      value = "GET certificates",
      notes =
          "Those of other replicas are the ones that they had when they last connected. One that is only for switches is not listed.",
      replicated = false)
  @Description("Lists the certificates in use, and when they end")
  List<CertificateAnswer> listCertificates() {
    List<CertificateAnswer> all = new ArrayList<>();
    identity
        .keys()
        .authorities()
        .forEach(it -> all.add(CertificateAnswer.of("authority", it, Optional.empty())));
    Map<ReplicaId, X509Certificate> replicas = new TreeMap<>(identity.peers.seen());
    replicas.keySet().retainAll(backend.cluster().ids());
    replicas.put(backend.cluster().local(), identity.keys().chain().get(0));
    replicas.forEach(
        (id, it) ->
            all.add(
                CertificateAnswer.of(
                    "replica",
                    it,
                    identity.failure().filter(own -> id.equals(backend.cluster().local())))));
    return all;
  }
}
