package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Rows;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.workflow.WorkflowState;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The closed executions of one shard. The index is on the heap. The <em>body</em> of an execution, which is its row
 * and its journal, is on the heap or in the node's store. Digest, snapshot and weight do not depend on which.
 */
public final class ClosedRuns extends Rows {
    private static final TypeCodec<Row> ROWS = ServiceCodecs.of(Row.class);
    private static final TypeCodec<JournalTables.Copy> BODIES = ServiceCodecs.of(JournalTables.Copy.class);
    private static final int SLIM_ROWS_MAX = 64;
    private static final int SLIM_BYTES_MAX = 2048;

    private final ClosedStore store;
    private final String group;
    private final Counter allowance;
    private final SearchIndex search;
    private final IntSupplier shardLevel;
    private final SharedCauses causes;
    private final Map<WorkflowState, TreeMap<RunKey, ClosedEntry>> byState = new EnumMap<>(WorkflowState.class);
    private final TreeMap<ClosedEntry.Lane, TreeSet<ClosedEntry>> lanes = new TreeMap<>(ClosedEntry.Lane.ORDER);
    final ClosedSizes sizes = new ClosedSizes();

    /** The sizes of the executions that are evicted first. */
    final ClosedSizes spare = new ClosedSizes();

    /** The failed executions without the rejections, and without their attributes. */
    final SearchIndex failures = new SearchIndex();

    /** The captures that may still be written. Weak, because the node may drop one without writing it. */
    private final List<Reference<Capture>> captures = new ArrayList<>();

    /** The blobs of removed rows. They are freed once no snapshot that is being written can need them. */
    private final ArrayDeque<Long> unfreed = new ArrayDeque<>();

    /**
     * The rows that the latest executions have without their journals. A full shard drops a journal soon after it has
     * stored it. The weight needs that encoding anyway, so the drop need not decode and encode again.
     */
    private final LinkedHashMap<RunKey, Row> slimRows = new LinkedHashMap<>();

    private long digest;
    private int size;

    /** The stored form of an execution; {@code journal} tells that its body has steps or details to drop. */
    record Row(
            RunKey key,
            WorkflowState state,
            long expires,
            boolean journal,
            Bytes body,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Listing listing,

            @Added(level = Levels.EVICTION) @Nullable Terms terms,
            @Added(level = Levels.EVICTION) int slimSize) {}

    /** What searches need of an execution, so that loading a snapshot decodes no body. */
    record Listing(long started, SortedMap<String, String> attributes) {}

    /** The entries that a snapshot has captured; null once they have been written. */
    private static final class Capture {
        volatile @Nullable List<ClosedEntry> entries;
    }

    /** {@code allowance} is the replicated number of body bytes that do not count against the shard's limit. */
    ClosedRuns(ClosedStore store, PartTables tables, Counter allowance, SearchIndex search) {
        this.search = search;
        this.store = store;
        this.group = tables.shard().name();
        this.shardLevel = tables::level;
        this.causes = new SharedCauses(tables);
        this.allowance = allowance;
    }

    @Override
    public int size() {
        return size;
    }

    long weight() {
        return sizes.weight(allowance.value());
    }

    /** Returns the encoded size of all closed executions. */
    public long bodyBytes() {
        return sizes.bodyBytes();
    }

    /** Returns the keys of the executions in a state. It must not modify {@code byState}: queries run concurrently. */
    NavigableSet<RunKey> inState(WorkflowState state) {
        TreeMap<RunKey, ClosedEntry> entries = byState.get(state);
        return entries != null ? entries.navigableKeySet() : Collections.emptyNavigableSet();
    }

