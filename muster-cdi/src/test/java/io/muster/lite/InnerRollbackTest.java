package io.muster.lite;

import static io.muster.lite.StrictnessTest.heads;
import static io.muster.lite.StrictnessTest.messages;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write may call a write with rollback only if the failure of that call undoes them both. */
@Tag("slow")
class InnerRollbackTest {
    @Replicated
    public static class Bank {
        private long cents = 100;

        @Write(rollback = true)
        public void debit(long amount) {
            cents -= amount;
            if (cents < 0) {
                throw new IllegalStateException("overdrawn");
            }
        }

        @Write(rollback = true)
        public CompletableFuture<Long> debitLater(long amount) {
            cents -= amount;
            return cents < 0
                    ? CompletableFuture.failedFuture(new IllegalStateException("overdrawn"))
                    : CompletableFuture.completedFuture(cents);
        }

        public long cents() {
            return cents;
        }
    }

    @ApplicationScoped
    public static class Clerk {
        @Inject
        Bank bank;

        public boolean tryDebit(long amount) {
            try {
                bank.debit(amount);
                return true;
            } catch (IllegalStateException overdrawn) {
                return false;
            }
        }
    }

    @Replicated
    @SuppressWarnings("FutureReturnValueIgnored")
    public static class Careless {
        @Inject
        Bank bank;

        @Inject
        Clerk clerk;

        @Write(rollback = true)
        public boolean catches(long amount) {
            return clerk.tryDebit(amount);
        }

        @Write(rollback = true)
        public CompletionStage<Long> drops(long amount) {
            bank.debitLater(amount);
            return CompletableFuture.completedFuture(amount);
        }

        @Write(rollback = true)
        public boolean inspects(long amount) {
            return bank.debitLater(amount).isCompletedExceptionally();
        }

        @Write
        public void plain(List<Long> amounts) {
            amounts.forEach(bank::debit);
        }

        @Write(rollback = true)
        public CompletionStage<Long> recovers(long amount) {
            return bank.debitLater(amount).exceptionally(failure -> 0L);
        }
    }

    private static List<String> careless(String severity) {
        return Stream.of("catches", "drops", "inspects", "plain", "recovers")
                .map(method -> severity + " MUSTER-1153 Careless." + method)
                .toList();
    }

    @Test
    void aWriteThatWouldKeepTheChangesIsRefused() {
        assertEquals(careless("error"), heads("error", Bank.class, Clerk.class, Careless.class));
        assertEquals(careless("warning"), heads("warn", Bank.class, Clerk.class, Careless.class));
        List<String> found = messages("error", Bank.class, Clerk.class, Careless.class);
        assertTrue(found.get(0).contains("Let the exception pass"), found::toString);
        assertTrue(found.get(3).contains("Add @Write(rollback = true) to plain"), found::toString);
        assertTrue(found.stream().allMatch(each -> each.contains("@DeterminismReviewed(\"MUSTER-1153: why\")")));
    }

    /** Follows the remedies. */
    @Replicated
    public static class Careful {
        @Inject
        Bank bank;

        @Write(rollback = true)
        public void plain(List<Long> amounts) {
            amounts.forEach(bank::debit);
        }

        @Write(rollback = true)
        public void wraps(long amount) {
            try {
                bank.debit(amount);
            } catch (IllegalStateException overdrawn) {
                throw new IllegalArgumentException(overdrawn);
            }
        }

        @Write(rollback = true)
        public CompletionStage<Long> returns(long amount) {
            return bank.debitLater(amount).thenApply(left -> left + 1);
        }

        @Write(rollback = true)
        public long joins(long amount) {
            return bank.debitLater(amount).join();
        }

        @Write
        @DeterminismReviewed("MUSTER-1153, MUSTER-1133: a debit of nothing cannot fail")
        public void acknowledged() {
            bank.debit(0);
        }
    }

    @Test
    void anOuterRollbackUndoesTheInnerWrite() {
        assertEquals(List.of(), messages("error", Bank.class, Careful.class));
        try (Container container = Container.with(Map.of(), Bank.class, Careful.class)) {
            Careful careful = container.get(Careful.class);
            assertThrows(IllegalStateException.class, () -> careful.plain(List.of(60L, 60L)));
            assertThrows(IllegalArgumentException.class, () -> careful.wraps(101));
            assertThrows(RuntimeException.class, () -> careful.joins(101));
            assertThrows(
                    RuntimeException.class,
                    () -> careful.returns(101).toCompletableFuture().join());
            assertEquals(100, container.get(Bank.class).cents());
        }
    }
}
