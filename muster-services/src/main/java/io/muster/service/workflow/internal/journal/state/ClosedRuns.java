package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.Added;
import io.muster.codec.NotEncodableException;
import io.muster.codec.Packer;
import io.muster.codec.TypeCodec;
import io.muster.codec.Unpacker;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Rows;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.WorkflowState;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The closed executions of one shard. The index is on the heap. The <em>body</em> of an execution, which is its row
 * and its journal, is on the heap or in the node's store. Digest, snapshot and weight do not depend on which.
 */
public final class ClosedRuns extends Rows {
    /** The heap bytes of an {@link Entry} with its key and its two tree nodes, without the characters of the key. */
    private static final int INDEX_BYTES = 220;

    /** The heap bytes of its item in the search index. Command level 1 does not count them. */
    private static final int LISTING_BYTES = 80;

    private static final TypeCodec<Row> ROWS = ServiceCodecs.of(Row.class);
    private static final TypeCodec<JournalTables.Copy> BODIES = ServiceCodecs.of(JournalTables.Copy.class);
    private static final Comparator<Entry> BY_EXPIRY =
            Comparator.comparingLong(Entry::expires).thenComparing(Entry::key);

    private final ClosedStore store;
    private final String group;
    private final Counter allowance;
    private final SearchIndex search;
    private final Map<WorkflowState, TreeMap<RunKey, Entry>> byState = new EnumMap<>(WorkflowState.class);
    private final TreeSet<Entry> withJournal = new TreeSet<>(BY_EXPIRY);
    private final TreeSet<Entry> withoutJournal = new TreeSet<>(BY_EXPIRY);

    /** The captures that may still be written. Weak, because the node may drop one without writing it. */
    private final List<Reference<Capture>> captures = new ArrayList<>();

    /** The blobs of removed rows, which a capture may still need. */
    private final ArrayDeque<Long> unfreed = new ArrayDeque<>();

    private long digest;
    private long indexBytes;
    private long bodyBytes;

    /** The stored form of an execution; {@code journal} tells that its body has steps or details to drop. */
    record Row(
            RunKey key,
            WorkflowState state,
            long expires,
            boolean journal,
            Bytes body,
            @Added(level = 2) @Nullable Listing listing) {}

    /** What searches need of an execution, so that loading a snapshot decodes no body. */
    record Listing(long started, SortedMap<String, String> attributes) {}

    /** What the heap holds of a row: {@code body} is null if the body is the blob. */
    private record Entry(
            RunKey key,
            WorkflowState state,
            long expires,
            boolean journal,
            long digest,
            int size,
            @Nullable Bytes body,
            long blob,
            SearchIndex.Item item,
            boolean listed) {}

    /** The rows of a snapshot, until they have been written. */
    private static final class Capture {
        volatile @Nullable List<Entry> entries;
    }

    /** The allowance is the replicated number of body bytes that do not count against the shard's limit. */
    ClosedRuns(ClosedStore store, String group, Counter allowance, SearchIndex search) {
        this.search = search;
        this.store = store;
        this.group = group;
        this.allowance = allowance;
    }

    @Override
    public int size() {
        return withJournal.size() + withoutJournal.size();
    }

    long weight() {
        return indexBytes + Math.max(0, bodyBytes - allowance.value());
    }

    /** Returns the encoded size of all closed executions. */
    public long bodyBytes() {
        return bodyBytes;
    }

    /** Queries run on many threads at once, so this adds no set. */
    NavigableSet<RunKey> inState(WorkflowState state) {
        TreeMap<RunKey, Entry> entries = byState.get(state);
        return entries != null ? entries.navigableKeySet() : Collections.emptyNavigableSet();
    }

    private @Nullable Entry entry(RunKey key) {
        for (TreeMap<RunKey, Entry> entries : byState.values()) {
            Entry entry = entries.get(key);
            if (entry != null) {
                return entry;
            }
        }
        return null;
    }

    boolean contains(RunKey key) {
        return entry(key) != null;
    }

    JournalTables.@Nullable Copy find(RunKey key) {
        Entry entry = entry(key);
        return entry == null ? null : copy(entry);
    }

    private JournalTables.Copy copy(Entry entry) {
        return Objects.requireNonNull(BODIES.decode(row(entry).body().array()));
    }

    /** The store has no checksums, and a damaged value must reach neither a caller nor a snapshot. */
    private Row row(Entry entry) {
        Bytes body = entry.body() != null
                ? entry.body()
                : Bytes.of(store.<byte[]>call(blobs -> blobs.get(group, entry.blob())));
        Row row = new Row(
                entry.key(),
                entry.state(),
                entry.expires(),
                entry.journal(),
                body,
                entry.listed()
                        ? new Listing(entry.item().started(), entry.item().attributes())
                        : null);
        if (entry.body() == null && ROWS.digest(row) != entry.digest()) {
            store.distrust();
            throw new IllegalStateException("the store has a damaged copy of workflow " + entry.key()
                    + ": check the disk, and restart the node, which builds the store again");
        }
        return row;
    }

