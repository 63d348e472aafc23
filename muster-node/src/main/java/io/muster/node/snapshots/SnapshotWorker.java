package io.muster.node.snapshots;

import io.muster.codes.NodeCodes;
import io.muster.duty.ConfinedTo;
import io.muster.duty.Duty;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.log.NoSpaceException;
import io.muster.node.storage.GroupIds;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.DeltaWriter;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotDeltas;
import io.muster.snapshot.SnapshotDownload.Pace;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.spi.StateWriter;
import io.muster.wire.Call;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot thread: makes snapshots durable, serves them to peers and fetches them.
 *
 * <p>It fetches one snapshot at a time with a bounded window of chunks, so a forwarded call never waits behind more
 * than that window.
 *
 * <p>It prefers a follower as the source ({@link SnapshotSourceSelector}) and falls back to the leader. If the source
 * stops answering, it asks the node that offered last, for the same snapshot first. It discards a partial download only
 * when no peer has the rest.
 */
@ConfinedTo("snapshot")
public final class SnapshotWorker implements Duty {
    /**
     * The callbacks through which the snapshot thread sends messages to peers and reports completed or failed
     * snapshots. They run on that thread.
     */
    interface Outlets {
        /** Sends a message to a peer. The message may be lost. */
        void send(long peer, Call call);

        /**
         * Reports that a snapshot taken on this node is durable. The log may now discard the entries up to the
         * snapshot's index, except for the last {@code retain} of those entries.
         */
        void taken(int group, SnapshotMark mark, long retain);

        /** Reports that a snapshot downloaded from another node is durable. */
        void fetched(int group, SnapshotMark mark);

        /**
         * Reports that no download is needed, because this node already stores a snapshot that is recent enough for the
         * group's replica.
         */
        void present(int group, SnapshotMark mark);

        /**
         * Reports that the download of a snapshot has failed. The download is tried again when the leader next offers a
         * snapshot.
         */
        void failed(int group, SnapshotMark mark, String why);

        /** Reports that a local snapshot is damaged or unreadable, so that another should be taken. */
        void unreadable(int group, RuntimeException why);
    }

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private record Offer(long peer, SnapshotMark mark, List<Long> followers) {}

    private static final int TASKS = 1 << 10;
    /**
     * The number of consecutive request timeouts after which a snapshot download fails, if no other node has offered
     * the snapshot.
     */
    private static final int TRIES = 6;

    private static final long QUIET_NANOS = 60_000_000_000L;

    private final SnapshotStore store;
    private final SnapshotDeltas deltas;
    private final SnapshotSender source;
    private final SnapshotSourceSelector search;
    private final Pace pace;
    private final Outlets out;
    private final WakeSignal wakeSignal = new WakeSignal();
    private final Mailbox<SnapshotTask> tasks = new Mailbox<>(SnapshotTask.class, TASKS, wakeSignal);
    private final Mailbox<SnapshotTask.Arrived> chunks;
    private final ArrayDeque<SnapshotTask> open = new ArrayDeque<>();
    /**
     * The queue of snapshots to download: the leader's most recent offer for each group that needs a snapshot, by group
     * id. The first entry is the download in progress.
     */
    private final LinkedHashMap<Integer, Offer> offers = new LinkedHashMap<>();

    private @Nullable SnapshotFetch fetch;
    private long tokens;

    /**
     * Creates an idle worker.
     *
     * @param seed the initial value of the counter that gives each download its id. The value differs for each start of
     *     the node, so that a late chunk from before a restart is not mistaken for part of a new download.
     */
    public SnapshotWorker(SnapshotStore store, Pace pace, long seed, Outlets out) {
        this.store = store;
        this.deltas = new SnapshotDeltas(store);
        this.source = new SnapshotSender(store);
        this.search = new SnapshotSourceSelector(pace.timeoutNanos() / 10);
        this.pace = pace;
        // Twice the window, because each chunk may have been requested twice.
        this.chunks = new Mailbox<>(SnapshotTask.Arrived.class, 2 * pace.window(), wakeSignal);
        this.tokens = seed;
        this.out = out;
    }

    /**
     * Returns the default chunk size, window and timeout for snapshot downloads, combined with the given rate limit.
     */
    public static Pace pace(long bytesPerSecond) {
        Pace usual = Pace.DEFAULT;
        return new Pace(usual.pieceBytes(), usual.window(), bytesPerSecond, usual.timeoutNanos());
    }

    public WakeSignal wakeSignal() {
        return wakeSignal;
    }

