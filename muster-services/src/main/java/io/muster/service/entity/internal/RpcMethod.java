package io.muster.service.entity.internal;

import io.muster.ApplicationFailedException;
import io.muster.CommandRejectedException;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.CallerFailures;
import io.muster.codec.FailureCodec;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.builds.Unreadable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A checked {@link Rpc} method with its codecs.
 *
 * @param name its stored name
 * @param method the method of the interface
 * @param rpc its annotation
 * @param component the index of the entity's object that implements it
 * @param arguments the codec of its arguments
 * @param result the codec of its result or of the elements of its stream; null if it is void
 * @param failures the codec of its exceptions
 * @param transactional whether its implementation has {@code @Transactional}
 * @param place the stored calls and results; null if the method is not persisted
 */
record RpcMethod(
        String name,
        Method method,
        Rpc rpc,
        int component,
        ArgumentsCodec arguments,
        @Nullable TypeCodec<Object> result,
        FailureCodec failures,
        boolean transactional,
        @Nullable StoredPlace place) {
    /** The maximum encoded size of a call's arguments, a result, a stream element or a saved state. */
    static final int BYTES_MAX = 256 << 10;

    static Bytes bounded(byte[] bytes, String what, Object whose) {
        if (bytes.length > BYTES_MAX) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.TOO_LARGE,
                    bytes.length + " bytes for the " + what + " of " + whose + ", and the limit is " + BYTES_MAX
                            + ": keep large values in a database and pass their keys",
                    null);
        }
        return Bytes.of(bytes);
    }

    boolean streams() {
        return method.getReturnType() == Stream.class;
    }

    boolean declares(Throwable thrown) {
        return thrown instanceof Exception
                && Stream.of(method.getExceptionTypes()).anyMatch(type -> type.isInstance(thrown));
    }

    /**
     * Throws {@link Unreadable} if this node would misread the stored calls or results. Otherwise records this node's
     * types for them.
     */
    void beforeCall(Builds builds) {
        if (place != null) {
            builds.beforeWrite(place);
        }
    }

    Bytes encodeArguments(@Nullable Object[] values) {
        try {
            return bounded(arguments.encode(values), "arguments", name);
        } catch (NotEncodableException e) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.NOT_ENCODABLE, String.valueOf(e.getMessage()), null);
        }
    }

    /**
     * Returns the decoded arguments, or null if they are malformed.
     *
     * @throws Unreadable if this node would misread them, or lose a part of them
     */
    @Nullable
    Object @Nullable [] requireWhole(Builds builds, Bytes encoded) {
        beforeCall(builds);
        try {
            return builds.read(() -> arguments.decode(encoded.array()));
        } catch (MalformedValueException notNewer) {
            // The call will decode the arguments again, and then fail.
            return null;
        }
    }

    Bytes encodeResult(@Nullable Object value) {
        return result == null ? Bytes.EMPTY : bounded(result.encode(value), "result", name);
    }

    @Nullable
    Object decodeResult(Bytes bytes) {
        try {
            return result == null ? null : result.decode(bytes.array());
        } catch (MalformedValueException e) {
            throw FailureCodec.ofResult(e, true);
        }
    }

    Bytes encodeFailure(Throwable thrown) {
        try {
            return bounded(failures.encode(thrown), "exception", name);
        } catch (RuntimeException | LinkageError | StackOverflowError unencodable) {
            return Bytes.of(
                    failures.encode(new IllegalStateException(Names.shown(UserFailures.describe(thrown), 1000))));
        }
    }

    /** Encodes an exception with its stack trace and causes, for a reply that is not stored. */
    Bytes encodeFailureWithDetails(Throwable thrown) {
        return Bytes.of(failures.withDetails(encodeFailure(thrown).array(), thrown, Activation.class));
    }

    Throwable decodeFailure(Bytes bytes) {
        Throwable thrown = new CallerFailures(failures, method.getDeclaringClass(), true).open(bytes.array(), null);
        // An Error has been wrapped by reflection, and the caller's proxy could not throw that checked exception.
        return thrown instanceof InvocationTargetException
                        && !List.of(method.getExceptionTypes()).contains(InvocationTargetException.class)
                ? new ApplicationFailedException(thrown.getClass().getName(), thrown.getMessage()).initCause(thrown)
                : thrown;
    }
}
