package io.muster.bytecode;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells which types belong to the application of some beans, and finds their subtypes. Thread-safe. */
public final class OwnTypes {
    /** The maximum number of classes to load. A larger application has shaded its libraries in. */
    private static final int CLASSES_MAX = 10_000;

    private final List<Class<?>> beans;

    /** Describes the application of the given bean classes. */
    public OwnTypes(Collection<Class<?>> beans) {
        this.beans = beans.stream().sorted(Comparator.comparing(Class::getName)).toList();
    }

    /** Returns whether a class has the jar or directory of a bean, or its root package, such as {@code com.acme}. */
    public boolean contains(Class<?> type) {
        String root = Classes.rootPackage(type.getPackageName());
        return !Classes.isOfJdk(type)
                && beans.stream()
                        .anyMatch(bean -> Classes.sameApplication(type, bean)
                                || (!root.equals("io.muster")
                                        && root.equals(Classes.rootPackage(bean.getPackageName()))));
    }

    /**
     * Returns the concrete subtypes of a type in its own jar or directory and in those of the beans, sorted by name.
     *
     * @throws IOException with the reason if the list would not cover all instances that those classes can create
     */
    public List<Class<?>> implementations(Class<?> type) throws IOException {
        List<Class<?>> roots = Stream.concat(beans.stream(), Stream.of(type)).toList();
        ApplicationContent content = ApplicationContent.of(roots);
        Map<Listing, Class<?>> archives = new LinkedHashMap<>();
        roots.forEach(root -> content.archiveOf(root).ifPresent(archive -> archives.putIfAbsent(archive, root)));
        List<String> names =
                archives.keySet().stream().flatMap(Listing::classNames).toList();
        if (names.size() > CLASSES_MAX
                || roots.stream().anyMatch(root -> content.archiveOf(root).isEmpty())) {
            throw new IOException("the classes of the application cannot be listed");
        }
        List<Class<?>> subtypes = load(archives.entrySet().stream()
                .flatMap(each -> Substitutes.of(type, each.getKey(), "", each.getValue()).stream()));
        Set<String> functional = Stream.concat(Stream.of(type), subtypes.stream())
                .filter(Class::isInterface)
                .map(each -> ")" + each.descriptorString())
                .collect(Collectors.toSet());
        if (!functional.isEmpty()) {
            for (Class<?> user : load(names.stream())) {
                refuseLambdas(user, functional);
            }
        }
        for (Class<?> subtype : subtypes) {
            if (subtype.isAnonymousClass() && !Enum.class.isAssignableFrom(subtype)) {
                throw new IOException("the anonymous class " + subtype.getName() + " implements it");
            }
        }
        return subtypes.stream()
                .filter(each -> each.isEnum() || !(each.isAnonymousClass() || Modifier.isAbstract(each.getModifiers())))
                .toList();
    }

    private List<Class<?>> load(Stream<String> names) {
        return names.distinct()
                .sorted()
                .<Class<?>>flatMap(name -> beans.stream()
                        .flatMap(bean -> Classes.load(name, bean).stream())
                        .limit(1))
                .toList();
    }

    /** Throws if a class creates a lambda. {@code results} has the ends of the descriptors of such call sites. */
    private static void refuseLambdas(Class<?> user, Set<String> results) throws IOException {
        byte[] bytes = Classes.bytes(user);
        // Searching the bytes saves decoding almost all classes.
        if (bytes == null || results.stream().noneMatch(new String(bytes, StandardCharsets.UTF_8)::contains)) {
            return;
        }
        ClassFile file = ClassFile.of(user);
        for (String method : file.methods()) {
            for (MethodBody.Instruction instruction : file.body(method).instructions()) {
                ClassFile.Use site = instruction.use();
                if (instruction.lambda() != null
                        && site != null
                        && results.stream().anyMatch(site.descriptor()::endsWith)) {
                    throw new IOException("a lambda in " + user.getName() + " implements it");
                }
            }
        }
    }
}
