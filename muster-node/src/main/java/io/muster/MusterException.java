package io.muster;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The base class of exceptions for failed calls and rejected startups. Other modules may add subclasses, each in its
 * own range of error codes.
 *
 * <p>Base decisions on the accessors, not on the message: {@link #outcome()} tells whether the command may have been
 * applied, and {@link #retryable()} whether a retry can succeed. A retry after an unknown outcome must use the same
 * {@link #commandId()} or idempotency key; the command is then applied at most once.
 */
public class MusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final Outcome outcome;
    private final boolean retryable;
    private final @Nullable CommandId commandId;

    @SuppressWarnings("UnusedVariable") // the internal class RefusalKind reads and writes it
    private transient @Nullable Object kind;

    /**
     * Creates an exception whose message starts with its error code.
     *
     * @param code the unique error code, such as {@code MUSTER-0102}
     * @param outcome whether the command may have been applied
     * @param retryable whether a retry can succeed, here or on another node
     * @param text what happened, where, and what to do
     * @param commandId the id of the logical call, or null for reads and startup failures
     */
    protected MusterException(
            String code, Outcome outcome, boolean retryable, String text, @Nullable CommandId commandId) {
        super(code + " " + text + (commandId == null ? "" : " [command " + commandId + "]"));
        this.code = code;
        this.outcome = outcome;
        this.retryable = retryable;
        this.commandId = commandId;
    }

    /**
     * Returns the error code, followed by what happened, where, and what to do.
     *
     * @return never null
     */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** {@return the error code, such as {@code MUSTER-0102}, as listed in the error reference} */
    public String code() {
        return code;
    }

    /** {@return the outcome, which tells whether the command may have been applied} */
    public Outcome outcome() {
        return outcome;
    }

    /**
     * Returns whether a retry with the same command id or idempotency key can succeed later or on another node.
     *
     * @return false if a retry fails in the same way
     */
    public boolean retryable() {
        return retryable;
    }

    /**
     * Returns the id of the failed write's command, which is the same for all its retries.
     *
     * @return the id; empty for reads, startup failures and calls rejected before they had an id
     */
    public Optional<CommandId> commandId() {
        return Optional.ofNullable(commandId);
    }

    /** {@return the log index that the failure concerns, or 0 if there is none} */
    public long index() {
        return 0;
    }

    /** {@return the time to wait before a retry, or empty if unknown} */
    public Optional<Duration> retryAfter() {
        return Optional.empty();
    }
}
