package io.muster.testing;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Records the methods that JUnit invoked for one test, so that they can be invoked again on another cluster. */
final class Rerun {
    private final ExtensionContext context;
    private final List<ReflectiveInvocationContext<Method>> steps = new ArrayList<>();
    private final List<ReflectiveInvocationContext<Method>> cleanups = new ArrayList<>();

    Rerun(ExtensionContext context) {
        this.context = context;
    }

    /**
     * Records that JUnit invoked a setup method or the test method, so that a rerun can invoke the same methods in
     * order.
     */
    void step(ReflectiveInvocationContext<Method> call) {
        steps.add(call);
    }

    /** Records that JUnit invoked a teardown method, so that a rerun invokes it too, even if the test fails. */
    void cleanup(ReflectiveInvocationContext<Method> call) {
        cleanups.add(call);
    }

    /**
     * Reruns the test on new instances of its classes, so that field values of the previous run cannot affect it.
     *
     * @return the first failure, or null if the test passed
     */
    @Nullable
    Throwable runOn(Sim sim) {
        IdentityHashMap<Object, Object> newInstances = new IdentityHashMap<>();
        Object outer = null;
        for (Object used : context.getRequiredTestInstances().getAllInstances()) {
            outer = context.getExecutableInvoker().invoke(used.getClass().getDeclaredConstructors()[0], outer);
            newInstances.put(used, outer);
        }
        Throwable first = null;
        for (int i = 0; i < steps.size() && first == null; i++) {
            first = failureOf(steps.get(i), newInstances, sim);
        }
        for (ReflectiveInvocationContext<Method> cleanup : cleanups) {
            Throwable failure = failureOf(cleanup, newInstances, sim);
            first = first == null ? failure : first;
        }
        try {
            if (first == null) {
                sim.finish();
            }
            return first;
        } catch (SimFailure late) {
            return late;
        }
    }

    /** Returns whether a stack frame belongs to a class of this test. */
    boolean has(StackTraceElement frame) {
        return Stream.concat(steps.stream(), cleanups.stream())
                .anyMatch(call ->
                        call.getExecutable().getDeclaringClass().getName().equals(frame.getClassName()));
    }

    private static @Nullable Throwable failureOf(
            ReflectiveInvocationContext<Method> call, IdentityHashMap<Object, Object> newInstances, Sim sim) {
        Method method = call.getExecutable();
        Parameter[] parameters = method.getParameters();
        Object[] arguments = call.getArguments().toArray();
        try {
            for (int i = 0; i < parameters.length; i++) {
                OnNode node = parameters[i].getAnnotation(OnNode.class);
                if (node != null) {
                    arguments[i] = sim.bean(node.value(), parameters[i].getType());
                } else if (parameters[i].getType() == Sim.class) {
                    arguments[i] = sim;
                }
            }
            method.setAccessible(true);
            method.invoke(newInstances.get(call.getTarget().orElseThrow()), arguments);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        } catch (IllegalAccessException | RuntimeException e) {
            return e;
        }
    }
}
