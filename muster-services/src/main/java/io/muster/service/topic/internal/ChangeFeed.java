package io.muster.service.topic.internal;

import io.muster.CommandRejectedException;
import io.muster.codes.ServiceCodes;
import io.muster.scope.ReplayScope;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.BacklogHandler;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * A change stream, which encodes the events of one class for a durable topic.
 *
 * @param topic the durable topic that gets the events
 * @param events the class of the events
 * @param type their codec
 */
public record ChangeFeed(String topic, Class<?> events, MessageType<Object> type) implements BacklogHandler.Feed {
    @Override
    public Backlog.Target target() {
        return new Backlog.Target(topic, type.name(), null);
    }

    @Override
    public boolean takes(Object event) {
        return events.isInstance(event);
    }

    @Override
    public @Nullable Bytes encode(Object event, long index) {
        ReplayScope entry = ReplayScope.current();
        boolean kept = entry != null && entry.keepsEvents();
        try {
            return kept ? type.encodeKeptEvent(event) : type.encodeEvent(event);
        } catch (CommandRejectedException e) {
            if (kept) {
                throw new UnstorableEventError(topic, e);
            }
            // An entry without the mark has dropped the event and answered the write, so its replay does too.
            Driver.LOG.log(
                    Level.ERROR,
                    ServiceCodes.EVENT_NOT_ENCODABLE + " topic '" + topic + "' misses an event of entry " + index + ": "
                            + e.getMessage());
            return null;
        }
    }
}