    /** Adds an execution; {@code listed} is false for the form of command level 1. */
    void add(RunKey key, JournalTables.Copy copy, boolean listed) {
        Execution run = copy.execution();
        long expires = run.updated() + run.origin().spec().retention();
        Bytes body;
        try {
            body = Bytes.of(BODIES.encode(copy));
        } catch (NotEncodableException tooLarge) {
            if (copy.slots().isEmpty()) {
                throw tooLarge;
            }
            // Command level 1 puts no bound on the results of parallel steps, and an exception would halt the replica.
            add(key, new JournalTables.Copy(run.withoutDetails(), Map.of(), null), listed);
            return;
        }
        boolean droppable = !copy.slots().isEmpty() || run.hasDetails() || copy.attached() != null;
        Listing listing =
                new Listing(run.origin().started(), run.extras().given().attributes());
        add(new Row(key, run.state(), expires, droppable, body, listed ? listing : null), listing);
    }

    private void add(Row row, Listing listing) {
        freeUnneeded();
        RunKey key = new RunKey(row.key().type().intern(), row.key().key());
        boolean onDisk = store.onDisk();
        long rowDigest = ROWS.digest(row);
        Entry entry = new Entry(
                key,
                row.state(),
                row.expires(),
                row.journal(),
                rowDigest,
                row.body().size(),
                onDisk ? null : row.body(),
                onDisk
                        ? store.<Long>call(blobs ->
                                blobs.putOrClaim(group, rowDigest, row.body().array()))
                        : 0,
                new SearchIndex.Item(
                        listing.started(),
                        key,
                        listing.attributes().isEmpty() ? Collections.emptySortedMap() : listing.attributes()),
                row.listing() != null);
        search.add(entry.item(), entry.state());
        byState.computeIfAbsent(row.state(), state -> new TreeMap<>()).put(key, entry);
        (entry.journal() ? withJournal : withoutJournal).add(entry);
        count(entry, 1);
    }

    void delete(RunKey key) {
        remove(Objects.requireNonNull(entry(key)));
    }

    private void remove(Entry entry) {
        search.remove(entry.item(), entry.state());
        Objects.requireNonNull(byState.get(entry.state())).remove(entry.key());
        (entry.journal() ? withJournal : withoutJournal).remove(entry);
        count(entry, -1);
        if (entry.body() == null) {
            unfreed.add(entry.blob());
            freeUnneeded();
        }
    }

    private void count(Entry entry, int sign) {
        digest += sign * entry.digest();
        indexBytes += (long) sign
                * (INDEX_BYTES
                        + entry.key().key().length()
                        + (entry.listed()
                                ? LISTING_BYTES
                                        + SearchIndex.weight(entry.item().attributes())
                                : 0));
        bodyBytes += (long) sign * entry.size();
    }

    private void freeUnneeded() {
        while (!unfreed.isEmpty() && !captured()) {
            store.run(blobs -> blobs.free(group, unfreed.removeFirst()));
        }
    }

    private boolean captured() {
        captures.removeIf(weak -> {
            Capture capture = weak.get();
            return capture == null || capture.entries == null;
        });
        return !captures.isEmpty();
    }

    /** Returns whether dropping a journal would lower the weight. */
    boolean droppable() {
        return !withJournal.isEmpty() && bodyBytes > allowance.value();
    }

    /** Drops the journal that would expire first, and returns the freed bytes. */
    long dropJournal() {
        Entry entry = withJournal.first();
        long before = bodyBytes;
        Execution run = copy(entry).execution();
        remove(entry);
        add(entry.key(), new JournalTables.Copy(run.withoutDetails(), Map.of(), null), entry.listed());
        return before - bodyBytes;
    }

    private @Nullable Entry firstToExpire() {
        Entry one = withJournal.isEmpty() ? null : withJournal.first();
        Entry other = withoutJournal.isEmpty() ? null : withoutJournal.first();
        return one == null || (other != null && BY_EXPIRY.compare(other, one) < 0) ? other : one;
    }

    OptionalLong nextExpiry() {
        Entry first = firstToExpire();
        return first == null ? OptionalLong.empty() : OptionalLong.of(first.expires());
    }

    /** Removes at most {@code max} executions whose retention has ended. */
    void expire(long now, int max) {
        for (int i = 0; i < max; i++) {
            Entry first = firstToExpire();
            if (first == null || first.expires() > now) {
                return;
            }
            remove(first);
        }
    }

    @Override
    protected long digest() {
        return digest;
    }

    private List<Entry> all() {
        List<Entry> all = new ArrayList<>(size());
        withoutJournal.forEach(all::add);
        withJournal.forEach(all::add);
        return all;
    }

    /** The order of expiry is nearly that of the blobs, so the store is read sequentially. */
    @Override
    protected Consumer<Packer> freeze() {
        if (store.onDisk()) {
            store.run(blobs -> blobs.freeUnclaimed(group));
        }
        Capture capture = new Capture();
        capture.entries = all();
        captured();
        captures.add(new WeakReference<>(capture));
        return out -> {
            try {
                List<Entry> entries = Objects.requireNonNull(capture.entries, "a capture is written once");
                out.array(entries.size());
                entries.forEach(entry -> ROWS.write(out, row(entry)));
                out.end();
            } finally {
                capture.entries = null;
            }
        };
    }

    @Override
    protected void clear() {
        all().forEach(this::remove);
    }

    @Override
    protected void load(Unpacker in) {
        for (int left = in.array(); left > 0; left--) {
            Row row = Objects.requireNonNull(ROWS.read(in));
            add(row, row.listing() != null ? row.listing() : listingOfLevel1(row));
        }
        in.end();
    }

    private static Listing listingOfLevel1(Row row) {
        Execution run =
                Objects.requireNonNull(BODIES.decode(row.body().array())).execution();
        return new Listing(run.origin().started(), Collections.emptySortedMap());
    }
}
