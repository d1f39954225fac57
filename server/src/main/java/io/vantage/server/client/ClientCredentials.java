package io.vantage.server.client;

import com.google.common.base.Throwables;
import io.vantage.cluster.tls.Tls;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.AccessApi;
import io.vantage.server.api.cluster.AccessApi.LocalResponse;
import io.vantage.server.local.LocalCluster;
import io.vantage.server.security.Credentials;
import io.vantage.server.security.Pem;
import io.vantage.server.security.Tokens;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Finds the token and the CA certificate that a client needs for a replica.
 *
 * <p>The environment variables {@code VANTAGE_TOKEN} and {@code VANTAGE_CA} take precedence.
 * Without them, the client asks a replica on this machine where its token file is. For a replica on
 * another machine, it looks in {@code ~/.vantage/hosts}.
 */
public final class ClientCredentials {
  private ClientCredentials() {}

  /**
   * Returns the token for a replica. The result is empty if this user has no token, or if the token
   * would be sent unencrypted to another machine, or to a program that has not proved to know it.
   *
   * @param timeout the time to wait for the replica's response
   * @throws IOException if a replica on this machine does not respond
   */
  public static Optional<String> token(String url, Duration timeout) throws IOException {
    return token(url, timeout, /* isNamed= */ false);
  }

  /**
   * Does the same as {@link #token(String, Duration)}.
   *
   * @param isNamed whether the user has chosen the URL. It then gets {@code VANTAGE_TOKEN} without
   *     a proof, because it may be a tunnel to a replica with another address
   */
  static Optional<String> token(String url, Duration timeout, boolean isNamed) throws IOException {
    URI uri = URI.create(url);
    Optional<String> given = variable("VANTAGE_TOKEN");
    if (uri.getScheme().equals("https")) {
      return given.or(() -> tryReadToken(ofHost(uri).tokenFile()));
    }
    InetAddress address = InetAddress.getByName(uri.getHost());
    if (!address.isLoopbackAddress()) {
      return Optional.empty();
    } else if (given.isPresent() && isNamed) {
      return given;
    }
    String challenge = UUID.randomUUID().toString();
    InetSocketAddress replica =
        new InetSocketAddress(address, uri.getPort() < 0 ? 80 : uri.getPort());
    AccessApi access = new ApiClient(List.of(url), timeout).of(AccessApi.class);
    try {
      return given.isPresent()
          ? given.filter(token -> knows(access, token, challenge, replica))
          : tokenInFile(access.getLocal(challenge), challenge, replica);
    } catch (ApiException e) {
      if (e.status() == ApiException.TIMEOUT) {
        throw new IOException("no response in time", e);
      } else if (e.status() == ApiException.UNAVAILABLE && given.isPresent()) {
        throw new IOException(e.getMessage(), e); // Another replica may know the token.
      }
      return Optional.empty(); // The request itself will report that no replica runs there.
    }
  }

  private static boolean knows(
      AccessApi access, String token, String challenge, InetSocketAddress replica) {
    String hash = Tokens.hash(token);
    return access
        .getProof(Tokens.idOf(hash), challenge)
        .proof()
        .equals(Tokens.proof(hash, challenge, Credentials.urlOf(replica)));
  }

  private static Optional<String> tokenInFile(
      LocalResponse local, String challenge, InetSocketAddress replica) {
    List<String> proofs = List.of(local.proof(), local.sudoProof().orElse(""));
    return local.tokenFiles().stream()
        .flatMap(file -> tryReadToken(Path.of(file)).stream())
        .filter(token -> proofs.contains(Credentials.proof(token, challenge, replica)))
        .findFirst();
  }

  /**
   * Returns the value of an environment variable. An empty value counts as set. Otherwise, a script
   * whose {@code vantage token create} failed would fall back to the administrator's token.
   */
  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).map(String::strip);
  }

  private static Optional<String> tryReadToken(Path file) {
    try {
      boolean plausible = Files.isRegularFile(file) && Files.size(file) <= 1024;
      return plausible ? Optional.of(Credentials.tokenIn(file)) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Credentials ofHost(URI uri) {
    return new Credentials(LocalCluster.credentialsFor(uri.getHost().replaceAll("[\\[\\]]", "")));
  }

  /**
   * Makes a connection trust the cluster's CA, if its certificate is available. Otherwise, the
   * connection trusts the system's CAs.
   */
  static void trust(HttpsURLConnection connection) throws IOException {
    Path known =
        ofHost(URI.create(connection.getURL().toString())).certificate(Credentials.AUTHORITY);
    Optional<Path> file =
        variable("VANTAGE_CA")
            .filter(name -> !name.isEmpty())
            .map(Path::of)
            .or(() -> Optional.of(known).filter(Files::exists));
    if (file.isPresent()) {
      try {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {Tls.trusting(Pem.certificates(file.get()))}, null);
        connection.setSSLSocketFactory(tls.getSocketFactory());
      } catch (GeneralSecurityException | IOException e) {
        throw ApiException.forbidden("the authority cannot be used: " + e.getMessage());
      }
    }
  }

  /** Returns the error for a replica whose certificate has been rejected. */
  static ApiException untrusted(String url, IOException cause) {
    String reason =
        Throwables.getCausalChain(cause).stream()
                .anyMatch(each ->
                    each instanceof CertPathBuilderException
                        || each instanceof CertPathValidatorException)
            ? "its authority is unknown, or its certificate has expired. VANTAGE_CA must name the cluster's ca.crt"
            : "its certificate is not for this host. 'vantage certificate issue' adds one";
    return ApiException.forbidden("cannot trust " + url + ": " + reason);
  }

  /** Returns the error for a request whose token a replica has rejected. */
  static ApiException refusedBy(String url) {
    String advice = url.startsWith("https") ? "Set" : "Use sudo, or set";
    return ApiException.unauthorized(
        variable("VANTAGE_TOKEN").isPresent()
            ? url + " refuses the token in VANTAGE_TOKEN: it is empty, unknown, revoked or expired"
            : "this user has no valid token for %s. %s VANTAGE_TOKEN (see 'vantage token --help')"
                .formatted(url, advice));
  }
}
