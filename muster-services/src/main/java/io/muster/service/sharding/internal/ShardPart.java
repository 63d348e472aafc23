package io.muster.service.sharding.internal;

import io.muster.codec.TypeCodec;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import java.util.Objects;
import java.util.function.Function;

/**
 * Declares a service that lives in the shards.
 *
 * @param name its name, which is stored
 * @param commands the sealed type of its commands
 * @param replies the type of its replies
 * @param logic creates its state in one shard
 * @param <P> its state in one shard
 * @param <C> the sealed type of its commands
 * @param <R> the type of its replies
 */
public record ShardPart<P extends PartLogic<C, R>, C, R>(
        String name, TypeCodec<C> commands, TypeCodec<R> replies, Function<PartTables, P> logic) {
    /** Declares a part. */
    public static <P extends PartLogic<C, R>, C, R> ShardPart<P, C, R> of(
            String name, Class<C> commands, Class<R> replies, Function<PartTables, P> logic) {
        return new ShardPart<>(name, ServiceCodecs.of(commands), ServiceCodecs.of(replies), logic);
    }

    Bytes encode(C command) {
        return Bytes.of(commands.encode(command));
    }

    R reply(ShardReply reply) {
        return Objects.requireNonNull(
                replies.decode(((ShardReply.Answered) reply).body().array()));
    }
}
