package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.annotation.AnnotationFormatError;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Proves writes unchanged from the hashes that a version of Muster with the {@link FormerRules} has recorded. This
 * class is not thread-safe.
 *
 * <p>Such a hash encodes a sum over the methods and declarations that a write reached by the rules of that version,
 * plus a <em>rest</em> for the libraries, resources and service providers. Subtracting this build's methods and
 * declarations leaves that rest only if the recorded build had each of them. The rest is recognized because this
 * build has the same, or because another write leaves it too. The latter proves nothing about code that both reach.
 *
 * <p>A write is unchanged if its reach is closed by today's rules, and lies within the proven code. An inexact
 * imitation of the former walk therefore loses a proof, but cannot give a false one.
 */
public final class FormerReach {
    private static final Pattern ENTRY_POINT = Pattern.compile("io\\.muster\\.cdi\\.(Write|Read|Migrate|Replicated)");
    private static final Pattern CALLBACK =
            Pattern.compile("(<init>|<clinit>|(read|write)Object|readObjectNoData|readResolve|writeReplace)\\(.*");

    private final OwnClasses classes;
    private final Map<Class<?>, List<Class<?>>> producers;
    private final List<Class<?>> beans;
    private final List<Class<?>> all = new ArrayList<>();
    private final List<Class<?>> providers = new ArrayList<>();

    /** A write of this build, with the hash that the other build has recorded under its name. */
    public record Write(String name, Class<?> bean, Method method, long recorded) {}

    /** Prepares the proofs. {@code producers} has the classes that produce beans of each type. */
    public FormerReach(OwnClasses classes, Map<Class<?>, List<Class<?>>> producers) {
        this.classes = classes;
        this.producers = producers;
        this.beans = classes.content().roots();
    }

    /**
     * Returns the names of the writes that are certainly unchanged.
     *
     * @param identical classes of which the recorded build is known to have had the same files
     */
    public Set<String> unchanged(List<Write> writes, MethodFingerprints fingerprints, Set<Class<?>> identical) {
        Set<String> proven = new HashSet<>();
        long others = classes.content().formerSumOfOthers();
        try {
            list();
            Set<Long> known = new HashSet<>();
            for (Class<?> type : identical.stream().filter(classes::contains).toList()) {
                known.add(classes.normalized(type).declaration().hash);
                classes.normalized(type).methods().values().forEach(method -> known.add(method.hash));
            }
            for (boolean wide : List.of(false, true)) {
                List<Walk> walks = new ArrayList<>();
                for (Write write : writes) {
                    walks.add(new Walk(write, wide).run());
                }
                for (Walk walk : walks) {
                    List<Long> reach = fingerprints.parts(walk.write.bean, walk.write.method);
                    boolean confirmed = walk.rest == others
                            || walks.stream()
                                    .filter(other -> Collections.disjoint(other.parts, reach))
                                    .anyMatch(other -> other.rest == walk.rest);
                    if (!reach.isEmpty()
                            && (known.containsAll(reach) || (confirmed && walk.parts.containsAll(reach)))) {
                        proven.add(walk.write.name);
                    }
                }
            }
        } catch (IOException | LinkageError | AnnotationFormatError | TypeNotPresentException unreadable) {
            // The remaining writes count as changed.
        }
        return proven;
    }

    private void list() throws IOException {
        Set<Listing> listed = new HashSet<>();
        for (Class<?> bean : beans) {
            Listing listing =
                    classes.content().listingOf(bean).filter(listed::add).orElseGet(Listing::new);
            listing.classNames()
                    .filter(name -> name.startsWith(OwnClasses.prefix(bean)))
                    .forEach(name -> Classes.load(name, bean).ifPresent(all::add));
            for (String file : listing.files().keySet()) {
                if (file.startsWith(Listing.SERVICES)) {
                    providers.addAll(classes.providers(file.substring(Listing.SERVICES.length())));
                }
            }
        }
    }

    /** Returns the methods of a bean that counted for every write, because they override or may be callbacks. */
    private static Set<String> alwaysCounted(Class<?> bean) {
        Stream<Method> inherited = Declarations.hierarchy(bean).stream()
                .skip(1)
                .flatMap(supertype -> Stream.of(supertype.getDeclaredMethods()))
                .filter(method -> (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0);
        Stream<Method> annotated = Stream.of(bean.getDeclaredMethods()).filter(method -> {
            List<String> names = Stream.concat(
                            Stream.of(method.getAnnotations()),
                            Stream.of(method.getParameterAnnotations()).flatMap(Stream::of))
                    .map(annotation -> annotation.annotationType().getName())
                    .toList();
            return !names.isEmpty() && names.stream().noneMatch(ENTRY_POINT.asMatchPredicate());
        });
        return Stream.concat(inherited, annotated).map(Classes::signature).collect(Collectors.toSet());
    }

    /** The former walk. Unless it is wide, it leaves service providers and the suppliers of JDK types to the rest. */
    private final class Walk {
        final Write write;
        final Set<Long> parts = new HashSet<>();
        long rest;
        private final boolean wide;
        private final Set<Class<?>> seen = new HashSet<>();
        private final ArrayDeque<Class<?>> queue = new ArrayDeque<>();

        Walk(Write write, boolean wide) {
            this.write = write;
            this.wide = wide;
        }

        Walk run() throws IOException {
            String signature = Classes.signature(write.method);
            rest = Hashes.numberIn(write.recorded, write.bean.getName() + "." + signature);
            add(write.bean);
            addMethod(write.bean, signature);
            providers.stream().filter(type -> wide && classes.contains(type)).forEach(this::add);
            while (!queue.isEmpty()) {
                visit(queue.remove());
            }
            return this;
        }

        private void add(Class<?> type) {
            if (seen.add(type)) {
                queue.add(type);
            }
        }

        private void visit(Class<?> type) throws IOException {
            boolean ofJdk = Classes.isOfJdk(type);
            if (ofJdk && (!wide || type == Object.class || type.getMethods().length == 0)) {
                return;
            }
            producers.getOrDefault(type, List.of()).forEach(this::add);
            classes.substitutes(type).forEach(this::add);
            if (ofJdk && type.isInterface() && type != Annotation.class) {
                all.stream().filter(type::isAssignableFrom).forEach(this::add);
            }
            if (classes.contains(type)) {
                NormalizedClass file = classes.normalized(type);
                Set<String> counted = beans.contains(type)
                        ? alwaysCounted(type)
                        : file.methods().keySet();
                addPart(type, file.declaration());
                for (Map.Entry<String, Part> method : file.methods().entrySet()) {
                    if (counted.contains(method.getKey())
                            || CALLBACK.matcher(method.getKey()).matches()) {
                        addPart(type, method.getValue());
                    }
                }
            }
        }

        private void addMethod(Class<?> owner, String signature) throws IOException {
            for (Class<?> bean : beans) {
                if (bean.isAssignableFrom(owner)) {
                    addPart(bean, classes.normalized(bean).methods().get(signature));
                }
            }
        }

        private void addPart(Class<?> type, @Nullable Part part) throws IOException {
            if (part != null && parts.add(part.hash)) {
                rest -= part.hash;
                part.types.forEach(name -> Classes.load(name, type).ifPresent(this::add));
                for (Use member : part.members) {
                    addMethod(Classes.load(member.owner(), type).orElse(Object.class), member.method());
                }
            }
        }
    }
}
