package io.muster.service.internal.backlog;

import io.muster.codec.TypeCodec;
import io.muster.codec.type.Added;
import io.muster.heap.HeapBudget;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.WriteScope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The events and the work of one group that are not known to have arrived yet. Thread-safe.
 *
 * <p>Each replica fills its backlog as it applies writes, and empties it as its replica of the destination catches up.
 * So the backlogs differ and are no part of the digest, but each one holds all that its destination lacks.
 */
public final class Backlog {
    private static final long BYTES_MAX = 32L << 20;

    private volatile long bytesMax = BYTES_MAX;

    /** The multiple of the limit up to which accepted work may add to a backlog. */
    private static final int ACCEPTED_FACTOR = 4;

    /** Beyond two full backlogs, each method gets this fraction of its limit, so that many cannot fill the heap. */
    private static final int CROWDED_DIVISOR = 16;

    /** The heap of an event beside its value. */
    private static final long OVERHEAD = 128;

    private static final int BATCH_BYTES = 128 << 10;
    private static final TypeCodec<Saved> CODEC = ServiceCodecs.of(Saved.class);

    /**
     * A topic and the name of the type of its messages, or the name and the qualifier of some work.
     *
     * @param work null for a change stream
     */
    public record Target(
            String topic,
            String type,
            @Added(level = Levels.WORK_FROM_WRITES) WriteScope.@Nullable Kind work) {}

    /** An event with its target, as a snapshot stores it. */
    record Saved(Target target, Event event) {
        static TypeCodec<Saved> codec() {
            return CODEC;
        }
    }

    /** What waits for one target, and the numbers of the commands that are known to have added to it. */
    private static final class Waiting {
        final ArrayDeque<Event> events = new ArrayDeque<>();
        final Set<Integer> commands = new HashSet<>();
        long bytes;
    }

    private final Map<Target, Waiting> queues = new TreeMap<>(Comparator.comparing(Target::topic)
            .thenComparing(Target::type)
            .thenComparing(target -> String.valueOf(target.work)));
    private volatile long bytes;
    private boolean counted;
    private long term;
    private long firstIndexOfTerm;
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

    /** Adds an event of the command with a number, whose entry has a term. */
    public synchronized void add(Target target, Event event, int command, long entryTerm) {
        if (entryTerm != term) {
            term = entryTerm;
            firstIndexOfTerm = event.position().index();
        }
        queues.computeIfAbsent(target, _ -> new Waiting()).commands.add(command);
        add(target, event);
    }

    /** Returns the index of the first event of a term, if the latest event has that term. */
    synchronized OptionalLong firstIndexOf(long wanted) {
        return wanted == term ? OptionalLong.of(firstIndexOfTerm) : OptionalLong.empty();
    }

    public synchronized void add(Target target, Event event) {
        Waiting backlog = queues.computeIfAbsent(target, _ -> new Waiting());
        ArrayDeque<Event> queue = backlog.events;
        // Ignores duplicates, which arise when the repair of a diverged replica applies entries again.
        if (queue.isEmpty() || event.position().follows(queue.getLast().position())) {
            capTimes(queue, event.position().time());
            queue.add(event);
            count(backlog, size(event));
            if (queue.size() == 1) {
                listeners.forEach(listener -> listener.accept(target));
            }
        }
    }

    /**
     * Lowers the times of earlier events after the log time was set back. A destination that has received them without
     * their times would otherwise take them for the events of a returning group.
     */
    private static void capTimes(ArrayDeque<Event> queue, long time) {
        if (time == 0 || queue.isEmpty() || queue.getLast().position().time() <= time) {
            return;
        }
        for (int left = queue.size(); left > 0; left--) {
            Event event = queue.remove();
            EventPosition position = event.position();
            queue.add(new Event(position.with(Math.min(position.time(), time), position.reached()), event.value()));
        }
    }

    private synchronized void count(Waiting backlog, long change) {
        backlog.bytes += change;
        bytes += change;
    }

    /** Adds a listener that is told when a target begins to have events. It must not block. */
    void listen(Consumer<Target> listener) {
        listeners.add(listener);
    }

    /**
     * Names the largest targets of a command if their backlog is full, or returns null. The targets of a write are
     * known only after it has run, so all count to which the same command has added.
     */
    public synchronized @Nullable String fullTargets(int command, boolean accepted) {
        List<Map.Entry<Target, Waiting>> fed = queues.entrySet().stream()
                .filter(each -> each.getValue().commands.contains(command))
                .toList();
        // Change streams and work each have the whole limit.
        long waiting = Collections.max(fed.stream()
                .collect(Collectors.partitioningBy(
                        each -> each.getKey().work == null, Collectors.summingLong(each -> each.getValue().bytes)))
                .values());
        long max = accepted ? ACCEPTED_FACTOR * bytesMax : bytesMax;
        if (bytes > 2 * max) {
            max /= CROWDED_DIVISOR;
        }
        return waiting <= max
                ? null
                : fed.stream()
                        .sorted(Comparator.comparingLong(each -> -each.getValue().bytes))
                        .limit(3)
                        .map(each -> each.getKey().topic)
                        .toList()
                        .toString();
    }

    synchronized boolean holds(Predicate<Target> targets, Predicate<Event> events) {
        return queues.entrySet().stream()
                .anyMatch(queue -> targets.test(queue.getKey())
                        && queue.getValue().events.stream().anyMatch(events));
    }

    private static long size(Event event) {
        return event.value().size() + OVERHEAD;
    }

    public long bytes() {
        return bytes;
    }

    synchronized boolean isEmpty() {
        return queues.isEmpty() && retained.isEmpty();
    }

    synchronized List<Target> targets() {
        return List.copyOf(queues.keySet());
    }

    /** Removes the events up to and including {@code relayed}, and returns the next batch of the rest. */
    public synchronized List<Event> after(Target target, EventPosition relayed) {
        Waiting backlog = Objects.requireNonNullElseGet(queues.get(target), Waiting::new);
        ArrayDeque<Event> queue = backlog.events;
        while (!queue.isEmpty() && !queue.getFirst().position().isLoggedAfter(relayed)) {
            Event removed = queue.remove();
            count(backlog, -size(removed));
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

    public synchronized List<Saved> copy() {
        List<Saved> all = new ArrayList<>(retained);
        queues.forEach((target, queue) -> queue.events.forEach(event -> all.add(new Saved(target, event))));
        return all;
    }

    public synchronized void replace(List<Saved> all) {
        queues.clear();
        bytes = 0;

        all.forEach(saved -> add(saved.target, saved.event));
    }

    /** Returns the size of a backlog beyond which writes are refused. Apply never reads it. */
    long bytesMax() {
        return bytesMax;
    }

    synchronized void limitBy(HeapBudget heap) {
        if (!counted) {
            counted = true;
            var _ = heap.open("backlog", this::bytes);
        }
        bytesMax = heap.buffer(BYTES_MAX);
    }
}
