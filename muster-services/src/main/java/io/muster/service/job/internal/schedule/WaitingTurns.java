package io.muster.service.job.internal.schedule;

import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartTables;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The retried or restarted occurrences that wait until no other occurrence of their schedule runs. */
final class WaitingTurns {
    private final Table<Key, ScheduleCommand.RequestTurn> requests;
    private final TreeSet<Key> order =
            new TreeSet<>(Comparator.comparing(Key::name).thenComparing(Key::execution));

    record Key(String name, String execution) {}

    WaitingTurns(PartTables tables) {
        requests = tables.table(
                "turns",
                Key.class,
                ScheduleCommand.RequestTurn.class,
                (_, row) -> 400L + 3L * row.key().length());
        requests.index((key, _, after) -> {
            if (after != null) {
                order.add(key);
            } else {
                order.remove(key);
            }
        });
    }

    void add(ScheduleCommand.RequestTurn request) {
        requests.put(new Key(request.name(), request.key()), request);
    }

    void remove(String name, String execution) {
        requests.remove(new Key(name, execution));
    }

    /** Removes and returns the request of a schedule's oldest waiting occurrence, or returns null if none waits. */
    ScheduleCommand.@Nullable RequestTurn poll(String name) {
        Key first = order.ceiling(new Key(name, ""));
        return first != null && first.name().equals(name) ? requests.remove(first) : null;
    }
}
