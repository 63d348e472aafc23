package io.muster.service.queue.internal;

import io.muster.service.internal.Counter;
import io.muster.service.internal.Table;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The tickets of one shard's work. The backlog of a queue stays in these tables, spread over all shards.
 *
 * <p>The queue's home shard, which grants the permits, is offered only the first tickets of each lane (one queue key in
 * one queue). A long backlog therefore neither fills that shard nor delays the messages for another key.
 */
public final class TicketTable {
    /**
     * How many tickets of a lane are offered to the home shard at a time. They must be enough to keep it supplied for
     * one round trip.
     */
    static final int WINDOW = 64;

    private final Table<Step, Ticket> tickets;
    private final Counter numbers;
    private final TreeSet<Step> steps = new TreeSet<>();
    private final Map<QueueLane, Waiting> lanes = new HashMap<>();
    private final Map<String, Tally> tallies = new TreeMap<>();

    /** A shard part that has a ticket table. */
    public interface Owner {
        /** Returns the tickets. */
        TicketTable tickets();
    }

    /** How far a ticket has come. */
    public enum Phase {
        BACKLOG,
        OFFERED,
        GRANTED,
        /** The ticket has a permit that counts against a rate, and its holder has not reported its start. */
        GRANTED_RATED,
        BEGUN_RATED
    }

    /**
     * A request for a permit.
     *
     * @param id its identity
     * @param claim its queue
     * @param order the time at which the work was due, in microseconds
     * @param since the time of day of the request
     * @param phase how far it has come
     * @param token the shard's token at the latest change
     */
    public record Ticket(TicketId id, Claim claim, long order, long since, Phase phase, long token) {
        /** Returns whether the work has its permit. */
        public boolean granted() {
            return phase != Phase.BACKLOG && phase != Phase.OFFERED;
        }

        /**
         * Returns whether the leader with the given token may begin the work. A permit that counts against a rate
         * allows only one start, so a later leader cannot use it.
         */
        public boolean admits(long leader) {
            return phase == Phase.GRANTED || (granted() && token == leader);
        }

        Place place() {
            return new Place(claim.priority(), order, id);
        }
    }

    /** The work of one queue in one shard. {@code oldest} is the time at which the longest wait began, or 0. */
    record Load(long waiting, long running, long oldest) {
        static final Load NONE = new Load(0, 0, 0);

        Load plus(Load other) {
            long first = oldest == 0 || other.oldest == 0 ? oldest + other.oldest : Math.min(oldest, other.oldest);
            return new Load(waiting + other.waiting, running + other.running, first);
        }
    }

    record Step(long serial, int step) implements Comparable<Step> {
        static Step of(TicketId id) {
            return new Step(id.serial(), id.step());
        }

        @Override
        public int compareTo(Step other) {
            return serial != other.serial ? Long.compare(serial, other.serial) : Integer.compare(step, other.step);
        }
    }

    private record Waiting(TreeSet<Place> backlog, TreeSet<Place> offered) {
        /** Returns whether a ticket may be offered: fewer than {@link #WINDOW} offered ones are ahead of it. */
        boolean admits(Place place) {
            return offered.size() < WINDOW
                    || offered.stream()
                                    .skip(WINDOW - 1)
                                    .findFirst()
                                    .orElseThrow()
                                    .compareTo(place)
                            > 0;
        }
    }

    private static final class Tally {
        final TreeMap<Long, Integer> waitingSince = new TreeMap<>();
        long waiting;
        long running;
    }

    /** Declares the tables. */
    public TicketTable(PartTables tables) {
        tickets = tables.table("tickets", Step.class, Ticket.class, (_, _) -> 300);
        numbers = tables.counter("ticket-numbers");
        tickets.index((step, before, after) -> {
            if (before != null) {
                index(before, -1);
            }
            if (after != null) {
                index(after, 1);
                steps.add(step);
            } else {
                steps.remove(step);
            }
        });
    }

    private void index(Ticket ticket, int sign) {
        Tally tally = tallies.computeIfAbsent(ticket.claim().queue(), _ -> new Tally());
        if (ticket.granted()) {
            tally.running += sign;
        } else {
            tally.waiting += sign;
            tally.waitingSince.merge(ticket.since(), sign, (one, other) -> one + other == 0 ? null : one + other);
            Waiting lane =
                    lanes.computeIfAbsent(ticket.claim().lane(), _ -> new Waiting(new TreeSet<>(), new TreeSet<>()));
            TreeSet<Place> places = ticket.phase() == Phase.BACKLOG ? lane.backlog() : lane.offered();
            if (sign > 0) {
                places.add(ticket.place());
            } else if (places.remove(ticket.place())
                    && lane.backlog().isEmpty()
                    && lane.offered().isEmpty()) {
                lanes.remove(ticket.claim().lane());
            }
        }
        if (tally.waiting + tally.running == 0) {
            tallies.remove(ticket.claim().queue());
        }
    }

    /** Returns the ticket of a step, or null. */
    public @Nullable Ticket find(long serial, int step) {
        return steps.isEmpty() ? null : tickets.find(new Step(serial, step));
    }

