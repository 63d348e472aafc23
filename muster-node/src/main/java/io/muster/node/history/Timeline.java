package io.muster.node.history;

import io.muster.ServiceException;
import io.muster.apply.VoidDecision;
import io.muster.inspect.History;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One request's view of a group's past, which joins the archive with the log. Confined to that request. */
final class Timeline {
    private static final int VOIDS_MAX = 65_536;
    private static final int READ_ATTEMPTS = 3;

    /**
     * A state at which a rebuild can begin: a retained file, the newest snapshot, or, with neither, the initial state.
     */
    record Start(
            long index,
            long millis,
            @Nullable RetainedFile file,
            @Nullable EntryId snapshot) {}

    final LiveLog log;
    final GroupArchive archive;
    final Allowance allowance;

    /** The index of the last applied entry when the request began. */
    final long end;

    private List<Entry> page = List.of();

    Timeline(LiveLog log, GroupArchive archive, Allowance allowance) {
        this.log = log;
        this.archive = archive;
        this.allowance = allowance;
        this.end = log.group.state().applied();
    }

    /** Returns the first retained entry from an index up to {@code last}, or null. */
    @Nullable
    Entry from(long index, long last) {
        allowance.check();
        if (index > last) {
            return null;
        }
        if (page.isEmpty()
                || index < page.getFirst().index()
                || index > page.getLast().index()) {
            page = load(index, last);
        }
        Entry found = page.isEmpty()
                ? null
                : page.get((int) Math.max(0, index - page.getFirst().index()));
        return found == null || found.index() > last ? null : found;
    }

    private List<Entry> load(long index, long last) {
        List<Entry> kept = archived(index);
        if (!kept.isEmpty()) {
            return kept;
        }
        LiveLog.Page live = read(index, last);
        // The archive may have taken the entry over meanwhile, or may continue after a gap.
        long later = archive.holding(index) != null
                ? index
                : Objects.requireNonNullElse(archive.entries.higherKey(index), Long.MAX_VALUE);
        if (live.unreadable() && later >= live.first()) {
            throw History.refusal("this node cannot read its log of group " + log.name() + " from index " + index
                    + ". Ask another member, and check this one's disk");
        }
        return later < live.first() ? archived(later) : live.entries();
    }

    private List<Entry> archived(long index) {
        for (int attempt = 1; ; attempt++) {
            RetainedFile file = archive.holding(index);
            try {
                return file == null ? List.of() : file.readEntries(archive.device);
            } catch (UncheckedIOException e) {
                // An append renames the file.
                if (attempt == READ_ATTEMPTS) {
                    throw e;
                }
                allowance.pause(Duration.ofMillis(50));
            }
        }
    }

    private LiveLog.Page read(long from, long to) {
        CompletableFuture<LiveLog.Page> read = null;
        while (read == null || !read.isDone()) {
            read = read == null ? log.read(from, to) : read;
            allowance.pause(Duration.ofMillis(1));
        }
        return read.resultNow();
    }

    /** Returns the void decisions that are logged after an index, by their first write. */
    NavigableMap<Long, VoidDecision> voidsAfter(long index) {
        NavigableMap<Long, VoidDecision> found = new TreeMap<>();
        long last = Math.max(
                end, Math.min(log.group.status().commit(), log.group.status().durable()));
        for (long next = index + 1; next <= last; ) {
            RetainedFile file = archive.holding(next);
            if (file != null && !file.voids()) {
                next = file.last() + 1;
                continue;
            }
            Entry entry = from(next, last);
            if (entry == null) {
                break;
            }
            VoidDecision decision = VoidDecision.of(entry);
            if (decision != null) {
                found.put(decision.content().first(), decision);
            }
            if (found.size() > VOIDS_MAX) {
                throw History.refusal("over " + VOIDS_MAX + " writes have been voided since index " + index
                        + ". Ask for a later time");
            }
            next = entry.index() + 1;
        }
        return found;
    }

    /** Returns the index of the first retained entry. */
    long firstIndex() {
        return Math.min(read(1, 0).first(), Objects.requireNonNullElse(archive.entries.ceilingKey(0L), Long.MAX_VALUE));
    }

    /** Returns where the retained entries begin that reach the present. A crash can leave a gap before them. */
    History.LogStart unbrokenStart() {
        long first = read(1, 0).first();
        for (RetainedFile file = archive.holding(first - 1); file != null; file = archive.holding(first - 1)) {
            first = file.first();
        }
        long millis = first > end ? 0 : RetainedFile.firstMillis(load(first, end));
        return new History.LogStart(first, millis == 0 ? null : Instant.ofEpochMilli(millis));
    }

    /** Returns the states at which a rebuild can begin, the oldest first. */
    List<Start> starts() {
        NavigableMap<Long, Start> all = new TreeMap<>();
        RetainedFile first = archive.holding(1);
        if (first != null && first.millis() > 0) {
            all.put(0L, new Start(0, first.millis(), null, null));
        } else if (firstIndex() == 1) {
            long millis = RetainedFile.firstMillis(read(1, end).entries());
            all.put(0L, new Start(0, millis, null, null));
        }
        archive.states.forEach((index, file) -> all.put(index, new Start(index, file.millis(), file, null)));
        LiveLog.Snapshot newest = log.snapshot();
        if (newest != null) {
            long index = newest.last().index();
            all.put(index, new Start(index, newest.millis(), archive.states.get(index), newest.last()));
        }
        return List.copyOf(all.values());
    }

    /** Returns the refusal for a moment that is not retained. It names the first state after an index. */
    ServiceException missing(String moment, long after) {
        return History.refusal("this node has not retained group " + log.name() + " at " + moment
                + starts().stream()
                        .filter(start -> start.index > after)
                        .findFirst()
                        .map(start -> "; its history " + (after < 0 ? "begins" : "continues") + " at index "
                                + start.index + ", " + Instant.ofEpochMilli(start.millis))
                        .orElse("")
                + ". Ask another member, or restore a backup into another cluster."
                + " muster.history.retention keeps more");
    }
}
