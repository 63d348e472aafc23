package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reports an ordinary bean that calls a replicated bean while it holds a lock that a write needs too (problem 1128).
 * The call waits for that write, and the write for the lock.
 */
final class SharedLockCheck {
    // For each bean, a write that needs its monitor, and one that changes a map in it.
    private final Map<Class<?>, String> monitors = new HashMap<>();
    private final Map<Class<?>, String> maps = new HashMap<>();
    private final Set<Method> inWrites = new HashSet<>();

    SharedLockCheck(BeanEffects effects) {
        effects.all().stream().filter(BeanEffects.Effect::write).forEach(write -> {
            for (Trace.BeanCall call : write.flow().trace().beanCalls) {
                inWrites.add(call.method());
                if (Modifier.isSynchronized(call.method().getModifiers())) {
                    monitors.putIfAbsent(call.method().getDeclaringClass(), write.where());
                }
            }
            write.flow().fields().edits().keySet().stream()
                    .filter(field -> Map.class.isAssignableFrom(field.getType()))
                    .forEach(field -> maps.putIfAbsent(field.getDeclaringClass(), write.where()));
        });
    }

    /** Returns whether a method of a caller can have a finding. */
    boolean concerns(Method method) {
        Class<?> owner = method.getDeclaringClass();
        return (monitors.containsKey(owner) || maps.containsKey(owner)) && !inWrites.contains(method);
    }

    void check(Method method, DataFlow flow, String where, Problems problems) {
        for (Trace.Call call : flow.trace().calls) {
            for (Site step : call.site().path()) {
                ClassFile.Use use = flow.sites().use(step);
                Class<?> owner = step.chain().type();
                String write = use != null
                                && use.owner().matches("java/util/.*Map")
                                && use.name().matches("compute.*|merge")
                        ? maps.get(owner)
                        : ReadThenWriteCheck.isSerial(step.chain().executable()) ? monitors.get(owner) : null;
                if (write != null && concerns(method) && !call.site().chain().reviewed()) {
                    problems.report(
                            Severity.WARNING,
                            DeploymentWarnings.LOCAL_DEPENDENCY,
                            where,
                            "calls " + call.effect().where() + " while it holds a lock that the write " + write
                                    + " needs too, so both can wait for each other. Do not call "
                                    + owner.getSimpleName() + " from that write. " + Remedies.EVERY_NODE,
                            flow.sites().place(step),
                            "the lock of " + owner);
                }
            }
        }
    }
}
