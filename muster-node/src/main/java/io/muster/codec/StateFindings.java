package io.muster.codec;

import io.muster.codec.msgpack.NotEncodableException;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects, on the current thread, findings about values that a snapshot cannot preserve. Each finding names a field
 * and a remedy, and quotes no value.
 *
 * <p>Open an instance in a {@code try}-with-resources statement. Instances can be nested; only the innermost collects.
 */
public final class StateFindings implements AutoCloseable {
    private static final int FINDINGS_MAX = 8;
    private static final ThreadLocal<@Nullable StateFindings> CURRENT = new ThreadLocal<>();

    private final @Nullable StateFindings outer = CURRENT.get();
    private final boolean inspects;
    private final TreeSet<String> changes = new TreeSet<>();
    private final TreeSet<String> failures = new TreeSet<>();

    // The states that were last surveyed. A snapshot that outgrows the memory is written again to disk, and then reuses
    // their survey.
    private @Nullable Object surveyed;
    private @Nullable Object survey;
    private boolean brief;
    private @Nullable String largeField;

    private StateFindings(boolean inspects) {
        this.inspects = inspects;
    }

    /** Starts to collect the findings of a snapshot. The state must not change until this instance is closed. */
    public static StateFindings ofSnapshot() {
        return open(new StateFindings(false));
    }

    /** Starts to collect, and makes {@code LiveState.inspect} examine its state. */
    public static StateFindings ofInspection() {
        return open(new StateFindings(true));
    }

    private static StateFindings open(StateFindings findings) {
        CURRENT.set(findings);
        return findings;
    }

    /** Returns the result of {@code surveyor} for some states. During a snapshot, it is computed only once. */
    @SuppressWarnings("unchecked") // equal states have the same kind of survey
    public static <S, R> R survey(S states, Function<S, R> surveyor) {
        StateFindings current = CURRENT.get();
        if (current == null || current.inspects) {
            return surveyor.apply(states);
        }
        if (current.survey == null || !states.equals(current.surveyed)) {
            current.survey = surveyor.apply(states);
            current.surveyed = states;
        }
        return (R) Objects.requireNonNull(current.survey);
    }

    /** Makes the snapshot fail as soon as the state proves large, instead of surveying all of it. */
    public void giveUpIfLarge() {
        brief = true;
    }

    /** Records the field at which the state proved too large for a quick snapshot. Returns whether to give up. */
    public static boolean addLarge(String field) {
        StateFindings current = CURRENT.get();
        if (current != null && current.largeField == null) {
            current.largeField = field;
        }
        return current != null && current.brief;
    }

    /** Returns the field at which the state proved too large for a quick snapshot, or null if it did not. */
    public @Nullable String largeField() {
        return largeField;
    }

    /** Returns whether the current thread runs an inspection. */
    public static boolean inspects() {
        StateFindings current = CURRENT.get();
        return current != null && current.inspects;
    }

    /** Records a value that would behave differently after a restore. */
    public static void addChange(String finding) {
        StateFindings current = CURRENT.get();
        if (current != null && current.changes.size() < FINDINGS_MAX) {
            current.changes.add(finding);
        }
    }

    /** Records a value that would make a snapshot fail. */
    public static void addFailure(NotEncodableException failure) {
        StateFindings current = CURRENT.get();
        if (current != null && current.failures.size() < FINDINGS_MAX) {
            current.failures.add(describe(failure));
        }
    }

    /** Returns the text of a failure without that of its cause, which may quote the state. */
    public static String describe(NotEncodableException failure) {
        Throwable cause = failure.getCause();
        return cause == null
                ? String.valueOf(failure.getMessage())
                : failure.path() + ": encoding failed with " + cause.getClass().getName();
    }

    /** Returns the values that would behave differently after a restore. */
    public List<String> changes() {
        return List.copyOf(changes);
    }

    /** Returns the values that an inspection has found to make a snapshot fail. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    @SuppressWarnings("ThreadLocalUsage") // the outer instance must become current again
    public void close() {
        CURRENT.set(outer);
    }
}
