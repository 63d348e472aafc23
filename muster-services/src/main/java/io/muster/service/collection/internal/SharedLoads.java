package io.muster.service.collection.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.Interruptions;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The loads that run on this node, which later callers for the same entry share. This class is thread-safe. */
final class SharedLoads {
    /** After this wait a caller loads by itself, so that a load that hangs does not block its key. */
    static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private static final Duration LOG_EVERY = Duration.ofMinutes(1);

    /** The causes of an exception can form a cycle. */
    private static final int CAUSES_MAX = 16;

    private final Host host;

    /** Each load has a thread, which bounds this map. */
    private final Map<Id, Load> running = new ConcurrentHashMap<>();

    private volatile long quietUntil;

    /** An entry of a collection with its stored type. */
    record Id(String name, String type, Bytes key) {}

    /**
     * What a load has produced.
     *
     * @param value null if the loader has returned null
     * @param since the version at which the load began
     * @param stored false if the key was removed during the load, or the store has failed
     * @param refusal why the store has failed, or null
     */
    record Result(
            @Nullable Bytes value,
            long since,
            boolean stored,
            @Nullable MusterException refusal) {}

    /** A load that began at the version {@code since}. It completes with null if it has nothing to share. */
    record Load(long since, Thread thread, CompletableFuture<@Nullable Result> result) {
        private boolean serves(DataQuery.Found miss) {
            // A loader that asks for its own key must not wait for itself.
            return miss.removed() <= since && !thread.equals(Thread.currentThread());
        }
    }

    SharedLoads(Host host) {
        this.host = host;
        this.quietUntil = host.nanoTime();
    }

    @Nullable
    Load find(Id id) {
        return running.get(id);
    }

    /**
     * Returns the result of a load that began after the last removal of the entry. If none runs, it runs {@code
     * loader}.
     *
     * @param earlier the load that ran before the read, which may have ended since
     * @param miss the linearizable read that has missed the entry
     */
    Result share(Id id, @Nullable Load earlier, DataQuery.Found miss, Supplier<Result> loader) {
        long deadline = Waits.deadline(host, WAIT_MAX);
        Load own = new Load(miss.number(), Thread.currentThread(), new CompletableFuture<>());
        Result shared = earlier != null && earlier.serves(miss) ? await(earlier, deadline) : null;
        while (shared == null) {
            boolean waits = Waits.left(host, deadline).isPositive();
            Load load = running.merge(id, own, (other, mine) -> waits && other.serves(miss) ? other : mine);
            shared = load.equals(own) ? run(id, own, loader) : await(load, deadline);
        }
        return shared;
    }

    private Result run(Id id, Load load, Supplier<Result> loader) {
        Result result = null;
        RuntimeException failure = null;
        try {
            result = loader.get();
            return result;
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        } finally {
            running.remove(id, load);
            // An interrupt concerns only this caller, so another one takes the load over.
            boolean interrupted = Thread.currentThread().isInterrupted() || wrapsInterrupt(failure);
            if (failure != null && !interrupted) {
                load.result().completeExceptionally(failure);
            } else {
                load.result().complete(interrupted ? null : result);
            }
        }
    }

    private static boolean wrapsInterrupt(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(InterruptedException.class::isInstance);
    }

    private @Nullable Result await(Load load, long deadline) {
        try {
            return Waits.done(host, load.result(), Waits.left(host, deadline))
                    ? Waits.<@Nullable Result>result(load.result())
                    : null;
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("the load of another caller");
        }
    }

    /** Logs that a cache has not stored a value, at most once a minute. */
    void logRefusal(String name, MusterException refusal) {
        if (!Waits.left(host, quietUntil).isPositive()) {
            quietUntil = Waits.deadline(host, LOG_EVERY);
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.LOAD_NOT_STORED + " a loaded value of '" + name + "' was returned, but not stored: "
                            + refusal.getMessage());
        }
    }
}
