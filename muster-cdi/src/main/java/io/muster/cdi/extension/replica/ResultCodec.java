package io.muster.cdi.extension.replica;

import io.muster.ApplicationFailedException;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.result.ResultForms;
import io.muster.codec.CallerFailures;
import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.codec.RecentFailures;
import io.muster.codec.TypeCodec;
import io.muster.codec.UnknownFailure;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the result or exception of a write for the session table and the wire.
 *
 * <pre>
 * outcome = 0, value by the codec of the result type (nothing for void)
 *         | 1, exception by the codec of failures
 * </pre>
 */
public final class ResultCodec {
    private static final byte VALUE = 0;
    private static final byte FAILURE = 1;

    private ResultCodec() {}

    /** A suppressed exception that shows where the original of a rebuilt exception was thrown. */
    static final class AppliedException extends Exception {
        private static final long serialVersionUID = 1L;

        AppliedException(String where, long index) {
            super("thrown by " + where + " when index " + index + " was applied", null, false, false);
        }
    }

    /** The result of an asynchronous write that returned an incomplete stage, whose value would depend on timing. */
    public static final class IncompleteStageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public IncompleteStageException(String where) {
            super(where
                    + " returned a stage that is not complete; return completedStage(...), or a Uni of a ready item");
        }
    }

    /** Encodes the return value of a read, or the value of the stage that it returned. */
    static byte[] value(BeanMethod method, @Nullable Object returned) {
        return value(method, returned, thrown -> failureOfRead(method, thrown));
    }

    /** Encodes a return value, and uses {@code failed} to encode the exception of a failed stage. */
    static byte[] value(BeanMethod method, @Nullable Object returned, Function<Exception, byte[]> failed) {
        Object value = returned;
        if (returned instanceof CompletionStage<?> stage && method.invoker().isAsync()) {
            CompletableFuture<?> future = stage.toCompletableFuture();
            if (!future.isDone()) {
                return failure(method, new IncompleteStageException(method.where()));
            }
            try {
                value = future.join();
            } catch (CompletionException e) {
                return failed.apply(e.getCause() instanceof Exception cause ? cause : e);
            } catch (CancellationException e) {
                return failure(method, e);
            }
        }
        TypeCodec<Object> codec = method.result();
        try {
            if (codec != null && method instanceof BeanMethod.ReadMethod) {
                return tagged(VALUE, codec.encodeCopy(value));
            }
            return codec == null ? new byte[] {VALUE} : codec.encodeTagged(VALUE, value);
        } catch (NotEncodableException e) {
            // Every replica fails to encode the same value, so this failure is an ordinary result.
            return failure(method, e);
        }
    }

    /** Rethrows a JVM or linkage error that a stage has wrapped, because other replicas may not have had it. */
    static void rethrowLocalError(Exception thrown) {
        if (thrown instanceof CompletionException
                && thrown.getCause() instanceof Error error
                && (error instanceof VirtualMachineError || error instanceof LinkageError)) {
            throw error;
        }
    }

    /** Encodes what a method threw. */
    static byte[] failure(BeanMethod method, Throwable thrown) {
        return tagged(
                FAILURE,
                method.failures().encode(thrown, RestFailures.statusToStore(thrown), encodeResponse(method, thrown)));
    }

    /** Encodes what a read threw, with its stack trace and causes. */
    static byte[] failureOfRead(BeanMethod method, Throwable thrown) {
        return tagged(
                FAILURE,
                method.failures().withDetails(body(failure(method, thrown)), thrown, BeanMethod.Invoker.class));
    }

    private static byte @Nullable [] encodeResponse(BeanMethod method, Throwable thrown) {
        TypeCodec<Object> codec = method.responses();
        Object response = ResultForms.omitsResponses() ? null : RestFailures.response(thrown);
        if (codec == null || response == null) {
            return null;
        }
        try {
            return method instanceof BeanMethod.ReadMethod
                    ? codec.encodeCopy(response)
                    : codec.encodeInAnyOrder(response);
        } catch (RuntimeException e) {
            // Every replica fails on the same entity or header, or on a closed response. The status is still encoded.
            return null;
        }
    }

    private static @Nullable Object decodeResponse(BeanMethod method, byte[] body) {
        TypeCodec<Object> codec = method.responses();
        byte[] response = FailureCodec.response(body);
        if (codec == null || response == null) {
            return null;
        }
        try {
            return method instanceof BeanMethod.ReadMethod ? codec.decodeCopy(response) : codec.decode(response);
        } catch (MalformedValueException e) {
            // The entity has a class of another release. The status is still known.
            return null;
        }
    }

    private static byte[] body(byte[] outcome) {
        return Arrays.copyOfRange(outcome, 1, outcome.length);
    }

    private static byte[] tagged(byte tag, byte[] body) {
        byte[] bytes = new byte[body.length + 1];
        bytes[0] = tag;
        System.arraycopy(body, 0, bytes, 1, body.length);
        return bytes;
    }

    /**
     * Decodes the outcome of a write, and returns its value.
     *
     * @throws Throwable what the method threw, under its own type when that can be rebuilt
     */
    public static @Nullable Object open(BeanMethod method, byte[] outcome, long index) throws Throwable {
        return open(method, outcome, index, null);
    }

    /**
     * Decodes an outcome for the application's own caller.
     *
     * @param recorded what a replica knows of the write's exception, or null
     */
    public static @Nullable Object open(
            BeanMethod method, byte[] outcome, long index, RecentFailures.@Nullable Thrown recorded) throws Throwable {
        if (outcome.length == 0) {
            throw new IllegalStateException("the result of " + method.where() + " at index " + index + " is empty");
        }
        if (isFailure(outcome)) {
            throw failure(method, outcome, index, recorded);
        }
        TypeCodec<Object> codec = method.result();
        try {
            if (codec != null && method instanceof BeanMethod.ReadMethod) {
                return codec.decodeCopy(body(outcome));
            }
            return codec == null ? null : codec.decodeInSameOrder(outcome, 1);
        } catch (MalformedValueException e) {
            String done = method instanceof BeanMethod.WriteMethod ? " was applied at index " + index : " has run";
            throw new UnknownFailure(
                            FailureCodec.storedName(e),
                            method.where() + done
                                    + ", perhaps under another release, whose result this one cannot read: "
                                    + e.getMessage())
                    .exception(method instanceof BeanMethod.WriteMethod);
        } catch (NotEncodableException e) {
            throw FailureCodec.ofResult(e, method instanceof BeanMethod.WriteMethod);
        }
    }

    /** Returns whether an outcome is an exception of the application that {@link #open} cannot restore whole. */
    public static boolean isIncomplete(BeanMethod method, byte[] outcome) {
        if (!isFailure(outcome)) {
            return false;
        }
        byte[] body = body(outcome);
        FailureCodec.Summary summary = FailureCodec.summary(body);
        return method.failures().loses(summary.className())
                || (RestFailures.status(summary) != RestFailures.NONE && FailureCodec.response(body) == null);
    }

    /** Returns whether a replica keeps a copy of the exception behind an outcome, for the sake of its fields. */
    static boolean needsCopy(BeanMethod method, byte[] outcome) {
        FailureCodec.Summary summary = FailureCodec.summary(body(outcome));
        return isIncomplete(method, outcome)
                || (summary.className().startsWith("jakarta.") && RestFailures.status(summary) == RestFailures.NONE);
    }

    /** Whether the write has thrown. */
    public static boolean isFailure(byte[] outcome) {
        return outcome.length > 0 && outcome[0] == FAILURE;
    }

    private static Throwable failure(
            BeanMethod method, byte[] outcome, long index, RecentFailures.@Nullable Thrown recorded) {
        byte[] body = body(outcome);
        Throwable copy = recorded == null ? null : recorded.takeCopy();
        Throwable known;
        try {
            known = copy != null && isIncomplete(method, outcome)
                    ? copy
                    : method.failures().decode(body) instanceof Failure.Rebuilt own ? own.exception() : null;
        } catch (MalformedValueException e) {
            // Another release has given a field another type. The class and the message are still known.
            known = null;
        }
        FailureCodec.Summary summary = FailureCodec.summary(body);
        // The stored response shares nothing with the state, unlike that of a copy.
        known = RestFailures.restore(known, summary, decodeResponse(method, body));
        boolean writes = method instanceof BeanMethod.WriteMethod;
        Throwable thrown = new CallerFailures(
                        method.failures(), method.invoker().method().getDeclaringClass(), writes)
                .open(summary, known, copy, recorded == null ? FailureCodec.details(body) : recorded.details());
        if (writes && !(thrown instanceof ApplicationFailedException)) {
            thrown.addSuppressed(new AppliedException(method.where(), index));
        }
        return thrown;
    }
}
