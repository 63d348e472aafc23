package io.muster.cdi.extension.validation.declarations;

import io.muster.bytecode.Classes;
import io.muster.cdi.ApplyBatch;
import io.muster.cdi.Migrate;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Restore;
import io.muster.cdi.Snapshot;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.codes.DeploymentErrors;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.spi.AnnotatedField;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the methods of a replicated class as writes, reads or neither. Reports problems 1101 to 1103, 1106
 * and 1125.
 */
public final class MethodTable {
    private static final Set<Signature> OF_OBJECT =
            Arrays.stream(Object.class.getDeclaredMethods()).map(Signature::of).collect(Collectors.toSet());

    private final AnnotatedType<?> type;
    private final Problems problems;
    private final boolean hasReplicatedMethod;
    private final Map<Method, AnnotatedMethod<?>> seen = new HashMap<>();
    private final Predicate<Method> stateless;
    private final Map<Signature, Method> writes = new LinkedHashMap<>();
    private final Map<Signature, Method> reads = new LinkedHashMap<>();
    private final Map<Signature, Method> others = new LinkedHashMap<>();
    private final Set<Method> unmarked = new HashSet<>();

    public MethodTable(AnnotatedType<?> type, Problems problems) {
        this(type, _ -> false, problems);
    }

    /** Classifies the methods. {@code stateless} tells whether a method certainly uses no state. */
    MethodTable(AnnotatedType<?> type, Predicate<Method> stateless, Problems problems) {
        this.stateless = stateless;
        this.type = type;
        this.problems = problems;
        this.hasReplicatedMethod = WriteAnnotations.hasReplicatedMethod(type);
        for (AnnotatedMethod<?> method : type.getMethods()) {
            seen.put(method.getJavaMember(), method);
        }
        Overrides overrides = new Overrides(type.getJavaClass());
        for (Method method : overrides.declared()) {
            checkAttributes(method);
            Method implementation = overrides.implementation(method);
            if (!implementation.equals(method)) {
                checkOverride(implementation, method);
            } else if (!Overrides.isOverridableIn(type.getJavaClass(), method)) {
                checkUnreachable(method);
            } else if (!Modifier.isAbstract(method.getModifiers())) {
                assign(Signature.of(method), method);
            }
        }
        // These are reported already, and would be reported again as reads that change the state.
        reads.values().removeAll(unmarked);
    }

    /** Returns whether the bean has a {@link Replicated} method. Its other methods must be valid reads then. */
    boolean hasReplicatedMethod() {
        return hasReplicatedMethod;
    }

    public boolean isWrite(Method method) {
        return is(method, Write.class) || is(method, Replicated.class);
    }

    /** Returns the annotation that makes a method a write, for messages. */
    String writeAnnotation(Method write) {
        return is(write, Replicated.class) ? "@Replicated method" : "@Write";
    }

    /** Returns the remedy for a read that changes the state, in the style of the bean. */
    String makeWrite(Method read) {
        if (Roles.observesStart(read)) {
            return "Every node observes every start, so remove the parameter and annotate the method with"
                    + " @PostConstruct, which makes the first state once";
        }
        if (Roles.observesStop(read)) {
            return "The state outlives the stop of a node, so remove that change";
        }
        return annotateAsWrite(read)
                + (Stream.of(read.getParameterTypes())
                                .anyMatch(each -> each.isAnnotationPresent(FunctionalInterface.class))
                        ? ". A write cannot take a function, so pass its result. If the function must run after"
                                + " the change, move this method to a bean that is not replicated instead,"
                                + " and call a write there"
                        : "");
    }

    private String annotateAsWrite(Method read) {
        if (!hasReplicatedMethod) {
            return "Make it a @Write";
        }
        if (is(read, Read.class)) {
            return "Replace @Read with @Replicated";
        }

        return Modifier.isPublic(read.getModifiers()) || Roles.isCalledByFramework(read)
                ? "Annotate it with @Replicated"
                : "Annotate it with @Replicated, or make it private if only writes call it";
    }

    /** Returns the writes, with those of the class itself before inherited ones. */
    public Map<Signature, Method> writes() {
        return writes;
    }

    /** Reads: annotated ones, and the methods without annotation that are routed. */
    public Map<Signature, Method> reads() {
        return reads;
    }

