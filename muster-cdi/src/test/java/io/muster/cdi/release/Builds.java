package io.muster.cdi.release;

import io.muster.ApplyContext;
import io.muster.Dropped;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.Migrate;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Successive builds of one application. The classes differ, and the names in the stored data are the same. */
@SuppressWarnings("SameNameButDifferent") // The stored data has the simple names.
final class Builds {
    private Builds() {}

    public static class UnknownAccountException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public UnknownAccountException(String message) {
            super(message);
        }
    }

    public static final class First {
        private First() {}

        public record Profile(String name) {}

        @Replicated
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();
            private final Map<String, Profile> profiles = new TreeMap<>();

            @Write
            public long deposit(String account, long amount) {
                return balances.merge(account, amount, Long::sum);
            }

            @Write
            public void bonus(String account) {
                balances.merge(account, 7L, Long::sum);
            }

            @Write
            public void describe(String account, Profile profile) {
                profiles.put(account, profile);
            }

            public long balance(String account) {
                if (!balances.containsKey(account)) {
                    throw new UnknownAccountException(account);
                }
                return balances.get(account);
            }

            public SortedSet<String> descending() {
                return new TreeSet<>(balances.keySet()).descendingSet();
            }

            public Profile profile(String account) {
                return profiles.get(account);
            }
        }
    }

    /** Limits a deposit, deletes the bonus, adds a component, a write and reads. */
    public static final class Second {
        private Second() {}

        public record Profile(String name, String region) {}

        @Replicated
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();
            private final Map<String, Profile> profiles = new TreeMap<>();

            @Write
            public long deposit(String account, long amount) {
                return balances.merge(account, Math.min(amount, 100), Long::sum);
            }

            @Write
            public void close(String account) {
                balances.remove(account);
            }

            @Write
            public void describe(String account, Profile profile) {
                profiles.put(account, profile);
            }

            public long balance(String account) {
                if (!balances.containsKey(account)) {
                    throw new UnknownAccountException(account);
                }
                return balances.get(account);
            }

            public SortedSet<String> descending() {
                return new TreeSet<>(balances.keySet()).descendingSet();
            }

            public Profile profile(String account) {
                return profiles.get(account);
            }

            public long count(Predicate<Long> test) {
                return balances.values().stream().filter(test).count();
            }

            public int accounts() {
                return balances.size();
            }
        }
    }

    /** Moves the profiles of the first build to a bean of their own. */
    public static final class Split {
        private Split() {}

        @Replicated
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();
            private final Map<String, First.Profile> profiles = new TreeMap<>();

            @Inject
            Profiles moved;

            @Migrate(2)
            public void toCents(ApplyContext context) {
                balances.replaceAll((account, balance) -> 100 * balance);
            }

            @Migrate(1)
            void moveProfiles() {
                profiles.forEach(moved::put);
                profiles.clear();
            }

            public long balance(String account) {
                return balances.get(account);
            }
        }
    }

    /** Follows the split: it drops the old field and keeps only the highest migration. */
    public static final class Tidied {
        private Tidied() {}

        @Replicated
        @Dropped("profiles")
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();

            @Migrate(2)
            void toCents() {
                balances.replaceAll((account, balance) -> 100 * balance);
            }

            public long balance(String account) {
                return balances.get(account);
            }
        }
    }

    @Replicated
    public static class Profiles {
        private final Map<String, First.Profile> byAccount = new TreeMap<>();

        @Write
        public void put(String account, First.Profile profile) {
            byAccount.put(account, profile);
        }

        public int copyTo(List<String> names) {
            for (First.Profile profile : byAccount.values()) {
                names.add(profile.name());
            }
            return names.size();
        }
    }

    public static final class Failing {
        private Failing() {}

        @Replicated
        public static class Bank {
            private final Map<String, Long> balances = new TreeMap<>();
            private final Map<String, First.Profile> profiles = new TreeMap<>();

            @Migrate(1)
            void convert() {
                profiles.clear();
                if (!balances.isEmpty()) {
                    balances.clear();
                    throw new ArithmeticException("no rate");
                }
            }

            public int accounts() {
                return balances.size() + profiles.size();
            }
        }
    }

    public interface Fee {
        long of(long amount);
    }

    @Replicated
    public static class Till {
        private long sum;

        @Inject
        Fee fee;

        @Write
        public long take(long amount) {
            sum += amount - fee.of(amount);
            return sum;
        }
    }

    @ApplicationScoped
    public static class LowFee {
        @Produces
        Fee fee() {
            return amount -> 1;
        }
    }

    @ApplicationScoped
    public static class HighFee {
        @Produces
        Fee fee() {
            return amount -> 5;
        }
    }

    @ApplicationScoped
    public static class Observer {
        private volatile CompletableFuture<EventsMissed> next = new CompletableFuture<>();

        void missed(@Observes EventsMissed event) {
            next.complete(event);
        }

        CompletableFuture<EventsMissed> next() {
            next = new CompletableFuture<>();
            return next;
        }
    }
}
