package io.muster.node.admin;

import io.muster.BackupException;
import io.muster.CommandId;
import io.muster.MusterException;
import io.muster.apply.entry.Envelope;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.inspect.Erasure.Holder;
import io.muster.inspect.History;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogFullException;
import io.muster.log.LogStore;
import io.muster.node.backup.BackupCall;
import io.muster.node.backup.OnlineBackup;
import io.muster.node.backup.RemoteSnapshots;
import io.muster.node.call.CallFuture;
import io.muster.node.call.LoopRequest;
import io.muster.node.call.WriteCall;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.Capture;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.raft.TermRuns;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/**
 * One erasure on this node, run on the caller's thread. It erases the results of sessions through the log, starts a
 * new segment, and replaces all earlier entries with snapshots. Entries leave the log only by ordinary compaction, so
 * a crash at any step loses nothing, and the erasure can be repeated.
 */
final class LocalErasure {
    private static final long POLL_NANOS = 20_000_000;

    private final BackupCall call;
    private final NodeComponents parts;
    private final History history;
    private final RemoteSnapshots remote;
    private final ObjLongConsumer<String> awaitVoters;
    private final String member;
    private final List<Holder> holders = new ArrayList<>();

    /** The local replicas for which no step has failed. */
    private final List<Target> targets = new ArrayList<>();

    private static final class Target {
        final LocalGroup group;
        final String name;
        final int id;

        /** An index that includes all deletions, and later also the erasure of their results. */
        long index;

        Target(String name, LocalGroup group) {
            this.group = group;
            this.name = name;
            this.id = group.driver().id();
        }
    }

    LocalErasure(BackupCall call, RemoteSnapshots remote, History history, ObjLongConsumer<String> awaitVoters) {
        this.history = history;
        this.call = call;
        this.parts = call.parts();
        this.remote = remote;
        this.awaitVoters = awaitVoters;
        this.member = parts.config().node().id();
    }

    List<Holder> run() {
        parts.groups().forEach((name, group) -> {
            if (group.handle().isLocal() && parts.table().hasMembers(group)) {
                targets.add(new Target(name, group));
            }
        });
        forEach(this::catchUp);
        // A write that has lost its reply asks for its result again until its timeout.
        long settled = now() + parts.config().calls().writeTimeout().toNanos();
        await("the writes in flight had not ended", () -> now() - settled >= 0);
        forEach(this::eraseResults);
        if (!attempt("the log", this::eraseLog)) {
            // The groups may lack new snapshots, so their old ones must be named.
            targets.clear();
        }
        attempt("the history", () -> result("it was not deleted", history.erase()));
        forEach(this::eraseSnapshots);
        Path directory = parts.config().storage().dataDirectory();
        if (directory != null) {
            attempt("the data directory", () -> audit(directory));
        }
        return holders;
    }

    private void catchUp(Target target) {
        // A group without a quorum must leave time for the others.
        target.index =
                target.group.handle().reads().commitIndex(call.remaining().dividedBy(2));
        await(
                "the replica had not caught up",
                () -> Math.min(
                                target.group.state().applied(),
                                target.group.status().durable())
                        >= target.index);
    }

    private void eraseResults(Target target) {
        if (target.group.state().isWitness()) {
            return;
        }
        long deleted = target.index;
        WriteCall write = new WriteCall(
                target.id,
                new WriteCall.Options(
                        EntryKind.SESSION,
                        Envelope.erasure(deleted),
                        new CommandId(1, 1),
                        null,
                        true,
                        now() + call.remaining().toNanos() / 2,
                        true,
                        null),
                new CallFuture<>(parts.environment()),
                null);
        attempt("the results of sessions in group " + target.name, () -> {
            call.offer(write);
            result("they were not erased", write.future);
        });
        catchUp(target);
        IdempotencyKeys keys = target.group.state().keys();
        listKeys("idempotency keys with their results", keys.expiriesUpTo(deleted), target);
        listKeys("hashes of idempotency keys", keys.receiptExpiriesUpTo(deleted), target);
    }

    private void listKeys(String what, LongSummaryStatistics expiries, Target target) {
        if (expiries.getCount() > 0 && !target.group.state().standing().isStandby()) {
            holders.add(Holder.kept(
                    what + ", in " + (target.name.startsWith("muster-shard-") ? "the shards" : "group " + target.name),
                    Instant.ofEpochMilli(expiries.getMax()),
                    "they keep retries from running twice"));
        }
    }

