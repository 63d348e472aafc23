package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.annotation.AnnotationFormatError;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Hashes the code of a write whose reach is closed. This class is not thread-safe.
 *
 * <p>The <em>reach</em> of a write comprises the methods of replicated beans that it calls, the code that creates and
 * restores those beans, and every other own class that these or the state fields name, with its subclasses. It is
 * <em>closed</em> if it reads only state fields and constants, and uses only what {@code ClosedCode} allows. Such a
 * write depends on that code alone. Any other write depends on the whole release, so the walk ends at once.
 *
 * <p>A write does not run the jobs and workflows that it starts, so only their stored names belong to its reach.
 */
public final class MethodFingerprints {
    /** The number of methods above which a reach counts as open. */
    private static final int PARTS_MAX = 20_000;

    private static final String STATIC_INITIALIZER = "<clinit>()V";

    private final OwnClasses classes;
    private final Collection<Class<?>> reachedByWrites;
    private final WriteInputs inputs;
    private final WorkReferences references;
    private final Map<Object, Step> steps = new HashMap<>();

    /** A method or the declaration of a class. */
    private record Code(Class<?> type, Part part) {}

    /** What a class, a {@link Code} or the name of work adds to a reach. Most writes share their steps. */
    private static final class Step {
        final Set<Object> next = new HashSet<>();
        long hash;
        boolean opens;
    }

    /** Creates the fingerprints of a group. {@code inputs} has followed all of its writes. */
    public MethodFingerprints(OwnClasses classes, WriteInputs inputs) {
        this.classes = classes;
        this.reachedByWrites = inputs.types();
        this.inputs = inputs;
        this.references = new WorkReferences(classes);
    }

