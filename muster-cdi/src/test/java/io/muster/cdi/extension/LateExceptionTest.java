package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.Container;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Warnings;
import io.muster.cdi.Write;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The warning about a write that can throw after it has changed the state. */
@Tag("slow")
class LateExceptionTest {
    /** The writes whose names begin with "late" must be reported, and no others. */
    @Replicated
    public static class Bank {
        private final Map<String, Long> balances = new TreeMap<>();
        private final Set<String> names = new TreeSet<>();
        private long calls;

        private static void require(boolean condition) {
            if (!condition) {
                throw new IllegalStateException("refused");
            }
        }

        private long add(String account, long cents) {
            return balances.merge(account, cents, Long::sum);
        }

        @Write
        public void lateAfterAnAssignment(long cents) {
            calls += cents;
            if (cents < 0) {
                throw new IllegalArgumentException("negative");
            }
        }

        @Write
        public void lateInOtherMethods(String account, long cents) {
            require(add(account, -cents) >= 0);
        }

        @Write
        public void lateInTheNextIteration(List<String> all) {
            for (String name : all) {
                if (!names.add(name)) {
                    throw new IllegalArgumentException("taken");
                }
            }
        }

        @Write
        public void lateAfterARemoval(String account) {
            Long balance = balances.remove(account);
            if (balance != null && balance != 0) {
                throw new IllegalStateException("not empty");
            }
        }

        @Write
        public void checksFirst(String account, long cents) {
            require(balances.getOrDefault(account, 0L) >= cents);
            add(account, -cents);
        }

        @Write
        public void changesOrThrows(long cents) {
            if (cents > 0) {
                calls += cents;
            } else {
                throw new IllegalArgumentException("not positive");
            }
        }

        @Write
        public void throwsIfNothingHasChanged(String name) {
            if (!names.add(name)) {
                throw new IllegalArgumentException("taken");
            }
        }

        @Write
        public long removesOrThrows(String account) {
            return Optional.ofNullable(balances.remove(account))
                    .orElseThrow(() -> new IllegalArgumentException(account));
        }

        @Write
        public long changesIfPresent(String account) {
            return Optional.ofNullable(balances.get(account))
                    .map(any -> add(account, 1))
                    .orElseThrow(IllegalArgumentException::new);
        }

        @Write
        public void requiresAChange(String name) {
            require(names.add(name));
        }

        @Write
        public long lateAfterAFilter(String account) {
            return Optional.ofNullable(balances.remove(account))
                    .filter(cents -> cents == 0)
                    .orElseThrow(IllegalStateException::new);
        }

        @Write
        public void lateWhateverWasRemoved(String name, boolean allowed) {
            names.remove(name);
            require(allowed);
        }

        @Write(rollback = true)
        public void rollsBack(String account, long cents) {
            require(add(account, -cents) >= 0);
        }

        @Write
        @DeterminismReviewed("MUSTER-1133: refused calls count too")
        public long counts(long cents) {
            calls++;
            require(cents > 0);
            return calls;
        }
    }

    @Test
    void onlyAnExceptionThatCanFollowAChangeIsReported() {
        try (Warnings warnings = new Warnings()) {
            Container.of(Bank.class).close();
            List<String> found = warnings.with("MUSTER-1133");
            assertEquals(
                    Stream.of(Bank.class.getDeclaredMethods())
                            .map(method -> "MUSTER-1133 Bank." + method.getName())
                            .filter(name -> name.contains(".late"))
                            .sorted()
                            .toList(),
                    found.stream()
                            .map(line -> line.substring(0, line.indexOf('(')))
                            .sorted()
                            .toList());
            assertTrue(
                    found.stream()
                            .allMatch(line ->
                                    line.contains("Check before the first change, or use @Write(rollback = true)")),
                    found::toString);
        }
    }
}
