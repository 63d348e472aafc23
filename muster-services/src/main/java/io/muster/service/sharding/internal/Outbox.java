package io.muster.service.sharding.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The replicated letters from one shard to the others, numbered for each target, and what it has received. */
final class Outbox {
    private static final int BATCH_LETTERS = 256;
    private static final int BATCH_BYTES = 256 << 10;

    private final Table<Slot, Letter> letters;
    private final Table<ShardId, Long> sent;
    private final Table<ShardId, Long> received;
    private final Table<String, Long> holds;
    private final TreeMap<ShardId, Integer> waiting = new TreeMap<>();

    /** A command for a part in another shard. */
    record Letter(String part, Bytes body) {}

    record Slot(ShardId target, long number) {}

    /** The notice that the outbox has a new letter. */
    enum Notice {
        POSTED
    }

    Outbox(PartTables tables) {
        letters = tables.table(
                "letters",
                Slot.class,
                Letter.class,
                (slot, letter) -> 200L + letter.body().size());
        sent = tables.table("sent", ShardId.class, Long.class, (target, number) -> 0);
        received = tables.table("received", ShardId.class, Long.class, (source, number) -> 0);
        holds = tables.table("holds", String.class, Long.class, (id, until) -> 0);
        letters.index((slot, before, after) -> {
            waiting.merge(slot.target(), (after == null ? 0 : 1) - (before == null ? 0 : 1), Integer::sum);
            waiting.remove(slot.target(), 0);
        });
    }

    private static long number(Table<ShardId, Long> table, ShardId shard) {
        return Objects.requireNonNullElse(table.find(shard), 0L);
    }

    void post(ShardId target, Letter letter) {
        long number = number(sent, target) + 1;
        sent.put(target, number);
        letters.put(new Slot(target, number), letter);
    }

    long first(ShardId target) {
        return number(sent, target) - waiting.getOrDefault(target, 0) + 1;
    }

    void remove(ShardId target, long last) {
        for (long number = first(target); number <= last; number++) {
            letters.remove(new Slot(target, number));
        }
    }

    /** Passes on the letters that are next from their source, and answers with the last number received. */
    ShardReply receive(ShardCommand.Relay relay, long now, Consumer<Letter> deliver) {
        dropLapsedHolds(now);
        if (holds.size() > 0) {
            return new ShardReply.Stale();
        }
        long last = number(received, relay.source());
        for (int i = 0; i < relay.letters().size(); i++) {
            if (relay.first() + i == last + 1) {
                received.put(relay.source(), ++last);
                deliver.accept(relay.letters().get(i));
            }
        }
        return new ShardReply.Done(last);
    }

    private void dropLapsedHolds(long now) {
        new TreeMap<>(holds.rows()).forEach((id, until) -> {
            if (until < now) {
                holds.remove(id);
            }
        });
    }

    void hold(String id, long now, long millis) {
        dropLapsedHolds(now);
        holds.put(id, now + millis);
    }

    boolean release(String id) {
        return holds.remove(id) != null;
    }

    int size() {
        return letters.size();
    }

    List<ShardId> targets() {
        return List.copyOf(waiting.keySet());
    }

    /** Returns the next letters for a target, beginning after a number. */
    ShardCommand.Relay batch(ShardId source, ShardId target, long after) {
        long first = Math.max(first(target), after + 1);
        List<Letter> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < BATCH_LETTERS) {
            Letter letter = letters.find(new Slot(target, first + batch.size()));
            if (letter == null || (!batch.isEmpty() && bytes + letter.body().size() > BATCH_BYTES)) {
                break;
            }
            bytes += letter.body().size();
            batch.add(letter);
        }
        return new ShardCommand.Relay(source, first, batch);
    }
}
