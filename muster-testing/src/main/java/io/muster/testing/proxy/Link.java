package io.muster.testing.proxy;

import io.muster.testing.proxy.Shape.Flow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Controls the traffic in one direction between two endpoints, on all their connections, regardless of which side
 * connected. Settings can be changed at any time, and counters report their effect. Thread-safe.
 */
public final class Link {
    private final String name;
    /** Guards the state of this link and the queues of its {@link Pump}s. */
    final ReentrantLock lock = new ReentrantLock();

    final Condition changed = lock.newCondition();
    private final List<Pump> pumps = new ArrayList<>();
    private Shape shape = Shape.PASS;
    /** Observes the bytes that enter this link. */
    private volatile Consumer<byte[]> tap = _ -> {};

    /**
     * The number of bytes that may still pass before {@link #cutAfter} resets a connection, or -1 if no reset is
     * planned.
     */
    private long cutIn = -1;

    private long passed;
    private long held;
    private long vanished;
    private long resets;
    private long cuts;
    private @Nullable TcpProxy entrance;

    Link(String name) {
        this.name = name;
    }

    /**
     * Returns the name of this link, which consists of the names of its sender and receiver.
     *
     * @return a name such as {@code n1->n2}
     */
    public String name() {
        return name;
    }

    /**
     * Sets the proxy through which this link's sender connects to its receiver. The link uses that proxy to refuse new
     * connections and to accept them again.
     */
    void entrance(TcpProxy proxy) {
        entrance = proxy;
    }

    /**
     * Removes all faults: bytes pass without delay and new connections are accepted. Held bytes are delivered.
     * Connections that lost bytes are reset, because a TCP stream cannot continue with a gap.
     */
    public void pass() {
        List<Pump> torn = new ArrayList<>();
        change(_ -> {
            pumps.stream().filter(Pump::hasGap).forEach(torn::add);
            cutIn = -1;
            return Shape.PASS;
        });
        torn.forEach(Pump::reset);
        if (entrance != null) {
            entrance.listen();
        }
    }

    /**
     * Stops forwarding in this direction and queues the bytes until {@link #pass()}. Open connections stay open, and
     * new connections hang.
     */
    public void hold() {
        change(old -> old.with(Flow.HOLD));
    }

    /**
     * Silently discards all bytes sent in this direction until {@link #pass()}, like a firewall that drops packets.
     * Open connections stay open, and new connections hang.
     */
    public void vanish() {
        change(old -> old.with(Flow.VANISH));
    }

    /**
     * Delays every byte, preserving order.
     *
     * @param delay the minimum delay
     * @param jitter the maximum additional random delay
     */
    public void delay(Duration delay, Duration jitter) {
        change(old -> old.delayed(delay, jitter));
    }

    /**
     * Limits the throughput of each connection.
     *
     * @param bytesPerSecond the limit; 0 removes it
     */
    public void throttle(long bytesPerSecond) {
        change(old -> old.throttled(bytesPerSecond));
    }

    /**
     * Arranges for one connection to be reset after the given number of further bytes, so that the receiver is left
     * with a partial frame. The last of these bytes is sent separately, and the connection that carries it is the one
     * that is reset.
     *
     * @param bytes number of bytes that still pass in this direction
     */
    public void cutAfter(long bytes) {
        if (bytes < 0) {
            throw new IllegalArgumentException("invalid byte count: cannot cut after " + bytes + " bytes");
        }
        change(old -> {
            cutIn = bytes;
            return old;
        });
    }

    /**
     * Resets (RST) both ends of all open connections.
     *
     * @return the number of connections
     */
    public int reset() {
        List<Pump> open = open();
        open.forEach(Pump::reset);
        lock.lock();
        try {
            resets += open.size();
        } finally {
            lock.unlock();
        }
        return open.size();
    }

