package io.muster.service.sharding.internal;

import io.muster.Backup;
import io.muster.CommandTimeoutException;
import io.muster.ServiceException;
import io.muster.service.internal.Waits;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardStatus;
import io.muster.service.sharding.Sharding;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Implements {@link Sharding}. */
final class ShardOperations implements Sharding {
    private static final Duration HOLD = Duration.ofSeconds(10);
    private static final int WEIGHT_MAX = 1000;

    private final Shards shards;
    private final ShardBalancer balancer;
    private final PlacementPlanner planner;
    private final AtomicLong holds = new AtomicLong();

    ShardOperations(Shards shards, ShardBalancer balancer, PlacementPlanner planner) {
        this.planner = planner;
        this.shards = shards;
        this.balancer = balancer;
    }

    @Override
    public List<ShardStatus> status() {
        return shards.layout().all().stream()
                .map(id -> new ShardStatus(
                        id.name(),
                        id.group(),
                        shards.leader(id),
                        shards.bytes(id),
                        shards.peek(id, state -> state.outbox().size(), 0)))
                .toList();
    }

    @Override
    public PlacementStatus placement() {
        return planner.status();
    }

    @Override
    public void setDraining(String node, boolean draining) {
        planner.drain(node, draining);
    }

    @Override
    public int weight() {
        return balancer.weight();
    }

    @Override
    public void setWeight(int weight) {
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("a shard weight of " + weight + ": use 0 to " + WEIGHT_MAX);
        }
        balancer.setWeight(weight);
    }

    /** Holding the targets is enough: a source removes only what its target has received before the hold. */
    @Override
    public Backup backup(OutputStream out, Duration timeout) {
        String id = shards.node().id() + "/" + shards.node().host().clock().millis() + "/" + holds.incrementAndGet();
        AtomicBoolean released = new AtomicBoolean();
        Runnable release = () -> {
            if (released.compareAndSet(false, true) && !inAll(new ShardCommand.Release(id))) {
                throw new ServiceException(
                        "MUSTER-0853",
                        ServiceException.Reason.UNAVAILABLE,
                        "the snapshots took longer than the " + HOLD.toSeconds()
                                + " s for which messages between shards"
                                + " are held, so no backup was written: try again with less load");
            }
        };
        try {
            inAll(new ShardCommand.Hold(id, HOLD.toMillis()));
            return shards.node().administration().backup(new Announcing(out, release), timeout);
        } finally {
            if (released.compareAndSet(false, true)) {
                // A hold that is not released lapses.
                submitToAll(new ShardCommand.Release(id));
            }
        }
    }

    private List<CompletableFuture<ShardReply>> submitToAll(ShardCommand command) {
        return shards.layout().all().stream()
                .map(id -> shards.submit(id, command, shards.options()))
                .toList();
    }

    private boolean inAll(ShardCommand command) {
        boolean done = true;
        for (CompletableFuture<ShardReply> reply : submitToAll(command)) {
            if (!Waits.doneUninterruptibly(
                    shards.node().host(), reply, shards.options().timeout().plus(HOLD))) {
                throw new CommandTimeoutException("a shard did not confirm the hold for a backup", null);
            }
            done &= Waits.result(reply) instanceof ShardReply.Done;
        }
        return done;
    }

    /** Runs an action before each write. A backup writes its first byte when all snapshots are complete. */
    private static final class Announcing extends OutputStream {
        private final OutputStream out;
        private final Runnable before;

        Announcing(OutputStream out, Runnable before) {
            this.out = out;
            this.before = before;
        }

        @Override
        public void write(int value) throws IOException {
            before.run();
            out.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            before.run();
            out.write(bytes, offset, length);
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }
    }
}
