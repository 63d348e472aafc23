package io.muster.service.internal.builds;

import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * The checks that a started node must pass before it is ready. They stop a rollout at the first node that cannot serve
 * the stored data. This class is thread-safe.
 */
public final class StartChecks {
    /** The checks in the order of their precedence. */
    public enum Kind {
        HEAP,
        STORED_TYPES,
        STORED_VALUES,
        MOVED_ENTITIES,
        WORKFLOWS,
        EXTERNAL_WORKFLOWS
    }

    private final SortedMap<Kind, Supplier<Optional<String>>> checks = new ConcurrentSkipListMap<>();

    /** Registers a check. {@code failure} returns why the node has not passed it yet, or empty, and must not block. */
    public void add(Kind kind, Supplier<Optional<String>> failure) {
        checks.put(kind, failure);
    }

    /** Returns why the services keep their node unready, or empty. */
    public Optional<String> unready(boolean stopping) {
        return stopping ? Optional.of("the node is stopping") : firstFailure(checks.values());
    }

    /** Returns why the code of the workflows has not passed on one of the engines, or empty. */
    public Optional<String> ofWorkflows() {
        return firstFailure(checks.tailMap(Kind.WORKFLOWS).values());
    }

    private static Optional<String> firstFailure(Collection<Supplier<Optional<String>>> ordered) {
        return ordered.stream().flatMap(check -> check.get().stream()).findFirst();
    }
}
