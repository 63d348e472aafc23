package io.muster.tls;

import io.muster.platform.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses certificates and private keys from PEM and PKCS #12 files. */
final class KeyFiles {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END");

    private KeyFiles() {}

    private static String text(CredentialFile file) {
        return TextFiles.decodeCredentials(file.content());
    }

    static boolean isPem(CredentialFile file) {
        return text(file).contains("-----BEGIN ");
    }

    /** Returns the certificates of a PEM file in order, and skips its other blocks. */
    static List<X509Certificate> certificates(CredentialFile file) throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        for (Matcher block = BLOCK.matcher(text(file)); block.find(); ) {
            if (block.group(1).equals("CERTIFICATE")) {
                try {
                    found.add((X509Certificate) factory.generateCertificate(
                            new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(2)))));
                } catch (CertificateException | IllegalArgumentException e) {
                    throw file.invalid(
                            "has a damaged certificate at position " + (found.size() + 1) + ": replace the file");
                }
            }
        }
        if (found.isEmpty()) {
            throw file.invalid("has no PEM certificate: it must contain a block that starts with BEGIN CERTIFICATE");
        }
        return found;
    }

    /** Returns the private key of a PEM file, in PKCS #8, PKCS #1 or SEC 1 format. */
    static PrivateKey privateKey(CredentialFile file, PublicKey publicKey) throws GeneralSecurityException {
        String text = text(file);
        if (text.contains("BEGIN ENCRYPTED") || text.contains(",ENCRYPTED")) {
            throw file.invalid("is encrypted: decrypt it with 'openssl pkey', or use muster.tls.keystore");
        }
        for (Matcher block = BLOCK.matcher(text); block.find(); ) {
            if (block.group(1).endsWith("PRIVATE KEY")) {
                try {
                    byte[] der = Base64.getMimeDecoder().decode(block.group(2));
                    byte[] pkcs8 = block.group(1).equals("PRIVATE KEY") ? der : Der.pkcs8(der, publicKey);
                    return KeyFactory.getInstance(publicKey.getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
                } catch (GeneralSecurityException | IllegalArgumentException e) {
                    throw file.invalid("is damaged or is not an " + publicKey.getAlgorithm()
                            + " key: use the key of the certificate");
                }
            }
        }
        throw file.invalid("has no PEM private key: it must contain a block that starts with BEGIN PRIVATE KEY");
    }

    static KeyStore store(CredentialFile file, char[] password) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(new ByteArrayInputStream(file.content()), password);
        } catch (IOException | GeneralSecurityException e) {
            throw file.invalid(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? "does not open with muster.tls.password: correct the password"
                            : "is not a PKCS #12 file: check the path and the format");
        }
        return store;
    }

    static KeyStore.PrivateKeyEntry onlyKey(CredentialFile file, KeyStore store, char[] password)
            throws GeneralSecurityException {
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        if (keys.size() != 1) {
            throw file.invalid("has " + keys.size() + " private keys: it must have exactly one");
        }
        try {
            return (KeyStore.PrivateKeyEntry)
                    store.getEntry(keys.getFirst(), new KeyStore.PasswordProtection(password));
        } catch (UnrecoverableKeyException e) {
            throw file.invalid("has a key that does not open with muster.tls.password: use one password for both");
        }
    }

    /**
     * Returns the trusted CA certificates in a key store, and throws if there are none. Certificate chains that belong
     * to its private keys are not included.
     */
    static List<X509Certificate> trusted(CredentialFile file, KeyStore store) throws GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias) && store.getCertificate(alias) instanceof X509Certificate trusted) {
                found.add(trusted);
            }
        }
        if (found.isEmpty()) {
            throw file.invalid("has no trusted certificate: set muster.tls.ca to a PEM file with the CA");
        }
        return found;
    }
}
