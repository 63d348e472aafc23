package io.muster.cdi.service;

import io.muster.Formerly;
import io.muster.Host;
import io.muster.service.Services;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The locks that this node holds for adopted methods, which another scheduler calls on every node. */
@ApplicationScoped
public class AdoptedLocks {
    /** How long a new lock holder skips calls, because the previous holder may just have run the same occurrence. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    private static final int NAME_MAX = 200;

    private final Map<Method, BooleanSupplier> permitted = new ConcurrentHashMap<>();

    /** Called by the container. */
    public AdoptedLocks() {}

    /** Returns the name of a method's lock. A former name without a class is that of a write, and does not count. */
    static String name(Method method) {
        Formerly formerly = method.getAnnotation(Formerly.class);
        return Stream.of(formerly == null ? new String[0] : formerly.value())
                .filter(name -> name.contains("."))
                .findFirst()
                .orElse(method.getDeclaringClass().getName() + "." + method.getName());
    }

    void campaign(Services services, Method method) {
        String name = name(method);
        String bounded = name.length() <= NAME_MAX ? name : name.substring(name.length() - NAME_MAX);
        Host host = services.node().host();
        String overload = method.getParameterCount() == 0 ? "" : "/" + method.getParameterCount();
        services.locks().campaign("adopted:" + bounded + overload, held -> {
            long from = host.nanoTime() + SETTLE.toNanos();
            permitted.put(method, () -> held.valid() && host.nanoTime() - from >= 0);
        });
    }

    boolean mayRun(Method method) {
        return permitted.getOrDefault(method, () -> false).getAsBoolean();
    }
}
