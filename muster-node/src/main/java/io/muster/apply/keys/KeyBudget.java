package io.muster.apply.keys;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import io.muster.heap.HeapBudget;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The limit on the heap that the idempotency keys of all groups of a node may use. Old results shrink while it is
 * <em>exhausted</em>, and it is <em>full</em> if that frees too little. This class is thread-safe.
 */
public final class KeyBudget {
    /** How long the computed total size of all keys is cached, because a node may have thousands of groups. */
    private static final long REUSE_MILLIS = 100;
    /**
     * The extra bytes of heap that one key needed in the versions that stored keys as objects and had no budget. They
     * announce no handshake level.
     */
    private static final int UNPACKED_OVERHEAD = 180;

    private static final long SECOND = 1000;
    private static final long WAIT_MAX = Duration.ofDays(3650).toMillis();

    /** How long a forecast is reused. Its search inflates pages on the event loop. */
    private static final long FORECAST_MILLIS = 10_000;

    private final long maxBytes;
    private final boolean set;
    private final long window;
    private final BooleanSupplier heapFull;
    private final long unpackedMax;
    private volatile Supplier<List<IdempotencyKeys>> tables = List::of;
    private volatile long stored;
    private long checkedAt;
    private boolean reached;
    private boolean exhausted;
    private boolean full;
    private long reserve;
    private long forecastAt;
    private long roomAt;
    private long sharedAt;

    /**
     * Creates a budget for keys with a window of a day.
     *
     * @param unpackedMax the budget is not enforced while the keys, if stored as objects, would need fewer bytes than
     *     this. Large results that fitted in the versions without a budget are thus not refused
     */
    public KeyBudget(long maxBytes, long unpackedMax) {
        this.maxBytes = maxBytes;
        this.set = unpackedMax == 0;
        this.window = Duration.ofDays(1).toMillis();
        this.unpackedMax = unpackedMax;
        this.heapFull = () -> false;
    }

    /** Creates a budget whose keys count towards the heap of a node. */
    public KeyBudget(MusterConfig config, HeapBudget heap) {
        this.set = config.get(RuntimeKeys.IDEMPOTENCY_MAX_BYTES).isPresent();
        this.window = config.sessions().idempotencyWindow().toMillis();
        heap.open("keys", () -> stored);
        this.maxBytes = RuntimeKeys.keyBudget(config, heap.heap());
        this.unpackedMax = set ? 0 : heap.heap() / 4 * 3;
        this.heapFull = heap::isFull;
    }

    /** Sets the supplier of the idempotency key tables of all groups on this node. */
    public void cover(Supplier<List<IdempotencyKeys>> all) {
        tables = all;
    }

    /**
     * Divides a quarter of the budget among the tables by their sizes. Within its part, a busy table spends no time on
     * compression. Only the event loop calls this.
     */
    public void tick(long nanos) {
        if (Math.abs(nanos - sharedAt) >= TimeUnit.SECONDS.toNanos(1)) {
            sharedAt = nanos;
            List<IdempotencyKeys> all = tables.get();
            long total = all.stream().mapToLong(table -> table.usage().bytes()).sum();
            stored = total;
            double factor = maxBytes() / 4.0 / Math.max(1, total);
            all.forEach(table ->
                    table.allowUncompressed((long) (factor * table.usage().bytes())));
        }
    }

    private long storedNow() {
        return tables.get().stream().mapToLong(table -> table.usage().bytes()).sum();
    }

    public long maxBytes() {
        return maxBytes;
    }

    /** Returns the bytes of heap used by the keys that have not expired at the time {@code now}. */
    public long bytesAt(long now) {
        return tables.get().stream().mapToLong(table -> table.bytesAt(now)).sum();
    }

    /** Divides {@link #bytesAt} by what can shrink. */
    public IdempotencyKeys.Parts partsAt(long now) {
        return tables.get().stream()
                .map(table -> table.partsAt(now, window))
                .reduce(IdempotencyKeys.Parts.NONE, IdempotencyKeys.Parts::plus);
    }

    /** Returns this node's {@code muster.idempotency.window} in milliseconds. */
    public long window() {
        return window;
    }

    /** Returns false if no result had to shrink a second ago. It does not measure anything. */
    public boolean mayShrink() {
        return stored >= maxBytes || heapFull.getAsBoolean();
    }

    /** Returns whether old results must shrink, for the limit or for a full heap. Only the event loop calls this. */
    public boolean shrinks(long now) {
        return isExhausted(now) || heapFull.getAsBoolean();
    }

    /** Returns whether the keys have reached the limit at the time {@code now}. Only the event loop calls this. */
    public boolean isExhausted(long now) {
        if (Math.abs(now - checkedAt) >= REUSE_MILLIS) {
            checkedAt = now;
            // The exact size may need compression on this thread, and matters only near the limit.
            long atMost = storedNow();
            stored = atMost;
            long bytes = atMost < maxBytes() ? atMost : bytesAt(now);

            reached = bytes >= maxBytes();
            exhausted = exhausts(bytes);
            full = exhausted && fills(now);
            reserve = maxBytes() / 4 / Math.max(1, tables.get().size());
        }
        return exhausted;
    }

    /** Like {@link #isExhausted}, but ignores the allowance that {@code unpackedMax} makes for large results. */
    public boolean isReached(long now) {
        return isExhausted(now) || reached;
    }

    /** Returns whether a new key has no room even if the old results shrink. Only the event loop calls this. */
    public boolean isFull(long now) {
        return isExhausted(now) && full;
    }

    /** Receipts may exceed the default limit, but not one that is set. */
    private boolean fills(long now) {
        IdempotencyKeys.Parts parts = partsAt(now);
        return exhausts(parts.own() + parts.recent() + (set ? parts.receipts() : 0));
    }

    private boolean exhausts(long bytes) {
        long keys = tables.get().stream()
                .map(IdempotencyKeys::usage)
                .mapToLong(usage -> usage.keys() + usage.receipts())
                .sum();
        return bytes >= maxBytes && bytes + UNPACKED_OVERHEAD * keys >= unpackedMax;
    }

    private boolean lacksRoom(long time, boolean shrinks) {
        long bytes = bytesAt(time);
        return exhausts(bytes) && (!shrinks || fills(time));
    }

    /**
     * Returns whether a group may add a key to an exhausted budget. Each has a small reserve, so that the keys of
     * another cannot shut it out. Only the event loop calls this.
     */
    public boolean isInReserve(IdempotencyKeys table, long now) {
        return isExhausted(now) && table.bytesAt(now) < reserve;
    }

    /**
     * Returns the time until enough keys have expired, or can shrink if {@code shrinks} is true, to within a second.
     * Only the event loop calls this.
     */
    public Duration untilRoom(long now, boolean shrinks) {
        if (roomAt <= now || Math.abs(now - forecastAt) >= FORECAST_MILLIS) {
            long first = Math.clamp(
                    tables.get().stream()
                            .mapToLong(table -> table.usage().firstExpiry())
                            .min()
                            .orElse(now),
                    now,
                    shrinks ? now : now + WAIT_MAX);
            long wait = SECOND;
            while (wait < WAIT_MAX && lacksRoom(first + wait, shrinks)) {
                wait *= 2;
            }
            for (long step = wait / 4; step >= SECOND; step /= 2) {
                wait -= lacksRoom(first + wait - step, shrinks) ? 0 : step;
            }
            forecastAt = now;
            roomAt = first + wait;
        }
        return Duration.ofMillis(roomAt - now + REUSE_MILLIS);
    }
}