    /**
     * Closes this direction of all open connections. The receiver reads end of stream, further bytes from the sender
     * are discarded, and the other direction continues.
     *
     * @return the number of connections
     */
    public int halfClose() {
        List<Pump> open = open();
        change(old -> {
            open.forEach(Pump::halfClose);
            return old;
        });
        return open.size();
    }

    /**
     * Closes the proxy's listening socket until {@link #pass()} is called, so that new connections in this direction
     * are refused. Open connections keep working.
     */
    public void refuse() {
        TcpProxy proxy = entrance;
        if (proxy == null) {
            throw new IllegalStateException("no connections are opened in the direction " + name);
        }
        proxy.refuse();
    }

    /**
     * Shows an observer all bytes that enter this direction from now on.
     *
     * @param observer called with each chunk, in order within a connection, by one thread per connection
     */
    public void tap(Consumer<byte[]> observer) {
        tap = bytes -> observer.accept(bytes.clone());
    }

    void entered(byte[] bytes) {
        tap.accept(bytes);
    }

    private void change(UnaryOperator<Shape> next) {
        lock.lock();
        try {
            shape = next.apply(shape);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private List<Pump> open() {
        lock.lock();
        try {
            return List.copyOf(pumps);
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether a new connection can be established. */
    boolean flows() {
        lock.lock();
        try {
            return shape.flow() == Flow.PASS;
        } finally {
            lock.unlock();
        }
    }

    void add(Pump pump) {
        lock.lock();
        try {
            pumps.add(pump);
        } finally {
            lock.unlock();
        }
    }

    void remove(Pump pump) {
        lock.lock();
        try {
            pumps.remove(pump);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the current blocking, delay and throughput settings. The caller must hold {@link #lock}. */
    Shape shape() {
        return shape;
    }

    /**
     * Returns how many of the given bytes may pass before {@link #cutAfter} resets the connection. The caller must hold
     * {@link #lock}.
     */
    int beforeCut(int bytes) {
        return cutIn < 0 ? bytes : (int) Math.min(bytes, cutIn);
    }

    /** Adds to the count of bytes that this link has forwarded to the receiver. The caller must hold {@link #lock}. */
    void passed(int bytes) {
        passed += bytes;
        if (cutIn > 0) {
            cutIn -= bytes;
        }
    }

    /**
     * Counts the connection reset that {@link #cutAfter} requested, and clears the request so that it fires only once.
     * The caller must hold {@link #lock}.
     */
    void cut() {
        cutIn = -1;
        cuts++;
    }

    /**
     * Adds to the count of bytes that an injected fault has discarded on this link. The caller must hold {@link #lock}.
     */
    void vanished(int bytes) {
        vanished += bytes;
    }

    /**
     * Adds to the count of bytes that arrived while an injected fault had suspended forwarding. The caller must hold
     * {@link #lock}.
     */
    void held(int bytes) {
        held += bytes;
    }

    /**
     * The traffic and fault statistics for one direction between two endpoints.
     *
     * @param connections connections that are open now
     * @param passed bytes forwarded
     * @param waiting bytes received and not yet forwarded
     * @param held bytes received while a fault had suspended forwarding
     * @param vanished bytes discarded
     * @param resets connections that were reset by {@link #reset()}
     * @param cuts connections that were cut by {@link #cutAfter(long)}
     */
    public record Counts(int connections, long passed, long waiting, long held, long vanished, long resets, long cuts) {
        /**
         * Returns the number of bytes that injected faults have held back or discarded on this link.
         *
         * @return the sum of {@code held} and {@code vanished}
         */
        public long caught() {
            return held + vanished;
        }
    }

    /**
     * Returns this link's statistics: open connections, bytes forwarded, held back or discarded, and connections reset.
     *
     * @return a consistent snapshot of all counters
     */
    public Counts counts() {
        lock.lock();
        try {
            long waiting = pumps.stream().mapToLong(Pump::waiting).sum();
            return new Counts(pumps.size(), passed, waiting, held, vanished, resets, cuts);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String toString() {
        return name + " " + counts();
    }
}
