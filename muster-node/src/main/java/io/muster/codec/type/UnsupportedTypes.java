package io.muster.codec.type;

import io.muster.platform.DeferredTypes;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.Calendar;
import java.util.Date;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.random.RandomGenerator;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/** The types that are deliberately unsupported, each with a recommended alternative. */
public final class UnsupportedTypes {
    /** The closing words of an error message, which explain how to store an unsupported type anyway. */
    public static final String ALTERNATIVES =
            "store it with @StoredAsJson or a ValueCodec; the manual's page types.md has the types and examples";

    /** Introduces the advice for a field that need not be state. */
    public static final String OR_MAKE = "; or make ";

    private static final String TRANSIENT = "Keep it out of state (transient), arguments and results";

    private UnsupportedTypes() {}

    /** Why a type is unsupported, and what to use instead. */
    public record Refusal(CodecProblem.Kind kind, String reason, String advice) {}

    /** Returns whether a class belongs to the Java platform, whose fields are closed to reflection. */
    public static boolean isPlatform(Class<?> type) {
        String name = type.getName();
        return name.startsWith("java.") || name.startsWith("javax.") || name.startsWith("jdk.");
    }

    /**
     * Returns why a class that has no built-in codec cannot be encoded, or null if its fields may be encoded by
     * reflection.
     */
    public static @Nullable Refusal of(Class<?> type) {
        if (Throwable.class.isAssignableFrom(type)) {
            return closed(type, "Throw it, or pass its message; a value cannot hold a stack trace");
        }
        if (!isPlatform(type)) {
            return DeferredTypes.isDeferred(type)
                    ? closed(type, "It stands for work that is not done yet: wait for it, and use its result")
                    : null;
        }
        if (type == Object.class) {
            return new Refusal(
                    CodecProblem.Kind.OPEN_TYPE, "Object can be any type", "Declare the actual type, or a sealed one");
        }
        String advice = advice(type);
        if (advice != null) {
            return closed(type, advice);
        }
        if (type.isInterface() || Modifier.isAbstract(type.getModifiers())) {
            return new Refusal(
                    CodecProblem.Kind.OPEN_TYPE,
                    type.getSimpleName() + " is open: any class may implement it",
                    adviceForOpen(type));
        }
        return closed(type, "Use another type, or " + ALTERNATIVES);
    }

    private static String adviceForOpen(Class<?> type) {
        if (type == Runnable.class || type.getPackageName().equals("java.util.function")) {
            return "Code cannot be stored. Keep listeners in a bean that is not replicated. To notify them on every"
                    + " node, call ApplyContext.publish(event) in the write, and observe the event in that bean. In"
                    + " place of other code, pass values";
        }
        return type == Iterable.class ? "Declare a Collection or a List" : "Declare a concrete type or a sealed one";
    }

    /** Returns what to use in place of a library's type that cannot be encoded. */
    public static String adviceForLibrary(Class<?> type) {
        Refusal refusal = of(type);
        if (refusal != null) {
            return refusal.advice();
        }
        if (type.getSimpleName().endsWith("Cache")) {
            return "Use a Map, because a cache evicts other entries on each node. For expiry, store"
                    + " Replayable.now() with each value, and remove old entries in a @ClusterScheduled write";
        }
        if (AutoCloseable.class.isAssignableFrom(type)) {
            return "A connection belongs to one node. Keep it in a bean that is not replicated, store its id, and"
                    + " reach it through ApplyContext.publish(event)";
        }
        return "Keep its data in a record of your own or in the JDK's collections, or write a ValueCodec for it";
    }

    private static Refusal closed(Class<?> type, String advice) {
        return new Refusal(CodecProblem.Kind.NOT_ENCODABLE, type.getName() + " has no encoding", advice);
    }

    private static @Nullable String advice(Class<?> type) {
        if (Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type)) {
            return "Use java.time.Instant or LocalDate";
        }
        if (type.getPackageName().equals("java.util.concurrent.atomic")) {
            return "Use a plain field: writes are applied one at a time";
        }
        if (Lock.class.isAssignableFrom(type)) {
            return "Remove it: writes are applied one at a time";
        }
        if (RandomGenerator.class.isAssignableFrom(type)) {
            return "Declare the field as Random and initialize it with Replayable.random(), or inject a"
                    + " @Deterministic RandomGenerator";
        }
        if (InstantSource.class.isAssignableFrom(type)) {
            return "Initialize the field with Replayable.clock(), and call withZone where you use it";
        }
        if (BaseStream.class.isAssignableFrom(type)) {
            return "Collect it into a List";
        }
        if (type == Class.class) {
            return "Use an enum or a string: classes are never loaded by a name from encoded data";
        }
        if (Thread.class.isAssignableFrom(type)
                || Executor.class.isAssignableFrom(type)
                || Future.class.isAssignableFrom(type)
                || AutoCloseable.class.isAssignableFrom(type)) {
            return TRANSIENT;
        }
        return null;
    }
}
