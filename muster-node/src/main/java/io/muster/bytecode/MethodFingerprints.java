package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.annotation.AnnotationFormatError;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hashes everything that can change what one method of a replicated bean does. This class is thread-safe.
 *
 * <p>A class is an <em>own</em> class if it is in the jar or directory of a bean. An own class is hashed, without its
 * debug information, only if the method reaches it. Everything else in the {@link ApplicationContent} is always hashed.
 * A method of a bean is hashed only if reached code names it, if it overrides a method, or if the runtime calls it. If
 * the reached code looks up classes or methods by name, all own classes are hashed.
 */
public final class MethodFingerprints {

    private static final Pattern LOOKUP_TYPE = Pattern.compile("java/lang/reflect/.*|java/util/ServiceLoader"
            + "|java/lang/invoke/MethodHandles.*|java/io/ObjectInputStream"
            + "|jakarta/enterprise/inject/(Instance|spi/(BeanManager|BeanContainer|CDI))");
    private static final Set<String> LOOKUP_METHODS = Set.of("forName", "loadClass", "newInstance");

    /** A method with one of these annotations runs for its own log entries or callers, never as a callback. */
    private static final Pattern ENTRY_POINT = Pattern.compile("io/muster/cdi/(Write|Read|Migrate|Replicated)");

    private static final Pattern CALLBACK =
            Pattern.compile("(<init>|<clinit>|(read|write)Object|readObjectNoData|readResolve|writeReplace)\\(.*");

    private final List<Class<?>> beans;
    private final List<Class<?>> implementations;
    private final Map<Class<?>, List<Class<?>>> producers;
    private final Map<Class<?>, List<Class<?>>> injected = new HashMap<>();
    private final Set<String> namedByLibraries;
    private final Map<List<Object>, Long> fingerprints = new HashMap<>();
    private @Nullable ApplicationContent content;
    private @Nullable OwnClasses own;

    private MethodFingerprints(
            List<Class<?>> beans,
            Collection<Class<?>> implementations,
            Map<Class<?>, List<Class<?>>> producers,
            Set<String> namedByLibraries) {
        this.namedByLibraries = namedByLibraries;
        this.beans = List.copyOf(beans);
        this.implementations = List.copyOf(implementations);
        this.producers = Map.copyOf(producers);
    }

    /**
     * Returns the fingerprints of the replicated beans of a group. Class files are read when they are first needed.
     *
     * @param implementations classes that the code reaches if it reaches one of their supertypes
     * @param producers further classes that the code reaches if it reaches a type
     */
    public static MethodFingerprints of(
            List<Class<?>> beans, Collection<Class<?>> implementations, Map<Class<?>, List<Class<?>>> producers) {
        return of(beans, implementations, producers, CodeFingerprint.of(beans, implementations, producers));
    }

    /** Returns the fingerprints, reusing the result of a {@code CodeFingerprint} walk over the same classes. */
    public static MethodFingerprints of(
            List<Class<?>> beans,
            Collection<Class<?>> implementations,
            Map<Class<?>, List<Class<?>>> producers,
            CodeFingerprint.Reached reached) {
        return new MethodFingerprints(beans, implementations, producers, reached.namedByLibraries());
    }

    /** Returns the hash of everything that can change what a method does, or 0 if a class file cannot be read. */
    public synchronized long reach(Class<?> bean, Method method) {
        return fingerprints.computeIfAbsent(List.of(bean, method), any -> {
            try {
                if (content == null || own == null) {
                    content = ApplicationContent.of(beans);
                    own = OwnClasses.of(content, beans);
                }
                return new Walk(content, own).run(bean, method);
            } catch (IOException | LinkageError | AnnotationFormatError unreadable) {
                return 0L;
            }
        });
    }

