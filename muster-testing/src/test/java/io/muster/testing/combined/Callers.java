package io.muster.testing.combined;

import io.muster.CommandId;
import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Outcome;
import io.muster.Subscriber;
import io.muster.WriteOptions;
import io.muster.read.ClientSession;
import io.muster.read.ReadOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes, reads and subscribes through all nodes, and gives every answer to the {@link History}. */
final class Callers {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofMillis(300);
    private static final int REPEATS = 2;

    private final CombinedRun run;
    private final Cluster cluster;
    private final Dice dice;
    private ClientSession session = ClientSession.begin();
    private int sessionSaw;
    private long writes;
    private long servedAt;
    private long newestServed = -1;
    private int restores;

    Callers(CombinedRun run, Dice dice) {
        this.run = run;
        this.cluster = run.cluster;
        this.dice = dice;
    }

    /** Calls a random node, now and from now on. Calls are sparse while they fail, because those cost most. */
    void begin() {
        boolean dense = run.agenda.now() - servedAt < 700 && run.agenda.now() - cluster.disturbedAt() < 2_000;
        run.agenda.after(dice.between(1, dense ? 120 : 500), this::begin);
        List<String> running = cluster.running();
        if (!running.isEmpty()) {
            call(dice.any(running));
        }
    }

    /** Makes a random call. */
    void call(String id) {
        if (!canCall(id)) {
            return;
        }
        switch (dice.between(run.setup.isWitness(id) ? 5 : 0, 11)) {
            case 0, 1 -> read(id, Consistency.LINEARIZABLE);
            case 2 -> read(id, dice.oneIn(2) ? Consistency.LINEARIZABLE : Consistency.LEASE);
            case 3 -> read(id, Consistency.SESSION);
            case 4 -> read(id, Consistency.LOCAL);
            case 5, 6 -> writeAndRepeat(id, ++writes);
            case 7 -> write(id, ++writes + (run.setup.releases ? Ledger.FIRST_NEW_WRITE : 0));
            default -> write(id);
        }
    }

    boolean canCall(String id) {
        return cluster.isUp(id) && !cluster.isPaused(id);
    }

    /** Returns when the newest write began that has succeeded, or -1. */
    long newestServed() {
        return newestServed;
    }

    /** Starts a write that nothing prevents. */
    void write(String id) {
        write(id, ++writes);
    }

    void write(String id, long write) {
        submit(id, write, WriteOptions.of(WRITE_TIMEOUT), run.history.length() + 1, () -> {});
    }

    /** Starts a write whose caller waits beyond the time limit of writes. */
    void writePatiently(String id, long write, Runnable onSuccess) {
        submit(id, write, WriteOptions.of(Duration.ofMillis(2 * run.setup.limit())), 0, onSuccess);
    }

    /** Starts a write, and repeats it through any nodes under its key or its command id. Some results count as lost. */
    void writeAndRepeat(String id, long write) {
        WriteOptions options = WriteOptions.of(WRITE_TIMEOUT);
        if (dice.oneIn(3)) {
            try {
                CommandId commandId = cluster.node(id).group(Cluster.GROUP).newCommand();
                repeat(id, write, options.withCommandId(commandId), REPEATS);
            } catch (MusterException notReady) {
                run.coverage.count("command ids refused");
            }
        } else {
            // A few long keys weigh enough for a switch to leave them out of its base.
            repeat(id, write, options.withIdempotencyKey("key ".repeat(56) + write), REPEATS);
        }
    }

    private void repeat(String id, long write, WriteOptions options, int left) {
        boolean[] answered = {false};
        submit(id, write, options, 0, () -> answered[0] = !dice.oneIn(4));
        int began = restores;
        run.agenda.after(dice.between(20, 2_500), () -> {
            String next = dice.any(run.setup.all());
            if (left > 0 && !answered[0] && began == restores && canCall(next)) {
                if (options.idempotencyKey() != null) {
                    run.coverage.observe(Mechanism.IDEMPOTENCY_KEY);
                }
                repeat(next, write, options, left - 1);
            }
        });
    }

    /** Starts a write of a peak. {@code onEnd} gets its failure, or null. */
    void writeInPeak(String id, long write, WriteOptions options, Consumer<MusterException> onEnd) {
        int least = options.commandId() == null ? run.history.length() + 1 : 0;
        submit(id, write, options, least, () -> onEnd.accept(null), onEnd);
    }

    private void submit(String id, long write, WriteOptions options, int least, Runnable onSuccess) {
        submit(id, write, options, least, onSuccess, failure -> {});
    }

