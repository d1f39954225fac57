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
 * The certificate authority (CA) of a cluster. It issues X.509 certificates (RFC 5280) for keys on
 * the curve P-256. A renewed certificate keeps its key, so that only one file changes.
 */
public final class Authority {
  /**
   * The default validity of a certificate. It is the maximum that browsers accept from a private
   * CA.
   */
  public static final int DAYS = 825;

  private static final Duration CA_VALIDITY = Duration.ofDays(20 * 365);

  /**
   * The time by which certificates are backdated, so that machines with slow clocks accept them.
   */
  private static final Duration CLOCK_SKEW = Duration.ofDays(1);

  /**
   * The prefix of the subject name of a switch. It contains a space, so the name can never equal
   * the name of a replica.
   */
  private static final String SWITCH_PREFIX = "switch ";

  private final Credentials files;
  private final X509Certificate caCertificate;
  private final PrivateKey key;

  /** Opens the CA in a directory. Its certificate is the first one in {@code ca.crt}. */
  public Authority(Credentials files) throws IOException {
    this.files = files;
    this.caCertificate = Pem.certificates(files.certificate(Credentials.AUTHORITY)).get(0);
    this.key = Pem.key(files.key(Credentials.AUTHORITY), caCertificate);
  }

  /** Creates a new CA in a directory. */
  public static Authority create(Credentials files) throws IOException {
    KeyPair pair = newKey(files.key(Credentials.AUTHORITY));
    X500Name name = name("Vantage CA " + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
    X509v3CertificateBuilder builder = builder(name, name, pair.getPublic(), CA_VALIDITY);
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    sign(builder, pair.getPrivate(), files.certificate(Credentials.AUTHORITY));
    return new Authority(files);
  }

  /**
   * Issues or renews the certificate of a replica.
   *
   * @param hosts the host names and addresses for HTTPS. Those of an existing certificate are kept.
   */
  public void issueToReplica(String name, Collection<String> hosts, int days) throws IOException {
    Set<String> all = new TreeSet<>(List.of("localhost", "127.0.0.1"));
    hosts.forEach(host -> all.add(Credentials.normalizeHost(host)));
    Optional<X509Certificate> old = existing(name, name);
    if (old.isPresent()) {
      all.addAll(Credentials.hostsIn(old.get()));
    }
    GeneralName[] alternativeNames = all.stream().map(Authority::host).toArray(GeneralName[]::new);
    X509v3CertificateBuilder builder =
        leaf(name, name, days, KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth);
    builder.addExtension(
        Extension.subjectAlternativeName, false, new GeneralNames(alternativeNames));
    sign(builder, key, files.certificate(name));
  }

  /**
   * Issues or renews the certificate of a switch. The switch cannot use it to impersonate a replica
   * or a controller.
   */
  public void issueToSwitch(String name, int days) throws IOException {
    sign(
        leaf(name, SWITCH_PREFIX + name, days, KeyPurposeId.id_kp_clientAuth),
        key,
        files.certificate(name));
  }

  /** Renews a certificate. Returns false if this CA has not issued a certificate with this name. */
  public boolean renew(String name, int days) throws IOException {
    if (!Files.exists(files.certificate(name))) {
      return false;
    }
    X509Certificate old = Pem.certificates(files.certificate(name)).get(0);
    if (old.equals(caCertificate)
        || !old.getIssuerX500Principal().equals(caCertificate.getSubjectX500Principal())) {
      return false;
    } else if (hasSubject(old, SWITCH_PREFIX + name)) {
      issueToSwitch(name, days);
    } else {
      issueToReplica(name, List.of(), days);
    }
    return true;
  }

  private X509v3CertificateBuilder leaf(String name, String subject, int days, KeyPurposeId... uses)
      throws IOException {
    Optional<X509Certificate> old = existing(name, subject);
    PublicKey publicKey =
        old.isPresent() && Files.exists(files.key(name))
            ? old.get().getPublicKey()
            : newKey(files.key(name)).getPublic();
    X500Name issuer = X500Name.getInstance(caCertificate.getSubjectX500Principal().getEncoded());
    return builder(issuer, name(subject), publicKey, Duration.ofDays(days))
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(uses))
        .addExtension(
            Extension.authorityKeyIdentifier,
            false,
            identifiers().createAuthorityKeyIdentifier(caCertificate.getPublicKey()));
  }

  private Optional<X509Certificate> existing(String name, String subject) throws IOException {
    Path file = files.certificate(name);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    X509Certificate old = Pem.certificates(file).get(0);
    if (!hasSubject(old, subject)) {
      throw new IOException(
          "%s is the certificate of %s. Choose another name"
              .formatted(file, old.getSubjectX500Principal()));
    }
    return Optional.of(old);
  }

  private static boolean hasSubject(X509Certificate certificate, String name) {
    return Tls.nameIn(certificate).equals(name);
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, PublicKey publicKey, Duration validity)
      throws IOException {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, new SecureRandom()),
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(now.plus(validity)),
            subject,
            publicKey)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            identifiers().createSubjectKeyIdentifier(publicKey));
  }

  private static JcaX509ExtensionUtils identifiers() throws IOException {
    try {
      return new JcaX509ExtensionUtils();
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java cannot hash keys", e);
    }
  }

  private static void sign(X509v3CertificateBuilder builder, PrivateKey signer, Path file)
      throws IOException {
    try {
      var signature = new JcaContentSignerBuilder(Pem.signatureOf(signer)).build(signer);
      Pem.write(file, Pem.CERTIFICATE, builder.build(signature).getEncoded());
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

  private static X500Name name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
  }

  private static GeneralName host(String host) {
    return new GeneralName(
        InetAddresses.isInetAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
  }
}
