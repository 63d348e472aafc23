package io.muster.service.collection.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.Subscriber;
import io.muster.service.collection.Change;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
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

    private final DataAccess access;

    /** The one key that is watched, or null for all. */
    private final @Nullable Bytes only;

    private final Function<Bytes, K> keys;
    private final Element<V> values;
    private final Consumer<Change<K, V>> watcher;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** The version of the last content, which includes all changes up to it. */
    private long covered;

    /** Set once this node has lacked a required claim. The watch then stays silent, because it has missed changes. */
    private boolean refused;

    private record Content(Map<Bytes, Bytes> entries, long version) {}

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
        access.guard().check(access.name());
        // Before the first read of the content, so that every later change has a notice.
        access.table().watch(access.name(), 1);
        Runnable unsubscribe = access.group().subscribe(watch);
        return () -> {
            if (watch.closed.compareAndSet(false, true)) {
                access.table().watch(access.name(), -1);
                unsubscribe.run();
            }
        };
    }

    @Override
    public void reset(long index) {
        guarded(this::reportContent);
    }

    /** The watcher and the classes of its keys and values are user code. */
    private void guarded(Runnable report) {
        if (refused) {
            return;
        }
        try {
            checkClaims();
            report.run();
        } catch (Throwable e) {
            UserFailures.log(Level.WARNING, "MUSTER-0834 a watcher of '" + access.name() + "' failed", e);
        }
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
        Content content = content();
        if (content != null) {
            covered = content.version();
            Map<K, V> decoded = new LinkedHashMap<>();
            content.entries().forEach((key, value) -> decoded.put(keys.apply(key), values.decode(value)));
            watcher.accept(new Change.Reset<>(Collections.unmodifiableMap(decoded), covered));
        }
    }

    /** Waits for a replica that is still recovering; returns null if the watch or the node ends first. */
    private @Nullable Content content() {
        while (!closed.get()) {
            try {
                return access.readLive(only, expired -> {
                    Map<Bytes, Bytes> entries = new LinkedHashMap<>();
                    NavigableSet<Bytes> all = access.table().keys(access.name());
                    for (Bytes key : only == null ? all : all.subSet(only, true, only, true)) {
                        entries.put(
                                key, access.table().require(access.name(), key).value());
                    }
                    entries.keySet().removeAll(expired);
                    return new Content(entries, access.table().version(access.name()));
                });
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
        V value = values.decode(change.value());
        watcher.accept(
                change.removed()
                        ? new Change.Removed<>(key, value, change.expired(), change.version())
                        : new Change.Put<>(key, value, change.version()));
    }
}
