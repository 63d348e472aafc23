package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Beans that hold the objects of a bean with a rollback. */
class RollbackSharingTest {

    public static class Account {
        long balance;
    }

    @Replicated
    public static class Accounts {
        private final Map<String, Account> byName = new HashMap<>();

        @Inject
        Covered covered;

        @Write
        public Account open(String name) {
            return byName.computeIfAbsent(name, any -> new Account());
        }

        @Write(rollback = true)
        public void add(String name, long amount) {
            byName.get(name).balance += amount;
            if (amount < 0) {
                throw new IllegalArgumentException("negative");
            }
        }
    }

    @Replicated
    public static class Covered {
        private final List<Account> watched = new ArrayList<>();

        @Inject
        Accounts accounts;

        @Write
        public void watch(String name) {
            watched.add(accounts.open(name));
        }

        public long first() {
            return watched.getFirst().balance;
        }
    }

    @Replicated
    public static class Outside {
        private final List<Account> watched = new ArrayList<>();

        @Inject
        Accounts accounts;

        @Write
        public void watch(String name) {
            watched.add(accounts.open(name));
        }
    }

    @Test
    void aHolderOutsideTheRollbackIsReportedAndTheRemedyWorks() {
        try (Warnings warnings = new Warnings();
                Container container = Container.of(Accounts.class, Covered.class, Outside.class)) {
            List<String> found = warnings.with("MUSTER-1133");
            assertEquals(1, found.size(), found::toString);
            assertTrue(found.getFirst().contains("Outside.watched: may share objects of Account"), found::toString);

            container.get(Covered.class).watch("anna");
            Accounts accounts = container.get(Accounts.class);
            assertThrows(IllegalArgumentException.class, () -> accounts.add("anna", -1));
            accounts.add("anna", 5);
            assertEquals(5, container.get(Covered.class).first());
        }
    }
}
