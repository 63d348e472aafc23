package io.muster.cdi.extension.validation.declarations;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.ApplyContext;
import io.muster.Consistency;
import io.muster.Formerly;
import io.muster.bytecode.OwnTypes;
import io.muster.cdi.Read;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.BeanKeys;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.BeanMethod.Invoker;
import io.muster.cdi.extension.model.BeanMethod.ReadMethod;
import io.muster.cdi.extension.model.BeanMethod.WriteMethod;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Stages;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.result.ResultForms;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.Codecs;
import io.muster.codec.FailureCodec;
import io.muster.codec.ResultForm;
import io.muster.codec.TypeCodec;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.platform.DeferredTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link BeanMethod}s of one class, with their codecs and timeouts. Reports problems 1014, 1018, 1107 to
 * 1110, 1117, 1201 and 1203 to 1206.
 */
public final class MethodReader {
    /** The attributes of a write that has only {@code @Replicated}. */
    private static final Write DEFAULTS =
            Objects.requireNonNull(Defaults.class.getMethods()[0].getAnnotation(Write.class));

    private final Class<?> javaClass;
    private final MethodTable table;
    private final Codecs codecs;
    private final TypeVariables variables;
    private final BeanKeys keys;
    private final Set<Class<?>> replicated;
    private final Problems problems;
    private final CodeWalk walk = new CodeWalk();

    MethodReader(
            Class<?> javaClass,
            MethodTable table,
            Codecs codecs,
            BeanKeys keys,
            Set<Class<?>> replicated,
            Problems problems) {
        this.javaClass = javaClass;
        this.table = table;
        this.codecs = codecs;
        this.variables = new TypeVariables(javaClass);
        this.keys = keys;
        this.replicated = replicated;
        this.problems = problems;
    }

    /**
     * Returns the valid methods.
     *
     * @param level the default consistency level of reads
     * @param thrown for each write and read, the exceptions that its bytecode creates
     */
    Map<Signature, BeanMethod> read(Consistency level, Map<Method, List<Class<?>>> thrown) {
        Map<Signature, BeanMethod> methods = new LinkedHashMap<>();
        Map<String, Method> ids = new HashMap<>();
        table.writes().forEach((signature, method) -> {
            BeanMethod write = write(method, ids, thrown.getOrDefault(method, List.of()));
            if (write != null) {
                methods.put(signature, write);
            }
        });
        table.reads().forEach((signature, method) -> {
            BeanMethod read = read(method, level, thrown.getOrDefault(method, List.of()));
            if (read != null) {
                methods.put(signature, read);
            }
        });

        return methods;
    }

    private @Nullable BeanMethod write(Method method, Map<String, Method> ids, List<Class<?>> thrown) {
        Write write = table.annotation(method, Write.class);
        if (write == null) {
            write = DEFAULTS;
        }
        String where = table.where(method);
        Class<?>[] types = method.getParameterTypes();
        boolean takesContext = types.length > 0 && types[types.length - 1] == ApplyContext.class;
        int count = takesContext ? types.length - 1 : types.length;
        String id = write.id().isEmpty() ? storedId(method, count) : write.id();
        checkIds(method, id, write.formerly(), ids);
        checkAnnotations(method, where);
        checkFallback(method, where);
        Duration timeout = timeout(method, where, write.timeout());
        Type[] parameters = Arrays.copyOf(variables.resolve(method.getGenericParameterTypes()), count);
        String[] names = Arrays.copyOf(names(method), count);
        // RoleCheck reports a view of the request.
        boolean sound = report(parameterProblems(codecs, javaClass, method))
                && Stream.of(method.getParameters()).noneMatch(Roles::isRequestContext);

        Type result = result(method);
        sound &= checkReturn(method, where, result);
        Invoker invoker = invoker(method, where);
        if (!sound || invoker == null) {
            return null;
        }
        FailureCodec failureCodec = failures(method, thrown);
        failureCodec
                .problems()
                .forEach(problem -> problems.warning(
                        DeploymentWarnings.EXCEPTION_NOT_WHOLE,
                        problem.path(),
                        problem.reason()
                                + ". This affects only a caller on a standby, a bulk call and a repeated call. "
                                + (isOfLibrary(problem, method, thrown)
                                        ? "Catch it, and throw an exception of your own"
                                        : problem.advice().contains("(transient)")
                                                ? "Replace the field with one of a supported type, such as String"
                                                : problem.advice())));
        return new WriteMethod(
                where,
                id,
                List.of(write.formerly()),
                invoker,
                timeout,
                write.forward(),
                write.rollback(),
                table.isUnder(method, "Timeout"),
                takesContext,
                codecs.arguments(method, parameters, names, plain(method)),
                codec(result, method),
                failureCodec,
                responses(method));
    }

