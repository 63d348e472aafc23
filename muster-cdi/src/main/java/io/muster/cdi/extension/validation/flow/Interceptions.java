package io.muster.cdi.extension.validation.flow;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.validation.flow.DataFlow.Findings;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.InterceptionType;
import jakarta.enterprise.inject.spi.Interceptor;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptors;
import jakarta.interceptor.InvocationContext;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.classfile.Opcode;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out what the container runs around a method of a bean. Optional APIs are matched by name. */
public final class Interceptions {
    private static final Pattern SECURITY = Pattern.compile("jakarta\\.annotation\\.security\\.(RolesAllowed|DenyAll)"
            + "|io\\.quarkus\\.security\\.(Authenticated|PermissionsAllowed)");
    private static final Pattern HARMLESS =
            Pattern.compile(".*\\.(PermitAll|ActivateRequestContext|MethodValidated)" + "|io\\.quarkus\\.arc\\.Lock"
                    + "|io\\.(helidon|smallrye|quarkus)\\..*(metrics|micrometer|telemetry|tracing).*");
    private static final String CONTEXT = InvocationContext.class.getSimpleName() + ".";

    private final BeanContainer container;
    private final Map<Class<?>, ReplicatedBean<?>> replicated;
    private final LibraryCode code;
    private final Map<Class<?>, Behavior> behaviors = new HashMap<>();

    /**
     * What the interceptors of a binding do.
     *
     * @param denies whether they can keep the method from running
     * @param needsRequest whether they use the request or the identity of the caller
     * @param doubt why they are not known to be safe inside a write, or null
     */
    public record Behavior(
            boolean denies, boolean needsRequest, @Nullable String doubt) {
        Behavior or(Behavior other) {
            return new Behavior(
                    denies || other.denies, needsRequest || other.needsRequest, doubt == null ? other.doubt : doubt);
        }
    }

    public Interceptions(BeanContainer container, Map<Class<?>, ReplicatedBean<?>> replicated, LibraryCode code) {
        this.container = container;
        this.replicated = replicated;
        this.code = code;
    }

    public boolean isReplicated(Class<?> bean) {
        return replicated.containsKey(bean);
    }

    /** Returns whether the container intercepts the calls that a bean makes on {@code this}, as Quarkus does. */
    public boolean interceptsOwnCalls() {
        return container.getClass().getName().startsWith("io.quarkus.");
    }

    /** Returns the bindings of a method and its class, except those of Muster, of meters and of spans. */
    public List<Annotation> bindings(Class<?> bean, Method method) {
        Map<String, Annotation> found = new TreeMap<>();
        ReplicatedBean<?> model = replicated.get(bean);
        collect(model == null ? List.of(bean.getAnnotations()) : model.type().getAnnotations(), found, 0);
        if (hasAnnotation(method, SECURITY + "|(.*[.$])?PermitAll")) {
            found.values().removeIf(Interceptions::isSecurity);
        }
        collect(List.of(method.getAnnotations()), found, 0);
        if (model != null) {
            model.type().getMethods().stream()
                    .filter(each -> each.getJavaMember().equals(method))
                    .forEach(each -> collect(each.getAnnotations(), found, 0));
        }
        return List.copyOf(found.values());
    }

    private void collect(Collection<Annotation> annotations, Map<String, Annotation> found, int depth) {
        for (Annotation each : annotations) {
            Class<? extends Annotation> type = each.annotationType();
            boolean binds = container.isInterceptorBinding(type)
                    || each instanceof Interceptors
                    || (isSecurity(each) && interceptsOwnCalls());
            if (binds
                    && !Classes.isOfMuster(type)
                    && !HARMLESS.matcher(type.getName()).matches()
                    && CallTable.verdict(type.getName(), "") != Kind.SAFE) {
                found.put(type.getName(), each);
            }
            // Annotations can annotate each other in a circle.
            if ((binds || container.isStereotype(type)) && depth < 8) {
                collect(List.of(type.getAnnotations()), found, depth + 1);
            }
        }
    }

    public static boolean isSecurity(Annotation annotation) {
        return SECURITY.matcher(annotation.annotationType().getName()).matches();
    }

