package io.muster.service.workflow.internal.journal.state;

import io.muster.ClusterStatus;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.spi.BlobStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Where this node keeps closed executions: on the heap, or in a {@link BlobStore}. This class is thread-safe. */
public final class ClosedStore {
    private static final long DEFAULT_ALLOWANCE = 1L << 30;
    private static final Duration POLL = Duration.ofMillis(100);

    private final BlobStore.@Nullable Provider provider;
    private final @Nullable Path directory;
    private final Optional<Long> allowance;
    private @Nullable BlobStore blobs;
    private boolean closed;
    private volatile boolean suspect;

    /** Creates a store that uses the heap. */
    public ClosedStore() {
        directory = null;
        provider = null;
        allowance = Optional.empty();
    }

    /** Finds the configured store, without opening it. A node without a data directory uses the heap. */
    public ClosedStore(MusterConfig config) {
        String name = config.get(ServiceKeys.WORKFLOW_STORE);
        directory = config.storage().dataDirectory();
        provider = name.equals("heap") || directory == null ? null : find(name);
        allowance = config.get(ServiceKeys.WORKFLOW_STORE_MAX_BYTES)
                .or(() -> onDisk() ? Optional.of(DEFAULT_ALLOWANCE) : Optional.empty());
    }

    private static BlobStore.Provider find(String name) {
        for (BlobStore.Provider found : ServiceLoader.load(BlobStore.Provider.class)) {
            if (found.name().equals(name)) {
                return found;
            }
        }
        throw new ServiceException(
                ServiceCodes.ENGINE_MISSING,
                ServiceException.Reason.MISUSE,
                "muster.workflow.store is " + name + ", but its module is not on the class path: add the dependency"
                        + " io.muster:muster-" + name);
    }

    boolean onDisk() {
        return provider != null;
    }

    /**
     * Returns the bytes of closed executions that are exempt from a shard's limit. This node writes the value to the
     * shards that it leads; if it is empty, they keep theirs.
     */
    public Optional<Long> allowance() {
        return allowance;
    }

    /** Runs an operation on the store. A failure marks the store as suspect, so that the next restart rebuilds it. */
    <T> T call(Function<BlobStore, T> operation) {
        try {
            return operation.apply(blobs());
        } catch (RuntimeException e) {
            distrust();
            throw e;
        }
    }

    void run(Consumer<BlobStore> operation) {
        var _ = call(opened -> {
            operation.accept(opened);
            return true;
        });
    }

    void distrust() {
        suspect = true;
    }

    /** Opens the store at its first use, when the node has locked its directory. */
    private synchronized BlobStore blobs() {
        if (closed) {
            throw new IllegalStateException("the store of closed workflows was closed with its node");
        }
        if (blobs == null) {
            blobs = Objects.requireNonNull(provider).open(Objects.requireNonNull(directory));
        }
        return blobs;
    }

    /** Closes the store once a node has stopped. The node applies entries until then, also without its services. */
    public void closeAfter(MusterNode node) {
        if (!onDisk()) {
            return;
        }
        if (stopped(node)) {
            close();
            return;
        }
        node.host().start("muster-workflow-store", () -> {
            try {
                while (!stopped(node)) {
                    Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
                }
            } finally {
                close();
            }
        });
    }

    /** Closes the store if a node has stopped, or waits for the thread that is closing it. */
    public void closeIfStopped(MusterNode node) {
        if (onDisk() && stopped(node)) {
            close();
        }
    }

    private static boolean stopped(MusterNode node) {
        return node.glance(node.groups().iterator().next()).phase() == ClusterStatus.Phase.STOPPED;
    }

    private synchronized void close() {
        closed = true;
        if (blobs != null && suspect) {
            blobs.close();
        } else if (blobs != null) {
            blobs.closeForReuse();
        }
        blobs = null;
    }
}
