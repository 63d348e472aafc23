package io.muster.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Payload;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerAuthenticator.Accepted;
import io.muster.spi.PeerAuthenticator.Verdict;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.wire.Tickets;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 30)
class AuthenticatorChainTest {
    private static final Tickets NONE = new Tickets("n1", Map.of());

    private record Supplying(Callable<Map<String, byte[]>> source) implements PeerAuthenticator {
        @Override
        public Verdict authenticate(PeerAuthenticator.Peer peer) {
            return new Accepted(Instant.MAX);
        }

        @Override
        public Map<String, byte[]> tickets(String nodeId) throws Exception {
            return source.call();
        }
    }

    private static AuthenticatorChain chain(PeerAuthenticator... all) {
        return new AuthenticatorChain(List.of(all), Duration.ofSeconds(20), Runnable::run);
    }

    @Test
    void theChainMergesTheClaimsOfAllAuthenticatorsAndTakesTheEarliestExpiry() {
        AuthenticatorChain chain = chain(
                peer -> new Accepted(Instant.MAX, Map.of("a", List.of("1"))),
                peer -> new Accepted(Instant.EPOCH, Map.of("b", peer.claims().get("a"))),
                peer -> new Accepted(Instant.MAX));
        assertEquals(
                new Accepted(Instant.EPOCH, Map.of("a", List.of("1"), "b", List.of("1"))),
                chain.authenticate(NONE).join());
    }

    @Test
    void authenticationFailsWithAWarningIfAnAuthenticatorReturnsNull() {
        AuthenticatorChain chain = chain(peer -> null);
        assertThrows(CompletionException.class, () -> chain.authenticate(NONE).join());
        assertTrue(chain.warning().contains("returned null"), chain.warning());
    }

    @Test
    void aFailingAuthenticatorKeepsItsLastCredentialsAndDoesNotAffectOthers() {
        Iterator<Map<String, byte[]>> once = List.of(Map.of("a", new byte[1])).iterator();
        AuthenticatorChain chain = chain(
                new Supplying(once::next),
                new Supplying(() -> Map.of("a", new byte[2])),
                new Supplying(() -> Map.of("large", new byte[64 << 10])),
                new Supplying(() -> Map.of("b", new byte[3])));
        Tickets expected = new Tickets("n1", Map.of("a", Payload.wrap(new byte[1]), "b", Payload.wrap(new byte[3])));

        assertEquals(expected, chain.tickets("n1").join());
        assertEquals(expected, Tickets.decode(chain.tickets("n1").join().encode()));
        assertEquals(5, chain.failures());
    }
}
