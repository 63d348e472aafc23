package io.muster.testing.combined;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.StateMachine;
import io.muster.read.ReadOptions;
import io.muster.spi.QueryHandler;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/** A typed group beside the ledger, with its callers and its oracle. No write may be lost or applied twice. */
final class SecondGroup {
    static final String NAME = "second";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Counts the writes, which are numbered. Its answers are negative once it has applied a write twice. */
    static final class Counter implements StateMachine<Long, Long>, QueryHandler<String, Long> {
        private final Set<Long> applied = new TreeSet<>();
        private long doubled;

        @Override
        public Long apply(Long write, ApplyContext context) {
            if (!applied.add(write)) {
                doubled = write;
            }
            return query("count");
        }

        @Override
        public Long query(String any) {
            return doubled == 0 ? applied.size() : -doubled;
        }
    }

    private final CombinedRun run;
    private final Dice dice;
    private long calls;
    private long seen;
    private int restores;

    SecondGroup(CombinedRun run, Dice dice) {
        this.run = run;
        this.dice = dice;
    }

    /** Starts a write or a typed query on a random node. */
    void call() {
        String id = dice.any(run.setup.all());
        if (!run.callers.canCall(id)) {
            return;
        }
        MusterNode node = run.cluster.node(id);
        boolean writes = run.setup.isWitness(id) || dice.oneIn(2);
        long least = writes ? seen + 1 : seen;
        long number = ++calls;
        int began = restores;
        run.coverage.observe(Mechanism.SECOND_GROUP);
        node.host().start("second", () -> {
            try {
                Group group = node.group(NAME);
                long count = writes
                        ? group.<Long>write(number, TIMEOUT)
                        : group.<Long>query(ReadOptions.of(Consistency.LINEARIZABLE, TIMEOUT), "count");
                if (began == restores) {
                    check(id, count, least);
                }
                run.coverage.count(writes ? "typed writes" : "typed queries");
            } catch (MusterException e) {
                run.coverage.count("typed calls that failed");
            }
        });
    }

    private void check(String id, long count, long least) {
        if (count < 0) {
            run.timeline.fail("the second group has applied a write twice", id + " saw that of write " + -count);
        } else if (count < least) {
            run.timeline.fail(
                    "the second group has lost a write", id + " saw " + count + ", but " + least + " was due");
        }
        seen = Math.max(seen, count);
    }

    /** Forgets the answers, because the operator has accepted a loss. */
    void onRestore() {
        restores++;
        seen = 0;
    }
}
