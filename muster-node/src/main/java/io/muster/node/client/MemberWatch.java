package io.muster.node.client;

import io.muster.Member;
import io.muster.node.call.CallFuture;
import io.muster.node.threads.NodeEnvironment;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Waits for a number of members that match a caller's predicate.
 *
 * <p>The predicate may block or throw, so it runs on a virtual thread and not on the event loop.
 */
final class MemberWatch implements Watches.Watch<List<Member>> {
    private final Predicate<? super Member> wanted;
    private final IntPredicate enough;
    private final NodeEnvironment environment;
    private final CallFuture<List<Member>> future;
    private final AtomicBoolean asking = new AtomicBoolean();

    /**
     * Creates a watch that counts the reachable members that match {@code wanted}, and completes when the count
     * satisfies {@code enough}.
     */
    MemberWatch(Predicate<? super Member> wanted, IntPredicate enough, NodeEnvironment environment) {
        this.wanted = wanted;
        this.enough = enough;
        this.environment = environment;
        this.future = new CallFuture<>(environment);
    }

    @Override
    public CallFuture<List<Member>> future() {
        return future;
    }

    @Override
    public boolean over(GroupView now) {
        if (future.isDone()) {
            return true;
        }
        if (asking.compareAndSet(false, true)) {
            environment.run("muster-condition", () -> {
                ask(now);
                asking.set(false);
            });
        }
        return false;
    }

    /**
     * Counts the reachable members that match the caller's predicate, and completes the future if the count meets the
     * caller's condition. The predicate is user code and may block, so this method must not run on the event loop.
     */
    void ask(GroupView now) {
        try {
            List<Member> found = now.members().stream().filter(wanted).toList();
            if (enough.test(found.size())) {
                future.complete(found);
            }
        } catch (Throwable e) {
            // Includes errors: the caller's predicate threw, so the caller must see it.
            future.completeExceptionally(e);
        }
    }
}
