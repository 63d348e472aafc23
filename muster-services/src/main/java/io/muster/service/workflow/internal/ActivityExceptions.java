package io.muster.service.workflow.internal;

import io.muster.bytecode.Classes;
import io.muster.codec.Failure;
import io.muster.codec.FailureCodec;
import io.muster.codec.JdkFailures;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.workflow.internal.bytecode.CatchClauses;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores the exceptions of one activity, and rebuilds them for workflow code that catches them. Thread-safe. */
final class ActivityExceptions {
    private static final int ENCODED_MAX = 8 << 10;
    private static final int SQL_STATE_MAX = 20;
    private static final TypeCodec<Fields> FIELDS = ServiceCodecs.of(Fields.class);

    private final Payloads payloads;
    private final Class<?> owner;
    private final List<Class<?>> declared;
    private final Map<Class<?>, FailureCodec> codecs = new ConcurrentHashMap<>();

    /**
     * What is needed to rebuild an exception, besides its class and message. The fields of an SQL exception are
     * separate, because the codec cannot reach them.
     */
    record Fields(Bytes encoded, @Nullable String sqlState, int errorCode) {}

    ActivityExceptions(Payloads payloads, Class<?> bean, Method method) {
        this.payloads = payloads;
        this.owner = bean;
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
        // Drops fields that are too large or unencodable. Class and message suffice to rebuild the exception.
        Bytes own = encoded == null || encoded.length > ENCODED_MAX ? Bytes.EMPTY : Bytes.of(encoded);
        Fields fields = thrown instanceof SQLException sql && sql.getSQLState() != null
                ? new Fields(own, Names.shown(sql.getSQLState(), SQL_STATE_MAX), sql.getErrorCode())
                : new Fields(own, null, 0);
        return fault.withThrown(Bytes.of(FIELDS.encode(fields)));
    }

    /** Rebuilds a stored exception if a catch clause of the calling code expects it; otherwise returns null. */
    @Nullable
    Exception expected(Fault fault) {
        Bytes thrown = fault.thrown();
        if (thrown == null) {
            return null;
        }
        Class<?> type = Classes.load(fault.type(), owner).orElse(null);
        if (type == null
                || !mayThrow(type)
                || !CatchClauses.expect(type, Replay.class, ActivityExceptions::isPlumbing)) {
            return null;
        }
        Exception copy = copy(
                type,
                fault,
                thrown.size() == 0
                        ? new Fields(Bytes.EMPTY, null, 0)
                        : Objects.requireNonNull(FIELDS.decode(thrown.array())));
        Throwable recorded = fault.recorded();
        if (copy != null && recorded != null) {
            copy.setStackTrace(recorded.getStackTrace());
            attach(copy, recorded.getCause());
        }
        return copy;
    }

    /** Sets the cause of a copy, or adds it as suppressed if the copy's class narrows or presets its cause. */
    private static void attach(Exception copy, @Nullable Throwable cause) {
        if (cause == null) {
            return;
        }
        try {
            if (copy.getClass().getMethod("getCause").getReturnType() == Throwable.class) {
                copy.initCause(cause);
            } else {
                copy.addSuppressed(cause);
            }
        } catch (IllegalStateException | NoSuchMethodException preset) {
            copy.addSuppressed(cause);
        }
    }

    private @Nullable Exception copy(Class<?> type, Fault fault, Fields fields) {
        Exception copy = fields.encoded().size() == 0
                ? null
                : rebuild(type, fields.encoded().array());
        copy = copy != null ? copy : rebuild(type, FailureCodec.withoutFields(fault.type(), fault.message()));
        try {
            boolean stateLost = fields.sqlState() != null
                    && !(copy instanceof SQLException sql && fields.sqlState().equals(sql.getSQLState()));
            if (stateLost && SQLException.class.isAssignableFrom(type)) {
                var constructor = SQLException.class.getConstructor(String.class, String.class, int.class);
                return (Exception) FailureCodec.construct(
                        type, constructor, fault.message(), fields.sqlState(), fields.errorCode());
            }
            if (copy == null && Classes.isOfJdk(type)) {
                // Such a class may compose its message from fields, which only its constructors can set.
                copy = (Exception) new JdkFailures(fault.message(), Map.of(), null, owner).create(type);
            }
            return copy != null
                    ? copy
                    : (Exception)
                            FailureCodec.construct(type, Throwable.class.getConstructor(String.class), fault.message());
        } catch (ReflectiveOperationException | RuntimeException notOnThisRuntime) {
            return copy;
        }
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

    private static boolean isPlumbing(Class<?> type) {
        return type.getNestHost() == RunContext.class || StackTraces.isPlumbing(type.getName());
    }
}
