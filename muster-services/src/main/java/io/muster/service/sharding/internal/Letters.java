package io.muster.service.sharding.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The replicated letters of a shard, which are its commands for other shards, numbered for each target. It also holds
 * the number of the last letter received from each source.
 */
final class Letters {
    private static final int BATCH_LETTERS = 256;
    /** An upper bound on the bytes that the encoding adds to the body of a letter. */
    private static final int LETTER_OVERHEAD = 40;

    private final Table<Slot, Letter> letters;
    private final Table<ShardId, Long> sent;
    private final Table<ShardId, Long> received;
    private final Table<String, Long> holds;
    private final Table<ShardId, Partial> partials;
    private final TreeMap<ShardId, TreeSet<Long>> waiting = new TreeMap<>();

    /** A command for a part in another shard. */
    record Letter(String part, Bytes body) {}

    record Slot(ShardId target, long number) {}

    /** The first bytes of a letter that arrives in pieces. */
    record Partial(long number, Bytes start) {}

    /** The notice that the outbox has a new letter. */
    enum Notice {
        POSTED
    }

    Letters(PartTables tables) {
        letters = tables.table(
                "letters",
                Slot.class,
                Letter.class,
                (_, letter) -> 200L + letter.body().size());
        sent = tables.table("sent", ShardId.class, Long.class, (_, _) -> 0);
        received = tables.table("received", ShardId.class, Long.class, (_, _) -> 0);
        holds = tables.table("holds", String.class, Long.class, (_, _) -> 0);
        partials = tables.table(
                "partials",
                ShardId.class,
                Partial.class,
                (_, row) -> row.start().size());
        letters.index((slot, _, after) -> {
            TreeSet<Long> numbers = waiting.computeIfAbsent(slot.target(), _ -> new TreeSet<>());
            if (after != null) {
                numbers.add(slot.number());
            } else if (numbers.remove(slot.number()) && numbers.isEmpty()) {
                waiting.remove(slot.target());
            }
        });
    }

    private static long number(Table<ShardId, Long> table, ShardId shard) {
        return Objects.requireNonNullElse(table.find(shard), 0L);
    }

    /** Stores a letter under the next number for its target, which is always above {@code floor}. */
    void post(ShardId target, Letter letter, long floor) {
        long number = Math.max(number(sent, target), floor) + 1;
        sent.put(target, number);
        letters.put(new Slot(target, number), letter);
    }

    /** Returns the lowest number above {@code after} of a letter for the target, or {@link Long#MAX_VALUE} if none. */
    long next(ShardId target, long after) {
        TreeSet<Long> numbers = waiting.get(target);
        return numbers == null ? Long.MAX_VALUE : Objects.requireNonNullElse(numbers.higher(after), Long.MAX_VALUE);
    }

    void remove(ShardId target, long last) {
        for (long number = next(target, 0); number <= last; number = next(target, number)) {
            letters.remove(new Slot(target, number));
        }
    }

    /** Delivers the letters that are next in sequence from their source, and replies with the last number received. */
    ShardReply receive(ShardCommand.Relay relay, long now, Consumer<Letter> deliver) {
        dropLapsedHolds(now);
        if (holds.size() > 0) {
            return new ShardReply.Stale();
        }
        long last = number(received, relay.source());
        if (relay.afterGap()) {
            last = Math.max(last, relay.first() - 1);
        }
        for (int i = 0; i < relay.letters().size(); i++) {
            if (relay.first() + i == last + 1) {
                received.put(relay.source(), ++last);
                partials.remove(relay.source());
                deliver.accept(relay.letters().get(i));
            }
        }
        return new ShardReply.Done(last);
    }

    /** Collects the pieces of a letter, and receives it with the last. A piece out of order gets a stale reply. */
    ShardReply receive(ShardCommand.RelayPiece command, long now, Consumer<Letter> deliver) {
        ShardCommand.Relay relay = command.piece();
        long last = number(received, relay.source());
        if (relay.first() <= last) {
            return new ShardReply.Done(last);
        }
        Partial known = partials.find(relay.source());
        byte[] start = command.offset() == 0 || known == null || known.number() != relay.first()
                ? new byte[0]
                : known.start().array();
        if (start.length != command.offset()) {
            return new ShardReply.Stale();
        }
        Letter piece = relay.letters().getFirst();
        byte[] joined = Arrays.copyOf(start, start.length + piece.body().size());
        System.arraycopy(
                piece.body().array(), 0, joined, start.length, piece.body().size());
        if (joined.length < command.size()) {
            partials.put(relay.source(), new Partial(relay.first(), Bytes.of(joined)));
            return new ShardReply.Done(last);
        }
        List<Letter> whole = List.of(new Letter(piece.part(), Bytes.of(joined)));
        return receive(new ShardCommand.Relay(relay.source(), relay.first(), whole, relay.afterGap()), now, deliver);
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

    /**
     * Returns the consecutive letters for a target that follow {@code after}. They exceed {@code maxBytes} only if
     * there is just one.
     */
    List<Letter> batch(ShardId target, long after, int maxBytes) {
        long first = next(target, after);
        List<Letter> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < BATCH_LETTERS) {
            Letter letter = letters.find(new Slot(target, first + batch.size()));
            bytes += letter == null ? 0 : LETTER_OVERHEAD + letter.body().size();
            if (letter == null || (!batch.isEmpty() && bytes > maxBytes)) {
                break;
            }
            batch.add(letter);
        }
        return batch;
    }
}
