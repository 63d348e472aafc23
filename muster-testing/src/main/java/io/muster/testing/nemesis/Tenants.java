package io.muster.testing.nemesis;

import io.muster.ApplyContext;
import io.muster.MusterException;
import io.muster.StateMachine;
import io.muster.node.RuntimeFactory;
import io.muster.raft.InvariantViolation;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Creates, uses and deletes groups at run time, on random nodes and under a few reused names. Values are unique, so a
 * response shows whether a group holds data of a deleted group (S21) or has lost an acknowledged write (O7). Like
 * {@link Churn}, it runs between events.
 */
public final class Tenants {
    private static final String KIND = "ledger";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FINAL_TIMEOUT = Duration.ofSeconds(10);
    private static final long LAST_PAUSE_MICROS = 500_000;
    private static final int LAST_TRIES = 12;
    private static final long PAUSE_MICROS_SPREAD = 400_000;

    /**
     * A planned request to create, write to or delete a Raft group. Requests run one at a time, so a request may start
     * later than its planned {@code time}.
     */
    private record PlannedFault(long time, int number, SplittableRandom random) {}

    /** A test state machine that appends each written value to a list and replies with the whole list. */
    public static final class Ledger implements StateMachine<Long, List<Long>> {
        private final List<Long> values = new ArrayList<>();

        /** Creates a state machine whose list of written values is empty. */
        public Ledger() {}

        @Override
        public List<Long> apply(Long value, ApplyContext context) {
            values.add(value);
            return List.copyOf(values);
        }
    }

    /**
     * What the test expects of the Raft group with a given name: whether it may exist, and which values it must or must
     * not hold. The name is reused when the group is deleted and created again.
     */
    private static final class Tenant {
        private final String name;
        /**
         * The highest value that the test had written when this group was last deleted. The test writes increasing
         * numbers. If a new group of the same name holds this value or a lower one, data has survived the deletion.
         */
        private long deletedUpTo;
        /**
         * Whether the cluster might currently have a Raft group with this name. While this is false, a successful
         * response from such a group fails the simulation.
         */
        private boolean exists;
        /**
         * Whether a request to delete the group was sent but has not been confirmed. The deletion may still take effect
         * at any time.
         */
        private boolean deleting;

        private final List<Long> acknowledged = new ArrayList<>();

        private Tenant(String name) {
            this.name = name;
        }
    }

    private final SimWorld world;
    private final Schedule schedule;
    private final List<PlannedFault> plannedFaults = new ArrayList<>();
    private final List<Tenant> tenants = List.of(new Tenant("ann"), new Tenant("bob"));
    private long value;

    /** Plans the times at which groups are created, written to and deleted. The nodes must not be running yet. */
    public Tenants(SimWorld world, Schedule schedule, SplittableRandom random) {
        this.world = world;
        this.schedule = schedule;
        world.kinds(kinds());
        long time = random.nextLong(PAUSE_MICROS_SPREAD);
        while (time < Swarm.LONGEST_MICROS) {
            plannedFaults.add(new PlannedFault(time, schedule.next(), random.split()));
            time += random.nextLong(PAUSE_MICROS_SPREAD);
        }
    }

    /**
     * Returns the state machine factories for Raft groups created at run time, keyed by the name of the group type. The
     * map has one entry, whose state machine is a {@link Ledger}.
     */
    public static Map<String, Supplier<CommandHandler>> kinds() {
        return Map.of(KIND, () -> new RuntimeFactory().typed(new Ledger()));
    }

    /**
     * Runs the simulation until {@code end}, sending each planned request to create, write to or delete a Raft group
     * when it is due.
     *
     * @param end when to stop, in simulated microseconds
     */
    public void runUntil(long end) {
        for (PlannedFault strike : plannedFaults) {
            if (Math.max(strike.time, world.scheduler().now()) < end) {
                world.scheduler().runUntil(strike.time);
                strike(strike.number, strike.random);
            }
        }
        world.scheduler().runUntil(end);
    }

