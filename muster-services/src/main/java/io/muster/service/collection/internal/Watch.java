package io.muster.service.collection.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.Subscriber;
import io.muster.codec.view.SensitiveValues;
import io.muster.codes.ServiceCodes;
import io.muster.service.collection.Change;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns the notices of one collection into changes for one watcher.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
final class Watch<K, V> implements Subscriber {
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final Duration POLL_EVERY = Duration.ofMillis(200);

    private final DataAccess access;

    /** The one key that is watched, or null for all. */
    private final @Nullable Bytes only;

    private final Function<Bytes, K> keys;
    private final Element<V> values;
    private final Consumer<Change<K, V>> watcher;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** The version of the last reported {@code Change.Reset}. Changes up to this version are not reported again. */
    private long covered;

    /**
     * Set once this node has lacked a required claim. The watch then reports nothing more, because it has missed
     * changes.
     */
    private boolean refused;

    private Watch(Slots<V> slots, @Nullable Bytes only, Function<Bytes, K> keys, Consumer<Change<K, V>> watcher) {
        this.access = slots.access().at(Consistency.LOCAL);
        this.only = only;
        this.keys = keys;
        this.values = slots.values();
        this.watcher = Objects.requireNonNull(watcher, "watcher");
    }

    /** Ends a watch. */
    interface Handle extends AutoCloseable {
        @Override
        void close();
    }

    static <K, V> Handle start(
            Slots<V> slots, @Nullable Bytes only, Function<Bytes, K> keys, Consumer<Change<K, V>> watcher) {
        Watch<K, V> watch = new Watch<>(slots, only, keys, watcher);
        DataAccess access = slots.access();
        access.stored().beforeRead();
        if (access.group().onClient()) {
            access.guard().refresh(access.name());
            access.guard().check(access.name());
            access.group().host().start("muster-watch", watch::follow);
            return () -> watch.closed.set(true);
        }
        access.guard().check(access.name());
        // Registers the watch before the content is first read, so that every later change publishes a notice.
        access.table().watch(access.name(), 1);
        Runnable unsubscribe = access.group().subscribe(watch);
        return () -> {
            if (watch.closed.compareAndSet(false, true)) {
                access.table().watch(access.name(), -1);
                unsubscribe.run();
            }
        };
    }

    /** Runs a client's watch: polls the leader's {@link ChangeFeed} until the watch is closed or the client stops. */
    private void follow() {
        ChangeFeed.Position position = ChangeFeed.Position.NONE;
        try {
            while (!closed.get() && !refused) {
                // Clears the interrupt flag, which a watcher may have left set.
                Thread.interrupted();
                Optional<ChangeFeed.Batch> batch =
                        access.reads().feed().poll(new ChangeFeed.Poll(access.name(), only, position));
                if (batch.isPresent()) {
                    position = batch.get().end();
                    deliver(batch.get());
                }
                if (batch.isEmpty() || batch.get().changes().isEmpty()) {
                    Waits.doneUninterruptibly(access.group().host(), new CompletableFuture<>(), POLL_EVERY);
                }
            }
        } catch (NotReadyException stopped) {
            Driver.LOG.log(Level.DEBUG, () -> "a watch of '" + access.name() + "' ends with its node");
        }
    }

    private void deliver(ChangeFeed.Batch batch) {
        access.guard().restrictions().remember(access.name(), batch.claims());
        if (batch.gap()) {
            reset(0);
        }
        for (DataTable.Changed change : batch.changes()) {
            if (!closed.get()) {
                notice(0, change);
            }
        }
    }

    @Override
    public void reset(long index) {
        guarded(this::reportContent);
    }

    /** Runs a report and logs any failure, because the watcher and the classes of its keys and values are user code. */
    private void guarded(Runnable report) {
        if (refused) {
            return;
        }
        try {
            checkClaims();
            access.stored().beforeRead();
            report.run();
        } catch (Throwable e) {
            logFailure(e, null);
        }
    }

    private void tell(Change<K, V> change) {
        try {
            watcher.accept(change);
        } catch (Throwable e) {
            logFailure(e, change);
        }
    }

    private void logFailure(Throwable thrown, @Nullable Change<K, V> change) {
        UserFailures.log(
                Level.WARNING,
                ServiceCodes.WATCHER_FAILED + " a watcher of '" + access.name() + "' failed",
                thrown,
                SensitiveValues.in(change));
    }

    private void checkClaims() {
        try {
            access.guard().check(access.name());
        } catch (ServiceException e) {
            refused = true;
            throw e;
        }
    }

    private void reportContent() {
        DataQuery.Found content = content();
        if (content != null) {
            covered = content.number();
            Map<K, V> decoded = new LinkedHashMap<>();
            content.entries()
                    .forEach(entry -> decoded.put(keys.apply(entry.key()), values.decodeRemoved(entry.value())));
            tell(new Change.Reset<>(Collections.unmodifiableMap(decoded), covered));
        }
    }

    /** Reads the content, retrying while the replica is not ready. Returns null if the watch or the node ends first. */
    private DataQuery.@Nullable Found content() {
        while (!closed.get()) {
            try {
                return access.read(new DataQuery.Content(only));
            } catch (MusterException e) {
                if (e instanceof NotReadyException node && node.phase().compareTo(ClusterStatus.Phase.RUNNING) > 0) {
                    return null;
                }
                if (!e.retryable()) {
                    throw e;
                }
                Waits.doneUninterruptibly(access.group().host(), new CompletableFuture<>(), RETRY_AFTER);
            }
        }
        return null;
    }

    @Override
    public void notice(long index, Object notice) {
        if (notice instanceof DataTable.Changed change
                && change.version() > covered
                && (only == null || only.equals(change.key()))
                && change.name().equals(access.name())) {
            guarded(() -> report(change));
        }
    }

    private void report(DataTable.Changed change) {
        K key = keys.apply(change.key());
        V value = values.decodeRemoved(change.value());
        tell(
                change.removed()
                        ? new Change.Removed<>(key, value, change.expired(), change.version())
                        : new Change.Put<>(key, value, change.version()));
    }
}
