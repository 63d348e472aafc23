package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.LogEntry;
import io.muster.service.internal.Levels;
import io.muster.service.internal.ServiceState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;

/** The state of one shard with one part, to which a test applies commands without a node. */
public final class AppliedShard<P extends PartLogic<C, R>, C, R> {
    private final ShardPart<P, C, R> part;
    private final ShardState state;

    /** Creates the only shard of its group, with a leader that has begun. */
    public AppliedShard(ShardPart<P, C, R> part) {
        this.part = part;
        this.state = new ShardState(new ShardId(ShardId.DEFAULT_GROUP, 0), List.of(part));
        state.apply(new ShardCommand.Begin(1, 1, 0, false), LogEntry.at(0));
    }

    /** Raises the shard to command level 8, whose entries a replay still applies. */
    public void upgrade() {
        upgrade(Levels.ONE_BUDGET);
    }

    /** Raises the shard to a command level. */
    public void upgrade(int level) {
        state.apply(new ShardCommand.Upgrade(level), LogEntry.at(0));
    }

    /** Lets a leader begin with a {@code muster.shard.max-bytes} and a {@code muster.workflow.when-full}. */
    public void limit(long maxBytes, boolean keepsResults) {
        state.apply(new ShardCommand.Begin(1, 1, maxBytes, keepsResults), LogEntry.at(0));
    }

    /** Counts an attempt at inherited work. */
    public void attempt(String work) {
        state.apply(new ShardCommand.Attempt(state.token(), work), LogEntry.at(0));
    }

    /** Returns the usage at a time of {@link LogEntry#at}. */
    public ShardUsage usage(long limit, long millis) {
        return state.usage(limit, LogEntry.at(millis).time().toEpochMilli());
    }

    /** Returns the number of rows in all tables. */
    public long rows() {
        return state.tables().rows();
    }

    /** Returns the hash that the replicas compare. */
    public long digest() {
        return new ServiceState<>("shard", ShardCommand.class, ShardReply.class, state).digest();
    }

    /** Replaces the state by its snapshot, and checks that the digest and the size stay the same. */
    public void reload() {
        var handler = new ServiceState<>("shard", ShardCommand.class, ShardReply.class, state);
        List<Object> before = List.of(handler.digest(), usage(1, 0));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        assertDoesNotThrow(() -> handler.save(snapshot));
        handler.load(new ByteArrayInputStream(snapshot.toByteArray()));
        assertEquals(before, List.of(handler.digest(), usage(1, 0)));
    }

    /** Applies the first entry after a recovery. */
    public void recover() {
        state.apply(
                new ShardCommand.Tick(), new LogEntry(1L << 50, LogEntry.at(0).time()));
    }

    /** Applies a command at a time of {@link LogEntry#at}. */
    public R apply(C command, long millis) {
        return part.reply(state.apply(new ShardCommand.Run(part.name(), 0, part.encode(command)), LogEntry.at(millis)));
    }

    /** Fires the timers that are due at a time of {@link LogEntry#at}. */
    public void tick(long millis) {
        state.apply(new ShardCommand.Tick(), LogEntry.at(millis));
    }

    /** Returns the state of the part. */
    public P logic() {
        return state.logic(part);
    }
}
