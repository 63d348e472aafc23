package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.status.CopyPause;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A thread that waits for a lock, does its work while it holds the lock, releases it, and waits again. The lock is
 * released only after the work has ended, so the work never runs twice at once on one node.
 */
public final class Campaign implements AutoCloseable {
    /** How long work may continue after {@link #close} before it is interrupted. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    /** How long closing a campaign or stopping the node waits for work that it has interrupted. */
    static final Duration AFTER_INTERRUPT = Duration.ofSeconds(2);

    private static final Duration WAIT = Duration.ofDays(3650);

    private final Host host;
    private final CopyPause pause;
    private final LockRequests requests;
    private final String name;
    private final Work work;
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private @Nullable Thread thread;
    private @Nullable Tenure tenure;
    private boolean closing;

    /** What the holder does. */
    public interface Work {
        /** Runs once each time the lock is acquired; the lock is released afterwards. */
        void run(Tenure tenure) throws InterruptedException;
    }

    Campaign(Host host, CopyPause pause, LockRequests requests, String name, Work work) {
        this.host = host;
        this.pause = pause;
        this.requests = requests;
        this.name = name;
        this.work = work;
    }

    synchronized void start() {
        thread = host.start("muster-holder-" + Namespace.plain(name), this::run);
    }

    /** Returns a future that completes when the thread has ended. Its callbacks must not block. */
    public CompletableFuture<Boolean> finished() {
        return finished;
    }

    private void run() {
        try {
            while (!closing()) {
                try {
                    serve();
                } catch (InterruptedException e) {
                    // The interrupt ends one wait or one tenure; the loop decides whether there is another.
                    Driver.LOG.log(Level.TRACE, "the holder of {0} was interrupted", name);
                }
            }
        } finally {
            finished.complete(true);
        }
    }

    private void serve() throws InterruptedException {
        if (pause.isPaused()) {
            host.sleep(Driver.IDLE);
            return;
        }
        try {
            Hold hold = requests.acquire(name, 1, WAIT).orElse(null);
            if (hold != null) {
                hold(hold);
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Throwable e) {
            boolean passing = e instanceof MusterException failure && failure.retryable();
            UserFailures.log(
                    passing ? Level.DEBUG : Level.WARNING, "'" + Namespace.plain(name) + "' campaigns again in 1 s", e);
            if (!closing()) {
                host.sleep(Driver.IDLE);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback only signals
    private void hold(Hold hold) throws InterruptedException {
        Tenure won = new Tenure(host, hold);
        try {
            synchronized (this) {
                // A node that joins learns of the pause while it waits for the lock.
                if (closing || pause.isPaused()) {
                    return;
                }
                tenure = won;
            }
            hold.ended().thenAccept(lost -> {
                if (lost && !won.finishing()) {
                    abort(won);
                } else {
                    won.cancel();
                }
            });
            work.run(won);
        } finally {
            synchronized (this) {
                tenure = null;
            }
            Thread.interrupted();
            hold.lose();
            hold.close();
        }
    }

    private synchronized boolean closing() {
        return closing;
    }

    private synchronized void abort(@Nullable Tenure which) {
        if (which != null && which.equals(tenure) && thread != null) {
            which.abort();
            thread.interrupt();
        }
    }

    /** Asks the work to end, or withdraws the request if the lock is not held. */
    public synchronized void cancel() {
        closing = true;
        if (tenure != null) {
            if (Thread.currentThread().equals(thread)) {
                tenure.noteEndedByWork();
            }
            tenure.cancel();
        } else if (thread != null) {
            thread.interrupt();
        }
    }

    synchronized void interrupt() {
        abort(tenure);
    }

    /** Cancels the work, interrupts it after the grace period, and waits for the release. */
    @Override
    public void close() {
        cancel();
        synchronized (this) {
            if (Thread.currentThread().equals(thread)) {
                return;
            }
        }
        if (!Waits.doneUninterruptibly(host, finished, GRACE)) {
            interrupt();
            Waits.doneUninterruptibly(host, finished, AFTER_INTERRUPT);
        }
    }
}
