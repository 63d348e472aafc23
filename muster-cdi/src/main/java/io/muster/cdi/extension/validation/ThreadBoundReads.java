package io.muster.cdi.extension.validation;

import io.muster.MusterNode;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds the reads whose code reaches a {@link ThreadLocal} or a {@code ScopedValue}. Another replica would run them
 * without the caller's values. A method is analyzed when it is first asked for. Thread-safe.
 */
public final class ThreadBoundReads {
    private static final String REPLICA_SCOPE = "io.muster.cdi.extension.replica.ReplicaScope";

    private record Read(Class<?> bean, Method method) {}

    private final InjectedBeans injected;
    private final Map<Read, Boolean> known = new ConcurrentHashMap<>();

    public ThreadBoundReads(BeanContainer container) {
        this.injected = new InjectedBeans(container, List.of());
    }

    /** Returns whether a read of a bean reaches a value of its thread, or has code that cannot be analyzed whole. */
    public boolean contains(Class<?> bean, Method method) {
        return known.computeIfAbsent(new Read(bean, method), this::analyze);
    }

    private boolean analyze(Read read) {
        AtomicBoolean found = new AtomicBoolean();
        WorkflowWalk walk = new WorkflowWalk(
                injected,
                (method, body, calls) -> {
                    if (calls.stream().anyMatch(ThreadBoundReads::readsThread)) {
                        found.set(true);
                    }
                },
                (call, receiver, target) -> !found.get() && !isSameOnEveryReplica(target));
        return !walk.from(read.bean, read.method) || found.get();
    }

    private static boolean readsThread(WorkflowWalk.Call call) {
        // ScopedValue is a preview API in release 21.
        return call.owner().getName().equals("java.lang.ScopedValue")
                || (ThreadLocal.class.isAssignableFrom(call.owner())
                        && call.use().name().equals("get"));
    }

    /** Muster sets its own thread-local values on the replica that runs the read. */
    private static boolean isSameOnEveryReplica(Executable target) {
        Class<?> type = target.getDeclaringClass();
        return type.getName().equals(REPLICA_SCOPE) || type.getPackageName().equals(MusterNode.class.getPackageName());
    }
}