    private boolean isOfLibrary(CodecProblem problem, Method write, List<Class<?>> thrown) {
        return Stream.concat(thrown.stream(), Stream.of(write.getExceptionTypes()))
                .filter(type -> Exception.class.isAssignableFrom(type) && !new OwnTypes(replicated).contains(type))
                .anyMatch(type -> codecs.allFailures(List.of(type), plain(write))
                        .problems()
                        .contains(problem));
    }

    /** Returns the stored id of a method. A renamed method keeps the id that it had under its first name. */
    private String storedId(Method method, int parameters) {
        Formerly formerly = table.annotation(method, Formerly.class);
        String id = CallChain.id(method, parameters);
        return formerly == null || formerly.value().length == 0
                ? id
                : formerly.value()[0] + id.substring(id.indexOf('('));
    }

    private FailureCodec failures(Method method, List<Class<?>> thrown) {
        List<Class<?>> failures = Stream.concat(Stream.of(method.getExceptionTypes()), thrown.stream())
                .filter(Exception.class::isAssignableFrom)
                .distinct()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
        return codecs.allFailures(failures, plain(method))
                .with(codecs.allFailures(walk.exceptions(method, javaClass), plain(method)));
    }

    /** Returns the codec with which a standby sends the arguments of a read, or null if a type cannot be encoded. */
    private @Nullable ArgumentsCodec portableArguments(Method read) {
        Type[] types = variables.resolve(read.getGenericParameterTypes());
        try {
            return Arrays.stream(types)
                            .allMatch(type -> codecs.problems(type, plain(read)).isEmpty())
                    ? codecs.arguments(read, types, names(read), plain(read))
                    : null;
        } catch (RuntimeException | LinkageError e) {
            // A read may take any type, even one whose fields refer to an absent library.
            return null;
        }
    }

    private static String[] names(Method method) {
        return Arrays.stream(method.getParameters()).map(Parameter::getName).toArray(String[]::new);
    }

    /** Returns the model of a read, or null if it has reported a problem. */
    @Nullable
    BeanMethod read(Method method, Consistency level, List<Class<?>> thrown) {
        Read read = table.annotation(method, Read.class);
        String where = table.where(method);
        checkFallback(method, where);
        Consistency own = Roles.needsLocalAnswer(javaClass, method) ? Consistency.LOCAL : level;
        if (read != null && read.value().length > 1) {
            problems.error(
                    DeploymentErrors.SEVERAL_LEVELS,
                    where,
                    "specifies " + read.value().length + " consistency levels. Specify one");
        } else if (read != null && read.value().length == 1) {
            own = read.value()[0];
        }
        Consistency declared = own;
        own = keys.level(method.getName()).orElse(declared);
        Duration bound = bound(method, where, read == null ? "" : read.maxStaleness(), declared, own);
        Duration timeout = timeout(method, where, read == null ? "" : read.timeout());
        Type result = result(method);
        boolean sound = checkReturn(method, where, result);

        Invoker invoker = invoker(method, where);
        return sound && invoker != null
                ? new ReadMethod(
                        where,
                        storedId(method, method.getParameterCount()),
                        invoker,
                        timeout,
                        own,
                        bound,
                        portableArguments(method),
                        codec(result, method),
                        failures(method, thrown),
                        responses(method))
                : null;
    }

