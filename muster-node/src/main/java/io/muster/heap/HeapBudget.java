package io.muster.heap;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import io.muster.scope.AcceptedWork;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tells how much more the heaps of the members can hold. It counts what Muster stores, and adds the changes to the
 * measurements that the members have reported. Apply never reads it: a limit that changes state reaches it through the
 * log. This class is thread-safe.
 */
public final class HeapBudget {
    /** The size that each shard, the topics and the collections may always have. It fits the largest value. */
    public static final long GROUP_BYTES_MIN = 2 << 20;

    /** The phrase in the limit of each {@code OverloadedException} that the heap causes. */
    public static final String FULL_PHRASE = "the heap of the members";

    /** The size up to which a write is small. Each write of a bean may also store this much beyond its arguments. */
    public static final int SMALL_WRITE_BYTES = 1024;

    /** The heap from which buffers have their full size. */
    private static final long FULL_BUFFERS_HEAP = 960L << 20;

    private final long heap;
    private final HeapMeter meter;
    private final List<Account> accounts = new CopyOnWriteArrayList<>();
    private final Map<String, Long> stateSizes = new ConcurrentHashMap<>();
    private final LongAdder beanBytes = new LongAdder();
    private final LongAdder written = new LongAdder();

    private volatile View view = View.NONE;
    private volatile LongSupplier collector;

    /**
     * What the members have reported.
     *
     * @param reports this node's report first. They omit {@link #counted}, and their bounds also {@link #written}
     * @param fullest the static group with the fullest heap
     * @param tooSmall whether this node has been unable to hold its data since its start
     */
    public record View(List<HeapReport> reports, String fullest, boolean tooSmall) {
        /** The view of a node whose data is too small to matter, which refuses and evicts nothing. */
        public static final View NONE = new View(List.of(), "", false);

        /** Returns the reports by which a group decides. A group that was created at run time has all members. */
        public List<HeapReport> of(String group) {
            List<HeapReport> counting = reports.stream()
                    .filter(each -> each.groups().contains(group))
                    .toList();
            if (counting.isEmpty()) {
                counting = reports.stream()
                        .filter(each -> !each.groups().isEmpty())
                        .toList();
            }
            return counting.isEmpty() ? reports.subList(0, 1) : counting;
        }
    }

    /** The counted size of one holder of data, such as a shard. */
    public final class Account {
        private final String kind;
        private final LongSupplier bytes;
        private volatile long evictable;

        private Account(String kind, LongSupplier bytes) {
            this.kind = kind;
            this.bytes = bytes;
        }

        /** Records how many of the bytes can be evicted. They count as free for all holders. */
        public void setEvictable(long value) {
            evictable = value;
        }

        private long evictable() {
            return Math.min(evictable, bytes.getAsLong());
        }

        private long occupied() {
            return Math.max(0, bytes.getAsLong() - evictable);
        }

        /** Returns the bytes that this holder may occupy in a group, which are more for {@link AcceptedWork}. */
        public long allowed(String group) {
            HeapUsage usage = usage(group);
            if (usage == null) {
                return Long.MAX_VALUE;
            }
            long room = usage.room(AcceptedWork.isRunning());
            long own = occupied();
            // The holders divide an excess. A limit that followed the size would renew the reserves inside a holder.
            return own + (room >= 0 ? room : (long) ((double) room * own / Math.max(1, sum(Account::occupied))));
        }
    }

    /** Creates a budget that plans its buffers for a heap of the given size. */
    public HeapBudget(long heap, HeapMeter meter) {
        this.heap = heap;
        this.meter = meter;
        this.collector = meter::collect;
    }

    /** Creates the budget of a node. */
    public HeapBudget(MusterConfig config, HeapMeter meter) {
        this(config.get(RuntimeKeys.HEAP).orElseGet(meter::max), meter);
    }

    /** Returns the heap for which this node sizes its buffers, and its limits of keys and rate limiters. */
    public long heap() {
        return heap;
    }

    /** Returns the meter of this node. */
    public HeapMeter meter() {
        return meter;
    }

    /**
     * Adds a holder of data.
     *
     * @param kind the name under which {@link #holders} lists it
     * @param bytes returns its size at once, on any thread
     */
    public Account open(String kind, LongSupplier bytes) {
        Account account = new Account(kind, bytes);
        accounts.add(account);
        return account;
    }

    /** Records the size of a group's last snapshot plus that of its later commands, or 0 if the group is gone. */
    public void onState(String group, long bytes) {
        Long before = bytes == 0 ? stateSizes.remove(group) : stateSizes.put(group, bytes);
        if (holdsBeans(group)) {
            beanBytes.add(bytes - (before == null ? 0 : before));
        }
    }

    /** Records commands that a group has applied, or a snapshot that it has loaded. */
    public void onWritten(String group, int count, long bytes) {
        if (holdsBeans(group)) {
            written.add(bytes + (long) count * SMALL_WRITE_BYTES);
        }
    }

    /** Returns whether a group is the application's. The services count their own data. */
    public static boolean holdsBeans(String group) {
        return !group.startsWith("muster-");
    }

    /** Returns what {@link #onState} has recorded. */
    public long stateBytes(String group) {
        return stateSizes.getOrDefault(group, 0L);
    }

    /** Returns the size of the services' data and of the idempotency keys. */
    public long counted() {
        return sum(account -> account.bytes.getAsLong());
    }

    /** Returns the most that all writes of beans since the start can have stored. */
    public long written() {
        return written.sum();
    }

