package io.muster.duty;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, lock-free, multi-producer single-consumer queue that is drained in batches. An item that extends {@link
 * Item} is its own queue node, so offering it allocates nothing. A full or closed mailbox rejects an item, and the
 * producer must then notify any waiting caller.
 *
 * <p>It is implemented as a stack that the consumer takes whole and reverses. Each node stores its depth, so the bound
 * needs no separate counter.
 *
 * @param <T> type of the items
 */
public final class Mailbox<T> {
    /**
     * The base class of frequent items, such as calls. Such an item is in one mailbox at a time, and can be reused once
     * the consumer has it.
     */
    public abstract static class Item {
        private @Nullable Item below;
        private int depth;

        /** Creates an item that is in no mailbox. */
        protected Item() {}
    }

    private static final class Closed extends Item {}

    /** The queue node of an item that is not its own. */
    private static final class Carrier extends Item {
        private final Object item;

        Carrier(Object item) {
            this.item = item;
        }
    }

    private static final Item CLOSED = new Closed();
    private static final VarHandle TOP;

    static {
        try {
            TOP = MethodHandles.lookup().findVarHandle(Mailbox.class, "top", Item.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final int capacity;
    private final WakeSignal signal;
    private final Class<T> type;
    private volatile @Nullable Item top;
    // Items that a drain removed but did not deliver, because the consumer threw; oldest first.
    private @Nullable Item undelivered;

    /**
     * Creates an empty mailbox for up to {@code capacity} items. Producers use {@code signal} to wake the consumer
     * thread.
     */
    public Mailbox(Class<T> type, int capacity, WakeSignal signal) {
        if (capacity < 1) {
            throw new IllegalArgumentException("invalid mailbox capacity " + capacity);
        }
        this.type = type;
        this.capacity = capacity;
        this.signal = signal;
    }

    /**
     * Adds an item and wakes the consumer. Items from one thread are drained in the order in which they were offered.
     *
     * @param item the item, which belongs to the consumer if it is accepted
     * @return false if the mailbox is full or closed, in which case the item was not added
     */
    public boolean offer(T item) {
        boolean taken = offerWithoutWaking(item);
        if (taken) {
            signal.wakeIfWaiting();
        }
        return taken;
    }

    /**
     * Adds an item without waking the consumer, which finds it at its next wake-up or its last check before sleeping.
     *
     * @param item the item, which belongs to the consumer if it is accepted
     * @return false if the mailbox is full or closed, in which case the item was not added
     */
    public boolean offerWithoutWaking(T item) {
        Item self = item instanceof Item own ? own : new Carrier(item);
        while (true) {
            Item seen = top;
            int depth = seen == null ? 1 : seen.depth + 1;
            if (seen == CLOSED || depth > capacity) {
                return false;
            }
            self.below = seen;
            self.depth = depth;
            if (TOP.compareAndSet(this, seen, self)) {
                return true;
            }
        }
    }

    /** Wakes the consumer thread if it is waiting. Call this after adding items with {@link #offerWithoutWaking}. */
    public void wakeIfWaiting() {
        signal.wakeIfWaiting();
    }

    /**
     * Removes all items, passes them to {@code consumer} in arrival order, and returns their number. Only the consuming
     * thread calls this. The consumer may put an item that it has received back into the mailbox.
     */
    public int drain(Consumer<? super T> consumer) {
        Item seen = top;
        if (seen == null || seen == CLOSED) {
            return 0;
        }
        return deliver(reversed((Item) TOP.getAndSet(this, (Item) null)), consumer);
    }

    /**
     * Closes the mailbox and passes the remaining items to the consumer, including those left by a drain that threw.
     * Only the consuming thread calls this.
     */
    public void close(Consumer<? super T> consumer) {
        Item left = (Item) TOP.getAndSet(this, CLOSED);
        if (left != CLOSED) {
            Item rest = undelivered;
            undelivered = null;
            deliver(rest, consumer);
            deliver(reversed(left), consumer);
        }
    }

    private static @Nullable Item reversed(@Nullable Item newest) {
        Item oldest = null;
        for (Item next = newest; next != null; ) {
            Item below = next.below;
            next.below = oldest;
            oldest = next;
            next = below;
        }
        return oldest;
    }

    private int deliver(@Nullable Item oldest, Consumer<? super T> consumer) {
        int count = 0;
        for (Item next = oldest; next != null; count++) {
            Item above = next.below;
            next.below = null;
            try {
                consumer.accept(type.cast(next instanceof Carrier carrier ? carrier.item : next));
            } catch (RuntimeException | Error e) {
                undelivered = above;
                throw e;
            }
            next = above;
        }
        return count;
    }

    /** Returns whether there are no items to drain; always true after {@link #close}. */
    public boolean isEmpty() {
        Item seen = top;
        return seen == null || seen == CLOSED;
    }

    /** Returns whether {@link #close} has been called. */
    public boolean isClosed() {
        return top == CLOSED;
    }

    /** Returns the number of items at some moment during the call. */
    public int size() {
        Item seen = top;
        return seen == null ? 0 : seen.depth;
    }
}