    private @Nullable TypeCodec<Object> responses(Method method) {
        return ResultForms.ofThrownResponse(javaClass)
                .map(form -> codecs.result(form, javaClass, plain(method) + ": response", new ArrayList<>()))
                .orElse(null);
    }

    private @Nullable TypeCodec<Object> codec(Type result, Method method) {
        return isVoid(result) ? null : codec(result, method, new ArrayList<>());
    }

    private TypeCodec<Object> codec(Type result, Method method, List<CodecProblem> found) {
        String path = plain(method) + ": result";
        ResultForm form = ResultForms.of(
                result,
                javaClass,
                !table.writes().containsValue(method),
                codecs.problems(result, path).isEmpty() && !namesItsElements(result));
        return codecs.result(form, javaClass, path, found);
    }

    /** Returns whether a read of this type names the class of each element, as the nodes of all versions expect. */
    private static boolean namesItsElements(Type result) {
        List<Type> arguments =
                result instanceof ParameterizedType generic ? List.of(generic.getActualTypeArguments()) : List.of();
        return arguments.contains(Object.class) && !arguments.equals(List.of(String.class, Object.class));
    }

    private void checkIds(Method method, String id, String[] formerly, Map<String, Method> ids) {
        List<String> all = new ArrayList<>(List.of(formerly));
        all.add(id);
        for (String one : all) {
            Method other = ids.putIfAbsent(one, method);
            if (other != null) {
                problems.error(
                        DeploymentErrors.DUPLICATE_COMMAND_ID,
                        table.where(method),
                        "has the write id " + one + " of " + table.where(other) + ". Give one of them another id");
            }
        }
    }

    private void checkAnnotations(Method method, String where) {
        if (hasAnnotation(method, "(.*[.$])?Asynchronous")) {
            problems.warning(
                    DeploymentWarnings.ASYNCHRONOUS_WRITE,
                    where,
                    "is a " + table.writeAnnotation(method) + " with @Asynchronous. Return CompletionStage instead");
        }
    }

    /** Reports a fallback method, which the runtime would call directly, bypassing the log and the lock. */
    private void checkFallback(Method method, String where) {
        for (Annotation annotation : method.getAnnotations()) {
            Class<?> type = annotation.annotationType();
            try {
                if (type.getSimpleName().equals("Fallback")
                        && !"".equals(type.getMethod("fallbackMethod").invoke(annotation))) {
                    problems.error(
                            DeploymentErrors.FALLBACK_METHOD,
                            where,
                            "names a fallback method, which would run on this replica only. Move its code to a"
                                    + " FallbackHandler, and replace fallbackMethod with value = TheHandler.class");
                }
            } catch (ReflectiveOperationException otherAnnotation) {
                // This is an unrelated annotation with the same name.
            }
        }
    }

    private @Nullable Duration timeout(Method method, String where, String text) {
        return keys.timeout(method.getName()).orElse(duration(where, "timeout", text));
    }

    private @Nullable Duration duration(String where, String attribute, String text) {
        try {
            return text.isEmpty() ? null : BeanKeys.positive(text);
        } catch (IllegalArgumentException e) {
            problems.error(DeploymentErrors.DURATION, where, attribute + " " + e.getMessage());
            return null;
        }
    }

    /** Returns the staleness bound of a read whose annotation or configuration selects BOUNDED. */
    private @Nullable Duration bound(
            Method method, String where, String text, Consistency declared, Consistency level) {
        Duration bound = keys.maxStaleness(method.getName()).orElse(duration(where, "maxStaleness", text));
        if (level == Consistency.BOUNDED) {
            if (bound == null && text.isEmpty()) {
                problems.error(
                        DeploymentErrors.DURATION,
                        where,
                        "reads at level BOUNDED without a bound. Add maxStaleness = \"500ms\", or set the method's"
                                + " max-staleness key");
            }
            return bound;
        }
        if (!text.isEmpty() && declared != Consistency.BOUNDED) {
            problems.error(
                    DeploymentErrors.DURATION,
                    where,
                    "sets maxStaleness but reads at level " + level + ". Remove it, or use BOUNDED");
        }
        return null;
    }

