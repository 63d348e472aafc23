package io.muster.codec.msgpack;

import io.muster.Formerly;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a type or value cannot be encoded; nothing has been sent.
 *
 * <p>At deployment it names an unsupported type. At run time it names a value that breaks a rule that types cannot
 * express: a cycle or an undeclared subclass. {@link #path()} gives the location.
 *
 * <p>If the result of a command cannot be encoded, this exception is stored as the result. Its stored name and its
 * run-time messages are therefore replicated data, and must be the same in every version.
 */
@Formerly("io.muster.codec.NotEncodableException")
public final class NotEncodableException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    /**
     * The length beyond which no more field names are added to the path in the error message. For a cyclic value, the
     * path would otherwise repeat the same names up to the nesting limit.
     */
    private static final int PATH_MAX = 300;

    private final String path;
    private final String reason;
    private final String advice;
    private final boolean tooDeep;

    /**
     * Creates an exception that says which type or value cannot be encoded, why, and how to fix it.
     *
     * @param path the location, such as {@code Stock.receive: parameter order: Order.lines: List<Object>}
     * @param reason what is wrong
     * @param advice what to do about it
     */
    public NotEncodableException(String path, String reason, String advice) {
        this(path, reason, advice, null);
    }

    /** Creates an exception with a cause. */
    public NotEncodableException(String path, String reason, String advice, @Nullable Throwable cause) {
        this(path, reason, advice, cause, false);
    }

    // A subclass cannot stand for the depth, because the name of the class is stored.
    NotEncodableException(String path, String reason, String advice, @Nullable Throwable cause, boolean tooDeep) {
        super((path.isEmpty() ? "" : path + ": ") + reason + ". " + advice, cause);
        this.path = path;
        this.reason = reason;
        this.advice = advice;
        this.tooDeep = tooDeep;
    }

    /**
     * Converts an exception thrown while encoding or hashing into one that names {@code place}, the path of the value.
     * An I/O error of the underlying stream is rethrown unchanged, because the value is not at fault.
     */
    public static NotEncodableException of(String place, RuntimeException e) {
        if (e instanceof StreamFailedException failed) {
            throw failed;
        }
        if (e instanceof NotEncodableException known) {
            return known.within(place);
        }
        return new NotEncodableException(
                place,
                "the value does not match its declared type: " + e,
                "Pass what is declared, and do not change it",
                e);
    }

    /** Returns this exception with the enclosing location prepended to its path. */
    public NotEncodableException within(String place) {
        if (place.isEmpty() || path.length() > PATH_MAX) {
            return this;
        }
        return new NotEncodableException(
                path.isEmpty() ? place : place + ": " + path, reason, advice, getCause(), tooDeep);
    }

    /** Returns whether the value is nested too deeply, or has a cycle. */
    public boolean isTooDeep() {
        return tooDeep;
    }

    /**
     * Returns the path to the type or value that cannot be encoded, such as {@code Stock.receive: parameter order:
     * Order.lines}.
     */
    public String path() {
        return path;
    }

    /** Returns why the type or value cannot be encoded. */
    public String reason() {
        return reason;
    }
}
