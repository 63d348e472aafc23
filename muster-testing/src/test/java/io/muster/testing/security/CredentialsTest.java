package io.muster.testing.security;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ConfigKeys;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.tls.TransportSecurity;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CredentialsTest {
    private static final String SECRET = TlsTest.SECRET;

    @TempDir
    Path directory;

    private static void assertRefused(String expected, Map<String, String> keys) {
        String message = assertThrows(
                        DeploymentRejectedException.class, () -> TransportSecurity.of(Probe.config("n1", keys)))
                .getMessage();
        assertTrue(message.contains(expected), message);
        assertFalse(message.contains(SECRET) || message.contains("hunter2"), message);
    }

    private static Map<String, String> with(Map<String, String> keys, String key, String value) {
        Map<String, String> all = new TreeMap<>(keys);
        all.put(key, value);
        return all;
    }

    @Test
    void invalidAuthenticationSecretsAreRefusedWithoutAppearingInTheErrorMessage() throws IOException {
        assertRefused("openssl rand -hex 32", Map.of("muster.auth.secret", "hunter2"));
        assertRefused("is empty", Map.of("muster.auth.secret", " "));
        assertRefused("needs muster.auth.secret", Map.of("muster.auth.secondary-secret", SECRET));
        assertRefused("is off, but", Map.of("muster.auth.secret", SECRET, "muster.tls.mode", "off"));
        assertRefused("needs credentials", Map.of("muster.tls.mode", "optional"));
        assertRefused("choose one", Map.of("muster.auth.secret", SECRET, "muster.tls.keystore", "x"));
        assertRefused("not its content", Map.of("muster.auth.secret-file", SECRET));
        assertRefused(
                "openssl rand -hex 32",
                Map.of("muster.auth.secret-file", TestCa.replace(directory.resolve("s"), "hunter2")));
        String commented = "# The secret of the production cluster\n" + SECRET;
        assertRefused(
                "remove comments",
                Map.of("muster.auth.secret-file", TestCa.replace(directory.resolve("s"), commented)));
        assertRefused(
                "has 3 lines",
                Map.of("muster.auth.secret-file", TestCa.replace(directory.resolve("s"), (SECRET + "\n").repeat(3))));
    }

    @Test
    void theConfigurationPrintsNoSecret() {
        MusterConfig config =
                Probe.config("n1", Map.of("muster.auth.secret", SECRET, "muster.auth.secondary-secret", SECRET + "2"));
        assertFalse((config + " " + config.beans()).contains(SECRET));
        assertTrue(ConfigKeys.named("muster.tls.password").secret());
        assertFalse(ConfigKeys.named("muster.auth.secret-file").secret());
    }

    @Test
    void mismatchedEncryptedOrDamagedPemFilesAreRefusedAtStartup() throws Exception {
        TestCa ca = new TestCa("cluster");
        assertRefused("is for [n2], not for node 'n1'", ca.issue("n2").write(directory, ca));
        TestCa.Issued issued = ca.issue("n1");
        assertRefused(
                "does not belong", new TestCa.Issued(ca.issue("n1").key(), issued.certificate()).write(directory, ca));
        Map<String, String> keys = issued.write(directory, ca);
        assertRefused("has no PEM private key", with(keys, "muster.tls.key", keys.get("muster.tls.ca")));
        Path key = directory.resolve("key");
        assertRefused(
                "is encrypted",
                with(keys, "muster.tls.key", TestCa.replace(key, TestCa.pem("ENCRYPTED PRIVATE KEY", new byte[9]))));
        assertRefused(
                "is damaged",
                with(keys, "muster.tls.key", TestCa.replace(key, TestCa.pem("PRIVATE KEY", new byte[9]))));
    }

    @Test
    void anRsaPrivateKeyInPkcs1FormatIsAccepted() throws Exception {
        TestCa ca = new TestCa("cluster");
        TestCa.Issued issued = ca.issue("n1", "RSA", TestCa.YEAR);
        // The PKCS #8 envelope of an RSA key has 26 bytes.
        byte[] pkcs8 = issued.key().getEncoded();
        String pkcs1 = TestCa.replace(
                directory.resolve("key"), TestCa.pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, 26, pkcs8.length)));
        assertNull(TransportSecurity.of(Probe.config("n1", with(issued.write(directory, ca), "muster.tls.key", pkcs1)))
                .warning());
    }

    @Test
    void aKeystoreSuppliesBothThePrivateKeyAndTheTrustedCertificates() throws Exception {
        TestCa ca = new TestCa("cluster");
        TestCa.Issued issued = ca.issue("n1");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("node", issued.key(), SECRET.toCharArray(), new Certificate[] {issued.certificate()});
        store.setCertificateEntry("ca", ca.root);
        Path file = directory.resolve("node.p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, SECRET.toCharArray());
        }
        Map<String, String> keys = Map.of("muster.tls.keystore", file.toString(), "muster.tls.password", SECRET);
        assertTrue(TransportSecurity.of(Probe.config("n1", keys))
                        .secondsUntilExpiry()
                        .orElseThrow()
                > 0);
        assertRefused("correct the password", with(keys, "muster.tls.password", "hunter2"));
    }
}