    /** Returns the method's result type, or the value type of the stage that it returns. */
    private Type result(Method method) {
        Type type = variables.resolve(method.getGenericReturnType());
        if (Stages.isAsync(method)) {
            return type instanceof ParameterizedType stage ? stage.getActualTypeArguments()[0] : Object.class;
        }
        return type;
    }

    private static boolean isVoid(Type result) {
        return result == void.class || result == Void.class;
    }

    private boolean checkReturn(Method method, String where, Type result) {
        Class<?> type = method.getReturnType();
        boolean stage = type == CompletionStage.class || type == CompletableFuture.class || Stages.returnsUni(method);
        boolean open = DeferredTypes.isDeferred(type)
                || BaseStream.class.isAssignableFrom(type)
                || Iterator.class.isAssignableFrom(type);
        boolean collected = type == Stream.class && !table.writes().containsValue(method);
        if (open && !stage && !collected) {
            problems.error(
                    DeploymentErrors.LAZY_RESULT,
                    where,
                    "returns " + type.getSimpleName()
                            + ", which cannot be copied or sent to another node."
                            + " Return the value, a List, a CompletionStage or a Uni");
            return false;
        }
        if (result instanceof Class<?> plain && mayExposeInstance(plain)) {
            problems.error(
                    DeploymentErrors.BEAN_RESULT,
                    where,
                    "returns the replicated bean " + plain.getSimpleName()
                            + ", whose plain instance must not escape. Return a value");
            return false;
        }
        List<CodecProblem> found = new ArrayList<>();
        if (!isVoid(result)) {
            codec(result, method, found);
        }
        return report(found);
    }

    /**
     * Returns whether a result type could expose a replica instance: it is a replicated class, or a supertype of this
     * bean other than {@code Object}.
     */
    private boolean mayExposeInstance(Class<?> result) {
        return replicated.contains(result) || (result != Object.class && result.isAssignableFrom(javaClass));
    }

    /** Returns the reasons why the arguments of a method cannot be those of a write. */
    public static List<CodecProblem> parameterProblems(Codecs codecs, Class<?> bean, Method method) {
        List<Parameter> all = List.of(method.getParameters());
        String path = bean.getSimpleName() + "." + method.getName() + ": parameter ";
        return all.stream()
                .filter(each -> !Roles.isRequestContext(each))
                .filter(each -> each.getType() != ApplyContext.class || !each.equals(all.getLast()))
                .flatMap(
                        each -> codecs
                                .problems(
                                        new TypeVariables(bean).resolve(each.getParameterizedType()),
                                        path + each.getName())
                                .stream())
                .toList();
    }

    private boolean report(List<CodecProblem> found) {
        found.forEach(problem -> problems.error(code(problem.kind()), problem.path(), sentence(problem)));
        return found.isEmpty();
    }

    public static String code(CodecProblem.Kind kind) {
        return switch (kind) {
            case NOT_ENCODABLE -> DeploymentErrors.SIGNATURE_NOT_ENCODABLE;
            case DUPLICATE_SIMPLE_NAME -> DeploymentErrors.DUPLICATE_STORED_NAME;
            case OPEN_TYPE -> DeploymentErrors.OPEN_TYPE;
            case NO_CONSTRUCTOR -> DeploymentErrors.NO_VALUE_CONSTRUCTOR;
        };
    }

    public static String sentence(CodecProblem problem) {
        return problem.reason() + ". " + problem.advice();
    }

    private @Nullable Invoker invoker(Method method, String where) {
        try {
            return Invoker.of(method);
        } catch (IllegalAccessException | InaccessibleObjectException e) {
            problems.error(
                    DeploymentErrors.SIGNATURE_NOT_ENCODABLE,
                    where,
                    "is closed to reflection. Open the package " + javaClass.getPackageName() + " to io.muster.cdi");
            return null;
        }
    }

    private String plain(Method method) {
        return javaClass.getSimpleName() + "." + method.getName();
    }

    @SuppressWarnings("UnusedMethod") // only its annotation is read
    private interface Defaults {
        @Write
        void write();
    }
}
