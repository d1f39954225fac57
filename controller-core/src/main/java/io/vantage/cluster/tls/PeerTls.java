package io.vantage.cluster.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProtocols;
import io.vantage.cluster.ReplicaId;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Provides mutual TLS 1.3 between replicas. A replica is identified by the common name in its
 * certificate, not by its address. Thread-safe.
 */
public final class PeerTls {
  /**
   * The first byte of a TLS handshake. An unencrypted frame never starts with this byte, because
   * its length field would then exceed the frame size limit.
   */
  public static final int HANDSHAKE = 22;

  private record Contexts(SslContext server, SslContext client) {}

  private final Map<ReplicaId, X509Certificate> seen = new ConcurrentHashMap<>();
  private volatile Optional<Contexts> contexts = Optional.empty();
  private final boolean required;

  /** Creates TLS without an identity. Call {@link #use} before the first connection. */
  public PeerTls() {
    this(true);
  }

  private PeerTls(boolean required) {
    this.required = required;
  }

  /**
   * Returns an instance that uses plain TCP, for tests and benchmarks that have no certificates.
   */
  public static PeerTls plaintext() {
    return new PeerTls(false);
  }

  /**
   * Sets the identity for new connections. Open connections are not affected.
   *
   * @param chain the certificate chain, starting with this replica's certificate
   * @param authorities the trusted certificate authorities
   * @throws GeneralSecurityException if the other replicas would refuse this identity
   */
  public void use(
      ReplicaId local,
      PrivateKey key,
      List<X509Certificate> chain,
      List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    NameCheck trust = new NameCheck(Tls.trusting(authorities));
    trust.requireReplica(local, chain.toArray(X509Certificate[]::new));
    SslContextBuilder server =
        SslContextBuilder.forServer(key, chain).clientAuth(ClientAuth.REQUIRE);
    // NameCheck compares the replica's name. Netty would also treat it as a host name.
    SslContextBuilder client =
        SslContextBuilder.forClient().keyManager(key, chain).endpointIdentificationAlgorithm(null);
    contexts = Optional.of(new Contexts(build(server, trust), build(client, trust)));
  }

  private static SslContext build(SslContextBuilder side, NameCheck trust) throws IOException {
    return side.trustManager(trust)
        .protocols(SslProtocols.TLS_v1_3)
        .keyStoreType(Tls.IN_MEMORY)
        .build();
  }

  /** Returns the latest certificate of each replica that has used TLS with this one. */
  public Map<ReplicaId, X509Certificate> seen() {
    return Map.copyOf(seen);
  }

  /**
   * Returns the TLS handler for an outgoing connection. Its handshake fails unless the given
   * replica is at the other end.
   */
  public Optional<SslHandler> clientHandler(ReplicaId replica, ByteBufAllocator allocator) {
    return contexts.map(each -> each.client.newHandler(allocator, replica.name(), -1));
  }

  /** Returns the TLS handler for an incoming connection. */
  public Optional<SslHandler> serverHandler(ByteBufAllocator allocator) {
    return contexts.map(each -> each.server.newHandler(allocator));
  }

  /**
   * Checks, after the handshake, that the given replica is at the other end of a connection.
   *
   * @throws SSLPeerUnverifiedException if it is not
   */
  public void identify(ReplicaId replica, Channel channel) throws SSLPeerUnverifiedException {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      requireAllowed(false);
      return;
    }
    X509Certificate certificate =
        (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
    if (!Tls.nameIn(certificate).equals(replica.name())) {
      throw new SSLPeerUnverifiedException(wrongName(certificate, replica.name()));
    }
    seen.put(replica, certificate);
  }

  /** Throws if a connection is not encrypted but must be. */
  public void requireAllowed(boolean encrypted) throws SSLPeerUnverifiedException {
    if (!encrypted && required) {
      throw new SSLPeerUnverifiedException("it does not use TLS");
    }
  }

  private static String wrongName(X509Certificate certificate, String expected) {
    return "the certificate is that of '%s', not of %s"
        .formatted(Tls.nameIn(certificate), expected);
  }

  /** Checks the name of the remote replica during the handshake, before any data is sent to it. */
  private static final class NameCheck extends X509ExtendedTrustManager {
    private final X509TrustManager delegate;

    NameCheck(X509TrustManager delegate) {
      this.delegate = delegate;
    }

    /**
     * Checks that a certificate is valid for this replica, both as a TLS client and as a TLS
     * server.
     */
    void requireReplica(ReplicaId replica, X509Certificate[] chain) throws CertificateException {
      if (!Tls.nameIn(chain[0]).equals(replica.name())) {
        throw new CertificateException(wrongName(chain[0], replica.name()));
      }
      try {
        chain[0].checkValidity();
        delegate.checkClientTrusted(chain, "UNKNOWN");
        delegate.checkServerTrusted(chain, "UNKNOWN");
      } catch (CertificateException e) {
        throw new CertificateException(
            "it must be valid now, for TLS clients and servers, and signed by a trusted authority: "
                + Tls.reason(e),
            e);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      delegate.checkServerTrusted(chain, type);
      if (!Tls.nameIn(chain[0]).equals(engine.getPeerHost())) {
        throw new CertificateException(wrongName(chain[0], engine.getPeerHost()));
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("the name of the called replica is unknown");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      delegate.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return delegate.getAcceptedIssuers();
    }
  }
}
