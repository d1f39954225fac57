package io.vantage.server.http;

import io.vantage.cluster.tls.Tls;
import io.vantage.server.security.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Gives the HTTP server the replica's certificate, and a renewed one without a restart. */
public final class Https {
  private Https() {}

  public static SslContextFactory.Server context(Identity identity) {
    SslContextFactory.Server factory = new SslContextFactory.Server();
    use(identity.keys(), factory);
    identity.onChange(keys -> {
      try {
        factory.reload(same -> use(keys, same));
      } catch (Exception e) {
        throw new IllegalStateException("HTTPS cannot use the new certificate", e);
      }
    });
    return factory;
  }

  private static void use(Identity.Keys keys, SslContextFactory factory) {
    try {
      KeyStore store = KeyStore.getInstance(Tls.IN_MEMORY);
      store.load(null, null);
      store.setKeyEntry(
          "replica", keys.key(), new char[0], keys.chain().toArray(X509Certificate[]::new));
      factory.setKeyStore(store);
      factory.setKeyStorePassword("");
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("HTTPS cannot use the certificate", e);
    }
  }
}
