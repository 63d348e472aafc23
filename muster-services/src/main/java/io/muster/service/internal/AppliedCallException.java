package io.muster.service.internal;

import io.muster.Outcome;
import io.muster.ServiceException;

/** Thrown when a call to a service has taken effect, but the caller cannot get its result. */
public final class AppliedCallException extends ServiceException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception with the code and the message of {@code failure}.
     *
     * @param effect says what the call has changed
     */
    public AppliedCallException(String effect, ServiceException failure) {
        super(
                failure.code(),
                // The other reasons tell an HTTP client that its request was refused, or that it may repeat it.
                failure.reason() == Reason.CLOSED ? Reason.CLOSED : Reason.MISUSE,
                effect + ", but "
                        + failure.getMessage().substring(failure.code().length() + 1));
    }

    @Override
    public Outcome outcome() {
        return Outcome.APPLIED;
    }
}