    @Nullable
    ClosedEntry entry(RunKey key) {
        for (TreeMap<RunKey, ClosedEntry> entries : byState.values()) {
            ClosedEntry entry = entries.get(key);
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
        ClosedEntry entry = entry(key);
        return entry == null ? null : copy(entry);
    }

    JournalTables.Copy copy(ClosedEntry entry) {
        return Objects.requireNonNull(BODIES.decode(causes.unpack(row(entry).body())));
    }

    /**
     * Loads the row of an entry. It verifies a body from the store, which has no checksums, so that damage reaches
     * neither a caller nor a snapshot.
     */
    private Row row(ClosedEntry entry) {
        Bytes body = entry.body() != null
                ? entry.body()
                : Bytes.of(store.<byte[]>call(blobs -> blobs.get(group, entry.blob())));
        Row row = new Row(
                entry.key(),
                entry.state(),
                entry.expires(),
                entry.lane().journal(),
                body,
                entry.listed()
                        ? new Listing(entry.item().started(), entry.item().attributes())
                        : null,
                entry.lane().terms(),
                entry.slimSize());
        if (entry.body() == null && ROWS.digest(row) != entry.digest()) {
            store.distrust();
            throw new IllegalStateException("the store has a damaged copy of workflow " + entry.key()
                    + ": check the disk, and restart the node, which builds the store again");
        }
        return row;
    }

    /** Adds an execution that has closed at a log time, with only the data that the given command level stores. */
    void add(RunKey key, JournalTables.Copy copy, int level, long closed, boolean rejected) {
        Terms terms = level >= Levels.EVICTION ? Terms.of(key, copy.execution(), false) : null;
        if (terms != null && rejected) {
            terms = terms.ofRejection(Receipt.of(copy.execution()).isChild(key, 0));
        }
        add(key, copy, level >= Levels.JOBS_AND_RETRIES, terms, closed);
    }

    /** Gives an execution another body and other terms. */
    void replace(ClosedEntry entry, JournalTables.Copy copy, @Nullable Terms terms) {
        remove(entry);
        add(
                entry.key(),
                copy,
                entry.listed(),
                terms,
                entry.closed() == 0 ? copy.execution().updated() : entry.closed());
    }

    /** Drops the journal of an execution that has terms and has not failed. It keeps its place in the searches. */
    void slim(ClosedEntry entry) {
        Row row = slimRows.remove(entry.key());
        if (row == null) {
            row = encode(
                    entry.key(),
                    copy(entry).slim(),
                    entry.listed(),
                    entry.lane().terms(),
                    entry.closed());
        }
        leaveLane(entry);
        enterLane(row, entry.item());
    }

    private void add(RunKey key, JournalTables.Copy copy, boolean listed, @Nullable Terms terms, long closed) {
        add(encode(key, copy, listed, terms, closed), listingOf(copy.execution()));
    }

    private static Listing listingOf(Execution run) {
        return new Listing(run.origin().started(), run.extras().given().attributes());
    }

    private Row encode(RunKey key, JournalTables.Copy copy, boolean listed, @Nullable Terms terms, long closed) {
        Execution run = copy.execution();
        long expires = closed + (terms == null ? run.origin().spec().retention() : terms.retention());
        Bytes body;
        try {
            body = Bytes.of(BODIES.encode(copy));
        } catch (NotEncodableException tooLarge) {
            if (copy.slots().isEmpty()) {
                throw tooLarge;
            }
            // Drops the journal, because an exception would halt the replica. A journal can be this large because
            // command level 1 does not bound the results of parallel steps.
            return encode(key, copy.withoutJournal(), listed, terms, closed);
        }
        Attachments.Kept staying = terms == null ? null : copy.kept().forCallers();
        boolean droppable = !copy.slots().isEmpty() || run.hasDetails() || !Objects.equals(copy.attached(), staying);
        boolean slims = droppable && terms != null && run.state() != WorkflowState.FAILED;
        if (run.state() == WorkflowState.FAILED && listed && shardLevel.getAsInt() >= Levels.SHARED_CAUSES) {
            body = causes.pack(body, copy, neighbour(key));
        }
        Listing listing = listed ? listingOf(run) : null;
        int slimSize = 0;
        if (slims) {
            Bytes slim = Bytes.of(BODIES.encode(copy.slim()));
            slimSize = slim.size();
            if (slimSize <= SLIM_BYTES_MAX) {
                slimRows.put(key, new Row(key, run.state(), expires, false, slim, listing, terms, 0));
            }
            if (slimRows.size() > SLIM_ROWS_MAX) {
                slimRows.pollFirstEntry();
            }
        }
        return new Row(key, run.state(), expires, droppable, body, listing, terms, slimSize);
    }

    /** Returns the body of the failure next to a key, which is usually of the same type, or empty bytes. */
    private Bytes neighbour(RunKey key) {
        NavigableSet<RunKey> failed = inState(WorkflowState.FAILED);
        RunKey lower = failed.lower(key);
        RunKey next = lower != null && lower.type().equals(key.type()) ? lower : failed.higher(key);
        return next == null
                ? Bytes.EMPTY
                : row(Objects.requireNonNull(entry(next))).body();
    }

    /** Returns the lane of a row. The entries of a lane share one object. */
    private ClosedEntry.Lane lane(Row row) {
        Terms.Rank assumed = row.state() == WorkflowState.FAILED ? Terms.Rank.FAILURE : Terms.Rank.KEYED;
        var lane = new ClosedEntry.Lane(
                row.journal(), row.terms() == null ? assumed : row.terms().rank(), row.terms());
        TreeSet<ClosedEntry> entries = lanes.get(lane);
        return entries == null ? lane : entries.first().lane();
    }

    private void add(Row row, Listing listing) {
        var item = new SearchIndex.Item(
                listing.started(),
                new RunKey(row.key().type().intern(), row.key().key()),
                listing.attributes().isEmpty() ? Collections.emptySortedMap() : listing.attributes());
        search.add(item, row.state());
        enterLane(row, item);
    }

    private void enterLane(Row row, SearchIndex.Item item) {
        freeUnneeded();
        RunKey key = item.key();
        boolean onDisk = store.onDisk();
        long rowDigest = ROWS.digest(row);
        ClosedEntry entry = new ClosedEntry(
                key,
                row.state(),
                row.expires(),
                lane(row),
                rowDigest,
                row.body().size(),
                row.slimSize(),
                onDisk ? null : row.body(),
                onDisk
                        ? store.<Long>call(blobs ->
                                blobs.putOrClaim(group, rowDigest, row.body().array()))
                        : 0,
                item,
                row.listing() != null);
        byState.computeIfAbsent(row.state(), _ -> new TreeMap<>()).put(key, entry);
        lanes.computeIfAbsent(entry.lane(), _ -> new TreeSet<>(ClosedEntry.BY_EXPIRY))
                .add(entry);
        count(entry, 1);
    }

    void delete(RunKey key) {
        remove(Objects.requireNonNull(entry(key)));
    }

    void remove(ClosedEntry entry) {
        if (entry.state() == WorkflowState.FAILED && !causes.isEmpty()) {
            causes.release(row(entry).body());
        }
        unlist(entry);
    }

    private void unlist(ClosedEntry entry) {
        search.remove(entry.item(), entry.state());
        Objects.requireNonNull(byState.get(entry.state())).remove(entry.key());
        slimRows.remove(entry.key());
        leaveLane(entry);
    }

    private void leaveLane(ClosedEntry entry) {
        lanes.computeIfPresent(
                entry.lane(), (_, entries) -> entries.remove(entry) && entries.isEmpty() ? null : entries);
        count(entry, -1);
        if (entry.body() == null) {
            unfreed.add(entry.blob());
            freeUnneeded();
        }
    }

    private void count(ClosedEntry entry, int sign) {
        digest += sign * entry.digest();
        size += sign;
        sizes.count(entry, sign);
        if (entry.lane().isSpare()) {
            spare.count(entry, sign);
        }
        if (entry.isFailure()) {
            var item = new SearchIndex.Item(entry.item().started(), entry.key(), Collections.emptySortedMap());
            if (sign > 0) {
                failures.add(item, entry.state());
            } else {
                failures.remove(item, entry.state());
            }
        }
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

    /** Returns whether the bodies exceed the allowance, so that shrinking one would make room in the shard. */
    boolean bodiesCount() {
        return sizes.bodyBytes() > allowance.value();
    }

    /** Returns whether dropping a journal would lower the weight, below command level 4. */
    boolean droppable() {
        return bodiesCount() && !lanes.isEmpty() && lanes.lastKey().journal();
    }

    /** Drops the journal that would expire first, and returns the freed bytes. Below command level 4. */
    long dropJournal() {
        ClosedEntry entry = Objects.requireNonNull(first(ClosedEntry.Lane::journal, ClosedEntry.BY_EXPIRY));
        long before = bodyBytes();
        replace(entry, copy(entry).withoutJournal(), null);
        return before - bodyBytes();
    }

    /** Returns the least entry by {@code order} among the heads of the wanted lanes, or null if there is none. */
    @Nullable
    ClosedEntry first(Predicate<ClosedEntry.Lane> wanted, Comparator<ClosedEntry> order) {
        ClosedEntry least = null;
        for (Map.Entry<ClosedEntry.Lane, TreeSet<ClosedEntry>> lane : lanes.entrySet()) {
            ClosedEntry first = wanted.test(lane.getKey()) ? lane.getValue().first() : null;
            least = first != null && (least == null || order.compare(first, least) < 0) ? first : least;
        }
        return least;
    }

    /** Lists the entries of the wanted lanes in the order of their expiry, and reads only as far as it is asked. */
    Stream<ClosedEntry> byExpiry(Predicate<ClosedEntry.Lane> wanted) {
        return Stream.iterate(
                        Optional.ofNullable(first(wanted, ClosedEntry.BY_EXPIRY)),
                        Optional::isPresent,
                        last -> lanes.entrySet().stream()
                                .filter(lane -> wanted.test(lane.getKey()))
                                .flatMap(lane ->
                                        Stream.ofNullable(lane.getValue().higher(last.orElseThrow())))
                                .min(ClosedEntry.BY_EXPIRY))
                .map(Optional::orElseThrow);
    }

    @Nullable
    ClosedEntry firstToExpire() {
        return first(_ -> true, ClosedEntry.BY_EXPIRY);
    }

    @Override
    protected long digest() {
        return digest;
    }

    private List<ClosedEntry> all() {
        List<ClosedEntry> all = new ArrayList<>(size());
        lanes.values().forEach(all::addAll);
        return all;
    }

    /** Writes the rows in order of expiry. The blobs have nearly that order, so the store is read sequentially. */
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
                List<ClosedEntry> entries = Objects.requireNonNull(capture.entries, "a capture is written once");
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
        all().forEach(this::unlist);
    }

    @Override
    protected void load(Unpacker in) {
        for (int left = in.array(); left > 0; left--) {
            Row row = Objects.requireNonNull(ROWS.read(in));
            add(row, row.listing() != null ? row.listing() : listingOfFirstLevel(row));
        }
        in.end();
    }

    private static Listing listingOfFirstLevel(Row row) {
        Execution run =
                Objects.requireNonNull(BODIES.decode(row.body().array())).execution();
        return new Listing(run.origin().started(), Collections.emptySortedMap());
    }

    @Override
    protected long lastExpiry() {
        return lanes.values().stream()
                .filter(lane -> !lane.isEmpty())
                .mapToLong(lane -> lane.last().lastExpiry())
                .max()
                .orElse(0);
    }

    /** Returns whether failures share texts, of which a retry gives each execution its own copy. */
    boolean sharesCauses() {
        return !causes.isEmpty();
    }
}