    public Mailbox<SnapshotTask> tasks() {
        return tasks;
    }

    public Mailbox<SnapshotTask.Arrived> chunks() {
        return chunks;
    }

    @Override
    public String name() {
        return "muster-snapshot";
    }

    /** Runs one queued task and one step of the current snapshot download, so that neither starves the other. */
    @Override
    public int doWork(long nowNanos) {
        if (open.isEmpty()) {
            tasks.drain(open::addLast);
        }
        SnapshotTask next = open.pollFirst();
        if (next != null) {
            execute(next, nowNanos);
        }
        boolean moved = fetch(nowNanos);
        if (next == null && !moved) {
            source.closeIdle(nowNanos);
            return 0;
        }
        return 1;
    }

    private void execute(SnapshotTask task, long now) {
        switch (task) {
            case SnapshotTask.Asked asked -> answer(asked.peer(), asked.ask(), now);
            case SnapshotTask.Offered offered -> note(offered);
            case SnapshotTask.Held reply -> search.received(reply.peer(), reply.held());
            case SnapshotTask.Save save -> {
                try {
                    // This save may cancel a download, and then only a snapshot can take its place.
                    SnapshotWriter writer = save.idle() && !offers.containsKey(save.group())
                            ? deltas.write(save.group(), save.mark(), save.progress().deltaBytes)
                            : store.write(save.group(), save.mark());
                    finish(save.group(), save.mark(), save.progress(), writer, save.state());
                } catch (NoSpaceException e) {
                    rethrowUnlessDiskFull(e);
                    notTaken(save.group(), save.mark(), save.progress(), e);
                }
            }
            case SnapshotTask.Forget gone -> {
                forget(gone.group());
                gone.then().run();
            }
            case SnapshotTask.DiscardDelta discard -> {
                deltas.discard(discard.group());
                discard.done().complete(null);
            }
            case SnapshotTask.Erase erase -> erase(erase);
            case SnapshotTask.Head head -> write(head.group(), head.mark());
            case SnapshotTask.Finish finish ->
                finish(finish.group(), finish.mark(), finish.progress(), finish.written(), _ -> {});
            case SnapshotTask.Connected connected -> {
                search.onConnected(connected.peer(), out);
                if (fetch != null && fetch.peer() == connected.peer()) {
                    fetch.askFrom(connected.peer(), now);
                }
            }
        }
    }

    /**
     * Queues the download of a snapshot that the leader has offered. If this node already stores a snapshot with the
     * same or a higher index, reports the stored snapshot to the replica and downloads nothing.
     */
    private void note(SnapshotTask.Offered offered) {
        List<SnapshotMark> here = store.marks(offered.group());
        if (!here.isEmpty()
                && here.getFirst().last().index() >= offered.mark().last().index()) {
            out.present(offered.group(), here.getFirst());
        } else {
            offers.put(offered.group(), new Offer(offered.peer(), offered.mark(), offered.followers()));
        }
    }

    /**
     * Stores a snapshot that has a header but no application state. Used on a witness, which is a member that votes but
     * keeps no state. A witness needs only the log position and the members, and the leader's offer contains both.
     */
    private void write(int group, SnapshotMark mark) {
        try (SnapshotWriter writer = store.write(group, mark)) {
            writer.commit();
            out.fetched(group, mark);
        } catch (NoSpaceException e) {
            out.failed(group, mark, String.valueOf(e.getMessage()));
        }
    }

    private void erase(SnapshotTask.Erase task) {
        source.closeBelow(task.group(), task.below());
        boolean gone =
                store.marks(task.group()).stream().allMatch(mark -> mark.last().index() >= task.below());
        if (gone) {
            deltas.erase(task.group());
        }
        task.done().complete(gone);
    }

    private void forget(int group) {
        SnapshotFetch active = fetch;
        if (active != null && active.group() == group) {
            fail(active, "the group was deleted");
        }
        offers.remove(group);
        search.forget(group);
        source.forget(group);
        deltas.forget(group);
        store.forget(group);
    }

