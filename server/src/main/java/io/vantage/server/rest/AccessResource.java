package io.vantage.server.rest;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.tls.Tls;
import io.vantage.server.admin.AuditLog;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.ClusterHealth;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.schema.Role;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.http.Authenticator;
import io.vantage.server.http.HttpExchange;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Identity;
import io.vantage.server.security.Token;
import io.vantage.server.security.Tokens;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Serves tokens, logins, certificates and the audit log, for one request. */
record AccessResource(
    ReplicaSettings settings,
    Cluster cluster,
    Identity identity,
    Authenticator authenticator,
    AuditLog audit,
    ClusterHealth health,
    HttpExchange http)
    implements AccessApi {

  private Tokens tokens() {
    return authenticator.tokens();
  }

  private Token caller() {
    return http.caller().orElseThrow();
  }

  @Override
  public List<TokenResponse> listTokens() {
    return tokens().list().stream().map(AccessResource::toResponse).toList();
  }

  @Override
  public NewTokenResponse createToken(TokenRequest token) {
    if (token.role() == Role.ADMINISTRATOR) {
      authenticator.requireMayInstallCode(caller());
    }
    return created(
        tokens()
            .issue(
                token.name().name(), token.role(), token.validSeconds().map(Duration::ofSeconds)));
  }

  @Override
  public RevocationResponse revokeToken(String name) {
    List<Token> all = tokens().list();
    ApiException.find(
        "no token", name, all.stream().map(Token::name).distinct().toList(), known -> known);
    List<Token> revoked =
        all.stream()
            .filter(token -> token.name().equals(name) && token.kind() != TokenKind.FILE)
            .toList();
    Await.commit(tokens().revoke(revoked));
    List<String> warnings = new ArrayList<>(whereNotRevoked());
    if (name.equals(Tokens.ADMIN)) {
      warnings.add(
          "only logins were revoked. To revoke the token, replace admin.token on every replica");
    }
    return new RevocationResponse(revoked.size(), warnings);
  }

  private List<String> whereNotRevoked() {
    return health.behind(PartitionId.SYSTEM).stream()
        .map(id ->
            id
                + " has not applied the revocation. It refuses the token once it has been without a leader for five seconds")
        .toList();
  }

  @Override
  public LoginResponse createLogin() {
    NewTokenResponse link = created(tokens().link(caller()));
    return new LoginResponse(
        (http.isSecure() ? "https://" : "http://") + http.host() + "/#login=" + link.token(),
        link.details().expires().orElseThrow());
  }

  @Override
  public NewTokenResponse createSession() {
    return authenticator.withLoginLink(http, link -> created(tokens().session(link)));
  }

  @Override
  public TokenResponse getSession() {
    return toResponse(caller());
  }

  @Override
  public RevocationResponse endSession() {
    List<Token> session = caller().kind() == TokenKind.SESSION ? List.of(caller()) : List.of();
    Await.commit(tokens().revoke(session));
    return new RevocationResponse(session.size(), List.of());
  }

  private static NewTokenResponse created(CompletableFuture<Tokens.Created> pending) {
    Tokens.Created created = Await.commit(pending);
    return new NewTokenResponse(toResponse(created.token()), created.secret());
  }

  private static TokenResponse toResponse(Token token) {
    return new TokenResponse(token.name(), token.role(), token.kind(), token.expires());
  }

  @Override
  public LocalResponse getLocal(String challenge) {
    InetSocketAddress address =
        http.loopbackAddress()
            .orElseThrow(
                () -> ApiException.forbidden("this is only for the replica's own machine"));
    return new LocalResponse(
        cluster.local(),
        ProcessHandle.current().pid(),
        settings.dataDirectory().toString(),
        cluster.members(),
        identity.tokenFiles().stream().map(Path::toString).toList(),
        Credentials.proof(identity.token(), challenge, address),
        identity
            .sudoUser()
            .map(user ->
                Credentials.proof(
                    Tokens.secretOfSudoUser(user, identity.token()), challenge, address)));
  }

  /**
   * Only with TLS can the name that the client has used be trusted, because it has checked that.
   */
  @Override
  public ProofResponse getProof(String id, String challenge) {
    Token token = authenticator.require(tokens().findById(id));
    String url =
        http.isSecure()
            ? "https://" + http.host()
            : Credentials.urlOf(http.loopbackAddress().orElseThrow());
    return new ProofResponse(url, Tokens.proof(token.hash(), challenge, url));
  }

  @Override
  public List<CertificateResponse> listCertificates() {
    List<CertificateResponse> all = new ArrayList<>();
    identity
        .keys()
        .authorities()
        .forEach(authority -> all.add(toResponse("authority", authority, Optional.empty())));
    Map<ReplicaId, X509Certificate> replicas = new TreeMap<>(identity.peers.seen());
    replicas.keySet().retainAll(cluster.ids());
    replicas.put(cluster.local(), identity.keys().chain().get(0));
    replicas.forEach((id, certificate) ->
        all.add(
            toResponse(
                "replica",
                certificate,
                identity.failure().filter(own -> id.equals(cluster.local())))));
    return all;
  }

  private static CertificateResponse toResponse(
      String use, X509Certificate certificate, Optional<String> problem) {
    return new CertificateResponse(
        Tls.nameIn(certificate),
        use,
        certificate.getNotAfter().toInstant(),
        Credentials.expiresSoon(certificate),
        problem);
  }

  @Override
  public AuditResponse getAudit(int limit, Optional<String> user) {
    return audit.latest(limit, user);
  }
}
