package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.model.ClassMembers;
import java.io.IOException;
import java.lang.classfile.Opcode;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Visits the methods that one method of a bean can reach, including calls through interfaces. It does not enter JDK or
 * Jakarta code.
 *
 * <p>A virtual call goes to each known receiver of its type. The receivers are that bean, the beans in the fields that
 * visited code reads, and the classes that visited code instantiates. An implementation that is injected elsewhere is
 * therefore not visited.
 *
 * <p>{@link CodeWalk} reaches fewer methods. Its reach must not change, because it decides how the exceptions of a
 * write are stored.
 */
public final class ReceiverWalk {
    private static final int METHODS_MAX = 5_000;

    private final CodeWalk files = new CodeWalk();
    private final BiFunction<Class<?>, Field, List<Class<?>>> injected;
    private final Inspector inspector;
    private final Guide guide;
    private final Set<Class<?>> beans = new LinkedHashSet<>();
    private final Set<Class<?>> receivers = new LinkedHashSet<>();
    private final Set<Field> fields = new LinkedHashSet<>();
    private final Set<Field> holdingBeans = new HashSet<>();
    private final List<Call> virtualCalls = new ArrayList<>();
    private final Set<Executable> seen = new HashSet<>();
    private final Deque<Executable> open = new ArrayDeque<>();

    /**
     * One call in visited code.
     *
     * @param in the calling method
     * @param owner the declared type of the receiver
     * @param use the reference to the called method
     * @param onThis whether the receiver is the calling object, so that no interceptor runs
     */
    public record Call(Executable in, Class<?> owner, ClassFile.Use use, boolean onThis) {}

    /** Inspects the code of a visited method. */
    public interface Inspector {
        void inspect(Executable method, MethodBody body, List<Call> calls);
    }

    /** Inspects one possible target of a call, and returns whether to visit it. */
    public interface Guide {
        boolean follow(Call call, Class<?> receiver, Executable target);
    }

    /**
     * Creates a walk.
     *
     * @param injected returns the classes of the beans that a field of a bean can hold
     */
    public ReceiverWalk(BiFunction<Class<?>, Field, List<Class<?>>> injected, Inspector inspector, Guide guide) {
        this.injected = injected;
        this.inspector = inspector;
        this.guide = guide;
    }

    /** Visits what a method of a bean reaches. Returns false if the walk was cut, or a class could not be read. */
    public boolean from(Class<?> bean, Method start) {
        boolean complete = true;
        addBean(bean);
        enter(start);
        while (!open.isEmpty() && seen.size() <= METHODS_MAX) {
            try {
                visit(open.remove());
            } catch (IOException | LinkageError | TypeNotPresentException unreadable) {
                // Skip a class that has no class file or lacks an optional dependency. The run-time checks still apply.
                complete = false;
            }
        }
        return complete && open.isEmpty();
    }

    /** Adds a method to those that the walk visits. */
    void enter(Executable method) {
        if ((method.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) == 0
                && !CodeWalk.isForeign(method.getDeclaringClass().getName())
                && seen.add(method)) {
            open.add(method);
        }
    }

    private void visit(Executable method) throws IOException {
        Class<?> type = method.getDeclaringClass();
        MethodBody body = files.file(type).body(Classes.signature(method));
        List<Field> read = fieldsRead(type, body, Opcode.GETFIELD);
        for (Field field : read) {
            if (fields.add(field)) {
                List.copyOf(beans).forEach(bean -> inject(bean, field));
            }
        }
        List<Call> calls = new ArrayList<>();
        for (ClassFile.Use use : body.uses()) {
            Class<?> owner = Classes.load(use.owner(), type).orElse(null);
            boolean constructorReference =
                    use.opcode() == Opcode.INVOKEDYNAMIC && use.name().equals("<init>");
            if (owner != null && (use.opcode() == Opcode.NEW || constructorReference)) {
                instantiate(owner);
            }
            if (owner != null && use.isCall()) {
                calls.add(new Call(method, owner, use, onThis(method, owner, read)));
            }
        }
        inspector.inspect(method, body, calls);
        for (Call call : calls) {
            follow(call);
        }
    }

