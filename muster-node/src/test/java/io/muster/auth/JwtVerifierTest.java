package io.muster.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JwtVerifierTest {
    private static final Instant NOW = Instant.ofEpochSecond(1000);
    private static final String CLAIMS = "{'sub':'n1','exp':2000}";
    private static final String SECRET = "0123456789abcdef".repeat(4);
    private static final JwtRules ANY = new JwtRules(List.of(), List.of(), null, null, false);
    private static final JwtRules STRICT =
            new JwtRules(List.of("a", "b"), List.of("x", "y"), Duration.ofMinutes(15), Duration.ofMinutes(5), false);

    @TempDir
    Path directory;

    private JwtVerifier verifier(String keys, JwtRules rules) throws Exception {
        return new JwtVerifier("the.key", Issuer.write(directory.resolve("keys"), keys), rules);
    }

    private static String failure(Executable action, String... parts) {
        String message = assertThrows(JwtException.class, action).getMessage();
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
        return message;
    }

    private static void refuses(JwtVerifier verifier, String token, String cause) {
        failure(() -> verifier.verify(token, NOW), cause);
    }

    private void refusesFile(String keys, String cause) {
        failure(() -> verifier(keys, ANY), "the.key", directory.toString(), cause);
    }

    @ParameterizedTest
    @CsvSource({
        "RS256,RSA,2048,SHA256withRSA",
        "RS384,RSA,2048,SHA384withRSA",
        "RS512,RSA,2048,SHA512withRSA",
        "ES256,EC,256,SHA256withECDSAinP1363Format",
        "ES384,EC,384,SHA384withECDSAinP1363Format",
        "ES512,EC,521,SHA512withECDSAinP1363Format",
        "EdDSA,EdDSA,255,Ed25519",
        "EdDSA,EdDSA,448,Ed448"
    })
    void tokensAreVerifiedWithPublicKeysInEachSupportedFileFormat(String algorithm, String kind, int bits, String name)
            throws Exception {
        Issuer issuer = new Issuer(algorithm, kind, bits, name);
        String token = issuer.sign(CLAIMS);
        String changed = Issuer.unsigned("{'alg':'" + algorithm + "'}", "{'sub':'n2','exp':2000}");
        String set = "{\"keys\":[{\"use\":\"enc\"},{\"kty\":\"RSA\",\"alg\":\"PS256\"}," + issuer.jwk("k") + "]}";
        for (String keys : List.of("\uFEFF " + issuer.pem(), issuer.jwk("k"), set)) {
            JwtVerifier verifier = verifier(keys, ANY);
            assertEquals("n1", verifier.verify(token, NOW).subject());
            refuses(verifier, changed + token.substring(token.lastIndexOf('.')), "signature");
            refuses(verifier, changed + ".", "signature");
            refuses(verifier, Issuer.hmac(256, keys, CLAIMS), "no key for HS256");
        }
        refusesFile(issuer.pem().replaceAll("-----.*-----|\\s", ""), "not PEM, JWKS or a secret");
        refusesFile(Issuer.encode(issuer.pem().getBytes(UTF_8)), "not PEM, JWKS or a secret");
        refusesFile(Issuer.encode(set.getBytes(UTF_8)), "not PEM, JWKS or a secret");
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 384, 512})
    void verifiesTokensSignedWithHmacSecrets(int bits) throws Exception {
        String jwk = "{\"kty\":\"oct\",\"k\":\"" + Issuer.encode(SECRET.getBytes(UTF_8)) + "\"}";
        for (String keys : List.of("z".repeat(64) + "\r\n" + SECRET + "\r\n", jwk)) {
            JwtVerifier verifier = verifier(keys, ANY);
            assertEquals(
                    NOW.plusSeconds(1000),
                    verifier.verify(Issuer.hmac(bits, SECRET, CLAIMS), NOW).expiry());
            refuses(verifier, Issuer.hmac(bits, SECRET + "x", CLAIMS), "signature");
            refuses(verifier, new Issuer().sign(CLAIMS), "no key for ES256");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'alg':'none'}                | 'none' is not accepted
            {'alg':'a\\nb'}               | 'a?b' is not accepted
            {}                            | is not accepted
            {'alg':'ES384'}               | no key for ES384
            {'alg':'ES256','kid':'other'} | with id 'other'
            {'alg':'ES256','crit':['x']}  | crit
            {'alg':'none','alg':'ES256'}  | not a JWT
            []                            | not a JWT
            """)
    void refusesTokensWithUnacceptableHeaders(String header, String cause) throws Exception {
        Issuer issuer = new Issuer();
        refuses(verifier(issuer.jwk("k"), ANY), issuer.sign(header, CLAIMS), cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'iss':'c','aud':'x','iat':900,'exp':1100            | 'iss' is 'c'
            'iss':'a','aud':['z'],'iat':900,'exp':1100          | 'aud' is 'z'
            'iss':'a','iat':900,'exp':1100                      | 'aud' is missing
            'iss':'a','aud':'x','iat':900,'exp':1000            | expired
            'iss':'a','aud':'x','iat':900                       | no claim 'exp'
            'iss':'a','aud':'x','iat':900,'exp':'soon'          | not a time
            'iss':'a','aud':'x','iat':900,'exp':1800000000000   | seconds since 1970
            'iss':'a','aud':'x','iat':900,'exp':1801            | lifetime
            'iss':'a','aud':'x','iat':700,'exp':1100            | older than
            'iss':'a','aud':'x','exp':1100                      | no claim 'iat'
            'iss':'a','aud':'x','iat':1061,'exp':1100           | not valid before
            'iss':'a','aud':'x','iat':900,'nbf':1061,'exp':1100 | not valid before
            """)
    void refusesTokensWithInvalidClaims(String claims, String cause) throws Exception {
        refuses(verifier(SECRET, STRICT), Issuer.hmac(256, SECRET, "{" + claims + "}"), cause);
    }

    @Test
    void aVerifiedTokenExposesNestedClaimsAndExpiresAtTheConfiguredMaximumAge() throws Exception {
        String token = Issuer.hmac(256, SECRET, "{'iss':'b','aud':['z','y'],'iat':900,'exp':1800,'k':{'pod':{'n':1}}}");
        JwtVerifier verifier = verifier(SECRET, STRICT);
        JwtVerifier.Verified verified = verifier.verify(token, NOW);

        assertEquals(List.of("z", "y"), verified.claims().get("aud"));
        assertEquals(List.of("1"), verified.claims().get("k.pod.n"));
        assertEquals(Instant.ofEpochSecond(1200), verified.expiry());
        failure(() -> verifier.verify(token, verified.expiry()), "older");
    }

    @Test
    void acceptsATokenWithoutExpiryIfAllowed() throws Exception {
        JwtVerifier verifier = verifier(SECRET, new JwtRules(List.of(), List.of(), null, null, true));
        assertEquals(
                Instant.MAX,
                verifier.verify(Issuer.hmac(256, SECRET, "{}"), NOW).expiry());
    }

    @Test
    void refusesTextThatIsNotAJwt() throws Exception {
        for (String text : List.of("", "a.b", "a.b.c", "a.b.c.d.e", Issuer.unsigned("[".repeat(9000), "{}") + ".")) {
            refuses(verifier(SECRET, ANY), text, "not a JWT");
        }
    }

    @Test
    void anInvalidKeyFileIsRejectedWithTheReason() throws Exception {
        Issuer issuer = new Issuer();
        refusesFile("", "0 signing keys");
        refusesFile("short", "32 bytes");
        refusesFile("{\"keys\":", "damaged");
        refusesFile("{\"kty\":\"RSA\"}", "no member 'n'");
        refusesFile("https://issuer.invalid/.well-known/jwks.json", "not PEM");
        refusesFile(issuer.pem().replace("PUBLIC", "PRIVATE"), "-pubout");
        refusesFile(issuer.pem() + issuer.pem().substring(0, 60), "no end");
        refusesFile(new Issuer("RS256", "RSA", 1024, "SHA256withRSA").pem(), "2048");
        refusesFile(issuer.jwk("k").replace("P-256", "secp256k1"), "register a security provider");
        assertFalse(failure(() -> new JwtVerifier("the.key", Path.of(SECRET), ANY), "not its content")
                .contains(SECRET));
    }

    @Test
    void anUnusableKeyDoesNotSpoilAKeySet() throws Exception {
        Issuer issuer = new Issuer();
        Issuer weak = new Issuer("RS256", "RSA", 1024, "SHA256withRSA");
        String unusable = String.join(
                ",",
                weak.jwk("weak"),
                issuer.jwk("curve").replace("P-256", "secp256k1"),
                "{'kty':'RSA'},{'kty':'oct','k':'A'},{'kty':'OKP','crv':'Ed25519','x':'AAAA'},7".replace('\'', '"'));
        JwtVerifier verifier = verifier("{\"keys\":[" + unusable + "," + issuer.jwk("k") + "]}", ANY);

        assertEquals("n1", verifier.verify(issuer.sign(CLAIMS), NOW).subject());
        refuses(verifier, weak.sign(CLAIMS), "no key for RS256");
        refusesFile("{\"keys\":[" + unusable + "]}", "2048");
    }

    @Test
    void reloadingReplacesTheVerificationKeysOnlyIfTheKeyFileIsValid() throws Exception {
        Issuer first = new Issuer();
        Issuer second = new Issuer();
        String token = first.sign(CLAIMS);
        JwtVerifier verifier = verifier(first.pem(), ANY);

        Issuer.write(directory.resolve("keys"), "{");
        verifier.reload();
        assertEquals("n1", verifier.verify(token, NOW).subject());
        assertTrue(verifier.warning().startsWith("MUSTER-0725"));

        Issuer.write(directory.resolve("keys"), second.pem());
        verifier.reload();
        refuses(verifier, token, "signature");
        assertEquals("n1", verifier.verify(second.sign(CLAIMS), NOW).subject());
        assertNull(verifier.warning());
    }
}
