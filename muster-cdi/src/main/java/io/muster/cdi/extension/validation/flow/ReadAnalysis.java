package io.muster.cdi.extension.validation.flow;

import io.muster.MusterNode;
import io.muster.ObjectGraph;
import io.muster.StoredAsJson;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codec.state.StateField;
import io.muster.codec.type.TypeVariables;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether one read uses only its arguments, the state and constants.
 *
 * <p>The analysis accepts only code that it knows, because any other code could read a thread-local value. A read may
 * call the JDK classes that are listed below, which call back only objects that the read passes to them. The read may
 * therefore get objects only from its arguments, from the state and from {@code new}, and the analysis must know the
 * class of each.
 */
public final class ReadAnalysis {
    /** The JDK's classes whose instances run no code of the application, or none that affects a result. */
    private static final Pattern VALUES = Pattern.compile("java\\.(lang\\.(String|Boolean|Byte|Character|Short|Integer"
            + "|Long|Float|Double|System\\$Logger)|math\\.\\w+|time\\.(?!Clock|InstantSource)(\\w+|format\\.\\w+)"
            + "|util\\.(UUID|Currency|Locale|regex\\.Pattern|logging\\.(Logger|Level))"
            + "|net\\.URI|nio\\.charset\\.\\w+)|org\\.slf4j\\.Logger");

    /** The JDK's classes that compute a result from their arguments and contents. */
    private static final Pattern UTILITIES = Pattern.compile("java\\.(lang\\.(Object|Record|Enum|Math|StrictMath|Number"
            + "|StringBuilder|CharSequence|Comparable|Iterable)|util\\.(?!ServiceLoader|Timer|\\w*ResourceBundle)"
            + "((function|stream|regex|concurrent\\.atomic)\\.)?[\\w$]+"
            + "|util\\.concurrent\\.(Concurrent[\\w$]+|CopyOnWrite\\w+|\\w*Blocking\\w+"
            + "|CompletableFuture|CompletionStage))");

    private static final Set<String> METHODS = Set.of(
            "java.lang.System.arraycopy",
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.lang.Class.getName",
            "java.lang.Class.getSimpleName",
            "java.lang.Class.isInstance",
            "java.lang.Class.cast");

    private final Class<?> bean;
    private final Collection<String> state;
    private final Set<Class<?>> subclasses;
    private final ReceiverWalk walk;
    private final Set<Class<?>> data = new HashSet<>();
    private boolean unknown;

    /**
     * Creates an analysis for one read.
     *
     * @param state the ids of the bean's state fields
     * @param subclasses classes whose instances the state may hold in place of a declared class
     */
    ReadAnalysis(Class<?> bean, Collection<String> state, Set<Class<?>> subclasses) {
        this.bean = bean;
        this.state = state;
        this.subclasses = subclasses;
        this.walk = new ReceiverWalk((_, _) -> List.of(), this::inspect, this::follow);
    }

    /**
     * Returns a thread-safe test of whether a read may depend on the caller's thread. Each read is analyzed on first
     * use, and again whenever a snapshot has contained a new subclass.
     */
    public static BiPredicate<ReplicatedBean<?>, Method> threadBoundReads(BeanContainer container) {
        record Read(Class<?> bean, Method method, Set<Class<?>> stored) {}
        InjectedBeans injected = new InjectedBeans(container, List.of());
        Map<Class<?>, Set<Class<?>>> created = new ConcurrentHashMap<>();
        Map<Read, Boolean> known = new ConcurrentHashMap<>();
        return (bean, method) -> known.computeIfAbsent(
                new Read(bean.javaClass(), method, bean.state().storedSubclasses()), read -> {
                    List<String> state =
                            bean.state().fields().stream().map(StateField::id).toList();
                    Set<Class<?>> subclasses = new HashSet<>(read.stored);
                    subclasses.addAll(
                            created.computeIfAbsent(read.bean, type -> createdBy(type, method, injected::of)));
                    return !new ReadAnalysis(read.bean, state, subclasses).isSelfContained(method);
                });
    }