    private void submit(
            String id,
            long write,
            WriteOptions options,
            int least,
            Runnable onSuccess,
            Consumer<MusterException> onFailure) {
        long began = run.agenda.now();
        boolean ordinary = least > 0 && !WriteFaults.isRisky(write) && !Ledger.isNew(write);
        Group group = cluster.node(id).group(Cluster.GROUP).in(session);
        String call = "write " + write + " on " + id;
        run.history.onCall(write);
        if (ordinary) {
            run.availability.onWriteBegun(id);
        }
        start(id, () -> group.submit(Ledger.command(write), options), (result, failure) -> {
            if (WriteFaults.isRisky(write)) {
                run.timeline.note("<", call + ": " + (failure == null ? "done" : failure.getMessage()));
                run.coverage.count(outcomeOfRisky(failure));
            }
            if (failure == null) {
                Position seen = Position.decode(result.bytes());
                run.history.onResult(call, write, seen, least);
                // The index of a repeated call may be that of the repetition.
                if (least > 0) {
                    run.rewinds.onResult(result.index(), seen);
                }
                sessionSaw = Math.max(sessionSaw, seen.length());
                run.coverage.count("acknowledged writes");
                onSuccess.run();
            } else if (failure.outcome() == Outcome.DEFINITE) {
                run.history.onDefiniteFailure(write, failure.getMessage());
            }
            if (failure != null) {
                onFailure.accept(failure);
            }
            if (ordinary) {
                onOrdinaryWrite(id, began, failure);
            }
        });
    }

    private static String outcomeOfRisky(MusterException failure) {
        if (failure == null) {
            return "risky writes that succeeded";
        }
        return failure.getMessage().contains("MUSTER-0404") ? "voided writes" : "risky writes that failed otherwise";
    }

    private void onOrdinaryWrite(String id, long began, MusterException failure) {
        run.availability.onWriteEnded(id, began, failure);
        if (failure == null) {
            servedAt = run.agenda.now();
            newestServed = Math.max(newestServed, began);
        }
    }

    private void read(String id, Consistency level) {
        boolean local = level == Consistency.LOCAL || level == Consistency.SESSION;
        // Such a read waits for the lock of the state in real time.
        if (!local || cluster.holders().stream().map(cluster::ledger).noneMatch(Ledger::isBlocked)) {
            read(id, level, !dice.oneIn(3), () -> {});
        }
    }

    /** Starts a read. A standby or client sends a portable one to a replica, and runs any other on a copy. */
    void read(String id, Consistency level, boolean portable, Runnable onSuccess) {
        Ledger ledger = cluster.ledger(id);
        Supplier<Position> query = portable ? ledger.portableRead() : ledger::position;
        boolean inSession = level == Consistency.SESSION;
        int least = inSession ? sessionSaw : level == Consistency.LOCAL ? 0 : run.history.length();
        Group plain = cluster.node(id).group(Cluster.GROUP);
        Group group = inSession ? plain.in(session) : plain;
        boolean quarantined = isQuarantined(ledger);
        start(id, () -> group.readAsync(ReadOptions.of(level, READ_TIMEOUT), query), (seen, failure) -> {
            if (failure == null) {
                run.history.onAnswer("a " + level + " read on " + id, seen, least);
                if (quarantined
                        && isQuarantined(ledger)
                        && seen.drift() == ledger.position().drift()) {
                    run.timeline.fail("a replica that differs answers a read", id + " answered " + seen);
                }
                sessionSaw = inSession ? Math.max(sessionSaw, seen.length()) : sessionSaw;
                run.coverage.count("answered reads");
                onSuccess.run();
            }
        });
    }

    /** Returns whether a replica alone has its state, and is not ready for that reason. */
    private boolean isQuarantined(Ledger replica) {
        return run.drifts.isDisputed(replica)
                && String.valueOf(cluster.status(replica.node()).reason()).startsWith(Monitor.DIFFERENCE);
    }

    private interface Completion<T> {
        void accept(T result, MusterException failure);
    }

    private <T> void start(String id, Supplier<CompletableFuture<T>> call, Completion<T> completion) {
        if (run.setup.isClient(id)) {
            run.coverage.observe(Mechanism.CLIENT);
        }
        CompletableFuture<T> answer;
        try {
            answer = call.get();
        } catch (MusterException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        Ledger process = cluster.ledger(id);
        int began = restores;
        var _ = answer.whenComplete((result, thrown) -> {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            if (!process.isRunning() || began != restores) {
                return;
            }
            try {
                if (failure == null || failure instanceof MusterException) {
                    completion.accept(result, (MusterException) failure);
                } else {
                    run.timeline.fail("a call throws a foreign exception", id + ": " + failure, failure);
                }
            } catch (RuntimeException e) {
                run.timeline.fail("an answer cannot be checked", id + ": " + e, e);
            }
        });
    }

    /** Subscribes to the events of a new process. It must get each write's event, or be told that it missed some. */
    void subscribe(MusterNode node) {
        String id = node.id().substring(0, 2);
        if (!run.setup.subscribers || !run.setup.isHolder(id)) {
            return;
        }
        node.group(Cluster.GROUP).subscribe(new Subscriber() {
            private int last = -1;

            @Override
            public void reset(long index) {
                last = index == 0 ? 0 : -1;
            }

            @Override
            public void notice(long index, Object notice) {
                Position seen = (Position) notice;
                if (last >= 0 && seen.length() != last + 1) {
                    run.timeline.fail("events are out of sequence", id + " got " + seen + " after #" + last);
                }
                last = seen.length();
                run.history.onAnswer("an event on " + id, seen, 0);
                run.coverage.observe(Mechanism.EVENT);
            }
        });
    }

    /** Forgets the session and the calls under way, because a part of the history is lost. */
    void onRestore() {
        restores++;
        run.second.onRestore();
        run.rewinds.forget();
        session = ClientSession.begin();
        sessionSaw = 0;
    }
}
