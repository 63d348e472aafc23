package io.muster.service.sharding.internal;

import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.codes.ServiceCodes;
import io.muster.heap.HeapBudget;
import io.muster.heap.HeapUsage;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.Waits;
import io.muster.service.internal.builds.WaitingWork;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.sharding.Sharding;
import io.muster.spi.CommandHandler;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The groups and drivers of all shards on one node. It runs if any service with a {@link ShardPart} does. A client has
 * no drivers.
 */
public final class ShardModule implements ServiceModule, ProblemSource, Evictable.Source {
    private final ShardLayout layout;
    private final Stalls stalls;
    private final Map<ShardId, ShardState> states = new TreeMap<>();
    private final Map<ShardId, ServiceState<ShardCommand, ShardReply>> handlers = new TreeMap<>();
    private final Map<String, Function<ShardTenure, PartWorker>> factories = new ConcurrentSkipListMap<>();
    private volatile @Nullable Started started;

    private record Started(
            Shards shards,
            AttemptGate gate,
            Map<String, ShardRunner> runners,
            ShardBalancer balancer,
            PlacementPlanner planner,
            Sharding sharding) {}

    /** Declares the state of every part in every shard, whether or not its service is enabled. */
    public ShardModule(MusterConfig config, List<ShardPart<?, ?, ?>> parts, Stalls stalls) {
        this.stalls = stalls;
        layout = new ShardLayout(config);
        for (ShardId id : layout.all()) {
            ShardState state = new ShardState(id, parts);
            states.put(id, state);
            handlers.put(id, new ServiceState<>("shard", ShardCommand.class, ShardReply.class, state));
        }
    }

    @Override
    public Map<String, CommandHandler> handlers() {
        Map<String, CommandHandler> byName = new LinkedHashMap<>();
        handlers.forEach((id, handler) -> byName.put(id.name(), handler));
        return byName;
    }

    @Override
    public void start(MusterNode node) {
        boolean client = node.config().client();
        Shards shards = new Shards(node, layout);
        Map<String, ShardRunner> runners = new LinkedHashMap<>();
        handlers.forEach((id, handler) -> {
            shards.add(id, Objects.requireNonNull(states.get(id)), handler);
            if (!client) {
                runners.put(id.name(), new ShardRunner(shards, id, factories, stalls));
            }
        });
        ShardBalancer balancer = new ShardBalancer(shards, runners.values(), stalls.waiting());
        PlacementPlanner planner = new PlacementPlanner(shards, balancer);
        started = new Started(
                shards,
                new AttemptGate(node.host()),
                runners,
                balancer,
                planner,
                new ShardOperations(shards, balancer, planner));
        if (!client) {
            startWork(started());
        }
    }

    private void startWork(Started now) {
        Shards shards = now.shards();
        MusterNode node = shards.node();
        Map<String, ShardRunner> runners = now.runners();
        for (ShardRunner runner : runners.values()) {
            String label = "{group=\"" + runner.id().name() + "\"}";
            node.telemetry().gauge("muster_shard_bytes" + label, () -> shards.bytes(runner.id()));
            node.telemetry()
                    .gauge("muster_shard_level" + label, () -> shards.peek(runner.id(), ShardState::currentLevel, 0));
            shards.usages().export(runner.id());
            runner.start();
        }
        node.telemetry()
                .gauge(
                        "muster_shard_max_bytes",
                        () -> layout.all().stream()
                                .mapToLong(id -> shards.limit(id).maxBytes())
                                .max()
                                .orElseThrow());
        node.telemetry()
                .gauge(
                        "muster_shards_led",
                        () -> runners.keySet().stream().filter(node::isLeader).count());
        node.listen(event -> {
            ShardRunner runner = runners.get(event.group());
            if (runner != null) {
                runner.wake();
            }
        });
        shards.queries().start();
        now.balancer().start();
        now.planner().start();
    }

    private Started started() {
        return Objects.requireNonNull(started, "the shards have not started");
    }

    /** Returns the operations of the started node. */
    public Sharding sharding() {
        return started().sharding();
    }

    /** Returns the shard of a key. */
    public ShardId locate(String shardGroup, String type, String key) {
        return layout.locate(shardGroup, type, key);
    }

    /** Begins to remove idempotency keys that no caller can send again. If that fails, they stay for their window. */
    public void releaseKeys(ShardId shard, List<String> keys) {
        Shards shards = started().shards();
        var _ = shards.submit(shard, new ShardCommand.ReleaseKeys(keys), shards.options());
    }

