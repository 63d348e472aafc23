package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.annotation.AnnotationFormatError;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files and properties that the writes of a group can read. It follows calls, injections, producers,
 * observers, interceptors, and the initializers of the fields that are read. This class is not thread-safe.
 *
 * <p>The walk goes from method to method, because a property that only a read uses may differ between nodes. Its order
 * is the same in every JVM, so that all nodes reach the same part of a large library.
 */
public final class WriteInputs {
    private static final int LIBRARY_CLASSES_MAX = 300;

    /** Matches runtimes, logging and telemetry, whose settings belong to the node. */
    private static final Pattern PLATFORM = Pattern.compile("(jakarta|javax|com\\.(sun|ibm)|fish\\.payara|ch\\.qos"
            + "|io\\.(muster|helidon|quarkus|smallrye|openliberty|opentelemetry|micrometer|vertx|netty)"
            + "|org\\.(eclipse\\.microprofile|jboss|wildfly|glassfish|slf4j"
            + "|apache\\.(logging|log4j|commons\\.logging)))\\..*");

    private final OwnClasses classes;
    private final Set<String> rootPackages;
    private final Set<Class<?>> beans = new LinkedHashSet<>();
    private final BeanWiring wiring;
    private final InputNames names = new InputNames();
    private final Set<Class<?>> types = new LinkedHashSet<>();
    private final Set<Class<?>> libraries = new HashSet<>();
    private final Map<Class<?>, Boolean> application = new HashMap<>();

    /** The methods that are called on each type, and the reached subtypes that can receive those calls. */
    private final Map<Class<?>, Set<String>> calls = new HashMap<>();

    private final Map<Class<?>, List<Class<?>>> receivers = new HashMap<>();
    private final Set<Object> seen = new HashSet<>();
    private final ArrayDeque<Visit> queue = new ArrayDeque<>();
    private @Nullable FieldSetup setup;
    private boolean firesEvents;
    private boolean looksUp;

    private interface Visit {
        void run() throws IOException;
    }

    /** Prepares a walk. {@code managed} has the classes of all beans in the container. */
    public WriteInputs(OwnClasses classes, Collection<Class<?>> managed) {
        this.classes = classes;
        List<Class<?>> roots = classes.content().roots();
        rootPackages = roots.stream()
                .map(root -> Classes.rootPackage(root.getPackageName()))
                .collect(Collectors.toSet());
        Stream.concat(roots.stream(), managed.stream())
                .flatMap(bean -> Declarations.hierarchy(bean).stream())
                .filter(type -> !type.isInterface() && !isOfPlatform(type))
                .sorted(Comparator.comparing(Class::getName))
                .forEach(beans::add);
        wiring = new BeanWiring(beans);
    }

    /** Adds a write or a migration. */
    public void add(Class<?> bean, Method write) {
        addMethod(bean, Classes.signature(write));
    }

    /** Returns the names in the code that the added methods reach. */
    public InputNames names() {
        run();
        return names;
    }

    /** Returns the classes that the added methods reach. */
    Set<Class<?>> types() {
        run();
        return types;
    }

    /** Returns the classes of the container's beans and their superclasses, except those of the platform. */
    Set<Class<?>> beans() {
        return beans;
    }

    BeanWiring wiring() {
        return wiring;
    }

    private void run() {
        once("codecs", () -> classes.providers("io.muster.spi.ValueCodec").forEach(this::addWhole));
        while (!queue.isEmpty()) {
            try {
                queue.remove().run();
            } catch (IOException | LinkageError | AnnotationFormatError | TypeNotPresentException unreadable) {
                // The class is generated, or it needs an absent library.
            }
            if (queue.isEmpty()) {
                List.copyOf(types).forEach(this::addFoundAtRunTime);
            }
        }
    }

    private void once(Object key, Visit visit) {
        if (seen.add(key)) {
            queue.add(visit);
        }
    }

    boolean isOfApplication(Class<?> type) {
        return application.computeIfAbsent(
                type,
                _ -> classes.contains(type)
                        || (rootPackages.contains(Classes.rootPackage(type.getPackageName()))
                                && !PLATFORM.matcher(type.getName()).matches()));
    }

    private boolean isOfPlatform(Class<?> type) {
        return Classes.isOfJdk(type)
                || type.isArray()
                || (!isOfApplication(type) && PLATFORM.matcher(type.getName()).matches());
    }

    private boolean isFollowed(Class<?> type) {
        return !isOfPlatform(type)
                && (isOfApplication(type)
                        || beans.contains(type)
                        || libraries.contains(type)
                        || (libraries.size() < LIBRARY_CLASSES_MAX && libraries.add(type)));
    }

    /** Adds the observers and the suppliers of a type, if the code fires events or looks up beans or services. */
    private void addFoundAtRunTime(Class<?> type) {
        if (firesEvents) {
            wiring.observers(type).forEach(this::addElement);
        }
        if (looksUp && !isOfPlatform(type)) {
            wiring.producers(type).forEach(this::addElement);
            once(List.of(type), () -> classes.providers(type.getName()).forEach(this::addWhole));
        }
    }

    private void addType(Class<?> type) {
        if (types.add(type) && !isOfPlatform(type)) {
            queue.add(() -> visitType(type));
        }
    }

