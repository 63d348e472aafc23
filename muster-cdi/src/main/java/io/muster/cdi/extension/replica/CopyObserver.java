package io.muster.cdi.extension.replica;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.replica.Contents.Part;
import io.muster.codes.DeploymentErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Watches the latest copies of stored objects that callers got, for changes that reach no write. Thread-safe. */
final class CopyObserver {
    private static final int RESULTS_MAX = 16;

    /** The number of calls after which a result is no longer watched. */
    private static final int CALLS_MAX = 64;

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private final Deque<Result> results = new ArrayDeque<>();
    private final Consumer<String> onDropped;
    private final Reviews reviews;
    private long calls;

    /**
     * The copies in one result.
     *
     * @param copies each copy with the contents that the bean is known to have, by identity
     * @param callers the frames of the application, the innermost first
     */
    private record Result(
            String where,
            IdentityHashMap<Object, Contents> copies,
            Thread thread,
            List<StackTraceElement> callers,
            long call) {
        Optional<String> change() {
            return copies.entrySet().stream()
                    .flatMap(copy -> {
                        Contents now = new Contents("", copy.getKey());
                        return !now.isWhole() || now.values.equals(copy.getValue().values)
                                ? Stream.empty()
                                : Stream.of(now.differences(copy.getValue()).stream()
                                        .map(Part::field)
                                        .filter(field -> !field.isEmpty())
                                        .findFirst()
                                        .orElse("the elements"));
                    })
                    .min(Comparator.naturalOrder())
                    .map(field -> DeploymentErrors.COPY_CHANGED + " " + where + ": "
                            + (callers.isEmpty() ? "a caller" : callers.getFirst())
                            + " got a copy of stored data, in which " + field
                            + " changed. No write got that change, so it"
                            + " is lost. Make the change in a @Replicated method");
        }

        /** Returns whether the code that got the result has ended, so that it will no longer save it. */
        boolean isDropped() {
            return !callers.isEmpty()
                    && Stream.of(thread.getStackTrace())
                            .noneMatch(frame -> frame.getClassName()
                                            .equals(callers.getLast().getClassName())
                                    && frame.getMethodName()
                                            .equals(callers.getLast().getMethodName()));
        }
    }

    CopyObserver(Consumer<String> onDropped, Reviews reviews) {
        this.reviews = reviews;
        this.onDropped = onDropped;
    }

    /** Returns the parts of a copy whose originals are stored, as opposed to those that the method has created. */
    static List<Object> storedParts(Object original, Object copy, Contents state) {
        List<Object> found = new ArrayList<>();
        collect(original, copy, state, Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private static void collect(
            @Nullable Object original, @Nullable Object copy, Contents state, Set<Object> seen, List<Object> found) {
        if (original == null
                || copy == null
                || original instanceof Enum
                || state.objects.contains(copy)
                || !seen.add(copy)) {
            return;
        }
        if (state.objects.contains(original)) {
            found.add(copy);
            return;
        }
        List<Part> originals = Contents.parts("", original);
        List<Part> copies = Contents.parts("", copy);
        for (int i = 0; i < Math.min(originals.size(), copies.size()); i++) {
            collect(originals.get(i).value(), copies.get(i).value(), state, seen, found);
        }
    }

    /** Begins to watch copies that the calling thread is about to return, unless a caller is reviewed. */
    void watch(String where, Class<?> bean, List<Object> copies) {
        if (copies.isEmpty()) {
            return;
        }
        List<StackWalker.StackFrame> frames =
                STACK.walk(all -> all.filter(frame -> isOfApplication(frame.getDeclaringClass(), bean))
                        .toList());
        IdentityHashMap<Object, Contents> known = new IdentityHashMap<>();
        copies.forEach(copy -> known.put(copy, new Contents("", copy)));
        if (frames.stream().noneMatch(this::isReviewed)
                && known.values().stream().allMatch(Contents::isWhole)) {
            synchronized (this) {
                results.add(new Result(
                        where,
                        known,
                        Thread.currentThread(),
                        frames.stream()
                                .map(StackWalker.StackFrame::toStackTraceElement)
                                .toList(),
                        calls));
            }
        }
    }

    private static boolean isOfApplication(Class<?> type, Class<?> bean) {
        return Classes.rootPackage(type.getPackageName()).equals(Classes.rootPackage(bean.getPackageName()))
                && !bean.isAssignableFrom(type)
                && !ClassMembers.isOfContainer(type)
                && !Classes.isOfMuster(type);
    }

    private boolean isReviewed(StackWalker.StackFrame frame) {
        String name = frame.getMethodName().replaceAll("^lambda\\$|\\$\\d+$", "");
        return reviews.covers(frame.getDeclaringClass())
                || ClassMembers.declared(frame.getDeclaringClass()::getDeclaredMethods).stream()
                        .anyMatch(method -> method.getName().equals(name) && reviews.covers(method));
    }

    /** Takes the changes as saved whose object or whose value a write gets. */
    synchronized void onWrite(@Nullable Object[] arguments) {
        if (results.isEmpty()) {
            return;
        }
        Contents passed = new Contents("", arguments);
        Set<@Nullable Object> values = new HashSet<>();
        passed.values.forEach(part -> values.add(part.value()));
        results.forEach(result -> result.copies().replaceAll((copy, before) -> {
            Contents now = new Contents("", copy);
            boolean saved = !passed.isWhole()
                    || !Collections.disjoint(passed.objects, now.objects)
                    || now.differences(before).stream().anyMatch(part -> values.contains(part.value()));
            return saved ? now : before;
        }));
    }

    /**
     * Reports the changed results that were dropped, and forgets the old ones.
     *
     * @param eagerly whether to look at all results, and not only at the old ones
     */
    synchronized void onCall(boolean eagerly) {
        calls++;
        for (Iterator<Result> all = results.iterator(); all.hasNext(); ) {
            Result result = all.next();
            boolean old = results.size() > RESULTS_MAX || calls - result.call() > CALLS_MAX;
            Optional<String> lost = old || eagerly ? result.change().filter(_ -> result.isDropped()) : Optional.empty();
            lost.ifPresent(onDropped);
            if (old || lost.isPresent()) {
                all.remove();
            }
        }
    }

    /** Describes the changes that no write has got so far. */
    synchronized List<String> unsaved() {
        return results.stream().flatMap(result -> result.change().stream()).toList();
    }
}
