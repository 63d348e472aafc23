package io.muster.cdi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.spi.SnapshotIn;
import io.muster.spi.SnapshotOut;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Beans that hold the objects of a bean with a rollback. */
@Tag("slow")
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

    /** Injects the bean with the rollback, which does not know it. */
    @Replicated
    public static class Outside {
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

    @Test
    void everyHolderStillSharesTheObjectAfterARollback() {
        try (Container container = Container.of(Accounts.class, Covered.class, Outside.class)) {
            container.get(Covered.class).watch("anna");
            container.get(Outside.class).watch("anna");
            Accounts accounts = container.get(Accounts.class);
            assertThrows(IllegalArgumentException.class, () -> accounts.add("anna", -1));
            accounts.add("anna", 5);

            assertEquals(5, container.get(Covered.class).first());
            assertEquals(5, container.get(Outside.class).first());
        }
    }

    /** Cannot be saved once it is open, because it has no account. */
    @Replicated
    public static class Audit {
        private final List<Account> watched = new ArrayList<>();
        private boolean open;

        @Inject
        Accounts accounts;

        @Write
        public void open() {
            open = true;
        }

        @Snapshot
        void save(SnapshotOut out) {
            out.value("first", Long.class, open ? watched.getFirst().balance : 0L);
        }

        @Restore
        void load(SnapshotIn in) {
            var _ = in.value("first", Long.class);
        }
    }

    @Test
    void aHolderThatCannotBeSavedDoesNotFailTheWriteOfAnotherBean() {
        try (Container container = Container.of(Accounts.class, Covered.class, Audit.class)) {
            container.get(Covered.class).watch("anna");
            container.get(Audit.class).open();
            container.get(Accounts.class).add("anna", 5);

            assertEquals(5, container.get(Covered.class).first());
        }
    }

    @Replicated
    public static class Tags {
        private final Map<String, List<String>> byItem = new HashMap<>();

        @Write
        public List<String> of(String item) {
            return byItem.computeIfAbsent(item, any -> new ArrayList<>());
        }

        @Write(rollback = true)
        public void add(String item, String tag) {
            of(item).add(tag);
            if (tag.isEmpty()) {
                throw new IllegalArgumentException("empty");
            }
        }
    }

    @Replicated
    public static class Featured {
        private List<String> tags = new ArrayList<>();

        @Write
        public void show(List<String> shown) {
            tags = shown;
        }

        public List<String> shown() {
            return List.copyOf(tags);
        }
    }

    /** Passes a list between two beans that do not know each other. */
    @Replicated
    public static class Editor {
        @Inject
        Tags tags;

        @Inject
        Featured featured;

        @Write
        public void feature(String item) {
            featured.show(tags.of(item));
        }
    }

    @Test
    void aListThatAThirdBeanHasPassedStaysShared() {
        try (Container container = Container.of(Tags.class, Featured.class, Editor.class)) {
            container.get(Editor.class).feature("lamp");
            Tags tags = container.get(Tags.class);
            assertThrows(IllegalArgumentException.class, () -> tags.add("lamp", ""));
            tags.add("lamp", "new");

            assertEquals(List.of("new"), container.get(Featured.class).shown());
        }
    }
}
