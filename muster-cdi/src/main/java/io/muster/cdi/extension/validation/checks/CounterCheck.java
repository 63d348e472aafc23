package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reports a caller that draws a number from a counter of its own node, and passes it to a write that puts an entry into
 * a map (problem 1128). Each node draws the same numbers, so such entries replace each other.
 */
record CounterCheck(BeanEffects effects, String where, Problems problems) {
    private static final Set<Class<?>> TYPES = Set.of(int.class, long.class, AtomicInteger.class, AtomicLong.class);

    /** Returns the unreplicated numbers that analyzed code changes. */
    static List<Field> counters(DataFlow flow) {
        return flow.fields().edits().keySet().stream()
                .filter(field -> TYPES.contains(field.getType()))
                .toList();
    }

    /** Analyzes a caller again, now with its counters as inputs. */
    void run(Class<?> type, Method method, DataFlow first) throws IOException {
        List<Field> counters = counters(first);
        if (counters.isEmpty() || first.trace().calls.stream().noneMatch(CounterCheck::puts)) {
            return;
        }

        Set<Field> inputs = first.local().changed();
        List<Field> added = counters.stream().filter(inputs::add).toList();
        DataFlow flow = first.local().flow(DataFlow.Role.OUTSIDE);
        try {
            flow.analyzeCaller(method, type, effects);
        } finally {
            added.forEach(inputs::remove);
        }

        for (Trace.Call call : flow.trace().calls) {
            for (Nondeterminism source :
                    flow.heap().deepSources(call.arguments()).sources()) {
                Field counter = source.field();
                if (counter != null && counters.contains(counter) && puts(call)) {
                    source.report(
                            problems,
                            Severity.WARNING,
                            DeploymentWarnings.LOCAL_DEPENDENCY,
                            where,
                            "passes a number from " + FieldModel.name(counter) + " to "
                                    + call.effect().where()
                                    + ", but each node counts for itself, so two entries can get the same number. Move"
                                    + " the counter into "
                                    + call.effect().bean().getSimpleName()
                                    + ", without static, and draw the number in that write");
                }
            }
        }
    }

    private static boolean puts(Trace.Call call) {
        return call.effect().write()
                && call.effect().flow().trace().changes.stream()
                        .anyMatch(change -> change.operation().matches("\\w+\\.put(IfAbsent)?"));
    }
}