    /** Returns the constraints of a parameter that the container enforces. */
    public List<Annotation> constraints(Parameter parameter) {
        Stream<Annotation> ofElements = parameter.getAnnotatedType() instanceof AnnotatedParameterizedType generic
                ? Stream.of(generic.getAnnotatedActualTypeArguments()).flatMap(each -> Stream.of(each.getAnnotations()))
                : Stream.empty();
        return Stream.concat(Stream.of(parameter.getAnnotations()), ofElements)
                .filter(each -> Stream.concat(
                                Stream.of(each), Stream.of(each.annotationType().getAnnotations()))
                        .anyMatch(mark ->
                                mark.annotationType().getName().matches("jakarta\\.validation\\.(Valid|Constraint)")))
                .filter(each -> Classes.load("jakarta.validation.Validator", each.annotationType())
                        .filter(validator -> !container
                                .getBeans(validator, Any.Literal.INSTANCE)
                                .isEmpty())
                        .isPresent())
                .toList();
    }

    /**
     * Returns what the interceptors of a binding do, or empty if the application has enabled none.
     *
     * @param all the bindings of the method, because an interceptor may need several
     */
    public Optional<Behavior> behavior(Annotation binding, List<Annotation> all, ApplicationClasses application) {
        if (isSecurity(binding)) {
            return Optional.of(new Behavior(true, true, null));
        }
        Annotation[] resolvable = all.stream()
                .filter(each -> container.isInterceptorBinding(each.annotationType()))
                .toArray(Annotation[]::new);
        Stream<Class<?>> classes = binding instanceof Interceptors named
                ? Stream.<Class<?>>of(named.value())
                : container.resolveInterceptors(InterceptionType.AROUND_INVOKE, resolvable).stream()
                        .filter(each -> each.getInterceptorBindings().stream()
                                .anyMatch(own -> own.annotationType() == binding.annotationType()))
                        .map(Interceptor::getBeanClass);
        return classes.map(type -> behaviors.computeIfAbsent(type, this::read))
                .reduce(Behavior::or)
                // A runtime may bind its interceptor through another annotation.
                .or(() -> application.contains(binding.annotationType())
                        ? Optional.empty()
                        : Optional.of(new Behavior(false, false, LibraryCode.UNRESOLVED)));
    }

    private Behavior read(Class<?> interceptor) {
        Behavior unknown = new Behavior(false, false, LibraryCode.UNRESOLVED);
        // The interceptors of runtimes throw before the call for other reasons, such as a wrong configuration.
        if (interceptor
                .getName()
                .matches("(io\\.(quarkus|helidon|smallrye)|com\\.(arjuna|ibm)|org\\.(jboss|glassfish))\\..*")) {
            return unknown;
        }
        return LocalFields.methods(interceptor).stream()
                .filter(method -> method.isAnnotationPresent(AroundInvoke.class))
                .map(method -> {
                    try {
                        return read(interceptor, method);
                    } catch (IOException | RuntimeException | LinkageError e) {
                        return unknown;
                    }
                })
                .reduce(Behavior::or)
                .orElse(unknown);
    }

    private Behavior read(Class<?> interceptor, Method around) throws IOException {
        DataFlow flow = code.flow();
        Findings findings = flow.analyze(around, interceptor, new HeapObject.Shared(interceptor, true));
        List<Instruction> body = flow.application()
                .files()
                .file(around.getDeclaringClass())
                .body(Classes.signature(around))
                .instructions();
        // What can run although the intercepted method has not been called.
        BitSet before = Loops.reachable(body, List.of(0), Interceptions::proceeds);
        boolean delegates =
                findings.sources().stream().anyMatch(source -> source.what().startsWith(CONTEXT + "proceed"))
                        && body.stream().noneMatch(Interceptions::proceeds);
        boolean refuses = flow.trace().exits.stream()
                .anyMatch(exit -> before.get(exit.path().getFirst().index()));
        // An interceptor that answers from its own fields is a cache.
        boolean answers = flow.fields().edits().isEmpty()
                && before.stream().anyMatch(at -> body.get(at).opcode() == Opcode.ARETURN);
        return new Behavior(
                !delegates && !retries(body) && (refuses || answers),
                flow.requests().needed(findings).stream().anyMatch(source -> source.kind() == Kind.REQUEST),
                LibraryCode.doubt(
                                flow,
                                findings,
                                source -> !source.what().startsWith(CONTEXT)
                                        && (source.kind() != Kind.CLOCK
                                                || findings.reached().containsKey(source)))
                        .orElse(null));
    }

    /** Returns whether the intercepted method is called in a loop, whose end is then no denial. */
    private static boolean retries(List<Instruction> body) {
        return IntStream.range(0, body.size())
                .filter(at -> proceeds(body.get(at)))
                .anyMatch(at -> Loops.repeats(body, at));
    }

    private static boolean proceeds(Instruction instruction) {
        ClassFile.Use use = Sites.target(instruction);
        return use != null && use.name().equals("proceed");
    }
}
