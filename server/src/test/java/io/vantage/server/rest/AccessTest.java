package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;
import static io.vantage.Timeouts.TIMEOUT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.io.Closer;
import io.vantage.network.NetworkCommand;
import io.vantage.server.api.schema.Role;
import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.client.ClientCredentials;
import io.vantage.server.http.Authenticator.MinimumRole;
import io.vantage.server.http.HttpServer;
import io.vantage.server.rest.TestApi.Answer;
import io.vantage.server.security.AuditFile;
import io.vantage.server.security.Token;
import io.vantage.server.security.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens, roles, logins, names and the audit log. */
class AccessTest {
  private static final List<String> ROLES = List.of("viewer", "operator", "administrator");

  /** Pinned here, so that a new or changed operation cannot become public unnoticed. */
  private static final Set<String> FOR_ANYONE =
      Set.of(
          "getHealth",
          "getHealthOfApi",
          "getDocs",
          "getOpenApi",
          "getLocal",
          "getProof",
          "createSession");

  private static final Set<String> CHANGES_FOR_VIEWERS =
      Set.of("testPolicy", "createLogin", "endSession");
  private static final Set<String> FOR_ADMINISTRATORS =
      Set.of(
          "installApp",
          "rollBackApp",
          "removeApp",
          "getBackup",
          "restoreBackup",
          "importState",
          "addPartition",
          "changeMembers",
          "cancelMemberChange",
          "holdUpgrade",
          "finishUpgrade",
          "listTokens",
          "createToken",
          "revokeToken",
          "getAudit");

  private final TestApi api = new TestApi();

  @AfterEach
  void stopApi() {
    api.close();
  }

  private String token(String name, String role, String more) {
    String body = "{\"name\": \"%s\", \"role\": \"%s\"%s}".formatted(name, role, more);
    return api.send("POST", "/api/v1/tokens", body).body().path("token").asString();
  }

  private Answer send(String token, String method, String path) {
    return api.send(
        method, path, "", Map.of("Authorization", token.isEmpty() ? "" : "Bearer " + token));
  }

  private String session(String token) {
    return send(link(token), "POST", "/api/v1/session").body().path("token").asString();
  }

  private String link(String token) {
    return send(token, "POST", "/api/v1/logins")
        .body()
        .path("url")
        .asString()
        .replaceFirst(".*#login=", "");
  }

  @Test
  void shouldRefuseIssuedTokensAndTheirLoginsAfterFiveSecondsWithoutALeader() {
    String operator = token("ann", "operator", "");
    String login = session(operator);
    String loginOfAdministrator = session(api.authorization().replace("Bearer ", ""));
    api.cluster.setAge(Duration.ofSeconds(4));
    assertThat(send(operator, "GET", "/api/v1/capture").status()).isEqualTo(200);

    api.cluster.setAge(Duration.ofSeconds(5));

    assertThat(send(operator, "GET", "/api/v1/capture").status()).isEqualTo(503);
    assertThat(send(operator, "GET", "/api/v1/switches").status()).isEqualTo(503);
    assertThat(send(login, "GET", "/api/v1/events").status()).isEqualTo(503);
    assertThat(send(operator, "HEAD", "/metrics").status()).isEqualTo(200);
    assertThat(send(loginOfAdministrator, "GET", "/api/v1/switches").status()).isEqualTo(200);
    assertThat(send(loginOfAdministrator, "GET", "/api/v1/capture").status()).isEqualTo(503);
    assertThat(api.send("GET", "/api/v1/capture", "").status()).isEqualTo(200);
  }

