package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.NotLeaderException;
import io.muster.NotReadyException;
import io.muster.Outcome;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same beans in a member's and in a client's container, on loopback. */
@Tag("slow")
class ClientContainerTest {
    private final FreePort port = FreePort.lease();

    @Replicated("ledger")
    public static class Ledger {
        @Inject
        ApplyContext context;

        private int total;

        @Write
        public int add(int amount) {
            total += amount;
            context.publish("added");
            return total;
        }

        @Write(forward = false)
        public int clearAtLeader() {
            total = 0;
            return total;
        }

        public int share(int parts) {
            if (parts == 0) {
                throw new IllegalArgumentException("no parts");
            }
            return total / parts;
        }
    }

    /** A later build of {@link Ledger}. */
    @Replicated("ledger")
    public static class NewerLedger {
        private int total;

        @Write
        public int add(int amount) {
            total += amount;
            return total;
        }

        @Write
        public int multiply(int factor) {
            total *= factor;
            return total;
        }

        public int negated() {
            return -total;
        }
    }

    @Replicated
    public static class Filtered {
        private int total;

        @Write
        public void add(int amount) {
            total += amount;
        }

        public boolean matches(IntPredicate test) {
            return test.test(total);
        }
    }

    @ApplicationScoped
    public static class Cache {
        private final AtomicInteger invalidations = new AtomicInteger();

        void on(@Observes EventsMissed missed) {
            invalidations.incrementAndGet();
        }

        public int invalidations() {
            return invalidations.get();
        }
    }

    @AfterEach
    void releasePort() {
        port.close();
    }

    private Container member(Class<?>... beans) {
        return Container.with(Map.of("muster.node.port", "" + port.number()), beans);
    }

    /** The keys of a member, such as the id {@code n1} and a data directory, stay in place. */
    private Container client(Class<?>... beans) {
        return Container.with(
                Map.of(
                        "muster.role", "client",
                        "muster.peers", "127.0.0.1:" + port.number(),
                        "muster.data.dir", "/no/such/directory",
                        "muster.write.timeout", "20s",
                        "muster.read.timeout", "20s"),
                beans);
    }

    @Test
    void resultsAndExceptionsAreThoseOfAMember() throws Exception {
        try (Container member = member(Stock.class, Audit.class, Ledger.class);
                Container client = client(Stock.class, Audit.class, Ledger.class, Cache.class)) {
            Stock stock = client.get(Stock.class);
            assertEquals(2, stock.receive("A1", 2));
            assertEquals(
                    assertThrows(Exception.class, () -> member.get(Stock.class).reserve("A1", 9))
                            .toString(),
                    assertThrows(Exception.class, () -> stock.reserve("A1", 9)).toString());

            Ledger ledger = client.get(Ledger.class);
            member.get(Ledger.class).add(6);
            assertEquals(3, ledger.share(2));
            assertEquals(
                    "no parts",
                    assertThrows(IllegalArgumentException.class, () -> ledger.share(0))
                            .getMessage());
            assertThrows(NotLeaderException.class, ledger::clearAtLeader);
            assertEquals("n1", client.get(Leadership.class).awaitLeader(Timeouts.seconds(20)));
            assertFalse(client.get(Leadership.class).isLeader());
        }
    }

    @Test
    void aClientLearnsThatItHasMissedEvents() {
        try (Container member = member(Ledger.class);
                Container client = client(Ledger.class, Cache.class)) {
            Cache cache = client.get(Cache.class);
            for (int round = 0; round < 3; round++) {
                int before = cache.invalidations();
                member.get(Ledger.class).add(1);
                Await.until("EventsMissed", Timeouts.seconds(20), () -> cache.invalidations() > before);
            }
        }
    }

    @Test
    void aNewerClientIsRefusedOnlyTheWritesThatTheMembersLack() {
        // Without releases, only the leader's check keeps such a write out of the log.
        List.of("auto", "off").forEach(this::callAsANewerClient);
    }

    private void callAsANewerClient(String release) {
        try (Container member = Container.with(
                        Map.of("muster.node.port", "" + port.number(), "muster.release", release), Ledger.class);
                Container client = client(NewerLedger.class)) {
            NewerLedger ledger = client.get(NewerLedger.class);
            assertEquals(5, ledger.add(5));

            NotReadyException refused = assertThrows(NotReadyException.class, () -> ledger.multiply(2));

            assertEquals(Outcome.DEFINITE, refused.outcome());
            assertTrue(refused.getMessage().contains("multiply"), refused.getMessage());
            assertEquals(-5, ledger.negated());
            assertEquals(6, member.get(Ledger.class).add(1));
        }
    }

    @Test
    void whatAClientCannotDoIsNamedAtDeployment() {
        try (Warnings warnings = new Warnings()) {
            client(Ledger.class).close();
            List<String> named = warnings.with("MUSTER-1608");
            assertEquals(2, named.size(), named::toString);
            assertTrue(named.getFirst().contains("Ledger.add(int): publishes events"), named::toString);
            assertTrue(named.getLast().contains("Ledger.clearAtLeader(): has forward = false"), named::toString);
        }

        String rejected = assertThrows(RuntimeException.class, () -> client(Filtered.class))
                .getMessage();
        assertTrue(rejected.contains("MUSTER-1607 Filtered.matches(IntPredicate)"), rejected);
    }
}
