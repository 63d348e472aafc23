package io.muster.service.sharding.internal;

import io.muster.CommandRejectedException;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The time for which this node runs the work of one shard under one token, and the threads that do it. */
final class ShardTenure {
    private final Shards shards;
    private final ShardId id;
    private final long term;
    private final long token;
    private final Runnable wakeRunner;
    private final RunningCode code;
    private final Map<Object, Thread> threads = new LinkedHashMap<>();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean draining;
    private volatile boolean attempted;
    // Whether a thread has started since the last call of idle(), and the result of that call. Guarded by this.
    private boolean worked;
    private boolean idle;

    ShardTenure(Shards shards, ShardId id, long term, long token, Runnable wakeRunner) {
        this.shards = shards;
        this.id = id;
        this.term = term;
        this.token = token;
        this.wakeRunner = wakeRunner;
        this.code = new RunningCode(shards.node().host());
    }

    Shards shards() {
        return shards;
    }

    ShardId id() {
        return id;
    }

    RunningCode code() {
        return code;
    }

    long term() {
        return term;
    }

    long token() {
        return token;
    }

    /** Returns whether this node still leads the shard in this term. Once false, the result stays false. */
    boolean active() {
        if (!ended.isDone() && shards.leadingTerm(id) != term) {
            end();
        }
        return !ended.isDone();
    }

    boolean draining() {
        return draining;
    }

    /** Returns whether this leader may have written a {@code ShardCommand.Attempt}. */
    boolean attempted() {
        return attempted;
    }

    CompletableFuture<Boolean> ended() {
        return ended;
    }

    synchronized boolean start(String name, Runnable task, boolean whileDraining) {
        if (ended.isDone() || (draining && !whileDraining)) {
            return false;
        }
        Object key = new Object();
        threads.put(key, shards.node().host().start(name, () -> {
            try {
                task.run();
            } finally {
                finished(key);
            }
        }));
        worked = true;
        if (idle) {
            idle = false;
            wakeRunner.run();
        }
        return true;
    }

    /** Returns whether no thread has run since the last call. If so, the next thread that starts wakes the runner. */
    synchronized boolean idle() {
        idle = !worked && threads.isEmpty();
        worked = false;
        return idle;
    }

    synchronized void abandon(Thread thread) {
        threads.values().remove(thread);
        code.forget(thread);
        reportIfDrained();
    }

    private synchronized void finished(Object key) {
        threads.remove(key);
        reportIfDrained();
    }

    private void reportIfDrained() {
        if (draining && threads.isEmpty()) {
            drained.complete(true);
        }
    }

    /** Refuses new work, and returns a future that completes when no thread is left. */
    synchronized CompletableFuture<Boolean> drain() {
        draining = true;
        if (threads.isEmpty()) {
            drained.complete(true);
        }
        return drained;
    }

    void end() {
        if (ended.complete(true)) {
            synchronized (this) {
                threads.values().forEach(Thread::interrupt);
            }
            wakeRunner.run();
        }
    }

    /**
     * Writes a command that carries the token. If its outcome stays unknown, the tenure ends. The shard then refuses a
     * late copy once it has a new token, and the next leader continues from the replicated state.
     */
    ShardReply write(ShardCommand command) throws InterruptedException {
        attempted |= command instanceof ShardCommand.Attempt;
        while (!ended.isDone()) {
            // Clear an interrupt flag that user code may have left set.
            Thread.interrupted();
            try {
                ShardReply reply = shards.call(id, command, shards.options());
                if (!(reply instanceof ShardReply.Stale)) {
                    return reply;
                }
                end();
            } catch (OverloadedException e) {
                Waits.done(shards.node().host(), ended, e.retryAfter().orElse(Driver.IDLE));
            } catch (CommandRejectedException e) {
                throw e;
            } catch (MusterException e) {
                Driver.LOG.log(Level.DEBUG, () -> id.name() + " stops its work after " + e.getMessage());
                end();
            }
        }
        throw lost();
    }

    InterruptedException lost() {
        return new InterruptedException("this node no longer leads " + id.name());
    }
}
