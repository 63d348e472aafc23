package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the values of the request without which a write fails, or which it keeps outside its state fields. */
public final class RequestUses {
    private static final Pattern CHECKS = Pattern.compile("requireNonNull|orElseThrow|check[A-Z]\\w+|parse\\w*");
    private static final Pattern CATCHES =
            Pattern.compile(".*/(Throwable|(Runtime|IllegalState|NullPointer|Context(NotActive)?)?Exception)");

    private final DataFlow flow;
    private final Set<HeapObject> nulls = new HashSet<>();
    private Value failure = Value.NONE;
    private Value needed = Value.NONE;

    RequestUses(DataFlow flow) {
        this.flow = flow;
    }

    /** Returns whether a handler catches what a missing request causes. */
    static boolean catches(MethodBody.Handler handler) {
        return CATCHES.matcher(handler.caught()).matches();
    }

    /** Records that the current instruction can throw because of a value, if that comes from the request. */
    void fail(Value cause) {
        for (Nondeterminism source : cause.sources()) {
            if (source.kind() == Kind.REQUEST) {
                failure = failure.dependingOn(new Value(Set.of(), Set.of(source)));
            }
        }
    }

    /** Returns and forgets the causes that {@link #fail} has recorded. */
    Value takeFailure() {
        Value taken = failure;
        failure = Value.NONE;
        return taken;
    }

    /** Records a call that returns null in a write. */
    void returnsNull(Site call) {
        nulls.add(new HeapObject.Local(call, null));
    }

    /** Records the failure of a call that needs a value. */
    void onCall(Context context, Class<?> owner, ClassFile.Use use, List<Value> arguments) {
        Value first = arguments.isEmpty() ? Value.NONE : arguments.getFirst();
        boolean isNull = !first.objects().isEmpty() && nulls.containsAll(first.objects());
        if ((isNull && use.isVirtual())
                || (CHECKS.matcher(use.name()).matches() && !flow.application().contains(owner))) {
            failUnlessTested(context, flow.heap().deepSources(List.of(first)));
        }
    }

    /** Like {@link #fail}, unless a test of the request decides whether the instruction runs. */
    void failUnlessTested(Context context, Value cause) {
        if (context.condition().sources().stream().noneMatch(source -> source.kind() == Kind.REQUEST)) {
            fail(cause);
        }
    }

    /** Records a value that decides what the write does. */
    void need(Value value) {
        needed = needed.or(value);
    }

    /** Returns the inputs that reach the state, a result, a failure, an event or an object that outlives the write. */
    public Set<Nondeterminism> needed(DataFlow.Findings findings) {
        List<Value> values = new ArrayList<>(flow.trace().published);
        values.add(needed);
        values.add(new Value(Set.of(), findings.reached().keySet()));
        flow.trace().stores.stream()
                .filter(store -> CallVerdicts.outlivesCall(store.target()))
                .forEach(store -> values.add(store.value()));
        return flow.heap().deepSources(values).sources();
    }
}
