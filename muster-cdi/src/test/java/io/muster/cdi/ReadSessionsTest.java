package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MusterConfig;
import io.muster.cdi.extension.routing.RequestSession;
import io.muster.cdi.rest.FilterProbe;
import io.muster.read.ClientSession;
import io.muster.read.SessionToken;
import io.muster.read.SessionTokenException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whose writes a read at level SESSION sees: those of its request, or of all who call outside of requests. */
@Tag("slow")
class ReadSessionsTest {
    /** Something whose calls are requests. */
    @ApplicationScoped
    public static class Requests {
        @ActivateRequestContext
        public <T> T during(Supplier<T> request) {
            return request.get();
        }
    }

    private Container container;
    private Requests requests;
    private Stock stock;
    private ClientSession session;
    private RequestSession filter;

    @BeforeEach
    void start() {
        container = Container.of(Stock.class, Audit.class, Requests.class);
        requests = container.get(Requests.class);
        stock = container.get(Stock.class);
        session = container.get(ClientSession.class);
        filter = container.get(RequestSession.class);
    }

    @AfterEach
    void stop() {
        container.close();
    }

    private static long seen(ClientSession session) {
        return session.index("default");
    }

    @Test
    void eachRequestHasASessionOfItsOwn() {
        String first = requests.during(() -> {
            assertEquals(0, seen(session));
            stock.receive("A", 5);
            long written = seen(session);
            assertTrue(written > 0);
            stock.receive("A", 1);
            assertTrue(seen(session) > written);
            return session.text();
        });
        requests.during(() -> {
            assertEquals("", session.text());
            session.join(first);
            assertNotEquals(0, seen(session));
            int level = CallOptions.reading(Consistency.SESSION).call(() -> stock.level("A"));
            assertEquals(6, level);
            return null;
        });
    }

    @Test
    void allWhoCallOutsideOfRequestsShareOne() {
        assertEquals(0, seen(session));
        stock.receive("A", 5);
        long written = seen(session);
        assertTrue(written > 0);
        assertEquals(0L, requests.<Long>during(() -> seen(session)));
        // A foreign position in the shared session would delay all callers.
        String text = session.text();
        assertThrows(IllegalStateException.class, () -> session.join(text));
        session.join("");
    }

    @Test
    void whatIsNoSessionOfThisClusterIsRefused() {
        String ours = requests.during(() -> {
            stock.receive("A", 5);
            return session.text();
        });
        String foreign = new SessionToken(new UUID(1, 2), "default", 1).text();
        for (String wrong : new String[] {"garbage", foreign, ours + "." + foreign, "x".repeat(100_000)}) {
            requests.during(() -> {
                assertThrows(SessionTokenException.class, () -> filter.resume(wrong));
                assertEquals("", session.text(), "nothing of it stays");
                return null;
            });
        }
    }

    /** During a release some members have a group more, and the next request may come back to one of them. */
    @Test
    void thePositionInAGroupThatOnlyOthersHaveIsCarriedAlong() {
        SessionToken token = requests.during(() -> {
            stock.receive("A", 5);
            return session.token("default").orElseThrow();
        });
        SessionToken newer = new SessionToken(token.cluster(), "visitors", 8);
        requests.during(() -> {
            filter.resume(newer.text());
            assertEquals(5, stock.level("A"));
            assertEquals(8, session.index("visitors"));
            return null;
        });
    }

    /** Guards against: a 401 or 404 response deletes the client's session cookie. */
    @Test
    void aRequestThatIsRefusedBeforeItsSessionIsReadKeepsIt() {
        assertFalse(new FilterProbe(filter, MusterConfig.SessionText.COOKIE).answersWithoutRequest());
    }

    @Test
    void aPositionThatWasMadeUpHoldsUpNobody() {
        SessionToken token = requests.during(() -> {
            stock.receive("A", 5);
            return session.token("default").orElseThrow();
        });
        String ahead = new SessionToken(token.cluster(), "default", token.index() + 1_000).text();
        requests.during(() -> {
            session.join(ahead);
            SessionTokenException refused = assertThrows(
                    SessionTokenException.class,
                    () -> CallOptions.reading(Consistency.SESSION).call(() -> stock.level("A")));
            assertTrue(refused.getMessage().contains("ahead of all"), refused.getMessage());
            int anew = CallOptions.reading(Consistency.SESSION).call(() -> stock.level("A"));
            assertEquals(5, anew, "the refused position is gone");
            return null;
        });
    }

    @Test
    void aBlockReadsAtItsOwnLevel() {
        stock.receive("A", 5);
        for (Consistency level : EnumSet.complementOf(EnumSet.of(Consistency.BOUNDED))) {
            assertEquals(5, CallOptions.reading(level).<Integer, RuntimeException>call(() -> stock.level("A")));
        }
        CallOptions young = CallOptions.readingWithin(Duration.ofSeconds(1));
        assertEquals(5, young.<Integer, RuntimeException>call(() -> stock.level("A")));
        assertThrows(IllegalArgumentException.class, () -> CallOptions.reading(Consistency.BOUNDED));
        Map<String, Long> metrics = container.get(Cluster.class).metrics();
        for (String level : new String[] {"linearizable", "lease", "session", "bounded", "local"}) {
            assertEquals(1, metrics.get("muster_read_total{consistency=\"" + level + "\"}"), level);
        }
    }

    @Test
    void theFilterCarriesTheSessionInAndOutAsTheConfigurationSays() {
        FilterProbe header = new FilterProbe(filter, MusterConfig.SessionText.HEADER);
        String first = requests.during(() -> header.request(null, () -> stock.receive("A", 5)));
        assertEquals("default", SessionToken.parse(first).group());
        assertEquals(first, requests.during(() -> header.request(first, () -> {})));
        assertEquals("", requests.during(() -> header.request(null, () -> {})));
        FilterProbe off = new FilterProbe(filter, MusterConfig.SessionText.OFF);
        assertEquals("", requests.during(() -> off.request("garbage", () -> stock.receive("A", 5))));
    }
}
