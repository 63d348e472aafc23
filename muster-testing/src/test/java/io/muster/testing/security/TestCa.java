package io.muster.testing.security;

import io.muster.tls.Der;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** A certificate authority that writes the credential files of nodes. */
final class TestCa {
    static final Duration YEAR = Duration.ofDays(365);

    final X509Certificate root;
    private final KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    private final X500Principal name;

    record Issued(PrivateKey key, X509Certificate certificate) {
        /**
         * Writes one PEM file with the key and certificate and one with the CAs, and returns the configuration that
         * names them.
         */
        Map<String, String> write(Path directory, TestCa... trusted) throws Exception {
            StringBuilder roots = new StringBuilder();
            for (TestCa ca : trusted) {
                roots.append(pem("CERTIFICATE", ca.root.getEncoded()));
            }
            String ca = replace(directory.resolve("ca.pem"), roots.toString());
            String own = replace(
                    directory.resolve("node.pem"),
                    pem("PRIVATE KEY", key.getEncoded()) + pem("CERTIFICATE", certificate.getEncoded()));
            return Map.of("muster.tls.certificate", own, "muster.tls.key", own, "muster.tls.ca", ca);
        }
    }

    TestCa(String commonName) throws GeneralSecurityException {
        name = new X500Principal("CN=" + commonName);
        root = Der.certificate(
                name,
                keys.getPublic(),
                name,
                keys.getPrivate(),
                Instant.now().minus(YEAR),
                Instant.now().plus(YEAR.multipliedBy(2)),
                extension(0x13, Der.element(Der.SEQUENCE, Der.element(0x01, new byte[] {-1}))));
    }

    /** Returns an extensions field with the standard extension 2.5.29.{@code number}. */
    private static byte[] extension(int number, byte[] value) {
        byte[] oid = Der.element(Der.OID, new byte[] {0x55, 0x1D, (byte) number});
        return Der.element(
                0xA3, Der.element(Der.SEQUENCE, Der.element(Der.SEQUENCE, oid, Der.element(Der.OCTETS, value))));
    }

    Issued issue(String nodeId) throws GeneralSecurityException {
        return issue(nodeId, "EC", YEAR);
    }

    Issued issue(String nodeId, String algorithm, Duration left) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(algorithm.equals("RSA") ? 2048 : 256);
        KeyPair pair = generator.generateKeyPair();
        byte[] dnsName = Der.element(Der.SEQUENCE, Der.element(0x82, nodeId.getBytes(StandardCharsets.US_ASCII)));
        return new Issued(
                pair.getPrivate(),
                Der.certificate(
                        new X500Principal("CN=node"),
                        pair.getPublic(),
                        name,
                        keys.getPrivate(),
                        Instant.now().minus(YEAR),
                        Instant.now().plus(left),
                        extension(0x11, dnsName)));
    }

    static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    /** Replaces a file atomically, and returns its path. */
    static String replace(Path file, String text) throws IOException {
        Path next = Files.writeString(Files.createDirectories(file.getParent()).resolve("next"), text);
        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE).toString();
    }
}
