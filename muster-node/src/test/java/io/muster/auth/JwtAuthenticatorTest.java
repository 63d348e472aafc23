package io.muster.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.node.fixture.Await;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Refused;
import io.muster.spi.PeerAuthenticator.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JwtAuthenticatorTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final String JWT = "muster.auth.jwt.";

    @TempDir
    Path directory;

    private final Map<String, String> keys = new TreeMap<>();

    @BeforeEach
    void writeFiles() throws Exception {
        file("keys-file", SECRET);
        file("token-file", "\uFEFFBearer " + Issuer.hmac(256, SECRET, "{'sub':'n1','exp':9999999999}") + "\r\n");
    }

    private void file(String key, String text) throws IOException {
        keys.put(JWT + key, Issuer.write(directory.resolve(key), text).toString());
    }

    private Verdict check(String claims) throws Exception {
        byte[] token = Issuer.hmac(256, SECRET, "{" + claims + "}").getBytes(UTF_8);
        return new JwtAuthenticator(
                        MusterConfig.read(keys::get, keys.keySet()).orThrow(), () -> Instant.ofEpochSecond(100))
                .authenticate(new PeerAuthenticator.Peer("n2", Map.of("jwt", token), Map.of()));
    }

    private MusterNode start() {
        MusterNode.Builder builder = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .memory();
        keys.forEach(builder::property);
        return builder.start();
    }

    private void assertRejected(String text) {
        String message = assertThrows(DeploymentRejectedException.class, () -> start().close())
                .getMessage();
        assertTrue(message.contains(text), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            subject            | {node}        | 'sub':'n2'                  | 'sub':'n3'
            subject            | pods/{node}   | 'sub':'pods/n2'             | 'sub':'n2'
            subject            | *             | 'sub':'x'                   | 'sub':'x','nbf':190
            issuer             | a, b          | 'sub':'n2','iss':'b'        | 'sub':'n2','iss':'c'
            audience           | a, b          | 'sub':'n2','aud':['c','a']  | 'sub':'n2'
            claims             | k.p = {node}, | 'sub':'n2','k':{'p':'n2'}   | 'sub':'n2','k':{'p':'n3'}
            claims             | r=a,r=b       | 'sub':'n2','r':['a','b']    | 'sub':'n2','r':'a'
            max-lifetime       | 2m            | 'sub':'n2','iat':80         | 'sub':'n2','iat':79
            max-age            | 1m            | 'sub':'n2','iat':41         | 'sub':'n2','iat':40
            """)
    void eachConfiguredClaimRequirementAcceptsOnlyTokensThatMeetIt(String key, String value, String good, String bad)
            throws Exception {
        keys.put(JWT + key, value);
        assertInstanceOf(Accepted.class, check("'exp':200," + good));
        assertInstanceOf(Refused.class, check("'exp':200," + bad));
    }

    @Test
    void aTokenWithoutExpiryIsAcceptedOnlyIfConfigured() throws Exception {
        assertInstanceOf(Refused.class, check("'sub':'n2'"));
        keys.put(JWT + "allow-non-expiring", "true");
        assertInstanceOf(Accepted.class, check("'sub':'n2'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"t7", "account", "n2"})
    void aTokenIsRefusedOnceTheRevocationFileListsItsIdOrItsSubjectOrItsNode(String name) throws Exception {
        keys.put(JWT + "subject", "account");
        file("revoked-file", "");
        assertInstanceOf(Accepted.class, check("'exp':200,'sub':'account','jti':'t7'"));
        file("revoked-file", "# lost\r\n " + name + " # on Monday\r\n");
        assertInstanceOf(Refused.class, check("'exp':200,'sub':'account','jti':'t7'"));
    }

    @Test
    void aNodeWithIncompleteJwtSettingsFailsToStart() throws Exception {
        assertRejected("MUSTER-0724 tickets are sent only inside TLS");
        keys.put("muster.auth.secret", SECRET);
        file("token-file", "not a token");
        assertRejected("MUSTER-0724 muster.auth.jwt.token-file: cannot use");
        keys.remove(JWT + "token-file");
        assertRejected("needs muster.auth.jwt.token-file");
        keys.remove(JWT + "keys-file");
        keys.put("muster.auth.tickets", "required");
        assertRejected("needs an authenticator");
        keys.put(JWT + "audience", "");
        assertRejected("audience: is empty");
        keys.put(JWT + "claims", "role");
        assertRejected("use name=value");
    }

    @Test
    @Tag("deep")
    void aRunningNodePicksUpChangesToItsTokenFileAndItsRevocationFile() throws Exception {
        keys.put("muster.auth.secret", SECRET);
        file("revoked-file", "");
        try (MusterNode node = start()) {
            assertEquals(List.of("n1"), node.claims("n1").get("sub"));
            assertEquals(Map.of(), node.claims("n2"));
            assertNull(node.status().warning());

            file("token-file", "");
            Await.until(
                    "it warns", () -> String.valueOf(node.status().warning()).contains("MUSTER-0725"));
            assertTrue(node.metrics().get("muster_ticket_expiry_seconds") > 0);

            file("token-file", Issuer.hmac(256, SECRET, "{'sub':'n1','exp':9999999999,'jti':'t2'}"));
            Await.until("it is renewed", () -> node.claims("n1").containsKey("jti"));
            assertEquals(1, node.metrics().get("muster_ticket_renewals_total"));

            file("revoked-file", "t2");
            Await.until(
                    "it is revoked",
                    () -> String.valueOf(node.status().warning()).contains("MUSTER-0726"));
            assertEquals(Map.of(), node.claims("n1"));
        }
    }
}
