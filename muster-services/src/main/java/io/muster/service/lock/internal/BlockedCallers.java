package io.muster.service.lock.internal;

import io.muster.Host;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.lock.LockStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The locks for which callers of this member, or of the clients that ask it, have been waiting. The callers report
 * that, because the replicated queue also has the candidates of elections, which rightly wait for ever. Thread-safe.
 */
final class BlockedCallers {
    /** How often a waiting caller reports. */
    static final Duration EVERY = Duration.ofSeconds(5);

    private static final int LOCKS_MAX = 1000;

    private final Host host;
    private final Map<String, Reports> byName = new ConcurrentHashMap<>();

    private record Reports(long first, long last) {}

    BlockedCallers(Host host) {
        this.host = host;
    }

    /** Records that a caller waits for a stored name, and returns whether there was room for that. */
    boolean report(String name) {
        boolean room = byName.size() < LOCKS_MAX || byName.containsKey(name);
        if (room) {
            long now = host.nanoTime();
            byName.merge(name, new Reports(now, now), (known, _) -> new Reports(known.first, now));
        }
        return room;
    }

    /** Returns how long each reported lock has not been granted to any caller. */
    List<Stall> stalls(ServiceGroup<?, ?> group, LockTable table) {
        byName.values().removeIf(reports -> host.nanoTime() - reports.last > 3 * EVERY.toNanos());
        return byName.isEmpty()
                ? List.of()
                : group.local(() -> byName.entrySet().stream()
                        .flatMap(each -> table.status(each.getKey()).map(lock -> stall(lock, each.getValue())).stream())
                        .toList());
    }

    private Stall stall(LockStatus lock, Reports reports) {
        Duration sinceGrant = Duration.between(lock.holders().getLast().since(), LogClock.timeOfDay(host))
                .abs();
        String holders = lock.holders().stream()
                .limit(5)
                .map(holder -> holder.node() + " with token " + holder.token())
                .collect(Collectors.joining(", "));
        return new Stall(
                WorkKind.LOCK,
                "lock " + lock.name(),
                "callers wait while it is held by " + holders,
                "",
                Waits.min(
                        sinceGrant,
                        Duration.ofNanos(reports.last - reports.first).plus(EVERY)));
    }
}
