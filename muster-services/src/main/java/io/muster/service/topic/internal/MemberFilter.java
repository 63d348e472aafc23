package io.muster.service.topic.internal;

import io.muster.Member;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.UserFailures;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An application's predicate on members. If it throws, the member is not selected, and only the first failure is logged
 * as a warning. Thread-safe.
 */
final class MemberFilter {
    private final String topic;
    private final Predicate<? super Member> predicate;
    private final AtomicBoolean logged = new AtomicBoolean();

    MemberFilter(String topic, Predicate<? super Member> predicate) {
        this.topic = topic;
        this.predicate = predicate;
    }

    boolean selects(@Nullable Member member) {
        try {
            return member != null && predicate.test(member);
        } catch (Throwable e) {
            UserFailures.log(
                    logged.getAndSet(true) ? Level.DEBUG : Level.WARNING,
                    ServiceCodes.STREAM_CALLBACK_FAILED + " a predicate of topic '" + topic
                            + "' failed, so it excludes the node",
                    e);
            return false;
        }
    }
}
