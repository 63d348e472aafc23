package io.muster.node.state;

import io.muster.duty.Mailbox;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Assigns each group to one applier thread, so that its commands keep their order.
 *
 * <p>While there are no more groups than appliers, a blocked group delays no other. The groups of Muster's services
 * never share an applier with the application's, so that a slow command cannot delay the renewal of a lease.
 */
public final class ApplierPool {
    /** The most appliers for the application, and the most for services. Each one costs memory. */
    static final int MAX = 8;

    public static final ApplierPool NONE = new ApplierPool(List.of(), Map.of());

    private final List<Applier> forApplication;
    private final List<Applier> forServices;
    // The ids of static groups, in ascending order.
    private final int[] applicationGroups;
    private final int[] serviceGroups;

    private ApplierPool(List<Applier> all, Map<String, Integer> staticGroups) {
        this.applicationGroups = ids(staticGroups, false);
        this.serviceGroups = ids(staticGroups, true);
        int split = all.size() - Math.min(MAX, serviceGroups.length);
        this.forApplication = List.copyOf(all.subList(0, split));
        this.forServices = List.copyOf(all.subList(split, all.size()));
    }

    /** The group catalog has the prefix of services, but runs beside the groups that it lists. */
    private static boolean isService(String group) {
        return group.startsWith("muster-") && !group.equals("muster-groups");
    }

    private static int[] ids(Map<String, Integer> groups, boolean ofServices) {
        return groups.entrySet().stream()
                .filter(group -> isService(group.getKey()) == ofServices)
                .mapToInt(Map.Entry::getValue)
                .sorted()
                .toArray();
    }

    /**
     * Returns how many appliers a node needs.
     *
     * @param staticGroups the ids of its static groups, by name
     * @param more whether groups can be created at run time
     */
    public static int needed(Map<String, Integer> staticGroups, boolean more) {
        int services = ids(staticGroups, true).length;
        return Math.min(MAX, services) + (more ? MAX : Math.clamp(staticGroups.size() - (long) services, 1, MAX));
    }

    /** Creates a pool of as many appliers as {@link #needed} returns. */
    public static ApplierPool of(List<Applier> all, Map<String, Integer> staticGroups) {
        return new ApplierPool(all, staticGroups);
    }

    /** Returns the inbox of a group's applier. Groups created at run time have consecutive ids. */
    public Mailbox<ApplyTask> tasks(int group) {
        int service = Arrays.binarySearch(serviceGroups, group);
        if (service >= 0) {
            return forServices.get(service % forServices.size()).tasks();
        }
        int place = group < 0
                ? applicationGroups.length + Math.floorMod(group & Integer.MAX_VALUE, forApplication.size())
                : Math.max(0, Arrays.binarySearch(applicationGroups, group));
        return forApplication.get(place % forApplication.size()).tasks();
    }
}
