package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.Replicated;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests problem 1146. */
@Tag("slow")
class EventSubclassTest {

    public static class Entry {
        int amount = 1;
    }

    public static class Bonus extends Entry {}

    @ApplicationScoped
    public static class Account {
        private int total;

        @Replicated
        public void book(@Observes Entry entry) {
            total += entry.amount;
        }

        public int total() {
            return total;
        }
    }

    @ApplicationScoped
    public static class Certain {
        @Inject
        Event<Bonus> events;

        public void send(Bonus bonus) {
            events.fire(bonus);
        }
    }

    @ApplicationScoped
    public static class Possible {
        @Inject
        Event<Entry> events;

        public void send() {
            events.fire(new Bonus());
        }
    }

    @ApplicationScoped
    public static class Exact {
        @Inject
        Event<Entry> events;

        public void send() {
            events.fire(new Entry());
        }
    }

    @ApplicationScoped
    public static class Unheard {
        @Inject
        Event<Bonus> events;

        public CompletionStage<Bonus> send() {
            return events.fireAsync(new Bonus());
        }
    }

    @ApplicationScoped
    public static class Sum {
        private int total;

        @Replicated
        public int add(int amount) {
            total += amount;
            return total;
        }
    }

    @ApplicationScoped
    public static class Relay {
        void book(@Observes Entry entry, Sum sum) {
            sum.add(entry.amount);
        }
    }

    private static void checkRefused(Map<String, String> settings, Class<?> sender) {
        String problems = assertThrows(
                        RuntimeException.class,
                        () -> Container.with(settings, Account.class, sender).close())
                .getMessage();
        assertTrue(
                problems.matches("(?s).*1146 Account.book.*" + sender.getSimpleName() + ".events.*Bonus.*"), problems);
    }

    @Test
    void aSourceOfASubclassIsRefusedAndTheRemedyWorks() {
        checkRefused(Map.of(), Certain.class);
        try (Container container = Container.of(Certain.class, Relay.class, Sum.class)) {
            container.get(Certain.class).send(new Bonus());
            assertEquals(1, container.get(Sum.class).add(0));
        }
    }

    @Test
    void aSenderThatCreatesASubclassIsRefused() {
        checkRefused(Map.of(), Possible.class);
        Container.with(Map.of("muster.checks.determinism", "warn"), Account.class, Possible.class)
                .close();
    }

    @Test
    void otherSendersAreAccepted() {
        try (Container container = Container.of(Account.class, Exact.class, Unheard.class)) {
            container.get(Exact.class).send();
            assertEquals(1, container.get(Account.class).total());
        }
    }
}
