package io.vantage.server.security;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.hash.Hashing;
import io.vantage.concurrent.Async;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommand.ReplaceConfiguration;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.StaleVersionException;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.schema.Role;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates, finds and revokes the access tokens of a cluster. Their hashes are stored in the
 * replicated configuration, so every replica accepts the same tokens. The administrator's token
 * comes from a file, so it works even without a majority.
 *
 * <p>This class is thread-safe and never blocks. The future of a change completes when this replica
 * has applied the change.
 *
 * @param administrator returns the administrator's token
 * @param sudoUser the user who has started this replica with sudo
 */
public record Tokens(
    Network network, Supplier<String> administrator, Optional<String> sudoUser, Clock clock) {
  /** The prefix of the configuration key of each token. The hash of the token follows it. */
  public static final String KEY_PREFIX = "vantage.token.";

  /** The name of the administrator's token. */
  public static final String ADMIN = "admin";

  /** The configuration key that is set once an issued token has been revoked. */
  private static final String REVOKED_KEY = KEY_PREFIX + "revoked";

  private static final Duration LOGIN_LIFETIME = Duration.ofHours(12);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_ISSUED = 200;

  /** The maximum number of logins for each token name. A further login replaces the oldest one. */
  private static final int MAX_LOGINS = 16;

  /** A new token, and the only copy of its secret. */
  public record Created(Token token, String secret) {}

  /**
   * Returns the SHA-256 hash of a secret. Secrets are long and random, so they need neither a salt
   * nor key stretching.
   */
  public static String hash(String secret) {
    return Hashing.sha256().hashString(secret, StandardCharsets.UTF_8).toString();
  }

  /** Returns the token with this hash, if it is valid now. */
  public Optional<Token> find(String hash) {
    return Optional.of(administratorToken())
        .filter(token -> token.hash().equals(hash))
        .or(() ->
            Optional.ofNullable(network.view().configuration().get(KEY_PREFIX + hash))
                .flatMap(text -> Token.parse(hash, text)))
        .or(() -> derived().filter(token -> token.hash().equals(hash)).findAny())
        .filter(this::isValid);
  }

  /**
   * Returns the secret of an installed app's token. All replicas derive the same one, so an app
   * needs no commit to start. It is valid until the app is removed.
   */
  public static String secretOfApp(String app, String administrator) {
    return hmac(administrator, "app " + app);
  }

  /** Returns the secret of a {@link TokenKind#SUDO} token. */
  public static String secretOfSudoUser(String user, String administrator) {
    return hmac(administrator, "sudo " + user);
  }

  private static String hmac(String key, String text) {
    return Hashing.hmacSha256(key.getBytes(StandardCharsets.UTF_8))
        .hashString(text, StandardCharsets.UTF_8)
        .toString();
  }

  /** Returns the ID by which a client can name a token to a program that it does not trust yet. */
  public static String idOf(String hash) {
    return hash(hash);
  }

  /** Returns the valid token with an {@linkplain #idOf ID}. */
  public Optional<Token> findById(String id) {
    return Streams.concat(Stream.of(administratorToken()), stored(), derived())
        .filter(token -> idOf(token.hash()).equals(id) && isValid(token))
        .findAny();
  }

  /**
   * Returns the proof that the replica at a URL knows the hash of a token. It includes the URL, so
   * that a program at another address cannot pass the challenge on to a replica.
   */
  public static String proof(String hash, String challenge, String url) {
    return hmac(hash, challenge + " " + url);
  }

  /**
   * Returns whether a token may give this replica code to run. If the replica was started with
   * sudo, the code would run as root. So no token may do that which the programs of that user can
   * read without sudo, from a file or from a browser.
   */
  public boolean mayInstallCode(Token token) {
    return sudoUser.isEmpty() || token.kind() == TokenKind.FILE || token.kind() == TokenKind.ISSUED;
  }

  /** Returns whether a token comes from the file of this replica, or is a login of such a token. */
  public boolean comesFromFile(Token token) {
    return token.maker().flatMap(this::find).orElse(token).kind() != TokenKind.ISSUED;
  }

  private Stream<Token> derived() {
    String key = administrator.get();
    return Stream.concat(
        sudoUser.stream()
            .map(user ->
                unstored(
                    secretOfSudoUser(user, key),
                    "sudo:" + user,
                    Role.ADMINISTRATOR,
                    TokenKind.SUDO)),
        network.view().configuration().keySet().stream()
            .flatMap(each -> DesiredApp.appOf(each).stream())
            .map(app ->
                unstored(secretOfApp(app, key), "app:" + app, Role.OPERATOR, TokenKind.APP)));
  }

  private static Token unstored(String secret, String name, Role role, TokenKind kind) {
    return new Token(hash(secret), name, role, kind, Optional.empty(), Optional.empty());
  }

  private boolean isValid(Token token) {
    return token.isValidAt(clock.instant())
        && token.maker().map(hash -> find(hash).isPresent()).orElse(true);
  }

  private Token administratorToken() {
    return unstored(administrator.get(), ADMIN, Role.ADMINISTRATOR, TokenKind.FILE);
  }

  /** Returns all valid tokens, by name. */
  public List<Token> list() {
    return Stream.concat(Stream.of(administratorToken()), stored())
        .filter(this::isValid)
        .sorted(Comparator.comparing(Token::name).thenComparing(Token::kind))
        .toList();
  }

  private Stream<Token> stored() {
    return network.view().configuration().entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(KEY_PREFIX))
        .flatMap(entry ->
            Token.parse(entry.getKey().substring(KEY_PREFIX.length()), entry.getValue()).stream());
  }

  /**
   * Creates a token. The future fails with a {@link CommandRejectedException} if the name is
   * already in use.
   */
  public CompletableFuture<Created> issue(String name, Role role, Optional<Duration> lifetime) {
    List<Token> all = list();
    if (all.stream().anyMatch(token -> token.name().equals(name))) {
      return refused("there is a token named " + name + ". Revoke it first");
    } else if (all.stream().filter(token -> token.kind() == TokenKind.ISSUED).count()
        >= MAX_ISSUED) {
      return refused("there are " + MAX_ISSUED + " tokens. Revoke one first");
    }
    return create(name, role, TokenKind.ISSUED, lifetime.map(now()::plus), Optional.empty());
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.SECONDS);
  }

  private static <T> CompletableFuture<T> refused(String reason) {
    return CompletableFuture.failedFuture(new CommandRejectedException(reason));
  }

  /**
   * Creates the token for a login link. It has the role of the token that creates it, and never
   * expires later than that token.
   */
  public CompletableFuture<Created> link(Token maker) {
    if (maker.maker().isPresent()) {
      return refused("a login cannot create another one. Use a token");
    }
    Instant latestExpiry = now().plus(LOGIN_LIFETIME);
    List<Token> oldest =
        stored()
            .filter(token -> token.name().equals(maker.name()) && token.kind() != TokenKind.ISSUED)
            .sorted(
                Comparator.comparing((Token token) -> token.expires().orElse(latestExpiry))
                    .reversed())
            .skip(MAX_LOGINS - 1)
            .toList();
    Optional<Instant> expires =
        Optional.of(maker.expires().filter(latestExpiry::isAfter).orElse(latestExpiry));
    return revoke(oldest)
        .thenCompose(revoked ->
            create(maker.name(), maker.role(), TokenKind.LINK, expires, Optional.of(maker.hash())));
  }

  /**
   * Exchanges the token of a login link for a session token. A link works only once, so all other
   * attempts fail with a {@link StaleVersionException}.
   */
  public CompletableFuture<Created> session(Token link) {
    return commit(new ReplaceConfiguration(KEY_PREFIX + link.hash(), link.text(), Optional.empty()))
        .thenCompose(used ->
            create(link.name(), link.role(), TokenKind.SESSION, link.expires(), link.maker()));
  }

  private CompletableFuture<Created> create(
      String name, Role role, TokenKind kind, Optional<Instant> expires, Optional<String> maker) {
    String secret = Credentials.newToken();
    Token token = new Token(hash(secret), name, role, kind, expires, maker);
    return remove(stored().filter(old -> !old.isValidAt(clock.instant())).toList())
        .thenCompose(
            cleanedUp -> commit(new SetConfiguration(KEY_PREFIX + token.hash(), token.text())))
        .thenApply(done -> new Created(token, secret));
  }

  /** Returns the part of a configuration that holds the issued tokens, for a backup. */
  public static Map<String, String> issuedIn(Map<String, String> configuration) {
    return Maps.filterEntries(configuration, entry -> issuedName(entry).isPresent());
  }

  private static Optional<String> issuedName(Map.Entry<String, String> entry) {
    return Optional.of(entry.getKey())
        .filter(key -> key.startsWith(KEY_PREFIX))
        .flatMap(key -> Token.parse(key.substring(KEY_PREFIX.length()), entry.getValue()))
        .filter(token -> token.kind() == TokenKind.ISSUED)
        .map(Token::name);
  }

  /**
   * Returns the tokens of a backup that a cluster should get. That is none if the cluster has ever
   * revoked one, because a revoked token must not return. A name that is in use keeps its token.
   */
  public static Map<String, String> toRestore(
      Map<String, String> saved, Map<String, String> current) {
    Set<String> names =
        current.entrySet().stream()
            .flatMap(entry -> issuedName(entry).stream())
            .collect(Collectors.toSet());
    return current.containsKey(REVOKED_KEY)
        ? Map.of()
        : Maps.filterEntries(
            saved, entry -> issuedName(entry).filter(name -> !names.contains(name)).isPresent());
  }

  /** Removes stored tokens. */
  public CompletableFuture<Void> revoke(List<Token> tokens) {
    return tokens.stream().anyMatch(token -> token.kind() == TokenKind.ISSUED)
        ? commit(new SetConfiguration(REVOKED_KEY, "true")).thenCompose(_ -> remove(tokens))
        : remove(tokens);
  }

  private CompletableFuture<Void> remove(List<Token> tokens) {
    return Async.allOf(
        tokens.stream()
            .map(token -> commit(new RemoveConfiguration(KEY_PREFIX + token.hash())))
            .toList());
  }

  private CompletableFuture<Void> commit(NetworkCommand command) {
    return network.submit(command).thenCompose(receipt -> network.await(receipt, APPLY_TIMEOUT));
  }
}
