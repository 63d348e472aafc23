package io.muster.service.topic.internal;

import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;

/** The reply to a {@link TopicCommand}. */
record TopicReply(Kind kind, long offset, String text) {
    static final TopicReply DONE = done(0);

    enum Kind {
        DONE,
        FULL,
        OTHER_TYPE,
        NOT_FOUND,
        TOO_LARGE
    }

    static TopicReply done(long offset) {
        return new TopicReply(Kind.DONE, offset, "");
    }

    static TopicReply refused(Kind kind, String text) {
        return new TopicReply(kind, 0, text);
    }

    /** Returns the offset, or throws the refusal. */
    long orThrow() {
        return switch (kind) {
            case DONE -> offset;
            case FULL -> throw new OverloadedException(text, Driver.IDLE, null);
            case OTHER_TYPE ->
                throw new ServiceException(ServiceCodes.OTHER_MESSAGE_TYPE, ServiceException.Reason.CONFLICT, text);
            case NOT_FOUND ->
                throw new ServiceException(ServiceCodes.NO_SUCH_TOPIC, ServiceException.Reason.NOT_FOUND, text);
            case TOO_LARGE ->
                throw new ServiceException(ServiceCodes.BEYOND_RETENTION, ServiceException.Reason.INVALID, text);
        };
    }
}
