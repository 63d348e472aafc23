package io.muster.cdi.extension.validation.flow;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A method together with the calls that lead to it. The analysis visits a method once per chain, so a helper can
 * receive state from one caller and a local copy from another. Equal chains are the same instance.
 */
public final class CallChain {
    private final @Nullable CallChain caller;
    /** The instruction of the caller that makes this call. */
    private final int calledAt;

    private final Class<?> type;
    private final String method;
    private final boolean reviewed;
    private final Map<Callee, CallChain> callees = new HashMap<>();

    /** One instruction of the last method in a chain. */
    public record Site(CallChain chain, int index) {
        /** Returns the calls that lead to this instruction, the outermost first, and then the instruction itself. */
        public List<Site> path() {
            List<Site> path = chain.calls();
            path.add(this);
            return path;
        }
    }

    private record Callee(int index, Class<?> type, String method, boolean reviewed) {}

    /**
     * Creates a chain.
     *
     * @param method the name and descriptor
     * @param reviewed whether non-determinism is accepted in this method and its callees
     */
    public CallChain(Class<?> type, String method, boolean reviewed) {
        this(null, -1, type, method, reviewed);
    }

    private CallChain(@Nullable CallChain caller, int calledAt, Class<?> type, String method, boolean reviewed) {
        this.caller = caller;
        this.calledAt = calledAt;
        this.type = type;
        this.method = method;
        this.reviewed = reviewed;
    }

    /** Returns this chain extended by the call at an instruction. */
    public CallChain then(int index, Class<?> owner, String callee, boolean calleeReviewed) {
        return callees.computeIfAbsent(
                new Callee(index, owner, callee, calleeReviewed),
                _ -> new CallChain(this, index, owner, callee, reviewed || calleeReviewed));
    }

    /** Returns the calls that lead to the last method, the outermost first. */
    public List<Site> calls() {
        return caller == null ? new ArrayList<>() : new Site(caller, calledAt).path();
    }

    public Class<?> type() {
        return type;
    }

    /** Returns the name and descriptor of the last method. */
    public String method() {
        return method;
    }

    /** Returns the name and descriptor of the first method. */
    String start() {
        return caller == null ? method : caller.start();
    }

    /** Returns the last method, or null if reflection does not know it. */
    public @Nullable Executable executable() {
        return ApplicationClasses.executable(type, method);
    }

    /** Returns the last method as the subject of a message. A constructor has the name of its class. */
    public String member() {
        return simpleName(type)
                + (executable() instanceof Method named ? "." + id(named, named.getParameterCount()) : "");
    }

    public boolean reviewed() {
        return reviewed;
    }

    public boolean contains(Class<?> owner, String callee) {
        return (type == owner && method.equals(callee)) || (caller != null && caller.contains(owner, callee));
    }

    /** Returns the chain for a message, such as {@code Orders.place -> Ids.next}. */
    @Override
    public String toString() {
        String name = method.startsWith("lambda$")
                ? "lambda"
                : simpleName(type) + "." + method.substring(0, method.indexOf('('));
        return caller == null ? name : caller + " -> " + name;
    }

    /** Returns the name of a class for a message. An anonymous class has no simple name. */
    public static String simpleName(Class<?> type) {
        return type.isAnonymousClass()
                ? type.getName().substring(type.getName().lastIndexOf('.') + 1)
                : type.getSimpleName();
    }

    /** Returns the method's name with the simple names of its first {@code parameters} parameter types. */
    public static String id(Method method, int parameters) {
        return Arrays.stream(method.getParameterTypes())
                .limit(parameters)
                .map(Class::getSimpleName)
                .collect(Collectors.joining(",", method.getName() + "(", ")"));
    }
}
