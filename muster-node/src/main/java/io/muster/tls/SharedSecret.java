package io.muster.tls;

import io.muster.platform.TextFiles;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Credentials derived from a secret that all members know.
 *
 * <p>PBKDF2 turns the secret into an Ed25519 private key, so all members have the same key pair. A peer is trusted if
 * its certificate has that public key; the rest of the certificate is ignored. The salt and the iteration count are
 * part of the wire format.
 */
final class SharedSecret extends Credentials {
    private static final int CHARS_MIN = 32;
    private static final byte[] SALT = "io.muster.auth.secret.v1".getBytes(StandardCharsets.US_ASCII);
    private static final int ITERATIONS = 100_000;
    private static final int KEY_BITS = 256;
    private static final X500Principal NAME = new X500Principal("CN=muster");
    private static final Instant NO_EXPIRY = Instant.parse("9999-12-31T23:59:59Z");

    private final List<byte[]> accepted;

    private SharedSecret(KeyPair own, List<byte[]> accepted) throws GeneralSecurityException {
        super(
                own.getPrivate(),
                List.of(Der.certificate(
                        NAME, own.getPublic(), NAME, own.getPrivate(), Instant.EPOCH, NO_EXPIRY, new byte[0])));
        this.accepted = accepted;
    }

    /**
     * Derives credentials that authenticate this node with the first secret, and accept peers with any of the secrets.
     */
    static SharedSecret of(List<String> secrets) throws GeneralSecurityException {
        List<KeyPair> pairs = new ArrayList<>();
        for (String secret : secrets) {
            pairs.add(derive(secret));
        }
        return new SharedSecret(
                pairs.getFirst(),
                pairs.stream().map(pair -> pair.getPublic().getEncoded()).toList());
    }

    /** Reads a file with one secret per line. */
    static SharedSecret read(CredentialFile file) throws GeneralSecurityException {
        List<String> secrets = TextFiles.decodeCredentials(file.content())
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        // A comment of 32 characters would otherwise be a secret that is easy to guess.
        if (secrets.stream().anyMatch(secret -> secret.startsWith("#"))) {
            throw file.invalid("has a line that starts with '#': remove comments, because every line is a secret");
        }
        if (secrets.isEmpty() || secrets.size() > 2) {
            throw file.invalid(
                    "has " + secrets.size() + " lines: write one secret, or two on separate lines during a rotation");
        }
        if (secrets.stream().anyMatch(secret -> secret.length() < CHARS_MIN)) {
            throw file.invalid(
                    "has a secret of fewer than " + CHARS_MIN + " characters: create one with 'openssl rand -hex 32'");
        }
        return of(secrets);
    }

    private static KeyPair derive(String secret) throws GeneralSecurityException {
        byte[] seed = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(secret.toCharArray(), SALT, ITERATIONS, KEY_BITS))
                .getEncoded();
        // Only the generator computes the public key of a private key, and an Ed25519 private key is its random input.
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
        generator.initialize(NamedParameterSpec.ED25519, new FixedBytes(seed));
        KeyPair pair = generator.generateKeyPair();
        if (!(pair.getPrivate() instanceof EdECPrivateKey key)
                || !MessageDigest.isEqual(seed, key.getBytes().orElse(null))) {
            throw new GeneralSecurityException(
                    "security provider " + generator.getProvider().getName()
                            + " cannot derive an Ed25519 key from a secret: use certificates instead");
        }
        return pair;
    }

    private static final class FixedBytes extends SecureRandom {
        private static final long serialVersionUID = 1L;

        private final byte[] seed;

        FixedBytes(byte[] seed) {
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(seed, 0, bytes, 0, Math.min(seed.length, bytes.length));
        }
    }

    @Override
    void verify(X509Certificate[] peer, boolean client) throws CertificateException {
        if (peer.length == 0
                || accepted.stream()
                        .noneMatch(key -> MessageDigest.isEqual(
                                key, peer[0].getPublicKey().getEncoded()))) {
            throw new CertificateException("the peer has a different secret");
        }
    }

    @Override
    @Nullable
    String mismatch(X509Certificate certificate, String nodeId) {
        return null;
    }

    @Override
    @Nullable
    X509Certificate firstToExpire() {
        return null;
    }
}
