package io.vantage.cluster.tls;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Helper methods for all uses of TLS: between replicas, with switches, and for HTTPS. */
public final class Tls {
  /**
   * The type of in-memory key stores. The JDK's default type is not used, because it takes 0.1 s to
   * encrypt a key.
   */
  public static final String IN_MEMORY = "JKS";

  private static final int MAX_REASON_LENGTH = 200;

  private Tls() {}

  /** Returns a trust manager that accepts valid certificates signed by one of these authorities. */
  public static X509TrustManager trusting(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(IN_MEMORY);
    store.load(null, null);
    for (X509Certificate each : authorities) {
      store.setCertificateEntry(Integer.toString(store.size()), each);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  /** Returns the common name in a certificate, or an empty string unless there is exactly one. */
  public static String nameIn(X509Certificate certificate) {
    try {
      List<Rdn> names =
          new LdapName(certificate.getSubjectX500Principal().getName())
              .getRdns().stream().filter(part -> part.getType().equalsIgnoreCase("CN")).toList();
      return names.size() == 1 ? names.get(0).getValue().toString() : "";
    } catch (InvalidNameException e) {
      return "";
    }
  }

  /**
   * Returns why a connection failed, in a form that is safe to log. The text may come from the
   * remote end.
   */
  public static String reason(Throwable failure) {
    String text = String.valueOf(Throwables.getRootCause(failure).getMessage());
    return Ascii.truncate(text, MAX_REASON_LENGTH, "...").replaceAll("\\p{Cntrl}", " ");
  }
}
