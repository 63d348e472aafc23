package io.muster.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JWT tickets on three processes, which all have the TLS secret. */
@Tag("deep")
class TicketsIT {
    private static final Duration TIMEOUT = Timeouts.seconds(60);

    @TempDir
    Path directory;

    private final KeyPair issuer = keyPair();
    private int writes;

    TicketsIT() throws GeneralSecurityException {}

    private static KeyPair keyPair() throws GeneralSecurityException {
        return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private void issue(String node, KeyPair key, String subject, String audience, Instant expiry) throws Exception {
        String claims =
                "{\"sub\":\"%s\",\"aud\":\"%s\",\"exp\":%d}".formatted(subject, audience, expiry.getEpochSecond());
        String signed = encode("{\"alg\":\"EdDSA\"}".getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(key.getPrivate());
        signer.update(signed.getBytes(UTF_8));
        Path next = Files.writeString(directory.resolve("next"), signed + "." + encode(signer.sign()));
        Files.move(next, directory.resolve(node + ".jwt"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void issueAll(Instant expiry) throws Exception {
        for (String node : List.of("n1", "n2", "n3")) {
            issue(node, issuer, node, "example", expiry);
        }
    }

    private ProcessCluster start() throws IOException {
        Path keys = Files.writeString(
                directory.resolve("issuer.pem"),
                "-----BEGIN PUBLIC KEY-----\n"
                        + Base64.getEncoder().encodeToString(issuer.getPublic().getEncoded())
                        + "\n-----END PUBLIC KEY-----\n");
        return ProcessCluster.startFounders(
                3,
                2,
                directory,
                ExampleNodes.command(
                        "-Dmuster.auth.secret=" + "0123456789abcdef".repeat(2),
                        "-Dmuster.auth.jwt.keys-file=" + keys,
                        "-Dmuster.auth.jwt.token-file=" + directory.resolve("{id}.jwt"),
                        "-Dmuster.auth.jwt.audience=example"));
    }

    private static Answer readLocally(NodeProcess node, String key) {
        return node.http().get("/kv/" + key + "?consistency=local");
    }

    private static void assertRefused(NodeProcess node, String cause) {
        Await.until(
                "the members refuse it: " + cause,
                TIMEOUT,
                () -> node.status().body().matches("(?s).*MUSTER-0728 says: .*" + cause + ".*"));
        assertEquals(503, readLocally(node, "first").code());
        assertFalse(Files.exists(node.data().resolve("log")));
    }

    private void writeUntil(ProcessCluster cluster, Instant end) {
        while (Instant.now().isBefore(end)) {
            Answer answer = cluster.nodes().get(writes % 3).http().put("/kv/load", "v");
            assertTrue(answer.ok(), answer::toString);
            assertEquals(String.valueOf(++writes), answer.field("version"));
        }
    }

    @Test
    void onlyAValidTicketGetsDataAndARenewalFailsNoWrite() throws Exception {
        Instant later = Instant.now().plus(Duration.ofHours(1));
        issueAll(later);
        issue("n3", issuer, "n3", "example", Instant.now());
        try (ProcessCluster cluster = start()) {
            NodeProcess first = cluster.node("n1");
            NodeProcess third = cluster.node("n3");
            third.start();
            cluster.others(third).forEach(cluster::awaitReady);
            assertTrue(first.http().put("/kv/first", "private").ok());

            assertRefused(third, "expired at");
            issue("n3", keyPair(), "n3", "example", later);
            assertRefused(third, "signature matches no key");
            issue("n3", issuer, "n3", "another-cluster", later);
            assertRefused(third, "another-cluster");
            issue("n3", issuer, "another-node", "example", later);
            assertRefused(third, "another-node");

            issueAll(later);
            cluster.awaitReady();
            assertEquals("private", third.http().get("/kv/first").field("value"));
            assertTrue(Files.exists(third.data().resolve("log")));

            // The load outlasts the first two generations of these tickets.
            for (int renewal = 0; renewal < 4; renewal++) {
                issueAll(Instant.now().plusSeconds(6));
                writeUntil(cluster, Instant.now().plusSeconds(2));
            }
            cluster.nodes().forEach(node -> assertEquals(Optional.empty(), node.firstLine("MUSTER-0729")));

            issue("n1", issuer, "n1", "example", later);
            issue("n2", issuer, "n2", "example", later);
            Await.until(
                    "the ticket of n3 expires",
                    TIMEOUT,
                    () -> cluster.others(third).stream()
                            .allMatch(node -> node.firstLine("MUSTER-0729").isPresent()));
            Await.until(
                    "the others write",
                    TIMEOUT,
                    () -> first.http().put("/kv/second", "private").ok());
            Await.until("n3 is not ready", TIMEOUT, third::reportsNotReady);
            assertEquals(404, readLocally(third, "second").code());
        }
    }
}