    private void finish(
            int group, SnapshotMark mark, SnapshotProgress progress, SnapshotWriter writer, StateWriter rest) {
        try {
            rest.write(writer);
            progress.size = writer.length();
            cancelObsoleteFetch(group, mark);
            writer.commit();
            if (writer instanceof DeltaWriter delta && delta.deltaBytes() > 0) {
                progress.onDelta(delta.deltaBytes());
                return;
            }
            progress.deltaBytes = 0;
            if (group != GroupIds.CATALOG) {
                progress.metrics.snapshotTaken(progress.size);
            }
            progress.metrics.observer().snapshotTaken(group, mark.last().index(), progress.size);
            progress.listener.accept(null);
            progress.tail = mark;
            // Read before end(), after which the applier may start the next snapshot.
            long retain = progress.retain;
            progress.end();
            out.taken(group, mark, retain);
        } catch (IOException | RuntimeException e) {
            discard(writer);
            notTaken(group, mark, progress, e);
            return;
        }
        deltas.forget(group);
    }

    /**
     * Cancels the group's snapshot download if {@code mark}, a snapshot just taken on this node, has the same or a
     * higher index. The snapshot store deletes the partially downloaded file.
     */
    private void cancelObsoleteFetch(int group, SnapshotMark mark) {
        SnapshotFetch active = fetch;
        if (active != null
                && active.group() == group
                && active.mark().last().index() <= mark.last().index()) {
            // The partial file is deleted with the next snapshot.
            end(active);
            active.close();
        }
    }

    /** Discards an incomplete snapshot after a failure of the state machine or a full disk. */
    public static void discard(SnapshotWriter writer) {
        try {
            writer.close();
        } catch (UncheckedIOException e) {
            LOG.log(Level.DEBUG, "the writer records this failure", e);
        }
        UncheckedIOException refused = writer.refusal();
        if (refused != null) {
            rethrowUnlessDiskFull(refused);
        }
    }

    /**
     * Records in {@code progress} and in the metrics that a snapshot could not be written, and logs a warning. No data
     * is lost, but the Raft log keeps growing until a later snapshot succeeds.
     */
    public static void notTaken(int group, SnapshotMark mark, SnapshotProgress progress, Exception why) {
        progress.onFailure(why);
        progress.failure = why;
        progress.end();
        progress.metrics.snapshotFailed();
        progress.metrics.observer().snapshotFailed(group, why);
        LOG.log(
                Level.WARNING,
                () -> NodeCodes.NO_SNAPSHOT + " no snapshot of group " + group + " at index "
                        + mark.last().index()
                        + ": the log keeps growing, and it is tried again after as many entries as before",
                why);
    }

    private void answer(long peer, Call.SnapshotAsk ask, long now) {
        try {
            if (!ask.seeks()) {
                out.send(peer, source.answer(peer, ask, now));
            } else if (offers.isEmpty()) {
                out.send(peer, source.newest(peer, ask, now, pace.timeoutNanos()));
            } else {
                // A node that is fetching a snapshot does not offer its own.
                out.send(peer, Call.SnapshotPiece.gone(ask));
            }
        } catch (SnapshotDamagedException e) {
            out.unreadable(ask.group(), e);
            out.send(peer, Call.SnapshotPiece.gone(ask));
        } catch (UncheckedIOException e) {
            // The error may be transient. No reply is sent, so the peer keeps its partial download and asks again.
            out.unreadable(ask.group(), e);
        }
    }

    /**
     * Advances the current snapshot download by one step, or starts the next queued download. Returns false if there is
     * nothing to do at the moment.
     */
    private boolean fetch(long now) {
        SnapshotFetch active = fetch;
        if (active == null) {
            chunks.drain(arrived -> search.received(arrived.peer(), arrived.chunk()));
            return begin(now);
        }
        try {
            chunks.drain(arrived -> active.received(arrived.peer(), arrived.chunk(), now));
            if (active.commit()) {
                end(active);
                out.fetched(active.group(), active.mark());
                return true;
            }
            if (search.found() != null) {
                leaveIfIdle(active, now);
            } else if (active.isMissingAtSource() || active.silence(now) >= pace.timeoutNanos()) {
                switchSource(active, now);
            }
            return active != fetch || active.step(now, out);
        } catch (UncheckedIOException e) {
            rethrowUnlessDiskFull(e);
            fail(active, String.valueOf(e.getMessage()));
            return true;
        } catch (SnapshotDamagedException e) {
            search.avoid(active.peer(), now);
            fail(active, String.valueOf(e.getMessage()));
            return true;
        }
    }

    /**
     * Rethrows an I/O failure found in {@code why} or its suppressed exceptions, unless the failure is a full disk. The
     * rethrown exception halts the node.
     *
     * <p>After an fsync has failed, a later fsync may report success although data was lost. A node that kept running
     * could then compact its log without having a durable snapshot.
     */
    public static void rethrowUnlessDiskFull(Throwable why) {
        if (why instanceof UncheckedIOException refused && !(refused instanceof NoSpaceException)) {
            throw refused;
        }
        for (Throwable second : why.getSuppressed()) {
            rethrowUnlessDiskFull(second);
        }
    }

