package io.muster.node.divergence;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node remembers across restarts about the builds that have applied the entries of one group. Thread-safe.
 *
 * <p>A replica is <i>unsettled</i> from when it changes its build, or meets a peer with another build, until its state
 * has agreed with that of every other replica. A majority proves nothing meanwhile, because two replicas that ran the
 * old build may have lost the same value.
 */
public final class ReplicaBuilds {
    private static final int RUNS_MAX = 8;

    /**
     * A range of entries that one build was the first to apply. It starts after the previous run and ends at {@code
     * last}.
     *
     * @param build the build's fingerprint, or 0 if several builds applied the entries
     * @param hashes the replica's hashes at {@code last}, or null if there was no orderly stop
     */
    record Run(long build, long last, @Nullable Hashes hashes) {}

    /** The hash of all results so far, and the digest of the state. */
    record Hashes(long results, long state) {}

    private final Runnable save;
    private final List<Run> runs = new ArrayList<>();
    private long build;
    private @Nullable Run stop;

    /** The highest index that an earlier process may have applied. */
    private long appliedBefore;

    private volatile boolean unsettled;
    private volatile boolean released;
    private volatile long disputedAt;
    private volatile PeerMessage.@Nullable Answering answering;
    private volatile long startSnapshot;

    ReplicaBuilds(Runnable save) {
        this.save = save;
    }

    /** Returns a history that is not stored, of a group whose build is not known. */
    public static ReplicaBuilds none() {
        return new ReplicaBuilds(() -> {});
    }

    /** Returns the fingerprint of the build that started last, or 0 if it is not known. */
    public long build() {
        return build;
    }

    /** Returns the fingerprint of the build that first applied an entry after the snapshot of the last start. */
    public synchronized long buildAt(long index) {
        return runs.stream()
                .filter(run -> index <= run.last && index > startSnapshot)
                .mapToLong(Run::build)
                .findFirst()
                .orElse(build);
    }

    /**
     * Records the start of a process, before it applies an entry.
     *
     * @param lastIndex the end of the stored log
     */
    public synchronized ReplicaBuilds start(long fingerprint, long snapshotIndex, long lastIndex) {
        startSnapshot = snapshotIndex;
        appliedBefore = stop == null ? lastIndex : stop.last;
        // A new build is harmless if the log has only entry 1, the initial members. It is also harmless with an active
        // release, because other builds then apply nothing.
        if (fingerprint != build && lastIndex > 1 && !released) {
            unsettled = true;
            if (build != 0) {
                runs.add(stop == null ? new Run(build, lastIndex, null) : stop);
            }
        }
        runs.removeIf(run -> run.last <= snapshotIndex);
        if (runs.size() > RUNS_MAX) {
            runs.removeFirst();
            runs.set(0, new Run(0, runs.getFirst().last, runs.getFirst().hashes));
        }
        build = fingerprint;
        stop = null;
        return this;
    }

    /** Returns the runs of earlier builds that the log still holds, oldest first. */
    synchronized List<Run> runs() {
        return List.copyOf(runs);
    }

    /** Records an orderly stop. The caller saves the history. */
    synchronized void stop(long applied, @Nullable Hashes hashes) {
        stop = applied < appliedBefore ? null : new Run(build, applied, hashes);
    }

    /**
     * Returns whether this replica is unsettled. It never is with an active release, because all replicas then start
     * from one state and apply entries with one build.
     */
    boolean isUnsettled() {
        return unsettled && !released;
    }

    void unsettled(boolean now) {
        if (unsettled != now) {
            unsettled = now;
            save.run();
        }
    }

    /** Returns the index from which the state is in {@link Dispute}, or 0. */
    long disputedAt() {
        return disputedAt;
    }

    void disputedAt(long index) {
        if (disputedAt != index) {
            disputedAt = index;
            answering = index == 0 ? null : answering;
            save.run();
        }
    }

    /** Returns the record of the replica that answers during the dispute, or null. */
    PeerMessage.@Nullable Answering answering() {
        return answering;
    }

    void answering(PeerMessage.Answering replica) {
        answering = replica;
        save.run();
    }

    /** Returns the index up to which a snapshot that this process restores may hold the disputed state. */
    long disputedUpTo() {
        return Math.max(disputedAt, startSnapshot);
    }

    boolean isReleased() {
        return released;
    }

    /** Records permanently that the group has an active release. */
    void released() {
        if (!released) {
            released = true;
            save.run();
        }
    }

    synchronized void write(Packer out) {
        out.integer(build);
        out.bool(unsettled);
        out.bool(released);
        out.integer(runs.size());
        runs.forEach(run -> write(out, run));
        out.bool(stop != null);
        if (stop != null) {
            write(out, stop);
        }
        if (disputedAt != 0) {
            out.nil();
            out.integer(disputedAt);
            PeerMessage.Answering replica = answering;
            if (replica != null) {
                out.nil();
                out.integer(replica.term());
                out.integer(replica.key());
            }
        }
    }

    private static void write(Packer out, Run run) {
        out.integer(run.build);
        out.integer(run.last);
        if (run.hashes == null) {
            out.nil();
        } else {
            out.integer(run.hashes.results);
            out.integer(run.hashes.state);
        }
    }

    synchronized ReplicaBuilds read(Unpacker in) {
        build = in.integer();
        unsettled = in.bool();
        released = in.bool();
        for (int left = in.integer(0, RUNS_MAX); left > 0; left--) {
            runs.add(run(in));
        }
        stop = in.bool() ? run(in) : null;
        // A nil marks each optional part. It cannot be mistaken for the next group's id, which is never nil.
        disputedAt = in.remaining() > 0 && in.nil() ? in.integer() : 0;
        answering = in.remaining() > 0 && in.nil() ? new PeerMessage.Answering(in.integer(), in.integer()) : null;
        return this;
    }

    private static Run run(Unpacker in) {
        return new Run(in.integer(), in.integer(), in.nil() ? null : new Hashes(in.integer(), in.integer()));
    }
}
