package io.muster.service.workflow.internal;

import io.muster.service.internal.Names;
import java.util.Objects;

/**
 * The stored form of an exception.
 *
 * @param type its class name
 * @param message its message, shortened to one line
 */
public record Fault(String type, String message) {
    /** The longest stored text about a failure. */
    public static final int TEXT_MAX = 1000;

    /** Returns the stored form of an exception. */
    public static Fault of(Throwable failure) {
        return new Fault(
                failure.getClass().getName(),
                Names.shown(Objects.requireNonNullElse(failure.getMessage(), ""), TEXT_MAX));
    }

    /** Returns the type and the message. */
    public String text() {
        return message.isEmpty() ? type : type + ": " + message;
    }
}
