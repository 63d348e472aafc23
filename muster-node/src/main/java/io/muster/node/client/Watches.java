package io.muster.node.client;

import io.muster.Conditions;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.OverloadedException;
import io.muster.internal.Interruptions;
import io.muster.node.call.CallFuture;
import io.muster.node.call.LockedSection;
import io.muster.node.events.NoticeHub;
import io.muster.node.threads.NodeEnvironment;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the conditions on one group that callers wait for.
 *
 * <p>The event loop checks all of them every few ticks, because time alone can make one true, and drops cancelled ones.
 * The conditions exist from before bootstrap until the node stops. Thread-safe.
 */
public final class Watches implements Conditions {
    /** The most conditions that callers may wait for. */
    public static final int OPEN_MAX = 10_000;

    private final String group;
    private final MusterConfig config;
    private final NodeEnvironment environment;
    private final NoticeHub notices;
    private final Queue<Watch<?>> open = new ConcurrentLinkedQueue<>();
    private final Semaphore permits = new Semaphore(OPEN_MAX);
    private volatile GroupView view;
    private volatile @Nullable MusterException closed;

    /**
     * A caller's wait for a condition on the group, such as the election of a leader. It holds the future that
     * completes when the condition is met.
     */
    interface Watch<T> {
        CallFuture<T> future();

        /**
         * Tests the condition that a caller is waiting for. Returns true if the wait has ended and need not be checked
         * again. Runs on the event loop.
         */
        boolean over(GroupView now);
    }

    /**
     * A caller's wait for a condition on the group. The first non-null value that {@code condition} returns completes
     * {@code future}.
     */
    private record Plain<T>(Function<GroupView, @Nullable T> condition, CallFuture<T> future) implements Watch<T> {
        @Override
        public boolean over(GroupView now) {
            if (future.isDone()) {
                return true;
            }
            T met = condition.apply(now);
            if (met != null) {
                future.settle(met);
            }
            return met != null;
        }
    }

    /**
     * Creates the object through which callers wait for conditions on a group, such as the election of a leader. The
     * conditions are tested against {@code view} until {@link #setView} replaces it.
     */
    public Watches(String group, MusterConfig config, NodeEnvironment environment, GroupView view) {
        this.notices = new NoticeHub(group, environment);
        this.group = group;
        this.config = config;
        this.environment = environment;
        this.view = view;
    }

    /**
     * Returns the hub that delivers the state machine's notifications to subscribers. This object owns the hub because
     * callers may subscribe during startup, before the group's replica exists.
     */
    public NoticeHub notices() {
        return notices;
    }

    public void setView(GroupView other) {
        view = other;
    }

    /**
     * Tests each condition that a caller is waiting for, and completes the caller's future if it holds. Waits that have
     * ended are removed. Must not be called concurrently.
     */
    public void evaluate() {
        if (!open.isEmpty()) {
            GroupView now = view;
            open.removeIf(watch -> {
                boolean over = watch.over(now);
                if (over) {
                    permits.release();
                }
                return over;
            });
        }
    }

    /**
     * Ends all waits for conditions on the group. A wait whose condition now holds completes normally, and the others
     * fail with {@code why}.
     */
    public void close(MusterException why) {
        closed = why;
        evaluate();
        open.removeIf(
                watch -> watch.future().settleFailure(why) || watch.future().settled());
    }

    int open() {
        return open.size();
    }

    /** Returns the number of conditions that callers wait for. */
    public int count() {
        return OPEN_MAX - permits.availablePermits();
    }

    private <T> CompletableFuture<T> when(Function<GroupView, @Nullable T> condition) {
        T met = condition.apply(view);
        return met == null
                ? await(new Plain<>(condition, new CallFuture<>(environment)))
                : CompletableFuture.completedFuture(met);
    }

    private <T> CompletableFuture<T> await(Watch<T> watch) {
        if (!permits.tryAcquire()) {
            return CompletableFuture.failedFuture(new OverloadedException(
                    "the list of conditions that are waited for in group " + group, Duration.ofMillis(100), null));
        }
        open.add(watch);
        MusterException why = closed;
        if (why != null) {
            // The watch may have been added after close() drained the queue.
            close(why);
        }
        return watch.future();
    }

    /**
     * Waits until this node knows a leader of the group, and returns the leader's node id.
     *
     * @throws NoQuorumException if no leader is known when the timeout expires
     */
    public String awaitLeader(Duration timeout) {
        LockedSection.forbid("a leader");
        CompletableFuture<String> elected = leaderElected();
        try {
            return elected.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw GroupHandle.thrown(e);
        } catch (InterruptedException e) {
            throw Interruptions.whileAwaiting("a leader of group " + group);
        } catch (TimeoutException e) {
            String reason = view.reason();
            throw new NoQuorumException(
                    "no leader of group " + group + " became known within " + timeout
                            + (reason == null ? "" : "; " + reason),
                    config.timing().electionTimeout(),
                    null);
        } finally {
            elected.cancel(false);
        }
    }

    @Override
    public CompletableFuture<String> leaderElected() {
        return when(GroupView::leader);
    }

    @Override
    public CompletableFuture<String> leaderChanged() {
        String present = view.leader();
        return when(now -> {
            String leader = now.leader();
            return leader == null || leader.equals(present) ? null : leader;
        });
    }

    @Override
    public CompletableFuture<String> leaderIs(String id) {
        return when(now -> id.equals(now.leader()) ? id : null);
    }

    @Override
    public CompletableFuture<Long> isLeader() {
        return when(now -> positive(now.leadingTerm()));
    }

    private static @Nullable Long positive(long term) {
        return term > 0 ? term : null;
    }

    @Override
    public CompletableFuture<String> isFollower() {
        String self = config.node().id();
        return when(now -> {
            String leader = now.leader();
            return self.equals(leader) ? null : leader;
        });
    }

    @Override
    public CompletableFuture<String> online() {
        String self = config.node().id();
        return when(now -> now.reason() == null ? self : null);
    }

    @Override
    public CompletableFuture<String> offline() {
        return when(GroupView::reason);
    }

    @Override
    public Contact member(String id) {
        long key = NodeKey.of(id);
        return new Contact() {
            @Override
            public CompletableFuture<String> online() {
                return when(now -> now.reached(key) ? id : null);
            }

            @Override
            public CompletableFuture<String> offline() {
                return when(now -> now.reached(key) ? null : id);
            }
        };
    }

    @Override
    public Count members(Predicate<? super Member> wanted) {
        Objects.requireNonNull(wanted, "wanted");
        return new Count() {
            @Override
            public CompletableFuture<List<Member>> atLeast(int count) {
                return members(wanted, found -> found >= count);
            }

            @Override
            public CompletableFuture<List<Member>> fewerThan(int count) {
                if (count < 1) {
                    throw new IllegalArgumentException("there are never fewer than " + count + " members");
                }
                return members(wanted, found -> found < count);
            }
        };
    }

    private CompletableFuture<List<Member>> members(Predicate<? super Member> wanted, IntPredicate met) {
        MemberWatch watch = new MemberWatch(wanted, met, environment);
        watch.ask(view);
        return watch.future().isDone() ? watch.future() : await(watch);
    }

    @Override
    public Position committed() {
        return index -> when(now -> reached(now.committed(), index));
    }

    @Override
    public Position applied() {
        return index -> when(now -> reached(now.applied(), index));
    }

    private static @Nullable Long reached(long position, long index) {
        return position >= index ? position : null;
    }
}
