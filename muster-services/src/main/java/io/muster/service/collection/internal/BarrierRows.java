package io.muster.service.collection.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.Tokens;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;

/**
 * Stores a barrier as one entry for each {@code await} call, with the name of its party as the value. While the call
 * waits, the entry's priority is the negated number of required parties. Once the barrier has opened, the priority is
 * the token that identifies that opening, the barrier's round. Each caller removes its own entry.
 */
record BarrierRows(DataTable table, Counter arrivals, Tokens tokens) {
    /** How long a waiting call counts as present after its last {@code Arrive} command. */
    static final Duration WAITING_TTL = Duration.ofSeconds(10);

    /**
     * How long the entry of a call that has passed is kept, so that a disconnected caller can still learn its round.
     */
    private static final Duration PASSED_TTL = Duration.ofDays(1);

    private static NavigableMap<DataTable.Rank, Bytes> waiting(DataTable table, String name) {
        return table.ranks(name).headMap(new DataTable.Rank(0, 0), false);
    }

    static int waitingParties(DataTable table, String name, Set<Bytes> expired) {
        return (int) waiting(table, name).values().stream()
                .filter(call -> !expired.contains(call))
                .map(call -> table.require(name, call).value())
                .distinct()
                .count();
    }

    /** Returns the token of the round in which a call has passed the barrier, or 0 if it has not passed. */
    static long round(DataTable table, String name, Bytes call) {
        DataTable.Row row = table.find(name, call);
        return row == null ? 0 : Math.max(0, row.priority());
    }

    DataReply arrive(DataCommand.Arrive arrive, ApplyContext context) {
        String name = arrive.name();
        long passed = round(table, name, arrive.call());
        if (passed > 0) {
            return new DataReply.Count(passed);
        }
        NavigableMap<DataTable.Rank, Bytes> others = waiting(table, name);
        if (!others.isEmpty() && -others.firstKey().priority() != arrive.parties()) {
            return new DataReply.OtherParties((int) -others.firstKey().priority());
        }
        table.expireAfter(new DataTable.EntryId(name, arrive.call()), WAITING_TTL, context);
        if (table.find(name, arrive.call()) != null) {
            return new DataReply.Count(0);
        }
        long version = table.versionOf(context.index());
        table.put(
                arrive,
                arrive.call(),
                new DataTable.Row(arrive.party(), version, -arrive.parties(), arrivals.next()),
                context);
        return new DataReply.Count(waitingParties(table, name, Set.of()) < arrive.parties() ? 0 : open(name, context));
    }

    private long open(String name, ApplyContext context) {
        long token = tokens.next(context);
        for (Bytes call : List.copyOf(waiting(table, name).values())) {
            var id = new DataTable.EntryId(name, call);
            table.reprioritize(id, token, 0, context);
            table.expireAfter(id, PASSED_TTL, context);
        }
        return token;
    }
}
