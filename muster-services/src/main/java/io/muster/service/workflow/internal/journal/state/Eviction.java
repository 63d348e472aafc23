package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.Expiring;
import io.muster.service.sharding.internal.FinishedWork;
import io.muster.service.sharding.internal.ShardUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what a shard keeps of its closed executions. A full shard evicts only completed ones with the default
 * retention. It first drops journals, then the executions with generated keys, and then shrinks the others to receipts.
 *
 * <p>Below command level 9, it goes on with the other retentions, then with children that their parents gave up, and
 * last with failures that have outlasted the default retention. Those come first if they take over a quarter of the
 * bytes of all closed executions. Below level 8, the retention does not affect the order.
 */
final class Eviction implements FinishedWork {
    /** How long a result is protected from eviction, for the callers that wait for it. */
    static final long RESULT_MILLIS = 60_000;

    private static final Comparator<ClosedEntry> OLDEST = (a, b) ->
            a.closed() != b.closed() ? Long.compare(a.closed(), b.closed()) : ClosedEntry.BY_EXPIRY.compare(a, b);
    private static final Comparator<ShardUsage.Holder> LARGEST =
            Comparator.comparingLong(ShardUsage.Holder::bytes).reversed().thenComparing(ShardUsage.Holder::type);

    private final JournalTables tables;
    private final ClosedRuns closed;
    private final IntSupplier shardLevel;

    Eviction(JournalTables tables, IntSupplier shardLevel) {
        this.shardLevel = shardLevel;
        this.tables = tables;
        this.closed = tables.closed;
    }

    @Override
    public ShardUsage usage(long limit, long used, long now, boolean keepsResults) {
        long allowance = tables.allowance.value();
        Map<String, Long> failures = closed.sizes.failures(allowance, keepsRetentions());
        List<ShardUsage.Holder> holders = new ArrayList<>();
        tables.receipts.weigh((type, bytes) -> {
            Long failed = failures.remove(type);
            holders.add(new ShardUsage.Holder(type, failed == null ? 0 : failed, bytes));
        });
        failures.forEach((type, bytes) -> holders.add(new ShardUsage.Holder(type, bytes, 0)));
        holders.sort(LARGEST);
        long journals = keepsRetentions() ? spare(now, true) : closed.sizes.journals(allowance);
        long evictable = keepsRetentions() ? spare(now, false) : closed.sizes.evictable(allowance, now);
        return new ShardUsage(
                limit,
                used,
                closed.weight() + tables.receipts.weight(),
                keepsResults ? journals : evictable,
                journals,
                tables.receipts.size() > 0 || tables.evictedUntil.value() > now,
                holders,
                0);
    }

    private boolean keepsRetentions() {
        return shardLevel.getAsInt() >= Levels.KEPT_RETENTIONS;
    }

    /** Returns the receipts, the failures, and the results that may not be evicted yet. */
    List<Expiring> expiring(long now, boolean keepsResults) {
        ShardUsage usage = usage(0, 0, now, keepsResults);
        return List.of(
                new Expiring(usage.receipts(), true, tables.receipts::expiries),
                new Expiring(usage.failures(), true, () -> expiries(true)),
                new Expiring(
                        usage.finished() - usage.evictable() - usage.protectedBytes(),
                        false,
                        () -> keepsResults
                                        || (keepsRetentions() && 2 * closed.spare.weight(0) < closed.sizes.completed())
                                ? expiries(false)
                                : (keepsRetentions() ? closed.spare : closed.sizes).aging(now, closed.bodiesCount())));
    }

    private Stream<Expiring.Step> expiries(boolean failures) {
        boolean keeps = keepsRetentions();
        return closed.byExpiry(lane -> failures
                        == (lane.rank() == Terms.Rank.FAILURE || (keeps && lane.rank() == Terms.Rank.OLD_FAILURE)))
                .map(entry -> {
                    boolean whole = failures || (keeps && !entry.lane().isSpare());
                    return new Expiring.Step(
                            keeps ? entry.lastExpiry() : entry.expires(),
                            entry.indexBytes() + (!closed.bodiesCount() ? 0 : whole ? entry.size() : entry.slimSize()));
                });
    }

    @Override
    public long spare(long now, boolean keepsResults) {
        long allowance = Math.max(0, tables.allowance.value() - closed.bodyBytes() + closed.spare.bodyBytes());
        return keepsResults ? closed.spare.journals(allowance) : closed.spare.evictable(allowance, now);
    }

    @Override
    public boolean evictSpare(long now, boolean keepsResults) {
        return dropJournal(ClosedEntry.Lane::isSpare, now) || (!keepsResults && evictSpareResult(now));
    }

    private boolean evictSpareResult(long now) {
        return evictOldest(Terms.Rank.UNKEYED, ClosedEntry.Lane::isSpare, now)
                || evictOldest(Terms.Rank.KEYED, ClosedEntry.Lane::isSpare, now);
    }

    @Override
    public boolean evict(long now, boolean keepsResults) {
        if (keepsRetentions()) {
            return evictSpare(now, keepsResults);
        }
        boolean spareFirst = shardLevel.getAsInt() >= Levels.ONE_BUDGET;
        return (spareFirst
                        && (closed.sizes.oldFailuresAbound()
                                ? dropJournal(ClosedEntry.Lane::isSpare, now)
                                        || evictOldest(Terms.Rank.OLD_FAILURE, now)
                                : evictSpare(now, keepsResults)))
                || dropJournal(ClosedEntry.Lane::isHistory, now)
                || (closed.sizes.oldFailuresAbound() && evictOldest(Terms.Rank.OLD_FAILURE, now))
                || (!keepsResults && (evictOldest(Terms.Rank.UNKEYED, now) || evictOldest(Terms.Rank.KEYED, now)))
                || dropJournal(lane -> lane.rank() == Terms.Rank.GIVEN_UP, now)
                || (!keepsResults && evictOldest(Terms.Rank.GIVEN_UP, now))
                || evictOldest(Terms.Rank.OLD_FAILURE, now);
    }

