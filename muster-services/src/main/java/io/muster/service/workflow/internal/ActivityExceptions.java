package io.muster.service.workflow.internal;

import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.codec.MalformedValueException;
import io.muster.service.internal.Bytes;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores the exceptions of one activity, and rebuilds them for workflow code that catches them. Thread-safe. */
final class ActivityExceptions {
    private static final int ENCODED_MAX = 8 << 10;

    private final Payloads payloads;
    private final Class<?> owner;
    private final List<Class<?>> declared;
    private final Map<Class<?>, FailureCodec> codecs = new ConcurrentHashMap<>();

    ActivityExceptions(Payloads payloads, Method method) {
        this.payloads = payloads;
        this.owner = method.getDeclaringClass();
        this.declared = List.of(method.getExceptionTypes());
    }

    private boolean mayThrow(Class<?> type) {
        return RuntimeException.class.isAssignableFrom(type)
                || (Exception.class.isAssignableFrom(type)
                        && declared.stream().anyMatch(each -> each.isAssignableFrom(type)));
    }

    private FailureCodec codec(Class<?> type) {
        return codecs.computeIfAbsent(type, payloads::failures);
    }

    /** Returns the stored form of an exception that the activity's code has thrown. */
    Fault store(Throwable wrapped) {
        Throwable thrown = StackTraces.unwrap(wrapped);
        Fault fault = Fault.detailed(thrown);
        if (!mayThrow(thrown.getClass())) {
            return fault;
        }
        byte[] encoded;
        try {
            encoded = codec(thrown.getClass()).encode(thrown);
        } catch (RuntimeException | LinkageError unencodable) {
            encoded = null;
        }
        // Without its fields, the class and the shortened message still rebuild the exception.
        return fault.withThrown(encoded == null || encoded.length > ENCODED_MAX ? Bytes.EMPTY : Bytes.of(encoded));
    }

    /** Returns a copy of a stored exception if the calling code expects it, and otherwise null. */
    @Nullable
    Exception expected(Fault fault) {
        Bytes thrown = fault.thrown();
        if (thrown == null) {
            return null;
        }
        Class<?> type = CodeFingerprint.load(fault.type(), owner).orElse(null);
        if (type == null || !mayThrow(type) || !CatchClauses.expect(type)) {
            return null;
        }
        Exception copy = thrown.size() == 0 ? null : rebuild(type, thrown.array());
        copy = copy != null ? copy : rebuild(type, FailureCodec.withoutFields(fault.type(), fault.message()));
        Throwable recorded = fault.recorded();
        if (copy != null && recorded != null) {
            copy.setStackTrace(recorded.getStackTrace());
            try {
                copy.initCause(recorded.getCause());
            } catch (IllegalStateException constructorHasSetTheCause) {
                if (recorded.getCause() != null) {
                    copy.addSuppressed(recorded.getCause());
                }
            }
        }
        return copy;
    }

    private @Nullable Exception rebuild(Class<?> type, byte[] encoded) {
        try {
            return codec(type).decode(encoded) instanceof Failure.Rebuilt rebuilt
                    ? (Exception) rebuilt.exception()
                    : null;
        } catch (MalformedValueException fieldsHaveChanged) {
            return null;
        }
    }
}
