package io.muster.codec;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.bytecode.Classes;
import io.muster.codec.msgpack.MalformedValueException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the exception that a caller gets, from the result of its call and the {@link FailureDetails}.
 *
 * @param owner the class of the method, whose loader finds the classes of the exceptions
 * @param applied whether the call is a write
 */
public record CallerFailures(FailureCodec codec, Class<?> owner, boolean applied) {
    /** The classes between the caller and this class. */
    private static final Pattern ROUTING = Pattern.compile(
            "io\\.muster\\.(codec|apply|node\\.client|cdi\\.extension|service\\.entity\\.internal)\\..*");

    /** Prints like an exception whose class cannot be instantiated here. */
    private static final class Substitute extends Exception {
        private static final long serialVersionUID = 1L;

        private final String className;

        Substitute(FailureDetails details) {
            super(details.message());
            this.className = details.className();
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // prints the name of the original class
        public String toString() {
            return getMessage() == null ? className : className + ": " + getMessage();
        }
    }

    /** Returns the exception for an encoded one, with its details if they are known or the bytes contain them. */
    public Throwable open(byte[] encoded, @Nullable FailureDetails details) {
        Throwable known;
        try {
            known = codec.decode(encoded) instanceof Failure.Rebuilt(Throwable exception) ? exception : null;
        } catch (MalformedValueException e) {
            // Another release has given a field another type. The class and the message are still known.
            known = null;
        }
        return open(
                FailureCodec.summary(encoded), known, null, details == null ? FailureCodec.details(encoded) : details);
    }

    /**
     * Returns the exception for the caller.
     *
     * @param known an instance of a declared class, or null
     * @param copy this replica's copy of the exception, or null
     */
    public Throwable open(
            FailureCodec.Summary summary,
            @Nullable Throwable known,
            @Nullable Throwable copy,
            @Nullable FailureDetails details) {
        if (applied && known instanceof MusterException inner && inner.outcome() == Outcome.DEFINITE) {
            // That outcome belongs to a call within the method, whose other changes stay.
            return new UnknownFailure(summary.className(), summary.message())
                    .exception(true)
                    .initCause(known);
        }
        if (details == null && known != null) {
            known.setStackTrace(callersFrames().toArray(StackTraceElement[]::new));
            return known;
        }
        Throwable thrown = build(
                details == null ? FailureDetails.of(summary) : details,
                known == null ? copy : known,
                details != null,
                callersFrames());
        if (known != null || (thrown instanceof Exception && !(thrown instanceof Substitute))) {
            return thrown;
        }
        Throwable wrapper = new UnknownFailure(summary.className(), summary.message()).exception(applied);
        return details == null ? wrapper : wrapper.initCause(thrown);
    }

    private static List<StackTraceElement> callersFrames() {
        return Stream.of(new Throwable().getStackTrace())
                .dropWhile(frame -> ROUTING.matcher(frame.getClassName()).matches())
                .toList();
    }

    private Throwable build(
            FailureDetails details, @Nullable Throwable given, boolean whole, List<StackTraceElement> caller) {
        Throwable cause = details.cause() == null ? null : build(details.cause(), null, true, caller);
        // The result lacks the text that the JVM has generated, and the fields of a class of the JDK.
        Throwable made = given == null || Classes.isOfJdk(given.getClass()) ? create(details, whole, cause) : null;
        made = made != null ? made : given != null ? given : new Substitute(details);
        made = cause == null ? made : withCause(made, cause);
        made.setStackTrace(
                Stream.concat(details.frames().stream(), caller.stream()).toArray(StackTraceElement[]::new));
        for (FailureDetails each : details.suppressed()) {
            made.addSuppressed(build(each, null, true, caller));
        }
        return made;
    }

    private @Nullable Throwable create(FailureDetails details, boolean whole, @Nullable Throwable cause) {
        // A name from the log is looked up only in the JDK, because the result may lack the fields of other classes.
        Class<?> type = Classes.load(details.className(), whole ? owner : Object.class)
                .filter(Throwable.class::isAssignableFrom)
                .orElse(null);
        if (type == null || details.own()) {
            return null;
        }
        if (Classes.isOfJdk(type)) {
            return new JdkFailures(details.message(), details.properties(), cause, owner).create(type);
        }
        try {
            FailureCodec single = details.fields().length == 0 ? null : codec.ofClass(type);
            if (single != null && single.decode(details.fields()) instanceof Failure.Rebuilt(Throwable exception)) {
                return exception;
            }
        } catch (MalformedValueException | LinkageError e) {
            // Another release has given a field another type. The class and the message are still known.
        }
        return FailureCopy.allocate(type, details.message());
    }

    /** Returns the exception with a cause. If its class does not allow that, the cause is added as suppressed. */
    @SuppressWarnings("ReferenceEquality") // a constructor may have taken this very object
    private static Throwable withCause(Throwable made, Throwable cause) {
        try {
            if (made.getCause() == cause) {
                return made;
            }
            if (made.getClass().getMethod("getCause").getReturnType().isInstance(cause)) {
                try {
                    return made.initCause(cause);
                } catch (IllegalStateException preset) {
                    return FailureCopy.of(made, (_, value) -> value).initCause(cause);
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            // The class extends one of the JDK that has fields, or overrides initCause.
        }
        made.addSuppressed(cause);
        return made;
    }
}
