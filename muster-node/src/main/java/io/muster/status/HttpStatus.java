package io.muster.status;

import io.muster.AlreadyAppliedException;
import io.muster.CommandRejectedException;
import io.muster.GroupException;
import io.muster.IdempotencyConflictException;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.read.SessionTokenException;

/** The HTTP status of each {@link MusterException}. */
public final class HttpStatus {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int GONE = 410;
    private static final int CONTENT_TOO_LARGE = 413;
    private static final int SERVER_ERROR = 500;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    private HttpStatus() {}

    /** Returns the status for a failure. */
    public static int of(MusterException failure) {
        if (failure.outcome() == Outcome.UNKNOWN) {
            return GATEWAY_TIMEOUT;
        }
        if (failure instanceof ServiceException service) {
            return switch (service.reason()) {
                case INVALID -> BAD_REQUEST;
                case NOT_FOUND -> NOT_FOUND;
                case CONFLICT -> CONFLICT;
                case CLOSED -> GONE;
                case UNAVAILABLE -> UNAVAILABLE;
                case UNKNOWN -> GATEWAY_TIMEOUT;
                case MISUSE -> SERVER_ERROR;
            };
        }
        if (failure instanceof GroupException missing && missing.reason() == GroupException.Reason.GONE) {
            return NOT_FOUND;
        }
        if (failure instanceof IdempotencyConflictException
                || failure instanceof AlreadyAppliedException
                || failure.code().startsWith("MUSTER-06")) {
            return CONFLICT;
        }
        if (failure instanceof CommandRejectedException rejected) {
            return rejected.reason() == CommandRejectedException.Reason.TOO_LARGE ? CONTENT_TOO_LARGE : BAD_REQUEST;
        }
        if (failure instanceof SessionTokenException) {
            return BAD_REQUEST;
        }
        return failure.retryable() ? UNAVAILABLE : SERVER_ERROR;
    }
}
