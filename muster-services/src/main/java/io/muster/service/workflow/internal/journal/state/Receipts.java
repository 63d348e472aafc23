package io.muster.service.workflow.internal.journal.state;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Rows;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.sharding.internal.Expiring;
import io.muster.service.workflow.WorkflowState;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Receipt receipts} of one shard, by workflow type. Each receipt is six longs: one for its times and
 * its state, two for 128 bits of the SHA-256 of its execution key, two for its run id, and one for the hash of its
 * input. The first has the second of the expiry in its upper 34 bits, then 28 bits for the seconds from the execution's
 * end to the expiry, and 2 bits for the state.
 *
 * <p>If a signal came with the start, its idempotency key has a second receipt, with the same run id.
 */
final class Receipts extends Rows {
    /** The heap bytes of a receipt: 48 for its numbers, and 5 to 16 for its cells in the index. */
    static final int BYTES = 60;

    private static final int EXPIRY_SHIFT = 30;
    private static final int STATE_BITS = 2;
    private static final long WINDOW_MAX = (1L << (EXPIRY_SHIFT - STATE_BITS)) - 1;

    /** The closed states. Receipts store indexes into this list, so its order must not change. */
    private static final List<WorkflowState> STATES =
            List.of(WorkflowState.COMPLETED, WorkflowState.FAILED, WorkflowState.CANCELLED, WorkflowState.TERMINATED);

    private static final TypeCodec<Chunk> CHUNKS = ServiceCodecs.of(Chunk.class);

    private final TreeMap<String, ReceiptHeap> byType = new TreeMap<>();
    private int size;
    private long digest;

    /** The stored form of some receipts of one type. */
    record Chunk(String type, Bytes numbers) {}

    private static LongBuffer hash(RunKey key, String signalKey) {
        String text = key.key().length() + ":" + key.key() + signalKey;
        return ByteBuffer.wrap(Bytes.sha256(text.getBytes(StandardCharsets.UTF_8)))
                .asLongBuffer();
    }

    /** Adds a receipt that keeps the key of a closed execution taken until the log time {@code until}. */
    void add(RunKey key, Execution run, long until) {
        long second = Math.ceilDiv(until, 1000);
        long window = Math.min(WINDOW_MAX, second - run.updated() / 1000);
        // The sign bit is inverted, so that signed numbers are in the order of the expiry.
        long times = (second << EXPIRY_SHIFT | window << STATE_BITS | STATES.indexOf(run.state())) ^ Long.MIN_VALUE;
        UUID id = run.origin().runId();
        String signalKey = run.extras().given().firstSignalKey();
        for (String each : signalKey.isEmpty() ? List.of("") : List.of("", signalKey)) {
            LongBuffer hash = hash(key, each);
            remove(key.type(), hash.get(0), hash.get(1));
            add(key.type(), new long[] {
                times,
                hash.get(0),
                hash.get(1),
                id.getMostSignificantBits(),
                id.getLeastSignificantBits(),
                run.origin().inputHash()
            });
        }
    }

    private void add(String type, long[] row) {
        byType.computeIfAbsent(type, _ -> new ReceiptHeap()).add(row);
        size++;
        digest += digest(type, row);
    }

    private static long digest(String type, long[] row) {
        long mixed = type.hashCode();
        for (long word : row) {
            mixed = Long.rotateLeft((mixed ^ word) * 0x9E3779B97F4A7C15L, 29);
        }
        return mixed;
    }

    private static long expirySecond(long[] row) {
        return (row[0] ^ Long.MIN_VALUE) >>> EXPIRY_SHIFT;
    }

    @Nullable
    Receipt find(RunKey key) {
        return find(key, "");
    }

    private @Nullable Receipt find(RunKey key, String signalKey) {
        ReceiptHeap heap = byType.get(key.type());
        if (heap == null) {
            return null;
        }
        LongBuffer hash = hash(key, signalKey);
        long[] row = heap.find(hash.get(0), hash.get(1));
        return row == null
                ? null
                : new Receipt(
                        new UUID(row[3], row[4]),
                        STATES.get((int) row[0] & ((1 << STATE_BITS) - 1)),
                        row[5],
                        1000 * (expirySecond(row) - (row[0] >>> STATE_BITS & WINDOW_MAX)));
    }

