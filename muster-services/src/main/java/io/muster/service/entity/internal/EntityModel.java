package io.muster.service.entity.internal;

import io.muster.MusterConfig;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import io.muster.platform.DeferredTypes;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.Definition;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.sql.Transactions;
import io.muster.spi.Telemetry;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An entity type with its checked methods. */
public final class EntityModel {
    private final EntityType<?> type;
    private final Map<String, RpcMethod> byName = new TreeMap<>();
    private final Map<Method, RpcMethod> byMethod = new HashMap<>();

    private final Map<String, LongAdder> calls = new ConcurrentHashMap<>();

    /** Receives the errors found in the declaration of an entity type. */
    public interface Problems {
        /** Reports a mistake with its problem code, its place and its remedy. */
        void error(String code, String where, String what);
    }

    /** Checks a type. The model is usable only if no problem was reported. */
    public EntityModel(EntityType<?> type, Codecs codecs, Problems problems) {
        this.type = type;
        List<EntityType.Component> components = type.components();
        for (int component = 0; component < components.size(); component++) {
            for (Class<?> api : components.get(component).interfaces()) {
                if (!api.isInterface() || api.isSealed() || !isApi(api)) {
                    problems.error(
                            DeploymentErrors.NO_RPC_INTERFACE,
                            api.getSimpleName(),
                            "cannot be called as an entity. Use an interface that has @Rpc methods and is not sealed");
                    continue;
                }
                TypeVariables variables = new TypeVariables(type.classes().stream()
                        .filter(api::isAssignableFrom)
                        .findFirst()
                        .orElse(api));
                for (Method method : methods(api)) {
                    add(method, variables, component, codecs, problems);
                }
            }
        }
    }

    /** Returns whether an interface has {@link Rpc} methods. */
    public static boolean isApi(Class<?> api) {
        return Stream.of(api.getMethods()).anyMatch(method -> method.isAnnotationPresent(Rpc.class));
    }