  /** An unknown parameter ends each admitted request with 400, before it can do anything. */
  @Test
  void shouldAdmitEachOperationForItsRoleAndThoseAbove() {
    List<String> tokens = new ArrayList<>(List.of(""));
    ROLES.forEach(role -> tokens.add(token(role, role, "")));
    int checked = 0;
    for (var path : api.get("/api/v1/openapi.json").path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        String id = operation.getValue().path("operationId").asString();
        String method = operation.getKey().toUpperCase(Locale.ROOT);
        String target =
            path.getKey()
                    .replace("{partition}", "p1")
                    .replace("{replica}", "r1")
                    .replaceAll("\\{\\w+}", "1")
                + "?zzz=1";
        // A capture shows the contents of packets, so a viewer must not read it.
        boolean reads =
            (method.equals("GET") && !id.equals("readCapture")) || CHANGES_FOR_VIEWERS.contains(id);
        int least =
            FOR_ANYONE.contains(id) ? 0 : FOR_ADMINISTRATORS.contains(id) ? 3 : reads ? 1 : 2;
        assertThat(operation.getValue().at("/security/0/token/0").asString())
            .as(id)
            .isEqualTo(least == 0 ? "" : ROLES.get(least - 1));
        for (int role = 0; role < tokens.size(); role++) {
          int expected = role >= least ? 400 : role == 0 ? 401 : 403;
          assertThat(send(tokens.get(role), method, target).status())
              .as("%s with role %d", id, role)
              .isEqualTo(expected);
          checked++;
        }
      }
    }
    System.out.println(checked / tokens.size() + " operations, " + checked + " requests");
    assertThat(checked).isGreaterThan(380);
  }

  @Test
  void shouldNotBeGotAroundByOtherSpellingsOfARequest() {
    for (String path :
        List.of(
            "/api/v1/switches/",
            "/api/v1//switches",
            "/health/../api/v1/switches",
            "/api/v1/%64evices",
            "/page/..%2fapi/v1/switches")) {
      assertThat(send("", "GET", path).status()).as(path).isIn(400, 401, 404);
    }
    assertThat(send("", "HEAD", "/api/v1/switches").status()).isEqualTo(401);
    assertThat(send("", "HEAD", "/api/v1/events").status()).isEqualTo(405);
    assertThat(send("", "GET", "/").status()).isEqualTo(200);
  }

  @Test
  void shouldOpenTheWebSocketForOperatorsOnly() throws IOException {
    String upgrade =
        "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n";
    Map<String, Integer> expected =
        Map.of("none", 401, token("v", "viewer", ""), 403, token("o", "operator", ""), 101);
    for (var each : expected.entrySet()) {
      String headers =
          "Host: localhost\r\nAuthorization: Bearer " + each.getKey() + "\r\n" + upgrade;
      assertThat(status("/api/v1/packets", headers)).isEqualTo(each.getValue());
    }
    String admin = "Authorization: " + api.authorization() + "\r\n";
    assertThat(status("/api/v1/packets", "Host: evil.example\r\n" + admin + upgrade))
        .isEqualTo(403);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8181, '', 200",
    "192.0.2.1, '', 200",
    "[::1]:8181, '', 200",
    "Vantage.example.org, https://Vantage.example.org, 200",
    "evil.example:8181, '', 403",
    "evil.example:8181, http://evil.example:8181, 403",
    "localhost:8181, http://localhost:9000, 403",
    "localhost:8181, null, 403"
  })
  void shouldRefuseForeignNamesAndOrigins(String host, String origin, int status)
      throws IOException {
    String headers = "Host: %s\r\nAuthorization: %s\r\n".formatted(host, api.authorization());

    assertThat(
            status(
                "/api/v1/switches",
                headers + (origin.isEmpty() ? "" : "Origin: " + origin + "\r\n")))
        .isEqualTo(status);
  }

  private Socket connect(String path, String headers) throws IOException {
    Socket socket = new Socket("127.0.0.1", URI.create(api.url()).getPort());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket
        .getOutputStream()
        .write(("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8));
    return socket;
  }

  private int status(String path, String headers) throws IOException {
    try (Socket socket = connect(path, headers)) {
      return status(socket);
    }
  }

  private static int status(Socket socket) throws IOException {
    return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
  }

  @Test
  void shouldStoreOnlyHashesAndShowThemToNobody() {
    String secret = token("ann", "operator", "");
    String key = Tokens.KEY_PREFIX + Tokens.hash(secret);

    assertThat(api.view.configuration()).containsKey(key);
    assertThat(api.view.configuration().toString()).doesNotContain(secret);
    for (String path : List.of("configuration", "export", "tokens", "audit")) {
      assertThat(api.get("/api/v1/" + path).toString()).doesNotContain(secret, Tokens.hash(secret));
    }
    String forged = "/api/v1/configuration/" + Tokens.KEY_PREFIX + Tokens.hash("mine");
    assertThat(api.send("PUT", forged, "{\"value\": \"x ADMINISTRATOR ISSUED never\"}").status())
        .isEqualTo(409);
  }

  @Test
  void shouldEndTheLoginsAndStreamsOfARevokedToken() throws IOException {
    String secret = token("ann", "viewer", "");
    String session = send(link(secret), "POST", "/api/v1/session").body().path("token").asString();
    try (Socket events =
        connect("/api/v1/events", "Host: localhost\r\nAuthorization: Bearer " + session + "\r\n")) {
      assertThat(status(events)).isEqualTo(200);

      assertThat(api.send("DELETE", "/api/v1/tokens/ann", "").body().path("revoked").asInt())
          .isEqualTo(2);

      assertThat(send(secret, "GET", "/api/v1/switches").status()).isEqualTo(401);
      assertThat(send(session, "GET", "/api/v1/switches").status()).isEqualTo(401);
      InputStream rest = events.getInputStream();
      assertThat(CompletableFuture.supplyAsync(() -> catchThrowable(rest::readAllBytes)))
          .succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void shouldEndTokensAndTheirLoginsInTime() {
    Instant start = Instant.parse("2030-01-01T00:00:00Z");
    Function<Integer, Tokens> after =
        seconds ->
            new Tokens(
                api.network,
                () -> "admin",
                Optional.empty(),
                Clock.fixed(start.plusSeconds(seconds), ZoneOffset.UTC));
    Token token =
        after
            .apply(0)
            .issue("ann", Role.VIEWER, Optional.of(Duration.ofSeconds(60)))
            .join()
            .token();
    Token session =
        after.apply(30).session(after.apply(30).link(token).join().token()).join().token();

    for (Token each : List.of(token, session)) {
      assertThat(after.apply(59).find(each.hash())).contains(each);
      assertThat(after.apply(60).find(each.hash())).isEmpty();
    }
    after.apply(60).issue("ann", Role.VIEWER, Optional.empty()).join();
    assertThat(api.view.configuration()).hasSize(1);
  }

  @Test
  void shouldLetALinkLogInOnceWithTheRoleOfItsMaker() {
    String link = link(token("ann", "viewer", ""));
    assertThat(send(link, "GET", "/api/v1/switches").status()).isEqualTo(401);

    List<Answer> tries =
        IntStream.range(0, 4)
            .parallel()
            .mapToObj(i -> send(link, "POST", "/api/v1/session"))
            .filter(it -> it.status() == 200)
            .toList();

    assertThat(tries).hasSize(1);
    String session = tries.get(0).body().path("token").asString();
    assertThat(send(session, "GET", "/api/v1/switches").status()).isEqualTo(200);
    assertThat(send(session, "DELETE", "/api/v1/switches/1").status()).isEqualTo(403);
    assertThat(send(session, "DELETE", "/api/v1/session").status()).isEqualTo(200);
    assertThat(send(session, "GET", "/api/v1/switches").status()).isEqualTo(401);
  }

  @Test
  void shouldNotLetOneHolderFillTheClusterWithLogins() {
    String secret = token("ann", "viewer", "");

    IntStream.range(0, 40).forEach(i -> link(secret));

    assertThat(api.view.configuration()).hasSize(17);
  }

  @Test
  void shouldEndALoginThatARevocationHasMissed() {
    String secret = token("ann", "viewer", "");
    String session = send(link(secret), "POST", "/api/v1/session").body().path("token").asString();
    assertThat(send(session, "POST", "/api/v1/logins").status()).isEqualTo(409);

    api.submit(new NetworkCommand.RemoveConfiguration(Tokens.KEY_PREFIX + Tokens.hash(secret)));

    assertThat(send(session, "GET", "/api/v1/switches").status()).isEqualTo(401);
  }

  @ParameterizedTest
  @CsvSource({"events, 16", "counters/stream, 8"})
  void shouldLeaveMostPlacesToOthersThanOneViewer(String path, int quota) throws IOException {
    String viewer =
        "Host: localhost\r\nAuthorization: Bearer " + token("ann", "viewer", "") + "\r\n";
    try (Closer streams = Closer.create()) {
      for (int i = 0; i < quota; i++) {
        assertThat(status(streams.register(connect("/api/v1/" + path, viewer)))).isEqualTo(200);
      }

      assertThat(status("/api/v1/" + path, viewer)).isEqualTo(503);
      assertThat(
              status(
                  "/api/v1/" + path,
                  "Host: localhost\r\nAuthorization: " + api.authorization() + "\r\n"))
          .isEqualTo(200);
    }
  }

  @Test
  void shouldFailToRevokeTheAdministratorsFile() {
    StringWriter out = new StringWriter();

    int code =
        Main.commandLine()
            .setOut(new PrintWriter(out))
            .execute("token", "revoke", "admin", "--url", api.url());

    assertThat(code).isEqualTo(ExitCode.FAILED);
    assertThat(out.toString()).contains("admin is still valid");
  }

  @Test
  void shouldRecordChangesAndRefusalsButNoReads() {
    Map<String, String> ann = Map.of("Authorization", "Bearer " + token("ann", "operator", ""));
    api.send("PUT", "/api/v1/configuration/a", " ".repeat(2000) + "{\"value\": \"1\"}", ann);
    api.send("GET", "/api/v1/configuration/a", "", ann);
    api.send("DELETE", "/api/v1/configuration/b", "", ann);
    api.send("GET", "/api/v1/tokens", "", ann);
    IntStream.range(0, 100).forEach(i -> send("", "DELETE", "/api/v1/switches/1"));

    assertThat(api.get("/api/v1/audit?user=ann").path("entries"))
        .extracting(it ->
            Stream.of("replica", "role", "from", "method", "path", "status", "body")
                .filter(name -> it.has(name) || !name.equals("body"))
                .map(name -> it.path(name).asString("-"))
                .collect(joining(" ")))
        .containsExactly(
            "r1 operator 127.0.0.1 PUT /api/v1/configuration/a 200 {\"value\": \"1\"}",
            "r1 operator 127.0.0.1 DELETE /api/v1/configuration/b 404",
            "r1 operator 127.0.0.1 GET /api/v1/tokens 403");
    assertThat(api.get("/api/v1/audit").path("entries").size()).isBetween(5, 24);
  }

  @Test
  void shouldKeepTheLatestLinesOfAnAuditFile(@TempDir Path directory) throws IOException {
    AuditFile file = new AuditFile(directory.resolve("audit"), 10);

    IntStream.range(1000, 1100).forEach(i -> file.append(Integer.toString(i)));

    assertThat(file.last(3, Optional::of)).containsExactly("1097", "1098", "1099");
    assertThat(file.last(1000, Optional::of)).hasSize(16);
  }

  @Test
  void shouldGiveNoTokenToAProgramThatOnlyPassesTheProofOn() throws IOException {
    try (HttpServer impostor =
        new HttpServer(
            "127.0.0.1",
            0,
            name -> false,
            origin -> false,
            Optional.empty(),
            routes ->
                routes.add(
                    "GET",
                    "/api/v1/local",
                    new MinimumRole(Role.ANYONE),
                    it ->
                        it.respond(
                            "application/json",
                            api.get(it.target()).toString().getBytes(UTF_8))))) {
      assertThat(ClientCredentials.token("http://127.0.0.1:" + impostor.port(), TIMEOUT)).isEmpty();
      assertThat(ClientCredentials.token(api.url(), TIMEOUT)).isPresent();
    }
  }

  @Test
  void shouldBindTheProofForATokenToItsOwnAddressWhateverTheRequestClaims() {
    String hash = Tokens.hash(token("ann", "viewer", ""));
    String path = "/api/v1/proof?challenge=x&id=";
    Map<String, String> fromAnotherPage =
        Map.of("Authorization", "", "Origin", "http://127.0.0.2:8181");

    Answer known = api.send("GET", path + Tokens.idOf(hash), "", fromAnotherPage);

    assertThat(known.body().path("proof").asString()).isEqualTo(Tokens.proof(hash, "x", api.url()));
    assertThat(send("", "GET", path + Tokens.idOf(Tokens.hash("other"))).status()).isEqualTo(401);
  }

  @Test
  void shouldLetNoTokenOfTheUserOfSudoInstallCode() {
    Tokens tokens = new Tokens(api.network, () -> "admin", Optional.of("ann"), Clock.systemUTC());
    Token administrator = tokens.find(Tokens.hash("admin")).orElseThrow();
    Token user = tokens.find(Tokens.hash(Tokens.secretOfSudoUser("ann", "admin"))).orElseThrow();
    Token inBrowser = tokens.session(tokens.link(administrator).join().token()).join().token();

    assertThat(List.of(administrator, user, inBrowser))
        .filteredOn(tokens::mayInstallCode)
        .containsExactly(administrator);
    assertThat(tokens.find(Tokens.hash(Tokens.secretOfSudoUser("bob", "admin")))).isEmpty();
  }
}
