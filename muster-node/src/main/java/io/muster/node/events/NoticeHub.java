package io.muster.node.events;

import io.muster.Subscriber;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import io.muster.node.threads.UnqueuedLock;
import io.muster.spi.ScreeningSubscriber;
import java.lang.System.Logger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the notices of one group to its subscribers.
 *
 * <p>The applier passes one batch per iteration. Each subscriber has its own bounded queue, and a thread only while
 * that queue is not empty. Thread-safe.
 *
 * <p>This class shares no queue with {@link EventHub}, because the two use different kinds of threads and handle
 * overflow differently. This class replaces a full queue by one reset, whereas {@code EventHub} drops and counts single
 * events.
 */
public final class NoticeHub {
    /**
     * The maximum number of notifications that may be queued for one subscriber. If more arrive, the queue is
     * discarded, and {@link Subscriber#reset} is called to tell the subscriber that notifications were lost.
     */
    static final int WAITING_MAX = 10_000;

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final String group;
    private final NodeEnvironment environment;
    private final ReentrantLock lock = new UnqueuedLock();
    // The current subscriptions. The list is copied on each change, so that the applier can iterate over it after
    // releasing the lock.
    private volatile List<Subscription> subscriptions = List.of();
    private long applied;
    // Whether a subscriber has asked the leader to send its commit index to the followers immediately. Only the applier
    // thread uses this field.
    private boolean announce;

    /**
     * A notification for subscribers: an object that the state machine published while applying a command, and the log
     * index of that command.
     */
    public record Notice(long index, Object value) {}

    /**
     * One element of a subscriber's queue: the notifications that the state machine published while applying entries up
     * to {@code index}. An empty list means that notifications may have been lost, and is delivered as a call of {@link
     * Subscriber#reset}.
     */
    private record Batch(long index, List<Notice> notices) {
        int weight() {
            return Math.max(1, notices.size());
        }
    }

    public NoticeHub(String group, NodeEnvironment environment) {
        this.group = group;
        this.environment = environment;
    }

    /** Returns the environment that supplies this node's threads and clocks. */
    public NodeEnvironment environment() {
        return environment;
    }

    /**
     * Subscribes to the notifications that the group's state machine publishes, and returns a handle that unsubscribes.
     * The subscriber runs with the context class loader of the thread that calls this method.
     */
    public AutoCloseable subscribe(Subscriber subscriber) {
        Subscription added = new Subscription(Objects.requireNonNull(subscriber, "subscriber"));
        lock.lock();
        try {
            List<Subscription> all = new ArrayList<>(subscriptions);
            all.add(added);
            subscriptions = all;
            added.add(new Batch(applied, List.of()));
        } finally {
            lock.unlock();
        }
        added.start();
        return added;
    }

    /**
     * Queues notifications for delivery to the subscribers. The thread that applies commands is the only caller, and
     * passes what the state machine published during a batch of entries.
     *
     * @param index the last applied index
     * @param notices the notifications published since the previous call; the list is copied
     */
    public void applied(long index, List<Notice> notices) {
        hand(index, notices, false);
    }

    /** Returns whether any subscriber on this node is currently waiting for notifications from the state machine. */
    public boolean isAwaited() {
        List<Subscription> all = subscriptions;
        for (int i = 0; i < all.size(); i++) {
            if (!(all.get(i).subscriber instanceof ScreeningSubscriber screening) || screening.isWaiting()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a subscriber has asked for the leader's commit index to be sent to the followers at once, and
     * clears that request. Only the thread that applies commands calls this.
     */
    public boolean takeAnnouncement() {
        boolean asked = announce;
        announce = false;
        return asked;
    }

    /**
     * Tells all subscribers that the group's whole state was replaced by the state at the given log index. Only the
     * thread that applies commands calls this.
     */
    public void reset(long index) {
        hand(index, List.of(), true);
    }

    private void hand(long index, List<Notice> notices, boolean reset) {
        List<Subscription> all;
        lock.lock();
        try {
            applied = index;
            all = subscriptions;
        } finally {
            lock.unlock();
        }
        if (notices.isEmpty() && !reset) {
            return;
        }
        for (Subscription each : all) {
            List<Notice> wanted = each.screen(notices);
            if (reset || !wanted.isEmpty()) {
                each.offer(new Batch(index, wanted));
            }
        }
    }

    /**
     * One subscriber and its queue of undelivered notifications. The lock of the enclosing {@code NoticeHub} guards the
     * queue.
     */
    private final class Subscription implements AutoCloseable {
        private final Subscriber subscriber;
        private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
        private final ArrayDeque<Batch> queue = new ArrayDeque<>();
        private final boolean system = SystemThreads.callerIsSystem(environment);
        private int waiting;
        private boolean delivering;
        private volatile boolean closed;

        Subscription(Subscriber subscriber) {
            this.subscriber = subscriber;
        }

        List<Notice> screen(List<Notice> notices) {
            if (!(subscriber instanceof ScreeningSubscriber screening)) {
                return List.copyOf(notices);
            }
            List<Notice> wanted = new ArrayList<>();
            for (Notice notice : notices) {
                switch (screening.screen(notice.value)) {
                    case DONE -> {}
                    case DELIVER -> wanted.add(notice);
                    case ANNOUNCE -> announce = true;
                }
            }
            return Collections.unmodifiableList(wanted);
        }

        void offer(Batch batch) {
            lock.lock();
            try {
                add(batch);
            } finally {
                lock.unlock();
            }
            start();
        }

        void add(Batch batch) {
            Batch next = batch;
            if (waiting >= WAITING_MAX) {
                queue.clear();
                waiting = 0;
                next = new Batch(batch.index, List.of());
            }
            queue.addLast(next);
            waiting += next.weight();
        }

        void start() {
            lock.lock();
            try {
                if (delivering || queue.isEmpty()) {
                    return;
                }
                delivering = true;
            } finally {
                lock.unlock();
            }
            if (system) {
                SystemThreads.CALLBACKS.run("muster-notices", this::deliverAll);
            } else {
                environment.runBlocking("muster-notices", this::deliverAll);
            }
        }

        private @Nullable Batch take() {
            lock.lock();
            try {
                Batch next = queue.pollFirst();
                delivering = next != null;
                waiting -= next == null ? 0 : next.weight();
                return next;
            } finally {
                lock.unlock();
            }
        }

        private void deliverAll() {
            Thread.currentThread().setContextClassLoader(classLoader);
            for (Batch batch = take(); batch != null; batch = take()) {
                if (batch.notices.isEmpty()) {
                    deliver(batch.index, null);
                }
                for (Notice notice : batch.notices) {
                    deliver(notice.index, notice.value);
                }
            }
        }

        private void deliver(long index, @Nullable Object notice) {
            if (closed) {
                return;
            }
            try {
                if (notice == null) {
                    subscriber.reset(index);
                } else {
                    subscriber.notice(index, notice);
                }
            } catch (Throwable e) {
                environment.rethrowIfFatal(e);
                CallbackFailures.log(
                        LOG,
                        "a subscriber of group " + group + " failed at index " + index,
                        Secrets.masked(e, SensitiveValues.in(notice)));
            }
            // The next call must not inherit an interrupt.
            Thread.interrupted();
        }

        @Override
        public void close() {
            lock.lock();
            try {
                closed = true;
                queue.clear();
                waiting = 0;
                subscriptions =
                        subscriptions.stream().filter(each -> each != this).toList();
            } finally {
                lock.unlock();
            }
        }
    }
}
