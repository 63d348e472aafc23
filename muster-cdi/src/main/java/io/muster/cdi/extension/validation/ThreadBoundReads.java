package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.StateField;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the reads that may depend on the caller's thread. Another replica would run them without the caller's
 * thread-local values. A method is analyzed when it is first asked for. Thread-safe.
 */
public final class ThreadBoundReads {
    private record Read(Class<?> bean, Method method) {}

    private final Map<Read, Boolean> known = new ConcurrentHashMap<>();

    /** Returns true unless the analysis shows that a read uses only its arguments, the state and constants. */
    public boolean contains(ReplicatedBean<?> bean, Method method) {
        return known.computeIfAbsent(new Read(bean.javaClass(), method), read -> {
            List<String> state =
                    bean.state().fields().stream().map(StateField::id).toList();
            return !new ReadAnalysis(read.bean, state).isSelfContained(method);
        });
    }
}
