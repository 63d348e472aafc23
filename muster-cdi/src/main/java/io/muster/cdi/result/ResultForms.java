package io.muster.cdi.result;

import io.muster.bytecode.Classes;
import io.muster.codec.ResultForm;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.TypeVariables;
import io.muster.scope.ReplayScope;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Chooses the form in which the results of a bean's method are encoded. */
public final class ResultForms {
    private static final String RESPONSE = "jakarta.ws.rs.core.Response";
    private static final Set<Class<?>> CONTAINERS =
            Set.of(Collection.class, List.class, ArrayList.class, Set.class, HashSet.class, Map.class, HashMap.class);

    private ResultForms() {}

    /**
     * Returns the form for a declared type. It has the problems of that type if no other form helps.
     *
     * @param bean the class whose loader finds the classes that a result names
     * @param encodable whether the declared type has a codec, whose bytes must then stay as they are
     */
    public static ResultForm of(Type type, Class<?> bean, boolean read, boolean encodable) {
        Class<?> raw = Resolved.erased(type).raw();
        // Compares names, because both APIs are optional. Each runtime has its own subclass of a health response.
        if (read && raw.getName().equals("org.eclipse.microprofile.health.HealthCheckResponse")) {
            return HealthResponse.form();
        }
        if (encodable) {
            return ResultForm.of(type, false);
        }
        if (raw.getName().equals(RESPONSE) || raw.getName().equals("jakarta.ws.rs.core.GenericEntity")) {
            return ofRest(type, bean);
        }
        Type[] arguments = type instanceof ParameterizedType generic
                ? generic.getActualTypeArguments()
                : new Type[] {Object.class};
        boolean untyped = Stream.of(arguments)
                .anyMatch(each -> each == Object.class || each.getTypeName().equals("?"));
        if (read && (raw == Stream.class || raw == Iterable.class)) {
            return new ResultForm(
                    new TypeVariables.Bound(List.class, null, List.of(arguments[0])),
                    untyped,
                    ResultForms::elements,
                    list -> raw == Stream.class ? ((List<?>) list).stream() : list);
        }
        return ResultForm.of(type, read && untyped && CONTAINERS.contains(raw));
    }

    /** Returns the response of a liveness check that could not run. It is UP, and has the reason in its data. */
    public static Object notChecked(String name, String reason) {
        return HealthResponse.notChecked(name, reason);
    }

    /** Returns the form of the response of a {@code WebApplicationException}, if Jakarta REST is present. */
    public static Optional<ResultForm> ofThrownResponse(Class<?> bean) {
        return Classes.load(RESPONSE, ResultForms.class).map(type -> ofRest(type, bean));
    }

    /**
     * Returns whether this thread applies an entry that an older version may have applied. Its result must then omit
     * the response of an exception and the type of a generic entity.
     */
    public static boolean omitsResponses() {
        ReplayScope scope = ReplayScope.current();
        return scope != null && !scope.allowsWork();
    }

    private static ResultForm ofRest(Type type, Class<?> bean) {
        try {
            return (ResultForm) Class.forName("io.muster.cdi.rest.RestResponse$Form")
                    .asSubclass(Supplier.class)
                    .getConstructor(Type.class, Class.class)
                    .newInstance(type, bean)
                    .get();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("muster-cdi cannot load its support for Jakarta REST", e);
        }
    }

    private static Object elements(Object result) {
        try (Stream<?> stream = result instanceof Iterable<?> all
                ? StreamSupport.stream(all.spliterator(), false)
                : (Stream<?>) result) {
            return stream.toList();
        }
    }
}
