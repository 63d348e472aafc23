package io.muster.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.Outcome;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SessionTokenTest {
    private static final UUID CLUSTER = new UUID(0x0102_0304_0506_0708L, -2);

    @Test
    void aTokenRoundTripsThroughText() {
        for (String group : new String[] {"a", "default", "g".repeat(63)}) {
            for (long index : new long[] {0, 1, Long.MAX_VALUE}) {
                SessionToken token = new SessionToken(CLUSTER, group, index);
                assertEquals(token, SessionToken.parse(token.text()));
                assertTrue(token.text().matches("[A-Za-z0-9_-]{1," + SessionToken.LENGTH_MAX + "}"), token.text());
            }
        }
    }

    /** Later versions must be able to parse this token text. */
    @Test
    void aKnownTokenEncodesToAFixedString() {
        SessionToken token = new SessionToken(CLUSTER, "default", 42);
        assertEquals("AQECAwQFBgcI__________4AAAAAAAAAKmRlZmF1bHQ", token.text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", " ", "x", "AQ", "<script>", "AgECAwQFBgcI__________4AAAAAAAAAKmRlZmF1bHQ", "\n\u0000", "é"})
    void anInvalidTokenIsRejectedWithAPrintableMessage(String text) {
        SessionTokenException refused = assertThrows(SessionTokenException.class, () -> SessionToken.parse(text));
        assertEquals(Outcome.DEFINITE, refused.outcome());
        assertFalse(refused.retryable());
        assertTrue(refused.getMessage().matches("[\\x20-\\x7E]+"), refused.getMessage());
    }

    @Test
    void parsingACorruptedTokenThrowsOnlySessionTokenException() {
        Random random = new Random(3);
        String valid = new SessionToken(CLUSTER, "default", 42).text();
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder(valid);
            for (int n = random.nextInt(4); n >= 0; n--) {
                text.setCharAt(random.nextInt(text.length()), (char) (32 + random.nextInt(96)));
            }
            text.setLength(random.nextInt(8) == 0 ? random.nextInt(text.length()) : text.length());
            try {
                SessionToken token = SessionToken.parse(text.toString());
                assertEquals(token, SessionToken.parse(token.text()));
            } catch (SessionTokenException refused) {
                assertTrue(refused.getMessage().length() < 300);
            }
        }
    }

    @Test
    void aSessionKeepsTheHighestLogIndexOfEachGroupWhenTokensAreAddedOrMerged() {
        ClientSession session = ClientSession.begin();
        assertEquals("", session.text());
        assertEquals(0, session.index("default"));
        session.saw(new SessionToken(CLUSTER, "default", 7));
        session.saw(new SessionToken(CLUSTER, "stock", 3));
        session.saw(new SessionToken(CLUSTER, "default", 5));
        assertEquals(7, session.index("default"));
        ClientSession elsewhere = ClientSession.begin();
        elsewhere.saw(new SessionToken(CLUSTER, "stock", 9));
        elsewhere.join(session.text());
        assertEquals(7, elsewhere.index("default"));
        assertEquals(9, elsewhere.index("stock"));
        elsewhere.join("");
        assertEquals(2, elsewhere.tokens().size());
    }

    @Test
    void anEncodedSessionKeepsOnlyTheTokensOfTheMostRecentlyUsedGroups() {
        ClientSession session = ClientSession.begin();
        for (int i = 0; i < 1_000; i++) {
            session.saw(new SessionToken(CLUSTER, "g".repeat(59) + i, Long.MAX_VALUE));
        }
        ClientSession elsewhere = ClientSession.begin();
        elsewhere.join(session.text());
        assertEquals(ClientSession.GROUPS_MAX, elsewhere.tokens().size());
        assertEquals(Long.MAX_VALUE, elsewhere.index("g".repeat(59) + 999));
        String tooLong = "a".repeat(ClientSession.LENGTH_MAX + 1);
        assertThrows(SessionTokenException.class, () -> elsewhere.join(tooLong));
    }

    @Test
    void sessionRejectsATokenOfAnotherCluster() {
        ClientSession session = ClientSession.begin();
        session.saw(new SessionToken(CLUSTER, "default", 7));
        String other = new SessionToken(new UUID(1, 1), "default", 99).text();
        assertTrue(assertThrows(SessionTokenException.class, () -> session.join(other))
                .getMessage()
                .contains(CLUSTER.toString()));
        assertEquals(7, session.index("default"));
    }

    @Test
    void invalidReadOptionsAreRejected() {
        Duration second = Duration.ofSeconds(1);
        assertThrows(IllegalArgumentException.class, () -> ReadOptions.of(Consistency.BOUNDED, second));
        assertThrows(IllegalArgumentException.class, () -> ReadOptions.bounded(Duration.ZERO, second));
        assertThrows(IllegalArgumentException.class, () -> ReadOptions.of(Consistency.LOCAL, Duration.ofSeconds(-1)));
        assertEquals(second, ReadOptions.bounded(second, second).maxStaleness().orElseThrow());
    }
}