    private static List<Method> methods(Class<?> api) {
        return Stream.concat(Stream.of(api.getMethods()), Stream.of(api.getDeclaredMethods()))
                .filter(method -> !method.isSynthetic())
                .distinct()
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    private void add(Method method, TypeVariables variables, int component, Codecs codecs, Problems problems) {
        String where = method.getDeclaringClass().getSimpleName() + "." + method.getName();
        Rpc rpc = method.getAnnotation(Rpc.class);
        if (rpc == null) {
            if (Modifier.isAbstract(method.getModifiers())) {
                problems.error(
                        DeploymentErrors.RPC_MISPLACED,
                        where,
                        "is in the interface of an entity but cannot be called. Add @Rpc, or move it to the class");
            }
            return;
        }
        String name = rpc.name().isEmpty() ? method.getName() : rpc.name();
        RpcMethod other = byName.get(name);
        if (other != null && (!other.method().equals(method) || other.component() != component)) {
            problems.error(
                    DeploymentErrors.DUPLICATE_RPC_NAME,
                    where,
                    "has the name '" + name + "' of another method of '" + type.name()
                            + "'. Set @Rpc(name), or implement its interface once");
        }
        String misuse = misuse(method, rpc);
        if (misuse != null) {
            problems.error(DeploymentErrors.RPC_SIGNATURE, where, misuse);
            return;
        }
        try {
            Type result = method.getReturnType() == Stream.class
                            && method.getGenericReturnType() instanceof ParameterizedType stream
                    ? stream.getActualTypeArguments()[0]
                    : method.getGenericReturnType();
            String[] names =
                    Stream.of(method.getParameters()).map(Parameter::getName).toArray(String[]::new);
            ArgumentsCodec arguments =
                    codecs.arguments(method, variables.resolve(method.getGenericParameterTypes()), names, where);
            TypeCodec<Object> results =
                    result == void.class ? null : codecs.of(variables.resolve(result), where + ": result");
            RpcMethod checked = new RpcMethod(
                    name,
                    method,
                    rpc,
                    component,
                    arguments,
                    results,
                    codecs.failures(List.<Class<?>>of(method.getExceptionTypes()), where),
                    rpc.sql() && transactional(method),
                    rpc.persisted() ? place(name, arguments, results) : null);
            method.setAccessible(true);
            byName.put(name, checked);
            byMethod.put(method, checked);
        } catch (NotEncodableException e) {
            problems.error(DeploymentErrors.RPC_NOT_ENCODABLE, where, String.valueOf(e.getMessage()));
        }
    }

    private StoredPlace place(String method, ArgumentsCodec arguments, @Nullable TypeCodec<Object> result) {
        return StoredPlace.of(
                "the calls of '" + type.name() + "." + method + "'",
                Map.of("an argument", arguments.codecs(), "the result", result == null ? List.of() : List.of(result)));
    }

    /**
     * Returns whether the implementation of a method has {@code @Transactional}. Matching the declared parameter types
     * also works for a generic method, because its bridge method has those types and the same annotations.
     */
    private boolean transactional(Method declared) {
        return type.classes().stream()
                .filter(declared.getDeclaringClass()::isAssignableFrom)
                .anyMatch(member -> Stream.of(member.getMethods())
                        .anyMatch(method -> method.getName().equals(declared.getName())
                                && Arrays.equals(method.getParameterTypes(), declared.getParameterTypes())
                                && Transactions.declaredOn(member, method)));
    }

    private static @Nullable String misuse(Method method, Rpc rpc) {
        if (Modifier.isStatic(method.getModifiers()) || Modifier.isPrivate(method.getModifiers())) {
            return "has @Rpc but is static or private. Remove the modifier or the annotation";
        }
        if (DeferredTypes.isDeferred(method.getReturnType())) {
            return "is asynchronous. Return the value itself, and use tell for calls that do not wait";
        }
        if (rpc.persisted() && method.getReturnType() == Stream.class) {
            return "is persisted and returns a stream. Return a List, or remove persisted = true";
        }
        if (rpc.sql() && !rpc.persisted()) {
            return "has sql = true but is not stored. Add persisted = true";
        }
        try {
            return MusterConfig.duration(rpc.sqlTimeout()).isPositive()
                    ? null
                    : "has no time to run. Set a positive sqlTimeout";
        } catch (IllegalArgumentException e) {
            return "sqlTimeout: " + e.getMessage();
        }
    }

    /** Returns the shard group of an entity. This runs the application's resolver. */
    String shardGroup(String id) {
        return Objects.requireNonNull(
                        type.shardGroupResolver().shardGroup(type.name(), id),
                        "the ShardGroupResolver returned null: return Optional.empty() for the group of the type")
                .orElse(type.shardGroup());
    }

    /** Returns whether the type has a persisted method, without which it stores nothing. */
    boolean isPersistent() {
        return byName.values().stream().anyMatch(each -> each.rpc().persisted());
    }

    /** Returns the counter of this type's calls with an outcome. */
    LongAdder calls(String outcome, Telemetry telemetry) {
        return calls.computeIfAbsent(
                outcome,
                _ -> telemetry.counter(
                        "muster_entity_calls_total{type=\"" + type.name() + "\",outcome=\"" + outcome + "\"}"));
    }

    EntityType<?> type() {
        return type;
    }

    @Nullable
    RpcMethod method(String name) {
        return byName.get(name);
    }

    @Nullable
    RpcMethod method(Method method) {
        return byMethod.get(method);
    }

    /** Returns whether the type has an interface, directly or as the superinterface of one. */
    public boolean offers(Class<?> api) {
        return api.isInterface()
                && isApi(api)
                && type.components().stream()
                        .flatMap(component -> component.interfaces().stream())
                        .anyMatch(api::isAssignableFrom);
    }

    /** Returns the methods with {@code sql = true}. */
    public List<Method> sqlMethods() {
        return byName.values().stream()
                .filter(each -> each.rpc().sql())
                .map(RpcMethod::method)
                .toList();
    }

    /** Registers this entity type's methods and argument classes, so that nodes with other builds learn of them. */
    void define(Builds builds) {
        builds.define(
                type.classes().isEmpty() ? type.api() : type.classes().getFirst(),
                Definition.entity(type.name(), List.copyOf(byName.keySet())));
        byName.values().forEach(method -> builds.define(method.arguments().outlines()));
        byName.values().stream()
                .flatMap(method -> Stream.ofNullable(method.place()))
                .forEach(builds::declare);
    }
}
