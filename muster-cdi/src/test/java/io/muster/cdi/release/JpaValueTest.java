package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Job;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.service.collection.ReplicatedMap;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.persistence.Entity;
import jakarta.persistence.spi.PersistenceProvider;
import jakarta.persistence.spi.PersistenceProviderResolver;
import jakarta.persistence.spi.PersistenceProviderResolverHolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JPA entity is no value where a provider is present. */
@Tag("slow")
@SuppressWarnings("SameNameButDifferent") // two builds of one application
class JpaValueTest {
    private static void addProvider() {
        PersistenceProviderResolverHolder.setPersistenceProviderResolver(new PersistenceProviderResolver() {
            @Override
            public List<PersistenceProvider> getPersistenceProviders() {
                return Collections.singletonList(null);
            }

            @Override
            public void clearCachedProviders() {}
        });
    }

    @AfterEach
    void removeProvider() {
        PersistenceProviderResolverHolder.setPersistenceProviderResolver(null);
    }

    /** Holds one loan in a bean and one in a map. */
    public interface Library {
        void lend(int weeks);

        String weeks();
    }

    public static class First {
        @Entity
        public static class Loan {
            int weeks;
        }

        @ApplicationScoped
        public static class Loans {
            private final List<Loan> all = new ArrayList<>();

            @Replicated
            public void add(Loan loan) {
                all.add(loan);
            }

            public Loan first() {
                return all.getFirst();
            }
        }

        @ApplicationScoped
        public static class Desk implements Library {
            @Inject
            Loans loans;

            @Inject
            @Named("open")
            ReplicatedMap<String, Loan> open;

            @Override
            public void lend(int weeks) {
                Loan loan = new Loan();
                loan.weeks = weeks;
                loans.add(loan);
                open.put("a", loan);
            }

            @Override
            public String weeks() {
                return loans.first().weeks + " " + open.get("a").weeks;
            }
        }

        @ApplicationScoped
        public static class Reminders {
            @Job
            public void remind(Loan loan) {}
        }

        @ApplicationScoped
        public static class Lookup {
            @Replicated
            public void touch() {}

            public Loan load() {
                return new Loan();
            }
        }
    }

    public static class Second {
        public record Loan(int weeks) {}

        @ApplicationScoped
        public static class Loans {
            private final List<Loan> all = new ArrayList<>();

            @Replicated
            public void add(Loan loan) {
                all.add(loan);
            }

            public Loan first() {
                return all.getFirst();
            }
        }

        @ApplicationScoped
        public static class Desk implements Library {
            @Inject
            Loans loans;

            @Inject
            @Named("open")
            ReplicatedMap<String, Loan> open;

            @Override
            public void lend(int weeks) {
                loans.add(new Loan(weeks));
            }

            @Override
            public String weeks() {
                return loans.first().weeks() + " " + open.get("a").weeks();
            }
        }
    }

    private static List<String> refusal(Class<?>... beans) {
        return assertThrows(RuntimeException.class, () -> Container.of(beans).close())
                .toString()
                .lines()
                .filter(line -> line.startsWith("  MUSTER-"))
                .toList();
    }

    @Test
    void anEntityGetsOneRefusalWhereverItIsUsed() {
        addProvider();
        List<String> found = refusal(First.Loans.class, First.Desk.class, First.Reminders.class);
        assertEquals(1, found.size(), found::toString);
        for (String text : List.of("Loan is a JPA entity", "Loans.all", "Desk.open", "Reminders.remind")) {
            assertTrue(found.getFirst().contains(text), found::toString);
        }
        assertTrue(refusal(First.Reminders.class).getFirst().contains("is a JPA entity"));
        assertTrue(refusal(First.Lookup.class).getFirst().contains("MUSTER-1680 Lookup.load"));
    }

    @Test
    void withoutAProviderAnEntityIsAnOrdinaryClass() {
        try (Warnings warnings = new Warnings()) {
            Container.of(First.Loans.class, First.Desk.class, First.Reminders.class)
                    .close();
            assertEquals(List.of(), warnings.with("JPA"));
        }
    }

    @Entity
    @DeterminismReviewed("MUSTER-1680: no database holds it")
    public static class Draft {
        int weeks;
    }

    @ApplicationScoped
    public static class Drafts {
        @Replicated
        public void add(Draft draft) {}
    }

    @ApplicationScoped
    public static class Mailer {
        @Job
        public void send(Draft draft) {}
    }

    public abstract static class Archive {
        final List<First.Loan> old = new ArrayList<>();
    }

    @ApplicationScoped
    @DeterminismReviewed("MUSTER-1680: it is detached")
    public static class ReviewedLoans extends Archive {
        @Replicated
        public void add(First.Loan loan) {
            old.add(loan);
        }
    }

    @Test
    void aReviewOfTheEntityOrTheBeanAcknowledgesIt() {
        addProvider();
        try (Warnings warnings = new Warnings()) {
            Container.of(Drafts.class, Mailer.class, ReviewedLoans.class).close();
            assertEquals(List.of(), warnings.with("JPA"));
        }
    }

    @Test
    void storedEntitiesOpenUnderWarnAndAsRecordsWithTheirNames(@TempDir Path directory) {
        try (BeanCluster cluster = new BeanCluster(directory, 3)) {
            cluster.useSmallSegments();
            cluster.startAll(First.Loans.class, First.Desk.class);
            cluster.on(1, Library.class).lend(3);

            addProvider();
            cluster.properties.putAll(Map.of("muster.checks.determinism", "warn"));
            cluster.deploy(1, First.Loans.class, First.Desk.class);
            assertEquals("3 3", cluster.on(1, Library.class).weeks());

            cluster.properties.remove("muster.checks.determinism");
            for (int node = 1; node <= 3; node++) {
                cluster.deploy(node, Second.Loans.class, Second.Desk.class);
            }
            cluster.on(2, Library.class).lend(4);
            assertEquals("3 3", cluster.on(3, Library.class).weeks());
        }
    }
}
