package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether a write expects a value of its caller in a thread-local variable or in the MDC. */
final class ThreadLocals {
    /** The objects that code keeps for each thread only because they are costly and not thread-safe. */
    private static final Pattern TOOLS = Pattern.compile(
            ".*<(javax?\\.[\\w.]+(Format|MessageDigest|Mac|StringBuilder|Matcher|Buffer)|(byte|char)\\[])>");

    private final DataFlow flow;

    /** The instructions that set each variable. The MDC has no objects. */
    private final Map<Set<HeapObject>, Set<Site>> stores = new HashMap<>();

    ThreadLocals(DataFlow flow) {
        this.flow = flow;
    }

    /** Records a call if it sets a variable. */
    void onCall(Context context, Class<?> owner, ClassFile.Use use, Value receiver) {
        boolean sets = use.name().equals("set")
                || use.name().equals("where")
                || use.name().startsWith("put");
        if (sets && flow.application().files().verdict(owner, "get") == Kind.THREAD_LOCAL) {
            stores.computeIfAbsent(receiver.objects(), _ -> new HashSet<>()).add(context.site());
        }
    }

    /** Returns the verdict of a load: safe, certainly the request, or possibly a value of the thread. */
    Kind verdict(Context context, Value variable) {
        if (stores.getOrDefault(variable.objects(), Set.of()).stream()
                .anyMatch(store -> flow.sites().precedes(store, context.site()))) {
            // Another key of the MDC may still be the caller's.
            return variable.objects().isEmpty() ? Kind.THREAD_LOCAL : Kind.SAFE;
        }
        Field field = variable.objects().stream()
                .flatMap(object -> object instanceof HeapObject.Held held ? Stream.of(held.field()) : Stream.empty())
                .findFirst()
                .orElse(null);
        if (field != null
                && (flow.application().files().isReviewed(field)
                        || TOOLS.matcher(field.getGenericType().getTypeName()).matches())) {
            return Kind.SAFE;
        }
        // Code that initializes, saves or restores the variable works without a value.
        if (sets(flow.sites().around(context.site()))
                || (field != null && !ThreadLocal.class.isAssignableFrom(field.getType()))) {
            return Kind.THREAD_LOCAL;
        }
        return (field == null ? variable.objects().isEmpty() : isSetElsewhere(field, true))
                ? Kind.REQUEST
                : Kind.THREAD_LOCAL;
    }

    /** Returns whether a variable, or the MDC, gives null to a thread that has not set it. */
    boolean lacksFirstValue(Value variable) {
        return variable.objects().stream()
                .allMatch(object -> object instanceof HeapObject.Held held && isSetElsewhere(held.field(), false));
    }

    /** Returns whether the class of a variable gives it no first value or, with {@code orSets}, sets it. */
    private boolean isSetElsewhere(Field variable, boolean orSets) {
        try {
            ClassFile file = flow.application().files().file(variable.getDeclaringClass());
            for (String method : file.methods()) {
                List<Instruction> code = file.body(method).instructions();
                for (int i = 0; i < code.size(); i++) {
                    ClassFile.Use use = code.get(i).use();
                    if (use != null
                            && use.name().equals(variable.getName())
                            && ((orSets && sets(code)) || (i > 0 && calls(code.get(i - 1), "<init>")))) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static boolean sets(List<Instruction> code) {
        return code.stream().anyMatch(each -> calls(each, "set") || calls(each, "put"));
    }

    private static boolean calls(Instruction instruction, String name) {
        ClassFile.Use use = instruction.use();
        return use != null && use.name().equals(name) && CallTable.verdict(use.owner(), "get") == Kind.THREAD_LOCAL;
    }
}