    /** Returns the tickets of a run, by step. */
    public List<Ticket> of(long serial) {
        if (steps.isEmpty()) {
            return List.of();
        }
        List<Ticket> found = new ArrayList<>();
        for (Step step : steps.subSet(new Step(serial, Integer.MIN_VALUE), new Step(serial + 1, Integer.MIN_VALUE))) {
            found.add(tickets.require(step));
        }
        return Collections.unmodifiableList(found);
    }

    /** Adds the ticket of a step that has none. */
    public void request(long serial, int step, Claim claim, long order, PartContext<?> context) {
        TicketId id = new TicketId(context.shard().number(), serial, step, numbers.next());
        Ticket ticket = new Ticket(id, claim, order, context.timeOfDay(), Phase.BACKLOG, 0);
        Waiting lane = lanes.get(claim.lane());
        if (lane == null || lane.admits(ticket.place())) {
            offer(ticket, context);
        } else {
            tickets.put(Step.of(id), ticket);
        }
    }

    private void offer(Ticket ticket, PartContext<?> context) {
        move(ticket, Phase.OFFERED, context);
        tellHome(ticket, new QueueCommand.Offer(ticket.id(), ticket.claim(), ticket.order(), false), context);
    }

    private void move(Ticket ticket, Phase phase, PartContext<?> context) {
        tickets.put(
                Step.of(ticket.id()),
                new Ticket(ticket.id(), ticket.claim(), ticket.order(), ticket.since(), phase, context.token()));
    }

    private static void tellHome(Ticket ticket, QueueCommand command, PartContext<?> context) {
        context.send(QueueState.PART, ticket.claim().homeShard(), command);
    }

    private void refill(Claim claim, PartContext<?> context) {
        Waiting lane = lanes.get(claim.lane());
        if (lane != null
                && !lane.backlog().isEmpty()
                && lane.admits(lane.backlog().first())) {
            offer(tickets.require(Step.of(lane.backlog().first().id())), context);
        }
    }

    /** Records a grant, and returns whether its ticket was waiting for it. */
    public boolean grant(Grant grant, ShardId home, PartContext<?> context) {
        Ticket ticket = tickets.find(Step.of(grant.id()));
        if (ticket == null || !ticket.id().equals(grant.id())) {
            // The ticket is gone. Release the permit again, because a recovery may have lost the first release or the
            // ticket.
            context.send(QueueState.PART, home, new QueueCommand.Release(grant.id(), false));
            return false;
        }
        if (ticket.granted()) {
            return false;
        }
        move(ticket, grant.rated() ? Phase.GRANTED_RATED : Phase.GRANTED, context);
        refill(ticket.claim(), context);
        return true;
    }

    /** Records that the holder of a rated permit has begun. Its credit returns one period from now. */
    public void begun(TicketId id, PartContext<?> context) {
        Ticket ticket = tickets.find(Step.of(id));
        if (ticket != null && ticket.id().equals(id) && ticket.phase() == Phase.GRANTED_RATED) {
            move(ticket, Phase.BEGUN_RATED, context);
            tellHome(ticket, new QueueCommand.Begun(id), context);
        }
    }

    /** Removes the ticket of a step, if it has one. */
    public void release(long serial, int step, PartContext<?> context) {
        release(serial, step, false, context);
    }

    /** Like {@link #release}, for work that the present leader has not begun. Its credit returns at once. */
    public void releaseUnused(long serial, int step, PartContext<?> context) {
        release(serial, step, true, context);
    }

    private void release(long serial, int step, boolean unused, PartContext<?> context) {
        Ticket ticket = steps.isEmpty() ? null : tickets.remove(new Step(serial, step));
        if (ticket != null && ticket.phase() != Phase.BACKLOG) {
            boolean neverBegun = !ticket.granted() || (unused && ticket.token() == context.token());
            tellHome(ticket, new QueueCommand.Release(ticket.id(), neverBegun), context);
            refill(ticket.claim(), context);
        }
    }

    /** Repeats the offers, which the home shards may have lost, and numbers new tickets above {@code floor}. */
    public void recovered(long floor, PartContext<?> context) {
        numbers.set(Math.max(numbers.value(), floor));
        for (Step step : steps) {
            Ticket ticket = tickets.require(step);
            if (ticket.phase() != Phase.BACKLOG) {
                tellHome(
                        ticket,
                        new QueueCommand.Offer(ticket.id(), ticket.claim(), ticket.order(), ticket.granted()),
                        context);
            }
            if (ticket.phase() == Phase.BEGUN_RATED) {
                tellHome(ticket, new QueueCommand.Begun(ticket.id()), context);
            }
        }
    }

    Load load(String queue) {
        Tally tally = tallies.get(queue);
        return tally == null
                ? Load.NONE
                : new Load(tally.waiting, tally.running, tally.waiting == 0 ? 0 : tally.waitingSince.firstKey());
    }

    List<String> queues() {
        return List.copyOf(tallies.keySet());
    }
}
