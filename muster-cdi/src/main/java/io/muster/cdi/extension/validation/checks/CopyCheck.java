package io.muster.cdi.extension.validation.checks;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Sites;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Trace.Call;
import io.muster.cdi.extension.validation.flow.Trace.Change;
import io.muster.cdi.extension.validation.flow.Trace.Purpose;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codes.DeploymentErrors;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reports where one calling method relies on sharing an object with a replicated bean: it changes what the plain bean
 * would have stored (problem 1134), or uses an argument that a write has filled in (1131).
 *
 * <p>1134 is an error if the caller drops the changed object, and a warning if it returns, reads or passes it on. 1131
 * is an error if the caller reads the assigned field or returns the argument. It is a warning if the caller only
 * prints, keeps or passes on the argument, or if the argument may have had that value already.
 */
record CopyCheck(
        DataFlow flow, Heap heap, Trace trace, Sites sites, SavedTypes types, String where, Problems problems) {
    /** Matches the operations that a caller may use only for their result. */
    private static final Pattern TAKES =
            Pattern.compile("\\w+\\.(poll\\w*|pop|removeFirst|removeLast|computeIfAbsent)");

    CopyCheck(DataFlow flow, SavedTypes types, String where, Problems problems) {
        this(flow, flow.heap(), flow.trace(), flow.sites(), types, where, problems);
    }

    void run() {
        for (Call call : trace.calls) {
            if (!call.site().chain().reviewed()) {
                call.effect().fills().forEach(fill -> checkArgument(call, fill));
                trace.changes.forEach(change -> checkChange(call, change));
            }
        }
    }

    private void checkChange(Call call, Change change) {
        if (change.site().chain().reviewed() || BeanEffects.isLazyGetter(flow, change)) {
            return;
        }
        for (HeapObject object : change.target().objects()) {
            boolean result = call.returnsState(object) && !call.effect().takesResult();
            if ((result || (sites.precedes(call.site(), change.site()) && isKept(call, object)))
                    && !isSaved(call, change, object)) {
                boolean dropped = !isHandedOn(call, change, object)
                        && reads(change, object).findAny().isEmpty()
                        && !TAKES.matcher(change.operation()).matches();
                report(
                        dropped ? Severity.HAZARD : Severity.WARNING,
                        DeploymentErrors.COPY_CHANGED,
                        cause(change, call),
                        "changes " + (result ? "the result of " : "an object that it has passed to ")
                                + call.effect().where() + " by " + change.operation()
                                + ". The bean has another copy, so the change is lost. Make the change in a"
                                + " @Replicated method");
            }
        }
    }

    /** Returns the last line on the way to a change in the class that has made the call. */
    private static Site cause(Change change, Call call) {
        Site caller = Sites.beside(change.site(), call.site());
        return change.site().path().stream()
                .dropWhile(step -> !step.equals(caller))
                .takeWhile(step -> step.chain().type() == caller.chain().type())
                .reduce(caller, (_, inner) -> inner);
    }

    /** Returns whether a write stores an object, as an argument, as a part of one, or as an element of one. */
    private boolean isKept(Call call, HeapObject object) {
        if (!(object instanceof HeapObject.Local || object instanceof HeapObject.Given)) {
            return false;
        }
        return IntStream.range(0, call.arguments().size())
                .anyMatch(i -> Stream.of(List.<String>of(), List.of(Heap.ELEMENTS))
                        .anyMatch(path -> contains(heap.follow(call.arguments().get(i), path), object)
                                && call.effect().keeps(i, path)));
    }

    /** Returns whether a changed object goes to a bean, a library, a field or the caller of the analyzed method. */
    private boolean isHandedOn(Call call, Change change, HeapObject object) {
        Site site = change.site();
        return contains(flow.returned(), object)
                || flow.parameters().stream()
                        .anyMatch(given -> !given.objects().contains(object) && contains(given, object))
                || trace.calls.stream().anyMatch(next -> sites.precedes(site, next.site()) && passes(next, object))
                || trace.changes.stream()
                        .anyMatch(
                                store -> store.target().has(HeapObject.Held.class) && contains(store.target(), object))
                || trace.uses.stream()
                        .anyMatch(use -> switch (use.purpose()) {
                                    case HELD -> true;
                                    case PASSED_ON -> !sites.precedes(use.site(), site);
                                    case RETURNED -> isPresented(call, change, use);
                                    case INSPECTED -> false;
                                }
                                && contains(use.value(), object));
    }

    /** Returns whether a helper obtains an object, changes it and returns it to code that then reads it. */
    private boolean isPresented(Call call, Change change, Trace.Use returned) {
        return Sites.beside(change.site(), call.site())
                        .chain()
                        .equals(returned.site().chain())
                && trace.loads.stream()
                        .anyMatch(load -> !Collections.disjoint(
                                        load.holder().objects(),
                                        returned.value().objects())
                                && sites.precedes(returned.site(), load.site()));
    }

    /**
     * Returns whether a changed object goes to a write or comes from one. {@link ReadThenWriteCheck} judges a caller
     * that saves the type of a result.
     */
    private boolean isSaved(Call origin, Change change, HeapObject object) {
        return trace.calls.stream()
                .filter(call -> call.effect().write())
                .anyMatch(write -> (origin.returns(object)
                                && sites.precedes(origin.site(), write.site())
                                && !sites.precedes(write.site(), change.site())
                                && types.saves(origin, write))
                        || (passes(write, object)
                                && (sites.precedes(change.site(), write.site())
                                        || write.effect().fills().stream()
                                                .anyMatch(fill -> fill.slot().equals(change.slot())))));
    }

    /** Returns the instructions that read what a change has stored. */
    private Stream<Site> reads(Change change, HeapObject object) {
        return Stream.concat(loads(object, change.slot()), uses(object, Purpose.INSPECTED))
                .filter(read -> sites.precedes(change.site(), read));
    }

    private void checkArgument(Call call, BeanEffects.Fill fill) {
        for (HeapObject object :
                heap.follow(call.arguments().get(fill.parameter()), fill.path()).objects()) {
            if (object instanceof HeapObject.Blank
                    || object instanceof HeapObject.Literal
                    || repeatsValue(call, fill, object)
                    || (fill.ifMissing() && isFilled(call, object, fill.slot()))) {
                continue;
            }
            Predicate<Site> stale = site -> sites.precedes(call.site(), site)
                    && !site.chain().reviewed()
                    && stores(object, fill.slot())
                            .noneMatch(
                                    own -> sites.precedes(call.site(), own.site()) && sites.precedes(own.site(), site));
            Stream<Site> passed = trace.calls.stream()
                    .filter(next -> passes(next, object) && (next.effect().reads(fill.slot()) || isKept(next, object)))
                    .map(Call::site);
            Stream<Site> returned =
                    uses(object, Purpose.RETURNED).filter(site -> site.path().size() == 1);
            Optional<Site> needed = Stream.of(
                            loads(object, fill.slot()), passed, returned, uses(object, Purpose.PASSED_ON))
                    .flatMap(Function.identity())
                    .filter(stale)
                    .max(Comparator.comparing(site -> needs(site, object)));
            boolean isCertain = needed.filter(site -> needs(site, object)).isPresent() && differs(call, fill, object);
            boolean returns = !call.effect().method().getReturnType().isPrimitive()
                    && call.effect()
                            .flow()
                            .returned()
                            .objects()
                            .containsAll(call.effect()
                                    .flow()
                                    .parameters()
                                    .get(fill.parameter())
                                    .objects());
            needed.or(() -> Stream.concat(uses(object, Purpose.INSPECTED), uses(object, Purpose.HELD))
                            .filter(stale)
                            .findFirst())
                    .ifPresent(site -> report(
                            isCertain ? Severity.HAZARD : Severity.WARNING,
                            DeploymentErrors.ARGUMENT_CHANGED,
                            Sites.beside(site, call.site()),
                            "uses an argument after " + call.effect().where() + ", called at "
                                    + sites.place(call.site()) + ", has changed it by " + fill.operation()
                                    + ". The write changes only a copy. "
                                    + (returns ? "Continue" : "Return the changed object, and continue")
                                    + " with the result: x = "
                                    + call.effect().method().getName() + "(x)"));
        }
    }

    /** Returns whether a write assigns what the slot holds already, or the key by which the object was found. */
    private boolean repeatsValue(Call call, BeanEffects.Fill fill, HeapObject object) {
        if (fill.from() < 0) {
            return false;
        }
        Set<HeapObject> value = call.arguments().get(fill.from()).objects();
        if (value.isEmpty()) {
            // The analysis does not follow a number that is loaded from a field.
            return isReadBefore(call, object, fill.slot());
        }
        Stream<Value> keys =
                trace.calls.stream().filter(find -> find.returns(object)).flatMap(find -> find.arguments().stream());
        return !value.contains(new HeapObject.Literal())
                && Stream.concat(keys, Stream.of(heap.stored(object, fill.slot())))
                        .anyMatch(known -> known.objects().containsAll(value));
    }

    /**
     * Returns whether a write certainly gives a slot another value. An object from outside may bring the value that the
     * write would supply.
     */
    private boolean differs(Call call, BeanEffects.Fill fill, HeapObject object) {
        return (fill.from() < 0 && !fill.ifMissing())
                || (object instanceof HeapObject.Local created
                        && created.type() != null
                        && !isFilled(call, object, fill.slot()));
    }

    /** Returns whether a site certainly needs the fields of an object. Unread code may neither keep nor read it. */
    private boolean needs(Site site, HeapObject object) {
        ClassFile.Use callee = sites.use(site);
        boolean answers = callee == null || callee.owner().startsWith("jakarta/ws/rs/");
        List<Trace.Use> uses =
                trace.uses.stream().filter(use -> use.site().equals(site)).toList();
        return uses.isEmpty()
                || (answers
                        && uses.stream()
                                .anyMatch(use -> heap.reachable(use.value(), slot -> !slot.equals(Heap.PARTS))
                                        .contains(object)));
    }

    private boolean isReadBefore(Call call, HeapObject object, String slot) {
        return loads(object, slot).anyMatch(read -> sites.precedes(read, call.site()));
    }

    /** Returns whether a slot has a value before a call: the object comes from a bean, or the caller has set it. */
    private boolean isFilled(Call call, HeapObject object, String slot) {
        return trace.calls.stream().anyMatch(earlier -> earlier.returns(object))
                || stores(object, slot)
                        .anyMatch(own -> sites.precedes(own.site(), call.site())
                                && !own.value().has(HeapObject.Blank.class));
    }

    private Stream<Change> stores(HeapObject object, String slot) {
        return trace.changes.stream()
                .filter(change ->
                        change.slot().equals(slot) && change.target().objects().contains(object));
    }

    private Stream<Site> loads(HeapObject object, String slot) {
        return trace.loads.stream()
                .filter(load ->
                        load.slot().equals(slot) && load.holder().objects().contains(object))
                .map(Trace.Load::site);
    }

    private Stream<Site> uses(HeapObject object, Purpose purpose) {
        return trace.uses.stream()
                .filter(use -> use.purpose() == purpose && contains(use.value(), object))
                .map(Trace.Use::site);
    }

    private boolean passes(Call call, HeapObject object) {
        return call.arguments().stream().anyMatch(argument -> contains(argument, object));
    }

    private boolean contains(Value value, HeapObject object) {
        return heap.reachable(value).contains(object);
    }

    private void report(Severity severity, String code, Site site, String text) {
        problems.report(severity, code, where, text, sites.place(site), code + Sites.id(site));
    }
}