    /** Returns whether an evicted run was started with a signal under an idempotency key. */
    boolean startedWith(RunKey key, UUID runId, String signalKey) {
        Receipt receipt = find(key, signalKey);
        return receipt != null && receipt.runId().equals(runId);
    }

    /** Frees a key, and returns whether it had a receipt. */
    boolean remove(RunKey key) {
        if (!byType.containsKey(key.type())) {
            return false;
        }
        LongBuffer hash = hash(key, "");
        return remove(key.type(), hash.get(0), hash.get(1));
    }

    private boolean remove(String type, long high, long low) {
        ReceiptHeap heap = byType.get(type);
        long[] row = heap == null ? null : heap.remove(high, low);
        if (heap == null || row == null) {
            return false;
        }
        size--;
        digest -= digest(type, row);
        if (heap.size() == 0) {
            byType.remove(type);
        }
        return true;
    }

    /** Returns the time of the first expiry, or {@link Long#MAX_VALUE}. */
    long nextExpiry() {
        long next = Long.MAX_VALUE;
        for (ReceiptHeap heap : byType.values()) {
            next = Math.min(next, 1000 * expirySecond(heap.row(0)));
        }
        return next;
    }

    /** Lists when the receipts expire. It walks the heaps from their roots, only as far as it is asked. */
    Stream<Expiring.Step> expiries() {
        record Place(ReceiptHeap heap, int at) {
            long time() {
                return 1000 * expirySecond(heap.row(at));
            }
        }
        PriorityQueue<Place> next = new PriorityQueue<>(Comparator.comparingLong(Place::time));
        byType.values().forEach(heap -> next.add(new Place(heap, 0)));
        return IntStream.range(0, size).mapToObj(_ -> {
            Place first = next.remove();
            for (int child = 2 * first.at + 1; child < Math.min(first.heap.size(), 2 * first.at + 3); child++) {
                next.add(new Place(first.heap, child));
            }
            return new Expiring.Step(first.time(), BYTES);
        });
    }

    /** Removes at most {@code max} receipts whose window has ended. */
    void expire(long now, int max) {
        int left = max;
        for (Map.Entry<String, ReceiptHeap> each : new TreeMap<>(byType).entrySet()) {
            ReceiptHeap heap = each.getValue();
            for (; left > 0 && heap.size() > 0 && 1000 * expirySecond(heap.row(0)) <= now; left--) {
                long[] first = heap.row(0);
                remove(each.getKey(), first[1], first[2]);
            }
        }
    }

    /** Reports the counted bytes of each type. */
    void weigh(ObjLongConsumer<String> sink) {
        byType.forEach((type, heap) -> sink.accept(type, (long) BYTES * heap.size()));
    }

    long weight() {
        return (long) BYTES * size;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    protected long digest() {
        return digest;
    }

    @Override
    protected Consumer<Packer> freeze() {
        List<Map.Entry<String, long[]>> chunks = new ArrayList<>();
        byType.forEach((type, heap) -> heap.copy().forEach(numbers -> chunks.add(Map.entry(type, numbers))));
        return out -> {
            out.array(chunks.size());
            for (Map.Entry<String, long[]> chunk : chunks) {
                ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * chunk.getValue().length);
                numbers.asLongBuffer().put(chunk.getValue());
                CHUNKS.write(out, new Chunk(chunk.getKey(), Bytes.of(numbers.array())));
            }
            out.end();
        };
    }

    @Override
    protected void clear() {
        byType.clear();
        size = 0;
        digest = 0;
    }

    @Override
    protected void load(Unpacker in) {
        for (int left = in.array(); left > 0; left--) {
            Chunk chunk = Objects.requireNonNull(CHUNKS.read(in));
            LongBuffer numbers = ByteBuffer.wrap(chunk.numbers().array()).asLongBuffer();
            while (numbers.hasRemaining()) {
                long[] row = new long[ReceiptHeap.WORDS];
                numbers.get(row);
                add(chunk.type(), row);
            }
        }
        in.end();
    }
}