    private boolean dropJournal(Predicate<ClosedEntry.Lane> wanted, long now) {
        ClosedEntry entry =
                closed.bodiesCount() ? closed.first(lane -> lane.journal() && wanted.test(lane), OLDEST) : null;
        if (entry == null) {
            return false;
        }
        noteCut(entry, now);
        if (entry.lane().terms() != null) {
            closed.slim(entry);
            return true;
        }
        JournalTables.Copy copy = closed.copy(entry);
        Terms terms = Terms.of(entry.key(), copy.execution(), false);
        closed.replace(entry, terms.rank() == entry.lane().rank() && !isKept(terms) ? copy.slim() : copy, terms);
        return true;
    }

    /** Returns the terms of an entry, and derives them if its execution has closed below command level 4. */
    private static Terms terms(ClosedEntry entry, Execution run) {
        Terms known = entry.lane().terms();
        return known != null ? known : Terms.of(entry.key(), run, false);
    }

    private boolean isKept(Terms terms) {
        return keepsRetentions() && terms.retention() != Terms.DEFAULT_MILLIS;
    }

    private void noteCut(ClosedEntry entry, long now) {
        if (entry.lane().isRetained() && shardLevel.getAsInt() >= Levels.ONE_BUDGET) {
            tables.cuts.put(entry.key().type(), now);
        }
    }

    private boolean evictOldest(Terms.Rank rank, long now) {
        return evictOldest(rank, _ -> true, now);
    }

    private boolean evictOldest(Terms.Rank rank, Predicate<ClosedEntry.Lane> wanted, long now) {
        ClosedEntry entry = closed.first(lane -> lane.rank() == rank && wanted.test(lane), OLDEST);
        if (entry == null || entry.closed() + RESULT_MILLIS > now) {
            return false;
        }
        if (entry.lane().terms() == null) {
            JournalTables.Copy copy = closed.copy(entry);
            Terms terms = terms(entry, copy.execution());
            if (terms.rank() != rank || isKept(terms) || copy.execution().updated() + RESULT_MILLIS > now) {
                closed.replace(entry, copy, terms);
                return true;
            }
        }
        if (rank != Terms.Rank.OLD_FAILURE) {
            tables.evictedUntil.set(Math.max(tables.evictedUntil.value(), entry.expires()));
        }
        noteCut(entry, now);
        remove(entry, now);
        tables.scheduleExpiry();
        return true;
    }

    /** Removes an execution, and leaves a receipt if its key must still refuse duplicates. */
    private void remove(ClosedEntry entry, long now) {
        Terms terms = entry.lane().terms();
        long keyUntil = terms == null ? entry.expires() : entry.closed() + terms.keyWindow();
        if (keyUntil > now) {
            tables.receipts.add(entry.key(), closed.copy(entry).execution(), keyUntil);
        }
        if (entry.isFailure()
                && (entry.lane().rank() == Terms.Rank.OLD_FAILURE || shardLevel.getAsInt() >= Levels.TIME_OF_DAY)) {
            tables.losses.add(entry.key(), LossTable.Kind.DROPPED, now);
        }
        closed.remove(entry);
    }

    /**
     * Removes a closed execution that has outlasted its retention and its key window, so that a new start can have its
     * key. A removed failure counts as lost only if the new start has another input.
     */
    void release(JournalCommand.Start start, long now) {
        ClosedEntry entry = closed.entry(start.key());
        Terms terms = entry == null ? null : entry.lane().terms();
        if (entry == null
                || terms == null
                || entry.closed() + Math.max(terms.keyWindow(), Terms.DEFAULT_MILLIS) > now) {
            return;
        }
        Origin origin = closed.copy(entry).execution().origin();
        if (origin.spec().retention() != terms.retention()) {
            if (entry.isFailure() && origin.inputHash() != start.inputHash()) {
                tables.losses.add(start.key(), LossTable.Kind.DROPPED, now);
            }
            closed.remove(entry);
            tables.scheduleExpiry();
        }
    }

    /** Defers the eviction of a closed child whose parent has given it up without taking its result. */
    void keepForParent(RunKey key) {
        ClosedEntry entry = closed.entry(key);
        if (entry != null && entry.lane().rank() == Terms.Rank.KEYED) {
            JournalTables.Copy copy = closed.copy(entry);
            closed.replace(entry, copy, Terms.of(key, copy.execution(), true));
        }
    }

    /** Removes at most {@code max} executions whose retention has ended, and as many receipts. */
    void expire(long now, int max, int level) {
        for (int i = 0; i < max; i++) {
            ClosedEntry first = closed.firstToExpire();
            if (first == null || first.expires() > now) {
                break;
            }
            Terms terms = first.lane().terms();
            JournalTables.Copy copy = level >= Levels.KEPT_FAILURES && (terms == null || terms.prolonged() != null)
                    ? closed.copy(first)
                    : null;
            Terms longer = copy == null ? null : terms(first, copy.execution()).prolonged();
            if (copy != null && longer != null) {
                closed.replace(first, copy, longer);
            } else {
                remove(first, now);
            }
        }
        tables.receipts.expire(now, max);
        tables.losses.expire(now);
    }
}
