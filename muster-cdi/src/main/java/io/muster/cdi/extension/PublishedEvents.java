package io.muster.cdi.extension;

import io.muster.Host;
import io.muster.NoQuorumException;
import io.muster.NotReadyException;
import io.muster.OverloadedException;
import io.muster.ReadTimeoutException;
import io.muster.cdi.EventsMissed;
import io.muster.cdi.extension.replica.EventQueue;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Fires the events that writes publish as CDI events, with one {@link EventQueue} for each group. */
final class PublishedEvents {
    private static final int CAUSES_MAX = 10;
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final Map<String, EventQueue> queues = new ConcurrentSkipListMap<>();
    private final LastEvents last;

    PublishedEvents(LastEvents last) {
        this.last = last;
    }

    /** Creates the queue of a group. */
    EventQueue queue(String group, BeanManager container) {
        // Only an observer of exactly EventsMissed counts, not an observer of Object such as a framework's.
        boolean reportsMissed = container.resolveObserverMethods(new EventsMissed(group)).stream()
                .anyMatch(observer -> observer.getObservedType() == EventsMissed.class);
        Event<Object> events = container.getEvent();
        EventQueue queue = new EventQueue(group, reportsMissed, event -> fire(group, events, event, container));
        queues.put(group, queue);
        return queue;
    }

    void start(Host host) {
        queues.values().forEach(queue -> queue.start(host));
    }

    /** Waits until the observers have had the events so far, or the limit has passed. */
    void awaitDelivery(Host host, Duration limit) {
        try {
            for (long left = limit.toMillis();
                    left > 0 && queues.values().stream().anyMatch(EventQueue::isDelivering);
                    left--) {
                host.sleep(Duration.ofMillis(1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tells the observers, on the calling thread, that the state of every group was replaced. */
    void fireMissed(BeanManager container) {
        queues.keySet().forEach(group -> fire(group, container.getEvent(), new EventsMissed(group), container));
    }

    void stop() {
        queues.values().forEach(EventQueue::stop);
    }

    private void fire(String group, Event<Object> events, Object event, BeanManager container) {
        try {
            if (last.takes(event, container)) {
                return;
            }
            var _ = events.fireAsync(event).exceptionally(failure -> {
                onFailure(group, event, failure);
                return event;
            });
            events.fire(event);
        } catch (Throwable e) {
            onFailure(group, event, e);
        }
    }

    private void onFailure(String group, Object event, Throwable failure) {
        LOG.log(
                Level.WARNING,
                "an observer of " + event.getClass().getName() + " failed",
                Secrets.masked(failure, SensitiveValues.in(event)));
        if (isUnavailable(failure)) {
            Objects.requireNonNull(queues.get(group)).reportAgain();
        }
    }

    /** CDI reports the exceptions of asynchronous observers as suppressed exceptions of one failure. */
    private static boolean isUnavailable(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .flatMap(each -> Stream.concat(Stream.of(each), Stream.of(each.getSuppressed())))
                .anyMatch(each -> each instanceof NotReadyException
                        || each instanceof NoQuorumException
                        || each instanceof ReadTimeoutException
                        || each instanceof OverloadedException);
    }
}
