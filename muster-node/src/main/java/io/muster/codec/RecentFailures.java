package io.muster.codec;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the details of the latest exceptions that writes have thrown on this replica, for their callers on any node.
 * The applier adds them, and any thread may read them.
 */
public final class RecentFailures {
    private static final long WEIGHT_MAX = 2 << 20;
    private static final int COPY_WEIGHT = 1 << 10;

    /** The size after which an answer to another node leaves out the remaining exceptions of a bulk write. */
    private static final int ANSWER_BYTES = 256 << 10;

    private final SequencedMap<Long, List<Thrown>> byIndex = new LinkedHashMap<>();
    private long weight;

    /** The exception of one write. */
    public static final class Thrown {
        private final int outcome;
        private final FailureDetails details;
        private final AtomicReference<@Nullable Throwable> copy;
        private final long weight;

        private Thrown(int outcome, FailureDetails details, @Nullable Throwable copy) {
            this.outcome = outcome;
            this.details = details;
            this.copy = new AtomicReference<>(copy);
            this.weight = details.weight() + (copy == null ? 0 : COPY_WEIGHT);
        }

        /** Returns the stack trace and the causes. */
        public FailureDetails details() {
            return details;
        }

        /** Returns the replica's copy with all fields, or null. Only one caller gets it, because it is mutable. */
        public @Nullable Throwable takeCopy() {
            return copy.getAndSet(null);
        }
    }

    /** The exceptions of one log entry, for one caller. Not thread-safe. */
    public static final class OfEntry {
        private final Map<Integer, Deque<Thrown>> byOutcome = new HashMap<>();

        private OfEntry(Collection<Thrown> all) {
            all.forEach(each -> byOutcome
                    .computeIfAbsent(each.outcome, _ -> new ArrayDeque<>())
                    .add(each));
        }

        /** Returns an instance without exceptions. */
        public static OfEntry none() {
            return new OfEntry(List.of());
        }

        /**
         * Decodes the result of {@link RecentFailures#encode}.
         *
         * @throws MalformedValueException if the bytes have another format
         */
        public static OfEntry decode(byte[] bytes) {
            List<Thrown> all = new ArrayList<>();
            for (Unpacker in = new Unpacker(bytes); !in.isAtEnd(); ) {
                all.add(new Thrown((int) in.integer(), FailureDetails.read(in), null));
            }
            return new OfEntry(all);
        }

        /** Returns the number of exceptions that {@link #next} has not returned. */
        public int size() {
            return byOutcome.values().stream().mapToInt(Deque::size).sum();
        }

        /** Returns the exception behind an outcome, or null. Ask for the outcomes of a bulk write in their order. */
        public @Nullable Thrown next(byte[] outcome) {
            Deque<Thrown> equal = byOutcome.isEmpty() ? null : byOutcome.get(Arrays.hashCode(outcome));
            return equal == null ? null : equal.poll();
        }
    }

    /** Records the exception that became an outcome of an entry, and forgets the oldest entries if necessary. */
    public synchronized void add(
            long index, byte[] outcome, @Nullable FailureDetails details, @Nullable Throwable copy) {
        while (weight > WEIGHT_MAX && byIndex.firstEntry().getKey() != index) {
            byIndex.pollFirstEntry().getValue().forEach(old -> weight -= old.weight);
        }
        if (details != null && weight <= WEIGHT_MAX) {
            Thrown thrown = new Thrown(Arrays.hashCode(outcome), details, copy);
            byIndex.computeIfAbsent(index, _ -> new ArrayList<>(1)).add(thrown);
            weight += thrown.weight;
        }
    }

    private synchronized List<Thrown> listAt(long index) {
        return List.copyOf(byIndex.getOrDefault(index, List.of()));
    }

    /** Returns the exceptions of an entry. */
    public OfEntry at(long index) {
        return new OfEntry(listAt(index));
    }

    /** Encodes the exceptions of an entry for another node. */
    public byte[] encode(long index) {
        Packer out = new Packer();
        for (Thrown each : listAt(index)) {
            if (out.size() < ANSWER_BYTES) {
                out.integer(each.outcome);
                each.details.write(out);
            }
        }
        return out.toByteArray();
    }
}
