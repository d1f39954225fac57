package io.vantage.server.security;

import com.google.common.net.InetAddresses;
import io.vantage.cluster.tls.Tls;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The certificate authority of a cluster. Issues X.509 certificates (RFC 5280) for keys on the
 * curve P-256. A certificate that exists is renewed for the same key, so only one file changes.
 */
public final class Authority {
  /** The longest that browsers accept from a private authority. */
  public static final int DAYS = 825;

  private static final Duration OWN_LIFE = Duration.ofDays(20 * 365);

  /** Certificates begin earlier by this, for machines whose clocks are behind. */
  private static final Duration SKEW = Duration.ofDays(1);

  /** With its space, the name of a switch is never that of a replica. */
  private static final String SWITCH = "switch ";

  private final Credentials files;
  private final X509Certificate own;
  private final PrivateKey key;

  /** Opens the authority in a directory; it is the first in {@code ca.crt}. */
  public Authority(Credentials files) throws IOException {
    this.files = files;
    this.own = Pem.certificates(files.certificate(Credentials.AUTHORITY)).get(0);
    this.key = Pem.key(files.key(Credentials.AUTHORITY), own);
  }

  /** Creates an authority in a directory. */
  public static Authority create(Credentials files) throws IOException {
    KeyPair pair = newKey(files.key(Credentials.AUTHORITY));
    X500Name name = name("Vantage CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
    X509v3CertificateBuilder draft = draft(name, name, pair.getPublic(), OWN_LIFE);
    draft.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
    draft.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    sign(draft, pair.getPrivate(), files.certificate(Credentials.AUTHORITY));
    return new Authority(files);
  }

  /**
   * Issues or renews the certificate of a replica.
   *
   * @param hosts names and addresses for HTTPS, besides those that it has already
   */
  public void issueToReplica(String name, Collection<String> hosts, int days) throws IOException {
    Set<String> all = new TreeSet<>(List.of("localhost", "127.0.0.1"));
    hosts.forEach(host -> all.add(Credentials.normal(host)));
    Optional<X509Certificate> old = existing(name, name);
    if (old.isPresent()) {
      all.addAll(Credentials.hostsIn(old.get()));
    }
    GeneralName[] alternatives = all.stream().map(Authority::host).toArray(GeneralName[]::new);
    X509v3CertificateBuilder draft =
        leaf(name, name, days, KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth);
    draft.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives));
    sign(draft, key, files.certificate(name));
  }

  /**
   * Issues or renews that of a switch, with which it can pose as neither replica nor controller.
   */
  public void issueToSwitch(String name, int days) throws IOException {
    sign(
        leaf(name, SWITCH + name, days, KeyPurposeId.id_kp_clientAuth),
        key,
        files.certificate(name));
  }

  /** Renews a certificate; returns false if this authority has not issued one of this name. */
  public boolean renew(String name, int days) throws IOException {
    if (!Files.exists(files.certificate(name))) {
      return false;
    }
    X509Certificate old = Pem.certificates(files.certificate(name)).get(0);
    if (old.equals(own) || !old.getIssuerX500Principal().equals(own.getSubjectX500Principal())) {
      return false;
    } else if (isOf(old, SWITCH + name)) {
      issueToSwitch(name, days);
    } else {
      issueToReplica(name, List.of(), days);
    }
    return true;
  }

  private X509v3CertificateBuilder leaf(String name, String subject, int days, KeyPurposeId... uses)
      throws IOException {
    Optional<X509Certificate> old = existing(name, subject);
    PublicKey holder =
        old.isPresent() && Files.exists(files.key(name))
            ? old.get().getPublicKey()
            : newKey(files.key(name)).getPublic();
    X500Name issuer = X500Name.getInstance(own.getSubjectX500Principal().getEncoded());
    return draft(issuer, name(subject), holder, Duration.ofDays(days))
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses))
        .addExtension(
            Extension.authorityKeyIdentifier,
            false,
            identifiers().createAuthorityKeyIdentifier(own.getPublicKey()));
  }

  private Optional<X509Certificate> existing(String name, String subject) throws IOException {
    Path file = files.certificate(name);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    X509Certificate old = Pem.certificates(file).get(0);
    if (!isOf(old, subject)) {
      throw new IOException(
          "%s is the certificate of %s; choose another name"
              .formatted(file, old.getSubjectX500Principal()));
    }
    return Optional.of(old);
  }

  private static boolean isOf(X509Certificate certificate, String name) {
    return Tls.nameIn(certificate).equals(name);
  }

  private static X509v3CertificateBuilder draft(
      X500Name issuer, X500Name subject, PublicKey holder, Duration life) throws IOException {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, new SecureRandom()),
            Date.from(now.minus(SKEW)),
            Date.from(now.plus(life)),
            subject,
            holder)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            identifiers().createSubjectKeyIdentifier(holder));
  }

  private static JcaX509ExtensionUtils identifiers() throws IOException {
    try {
      return new JcaX509ExtensionUtils();
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java cannot hash keys", e);
    }
  }

  private static void sign(X509v3CertificateBuilder draft, PrivateKey signer, Path file)
      throws IOException {
    try {
      var signature = new JcaContentSignerBuilder(Pem.signatureOf(signer)).build(signer);
      Pem.write(file, Pem.CERTIFICATE, draft.build(signature).getEncoded());
    } catch (OperatorCreationException e) {
      throw new IOException("cannot sign " + file + ": " + e.getMessage(), e);
    }
  }

  private static KeyPair newKey(Path file) throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair pair = generator.generateKeyPair();
      Pem.write(file, Pem.PRIVATE_KEY, pair.getPrivate().getEncoded());
      return pair;
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java cannot make keys on the curve P-256", e);
    }
  }

  private static X500Name name(String common) {
    return new X500NameBuilder().addRDN(BCStyle.CN, common).build();
  }

  private static GeneralName host(String host) {
    return new GeneralName(
        InetAddresses.isInetAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