    /** Returns the hash of a write's reach, without debug information, or empty if the reach is open. */
    public OptionalLong reach(Class<?> bean, Method write) {
        List<Long> parts = parts(bean, write);
        long sum = parts.stream().mapToLong(Long::longValue).sum();
        return parts.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Hashes.of(bean.getName() + "." + Classes.signature(write), sum));
    }

    /** Returns the hashes of the methods and declarations in a write's reach, or none if the reach is open. */
    List<Long> parts(Class<?> bean, Method write) {
        try {
            Step start = new Step();
            start.next.add(bean);
            addMethod(bean, Classes.signature(write), start);
            Set<Object> seen = new HashSet<>(start.next);
            List<Long> parts = new ArrayList<>();
            for (ArrayDeque<Object> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
                Step step = step(queue.remove());
                if (step.opens || seen.size() > PARTS_MAX) {
                    return List.of();
                }
                if (step.hash != 0) {
                    parts.add(step.hash);
                }
                step.next.stream().filter(seen::add).forEach(queue::add);
            }
            return Collections.unmodifiableList(parts);
        } catch (IOException | LinkageError | AnnotationFormatError | TypeNotPresentException unreadable) {
            return List.of();
        }
    }

    /**
     * Returns a set with one hashed bit for the name of each field and method that a method or its lambdas use. The
     * ratio {@code bitCount(a & b) / bitCount(a | b)} estimates how similar two methods are. Renaming a method does not
     * change its set. The result is 0 if the method uses nothing or its class file cannot be read.
     */
    public long uses(Method method) {
        String owner = method.getDeclaringClass().getName().replace('.', '/');
        String signature = Classes.signature(method);
        try {
            Part part = classes.normalized(method.getDeclaringClass()).methods().get(signature);
            long bits = 0;
            for (Use member : part == null ? Set.<Use>of() : part.members) {
                if (!(member.owner().equals(owner) && member.method().equals(signature))) {
                    bits |= 1L << (Hashes.of(member.name(), 0) & 63);
                }
            }
            return bits;
        } catch (IOException unreadable) {
            return 0;
        }
    }

    private Step step(Object reached) throws IOException {
        Step step = steps.get(reached);
        if (step == null) {
            step = new Step();
            if (reached instanceof Code code) {
                visit(code.type, code.part, step);
            } else if (reached instanceof String work) {
                step.hash = Hashes.of(work, 0);
            } else {
                visit((Class<?>) reached, step);
            }
            steps.put(reached, step);
        }
        return step;
    }

    private void visit(Class<?> type, Step step) throws IOException {
        if (type.isArray() || !classes.contains(type)) {
            step.opens = !type.isArray() && !ClosedCode.mayName(type);
            return;
        }
        NormalizedClass file = classes.normalized(type);
        step.opens = Stream.of(type.getDeclaredMethods()).anyMatch(method -> Modifier.isNative(method.getModifiers()));
        if (classes.isReplicated(type)) {
            step.hash = file.declaration().hash;
            addBean(type, step);
            return;
        }
        step.next.add(new Code(type, file.declaration()));
        file.methods().forEach((signature, method) -> {
            // The compiler adds this method for references to jobs, and only Java serialization calls it.
            if (!signature.startsWith("$deserializeLambda$")) {
                step.next.add(new Code(type, method));
            }
        });
        if (!type.isAnnotation()) {
            // The state can hold an instance of a subclass that another write has created.
            step.next.addAll(classes.substitutes(type));
            reachedByWrites.stream().filter(type::isAssignableFrom).forEach(step.next::add);
        }
    }

    private void addBean(Class<?> type, Step step) throws IOException {
        step.opens |= classes.content().roots().contains(type)
                && classes.content().listingOf(type).isEmpty();
        step.next.addAll(classes.providers("io.muster.spi.ValueCodec"));
        step.next.addAll(Declarations.hierarchy(type));
        Declarations.classes(type.getGenericSuperclass()).forEach(step.next::add);
        for (Field field : type.getDeclaredFields()) {
            if (classes.isState(field)) {
                Declarations.classes(field.getGenericType()).forEach(step.next::add);
            }
        }
        for (String name : classes.normalized(type).declaration().types) {
            Classes.load(name, type).filter(Class::isAnnotation).ifPresent(step.next::add);
        }
        addMethod(type, STATIC_INITIALIZER, step);
        for (String signature : Declarations.calledByJdk(type)) {
            addMethod(type, signature, step);
        }
        for (Executable code : Declarations.code(type)) {
            boolean injected = code instanceof Constructor || Declarations.has(code, "Inject");
            // An injected argument can end up in the state, for example in the comparator of a map.
            step.opens |= injected
                    && !Stream.of(code.getParameters()).allMatch(each -> isHandle(each, each.getParameterizedType()));
            if (injected || Declarations.has(code, "PostConstruct", "Restore", "ApplyBatch")) {
                addMethod(type, Classes.signature(code), step);
            }
        }
    }

    /** Adds the methods of replicated beans that a call on the type {@code owner} can run. */
    private void addMethod(Class<?> owner, String signature, Step step) throws IOException {
        for (Class<?> bean : classes.content().roots()) {
            if (owner.isAssignableFrom(bean) || bean.isAssignableFrom(owner)) {
                for (Class<?> type : signature.startsWith("<") ? List.of(owner) : Declarations.hierarchy(bean)) {
                    Part part = classes.contains(type)
                            ? classes.normalized(type).methods().get(signature)
                            : null;
                    if (part != null) {
                        step.next.add(new Code(type, part));
                    }
                }
            }
        }
    }

    private void visit(Class<?> type, Part part, Step step) throws IOException {
        step.hash = part.hash;
        step.next.add(type);
        List<Use> members = references.membersWithoutJobs(part, type);
        part.bodies.forEach(body -> body.instructions().forEach(each -> step.next.addAll(references.jobs(each, type))));
        List<Class<?>> ofJobs = part.members.stream()
                .filter(member -> !members.contains(member))
                .flatMap(job -> Classes.load(job.owner(), type).stream())
                .toList();
        for (String name : part.types) {
            // A name that is no class comes from a type variable or a finally block.
            Class<?> named = Classes.load(name, type).orElse(Object.class);
            boolean used = members.stream().anyMatch(member -> member.owner().equals(name));
            Optional<String> workflow = used ? Optional.empty() : WorkReferences.workflow(named);
            if (workflow.isPresent()) {
                step.next.add(workflow.get());
            } else if (used || ofJobs.stream().noneMatch(owner -> owner.isAssignableFrom(named))) {
                step.next.add(named);
            }
        }
        for (Use member : members) {
            Class<?> owner = Classes.load(member.owner(), type).orElse(Object.class);
            if (Classes.isOfJdk(owner)) {
                step.opens |= !ClosedCode.mayUse(member);
            } else {
                step.opens |= !ClosedCode.mayCall(owner, member);
                addMethod(owner, member.method(), step);
            }
        }
        for (Use read : part.uses(Opcode.GETFIELD, Opcode.GETSTATIC)) {
            Field field = Declarations.field(read, type).orElse(null);
            step.opens |= field == null || !mayRead(field);
        }
    }

    private boolean mayRead(Field field) throws IOException {
        Class<?> owner = field.getDeclaringClass();
        if (!classes.contains(owner)) {
            // The rules for its class decide.
            return true;
        }
        if (Modifier.isStatic(field.getModifiers())) {
            return ClosedCode.isConstant(
                    field, classes.normalized(owner).methods().get(STATIC_INITIALIZER));
        }
        return !classes.isReplicated(owner)
                || classes.isState(field)
                || field.getType().getName().equals("io.muster.ApplyContext")
                || (BeanWiring.isInjected(field) ? isHandle(field, field.getGenericType()) : keepsHandle(field));
    }

    /** Returns whether Muster supplies the value of an injection point, and that value depends on the write alone. */
    private boolean isHandle(AnnotatedElement point, Type type) {
        Class<?> raw = Declarations.classes(type).findFirst().orElseThrow();
        return inputs.wiring().producers(point, type).isEmpty()
                && (ClosedCode.isHandle(raw)
                        ? inputs.beans().stream().noneMatch(raw::isAssignableFrom)
                        : Classes.isOfJdk(raw) && Declarations.has(point, "Deterministic"));
    }

    /** Returns whether a field holds a handle, and only the code that creates the bean assigns it. */
    private boolean keepsHandle(Field field) throws IOException {
        List<Executable> creating = Declarations.code(field.getDeclaringClass()).stream()
                .filter(code -> code instanceof Constructor || Declarations.has(code, "Inject", "PostConstruct"))
                .toList();
        boolean handle = ClosedCode.isHandle(field.getType())
                || creating.stream()
                        .flatMap(code -> Stream.of(code.getParameters()))
                        .anyMatch(each -> each.getType() == field.getType() && isHandle(each, each.getType()));
        List<String> allowed = creating.stream().map(Classes::signature).toList();
        return handle
                && (field.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE)) != 0
                && classes.normalized(field.getDeclaringClass()).methods().entrySet().stream()
                        .filter(method -> !allowed.contains(method.getKey()))
                        .flatMap(method -> method.getValue().uses(Opcode.PUTFIELD).stream())
                        .noneMatch(store -> store.name().equals(field.getName()));
    }
}
