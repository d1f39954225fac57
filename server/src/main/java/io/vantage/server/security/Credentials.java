package io.vantage.server.security;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A directory with the credentials of a cluster. It contains {@code ca.crt}, {@code admin.token},
 * and a {@code NAME.crt} and {@code NAME.key} for each replica and switch. A directory in which
 * certificates are issued also contains {@code ca.key}.
 */
public record Credentials(Path directory) {
  /** The name of the certificate authority's files. */
  public static final String AUTHORITY = "ca";

  /** A certificate should be renewed when it expires within this time. */
  public static final Duration RENEWAL_PERIOD = Duration.ofDays(30);

  private static final Pattern TOKEN = Pattern.compile("[\\w.~+/=-]{32,200}");

  public Path certificate(String name) {
    return directory.resolve(name + ".crt");
  }

  public Path key(String name) {
    return directory.resolve(name + ".key");
  }

  public Path tokenFile() {
    return directory.resolve("admin.token");
  }

  /** Returns whether certificates can be issued here. */
  public boolean canIssue() {
    return Files.exists(key(AUTHORITY));
  }

  /** Returns the administrator's token. */
  public String token() throws IOException {
    return tokenIn(tokenFile());
  }

  /**
   * Reads the token in a file.
   *
   * @throws IOException if the file is missing or invalid. The message names the file.
   */
  public static String tokenIn(Path file) throws IOException {
    String token = new String(Pem.read(file), StandardCharsets.US_ASCII).strip();
    if (!TOKEN.matcher(token).matches()) {
      throw new IOException(
          file + " must have a token of 32 to 200 characters, as from 'openssl rand -hex 32'");
    }
    return token;
  }

  /** Creates the administrator's token, unless there is one. */
  public void createToken() throws IOException {
    if (!Files.exists(tokenFile())) {
      PrivateFiles.write(tokenFile(), newToken() + "\n");
    }
  }

  /** Returns a new token with 256 random bits. Its prefix lets secret scanners recognize it. */
  static String newToken() {
    byte[] bits = new byte[32];
    new SecureRandom().nextBytes(bits);
    return "vantage_" + HexFormat.of().formatHex(bits);
  }

  /**
   * Returns the proof that a replica knows a token. It is the HMAC-SHA256 of a challenge and the
   * replica's address. Clients check the proof, so that they never send the token to another
   * program that listens on the replica's port.
   */
  public static String proof(String token, String challenge, InetSocketAddress replica) {
    String address = HexFormat.of().formatHex(replica.getAddress().getAddress());
    return Hashing.hmacSha256(token.getBytes(StandardCharsets.US_ASCII))
        .hashString(challenge + " " + address + " " + replica.getPort(), StandardCharsets.UTF_8)
        .toString();
  }

  /** Returns the URL of plain HTTP that a {@linkplain Tokens#proof proof} has for an address. */
  public static String urlOf(InetSocketAddress replica) {
    return "http://" + InetAddresses.toUriString(replica.getAddress()) + ":" + replica.getPort();
  }

  /** Returns the sorted names of all certificates in the directory. */
  public List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".crt"))
          .map(name -> name.substring(0, name.lastIndexOf('.')))
          .sorted()
          .toList();
    }
  }

  /** Returns the host names and addresses for which a certificate is valid. */
  public static Set<String> hostsIn(X509Certificate certificate) throws IOException {
    try {
      return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
          .flatMap(Collection::stream)
          .map(name -> normalizeHost(name.get(1).toString()))
          .collect(Collectors.toCollection(TreeSet::new));
    } catch (CertificateException e) {
      throw new IOException(certificate.getSubjectX500Principal() + ": " + e.getMessage(), e);
    }
  }

  static String normalizeHost(String host) {
    return InetAddresses.isInetAddress(host)
        ? InetAddresses.toAddrString(InetAddresses.forString(host))
        : Ascii.toLowerCase(host);
  }

  /** Returns whether a certificate is due for renewal. */
  public static boolean expiresSoon(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().isBefore(Instant.now().plus(RENEWAL_PERIOD));
  }
}
