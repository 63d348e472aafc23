package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.json.Json;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ManagementTokensTest {
    private static final String A = "a".repeat(32);
    private static final String B = "b".repeat(32);
    private static final String SECRET = "s".repeat(40);

    @TempDir
    Path directory;

    @AutoClose
    private ServiceCluster cluster;

    private final Map<String, String> keys =
            new TreeMap<>(Map.of("muster.management.jwt.audience", "shop", "muster.management.jwt.issuer", "sso"));
    private ManagementApi api;
    private String containerUser;

    private void start(String tokens) throws IOException {
        keys.put(
                TokensFile.KEY,
                Files.writeString(directory.resolve("tokens"), tokens).toString());
        keys.put(
                "muster.management.jwt.keys",
                Files.writeString(directory.resolve("keys"), SECRET).toString());
        cluster = new ServiceCluster(1, keys, services -> {}, Service.LOCKS);
        cluster.sim().runFor(ServiceCluster.TTL);
        api = new ManagementApi(cluster.on("n1"));
    }

    private void rewrite(String tokens) throws IOException {
        Files.writeString(directory.resolve("tokens"), tokens);
        cluster.sim().runFor(Duration.ofMillis(1100));
    }

    private Instant now() {
        return cluster.on("n1").node().host().clock().instant();
    }

    private String jwt(String secret, Map<String, Object> changes) throws GeneralSecurityException {
        Map<String, Object> claims = new TreeMap<>(
                Map.of("iss", "sso", "aud", "shop", "sub", "ada", "jti", "t-1", "groups", List.of("muster-admin")));
        claims.put("exp", now().getEpochSecond() + 20);
        claims.putAll(changes);
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = base64.encodeToString(bytes("{\"alg\":\"HS256\"}")) + "."
                + base64.encodeToString(bytes(Json.write(claims)));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(bytes(secret), "HmacSHA256"));
        return signed + "." + base64.encodeToString(mac.doFinal(bytes(signed)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void expect(int status, String text, String token, String call) throws IOException {
        String[] words = call.split(" ", 2);
        ApiResponse response = api.handle(new ApiRequest(
                words[0],
                words[1],
                "",
                Map.of("Authorization", "Bearer " + token)::get,
                InputStream.nullInputStream(),
                containerUser,
                role -> true));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        response.body().writeTo(out);
        String body = out.toString(StandardCharsets.UTF_8);
        assertEquals(status, response.status(), body);
        assertTrue(body.contains(text) && !body.contains(token), body);
    }

    @Test
    void aJwtWorksUntilItExpires() throws Exception {
        start("");
        String token = jwt(SECRET, Map.of());
        expect(200, "done", token, "POST snapshot");
        expect(200, "jwt ada", token, "GET events/recent");
        cluster.sim().runFor(Duration.ofSeconds(21));
        expect(401, "expired", token, "GET node");
    }

    @Test
    void aForgedOrForeignJwtIsRefusedWithItsCause() throws Exception {
        start("");
        expect(401, "signature", jwt(A, Map.of()), "GET node");
        expect(401, "'aud'", jwt(SECRET, Map.of("aud", "bank")), "GET node");
        expect(401, "'iss'", jwt(SECRET, Map.of("iss", "other")), "GET node");
        expect(401, "lifetime", jwt(SECRET, Map.of("exp", now().getEpochSecond() + 90_000)), "GET node");
        expect(401, "[n2]", jwt(SECRET, Map.of("muster_nodes", List.of("n2"))), "GET node");
        expect(401, "no node", jwt(SECRET, Map.of("muster_nodes", List.of())), "GET node");
        expect(403, "muster-monitor", jwt(SECRET, Map.of("groups", "not muster-admin")), "GET node");
    }

    @Test
    void rolesCanBeScopes() throws Exception {
        keys.put("muster.management.jwt.roles-claim", "scope");
        start("");
        expect(200, "\"admin\":false", jwt(SECRET, Map.of("scope", "openid muster-monitor")), "GET node");
    }

    @Test
    void aRevocationOutlastsAFaultyFileAndOverridesTheContainer() throws Exception {
        start("revoke bob");
        String token = jwt(SECRET, Map.of());
        expect(401, "revoked", jwt(SECRET, Map.of("sub", "bob")), "GET node");
        expect(200, "n1", token, "GET node");
        rewrite("revoke t-1");
        expect(401, "revoked", token, "GET node");
        rewrite("revok t-1");
        containerUser = "ada";
        expect(401, "revoked", token, "GET node");
        expect(200, "n1", jwt(A, Map.of()), "GET node");
    }

    @Test
    void aRevokedJwtStaysRevokedInEverySpellingOfItsSignature() throws Exception {
        start("");
        String token = jwt(SECRET, Map.of());
        int last = token.length() - 1;
        // The last character has two bits that a decoder ignores.
        List<String> spellings =
                List.of(token, token + "=", token.substring(0, last) + (char) (token.charAt(last) + 1));
        rewrite("revoke " + token + "\nrevoke shop.admin." + A + "\nadmin shop.admin." + B);
        for (String spelling : spellings) {
            expect(401, "revoked", spelling, "GET node");
        }
        expect(200, "n1", jwt(SECRET, Map.of("jti", "t-2")), "GET node");
        expect(200, "n1", "shop.admin." + B, "GET node");
        containerUser = "ada";
        expect(401, "revoked", token + "=", "GET node");
    }

    @Test
    void theFileIsReloaded() throws IOException {
        start("\uFEFF# people\r\n Admin\t" + A + " name=ann nodes=n1,n2 expires=2999-01-01 # on call\r\n");
        expect(200, "entries", A, "GET log");
        expect(401, "credentials", B, "GET node");
        rewrite("a faulty line\nmonitor " + B + " expires=" + now().plusSeconds(5));
        expect(401, "credentials", A, "GET node");
        expect(200, "n1", B, "GET node");
        cluster.sim().runFor(Duration.ofSeconds(5));
        expect(401, "expired", B, "GET node");
    }

    @Test
    void configuredAndNamedTokensCanBeRevoked() throws IOException {
        keys.put("muster.management.admin-token", A);
        start("admin " + B + " name=bob");
        expect(200, "n1", A, "GET node");
        rewrite("admin " + B + " name=bob\nrevoke bob\nrevoke " + A);
        expect(401, "revoked", A, "GET node");
        expect(401, "credentials", B, "GET node");
    }

    @Test
    void onlyAnAdministratorSeesData() throws IOException {
        start("operator " + A + "\nmonitor " + B);
        for (String call : List.of("GET log", "GET log/", "GET state", "POST backup", "POST workflows/export")) {
            expect(403, "muster-admin", A, call);
            expect(403, "muster-admin", B, call);
        }
        expect(403, "muster-operator", B, "POST members/add");
        expect(200, "done", A, "POST leadership/transfer");
        expect(200, "muster-locks", A, "POST log/compact");
    }

    @Test
    void readsCanBeLimitedApartFromChanges() throws IOException {
        keys.put("muster.management.reads-per-minute", "1");
        start("admin " + A);
        expect(200, "muster_raft_term", A, "GET metrics");
        expect(429, "reads-per-minute", A, "GET node");
        expect(200, "done", A, "POST snapshot");
    }

    @Test
    void healthFollowsTheQuorum() throws IOException {
        start("monitor " + A);
        expect(200, "UP", A, "GET health");
        cluster.sim().partition("n1");
        cluster.sim().runFor(Duration.ofSeconds(5));
        expect(503, "MUSTER-", A, "GET health");
        assertEquals(
                200,
                new Probes(cluster.on("n1")).answer("GET", "/health/live", "").status());
    }

    @Test
    void faultySettingsAreRefusedWithoutShowingTokens() throws IOException {
        Path file = Files.write(
                directory.resolve("faulty"),
                List.of(
                        A + " admin",
                        "admin aaaa",
                        "admin " + A + " expires=soon",
                        "admin " + A + " " + A,
                        "monitor " + A,
                        "admin " + A));
        String message = assertThrows(DeploymentRejectedException.class, () -> new TokensFile(file, () -> 0))
                .getMessage();
        for (int line = 1; line <= 6; line++) {
            assertEquals(line != 5, message.contains("line " + line), message);
        }
        assertFalse(message.contains("aaaa"));
        keys.remove("muster.management.jwt.audience");
        assertTrue(assertThrows(DeploymentRejectedException.class, () -> start(""))
                .getMessage()
                .contains("audience"));
    }
}
