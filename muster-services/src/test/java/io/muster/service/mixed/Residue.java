package io.muster.service.mixed;

import io.muster.Group;
import io.muster.MusterNode;
import io.muster.apply.ReplicatedState;
import io.muster.codec.msgpack.Unpacker;
import io.muster.spi.CommandHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the rows, sessions and idempotency keys that replicas still hold. No API shows them, so it reads internals. */
final class Residue {
    /**
     * These tables have one row for each shard, pair of shards, change stream, job type or queue, or keep the last
     * removals.
     */
    private static final Set<String> PERMANENT = Set.of(
            "shard.secret",
            "shard.sent",
            "shard.received",
            "sources",
            "removed-keys",
            "removed-collections",
            "workflow.channels",
            "workflow.cuts",
            "queue.settings");

    private Residue() {}

    /** Describes what the replicas hold, except for the sessions that were in use at or after {@code since}. */
    static List<String> of(MixedCluster cluster, Instant since) {
        List<String> found = new ArrayList<>();
        for (String id : cluster.running()) {
            MusterNode node = cluster.sim().node(id);
            for (String name : node.groups()) {
                if (node.group(name).isLocal()) {
                    List<String> held = new ArrayList<>(sessionsAndKeys(node.group(name), since));
                    CommandHandler handler = cluster.handlers(id).get(name);
                    held.addAll(handler == null ? List.of() : tables(handler));
                    held.forEach(what -> found.add(id + " " + name + ": " + what));
                }
            }
        }
        return found;
    }

    private static List<String> sessionsAndKeys(Group group, Instant since) {
        ReplicatedState state = (ReplicatedState) field(field(group, "state"), "state");
        List<String> found = new ArrayList<>();
        long keys = state.keys().usage().keys() + state.keys().usage().receipts();
        if (keys > 0) {
            found.add(keys + " idempotency keys");
        }
        ((Map<?, ?>) field(field(state, "sessions"), "open")).forEach((id, session) -> {
            if ((long) field(session, "expiresAt") < since.toEpochMilli()) {
                found.add("session " + id);
            }
        });
        return found;
    }

    /** A snapshot is an array of the format, the counters, and the tables that are not empty. */
    private static List<String> tables(CommandHandler handler) {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try {
            handler.save(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Unpacker in = new Unpacker(snapshot.toByteArray());
        in.tuple(3);
        in.skip();
        in.skip();
        List<String> found = new ArrayList<>();
        for (int left = in.map(); left > 0; left--) {
            String table = in.string();
            in.skip();
            if (!PERMANENT.contains(table)) {
                found.add("rows in " + table);
            }
        }
        return found;
    }

    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("adapt Residue to the fields of " + owner.getClass(), e);
        }
    }
}
