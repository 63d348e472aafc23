package io.muster.discovery;

import io.muster.codes.NodeCodes;
import io.muster.transport.Lookup;
import io.muster.transport.PeerAddress;
import io.muster.transport.Resolver;
import io.muster.wire.LinkFrames;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Periodically discovers peer addresses from a
 * {@link DiscoverySource}. The addresses have no node ids; the handshake identifies each node, including this
 * one.
 *
 * <p>Addresses are only hints. If a lookup fails or returns nothing, the known addresses are kept. One thread owns an
 * instance and calls {@link #poll}; lookups run one at a time on a separate thread.
 */
public final class Discovery {
    /** The maximum number of discovered addresses; any others are ignored. */
    public static final int ADDRESSES_MAX = 256;

    private static final Comparator<PeerAddress> ORDER =
            Comparator.comparing(PeerAddress::host).thenComparingInt(PeerAddress::port);

    private final String name;
    private final Lookup.Query<PeerAddress> query;
    private final long pauseNanos;
    private final Runnable whenAnswered;
    private @Nullable Lookup<PeerAddress> lookup;
    private boolean asked;
    private long askAt;
    private final LongAdder lookups = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private volatile List<PeerAddress> known = List.of();
    private String failure = "";

    Discovery(String name, Lookup.Query<PeerAddress> query, Duration pause, Runnable whenAnswered) {
        if (pause.compareTo(Duration.ZERO) <= 0) {
            throw new IllegalArgumentException("muster.discovery.poll-interval: " + pause + " is not positive");
        }
        this.name = name;
        this.query = query;
        this.pauseNanos = pause.toNanos();
        this.whenAnswered = whenAnswered;
    }

    /**
     * Creates a discovery that resolves a DNS name and combines each address with the given port. The first lookup
     * starts at the first {@link #poll}.
     *
     * @param pause the time between lookups
     * @param whenAnswered called on another thread after each lookup, to wake the polling thread
     */
    public static Discovery byName(String name, int port, Duration pause, Resolver resolver, Runnable whenAnswered) {
        if (name.isBlank() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "muster.discovery.dns: '" + name + ":" + port + "' needs a host name and a port of 1-65535");
        }
        Lookup.Query<PeerAddress> all = () -> resolver.resolve(name).stream()
                .map(address -> PeerAddress.unnamed(address.getHostAddress(), port))
                .toList();
        return new Discovery(name, all, pause, whenAnswered);
    }

    /**
     * Starts a lookup if one is due, and collects its result if it has finished. Never blocks.
     *
     * @return the sorted addresses if they have changed since the last call, and otherwise null
     */
    public @Nullable List<PeerAddress> poll(long nowNanos) {
        if (lookup == null && (!asked || nowNanos - askAt >= 0)) {
            asked = true;
            lookups.increment();
            askAt = nowNanos + pauseNanos;
            lookup = Lookup.start(name, query, whenAnswered);
        }
        Lookup<PeerAddress> running = lookup;
        List<PeerAddress> found = running == null ? null : running.found();
        if (running == null || found == null) {
            return null;
        }
        lookup = null;
        if (!running.failure().isEmpty()) {
            failures.increment();
            if (failure.isEmpty()) {
                System.getLogger("io.muster.discovery")
                        .log(
                                Level.WARNING,
                                NodeCodes.DISCOVERY_FAILED + " discovery failed, and the known addresses stay in use: "
                                        + LinkFrames.printable(running.failure()));
            }
        }
        failure = running.failure();
        // Sort, because DNS resolvers rotate the order of their answers.
        List<PeerAddress> next =
                found.stream().distinct().sorted(ORDER).limit(ADDRESSES_MAX).toList();
        if (next.isEmpty() || next.equals(known)) {
            return null;
        }
        known = next;
        return next;
    }

    /** Returns the sorted addresses from the last lookup that found any. */
    public List<PeerAddress> addresses() {
        return known;
    }

    /** Returns the error message of the last lookup, or an empty string if it succeeded. */
    public String failure() {
        return failure;
    }

    /**
     * Returns the gauges for the numbers of known addresses, lookups and failed lookups, by metric name. Any thread may
     * read them.
     */
    public Map<String, LongSupplier> gauges() {
        return Map.of(
                "muster_discovery_addresses",
                () -> known.size(),
                "muster_discovery_lookups_total",
                lookups::sum,
                "muster_discovery_failures_total",
                failures::sum);
    }
}
