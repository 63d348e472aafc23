package io.muster.apply;

import io.muster.ApplyHaltedException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when one write has made a replica's state unusable: it threw an {@link Error}, has a value that this node
 * cannot decode, or ran although the group has voided it. Unlike the other reasons to halt, this one can be overcome
 * without another build.
 */
public final class WriteFailedException extends ApplyHaltedException {

    private static final long serialVersionUID = 1L;

    private final String detail;
    private final transient @Nullable VoidDecision missed;

    /**
     * Creates the exception for the entry at {@code index}.
     *
     * @param detail names the write and what happened, without any of its data
     * @param missed the decision at that index if the replica has run its voided write, and otherwise null
     */
    public WriteFailedException(long index, String detail, @Nullable VoidDecision missed, @Nullable Throwable cause) {
        super(index, cause == null || cause.getMessage() == null ? detail : detail + ": " + cause.getMessage(), null);
        this.detail = detail;
        this.missed = missed;
        initCause(cause);
    }

    /** Returns the name of the write and what happened, without any of its data. */
    public String detail() {
        return detail;
    }

    /** Returns the decision that voids a write which this replica has run, or null if a write has thrown. */
    public @Nullable VoidDecision missed() {
        return missed;
    }
}
