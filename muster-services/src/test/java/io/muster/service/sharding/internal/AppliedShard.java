package io.muster.service.sharding.internal;

import io.muster.service.LogEntry;
import java.util.List;

/** The state of one shard with one part, to which a test applies commands without a node. */
public final class AppliedShard<P extends PartLogic<C, R>, C, R> {
    private final ShardPart<P, C, R> part;
    private final ShardState state;

    /** Creates the only shard of its group, with a leader that has begun. */
    public AppliedShard(ShardPart<P, C, R> part) {
        this.part = part;
        this.state = new ShardState(new ShardId(ShardId.DEFAULT_GROUP, 0), List.of(part));
        state.apply(new ShardCommand.Begin(1, 1, 0), LogEntry.at(0));
    }

    /** Raises the shard to the newest command level. */
    public void upgrade() {
        state.apply(new ShardCommand.Upgrade(ShardState.LEVEL), LogEntry.at(0));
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
