package io.muster.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Credentials from a certificate authority. A certificate is valid only for the node id that it names. */
final class PkiCredentials extends Credentials {
    private static final Integer DNS_NAME = 2;

    private final X509TrustManager authorities;

    private PkiCredentials(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> trusted)
            throws GeneralSecurityException {
        super(key, chain);
        Set<TrustAnchor> anchors = new HashSet<>();
        trusted.forEach(certificate -> anchors.add(new TrustAnchor(certificate, null)));
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, null);
        // A revocation check would wait for the network on the transport thread.
        parameters.setRevocationEnabled(false);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(parameters));
        this.authorities = (X509TrustManager) factory.getTrustManagers()[0];
    }

    static PkiCredentials ofPem(
            String nodeId, CredentialFile certificate, CredentialFile key, CredentialFile ca, char[] password)
            throws GeneralSecurityException {
        List<X509Certificate> chain = KeyFiles.certificates(certificate);
        PrivateKey privateKey = KeyFiles.privateKey(key, chain.getFirst().getPublicKey());
        checkPair(key, privateKey, chain.getFirst());
        return new PkiCredentials(privateKey, chain, trusted(ca, password)).checked(certificate, nodeId);
    }

    static PkiCredentials ofStore(String nodeId, CredentialFile file, @Nullable CredentialFile ca, char[] password)
            throws GeneralSecurityException {
        KeyStore store = KeyFiles.store(file, password);
        KeyStore.PrivateKeyEntry entry = KeyFiles.onlyKey(file, store, password);
        List<X509Certificate> chain = Arrays.stream(entry.getCertificateChain())
                .map(X509Certificate.class::cast)
                .toList();
        checkPair(file, entry.getPrivateKey(), chain.getFirst());
        List<X509Certificate> trusted = ca == null ? KeyFiles.trusted(file, store) : trusted(ca, password);
        return new PkiCredentials(entry.getPrivateKey(), chain, trusted).checked(file, nodeId);
    }

    private static List<X509Certificate> trusted(CredentialFile ca, char[] password) throws GeneralSecurityException {
        return KeyFiles.isPem(ca) ? KeyFiles.certificates(ca) : KeyFiles.trusted(ca, KeyFiles.store(ca, password));
    }

    private static void checkPair(CredentialFile file, PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA" -> "EdDSA";
                    default ->
                        throw file.invalid("has a key of type " + key.getAlgorithm() + ": use RSA, EC or Ed25519");
                });
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        boolean matches;
        try {
            matches = signature.verify(signed);
        } catch (SignatureException differentSize) {
            matches = false;
        }
        if (!matches) {
            throw file.invalid("has a key that does not belong to the certificate: use the matching pair");
        }
    }

    private PkiCredentials checked(CredentialFile file, String nodeId) throws GeneralSecurityException {
        String mismatch = mismatch(chain().getFirst(), nodeId);
        if (mismatch != null) {
            throw file.invalid("cannot be used: " + mismatch);
        }
        return this;
    }

    @Override
    void verify(X509Certificate[] peer, boolean client) throws CertificateException {
        // TLS 1.3 has no key exchange type, which the JDK spells in this way.
        if (client) {
            authorities.checkClientTrusted(peer, "UNKNOWN");
        } else {
            authorities.checkServerTrusted(peer, "UNKNOWN");
        }
        // Path validation skips a certificate that is itself listed as trusted.
        peer[0].checkValidity();
    }

    @Override
    @Nullable
    String mismatch(X509Certificate certificate, String nodeId) {
        List<String> names = names(certificate);
        return names.contains(nodeId)
                ? null
                : "the certificate is for " + names + ", not for node '" + nodeId
                        + "'; each node needs a certificate with its muster.node.id as a DNS name";
    }

    /** Returns the DNS names of a certificate, or its common names if it has none. */
    private static List<String> names(X509Certificate certificate) {
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            List<String> dns = alternatives == null
                    ? List.of()
                    : alternatives.stream()
                            .filter(name -> DNS_NAME.equals(name.getFirst()))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
            return !dns.isEmpty()
                    ? dns
                    : new LdapName(certificate.getSubjectX500Principal().getName())
                            .getRdns().stream()
                                    .filter(part -> part.getType().equals("CN"))
                                    .map(part -> String.valueOf(part.getValue()))
                                    .toList();
        } catch (CertificateException | InvalidNameException unreadable) {
            return List.of();
        }
    }

    @Override
    X509Certificate firstToExpire() {
        return Collections.min(chain(), Comparator.comparing(X509Certificate::getNotAfter));
    }
}
