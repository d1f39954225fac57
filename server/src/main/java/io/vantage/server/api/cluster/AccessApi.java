package io.vantage.server.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.Key;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Manages who may use the API, and shows what they have done. */
@Description("Tokens, logins, certificates and the audit log.")
public interface AccessApi {
  String NAME = "Who holds the token. The audit log shows this name.";

  @Description("A token, without its secret.")
  record TokenResponse(
      @Description(NAME) String name,
      @Description("What it may do.") Role role,
      @Description(
              "Where the token comes from: the file admin.token ('FILE'), an administrator"
                  + " ('ISSUED'), a login link ('LINK'), a browser's login ('SESSION'), an installed"
                  + " app ('APP'), or a start with sudo ('SUDO').")
          TokenKind kind,
      @Description("When it expires, if it does.") Optional<Instant> expires) {}

  @Description("A new token.")
  record NewTokenResponse(
      @JsonUnwrapped TokenResponse details,
      @Description("The secret, which is shown only this once.") String token) {}

  @Description("A token to create.")
  @RequestBody(examples = "{\"name\": \"grafana\", \"role\": \"viewer\", \"validSeconds\": 86400}")
  record TokenRequest(
      @Description(NAME) Key name,
      @Description("What it may do.") Role role,
      @Description("How long it is valid. By default, it is valid until it is revoked.")
          @Bounds(min = 1, max = Integer.MAX_VALUE)
          Optional<Integer> validSeconds) {}

  @Description("What has been revoked.")
  record RevocationResponse(
      @Description("Number of tokens, links and sessions.") int revoked,
      @Description("Says where the token is still valid, for example at a replica that is cut off.")
          List<String> warnings) {}

  @Description("A link that logs a browser in, once.")
  record LoginResponse(
      @Description("The link.") String url,
      @Description("When the link and its session expire.") Instant expires) {}

  @Description(
      "The information that commands on a replica's machine need to find the"
          + " administrator's token.")
  record LocalResponse(
      ReplicaId replica,
      @Description("Process ID of the replica.") long process,
      @Description("Its data directory.") String data,
      @Description("The replicas of its cluster.") List<Replica> replicas,
      @Description("Files with the tokens of the administrator and of the user of sudo.")
          List<String> tokenFiles,
      @Description(
              "Proves that the replica knows the administrator's token. It is the HMAC-SHA256"
                  + " of 'CHALLENGE ADDRESS PORT', with that token as the key. The replica's"
                  + " address and the result are in hexadecimal.")
          String proof,
      @Description("The same for the token of the user who has started the replica with sudo.")
          Optional<String> sudoProof) {}

  @Description("Proves that the program at an address belongs to the cluster of a token.")
  record ProofResponse(
      @Description("The scheme, address and port at which the replica has received the request.")
          String url,
      @Description(
              "The HMAC-SHA256 of 'CHALLENGE URL', with the SHA-256 of the token as the key. Hashes are hexadecimal text.")
          String proof) {}

  @Description("A certificate.")
  record CertificateResponse(
      @Description("Its common name.") String name,
      @Description("Either 'authority' or 'replica'.") String use,
      @Description("When it expires.") Instant expires,
      @Description("Whether it expires within 30 days.") boolean expiresSoon,
      @Description("Why this replica could not load the certificate after its files changed.")
          Optional<String> problem) {}

  @Description("A request that has changed something, or was refused.")
  record AuditEntry(
      @Description("When the response was sent, for example 2026-01-31T12:00:00.123Z.")
          Instant time,
      @Description("The replica that received the request.") ReplicaId replica,
      @Description("Name of its token, if it had a valid one.") Optional<String> user,
      @Description("Role of its token.") Optional<Role> role,
      @Description("Address of the client.") String from,
      @Description("HTTP method.") String method,
      @Description("Path and query.") String path,
      @Description(
              "The first 1,000 bytes of the request's body, if it is text, without secret settings."
                  + " If the body is not"
                  + " shown completely, its SHA-256 is added.")
          Optional<String> body,
      @Description("HTTP status of the response.") int status) {}

  @Description("The latest entries of the audit log.")
  record AuditResponse(
      @Description("Oldest first.") List<AuditEntry> entries,
      @Description("Names the replicas that have not responded.") List<String> warnings) {}

  @RequiresRole(Role.ADMINISTRATOR)
  @Route("GET tokens")
  @Description("Lists the valid tokens")
  List<TokenResponse> listTokens();

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(value = "POST tokens", notes = "Only the hash of the token is stored.")
  @Description("Creates a token")
  NewTokenResponse createToken(@Body TokenRequest token);

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(value = "DELETE tokens/{name}", notes = "Also ends its logins, streams and WebSockets.")
  @Description("Revokes a token")
  RevocationResponse revokeToken(@Description(NAME) String name);

  @RequiresRole(Role.VIEWER)
  @Route(value = "POST logins", notes = "The browser gets the caller's role, for at most 12 hours.")
  @Description("Creates a login link for the web UI")
  LoginResponse createLogin();

  @RequiresRole(Role.ANYONE)
  @Route(
      value = "POST session",
      notes = "Send the token from the login link as the bearer token.",
      errors = 401)
  @Description("Exchanges a login link for a session")
  NewTokenResponse createSession();

  @Route(value = "GET session", replicated = false)
  @Description("Returns the caller's token")
  TokenResponse getSession();

  @RequiresRole(Role.VIEWER)
  @Route(value = "DELETE session", notes = "Other kinds of tokens stay valid.")
  @Description("Ends the caller's session")
  RevocationResponse endSession();

  @RequiresRole(Role.ANYONE)
  @Route(
      value = "GET local",
      notes = "Answers only requests from the replica's own machine.",
      replicated = false,
      errors = 403)
  @Description("Returns where the administrator's token is stored")
  LocalResponse getLocal(
      @Description("A random text, from which the replica computes 'proof'.")
          @Bounds(max = 100)
          @Default("\"\"")
          String challenge);

  @RequiresRole(Role.ANYONE)
  @Route(
      value = "GET proof",
      notes =
          "Call this before you send a token to a replica over plain HTTP, because another program may"
              + " listen at the address of a stopped replica. Check both the proof and its URL.",
      replicated = false,
      errors = {401, 503})
  @Description("Proves that this replica knows a token")
  ProofResponse getProof(
      @Description("The SHA-256 of the token's SHA-256, both as hexadecimal text.")
          @Bounds(max = 64)
          String id,
      @Description("A random text.") @Bounds(max = 100) String challenge);

  @Route(
      value = "GET certificates",
      notes =
          "Other replicas are listed with the certificate of their last connection. A certificate that"
              + " is only for switches is not listed.",
      replicated = false)
  @Description("Lists the certificates in use, and when they expire")
  List<CertificateResponse> listCertificates();

  @RequiresRole(Role.ADMINISTRATOR)
  @Route(
      value = "GET audit",
      diagnostic = true,
      waits = true,
      notes = "Collected from all replicas.")
  @Description("Returns the latest changes and refused requests")
  AuditResponse getAudit(
      @Description("Number of entries.") @Bounds(min = 1, max = 5000) @Default("100") int limit,
      @Description("Only requests with the token of this name.") Optional<String> user);
}