    /**
     * Returns the classes that any code of a bean instantiates. The arguments of writes need no analysis, because they
     * cannot hold a subclass.
     */
    static Set<Class<?>> createdBy(Class<?> bean, Method any, BiFunction<Class<?>, Field, List<Class<?>>> injected) {
        Set<Class<?>> created = new HashSet<>();
        ReceiverWalk walk = new ReceiverWalk(
                injected,
                (_, _, calls) -> calls.stream()
                        .filter(call -> call.use().name().equals("<init>"))
                        .forEach(call -> created.add(call.owner())),
                (_, _, target) -> !isMusters(target.getDeclaringClass()));
        ClassMembers.hierarchy(bean)
                .flatMap(at -> Stream.<Executable>concat(
                        Stream.of(at.getDeclaredConstructors()), Stream.of(at.getDeclaredMethods())))
                .forEach(walk::enter);
        walk.from(bean, any);
        return created;
    }

    /** Analyzes a read. An instance serves one call. */
    boolean isSelfContained(Method read) {
        try {
            addCallbacks(bean);
            return Stream.of(read.getGenericParameterTypes()).allMatch(this::isBeanData)
                    && walk.from(bean, read)
                    && !unknown;
        } catch (LinkageError | TypeNotPresentException optionalDependency) {
            return false;
        }
    }

    private void inspect(Executable method, MethodBody body, List<ReceiverWalk.Call> calls) {
        Class<?> type = method.getDeclaringClass();
        for (ReceiverWalk.Call call : calls) {
            Class<?> owner = call.owner();
            if (isForeign(owner)) {
                // EnumSet.allOf and complementOf could supply enum constants that the analysis has not seen.
                unknown |= !isKnown(owner, call.use().name())
                        || (owner == EnumSet.class && call.use().name().matches("allOf|complementOf"));
            } else if (owner.isEnum()) {
                unknown |= !isData(owner);
            } else if (owner.isInterface() && call.use().opcode() == Opcode.INVOKEDYNAMIC) {
                // Enter an interface's lambdas and static methods directly, because no receiver inherits them.
                Stream.of(owner.getDeclaredMethods())
                        .filter(target -> target.getName().equals(call.use().name()))
                        .forEach(walk::enter);
            } else if (call.use().name().equals("<init>") && !isMusters(owner)) {
                addCallbacks(owner);
            }
        }
        unknown |=
                !ReceiverWalk.fieldsRead(type, body, Opcode.GETSTATIC).stream().allMatch(this::isConstant);
        unknown |=
                !ReceiverWalk.fieldsRead(type, body, Opcode.GETFIELD).stream().allMatch(this::isKnown);
    }

    private boolean follow(ReceiverWalk.Call call, Class<?> receiver, Executable target) {
        Class<?> type = target.getDeclaringClass();
        unknown |= isForeign(type) ? !isKnown(type, target.getName()) : Modifier.isNative(target.getModifiers());
        return !unknown && !isMusters(type) && !isValue(type);
    }

    private static boolean isKnown(Class<?> foreign, String method) {
        return isValue(foreign)
                || foreign.isArray()
                || Throwable.class.isAssignableFrom(foreign)
                || UTILITIES.matcher(foreign.getName()).matches()
                || METHODS.contains(foreign.getName() + "." + method);
    }

    private boolean isKnown(Field field) {
        if (field.getType().getSimpleName().equals("Logger")) {
            return isValue(field.getType());
        }
        if (!field.getDeclaringClass().isAssignableFrom(bean)) {
            // The field's object is either data, whose stored fields isData checks, or was created by the read.
            return !Modifier.isTransient(field.getModifiers());
        }
        return state.contains(field.getDeclaringClass().getSimpleName() + "." + field.getName())
                && hasDeclaredClasses(field)
                && isBeanData(field.getGenericType());
    }

