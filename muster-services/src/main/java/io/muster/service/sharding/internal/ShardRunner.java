package io.muster.service.sharding.internal;

import io.muster.Host;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.stalls.Stalls;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Begins, supervises and ends the work of one shard on this node, as its leadership comes and goes. */
final class ShardRunner {
    static final int NEARLY_FULL_PERCENT = 80;
    /** How long a node that stops waits for another to take a shard. */
    static final Duration STEP_DOWN = Duration.ofSeconds(2);

    private static final Duration WHILE_LEADING = Duration.ofMillis(250);

    /**
     * After {@code quiesce} has timed out, the shard works for this multiple of the timeout before it is paused again.
     */
    private static final int WORK_PER_PAUSE = 10;

    private final Shards shards;
    private final ShardId id;
    private final Map<String, Function<ShardTenure, PartWorker>> factories;
    private final Stalls stalls;
    private final Driver driver;
    private final ArrayDeque<Long> toWithdraw = new ArrayDeque<>();
    private volatile @Nullable Running running;
    private volatile boolean suspended;
    private volatile boolean left;
    private volatile @Nullable Long nextPause;
    private boolean nearlyFull;

    private record Worker(PartWorker worker, Driver scans) {}

    private record Running(ShardTenure tenure, TimerDriver timers, LetterRelay relay, Map<String, Worker> workers) {}

    ShardRunner(Shards shards, ShardId id, Map<String, Function<ShardTenure, PartWorker>> factories, Stalls stalls) {
        this.stalls = stalls;
        this.shards = shards;
        this.id = id;
        this.factories = factories;
        this.driver = new Driver(shards.node().host(), id.name());
    }

    ShardId id() {
        return id;
    }

    void start() {
        shards.subscribe(this);
        driver.start(this::step);
    }

    void wake() {
        driver.wake();
    }

    /**
     * Returns whether this node runs the work of the shard. If not, notices for workers can be dropped, because a new
     * worker begins with a scan.
     */
    boolean isRunning() {
        return running != null;
    }

    void onNotice(Object notice) {
        Running now = running;
        if (now == null) {
            return;
        }
        if (notice instanceof ShardState.ForWorker addressed) {
            Worker worker = now.workers().get(addressed.part());
            if (worker != null) {
                worker.worker().notice(addressed.notice());
            }
        } else if (notice instanceof Letters.Notice) {
            driver.wake();
        }
    }

    void onReset() {
        Running now = running;
        if (now != null) {
            now.workers().values().forEach(worker -> worker.scans().wake());
        }
    }

    private Duration step() {
        Running now = running;
        if (now != null && !suspended && !eligible()) {
            // This node no longer has the label that the shard group requires. End the work even if no node takes the
            // shard.
            suspend();
            resume();
        }
        if (now != null
                && (!now.tenure().active()
                        || shards.local(id, ShardState::token) > now.tenure().token())) {
            retire(now);
            now = null;
        }
        if (now == null) {
            withdraw();
            long term = shards.leadingTerm(id);
            if (term != 0 && left) {
                // Step down again: this node can win another election while its other work and the application are
                // stopping.
                stepDown();
            }
            if (term == 0 || suspended) {
                // Look again soon if this node is elected: the event can come before the quorum has confirmed the
                // leader.
                return !suspended && shards.node().glance(id.name()).inLeaderRole()
                        ? Duration.ofMillis(10)
                        : Driver.IDLE;
            }
            return begin(term) ? Duration.ZERO : Duration.ofMillis(50);
        }
        shards.reachNewest(id);
        shards.space(id).logLimits();
        warnIfNearlyFull();
        for (var factory : factories.entrySet()) {
            if (!now.workers().containsKey(factory.getKey())) {
                startWorker(now, factory.getKey(), factory.getValue().apply(now.tenure()));
            }
        }
        // Only running work needs frequent steps. Any other work wakes the driver.
        boolean idle = now.tenure().idle();
        return Waits.min(now.relay().step(), idle ? Driver.IDLE : WHILE_LEADING);
    }