    private void follow(Call call) {
        Class<?> owner = call.owner();
        boolean virtual = call.use().isVirtual() && !call.use().name().equals("<init>");
        if (!virtual || receivers.stream().noneMatch(owner::isAssignableFrom)) {
            // Without a known receiver, the declared type is the best guess.
            dispatch(call, owner);
        }
        if (virtual && owner != Object.class) {
            virtualCalls.add(call);
            receivers.forEach(receiver -> dispatch(call, receiver));
        }
    }

    /** Returns the fields that a method reads with {@link Opcode#GETFIELD} or {@link Opcode#GETSTATIC}. */
    static List<Field> fieldsRead(Class<?> type, MethodBody body, Opcode opcode) {
        List<Field> read = new ArrayList<>();
        for (MethodBody.Instruction instruction : body.instructions()) {
            ClassFile.Use use = instruction.use();
            if (instruction.opcode() == opcode && use != null) {
                // Only getFields has the constants that a class inherits from interfaces.
                Classes.load(use.owner(), type).stream()
                        .flatMap(owner -> Stream.concat(ClassMembers.fields(owner), Stream.of(owner.getFields())))
                        .filter(field -> field.getName().equals(use.name()))
                        .findFirst()
                        .ifPresent(read::add);
            }
        }
        return read;
    }

    /**
     * Returns whether a call is made on the calling object itself. If the caller has a parameter or reads an injected
     * field of the receiver's type, the call is assumed to go through that instead.
     */
    private boolean onThis(Executable caller, Class<?> owner, List<Field> read) {
        Class<?> type = caller.getDeclaringClass();
        Class<?> outer = Modifier.isStatic(type.getModifiers()) ? null : type.getEnclosingClass();
        boolean ownType = owner == type || owner == outer || (!owner.isInterface() && owner.isAssignableFrom(type));
        return ownType
                && !(caller instanceof Method method && method.isBridge())
                && (caller.isSynthetic() || !List.of(caller.getParameterTypes()).contains(owner))
                && read.stream()
                        .filter(holdingBeans::contains)
                        .noneMatch(field -> field.getGenericType().getTypeName().contains(owner.getName()));
    }

    private void inject(Class<?> bean, Field field) {
        if (field.getDeclaringClass().isAssignableFrom(bean) && !field.getType().isPrimitive()) {
            for (Class<?> found : injected.apply(bean, field)) {
                holdingBeans.add(field);
                addBean(found);
            }
        }
    }

    private void addBean(Class<?> bean) {
        if (beans.add(bean)) {
            addReceiver(bean);
            List.copyOf(fields).forEach(field -> inject(bean, field));
        }
    }

    private void instantiate(Class<?> type) {
        if (!CodeWalk.isForeign(type.getName())) {
            addReceiver(type);
        }
        if (type.isAnonymousClass()) {
            // Visit all its methods: like a lambda, an anonymous class may be called by code that the walk skips.
            Stream.of(type.getDeclaredMethods())
                    .sorted(Comparator.comparing(Method::toString))
                    .forEach(this::enter);
        }
    }

    /** Adds a class to the possible receivers of virtual calls. */
    void addReceiver(Class<?> type) {
        if (receivers.add(type)) {
            virtualCalls.forEach(call -> dispatch(call, type));
        }
    }

    private void dispatch(Call call, Class<?> receiver) {
        if (call.owner().isAssignableFrom(receiver) && !CodeWalk.isForeign(receiver.getName())) {
            Executable target = find(receiver, call.use());
            if (target != null && guide.follow(call, receiver, target)) {
                enter(target);
            }
        }
    }

    private static @Nullable Executable find(Class<?> receiver, ClassFile.Use call) {
        try {
            Stream<Executable> candidates = call.name().equals("<init>")
                    ? Stream.of(receiver.getDeclaredConstructors())
                    : Stream.<Executable>concat(
                                    Stream.<Class<?>>iterate(receiver, Objects::nonNull, Class::getSuperclass)
                                            .flatMap(at -> Stream.of(at.getDeclaredMethods())),
                                    Stream.of(receiver.getMethods()))
                            .filter(method -> method.getName().equals(call.name()));
            return candidates
                    .filter(code -> Classes.signature(code).equals(call.method()))
                    .findFirst()
                    .orElse(null);
        } catch (LinkageError optionalDependency) {
            return null;
        }
    }
}
