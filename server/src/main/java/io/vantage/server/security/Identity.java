package io.vantage.server.security;

import com.google.common.collect.Streams;
import io.vantage.cluster.Replica;
import io.vantage.cluster.tls.PeerTls;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.local.LocalCluster;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate, the private key and the administrator's token of a running replica. They are
 * reloaded when their files change. If the key of the certificate authority is available, the
 * replica issues and renews its own certificate.
 *
 * <p>Only one thread may call {@link #refresh}. Any thread may read.
 */
public final class Identity {
  private static final Logger LOG = LoggerFactory.getLogger(Identity.class);
  private static final Optional<String> SUDO_USER = LocalCluster.sudoUser();
  private static final Path SUDO_TOKENS = Path.of("/run/vantage");

  /**
   * The key material for TLS.
   *
   * @param chain the certificate chain, starting with the certificate of the key
   * @param authorities the trusted CA certificates
   */
  public record Keys(
      PrivateKey key, List<X509Certificate> chain, List<X509Certificate> authorities) {}

  /** The TLS settings for the connections between replicas. */
  public final PeerTls peers;

  private final ReplicaSettings settings;
  private final Credentials files;
  private final Reloading<Keys> keys;
  private final Reloading<String> token;
  private final List<Consumer<Keys>> listeners = new CopyOnWriteArrayList<>();
  private final WarningLimiter dailyWarnings = new WarningLimiter(LOG, 1, Duration.ofDays(1));
  private volatile Optional<Path> sudoTokenFile = Optional.empty();

  /**
   * Reads the credentials. For a cluster that runs only on this machine, missing files are created
   * first.
   *
   * @param peers receives the keys, now and whenever they change
   * @throws IOException if a file is missing or invalid. The message names the file.
   */
  public Identity(ReplicaSettings settings, PeerTls peers) throws IOException {
    this.settings = settings;
    this.peers = peers;
    this.files = credentialsOf(settings);
    if (needsIssuing()) {
      issue();
    }
    String name = settings.replica().name();
    keys =
        new Reloading<>(
            List.of(
                files.certificate(name), files.key(name), files.certificate(Credentials.AUTHORITY)),
            this::load);
    token = new Reloading<>(List.of(files.tokenFile()), files::token);
    for (Path secret : List.of(files.key(name), files.tokenFile())) {
      if (Files.getPosixFilePermissions(secret).contains(PosixFilePermission.OTHERS_READ)) {
        LOG.warn("every user may read {}. Protect it with 'chmod o-r {}'", secret, secret);
      }
    }
    writeTokenOfSudoUser();
  }

  private static Credentials credentialsOf(ReplicaSettings settings) throws IOException {
    if (settings.credentials().isEmpty() && !settings.isOnOneMachine()) {
      throw new IOException(
          "replicas on several machines need certificates: put ca.crt, admin.token, %s.crt and %1$s.key from 'vantage cluster init' beside the configuration file"
              .formatted(settings.replica()));
    }
    return new Credentials(
        settings.credentials().orElseGet(() -> LocalCluster.credentials(settings.dataDirectory())));
  }

  private Keys load() throws IOException {
    String name = settings.replica().name();
    Path file = files.certificate(name);
    List<X509Certificate> chain = Pem.certificates(file);
    Keys loaded =
        new Keys(
            Pem.key(files.key(name), chain.get(0)),
            chain,
            Pem.certificates(files.certificate(Credentials.AUTHORITY)));
    try {
      peers.use(settings.replica(), loaded.key, loaded.chain, loaded.authorities);
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " cannot be used: " + e.getMessage(), e);
    }
    return loaded;
  }

  private boolean needsIssuing() throws IOException {
    if (!Files.exists(files.certificate(Credentials.AUTHORITY))) {
      return settings.isOnOneMachine();
    }
    return files.canIssue()
        && (!Files.exists(files.tokenFile())
            || needsCertificate(settings.replica().name(), hosts()));
  }

  private boolean needsCertificate(String name, Set<String> hosts) throws IOException {
    if (!Files.exists(files.certificate(name)) || !Files.exists(files.key(name))) {
      return true;
    }
    X509Certificate current = Pem.certificates(files.certificate(name)).get(0);
    return Credentials.expiresSoon(current) || !Credentials.hostsIn(current).containsAll(hosts);
  }

  /** Returns the names at which other machines reach this replica by HTTPS. */
  private Set<String> hosts() {
    Stream<String> own =
        settings.members().stream()
            .filter(member -> member.id().equals(settings.replica()))
            .map(Replica::host);
    return Streams.concat(own, Stream.of(settings.http().bind()), settings.http().names().stream())
        .map(Credentials::normalizeHost)
        .filter(
            host -> !ReplicaSettings.isLoopback(host) && !Set.of("0.0.0.0", "::").contains(host))
        .collect(Collectors.toSet());
  }

  /**
   * Creates or renews the credentials. A file lock serializes replicas that start at the same time,
   * and the first replica creates the files for all of them.
   */
  private void issue() throws IOException {
    Files.createDirectories(files.directory());
    synchronized (Identity.class) {
      try (FileChannel lock =
          FileChannel.open(
              files.directory().resolve(".lock"),
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
        lock.lock();
        if (!needsIssuing()) {
          return;
        }
        Authority authority =
            Files.exists(files.certificate(Credentials.AUTHORITY))
                ? new Authority(files)
                : Authority.create(files);
        files.createToken();
        for (Replica member : settings.members()) {
          String name = member.id().name();
          Set<String> hosts = member.id().equals(settings.replica()) ? hosts() : Set.of();
          if (needsCertificate(name, hosts)) {
            authority.issueToReplica(name, hosts, Authority.DAYS);
          }
        }
      }
    }
  }

  /**
   * Writes a token for the user who started a local replica with sudo, as Mininet requires. That
   * user can then run commands without sudo, except those that would run code as root.
   */
  private void writeTokenOfSudoUser() {
    if (sudoUser().isEmpty()) {
      return;
    }
    String user = sudoUser().get();
    String secret = Tokens.secretOfSudoUser(user, token());
    Path file = SUDO_TOKENS.resolve(user + "-" + Tokens.hash(secret).substring(0, 8) + ".token");
    try {
      Files.createDirectories(SUDO_TOKENS);
      Files.setPosixFilePermissions(SUDO_TOKENS, PosixFilePermissions.fromString("rwxr-xr-x"));
      PrivateFiles.write(file, secret + "\n");
      var users = file.getFileSystem().getUserPrincipalLookupService();
      Files.setOwner(file, users.lookupPrincipalByName(user));
      sudoTokenFile = Optional.of(file);
    } catch (IOException e) {
      LOG.warn("commands need sudo, since {} cannot be written: {}", file, e.toString());
    }
  }

  /**
   * Reloads changed files. If the certificate expires soon, renews it or logs a warning. This
   * method may block.
   */
  public void refresh() {
    X509Certificate own = keys().chain.get(0);
    try {
      if (Credentials.expiresSoon(own) && needsIssuing()) {
        issue();
      }
    } catch (IOException e) {
      dailyWarnings.warn("cannot renew the certificate: {}", e.toString());
    }
    if (keys.refresh()) {
      listeners.forEach(listener -> listener.accept(keys()));
    } else if (Credentials.expiresSoon(own)) {
      dailyWarnings.warn(
          "this replica's certificate expires at {}. See 'vantage certificate list --help'",
          own.getNotAfter().toInstant());
    }
    if (token.refresh()) {
      writeTokenOfSudoUser();
    }
  }

  /** Returns the reason why changed files could not be loaded, if there is one. */
  public Optional<String> failure() {
    return keys.failure().or(token::failure);
  }

  public Keys keys() {
    return keys.get();
  }

  /** Calls a listener, on the refreshing thread, whenever there are new keys. */
  public void onChange(Consumer<Keys> listener) {
    listeners.add(listener);
  }

  /** Returns the user who has started this replica with sudo, unless it has its own credentials. */
  public Optional<String> sudoUser() {
    return SUDO_USER.filter(user -> settings.credentials().isEmpty());
  }

  /** Returns the administrator's token. */
  public String token() {
    return token.get();
  }

  /**
   * Returns the files with the tokens of the administrator and of the user of sudo. Local commands
   * read the first one that they have permission for.
   */
  public List<Path> tokenFiles() {
    return Stream.concat(Stream.of(files.tokenFile()), sudoTokenFile.stream()).toList();
  }

  /** Returns the file with the trusted CA certificates. */
  public Path authorityFile() {
    return files.certificate(Credentials.AUTHORITY).toAbsolutePath();
  }
}
