package io.muster.cdi.extension.validation;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Migrate;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the methods of a replicated class as writes, reads or neither. Reports problems 1101 to 1104, 1106,
 * 1116 and 1125.
 */
public final class MethodTable {
    private static final Set<Signature> OF_OBJECT =
            Arrays.stream(Object.class.getDeclaredMethods()).map(Signature::of).collect(Collectors.toSet());

    private final AnnotatedType<?> type;
    private final Problems problems;
    private final boolean hasReplicatedMethod;
    private final Map<Method, AnnotatedMethod<?>> seen = new HashMap<>();
    private final Map<Signature, Method> effective = new LinkedHashMap<>();
    private final Map<Signature, Method> writes = new LinkedHashMap<>();
    private final Map<Signature, Method> reads = new LinkedHashMap<>();
    private final Map<Signature, Method> migrations = new LinkedHashMap<>();

    MethodTable(AnnotatedType<?> type, Problems problems) {
        this.type = type;
        this.problems = problems;
        this.hasReplicatedMethod = WriteAnnotations.hasReplicatedMethod(type);
        for (AnnotatedMethod<?> method : type.getMethods()) {
            seen.put(method.getJavaMember(), method);
        }
        for (Class<?> at = type.getJavaClass(); at != null && at != Object.class; at = at.getSuperclass()) {
            collect(at);
        }
        interfacesOf(type.getJavaClass()).forEach(this::checkInterface);
        if (hasReplicatedMethod) {
            collectDefaultMethods();
        }
        effective.forEach(this::assign);
    }

    /** Returns whether the bean has a {@link Replicated} method. All its business methods are routed then. */
    boolean hasReplicatedMethod() {
        return hasReplicatedMethod;
    }

    boolean isWrite(Method method) {
        return is(method, Write.class) || is(method, Replicated.class);
    }

    /** Returns the annotation that makes a method a write, for messages. */
    String writeAnnotation(Method write) {
        return is(write, Replicated.class) ? "@Replicated method" : "@Write";
    }

    /** Returns the remedy for a read that changes the state, in the style of the bean. */
    String makeWrite(Method read) {
        if (!hasReplicatedMethod) {
            return "Make it a @Write";
        }
        if (is(read, Read.class)) {
            return "Replace @Read with @Replicated";
        }
        if (read.isDefault()) {
            return "Override it with @Replicated";
        }
        return Modifier.isPublic(read.getModifiers())
                ? "Annotate it with @Replicated"
                : "Annotate it with @Replicated, or make it private if only writes call it";
    }

    /** Returns the writes, with those of the class itself before inherited ones. */
    Map<Signature, Method> writes() {
        return writes;
    }

    /** Reads: annotated ones, and the methods without annotation that are routed. */
    Map<Signature, Method> reads() {
        return reads;
    }

    /** The {@code @Migrate} methods that other classes could call. */
    Map<Signature, Method> migrations() {
        return migrations;
    }

    /** An annotation of a method, also one that another extension has put there; null if it has none. */
    <A extends Annotation> @Nullable A annotation(Method method, Class<A> annotation) {
        AnnotatedMethod<?> known = seen.get(method);
        return known == null ? method.getAnnotation(annotation) : known.getAnnotation(annotation);
    }

    /** Returns whether a method or its bean has an annotation. It takes a simple name, as the library is optional. */
    boolean isUnder(Method method, String annotation) {
        AnnotatedMethod<?> known = seen.get(method);
        Stream<Annotation> own = known == null ? Stream.of(method.getAnnotations()) : known.getAnnotations().stream();
        return Stream.concat(own, type.getAnnotations().stream())
                .anyMatch(each -> each.annotationType().getSimpleName().equals(annotation));
    }

    private boolean is(Method method, Class<? extends Annotation> annotation) {
        return annotation(method, annotation) != null;
    }