    /**
     * Selects the peer from which to download the first queued snapshot, and starts the download. Returns false if none
     * is queued, or while a follower has yet to answer whether it has a snapshot.
     */
    private boolean begin(long now) {
        Map.Entry<Integer, Offer> first = offers.firstEntry();
        if (first == null) {
            return false;
        }
        Offer offer = first.getValue();
        if (!search.underway()) {
            search.begin(first.getKey(), ++tokens, offer.mark, offer.followers);
        }
        SnapshotMark found = search.found();
        if (found != null) {
            fetch = new SnapshotFetch(store, pace, first.getKey(), found, ++tokens, search.source());
        } else if (search.answerBy(now) - now > 0) {
            return false;
        } else if (!search.next(now, out)) {
            fetch = new SnapshotFetch(store, pace, first.getKey(), offer.mark, ++tokens, offer.peer);
        }
        return true;
    }

    /**
     * Stops downloading from the current follower if the follower is too slow or no longer has the snapshot. The
     * partial file is kept, so that the download can resume from another node.
     */
    private void leaveIfIdle(SnapshotFetch active, long now) {
        if (active.isMissingAtSource()) {
            search.dismiss();
        } else if (active.isTooSlow(now)) {
            search.avoid(active.peer(), now);
            search.dismiss();
        } else {
            return;
        }
        active.close();
        fetch = null;
    }

    /**
     * Redirects or fails a snapshot download whose sender is silent or no longer has the snapshot.
     *
     * <p>If another node has since offered a snapshot, the download continues from that node. If the snapshot is gone,
     * the download restarts with a newly offered one, or fails if there is none. A silent sender fails the download
     * after {@link #TRIES} timeouts.
     */
    private void switchSource(SnapshotFetch active, long now) {
        Offer offer = Objects.requireNonNull(offers.get(active.group()));
        if (offer.peer != active.peer()) {
            active.askFrom(offer.peer, now);
        } else if (active.isMissingAtSource() && !offer.mark.equals(active.mark())) {
            active.abort();
            fetch = null; // The next iteration starts with the latest offer.
        } else if (active.isMissingAtSource()) {
            active.abort();
            fail(active, "the node that offered it does not have it any more");
        } else if (active.silence(now) >= TRIES * pace.timeoutNanos()) {
            fail(active, "the node that offered it does not answer");
        }
    }

    private void fail(SnapshotFetch active, String why) {
        try {
            active.close();
        } catch (UncheckedIOException e) {
            rethrowUnlessDiskFull(e);
            LOG.log(
                    Level.WARNING,
                    NodeCodes.LOG_FAILED + " an unfinished snapshot takes space until the next start",
                    e);
        }
        end(active);
        out.failed(active.group(), active.mark(), why);
    }

    private void end(SnapshotFetch active) {
        offers.remove(active.group());
        search.end();
        fetch = null;
    }

    @Override
    public void idle(long nowNanos) {
        long wait = QUIET_NANOS;
        if (fetch != null) {
            wait = fetch.wakeAt(nowNanos) - nowNanos;
        } else if (search.underway()) {
            wait = search.answerBy(nowNanos) - nowNanos;
        }
        wakeSignal.sleep();
        if (wait > 0 && tasks.isEmpty() && chunks.isEmpty()) {
            wakeSignal.park(wait);
        }
        wakeSignal.awake();
    }

    /**
     * Discards the queued tasks, and closes the snapshot files that are being sent or downloaded. A partly downloaded
     * file is kept, so that the download can resume after a restart.
     */
    @Override
    public void close() {
        tasks.close(SnapshotWorker::drop);
        open.forEach(SnapshotWorker::drop);
        chunks.close(_ -> {});
        try {
            source.close();
            if (fetch != null) {
                fetch.close();
            }
        } catch (UncheckedIOException e) {
            LOG.log(Level.WARNING, NodeCodes.LOG_FAILED + " a snapshot was not closed cleanly", e);
        }
    }

    /** Deletes the file of a task that will not run, because the snapshot at the stop may need its name. */
    public static void drop(SnapshotTask task) {
        try {
            if (task instanceof SnapshotTask.Finish unfinished) {
                unfinished.written().close();
            }
        } catch (UncheckedIOException e) {
            LOG.log(Level.DEBUG, "the next start deletes the file", e);
        }
    }
}
