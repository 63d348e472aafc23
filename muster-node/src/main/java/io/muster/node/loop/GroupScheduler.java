package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which groups need a tick or have work to finish in the current loop iteration.
 *
 * <p>The cost of an iteration depends on its work, not on the number of groups. Every group also gets an occasional
 * tick for its maintenance.
 */
@ConfinedTo("loop")
final class GroupScheduler {
    /** The maximum interval, in timer ticks, between two calls of {@link GroupDriver#tick} for an idle group. */
    private static final int ROUND = 300;

    // All groups, sorted by id for binary search. Unlike a map lookup, the search does not box the id.
    private GroupDriver[] groups = new GroupDriver[0];
    // For each element of groups, the timer tick at which the group must next run. The values are scanned on every
    // tick, so they are kept in a compact array instead of in the group objects.
    private long[] due = new long[0];
    private List<GroupDriver> busy = new ArrayList<>();
    private List<GroupDriver> finishing = new ArrayList<>();
    private final List<GroupDriver> added = new ArrayList<>();

    private int next;

    void add(GroupDriver group) {
        added.add(group);
    }

    /**
     * Moves the newly added groups into the sorted array of all groups. A node may add thousands of groups at startup,
     * so the array is sorted once here instead of after each addition.
     */
    private void mergeAdded() {
        if (!added.isEmpty()) {
            added.addAll(Arrays.asList(groups));
            added.sort(Comparator.comparingInt(GroupDriver::id));
            groups = added.toArray(GroupDriver[]::new);
            added.clear();
            reindex();
        }
    }

    /** Unregisters a Raft group, so that it receives no more timer ticks. Must not be called during {@link #finish}. */
    void remove(GroupDriver group) {
        mergeAdded();
        groups = Arrays.stream(groups).filter(each -> !each.equals(group)).toArray(GroupDriver[]::new);
        busy.remove(group);

        next = 0;
        reindex();
    }

    /**
     * Updates each group's array index after groups were added or removed. This clears the record of when each group is
     * due, so all groups receive the next tick.
     */
    private void reindex() {
        due = new long[groups.length];
        for (int i = 0; i < groups.length; i++) {
            groups[i].schedulerIndex = i;
        }
    }

    @Nullable
    GroupDriver find(int id) {
        mergeAdded();
        int low = 0;
        int high = groups.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int there = groups[middle].id();
            if (there == id) {
                return groups[middle];
            }
            if (there < id) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    void forEach(Consumer<GroupDriver> what) {
        mergeAdded();
        for (GroupDriver group : groups) {
            what.accept(group);
        }
    }

    /**
     * Delivers a timer tick to each group whose next deadline has arrived. A few other groups also receive the tick,
     * chosen round-robin, so that idle groups can do their periodic maintenance.
     *
     * @param elapsed the number of ticks that this one stands for
     */
    void tick(long tick, int elapsed) {
        mergeAdded();
        int turns = elapsed * (1 + groups.length / ROUND);
        for (int i = 0; i < groups.length; i++) {
            int after = i - next;
            if (due[i] <= tick || (after < 0 ? after + groups.length : after) < turns) {
                groups[i].tick(tick);
            }
        }
        next = groups.length == 0 ? 0 : (next + turns) % groups.length;
    }

    /** Returns the first tick at which a group must run. */
    long due() {
        long first = busy.isEmpty() && added.isEmpty() ? Long.MAX_VALUE : 0;
        for (long each : due) {
            first = Math.min(first, each);
        }
        return first;
    }

    /** Schedules a call of {@link GroupDriver#finish} for the group at the end of the current event loop iteration. */
    void busy(GroupDriver group) {
        busy.add(group);
    }

    /**
     * Calls {@link GroupDriver#finish} on each group that had work in this iteration of the event loop. Returns the
     * highest Raft term among those groups, or 0 if there were none.
     */
    long finish() {
        mergeAdded();

        long term = 0;
        List<GroupDriver> all = busy;
        busy = finishing;
        finishing = all;
        for (int i = 0; i < all.size(); i++) {
            GroupDriver group = all.get(i);
            group.finish();
            due[group.schedulerIndex] = group.due();

            term = Math.max(term, group.published().status().term());
        }
        all.clear();
        return term;
    }
}