    /** Returns the other methods that a caller can reach. {@link DirectMethodReader} decides how they run. */
    Map<Signature, Method> others() {
        return others;
    }

    /** The {@code @Migrate} methods that other classes could call. */
    public Map<Signature, Method> migrations() {
        Map<Signature, Method> migrations = new LinkedHashMap<>(others);
        migrations.values().removeIf(method -> !is(method, Migrate.class));
        return migrations;
    }

    /** Returns whether only Muster calls a method. The reader of its annotation checks it. */
    public boolean isHook(Method method) {
        return is(method, Snapshot.class)
                || is(method, Restore.class)
                || is(method, ApplyBatch.class)
                || is(method, Migrate.class);
    }

    /** An annotation of a method, also one that another extension has put there; null if it has none. */
    public <A extends Annotation> @Nullable A annotation(Method method, Class<A> annotation) {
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

    private void checkUnreachable(Method method) {
        boolean isStatic = Modifier.isStatic(method.getModifiers());
        String kind = Modifier.isPrivate(method.getModifiers()) ? "private" : isStatic ? "static" : "package-private";
        String remedy = (Overrides.isVirtual(method) ? " of another package" : "")
                + ", which cannot be intercepted. Make it a public instance method";
        if (isWrite(method)) {
            problems.error(
                    DeploymentErrors.UNREACHABLE_WRITE,
                    where(method),
                    "is a " + kind + " " + writeAnnotation(method) + remedy);
        } else if (!isStatic && Roles.isCalledByFramework(method)) {
            problems.error(
                    DeploymentErrors.OBSERVER_OR_PRODUCER,
                    where(method),
                    "is called by the container and is a " + kind + " method" + remedy);
        }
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

    private void checkOverride(Method overriding, Method overridden) {
        if (isWrite(overridden) && !isWrite(overriding) && unmarked.add(overriding)) {
            String missing = is(overridden, Replicated.class) ? "@Replicated" : "@Write";
            problems.error(
                    DeploymentErrors.UNMARKED_OVERRIDE,
                    where(overriding),
                    "overrides a " + writeAnnotation(overridden) + " of "
                            + overridden.getDeclaringClass().getSimpleName() + " without " + missing
                            + ", so it would run on one node only. Copy the annotations of the overridden method,"
                            + " with their attributes");
        }
    }

    private void assign(Signature signature, Method method) {
        if (isHook(method) || OF_OBJECT.contains(signature)) {
            others.put(signature, method);
            return;
        }
        boolean write = isWrite(method);
        boolean read = is(method, Read.class);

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
                            + ", so callers would run it on a proxy. Remove final"
                            + (write ? "" : ", or make it private"));
            return;
        }
        (write ? writes : read || mustBeRead(method) ? reads : others).put(signature, method);
    }

    /** Returns whether a method without an annotation stops the deployment unless it is a valid read. */
    private boolean mustBeRead(Method method) {
        if (Roles.isCalledByFramework(method) || isCollaboratorAccessor("get", method)) {
            return !stateless.test(method);
        }
        boolean isPublic = Modifier.isPublic(method.getModifiers()) && !method.isDefault();
        return (isPublic || (hasReplicatedMethod && isOwn(method))) && !ofContainer(method);
    }

    /** Returns whether a method is the getter or setter of an injected interface, such as Lombok generates. */
    boolean isCollaboratorAccessor(String prefix, Method method) {
        return type.getFields().stream()
                .filter(field -> field.isAnnotationPresent(Inject.class))
                .map(AnnotatedField::getJavaMember)
                .filter(field -> field.getType().isInterface() && !Classes.isOfJdk(field.getType()))
                .anyMatch(field -> method.getName().equalsIgnoreCase(prefix + field.getName())
                        && field.getType()
                                == (method.getParameterCount() == 1
                                        ? method.getParameterTypes()[0]
                                        : method.getReturnType()));
    }

    private boolean ofContainer(Method method) {
        return is(method, PostConstruct.class) || is(method, PreDestroy.class) || is(method, Inject.class);
    }

    /** Class and method for messages, such as {@code Stock.receive(String,int)}. */
    public String where(Method method) {
        return type.getJavaClass().getSimpleName() + "." + CallChain.id(method, method.getParameterCount());
    }
}