    private boolean isConstant(Field field) {
        Class<?> type = field.getType().isArray() ? field.getType().componentType() : field.getType();
        boolean ofJdk = isForeign(field.getDeclaringClass()) && isValue(field.getDeclaringClass());
        return Modifier.isFinal(field.getModifiers()) && (ofJdk || isValue(type) || (type.isEnum() && isData(type)));
    }

    private boolean isBeanData(Type type) {
        return isData(new TypeVariables(bean).resolve(type));
    }

    /** Returns whether the classes of all objects that a value of a type can hold are known. Adds them to the walk. */
    private boolean isData(Type type) {
        return switch (type) {
            case Class<?> plain when plain.isArray() -> isData(plain.componentType());
            case Class<?> plain -> plain.getTypeParameters().length == 0 && addData(plain);
            case ParameterizedType generic ->
                addData(TypeVariables.erasure(generic))
                        && Stream.of(generic.getActualTypeArguments()).allMatch(this::isData);
            case GenericArrayType array -> isData(array.getGenericComponentType());
            case WildcardType wildcard -> isData(wildcard.getUpperBounds()[0]);
            // The type argument was checked where the class is used.
            case TypeVariable<?> variable -> data.contains(variable.getGenericDeclaration());
            default -> false;
        };
    }

    private boolean addData(Class<?> type) {
        if (isValue(type) || !data.add(type)) {
            return true;
        }
        if (isForeign(type) || isMusters(type)) {
            return Collection.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type)
                    || type == Map.Entry.class
                    || (type != Object.class && !Modifier.isAbstract(type.getModifiers()) && isKnown(type, ""));
        }
        if (!hasDeclaredClasses(type) || (Modifier.isAbstract(type.getModifiers()) && !type.isSealed())) {
            return false;
        }
        addCallbacks(type);
        List<Class<?>> own =
                ClassMembers.hierarchy(type).takeWhile(at -> !isForeign(at)).toList();
        TypeVariables variables = new TypeVariables(type);
        // A constant of an enum is not decoded, so its fields can hold any implementation of their types.
        return own.stream()
                        .flatMap(at -> Stream.of(at.getDeclaredFields()))
                        .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                        .allMatch(field -> Enum.class.isAssignableFrom(type)
                                ? isConstant(field)
                                : hasDeclaredClasses(field) && isData(variables.resolve(field.getGenericType())))
                && (type.isSealed()
                                ? Stream.of(type.getPermittedSubclasses())
                                : subclasses.stream().filter(type::isAssignableFrom))
                        .allMatch(this::addData);
    }

    /** Visits the methods of a class that the JDK can call, such as {@code toString} and {@code compareTo}. */
    private void addCallbacks(Class<?> type) {
        walk.addReceiver(type);
        for (Method method : type.getMethods()) {
            if (!isMusters(method.getDeclaringClass())
                    && !method.getName().equals("close")
                    && overridesForeign(type, method)) {
                walk.enter(method);
            }
        }
    }

    private static boolean overridesForeign(Class<?> type, Method method) {
        return isForeign(type)
                ? Stream.of(type.getMethods())
                        .anyMatch(other -> other.getName().equals(method.getName())
                                && other.getParameterCount() == method.getParameterCount())
                : Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .anyMatch(parent -> overridesForeign(parent, method));
    }

    /** Returns whether a stored value always has its declared class. A serializer may restore a subclass instead. */
    private static boolean hasDeclaredClasses(AnnotatedElement stored) {
        return !stored.isAnnotationPresent(ObjectGraph.class) && !stored.isAnnotationPresent(StoredAsJson.class);
    }

    public static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || (type.isEnum() && isForeign(type))
                || VALUES.matcher(type.getName()).matches();
    }

    private static boolean isForeign(Class<?> type) {
        return type.isArray() || CodeWalk.isForeign(type.getName());
    }

    /** Returns whether a class is in Muster's own API, which gives the same result on every replica. */
    private static boolean isMusters(Class<?> type) {
        return type.getPackageName().equals(MusterNode.class.getPackageName());
    }
}
