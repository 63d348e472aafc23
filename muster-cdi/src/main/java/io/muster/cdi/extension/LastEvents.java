package io.muster.cdi.extension;

import io.muster.ClusterEvent;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.ObserverMethod;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Keeps the events of a stopping node from the beans that {@link ClosingCallers} destroys, and from their users. The
 * container would otherwise create those beans again. Thread-safe.
 */
final class LastEvents {
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    /** For each group that the observers know this node to lead, the event that ends its leadership. */
    private final Map<String, ClusterEvent> owed = new ConcurrentSkipListMap<>();

    private volatile Set<Class<?>> ended = Set.of();

    /** Ends the events of some bean classes. Their last ones tell them that this node leads no group. */
    void endFor(Set<Class<?>> beans, BeanManager container) {
        ended = beans;
        owed.values().forEach(event -> deliver(event, true, container));
    }

    /** If an observer of an event has ended, notifies the others and returns true. Otherwise the caller fires it. */
    boolean takes(Object event, BeanManager container) {
        if (event instanceof ClusterEvent.LeadershipAcquired(String group, long term, String node)) {
            owed.put(group, new ClusterEvent.LeadershipLost(group, term, node));
        } else if (event instanceof ClusterEvent.LeadershipLost lost) {
            owed.remove(lost.group());
        }
        if (ended.isEmpty() || container.resolveObserverMethods(event).stream().noneMatch(this::hasEnded)) {
            return false;
        }
        deliver(event, false, container);
        return true;
    }

    private boolean hasEnded(ObserverMethod<?> observer) {
        return ended.contains(observer.getBeanClass());
    }

    private void deliver(Object event, boolean toEnded, BeanManager container) {
        for (ObserverMethod<? super Object> observer : container.resolveObserverMethods(event)) {
            try {
                if (hasEnded(observer) == toEnded) {
                    observer.notify(event);
                }
            } catch (RuntimeException e) {
                LOG.log(
                        Level.WARNING,
                        "an observer of " + event.getClass().getName() + " failed",
                        Secrets.masked(e, SensitiveValues.in(event)));
            }
        }
    }
}
