package io.muster.service.workflow.internal;

import io.muster.service.workflow.internal.bytecode.ReceiveCalls;
import java.lang.invoke.MethodType;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names and classes of the signals and requests that one workflow receives. This class is thread-safe. */
final class KnownSignals {
    /** The most signals remembered at run time. Code may compute a new name in each execution. */
    private static final int SEEN_MAX = 1000;

    private final Class<?> workflow;
    private final LinkedHashSet<Signal> seen = new LinkedHashSet<>();
    private volatile @Nullable Set<Signal> inCode;

    private record Signal(String name, Class<?> type) {}

    KnownSignals(Class<?> workflow) {
        this.workflow = workflow;
    }

    /** Notes that the code has waited for a signal on this node. */
    synchronized void see(String name, Class<?> type) {
        seen.addLast(new Signal(
                name, type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type));
        if (seen.size() > SEEN_MAX) {
            seen.removeFirst();
        }
    }

    /** Returns the classes by name. The first call reads the class files. */
    SortedMap<String, List<Class<?>>> all() {
        if (workflow.isInterface()) {
            // A job receives no signals.
            return new TreeMap<>();
        }
        Set<Signal> scanned = inCode;
        if (scanned == null) {
            Set<Signal> found = new LinkedHashSet<>();
            ReceiveCalls.scan(workflow, (name, type) -> found.add(new Signal(name, type)));
            scanned = found;
            inCode = found;
        }
        return Stream.concat(scanned.stream(), seenSoFar().stream())
                .distinct()
                .sorted(Comparator.comparing(signal -> signal.type().getName()))
                .collect(Collectors.groupingBy(
                        Signal::name, TreeMap::new, Collectors.mapping(Signal::type, Collectors.toList())));
    }

    private synchronized List<Signal> seenSoFar() {
        return List.copyOf(seen);
    }
}