    private void collect(Class<?> at) {
        // Sort the methods, because the JVM does not guarantee their order.
        List<Method> declared = Arrays.stream(at.getDeclaredMethods())
                .sorted((a, b) -> a.toString().compareTo(b.toString()))
                .toList();
        for (Method method : declared) {
            if (method.isBridge() || method.isSynthetic()) {
                continue;
            }
            checkAttributes(method);
            if (Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers())) {
                if (isWrite(method)) {
                    String kind = Modifier.isPrivate(method.getModifiers()) ? "private" : "static";
                    problems.error(
                            DeploymentErrors.UNREACHABLE_WRITE,
                            where(method),
                            "is a " + kind + " " + writeAnnotation(method)
                                    + ", which cannot be intercepted. Make it a public instance method");
                }
                continue;
            }
            Method overriding = effective.putIfAbsent(Signature.of(method), method);
            if (overriding != null) {
                checkOverride(overriding, method);
            }
        }
        for (Method bridge : declared) {
            if (bridge.isBridge()) {
                // A bridge has the erased signature of the parent's method, which the bridge's target overrides.
                Method target = target(bridge, declared);
                if (target != null) {
                    effective.putIfAbsent(Signature.of(bridge), target);
                }
            }
        }
    }

    /**
     * Adds inherited default methods, so that they are routed and checked. They run on the replica instance, where a
     * call of a write would be local.
     */
    private void collectDefaultMethods() {
        Arrays.stream(type.getJavaClass().getMethods())
                .filter(method -> method.isDefault() && !method.isBridge() && !isWrite(method) && isOwn(method))
                .sorted(Comparator.comparing(Method::toString))
                .forEach(method -> effective.putIfAbsent(Signature.of(method), method));
    }

    private static boolean isOwn(Method method) {
        return !CodeWalk.isForeign(method.getDeclaringClass().getName());
    }

    private void checkAttributes(Method method) {
        Replicated annotation = annotation(method, Replicated.class);
        if (annotation != null && !Stereotypes.hasDefaults(annotation)) {
            problems.error(
                    DeploymentErrors.CLASS_ATTRIBUTE_ON_METHOD,
                    where(method),
                    "sets value, group or read of @Replicated, but they describe the whole bean. Move them to a"
                            + " @Replicated on the class. For the id of a command, add @Write(id = ..)");
        }
    }

    private static @Nullable Method target(Method bridge, List<Method> declared) {
        return declared.stream()
                .filter(method -> !method.isBridge()
                        && method.getName().equals(bridge.getName())
                        && method.getParameterCount() == bridge.getParameterCount()
                        && narrows(method.getParameterTypes(), bridge.getParameterTypes()))
                .findFirst()
                .orElse(null);
    }

    private static boolean narrows(Class<?>[] narrow, Class<?>[] wide) {
        for (int i = 0; i < narrow.length; i++) {
            if (!wide[i].isAssignableFrom(narrow[i])) {
                return false;
            }
        }
        return true;
    }

    private void checkOverride(Method overriding, Method overridden) {
        if (isWrite(overridden) && !isWrite(overriding)) {
            String missing = is(overridden, Replicated.class) ? "@Replicated" : "@Write";
            problems.error(
                    DeploymentErrors.UNMARKED_OVERRIDE,
                    where(overriding),
                    "overrides a " + writeAnnotation(overridden) + " of "
                            + overridden.getDeclaringClass().getSimpleName() + " without " + missing + ". Add "
                            + missing + ", or it would run on one node only");
        }
    }

    private void checkInterface(Class<?> type) {
        for (Method method : type.getDeclaredMethods()) {
            checkAttributes(method);
            Method own = effective.get(Signature.of(method));
            if (own != null) {
                checkOverride(own, method);
            } else if (method.isDefault() && !method.isBridge() && isWrite(method)) {
                problems.error(
                        DeploymentErrors.DEFAULT_METHOD_WRITE,
                        where(method),
                        "is a " + writeAnnotation(method) + " in the interface " + type.getSimpleName()
                                + " that the class does not override, so it is not intercepted. Override it with "
                                + (is(method, Replicated.class) ? "@Replicated" : "@Write"));
            }
        }
    }

    private static Set<Class<?>> interfacesOf(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>();
        for (Class<?> at = type; at != null; at = at.getSuperclass()) {
            for (Class<?> one : at.getInterfaces()) {
                all.add(one);
                all.addAll(interfacesOf(one));
            }
        }
        return all;
    }

    private void assign(Signature signature, Method method) {
        if (!signature.equals(Signature.of(method)) || OF_OBJECT.contains(signature)) {
            return;
        }
        if (is(method, Snapshot.class) || is(method, Restore.class)) {
            return; // SnapshotMethodReader checks them
        }
        if (is(method, ApplyBatch.class)) {
            return; // BatchHookReader checks it
        }
        if (is(method, Migrate.class)) {
            migrations.put(signature, method);
            return; // MigrationReader checks it
        }
        boolean write = isWrite(method);
        boolean read = is(method, Read.class);
        boolean isPublic = Modifier.isPublic(method.getModifiers());
        if (write && read) {
            problems.error(
                    DeploymentErrors.READ_AND_WRITE,
                    where(method),
                    "is both " + (is(method, Replicated.class) ? "@Replicated" : "@Write") + " and @Read. Keep one");
        }
        if (Modifier.isFinal(method.getModifiers())) {
            problems.error(
                    write ? DeploymentErrors.UNREACHABLE_WRITE : DeploymentErrors.FINAL_METHOD,
                    where(method),
                    "is final" + (write ? " and a " + writeAnnotation(method) : "")
                            + ", so callers would run it on a proxy. Remove final, or make it private");
            return;
        }
        if (write && !isPublic) {
            problems.warning(
                    DeploymentWarnings.NON_PUBLIC_WRITE,
                    where(method),
                    "is a " + writeAnnotation(method) + " that is not public. Make it public if other classes call it");
        }
        if (write) {
            writes.put(signature, method);
        } else if (read || ((isPublic || (hasReplicatedMethod && isOwn(method))) && !ofContainer(method))) {
            reads.put(signature, method);
        }
    }

    private boolean ofContainer(Method method) {
        return is(method, PostConstruct.class) || is(method, PreDestroy.class) || is(method, Inject.class);
    }

    /** Class and method for messages, such as {@code Stock.receive(String,int)}. */
    String where(Method method) {
        return type.getJavaClass().getSimpleName() + "." + id(method, method.getParameterCount());
    }

    /** Returns the method's name with the simple names of its first {@code parameters} parameter types. */
    public static String id(Method method, int parameters) {
        return Arrays.stream(method.getParameterTypes())
                .limit(parameters)
                .map(Class::getSimpleName)
                .collect(Collectors.joining(",", method.getName() + "(", ")"));
    }
}
