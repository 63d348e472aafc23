package io.muster.node.state;

import io.muster.duty.Mailbox;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Assigns each group to one applier thread, so that its commands keep their order.
 *
 * <p>While there are no more groups than appliers, a blocked group delays no other.
 *
 * @param all the appliers
 * @param staticGroups ids of the groups that last as long as the node, in ascending order
 */
@SuppressWarnings("ArrayRecordComponent")
public // never compared
record ApplierPool(List<Applier> all, int[] staticGroups) {
    /** More of them would let fewer groups wait for each other, and take memory from everybody. */
    static final int MAX = 8;

    public static final ApplierPool NONE = new ApplierPool(List.of(), new int[0]);

    /**
     * How many a node needs.
     *
     * @param groups how many groups it has from the beginning
     * @param more whether others can be created
     */
    public static int needed(int groups, boolean more) {
        return more ? MAX : Math.min(MAX, groups);
    }

    public static ApplierPool of(List<Applier> all, Collection<Integer> staticGroups) {
        return new ApplierPool(
                all, staticGroups.stream().mapToInt(Integer::intValue).sorted().toArray());
    }

    /** Where the entries of a group go. Those that are created have consecutive numbers. */
    public Mailbox<ApplyTask> tasks(int group) {
        int place = group < 0
                ? staticGroups.length + Math.floorMod(group & Integer.MAX_VALUE, all.size())
                : Math.max(0, Arrays.binarySearch(staticGroups, group));
        return all.get(place % all.size()).tasks();
    }
}