    /** Warns at 80 % of the limit, and again only after the shard has been below 70 %. */
    private void warnIfNearlyFull() {
        long percent = 100 * shards.usages().peek(id).occupied() / shards.maxBytes(id);
        if (percent >= NEARLY_FULL_PERCENT
                && !nearlyFull
                && shards.maxBytes(id) == shards.limit(id).ceiling()) {
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SHARD_NEARLY_FULL + " " + id.name() + " holds " + percent
                            + " % of muster.shard.max-bytes="
                            + shards.maxBytes(id) + ", and refuses new work at 100 %: remove saved states and dead"
                            + " letters, shorten the retention of workflows, or raise the limit");
        }
        nearlyFull = percent >= (nearlyFull ? 70 : NEARLY_FULL_PERCENT);
    }

    private void startWorker(Running now, String part, PartWorker worker) {
        Driver scans = new Driver(shards.node().host(), id.name() + "-" + part);
        now.workers().put(part, new Worker(worker, scans));
        scans.start(() -> {
            if (now.tenure().active()) {
                worker.scan();
            } else {
                scans.stop();
            }
            return Driver.IDLE;
        });
    }

    /** Returns whether this node has the label and the number of shards that the shard's group requires. */
    boolean eligible() {
        int recorded = shards.recorded(id.group());
        return shards.layout().admits(id.group(), shards.node().administration().labels())
                && (recorded == 0 || recorded == shards.layout().count(id.group()));
    }

    private boolean begin(long term) {
        // Shard 0 records the number of shards for its whole group, so the others wait for it.
        if (!eligible() || (id.number() > 0 && shards.recorded(id.group()) == 0)) {
            return false;
        }
        ShardCommand begin = new ShardCommand.Begin(
                term, shards.layout().count(id.group()), shards.limit(id).ceiling(), shards.keepsResults());
        if (!(shards.call(id, begin, shards.options().withForward(false)) instanceof ShardReply.Done begun)) {
            return false;
        }
        ShardTenure tenure = new ShardTenure(shards, id, term, begun.value(), driver::wake);
        running = new Running(
                tenure,
                shards.startTimers(id, stalls),
                new LetterRelay(shards, id, stalls, driver::wake),
                new ConcurrentSkipListMap<>());
        if (suspended) {
            tenure.end();
        }
        return true;
    }

    private void retire(Running ended) {
        running = null;
        ended.tenure().end();
        ended.timers().stop();
        ended.relay().stop();
        ended.workers().values().forEach(worker -> worker.scans().stop());
        if (ended.tenure().attempted()) {
            toWithdraw.add(ended.tenure().token());
        }
    }

    private void withdraw() {
        for (Long token = toWithdraw.peek(); token != null; token = toWithdraw.peek()) {
            shards.call(id, new ShardCommand.Withdraw(token), shards.options());
            toWithdraw.remove();
        }
    }

    /**
     * Blocks new user code, and waits up to the hand-over timeout for the running code to end. If it ends, the result
     * is true, and the caller must {@link #suspend}. Otherwise the work goes on undisturbed.
     */
    boolean quiesce() {
        Running now = running;
        if (now == null) {
            return true;
        }
        Host host = shards.node().host();
        Duration limit = shards.node().config().get(ServiceKeys.SHARD_HANDOVER_TIMEOUT);
        RunningCode code = now.tenure().code();
        Long notBefore = nextPause;
        if (code.hasRunFor(limit)
                || (notBefore != null && Waits.left(host, notBefore).isPositive())) {
            return false;
        }
        boolean idle = code.closeWhenIdle(limit);
        nextPause = idle ? null : Waits.deadline(host, limit.multipliedBy(WORK_PER_PAUSE));
        return idle;
    }

    /** Lets running work finish, interrupts the rest, and begins nothing until {@link #resume}. */
    void suspend() {
        suspend(shards.node().config().get(ServiceKeys.SHARD_HANDOVER_TIMEOUT));
    }

    private void suspend(Duration grace) {
        suspended = true;
        Running now = running;
        if (now == null) {
            return;
        }
        Host host = shards.node().host();
        Waits.doneUninterruptibly(host, now.tenure().drain(), grace);
        now.tenure().end();
        if (now.tenure().attempted()) {
            // Withdraw this leader's attempts now. The driver does so too, but the node may stop before that.
            ShardCommand withdraw = new ShardCommand.Withdraw(now.tenure().token());
            Waits.doneUninterruptibly(host, shards.submit(id, withdraw, shards.options()), Driver.IDLE);
        }
    }

    /** Lets no further work begin, without waiting. */
    void refuseWork() {
        suspended = true;
        Running now = running;
        if (now != null) {
            var _ = now.tenure().drain();
        }
    }

    /** Suspends the shard for good, and hands its leadership over. */
    void leave(Duration grace) {
        suspend(grace);
        try {
            stepDown();
        } finally {
            left = true;
        }
    }

    private void stepDown() {
        if (shards.node().isLeader(id.name())) {
            shards.node().administration().stepDown(id.name(), STEP_DOWN);
        }
    }

    void resume() {
        suspended = shards.stopping();
        driver.wake();
    }

    /** Ends the threads of a suspended shard. */
    void stop() {
        driver.stop();
        Running now = running;
        if (now != null) {
            now.tenure().end();
            now.timers().stop();
        }
    }
}