    private void eraseLog() {
        Map<Integer, Long> ends = new TreeMap<>();
        boolean erasable = onLog(log -> {
            log.groups().forEach(id -> ends.put(id, log.restored(id).terms().lastIndex()));
            return log.beginErasure();
        });
        forEach(target -> compact(target, ends.getOrDefault(target.id, 0L)));
        Set<Integer> compacted = erased().keySet();
        List<Integer> others = onLog(log -> log.groups().stream()
                .filter(id -> !compacted.contains(id) && holds(log, id, Long.MAX_VALUE))
                .toList());
        if (!others.isEmpty()) {
            holders.add(Holder.failure(
                    member,
                    "the log, which all groups share",
                    others.size() + " groups were not compacted: repair those that are named, and list those"
                            + " that no longer run in muster.groups.retired"));
        } else if (erasable) {
            await("its old segments were not deleted", () -> onLog(LogStore::finishErasure));
        } else if (parts.config().storage().dataDirectory() != null) {
            holders.add(custom("log"));
        }
    }

    private Holder custom(String what) {
        return Holder.failure(
                member,
                "the custom storage of the " + what,
                "its free space is not erased: erase it with the storage's tools, or replace the member");
    }

    private static boolean holds(LogStore log, int group, long upTo) {
        TermRuns terms = log.restored(group).terms();
        return terms.base().index() < Math.min(upTo, terms.lastIndex());
    }

    /** Compacts the entries up to {@code end}, which may not be committed yet and may even be truncated. */
    private void compact(Target target, long end) {
        await("its log was not compacted", () -> {
            List<SnapshotMark> before = parts.snapshots().marks(target.id);
            if (before.isEmpty() || before.getFirst().last().index() < end) {
                snapshot(target);
            }
            for (SnapshotMark mark : parts.snapshots().marks(target.id)) {
                requireCopies(target, mark.last().index());
                call.offer(new LoopRequest.Run(() -> target.group.driver().log().compact(mark)));
            }
            return !onLog(log -> holds(log, target.id, end));
        });
    }

    /** The log of a witness may hold the only second copy of an acknowledged write. */
    private void requireCopies(Target target, long index) {
        if (target.group.state().isWitness()) {
            awaitVoters.accept(target.name, index);
        }
    }

    private void snapshot(Target target) {
        long applied = target.group.state().applied();
        if (target.group.state().isWitness()) {
            requireCopies(target, applied);
            Capture capture = new Capture();
            capture.at(Capture.CURRENT);
            try {
                call.offer(new LoopRequest.Run(() -> target.group.driver().capture(capture)));
                result("its snapshot was not complete", capture.stored());
            } finally {
                capture.release();
            }
        } else if (target.group.state().standing().isStandby()) {
            parts.releases().commands(target.name, call.remaining()).fetchSnapshot(applied);
        } else {
            new OnlineBackup(call, remote).snapshot(target.name);
        }
    }

    private void eraseSnapshots(Target target) {
        await("an older snapshot was still in use, for example by a backup", () -> {
            SnapshotTask.Erase task = new SnapshotTask.Erase(target.id, target.index);
            call.offer(new LoopRequest.Run(() -> target.group.driver().log().eraseSnapshots(task)));
            return result("its older snapshots were not deleted", task.done());
        });
    }

    private void audit(Path directory) {
        LogDevice device = parts.environment().device(directory);
        holders.addAll(new FileAudit(member, erased()).of(device, directory));
        if (device.exists("snap/elsewhere")) {
            holders.add(custom("snapshots"));
        }
        if (!device.exists(IdentityFile.NAME)) {
            holders.add(custom("files"));
        }
    }

    private Map<Integer, Long> erased() {
        Map<Integer, Long> indexes = new TreeMap<>();
        targets.forEach(target -> indexes.put(target.id, target.index));
        return indexes;
    }

    private void forEach(Consumer<Target> step) {
        targets.removeIf(target -> !attempt("group " + target.name, () -> step.accept(target)));
    }

    private boolean attempt(String what, Runnable step) {
        try {
            step.run();
            return true;
        } catch (MusterException | UncheckedIOException e) {
            holders.add(Holder.failure(member, what, String.valueOf(e.getMessage())));
            return false;
        }
    }

    private <T> T onLog(Function<LogStore, T> task) {
        CompletableFuture<T> done = new CompletableFuture<>();
        LocalGroup any = parts.groups().values().iterator().next();
        call.offer(new LoopRequest.Run(() -> any.driver().log().query(log -> {
            try {
                done.complete(task.apply(log));
            } catch (LogFullException e) {
                done.completeExceptionally(e);
            }
        })));
        return result("the log had not answered", done);
    }

    private <T> T result(String failure, CompletableFuture<T> future) {
        while (!future.isDone()) {
            call.pause(failure);
        }
        if (!future.isCompletedExceptionally()) {
            return future.resultNow();
        }
        Throwable why = future.exceptionNow();
        throw why instanceof MusterException known
                ? known
                : new BackupException(BackupException.Reason.FAILED, why.getMessage() + ": check the disk", why);
    }

    private void await(String failure, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            call.pause(failure);
            parts.environment().park(this, POLL_NANOS);
        }
    }

    private long now() {
        return parts.environment().nanoTime();
    }
}
