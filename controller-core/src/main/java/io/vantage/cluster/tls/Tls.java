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

/** What all uses of TLS share: between replicas, with switches, and for HTTPS. */
public final class Tls {
  /** The type for key stores in memory; the default one takes 0.1 s to protect a key. */
  public static final String IN_MEMORY = "JKS";

  private static final int LONGEST_REASON = 200;

  private Tls() {}

  /** Returns what checks that certificates are valid, and signed by one of these authorities. */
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

  /** Returns the common name in a certificate; an empty text unless it has exactly one. */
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

  /** Returns why a connection has failed, for the log; it may quote the other end. */
  public static String reason(Throwable failure) {
    String text = String.valueOf(Throwables.getRootCause(failure).getMessage());
    return Ascii.truncate(text, LONGEST_REASON, "...").replaceAll("\\p{Cntrl}", " ");
  }
}
