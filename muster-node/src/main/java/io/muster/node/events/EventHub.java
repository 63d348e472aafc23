package io.muster.node.events;

import io.muster.ClusterEvent;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.UnqueuedLock;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Delivers cluster events to listeners, in order, on a virtual thread.
 *
 * <p>A slow listener delays other listeners but never the event loop. When the queue is full, the oldest events are
 * replaced by one that counts them. Events are kept until the first listener registers.
 */
public final class EventHub {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int QUEUE = 1024;
    /**
     * The maximum number of events logged at INFO per second. Logging blocks the event loop, and thousands of groups
     * may publish an event at the same time.
     */
    private static final int LINES_MAX = 100;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final NodeEnvironment environment;
    private final ContainerContext context;
    private final List<Consumer<ClusterEvent>> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new UnqueuedLock();
    private final ArrayDeque<ClusterEvent> queue = new ArrayDeque<>();
    private final EventLines summary = new EventLines();
    private boolean delivering;
    private long dropped;
    private boolean droppedForListener;
    private volatile String self = "";
    private long secondBegan;
    private int lines;

    /** Creates a hub that calls its listeners in the given application server context. */
    public EventHub(NodeEnvironment environment, ContainerContext context) {
        this.context = context;
        this.environment = environment;
        this.secondBegan = environment.nanoTime();
    }

    /**
     * Adds a listener for cluster events, and returns a handle that removes it. The first listener also receives the
     * events that were queued while there was no listener.
     */
    public AutoCloseable listen(Consumer<ClusterEvent> listener) {
        listeners.add(listener);
        start();
        return () -> listeners.remove(listener);
    }

    /** Queues an event for the listeners, unless it concerns the catalog, which applications do not see. */
    public void publish(ClusterEvent event) {
        if (event.group().equals("muster-groups")) {
            return;
        }
        log(event);
        lock.lock();
        try {
            if (queue.size() == QUEUE) {
                queue.removeFirst();
                dropped++;
                droppedForListener |= !listeners.isEmpty();
            }
            queue.addLast(event);
        } finally {
            lock.unlock();
        }
        start();
    }

    /**
     * Sets this node's id and the names of the Raft groups that were declared at startup.
     *
     * <p>The names are used to recognize the groups of Muster's built-in services. To keep the log short, the hub logs
     * one summary message for all of these groups instead of one message per group.
     */
    public void describe(String node, List<String> names) {
        self = node;
        lock.lock();
        try {
            summary.groups(names);
        } finally {
            lock.unlock();
        }
    }

    private void log(ClusterEvent event) {
        int unlogged = 0;
        int line;
        String text;
        lock.lock();
        try {
            text = summary.of(event);
            long now = environment.nanoTime();
            if (now - secondBegan >= SECOND_NANOS) {
                secondBegan = now;
                unlogged = Math.max(0, lines - LINES_MAX);
                lines = 0;
            }
            line = text == null ? 0 : ++lines;
        } finally {
            lock.unlock();
        }
        if (unlogged > 0) {
            LOG.log(Level.INFO, unlogged + " more events than were logged");
        }
        if (text == null) {
            LOG.log(Level.DEBUG, event::toString);
        } else if (line <= LINES_MAX) {
            LOG.log(Level.INFO, text);
        }
    }

    private void start() {
        boolean start;
        lock.lock();
        try {
            start = !delivering && !queue.isEmpty() && !listeners.isEmpty();
            delivering |= start;
        } finally {
            lock.unlock();
        }
        if (start) {
            environment.run("muster-events", () -> context.run(this::deliver));
        }
    }

    private void deliver() {
        while (true) {
            ClusterEvent next;
            long lost;
            boolean missed;
            lock.lock();
            try {
                if (queue.isEmpty() || listeners.isEmpty()) {
                    delivering = false;
                    return;
                }
                next = queue.removeFirst();
                lost = dropped;
                dropped = 0;
                missed = droppedForListener;
                droppedForListener = false;
            } finally {
                lock.unlock();
            }
            if (lost > 0) {
                LOG.log(Level.WARNING, lost + " events dropped: a listener is too slow, or came late");
            }
            if (missed) {
                deliverToAll(new ClusterEvent.EventsDropped(next.group(), next.term(), self, lost));
            }
            deliverToAll(next);
        }
    }

    private void deliverToAll(ClusterEvent event) {
        for (Consumer<ClusterEvent> listener : listeners) {
            deliver(listener, event);
            // The next listener must not inherit an interrupt.
            Thread.interrupted();
        }
    }

    private static void deliver(Consumer<ClusterEvent> listener, ClusterEvent event) {
        try {
            listener.accept(event);
        } catch (Throwable e) {
            // Includes errors, so that other listeners and later events are not affected.
            CallbackFailures.log(LOG, "a listener failed on " + event, e);
        }
    }
}
