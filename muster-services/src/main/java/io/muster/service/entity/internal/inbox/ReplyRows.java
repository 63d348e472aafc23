package io.muster.service.entity.internal.inbox;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.service.entity.internal.inbox.Replies.Reply;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Rows;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.sharding.internal.Expiring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replies of one shard, by message id and in the order of their expiry. They are stored and digested like a table.
 *
 * <p>A reply is <em>keyed</em> if its call had an idempotency key, and otherwise <em>brief</em>. Brief replies are few,
 * because a new one displaces the oldest. They expire in almost the order in which they arrive, so a queue holds them
 * instead of a tree.
 */
final class ReplyRows extends Rows {
    private static final int ROW_BYTES = 250;

    /** The estimated size of a keyed reply from command level 5 on, when every member stores these replies packed. */
    private static final int PACKED_ROW_BYTES = 56;

    private final TypeCodec<String> ids = ServiceCodecs.of(String.class);
    private final TypeCodec<Reply> replies = ServiceCodecs.of(Reply.class);
    private final Map<String, Row> brief = new HashMap<>();
    private final ArrayDeque<Row> briefOrder = new ArrayDeque<>();
    private final ArrayDeque<Row> overtaken = new ArrayDeque<>();
    private final KeyedReplies keyed = new KeyedReplies();
    private long digest;
    private long weight;
    private long keyedBodies;

    /**
     * A reply with its digest and weight, so that its removal need not read the old reply, which has left the CPU
     * cache.
     */
    record Row(String id, Reply reply, long until, long digest, int weight) implements Comparable<Row> {
        @Override
        public int compareTo(Row other) {
            return until != other.until ? Long.compare(until, other.until) : id.compareTo(other.id);
        }
    }

    @Nullable
    Reply find(String id) {
        Row row = brief.get(id);
        return row == null ? keyed.find(id) : row.reply;
    }

    /** Returns the brief reply (if {@code isBrief}) or the keyed reply that expires first, or null. */
    @Nullable
    Row first(boolean isBrief) {
        if (isBrief) {
            return briefOrder.peekFirst();
        }
        KeyedReplies.Expiry first = keyed.first();
        return first == null ? null : row(first.id(), Objects.requireNonNull(keyed.find(first.id())));
    }

    void put(String id, Reply reply) {
        remove(id);
        add(row(id, reply));
    }

    private Row row(String id, Reply reply) {
        return new Row(
                id,
                reply,
                reply.until(),
                share(ids.digest(id), replies.digest(reply)),
                ROW_BYTES + reply.body().size());
    }

    private void add(Row row) {
        digest += row.digest;
        weight += row.weight;
        if (!row.reply.brief()) {
            keyed.add(row.id, row.reply);
            keyedBodies += row.reply.body().size();
            return;
        }
        brief.put(row.id, row);
        // Inserts in order. Log time never goes back, so only replies of the same millisecond can sort after this one.
        while (!briefOrder.isEmpty() && briefOrder.getLast().compareTo(row) > 0) {
            overtaken.push(briefOrder.removeLast());
        }
        briefOrder.addLast(row);
        while (!overtaken.isEmpty()) {
            briefOrder.addLast(overtaken.pop());
        }
    }

    void remove(String id) {
        Row row = brief.remove(id);
        if (row != null) {
            briefOrder.removeFirstOccurrence(row);
            subtract(row);
            return;
        }
        Reply removed = keyed.remove(id);
        if (removed != null) {
            subtract(row(id, removed));
            keyedBodies -= removed.body().size();
        }
    }

    /** Removes the oldest brief reply if there are more than {@code max}. */
    void limitBrief(int max) {
        if (briefOrder.size() > max) {
            Row row = briefOrder.removeFirst();
            brief.remove(row.id);
            subtract(row);
        }
    }

    private void subtract(Row row) {
        digest -= row.digest;
        weight -= row.weight;
    }

    private static int overhead(boolean isBrief, int level) {
        return isBrief || level < Levels.KEPT_FAILURES ? ROW_BYTES : PACKED_ROW_BYTES;
    }

    long keyedWeight(int level) {
        return keyedBodies + (long) overhead(false, level) * keyed.size();
    }

    /** Lists when the brief replies (if {@code isBrief}) or the keyed ones expire. */
    Stream<Expiring.Step> expiries(boolean isBrief, int level) {
        Stream<Reply> all = isBrief ? briefOrder.stream().map(Row::reply) : keyed.byExpiry();
        return all.map(reply -> new Expiring.Step(
                reply.until(), (long) overhead(isBrief, level) + reply.body().size()));
    }

    long weight(int level) {
        return level >= Levels.KEPT_FAILURES ? weight - (long) (ROW_BYTES - PACKED_ROW_BYTES) * keyed.size() : weight;
    }

    @Override
    public int size() {
        return brief.size() + keyed.size();
    }

    @Override
    protected long digest() {
        return digest;
    }

    @Override
    protected Consumer<Packer> freeze() {
        List<Row> frozenBrief = new ArrayList<>(briefOrder);
        Consumer<BiConsumer<String, Reply>> frozenKeyed = keyed.freeze();
        int count = size();
        return out -> {
            out.map(count);
            frozenBrief.forEach(row -> write(out, row.id, row.reply));
            frozenKeyed.accept((id, reply) -> write(out, id, reply));
            out.end();
        };
    }

    private void write(Packer out, String id, Reply reply) {
        ids.write(out, id);
        replies.write(out, reply);
    }

    @Override
    protected void clear() {
        brief.clear();
        briefOrder.clear();
        keyed.clear();
        keyedBodies = 0;

        digest = 0;
        weight = 0;
    }

    /**
     * Loads the rows and sorts the brief ones, because versions before shard level 5 may have written them in another
     * order.
     */
    @Override
    protected void load(Unpacker in) {
        List<Row> rows = new ArrayList<>();
        for (int left = in.map(); left > 0; left--) {
            Row row = row(Objects.requireNonNull(ids.read(in)), Objects.requireNonNull(replies.read(in)));
            if (row.reply.brief()) {
                rows.add(row);
            } else {
                add(row);
            }
        }
        in.end();
        rows.sort(null);
        rows.forEach(this::add);
    }
}
