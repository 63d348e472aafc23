package io.muster.service.topic.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.type.Added;
import io.muster.config.HeapBudget;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.WriteScope;
import io.muster.service.topic.internal.TopicCommand.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events and the work of one group that are not known to have arrived yet. Thread-safe.
 *
 * <p>Each replica fills its outbox as it applies writes, and empties it as its replica of the destination catches up.
 * So the outboxes differ and are no part of the digest, but each one holds all that its destination lacks.
 */
final class EventOutbox {
    private static final long BYTES_MAX = 32L << 20;

    private volatile long bytesMax = BYTES_MAX;

    private static final int BATCH_BYTES = 128 << 10;
    private static final TypeCodec<Saved> CODEC = ServiceCodecs.of(Saved.class);

    /**
     * A topic and the name of the type of its messages, or the name and the qualifier of some work.
     *
     * @param work null for a change stream
     */
    record Target(
            String topic,
            String type,
            @Added(level = Levels.WORK_FROM_WRITES) WriteScope.@Nullable Kind work) {}

    /** An event with its target, as a snapshot stores it. */
    record Saved(Target target, Event event) {
        static TypeCodec<Saved> codec() {
            return CODEC;
        }
    }

    private final Map<Target, ArrayDeque<Event>> queues = new TreeMap<>(Comparator.comparing(Target::topic)
            .thenComparing(Target::type)
            .thenComparing(target -> String.valueOf(target.work)));
    private volatile long bytes;
    private volatile long workBytes;
    private final List<Consumer<Target>> listeners = new CopyOnWriteArrayList<>();

    // The events removed while a backup is pending. The backup's copy of the topics may lack them.
    private final List<Saved> retained = new ArrayList<>();
    private boolean retaining;

    /** Sets whether removed events are kept for {@link #copy}. */
    synchronized void retain(boolean wanted) {
        retaining = wanted;
        if (!wanted) {
            retained.clear();
        }
    }

    synchronized void add(Target target, Event event) {
        ArrayDeque<Event> queue = queues.computeIfAbsent(target, unused -> new ArrayDeque<>());
        // Ignores duplicates, which arise when the repair of a diverged replica applies entries again.
        if (queue.isEmpty() || event.position().follows(queue.getLast().position())) {
            queue.add(event);
            count(target, size(event));
            if (queue.size() == 1) {
                listeners.forEach(listener -> listener.accept(target));
            }
        }
    }

    private synchronized void count(Target target, long change) {
        if (target.work == null) {
            bytes += change;
        } else {
            workBytes += change;
        }
    }

    /** Adds a listener that is told when a target begins to have events. It must not block. */
    void listen(Consumer<Target> listener) {
        listeners.add(listener);
    }

    long workBytes() {
        return workBytes;
    }

    synchronized boolean holds(Predicate<Target> targets, Predicate<Event> events) {
        return queues.entrySet().stream()
                .anyMatch(queue -> targets.test(queue.getKey())
                        && queue.getValue().stream().anyMatch(events));
    }

    private static long size(Event event) {
        return event.value().size() + (long) TopicTables.OVERHEAD;
    }

    long bytes() {
        return bytes;
    }

    synchronized boolean isEmpty() {
        return queues.isEmpty() && retained.isEmpty();
    }

    synchronized List<Target> targets() {
        return List.copyOf(queues.keySet());
    }

    /** Removes the events up to and including {@code relayed}, and returns the next batch of the rest. */
    synchronized List<Event> after(Target target, EventPosition relayed) {
        ArrayDeque<Event> queue = Objects.requireNonNullElseGet(queues.get(target), ArrayDeque::new);
        while (!queue.isEmpty() && !queue.getFirst().position().follows(relayed)) {
            Event removed = queue.remove();
            count(target, -size(removed));
            if (retaining) {
                retained.add(new Saved(target, removed));
            }
        }
        if (queue.isEmpty()) {
            queues.remove(target);
        }
        List<Event> batch = new ArrayList<>();
        long size = 0;
        for (Event event : queue) {
            size += size(event);
            if (!batch.isEmpty() && size > BATCH_BYTES) {
                break;
            }
            batch.add(event);
        }
        return batch;
    }

    synchronized List<Saved> copy() {
        List<Saved> all = new ArrayList<>(retained);
        queues.forEach((target, queue) -> queue.forEach(event -> all.add(new Saved(target, event))));
        return all;
    }

    synchronized void replace(List<Saved> all) {
        queues.clear();
        bytes = 0;
        workBytes = 0;
        all.forEach(saved -> add(saved.target, saved.event));
    }

    /** Returns the size of the events, and that of the work, beyond which writes are refused. Apply never reads it. */
    long bytesMax() {
        return bytesMax;
    }

    void limitBy(HeapBudget heap) {
        bytesMax = heap.buffer(BYTES_MAX);
    }
}
