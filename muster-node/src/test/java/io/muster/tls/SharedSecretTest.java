package io.muster.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SharedSecretTest {
    /** Computed with Python's hashlib and OpenSSL. A different key would lock out the nodes of earlier releases. */
    @Test
    void thePublicKeyDerivedFromAKnownSecretDoesNotChange() throws GeneralSecurityException {
        SharedSecret secret = SharedSecret.of(List.of("0123456789abcdef".repeat(2) + "\u00e9"));
        assertEquals(
                "MCowBQYDK2VwAyEAymk6SS/XBpSQDM1pRvP5jZb53QWp1YREDg/jTV0iNJ8=",
                Base64.getEncoder()
                        .encodeToString(secret.chain().getFirst().getPublicKey().getEncoded()));
    }
}
