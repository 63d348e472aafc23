package io.muster.service.workflow;

import io.muster.service.internal.Names;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How an execution is started. Start from {@link #DEFAULT}. The options apply only if the call creates the execution.
 * This class is immutable.
 */
public final class StartOptions {
    /** No delay, no deadline, no attributes, the declared queue, and {@link IfClosed#KEEP}. */
    public static final StartOptions DEFAULT = new StartOptions(
            Duration.ZERO, null, null, null, Collections.emptySortedMap(), IfClosed.KEEP, Queueing.NONE);

    private static final int ATTRIBUTES_MAX = 16;
    private static final Duration LONGEST = Duration.ofDays(36_500);
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    private final Duration delay;
    private final @Nullable Instant startAt;
    private final @Nullable Duration timeLimit;
    private final @Nullable Instant deadline;
    private final SortedMap<String, String> attributes;
    private final IfClosed ifClosed;
    private final Queueing queueing;

    private record Queueing(String queue, String key, int priority) {
        static final Queueing NONE = new Queueing("", "", 0);
    }

    /** What a start does if its key belongs to a closed execution. */
    public enum IfClosed {
        /** It returns that execution if the input is equal, and is a conflict otherwise. */
        KEEP,
        /** It fails with the reason {@code CLOSED}. */
        REFUSE,
        /**
         * It deletes that execution and starts a new one. Repeating the call may therefore start yet another.
         *
         * <p>For a job, each call is followed by a run that begins after it. The call merges with a job that still
         * waits. If the job has begun, one further job replaces it when it ends.
         */
        REPLACE,
        /** It acts as {@link #KEEP} if that execution has completed, and otherwise as {@link #REPLACE}. */
        REPLACE_UNLESS_COMPLETED
    }

    private StartOptions(
            Duration delay,
            @Nullable Instant startAt,
            @Nullable Duration timeLimit,
            @Nullable Instant deadline,
            SortedMap<String, String> attributes,
            IfClosed ifClosed,
            Queueing queueing) {
        this.startAt = startAt;
        this.queueing = queueing;
        this.delay = delay;
        this.timeLimit = timeLimit;
        this.deadline = deadline;
        this.attributes = attributes;
        this.ifClosed = ifClosed;
    }

    /**
     * {@return a copy whose code begins after a time}
     *
     * @param value at most 100 years; a negative one counts as zero
     */
    public StartOptions withDelay(Duration value) {
        if (value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("a delay of " + value + ": use at most 100 years");
        }
        return new StartOptions(
                value.isNegative() ? Duration.ZERO : value, null, timeLimit, deadline, attributes, ifClosed, queueing);
    }

    /**
     * {@return a copy whose execution is cancelled if it is still open the given time after its start delay}
     *
     * @param value 1 ms to 100 years
     */
    public StartOptions withDeadline(Duration value) {
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("a deadline after " + value + ": use 1 ms to 100 years");
        }
        return new StartOptions(delay, startAt, value, null, attributes, ifClosed, queueing);
    }

    /**
     * {@return a copy whose execution is cancelled if it is still open at the given time}
     *
     * @param value a time from 1971 to 9999
     */
    public StartOptions withDeadline(Instant value) {
        if (value.isBefore(Instant.EPOCH.plus(Duration.ofDays(365))) || value.isAfter(LATEST)) {
            throw new IllegalArgumentException("a deadline at " + value + ": use a time from 1971 to 9999");
        }
        return new StartOptions(delay, startAt, null, value, attributes, ifClosed, queueing);
    }

    /**
     * {@return a copy with a further attribute, by which a {@link WorkflowSearch} finds the execution}
     * Monitors can read
     * attributes, so use no secrets. An execution has at most 16.
     *
     * @param name 1 to 64 letters, digits and {@code . _ -}
     * @param value its text is used, which has 1 to 255 characters
     */
    public StartOptions withAttribute(String name, Object value) {
        SortedMap<String, String> more = with(attributes, name, value);
        return new StartOptions(delay, startAt, timeLimit, deadline, more, ifClosed, queueing);
    }

    /** Returns a checked and unmodifiable copy of some attributes, with one more. */
    static SortedMap<String, String> with(SortedMap<String, String> attributes, String name, Object value) {
        if (!name.matches("[\\p{L}\\p{N}._-]{1,64}")) {
            throw new IllegalArgumentException("'" + Names.shown(name, 70)
                    + "' is not a name for an attribute: use 1 to 64 letters, digits and . _ -");
        }
        SortedMap<String, String> more = new TreeMap<>(attributes);
        more.put(name, Names.check("value of the attribute '" + name + "'", Objects.toString(value, null)));
        if (more.size() > ATTRIBUTES_MAX) {
            throw new IllegalArgumentException(
                    "the attribute '" + name + "' is one too many: use at most " + ATTRIBUTES_MAX);
        }
        return Collections.unmodifiableSortedMap(more);
    }

    /**
     * {@return a copy with another rule for the key of a closed execution}
     *
     * @param value the rule
     */
    public StartOptions withIfClosed(IfClosed value) {
        return new StartOptions(
                delay, startAt, timeLimit, deadline, attributes, Objects.requireNonNull(value, "ifClosed"), queueing);
    }

    /**
     * {@return a copy whose code begins at a time, instead of after a delay}
     *
     * @param value a time up to the year 9999; one in the past means now
     */
    public StartOptions withStartAt(Instant value) {
        if (value.isAfter(LATEST)) {
            throw new IllegalArgumentException("a start at " + value + ": use a time up to the year 9999");
        }
        Instant time = value.isAfter(Instant.EPOCH) ? value : null;
        return new StartOptions(Duration.ZERO, time, timeLimit, deadline, attributes, ifClosed, queueing);
    }

    /**
     * {@return a copy that waits in another queue than the one that the workflow or job declares}
     *
     * @param name the name of a declared queue
     */
    public StartOptions withQueue(String name) {
        return with(new Queueing(Names.checkQueue(name), queueing.key(), queueing.priority()));
    }

    /**
     * {@return a copy with a queue key, such as a tenant} The keys of a queue take turns, and each has its own limits.
     * The activities and children of a workflow inherit its key and its priority.
     *
     * @param key its text is used, which has 1 to 255 characters
     */
    public StartOptions withQueueKey(Object key) {
        String text = Names.check("queue key", Objects.toString(key, null));
        return with(new Queueing(queueing.queue(), text, queueing.priority()));
    }

    /**
     * {@return a copy with another priority in its queue}
     *
     * @param value work with a higher one goes first, whatever its key; 0 by default
     */
    public StartOptions withPriority(int value) {
        return with(new Queueing(queueing.queue(), queueing.key(), value));
    }

    private StartOptions with(Queueing value) {
        return new StartOptions(delay, startAt, timeLimit, deadline, attributes, ifClosed, value);
    }

    /** {@return the time at which the code begins, if it was given as an instant} */
    public Optional<Instant> startAt() {
        return Optional.ofNullable(startAt);
    }

    /** {@return the queue, or the empty string for the declared one} */
    public String queue() {
        return queueing.queue();
    }

    /** {@return the queue key, or the empty string} */
    public String queueKey() {
        return queueing.key();
    }

    /** {@return the priority} */
    public int priority() {
        return queueing.priority();
    }

    /** {@return the time before the code begins} */
    public Duration delay() {
        return delay;
    }

    /** {@return the deadline, if it was given as a time after the delay} */
    public Optional<Duration> timeLimit() {
        return Optional.ofNullable(timeLimit);
    }

    /** {@return the deadline, if it was given as an instant} */
    public Optional<Instant> deadline() {
        return Optional.ofNullable(deadline);
    }

    /** {@return the attributes by name} */
    public SortedMap<String, String> attributes() {
        return attributes;
    }

    /** {@return the rule for the key of a closed execution} */
    public IfClosed ifClosed() {
        return ifClosed;
    }

    /** {@return whether these options ask for nothing that {@link #DEFAULT} does not} */
    public boolean isDefault() {
        return delay.isZero()
                && startAt == null
                && queueing.equals(Queueing.NONE)
                && timeLimit == null
                && deadline == null
                && attributes.isEmpty()
                && ifClosed == IfClosed.KEEP;
    }
}
