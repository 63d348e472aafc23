package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.testing.MusterTest;
import io.muster.testing.Sim;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An exception of the application reaches the caller of a write with its class and fields, on every node. */
@MusterTest(nodes = 3, seed = 7, beans = ApplicationExceptionsTest.Quota.class)
@SuppressWarnings("serial") // The exceptions are never serialized.
@Tag("slow")
class ApplicationExceptionsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Its constructor's parameters are not its fields. */
    static class Exceeded extends RuntimeException {
        final long missing;

        Exceeded(long wanted, long left) {
            super("only " + left + " left");
            this.missing = wanted - left;
        }
    }

    static final class Money {
        final long cents;

        Money(long cents) {
            this.cents = cents;
        }
    }

    abstract static class Refusal extends Exception {
        Refusal(String message) {
            super(message);
        }
    }

    /** No signature names it, and no result can hold its first two fields. */
    static class Unpaid extends Refusal {
        final Money due;
        final URI invoice;
        final transient List<String> reminders;

        Unpaid(long cents, List<String> reminders) {
            super("unpaid");
            this.due = new Money(cents);
            this.invoice = URI.create("urn:invoice:" + cents);
            this.reminders = reminders;
        }

        @Override
        public String getMessage() {
            return "[" + super.getMessage() + "] " + due.cents;
        }
    }

    @Replicated
    public static class Quota {
        private final List<String> reminders = new ArrayList<>();

        @Write
        public void take(long wanted) {
            throw new Exceeded(wanted, 2);
        }

        @Write
        public void renew(String reminder) throws Refusal {
            reminders.add(reminder);
            throw new Unpaid(250, reminders);
        }

        @Write
        public CompletionStage<Void> renewLater() {
            return CompletableFuture.failedFuture(new Unpaid(70, reminders));
        }

        public List<String> reminders() {
            return reminders;
        }
    }

    @Test
    void anExceptionNeedsNoParticularConstructor(Sim sim) {
        for (String node : NODES) {
            Exceeded thrown = assertThrows(
                    Exceeded.class, () -> sim.bean(node, Quota.class).take(5));
            assertEquals(3, thrown.missing);
            assertEquals("only 2 left", thrown.getMessage());
        }
    }

    @Test
    void aSubclassKeepsFieldsOfAnyTypeAndSharesNothingWithTheState(Sim sim) {
        for (String node : NODES) {
            Unpaid thrown =
                    assertThrows(Unpaid.class, () -> sim.bean(node, Quota.class).renew(node));
            assertEquals("[unpaid] 250", thrown.getMessage());
            assertEquals(URI.create("urn:invoice:250"), thrown.invoice);
            assertEquals(NODES.subList(0, NODES.indexOf(node) + 1), thrown.reminders);
            thrown.reminders.clear();
        }
        NODES.forEach(node -> assertEquals(NODES, sim.bean(node, Quota.class).reminders()));
    }

    @Test
    void aFailedStageKeepsItsException(Sim sim) {
        for (String node : NODES) {
            CompletableFuture<Void> stage =
                    sim.bean(node, Quota.class).renewLater().toCompletableFuture();
            CompletionException thrown = assertThrows(CompletionException.class, () -> sim.await(stage));
            assertEquals(70, assertInstanceOf(Unpaid.class, thrown.getCause()).due.cents);
        }
    }
}
