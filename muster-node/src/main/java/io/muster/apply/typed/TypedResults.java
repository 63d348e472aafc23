package io.muster.apply.typed;

import io.muster.ApplicationFailedException;
import io.muster.codec.CallerFailures;
import io.muster.codec.FailureCodec;
import io.muster.codec.FailureDetails;
import io.muster.codec.RecentFailures;
import io.muster.codec.TypeCodec;
import io.muster.codec.UnknownFailure;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes what one method of a state machine returns or throws: a tag byte, followed by the value (0) or the exception
 * (1). Thread-safe.
 *
 * @param owner the class of the state machine
 * @param values the codec of the values, or null if their type is {@link Void}
 */
record TypedResults(Class<?> owner, @Nullable TypeCodec<Object> values, FailureCodec failures) {
    private static final byte VALUE = 0;
    private static final byte FAILURE = 1;

    /** Returns the exceptions that some methods of a class and its superclasses declare. */
    static List<Class<?>> thrown(Class<?> type, Predicate<Method> wanted) {
        List<Class<?>> declared = new ArrayList<>();
        for (Class<?> c = type; c != null; c = c.getSuperclass()) {
            for (Method method : c.getDeclaredMethods()) {
                boolean counts = !method.isBridge() && wanted.test(method);
                for (Class<?> exception : counts ? method.getExceptionTypes() : new Class<?>[0]) {
                    if (exception != Exception.class && exception != Throwable.class && !declared.contains(exception)) {
                        declared.add(exception);
                    }
                }
            }
        }
        return declared;
    }

    /** Encodes a value. One that cannot be encoded becomes a failure. */
    byte[] value(@Nullable Object value) {
        try {
            return values == null ? new byte[] {VALUE} : values.encodeTagged(VALUE, value);
        } catch (NotEncodableException e) {
            return failure(e);
        }
    }

    /**
     * Encodes the answer of a query. It is not stored, so unlike a result it keeps the order of a sorted collection.
     */
    byte[] copy(@Nullable Object value) {
        try {
            return tagged(VALUE, values == null ? new byte[0] : values.encodeCopy(value));
        } catch (NotEncodableException e) {
            return failure(e);
        }
    }

    /** Like {@link #open}, for what {@link #copy} has encoded. */
    @Nullable
    Object openCopy(byte[] bytes) {
        return open(bytes, false, null);
    }

    static boolean isFailure(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == FAILURE;
    }

    byte[] failure(Throwable thrown) {
        return tagged(FAILURE, failures.encode(thrown));
    }

    /** Encodes the exception of a query, with its stack trace. */
    byte[] failureOfQuery(Throwable thrown) {
        return tagged(FAILURE, failures.withDetails(failures.encode(thrown), thrown, TypedQueries.class));
    }

    private static byte[] tagged(byte tag, byte[] body) {
        byte[] bytes = new byte[body.length + 1];
        bytes[0] = tag;
        System.arraycopy(body, 0, bytes, 1, body.length);
        return bytes;
    }

    /**
     * Returns the value that any node has encoded, or throws the exception, even a checked one.
     *
     * @throws ApplicationFailedException if the exception cannot be rebuilt
     */
    @Nullable
    Object open(byte[] bytes, RecentFailures.@Nullable Thrown thrown) {
        return open(bytes, true, thrown == null ? null : thrown.details());
    }

    private @Nullable Object open(byte[] bytes, boolean applied, @Nullable FailureDetails details) {
        Throwable failure;
        try {
            if (bytes.length > 0 && bytes[0] == VALUE) {
                return values == null
                        ? null
                        : applied ? values.decodeInSameOrder(bytes, 1) : values.decodeCopy(body(bytes));
            }
            failure = isFailure(bytes)
                    ? new CallerFailures(failures, owner, applied).open(body(bytes), details)
                    : new UnknownFailure(
                                    owner.getName(),
                                    "its result has an unknown format; another node may run a different version")
                            .exception(applied);
        } catch (NotEncodableException | MalformedValueException e) {
            throw FailureCodec.ofResult(e, applied);
        }
        throw TypedResults.<RuntimeException>rethrow(failure);
    }

    private static byte[] body(byte[] bytes) {
        return Arrays.copyOfRange(bytes, 1, bytes.length);
    }

    /** Throws an exception without wrapping it, even if it is checked, so that callers can catch its original type. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <E extends Throwable> E rethrow(Throwable exception) throws E {
        throw (E) exception;
    }
}