    private void visitType(Class<?> type) {
        for (Class<?> supertype : Declarations.hierarchy(type)) {
            receivers.computeIfAbsent(supertype, _ -> new ArrayList<>()).add(type);
            calls.getOrDefault(supertype, Set.of()).forEach(signature -> addMethod(type, signature));
        }
        if (type.isAnnotation()) {
            return;
        }
        beans.stream().filter(type::isAssignableFrom).forEach(this::addType);
        classes.substitutes(type).forEach(this::addType);
        if (!beans.contains(type) && isOfApplication(type)) {
            // The codec creates the objects of arguments and state, and collections compare them.
            Declarations.calledByJdk(type).forEach(signature -> addMethod(type, signature));
            Declarations.code(type).stream()
                    .filter(Constructor.class::isInstance)
                    .forEach(code -> addMethod(type, Classes.signature(code)));
            Stream.of(type.getDeclaredFields())
                    .flatMap(field -> Declarations.classes(field.getGenericType()))
                    .forEach(this::addType);
        }
    }

    private void addWhole(Class<?> type) {
        addType(type);
        Declarations.code(type).forEach(this::addElement);
    }

    /** Adds the method that a class declares or inherits. */
    private void addMethod(Class<?> owner, String signature) {
        once(List.of(owner, signature), () -> {
            for (Class<?> type : signature.startsWith("<") ? List.of(owner) : Declarations.hierarchy(owner)) {
                Part part =
                        isFollowed(type) ? classes.normalized(type).methods().get(signature) : null;
                if (part != null) {
                    once(part, () -> visitMethod(type, part));
                    addInterceptors(owner, part);
                    if (!type.isInterface()) {
                        return;
                    }
                }
            }
        });
    }

    /** The interceptors of a replicated bean run in the caller, so they are left out. */
    private void addInterceptors(Class<?> bean, Part method) {
        if (beans.contains(bean) && !classes.isReplicated(bean)) {
            Stream.concat(
                            Stream.of(bean.getAnnotations()).map(Annotation::annotationType),
                            method.types.stream().flatMap(name -> Classes.load(name, bean).stream()))
                    .filter(type -> Declarations.has(type, "InterceptorBinding"))
                    .forEach(binding -> classes.substitutes(binding).forEach(this::addWhole));
        }
    }

    private void visitMethod(Class<?> type, Part part) {
        names.add(type, part, !isOfApplication(type));
        part.types.forEach(name -> Classes.load(name, type).ifPresent(this::addType));
        boolean enqueues =
                part.members.stream().anyMatch(member -> member.owner().equals("io/muster/service/job/Jobs"));
        for (Use member : part.members) {
            firesEvents |= member.owner().equals("jakarta/enterprise/event/Event");
            looksUp |= member.owner().startsWith("jakarta/enterprise/inject/")
                    || member.owner().equals("java/util/ServiceLoader");
            if (member.descriptor().startsWith("(")) {
                Classes.load(member.owner(), type)
                        .filter(owner -> !enqueues || !Classes.isJob(owner, member.method()))
                        .ifPresent(owner -> addCall(owner, member));
            }
        }
        part.uses(Opcode.GETFIELD, Opcode.GETSTATIC)
                .forEach(read -> Declarations.field(read, type).ifPresent(this::addElement));
        // Reflection can call any method of a class that a string names.
        part.strings.stream()
                .filter(text -> rootPackages.contains(Classes.rootPackage(text)))
                .sorted()
                .forEach(text -> Classes.load(text, type)
                        .filter(named -> !beans.contains(named))
                        .ifPresent(this::addWhole));
    }

    private void addCall(Class<?> owner, Use call) {
        addMethod(owner, call.method());
        // The methods of Object would reach every bean. Those of other classes are added with their class.
        if (owner != Object.class
                && !call.name().equals("<init>")
                && calls.computeIfAbsent(owner, _ -> new LinkedHashSet<>()).add(call.method())) {
            names.addMapped(owner, call.name());
            receivers.getOrDefault(owner, List.of()).forEach(type -> addMethod(type, call.method()));
        }
    }

    /** Adds a field that is read, or a method or parameter that the container supplies. */
    private void addElement(AnnotatedElement element) {
        once(element, () -> {
            if (element instanceof Executable code) {
                addMethod(code.getDeclaringClass(), Classes.signature(code));
                Stream.of(code.getParameters())
                        .filter(each -> !Declarations.has(each, "Observes"))
                        .forEach(this::addElement);
            } else if (element instanceof Parameter parameter) {
                addInjected(parameter, parameter.getParameterizedType());
            } else if (element instanceof Field field && !isOfPlatform(field.getDeclaringClass())) {
                visitField(field);
            }
        });
    }

    private void visitField(Field field) {
        Class<?> owner = field.getDeclaringClass();
        Declarations.classes(field.getGenericType()).forEach(this::addType);
        names.addInjected(field);
        if (BeanWiring.isInjected(field)) {
            addInjected(field, field.getGenericType());
        }
        boolean isStatic = Modifier.isStatic(field.getModifiers());
        if (isStatic && !field.getType().getSimpleName().equals("Logger")) {
            addMethod(owner, "<clinit>()V");
        }
        // The first value of a state field does not count, because all nodes get it from one of them.
        if ((isStatic && !field.isEnumConstant()) || (beans.contains(owner) && !classes.isState(field))) {
            if (setup == null) {
                setup = new FieldSetup(classes, wiring.initializers(), this::isOfApplication);
            }
            setup.of(field).forEach(this::addElement);
        }
    }

    private void addInjected(AnnotatedElement point, Type type) {
        names.addInjected(point);
        for (AnnotatedElement producer : wiring.producers(point, type)) {
            addElement(producer);
        }
        Declarations.classes(type)
                .filter(Class::isInterface)
                .forEach(wanted ->
                        beans.stream().filter(wanted::isAssignableFrom).forEach(this::addType));
    }
}
