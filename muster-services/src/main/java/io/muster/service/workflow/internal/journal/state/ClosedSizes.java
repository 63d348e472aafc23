package io.muster.service.workflow.internal.journal.state;

import io.muster.service.sharding.internal.Expiring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The running sums of the closed executions of one shard. They are derived from the rows. */
final class ClosedSizes {
    private final Sum all = new Sum();

    /** The bytes that eviction can free once all results are old enough. */
    private final Sum evictable = new Sum();

    /**
     * The evictable bytes that must stay while their results are too young, by the second in which the execution
     * closed. It covers only the last minute.
     */
    private final TreeMap<Long, Sum> young = new TreeMap<>();

    private final Sum allYoung = new Sum();
    private final Map<String, Sum> failures = new HashMap<>();
    private final Map<String, Sum> oldByType = new HashMap<>();
    private long firstYoungSecond;
    private long journalBytes;
    private final Sum oldFailures = new Sum();

    private static final class Sum {
        long index;
        long body;

        void add(long moreIndex, long moreBody) {
            index += moreIndex;
            body += moreBody;
        }

        void subtract(Sum other) {
            add(-other.index, -other.body);
        }

        long weight(long allowance) {
            return index + Math.max(0, body - allowance);
        }
    }

    /** Adds an execution with the sign 1, and removes it with -1. */
    void count(ClosedEntry entry, long sign) {
        long index = entry.indexBytes();
        all.add(sign * index, sign * entry.size());
        if (entry.lane().rank() == Terms.Rank.FAILURE) {
            count(failures, entry, sign);
            return;
        }
        long freed = index - (entry.lane().rank() == Terms.Rank.UNKEYED ? 0 : Receipts.BYTES);
        if (entry.lane().rank() == Terms.Rank.OLD_FAILURE) {
            freed = Objects.requireNonNull(entry.lane().terms()).keyWindow() > Terms.DEFAULT_MILLIS ? freed : index;
            count(oldByType, entry, sign);
            oldFailures.add(sign * freed, sign * entry.size());
            evictable.add(sign * freed, sign * entry.size());
            return;
        }
        int slim = entry.lane().journal() ? entry.slimSize() : entry.size();
        evictable.add(sign * freed, sign * entry.size());
        journalBytes += sign * (entry.size() - slim);
        long second = entry.closed() / 1000;
        if (second >= firstYoungSecond) {
            young.computeIfAbsent(second, _ -> new Sum()).add(sign * freed, sign * slim);
            allYoung.add(sign * freed, sign * slim);
            firstYoungSecond = Math.max(firstYoungSecond, second - Eviction.RESULT_MILLIS / 1000 - 1);
            while (young.firstKey() < firstYoungSecond) {
                allYoung.subtract(young.pollFirstEntry().getValue());
            }
        }
    }

    private static void count(Map<String, Sum> byType, ClosedEntry entry, long sign) {
        Sum ofType = byType.computeIfAbsent(entry.key().type(), _ -> new Sum());
        ofType.add(sign * entry.indexBytes(), sign * entry.size());
        if (ofType.index == 0) {
            byType.remove(entry.key().type());
        }
    }

    /** Returns roughly the bytes of the executions that have not failed. */
    long completed() {
        return evictable.weight(0) - oldFailures.weight(0);
    }

    long bodyBytes() {
        return all.body;
    }

    /** Returns the bytes that count against the shard's limit. {@code allowance} body bytes are exempt. */
    long weight(long allowance) {
        return all.weight(allowance);
    }

    /** Returns the bytes of the shard's limit that dropping all droppable journals and old failures would free. */
    long journals(long allowance) {
        return oldFailures.index + Math.min(journalBytes + oldFailures.body, Math.max(0, all.body - allowance));
    }

    /** Returns whether {@code OLD_FAILURE} executions take more than a quarter of the bytes of all closed ones. */
    boolean oldFailuresAbound() {
        return 4 * oldFailures.weight(0) > all.weight(0);
    }

    /** Returns the counted bytes that eviction could free at the log time {@code now}. */
    long evictable(long allowance, long now) {
        Sum left = new Sum();
        left.add(all.index - evictable.index, all.body - evictable.body);
        left.add(allYoung.index, allYoung.body);
        // Under load, almost all seconds are still young, so this visits few.
        young.headMap((now - Eviction.RESULT_MILLIS) / 1000).values().forEach(left::subtract);
        return all.weight(allowance) - left.weight(allowance);
    }

    /**
     * Returns, by type, the bytes of failed executions that count against the shard's limit. The allowance is applied
     * to these first, because they cannot be evicted.
     *
     * @param withOld whether those of the rank {@code OLD_FAILURE} count too
     */
    Map<String, Long> failures(long allowance, boolean withOld) {
        long bodies = all.body - evictable.body + (withOld ? oldFailures.body : 0);
        double counted = bodies <= allowance ? 0 : (double) (bodies - allowance) / bodies;
        Map<String, Long> byType = new HashMap<>();
        for (Map<String, Sum> sums : withOld ? List.of(failures, oldByType) : List.of(failures)) {
            sums.forEach((type, sum) -> byType.merge(type, sum.index + (long) (sum.body * counted), Long::sum));
        }
        return byType;
    }

    /** Lists when the young results become evictable. */
    Stream<Expiring.Step> aging(long now, boolean bodiesCount) {
        return young.tailMap((now - Eviction.RESULT_MILLIS) / 1000).entrySet().stream()
                .map(second -> new Expiring.Step(
                        1000 * (second.getKey() + 1) + Eviction.RESULT_MILLIS,
                        second.getValue().weight(bodiesCount ? 0 : Long.MAX_VALUE)));
    }
}
