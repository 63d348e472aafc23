package io.muster.cdi.extension.validation.flow;

import io.muster.MusterException;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import jakarta.enterprise.event.Event;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows calls from a bean method through the application's classes, including private methods and lambdas. It does
 * not follow JDK or Jakarta code.
 *
 * <p>A virtual call resolves to the method of the declared type, or to the bean's override. Code behind other
 * interfaces or reflection is not visited.
 */
public final class CodeWalk {
    private static final int METHODS_MAX = 2_000;
    private static final List<String> FOREIGN =
            List.of("java.", "javax.", "jdk.", "sun.", "jakarta.", "org.eclipse.microprofile.", "io.muster.codec.");

    private final Map<Class<?>, ClassFile> files;
    private final Map<Place, Kind> verdicts;
    private final Reviews reviews;
    private long interpreted;

    public CodeWalk() {
        this(new HashMap<>(), new HashMap<>(), Reviews.ALL);
    }

    private CodeWalk(Map<Class<?>, ClassFile> files, Map<Place, Kind> verdicts, Reviews reviews) {
        this.files = files;
        this.verdicts = verdicts;
        this.reviews = reviews;
    }

    /** Returns a walk that shares the class files of this one, for an analysis in which other reviews count. */
    public CodeWalk with(Reviews counted) {
        return new CodeWalk(files, verdicts, counted);
    }

    void countStep() {
        interpreted++;
    }

    /** Returns the number of instructions and calls that {@link DataFlow} has interpreted for this walk. */
    public long interpreted() {
        return interpreted;
    }

    public boolean isReviewed(@Nullable AnnotatedElement element) {
        return reviews.covers(element);
    }

    /**
     * A store, call or instantiation in reachable code.
     *
     * @param in class whose code it is
     * @param type class that it refers to
     * @param use the reference
     */
    public record Step(Class<?> in, Class<?> type, ClassFile.Use use) {}

    /**
     * The result of a walk.
     *
     * @param steps stores, calls and instantiations in code that can be reached
     * @param complete false if the search was cut, or a class file could not be read
     */
    public record Reach(List<Step> steps, boolean complete) {}

    /** Decides whether the walk enters the target of a call. */
    public interface Follows {
        boolean follow(Step call);
    }

    /** Returns whether a class belongs to the JDK or to a specification, whose code is not followed. */
    public static boolean isForeign(String className) {
        return FOREIGN.stream().anyMatch(className::startsWith);
    }

    /** Returns the result of {@link CallTable#verdict}, which is costly. */
    public Kind verdict(Class<?> type, String method) {
        return verdicts.computeIfAbsent(new Place(type, method), _ -> CallTable.verdict(type.getName(), method));
    }

    /** The class file of a class. */
    public ClassFile file(Class<?> type) throws IOException {
        ClassFile file = files.get(type);
        if (file == null) {
            file = ClassFile.of(type);
            files.put(type, file);
        }
        return file;
    }

    /** Everything that a call of {@code start} on an object of class {@code bean} can reach. */
    public Reach from(Executable start, Class<?> bean, Follows follows) {
        return from(start, bean, follows, false);
    }

    /** Returns the exceptions that a call can construct, also through constructor references and default methods. */
    public List<Class<?>> exceptions(Method start, Class<?> bean) {
        return from(start, bean, _ -> true, true).steps().stream()
                .filter(step -> step.use().name().equals("<init>") && Exception.class.isAssignableFrom(step.type()))
                .filter(step -> !MusterException.class.isAssignableFrom(step.type()))
                .<Class<?>>map(Step::type)
                .distinct()
                .toList();
    }

    private Reach from(Executable start, Class<?> bean, Follows follows, boolean defaults) {
        Deque<Place> open = new ArrayDeque<>();
        Set<Place> seen = new LinkedHashSet<>();
        List<Step> steps = new ArrayList<>();
        boolean complete = true;
        open.add(new Place(start.getDeclaringClass(), Classes.signature(start)));
        while (!open.isEmpty()) {
            Place place = open.remove();
            if (!seen.add(place)) {
                continue;
            }
            if (seen.size() > METHODS_MAX) {
                return new Reach(steps, false);
            }
            List<ClassFile.Use> uses = uses(place);
            complete &= uses != null;
            for (ClassFile.Use use : uses == null ? List.<ClassFile.Use>of() : uses) {
                Class<?> type = load(use.owner(), place.type());
                if (type == null || (use.opcode() == Opcode.INVOKEDYNAMIC && Classes.isJob(type, use.method()))) {
                    continue;
                }
                Step step = new Step(place.type(), type, use);
                steps.add(step);
                if (use.isCall() && follows.follow(step)) {
                    Place next = target(type, use, bean);
                    if (next == null && defaults) {
                        next = defaultMethod(type, use);
                    }
                    if (next != null) {
                        open.add(next);
                    }
                }
            }
        }
        return new Reach(steps, complete);
    }

    private static @Nullable Place defaultMethod(Class<?> type, ClassFile.Use use) {
        try {
            return Stream.of(type.getMethods())
                    .filter(method ->
                            method.isDefault() && Classes.signature(method).equals(use.method()))
                    .filter(method -> !isForeign(method.getDeclaringClass().getName()))
                    .map(method -> new Place(method.getDeclaringClass(), use.method()))
                    .findFirst()
                    .orElse(null);
        } catch (LinkageError e) {
            // A signature names a class of an absent library.
            return null;
        }
    }

    private record Place(Class<?> type, String method) {}

    private @Nullable List<ClassFile.Use> uses(Place place) {

        try {
            return file(place.type()).uses(place.method());
        } catch (IOException e) {

            return null;
        }
    }

    private static @Nullable Class<?> load(String internalName, Class<?> from) {
        String name = internalName.replace('/', '.');
        if (name.equals(Event.class.getName())) {
            // Reported as a step, but not followed.
            return Event.class;
        }
        return name.startsWith("[") || isForeign(name)
                ? null
                : Classes.load(name, from).orElse(null);
    }

    /**
     * Returns the method that a call runs, or null. If the receiver may be the bean, the search starts at the bean's
     * class.
     */
    private @Nullable Place target(Class<?> type, ClassFile.Use use, Class<?> bean) {
        Class<?> from = use.isVirtual() && type.isAssignableFrom(bean) ? bean : type;
        for (Class<?> at = from; at != null && at != Object.class; at = at.getSuperclass()) {
            try {
                if (isForeign(at.getName())) {
                    return null;
                }
                if (file(at).methods().contains(use.method())) {
                    return new Place(at, use.method());
                }
            } catch (IOException e) {

                return null;
            }
        }
        return null;
    }
}