    private void strike(int number, SplittableRandom own) {
        SimNode node = world.node(own.nextInt(world.nodes().size()));
        Tenant tenant = tenants.get(own.nextInt(tenants.size()));
        int choice = own.nextInt(8);
        String what = choice == 0 ? "delete" : choice < 3 ? "create" : "write to";
        if (schedule.fire(
                world, number, "tenants", () -> world.note(node, "is asked to " + what + " " + tenant.name))) {
            switch (what) {
                case "delete" -> delete(node, tenant, TIMEOUT);
                case "create" -> create(node, tenant, TIMEOUT);
                default -> write(node, tenant, TIMEOUT);
            }
        }
    }

    /**
     * Checks that each group can be deleted, recreated, written to and deleted again after the faults have ended. The
     * calls go to {@code healthyNodes}, which must be running and connected.
     */
    public void settle(List<SimNode> healthyNodes) {
        for (Tenant tenant : tenants) {
            insist(healthyNodes, "delete", node -> delete(node, tenant, FINAL_TIMEOUT));
            insist(healthyNodes, "create", node -> create(node, tenant, FINAL_TIMEOUT));
            insist(healthyNodes, "write to", node -> write(node, tenant, FINAL_TIMEOUT));
            insist(healthyNodes, "delete", node -> delete(node, tenant, FINAL_TIMEOUT));
        }
    }

    private void insist(List<SimNode> healthyNodes, String what, Predicate<SimNode> call) {
        boolean done = false;
        for (int i = 0; i < LAST_TRIES && !done; i++) {
            done = call.test(healthyNodes.get(i % healthyNodes.size()));
            world.scheduler().runUntil(world.scheduler().now() + LAST_PAUSE_MICROS);
        }
        if (!done) {
            throw new InvariantViolation("L3", "no node could " + what + " a group after the faults");
        }
    }

    private boolean create(SimNode node, Tenant tenant, Duration timeout) {
        tenant.exists = true;
        return ask(node, "create", running -> running.administration().createGroup(tenant.name, KIND, timeout))
                .isPresent();
    }

    private boolean delete(SimNode node, Tenant tenant, Duration timeout) {
        tenant.acknowledged.clear();
        tenant.deleting = true;
        long before = value;
        boolean done = ask(node, "delete", running -> {
                    running.administration().deleteGroup(tenant.name, timeout);
                    return true;
                })
                .isPresent();
        if (done) {
            tenant.deletedUpTo = before;
            tenant.exists = false;
            tenant.deleting = false;
        }
        return done;
    }

    private boolean write(SimNode node, Tenant tenant, Duration timeout) {
        long mine = ++value;
        Optional<List<Long>> answer =
                ask(node, "write to", running -> running.group(tenant.name).<List<Long>>write(mine, timeout));
        if (answer.isEmpty()) {
            return false;
        }
        List<Long> held = answer.get();
        if (!tenant.exists || held.stream().anyMatch(each -> each <= tenant.deletedUpTo)) {
            throw new InvariantViolation(
                    "S21",
                    "group " + tenant.name + " on " + node.name() + " answers with " + held
                            + ", but the group with the values up to " + tenant.deletedUpTo + " was deleted"
                            + (tenant.exists ? "" : " and none created since"));
        }
        if (!held.containsAll(tenant.acknowledged)) {
            throw new InvariantViolation(
                    "O7",
                    "group " + tenant.name + " on " + node.name() + " answers with " + held + ", but had acknowledged "
                            + tenant.acknowledged);
        }
        if (!tenant.deleting) {
            tenant.acknowledged.add(mine);
        }
        return true;
    }

    private <T> Optional<T> ask(SimNode node, String what, Function<RunningNode, T> call) {
        Optional<T> answer = node.call(running -> {
            try {
                return Optional.of(call.apply(running));
            } catch (MusterException refused) {
                world.counts().add("tenants: " + what + " refused, " + refused.code());
                return Optional.empty();
            }
        });
        Optional<T> given = answer == null ? Optional.empty() : answer;
        world.counts().add("tenants: " + what, given.isPresent() ? 1 : 0);
        return given;
    }
}