    /**
     * Returns a set with one hashed bit for the name of each field and method that a method or its lambdas use. The
     * ratio {@code bitCount(a & b) / bitCount(a | b)} estimates how similar two methods are. Renaming a method does not
     * change its set. The result is 0 if the method uses nothing or its class file cannot be read.
     */
    public static long uses(Method method) {
        String owner = method.getDeclaringClass().getName().replace('.', '/');
        String signature = Classes.signature(method);
        try {
            Part part = NormalizedClass.of(method.getDeclaringClass()).methods().get(signature);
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

    /** Returns the classes that the container can inject for a type. */
    private List<Class<?>> injectedFor(Class<?> type) {
        if (type == Object.class || (Classes.isOfJdk(type) && type.getMethods().length == 0)) {
            return List.of();
        }
        List<Class<?>> found = new ArrayList<>(producers.getOrDefault(type, List.of()));
        implementations.stream().filter(type::isAssignableFrom).forEach(found::add);
        return found;
    }

    private Optional<Class<?>> load(String name) {
        return beans.stream().flatMap(bean -> Classes.load(name, bean).stream()).findFirst();
    }

    /** Returns whether a library that the beans reach can get an instance of a class from the container. */
    private boolean isInjectedIntoLibrary(Class<?> type) {
        return OwnClasses.supertypes(type).stream()
                .anyMatch(supertype -> namedByLibraries.contains(supertype.getName())
                        && !injectedFor(supertype).isEmpty());
    }

    /** Returns the names and descriptors of the methods that a class can override. */
    private static Set<String> inherited(Class<?> type) {
        Set<String> signatures = new HashSet<>();
        OwnClasses.supertypes(type).stream()
                .flatMap(supertype -> Stream.of(supertype.getDeclaredMethods()))
                .filter(method -> (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                .forEach(method -> signatures.add(Classes.signature(method)));
        return signatures;
    }

    /**
     * Returns whether the runtime may call a method. Any unknown annotation may mark a callback.
     */
    private static boolean isCallback(String signature, Part method) {
        return CALLBACK.matcher(signature).matches()
                || (!method.annotations.isEmpty()
                        && method.annotations.stream().noneMatch(ENTRY_POINT.asMatchPredicate()));
    }

    /** Finds what one method reaches. The hash is a sum, so the order of the walk does not matter. */
    private final class Walk {
        private final ApplicationContent application;
        private final OwnClasses classes;
        private final Set<Class<?>> seen = new HashSet<>();
        private final ArrayDeque<Class<?>> types = new ArrayDeque<>();
        private final Set<Part> reached = new HashSet<>();
        private final ArrayDeque<Map.Entry<Class<?>, Part>> parts = new ArrayDeque<>();
        private final Set<Long> resources = new HashSet<>();
        private boolean reachesLibrary;
        private boolean reachesAll;

        Walk(ApplicationContent application, OwnClasses classes) {
            this.application = application;
            this.classes = classes;
            reachesAll = classes.tooMany();
        }

        long run(Class<?> bean, Method method) throws IOException {
            addType(bean);
            addMethod(bean, Classes.signature(method));
            classes.services().forEach(this::addName);
            while (!classes.tooMany() && !(parts.isEmpty() && types.isEmpty())) {
                if (parts.isEmpty()) {
                    visitType(types.remove());
                } else {
                    Map.Entry<Class<?>, Part> part = parts.remove();
                    visitPart(part.getKey(), part.getValue());
                }
            }
            long sum = application.hashWithoutOwnClasses()
                    + (reachesAll ? classes.hashOfAll(MethodFingerprints.this::load) : 0);
            sum += reached.stream().mapToLong(part -> part.hash).sum();
            sum += resources.stream().mapToLong(Long::longValue).sum();
            long hash = Hashes.of(bean.getName() + "." + Classes.signature(method), sum);
            return hash == 0 ? 1 : hash;
        }

        private void addType(Class<?> type) {
            if (seen.add(type)) {
                types.add(type);
            }
        }

        private void addName(String name) {
            load(name).ifPresent(this::addType);
        }

        /**
         * Adds the own classes that libraries refer to. Libraries are hashed whole, so these classes count for every
         * method that reaches any library.
         */
        private void addCalledByLibraries() {
            namedByLibraries.stream().filter(classes::has).forEach(this::addName);
            // The calls of a library are not decoded, so it may call any method of a bean.
            reachesAll |= beans.stream().anyMatch(bean -> namedByLibraries.contains(bean.getName()));
            implementations.stream()
                    .filter(type -> application.isOwn(type) && isInjectedIntoLibrary(type))
                    .forEach(this::addType);
            producers.forEach((type, owners) -> owners.stream()
                    .filter(owner -> namedByLibraries.contains(type.getName()))
                    .forEach(this::addType));
        }

        private void addPart(Class<?> type, @Nullable Part part) {
            if (part != null && reached.add(part)) {
                parts.add(Map.entry(type, part));
            }
        }

        /** Adds the bean method with a signature that the class {@code owner} declares or inherits. */
        private void addMethod(Class<?> owner, String signature) throws IOException {
            for (Class<?> bean : beans) {
                if (bean.isAssignableFrom(owner)) {
                    addPart(bean, classes.normalized(bean).methods().get(signature));
                }
            }
        }

        private void visitType(Class<?> type) throws IOException {
            injected.computeIfAbsent(type, MethodFingerprints.this::injectedFor).forEach(this::addType);
            if (!Classes.isOfJdk(type)) {
                classes.substitutes(type).forEach(this::addName);
            }
            if (application.isOwn(type) || classes.has(type.getName())) {
                NormalizedClass file = classes.normalized(type);
                addPart(type, file.declaration());
                Set<String> inherited = beans.contains(type) ? inherited(type) : null;
                file.methods().forEach((signature, method) -> {
                    if (inherited == null || inherited.contains(signature) || isCallback(signature, method)) {
                        addPart(type, method);
                    }
                });
            } else if (!application.isOfPlatform(type) && !reachesLibrary) {
                reachesLibrary = true;
                addCalledByLibraries();
            }
        }

        private void visitPart(Class<?> type, Part part) throws IOException {
            for (String name : part.types) {
                reachesAll |= LOOKUP_TYPE.matcher(name).matches();
                Classes.load(name, type).ifPresent(named -> {
                    addType(named);
                    // Add the subtypes too: an argument or the state can hold an object that unreached code created.
                    classes.substitutes(named).forEach(this::addName);
                });
            }
            for (Use member : part.members) {
                reachesAll |= LOOKUP_METHODS.contains(member.name()) && isLookup(member);
                Class<?> owner = Classes.load(member.owner(), type).orElse(Object.class);
                addMethod(owner, member.method());
            }
            part.strings.stream().filter(classes::has).forEach(this::addName);
            resources.addAll(application.namedResources(type, part.strings));
        }

        private static boolean isLookup(Use method) {
            return method.owner().equals("java/lang/Class")
                    || method.descriptor().endsWith(")Ljava/lang/Class;");
        }
    }
}
