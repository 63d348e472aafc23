package io.muster.service.entity.internal.inbox;

import io.muster.service.sharding.internal.ShardId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ids of messages. An id starts with its shard, as in {@code default.3:1841}. */
public final class MessageIds {
    private static final Pattern ID = Pattern.compile("([a-z][a-z0-9-]*)\\.(\\d{1,4}):[a-z0-9.-]{1,100}");

    private MessageIds() {}

    private static String prefix(ShardId shard) {
        return shard.group() + "." + shard.number();
    }

    static String of(ShardId shard, long position) {
        return prefix(shard) + ":" + position;
    }

    /**
     * Returns the id of the n-th tell of a message. The sender computes it, because it needs the id before the target
     * shard has stored the tell.
     */
    public static String ofTell(ShardId target, ShardId source, long position, int number) {
        return prefix(target) + ":" + prefix(source) + "-" + position + "-" + number;
    }

    /** Returns the shard that a text names, if it has the form of an id. */
    public static Optional<ShardId> shard(String id) {
        Matcher parsed = ID.matcher(id);
        return parsed.matches()
                ? Optional.of(new ShardId(parsed.group(1), Integer.parseInt(parsed.group(2))))
                : Optional.empty();
    }
}
