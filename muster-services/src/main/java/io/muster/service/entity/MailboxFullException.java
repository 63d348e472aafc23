package io.muster.service.entity;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import java.time.Duration;
import java.util.Optional;

/** Thrown when an entity has too many best-effort calls. The call has not run, and a retry can succeed. */
public class MailboxFullException extends ServiceException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param entity the entity's type and id
     */
    public MailboxFullException(String entity) {
        super(
                ServiceCodes.MAILBOX_FULL,
                Reason.UNAVAILABLE,
                "the mailbox of " + entity + " is full: try again later, raise its size, or make the method persisted");
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Optional.of(Duration.ofMillis(100));
    }
}
