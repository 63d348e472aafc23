package io.muster.node.state;

import io.muster.duty.Mailbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Assigns each group to one applier thread, so that its commands keep their order.
 *
 * <p>While there are no more groups than appliers, a blocked group delays no other. The application's groups, the
 * shards and the other groups of the services have separate appliers, so that a slow command cannot delay the renewal
 * of a lease. Shards run no user code, so more appliers than processors would only add context switches.
 */
public final class ApplierPool {
    /**
     * The maximum number of threads that apply committed entries. Application groups, built-in services and shards each
     * have their own threads, up to this number. The number is limited because each thread costs memory.
     */
    static final int MAX = 8;

    private final List<Applier> all = new ArrayList<>();
    private final Map<Integer, Applier> ofStaticGroups = new HashMap<>();
    private int applicationAppliers;
    private int applicationGroups;

    private enum Kind {
        APPLICATION,
        SERVICE,
        SHARD;

        /**
         * Classifies a group by its name as an application group, a built-in service or a shard. Each category has its
         * own threads for applying entries. Built-in names start with {@code muster-}.
         */
        static Kind of(String group) {
            if (!group.startsWith("muster-")) {
                return APPLICATION;
            }
            return group.startsWith("muster-shard-") ? SHARD : SERVICE;
        }
    }

    private ApplierPool() {}

    /**
     * Creates the appliers, which run committed commands on their own threads, and assigns each group declared at
     * startup to one of them.
     *
     * @param createsGroups whether further groups can be created at run time
     */
    public static ApplierPool of(
            Map<String, Integer> staticGroups, boolean createsGroups, int processors, Supplier<Applier> factory) {
        ApplierPool pool = new ApplierPool();
        List<Integer> application = ids(staticGroups, Kind.APPLICATION);
        pool.applicationGroups = application.size();
        pool.applicationAppliers = createsGroups ? MAX : Math.clamp(application.size(), 1, MAX);
        pool.assign(application, pool.applicationAppliers, factory);
        List<Integer> services = ids(staticGroups, Kind.SERVICE);
        pool.assign(services, Math.min(services.size(), MAX), factory);
        List<Integer> shards = ids(staticGroups, Kind.SHARD);
        pool.assign(shards, Math.min(shards.size(), Math.clamp(processors, 2, MAX)), factory);
        return pool;
    }

    private static List<Integer> ids(Map<String, Integer> groups, Kind kind) {
        return groups.entrySet().stream()
                .filter(group -> Kind.of(group.getKey()) == kind)
                .map(Map.Entry::getValue)
                .sorted()
                .toList();
    }

    private void assign(List<Integer> groups, int count, Supplier<Applier> factory) {
        List<Applier> added = Stream.generate(factory).limit(count).toList();
        all.addAll(added);
        for (int i = 0; i < groups.size(); i++) {
            ofStaticGroups.put(groups.get(i), added.get(i % count));
        }
    }

    /**
     * Returns all workers that apply committed entries. Those of the application's groups come before those of built-in
     * services and shards.
     */
    public List<Applier> all() {
        return List.copyOf(all);
    }

    /**
     * Returns the task queue of the thread that applies a group's entries. A group created at run time is assigned by
     * its id modulo the number of threads for application groups. These ids are consecutive, so the groups spread
     * evenly.
     */
    public Mailbox<ApplyTask> tasks(int group) {
        Applier fixed = ofStaticGroups.get(group);
        long place = (long) applicationGroups + (group & Integer.MAX_VALUE);
        return (fixed != null ? fixed : all.get((int) (place % applicationAppliers))).tasks();
    }
}