    /**
     * Returns what each shard holds in this node's replica, with the limit that it reaches if all grow alike. It is
     * cheap, and it never waits for another node.
     */
    public Map<ShardId, ShardUsage> usage() {
        Shards shards = started().shards();
        HeapUsage heap = NodeInternals.of(shards.node()).heap().usage();
        long held = Math.max(1, layout.all().stream().filter(shards::holds).count());
        long room = heap == null ? 0 : (heap.at(HeapUsage.FULL) - heap.occupied()) / held;
        Map<ShardId, ShardUsage> usage = new TreeMap<>();
        for (ShardId id : layout.all()) {
            ShardUsage own = shards.usages().peek(id);
            usage.put(
                    id,
                    heap != null ? own.limitedTo(Math.max(HeapBudget.GROUP_BYTES_MIN, own.occupied() + room)) : own);
        }
        return usage;
    }

    @Override
    public List<Evictable> evictable() {
        List<Evictable> all = new ArrayList<>();
        for (ShardId id : states.keySet()) {
            try {
                started().shards().space(id).measure().ifPresent(all::add);
            } catch (MusterException e) {
                Driver.LOG.log(Level.DEBUG, () -> id.name() + " was not measured: " + e.getMessage());
            }
        }
        return all;
    }

    /** Reports the shards that are nearly full. History that new work can evict does not count. */
    @Override
    public void findProblems(Findings findings) {
        Shards shards = started().shards();
        for (ShardId id : layout.all()) {
            findings.addIfHeld(
                    "size of " + id.name(),
                    () -> Optional.of(id)
                            .filter(shards::holds)
                            .map(shards.usages()::peek)
                            .map(usage -> {
                                long percent = 100 * usage.occupied() / usage.limit();
                                String detail = percent + " % of " + usage.limit() + " bytes; failures take "
                                        + usage.failures() + " bytes, and receipts " + usage.receipts();
                                // A limit that the heap has lowered is the heap's problem.
                                return percent < ShardRunner.NEARLY_FULL_PERCENT
                                                || usage.limit()
                                                        < shards.limit(id).ceiling()
                                        ? List.of()
                                        : List.of(ProblemKind.BUDGET_FILLING.inCluster(
                                                id.name(),
                                                ServiceCodes.SHARD_NEARLY_FULL + " over "
                                                        + ShardRunner.NEARLY_FULL_PERCENT
                                                        + " % of muster.shard.max-bytes cannot be evicted",
                                                1,
                                                detail));
                            }));
        }
    }

    /** Returns a caller's access to a part on the started node. */
    public <P extends PartLogic<C, R>, C, R> PartClient<P, C, R> client(ShardPart<P, C, R> part) {
        return new PartClient<>(started().shards(), part);
    }

    /** Runs a part's work on the started node: each time it begins to lead a shard, it creates a new worker. */
    public <P extends PartLogic<C, R>, C, R> void lead(
            ShardPart<P, C, R> part, Function<ShardLeader<P, C, R>, PartWorker> workers) {
        Started now = started();
        factories.put(part.name(), tenure -> workers.apply(new ShardLeader<>(tenure, part, now.gate(), stalls)));
        now.runners().values().forEach(ShardRunner::wake);
    }

    /** Hands over each shard that this node leads when its work has ended. Callers can still use all shards. */
    @Override
    public void drain(Duration grace) {
        Started now = started();
        MusterNode node = now.shards().node();
        // Refuse work first: once the stop has begun, a failure may go unrecorded, and no work may follow it.
        now.runners().values().forEach(ShardRunner::refuseWork);
        now.shards().beginStop();
        now.planner().stop();
        now.balancer().stop();
        List<CompletableFuture<Boolean>> handovers = new ArrayList<>();
        now.runners().forEach((name, runner) -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            handovers.add(done);
            node.host().start(name + "-stop", () -> {
                try {
                    runner.leave(grace);
                } catch (MusterException e) {
                    Driver.LOG.log(Level.DEBUG, () -> name + " was not handed over: " + e.getMessage());
                } finally {
                    done.complete(true);
                }
            });
        });
        long deadline = Waits.deadline(node.host(), grace.plus(ShardRunner.STEP_DOWN.multipliedBy(2)));
        handovers.forEach(done -> Waits.doneUninterruptibly(node.host(), done, Waits.left(node.host(), deadline)));
    }

    @Override
    public void stop() {
        started().runners().values().forEach(ShardRunner::stop);
    }

    /** Moves the shards of a temporary member to other nodes. Call it before {@link #drain}. */
    public void vacate() {
        started().planner().vacate();
    }

    /**
     * Returns the tracker of work that this node's build cannot run. A shard with such work moves to a node that can.
     */
    public WaitingWork waiting() {
        return stalls.waiting();
    }

    /** Returns the record of deleted executions. */
    public DeletionMarks deletions() {
        return started().shards().deletions();
    }
}
