package io.vantage.server.http;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.vantage.cluster.tls.Tls;
import io.vantage.server.security.Identity;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** Gives the HTTP server the replica's certificate, and a renewed one without a restart. */
public final class Https {
  private Https() {}

  /** Returns the TLS settings for the next connection. */
  public static Supplier<SslContext> contexts(Identity identity) {
    AtomicReference<SslContext> current = new AtomicReference<>(contextFor(identity.keys()));
    identity.onChange(keys -> current.set(contextFor(keys)));
    return current::get;
  }

  private static SslContext contextFor(Identity.Keys keys) {
    try {
      return SslContextBuilder.forServer(keys.key(), keys.chain())
          .keyStoreType(Tls.IN_MEMORY)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException("HTTPS cannot use the certificate", e);
    }
  }
}
