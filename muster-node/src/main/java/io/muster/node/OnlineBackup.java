package io.muster.node;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.CallInterruptedException;
import io.muster.GroupException;
import io.muster.duty.Mailbox;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LockedSection;
import io.muster.node.call.Request;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.LocalGroup;
import io.muster.node.storage.BackupFormat;
import io.muster.node.storage.GroupIds;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * One call that takes snapshots and streams them as a backup, on the caller's thread.
 *
 * <p>An open reader pins its snapshot, so a slow destination delays neither writes nor compaction. The capture starts
 * again if a group is created or deleted during it, so the saved catalog always lists exactly the saved groups.
 */
final class OnlineBackup {
    private static final long POLL_NANOS = 1_000_000;

    private final NodeComponents parts;
    private final Mailbox<Request> loop;
    private final Duration timeout;
    private final long deadline;
    private final RemoteSnapshots remote;
    private final List<RemoteSnapshots.Borrowed> borrowed = new ArrayList<>();
    private final Map<Backup.Part, RemoteSnapshots.Borrowed> remoteParts = new LinkedHashMap<>();
    private final Map<Backup.Part, SnapshotReader> readers = new LinkedHashMap<>();

    OnlineBackup(NodeComponents parts, Mailbox<Request> loop, RemoteSnapshots remote, Duration timeout) {
        this.remote = remote;
        this.parts = parts;
        this.loop = loop;
        this.timeout = timeout;
        this.deadline = parts.environment().nanoTime() + timeout.toNanos();
    }

    void snapshot(String group) {
        LocalGroup unit = parts.table().demand(group);
        if (!unit.handle().isLocal()) {
            throw refused(group, "it is placed on other nodes. Call one of them");
        }
        if (!take(List.of(unit))) {
            throw unit.handle().isLocal()
                    ? GroupLifetime.deleted(group, null)
                    : unit.driver().placement().notHere();
        }
    }

    /** Opens a fresh snapshot of one group until {@link #release}. */
    Map.Entry<Backup.Part, SnapshotReader> open(LocalGroup unit) {
        if (!take(List.of(unit)) || !pin(unit)) {
            throw unit.driver().placement().notHere();
        }
        return readers.entrySet().iterator().next();
    }