    /** Returns the size of all replicated data. */
    public long data() {
        return counted() + beanBytes.sum();
    }

    /** Divides {@link #data} by the kind of its holder. */
    public Map<String, Long> holders() {
        Map<String, Long> byKind = new LinkedHashMap<>(Map.of("beans", beanBytes.sum()));
        accounts.forEach(account -> byKind.merge(account.kind, account.bytes.getAsLong(), Long::sum));
        return byKind;
    }

    private long sum(ToLongFunction<Account> size) {
        long sum = 0;
        for (Account account : accounts) {
            sum += size.applyAsLong(account);
        }
        return sum;
    }

    /** Sets the gate of a member, which runs a {@link HeapMeter#collect} for the callers of this class. */
    public void collectThrough(LongSupplier gate) {
        collector = gate;
    }

    /** Replaces what the members have reported. */
    public void publish(View next) {
        view = next;
    }

    /** Returns the figures of a group, or null while the replicated data is too small to matter. */
    public @Nullable HeapUsage usage(String group) {
        View known = view;
        return known.reports.isEmpty() ? null : usage(known.of(group));
    }

    /** Returns the figures of the group with the fullest heap, or null while the data is too small to matter. */
    public @Nullable HeapUsage usage() {
        return usage(view.fullest);
    }

    /** Combines reports of a {@link View}. */
    public HeapUsage usage(List<HeapReport> reports) {
        long smallest = Long.MAX_VALUE;
        long measured = Long.MAX_VALUE;
        long bound = Long.MAX_VALUE;
        long tenured = Long.MAX_VALUE;
        for (HeapReport report : reports) {
            smallest = Math.min(smallest, report.heap());
            measured = Math.min(measured, report.measured());
            bound = Math.min(bound, report.bound());
            tenured = Math.min(tenured, report.tenured());
        }
        long counted = counted();
        return new HeapUsage(
                smallest, measured + counted, bound + counted + written(), sum(Account::evictable), tenured);
    }

    /**
     * Returns the figures for people. Below the first mark, nothing may have been measured, so they show at least what
     * the last collections have left. More than that mark shows only once it is measured, because it may be garbage.
     */
    public HeapUsage shown() {
        View known = view;
        if (known.reports.isEmpty()) {
            return new HeapUsage(
                    meter.max(), meter.collections() == 0 ? meter.used() : meter.retained(), 0, 0, meter.tenured());
        }
        List<HeapReport> reports = known.of(known.fullest);
        HeapUsage usage = usage(reports);
        long retained = reports.stream().mapToLong(HeapReport::retained).min().orElseThrow();
        return usage.measured() >= usage.evictionMark() || retained <= usage.measured()
                ? usage
                : new HeapUsage(
                        usage.heap(),
                        Math.min(retained, usage.evictionMark()),
                        usage.bound(),
                        usage.evictable(),
                        usage.tenured());
    }

    /** Returns whether some group refuses growth. */
    public boolean isFull() {
        HeapUsage usage = usage();
        return usage != null && usage.isFull();
    }

    /** Returns whether accepted work writes from the reserve. */
    public boolean isCritical() {
        HeapUsage usage = usage();
        return usage != null && usage.isFull() && usage.bound() >= usage.at(HeapUsage.CRITICAL);
    }

    /** Returns this node's own figures, or null while the replicated data is too small to matter. */
    public @Nullable HeapUsage own() {
        View known = view;
        return known.reports.isEmpty() ? null : usage(known.reports.subList(0, 1));
    }

    /** Returns this node's own figures if it must stay unready, because only larger members can hold the data. */
    public Optional<HeapUsage> tooSmall() {
        return Optional.ofNullable(view.tooSmall ? own() : null);
    }

    private static boolean fits(long bytes, long heap) {
        return bytes <= heap / 100 * HeapUsage.CRITICAL;
    }

    private long smallestHeap() {
        HeapUsage usage = usage();
        return Math.min(meter.max(), usage == null ? Long.MAX_VALUE : usage.heap());
    }

    /**
     * Returns whether so many more bytes fit the smallest heap. It blocks for a collection before it returns false.
     * Under 2 % of the heap always fit, so that the application's leak does not stop the deployment of its fix.
     */
    public boolean fitsAfterMeasuring(long bytes) {
        return bytes < meter.max() / 50 || fitsAfterMeasuring(bytes, smallestHeap());
    }

    /** Returns whether a copy that only this node holds fits its own heap. It blocks like the previous method. */
    public boolean fitsHere(long bytes) {
        return fitsAfterMeasuring(bytes, meter.max());
    }

    private boolean fitsAfterMeasuring(long bytes, long heap) {
        return fits(bytes + meter.used(), heap) || fits(bytes + collector.getAsLong(), heap);
    }

    /** Returns whether snapshots and digests may hold copies of so many bytes. Otherwise they encode in place. */
    public boolean admitsCopies(long bytes) {
        HeapUsage own = own();
        return own == null || own.measured() + bytes < own.at(HeapUsage.CRITICAL);
    }

    /** Returns the most heap for the copies of states that snapshots and digests are using. */
    public long copies() {
        return heap / 10;
    }

    /** Returns the size of a local buffer: {@code max} in a large heap, and at least a quarter of that. */
    public long buffer(long max) {
        return Math.clamp((long) ((double) max * heap / FULL_BUFFERS_HEAP), max / 4, max);
    }
}