    Backup write(OutputStream out) {
        LockedSection.forbid("an administration call");
        try {
            while (!capture()) {
                release();
                pause("groups were still changing or starting, or a shard had no known leader");
            }
            Instant now = parts.environment().clock().instant();
            List<Backup.Part> all = new ArrayList<>(readers.keySet());
            all.addAll(remoteParts.keySet());
            return BackupFormat.write(out, now, parts.config().node(), all, this::copy);
        } catch (IOException | UncheckedIOException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED, "the backup is incomplete: " + e + ". Discard it and try again", e);
        } finally {
            release();
        }
    }

    /** Opens a fresh snapshot of every group. Returns false if the set of groups has changed. */
    private boolean capture() {
        GroupCatalog catalog = parts.table().catalog();
        List<LocalGroup> units = new ArrayList<>(parts.table().staticGroups().values());
        long version = 0;
        if (catalog != null) {
            LocalGroup list = parts.table().demand(GroupIds.CATALOG_NAME);
            list.handle().catchUp(remaining());
            // Under the lock, the applied index includes the entry that made this version.
            version = list.state().read(catalog::version, remaining().toNanos());
            if (!addCreated(catalog, units)) {
                return false;
            }
        }
        if (!borrow(units) || !take(units) || !units.stream().allMatch(this::pin)) {
            return false;
        }
        borrowed.forEach(snapshot -> remoteParts.put(snapshot.part(remaining()), snapshot));
        return catalog == null || catalog.version() == version;
    }

    /** Requests the shards that this node lacks and takes them off the list. Returns false if one has no leader. */
    private boolean borrow(List<LocalGroup> units) {
        long backup = remote.newBackup();
        for (LocalGroup unit : List.copyOf(units)) {
            if (!unit.handle().isLocal()) {
                RemoteSnapshots.Borrowed snapshot = remote.borrow(backup, unit, remaining());
                if (snapshot == null) {
                    return false;
                }
                borrowed.add(snapshot);
                units.remove(unit);
            }
        }
        return true;
    }

    private boolean addCreated(GroupCatalog catalog, List<LocalGroup> units) {
        for (Map.Entry<String, GroupCatalog.Listed> each : catalog.groups().entrySet()) {
            String name = each.getKey();
            int id = each.getValue().id();
            LocalGroup unit = parts.groups().get(name);
            if (each.getValue().deleted()) {
                continue;
            }
            if (parts.table().lacks(name, id)) {
                throw refused(name, "it does not run on this node. Use a node that runs it, or delete the group");
            }
            if (unit == null || unit.driver().id() != id) {
                return false;
            }
            units.add(unit);
        }
        return true;
    }

    /** Takes the snapshots concurrently. Returns false if a group was deleted. */
    private boolean take(List<LocalGroup> units) {
        Map<LocalGroup, CompletableFuture<Boolean>> requests = new LinkedHashMap<>();
        try {
            units.forEach(OnlineBackup::requireSavable);
            units.forEach(unit -> unit.handle().catchUp(remaining()));
            for (LocalGroup unit : units) {
                long index = unit.state().applied();
                CompletableFuture<Boolean> done = new CompletableFuture<>();
                requests.put(unit, done);
                while (!loop.offer(new Request.Run(() -> unit.driver().takeSnapshot(index, done)))) {
                    pause("this node was overloaded");
                }
            }
            requests.forEach(this::await);
            units.forEach(OnlineBackup::requireSavable);
            return true;
        } catch (GroupException deleted) {
            return false;
        } finally {
            requests.values().forEach(done -> done.cancel(false));
        }
    }

    private void await(LocalGroup unit, CompletableFuture<Boolean> done) {
        String name = unit.handle().name();
        while (!done.isDone()) {
            if (!unit.equals(parts.groups().get(name)) || !unit.handle().isLocal()) {
                throw GroupLifetime.deleted(name, null);
            }
            pause("the snapshot of group '" + name + "' was not complete");
        }
        if (done.isCompletedExceptionally()) {
            Throwable why = done.exceptionNow();
            throw new BackupException(
                    BackupException.Reason.FAILED, "the snapshot of group '" + name + "' failed: " + why, why);
        }
    }

    private static void requireSavable(LocalGroup unit) {
        String name = unit.handle().name();
        if (unit.state().none()) {
            throw refused(name, "this node is a witness and holds no state. Call another member");
        }
        String reason = unit.state().handler().unsavable();
        if (reason != null) {
            throw refused(name, reason + ". Make the state savable, or copy the data directory of a stopped node");
        }
        if (unit.state().isDiverged()) {
            throw refused(name, "this replica differs from the majority. Call another member");
        }
    }

    private static BackupException refused(String group, String why) {
        return new BackupException(
                BackupException.Reason.REFUSED, "group '" + group + "' cannot be snapshotted: " + why, null);
    }

    /** Opens the newest snapshot of a group. Returns false if the group was deleted. */
    private boolean pin(LocalGroup unit) {
        int id = unit.driver().id();
        for (List<SnapshotMark> marks = parts.snapshots().marks(id);
                !marks.isEmpty();
                marks = parts.snapshots().marks(id)) {
            EntryId last = marks.getFirst().last();
            SnapshotReader reader =
                    shielded(() -> parts.snapshots().read(id, last)).orElse(null);
            if (reader != null) {
                readers.put(
                        new Backup.Part(
                                unit.handle().name(),
                                id,
                                last.index(),
                                last.term(),
                                reader.content().bytes()),
                        reader);
                return true;
            }
            pause("the snapshot of group '" + unit.handle().name() + "' was being replaced");
        }
        return false;
    }

    private void copy(Backup.Part part, OutputStream out) throws IOException {
        RemoteSnapshots.Borrowed snapshot = remoteParts.get(part);
        if (snapshot != null) {
            snapshot.copy(part, out);
            return;
        }
        SnapshotReader reader = Objects.requireNonNull(readers.get(part));
        for (long at = 0; at < part.bytes(); at += SnapshotStore.CHUNK_BYTES_MAX) {
            requireRunning();
            long offset = at;
            out.write(shielded(() -> reader.piece(offset, SnapshotStore.CHUNK_BYTES_MAX)));
        }
        // A reader holds a chunk in memory.
        close(reader);
        readers.remove(part);
    }

    void release() {
        borrowed.forEach(RemoteSnapshots.Borrowed::close);
        borrowed.clear();
        remoteParts.clear();
        readers.values().forEach(this::close);
        readers.clear();
    }

    private void close(SnapshotReader reader) {
        shielded(() -> {
            reader.close();
            return true;
        });
    }

    /** Uses the store on another thread: an interrupt of the caller would close a file channel that the node shares. */
    private <T> T shielded(Supplier<T> access) {
        Thread caller = Thread.currentThread();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                access, task -> parts.environment().run("muster-backup", () -> {
                    task.run();
                    LockSupport.unpark(caller);
                }));
        boolean interrupted = false;
        while (!result.isDone()) {
            interrupted |= Thread.interrupted();
            parts.environment().park(this, POLL_NANOS);
        }
        if (interrupted) {
            caller.interrupt();
        }
        if (result.isCompletedExceptionally()) {
            Throwable why = result.exceptionNow();
            throw new BackupException(
                    BackupException.Reason.FAILED, "cannot read a snapshot: " + why + ". Try again", why);
        }
        return result.resultNow();
    }

    private Duration remaining() {
        return Duration.ofNanos(
                Math.max(POLL_NANOS, deadline - parts.environment().nanoTime()));
    }

    private void pause(String reason) {
        requireRunning();
        if (deadline - parts.environment().nanoTime() <= 0) {
            throw new BackupException(
                    BackupException.Reason.FAILED,
                    "after " + timeout.toMillis() + " ms " + reason + ": allow more time",
                    null);
        }
        parts.environment().park(this, POLL_NANOS);
    }

    private void requireRunning() {
        if (parts.health().failure() != null || parts.health().isStopping()) {
            throw parts.health().refusal(null);
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CallInterruptedException("a snapshot", null);
        }
    }
}
