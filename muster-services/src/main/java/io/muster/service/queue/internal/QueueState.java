package io.muster.service.queue.internal;

import io.muster.service.internal.Counter;
import io.muster.service.internal.Table;
import io.muster.service.internal.Timers;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.Rate;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardPart;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Grants the permits of the queues whose home is one shard.
 *
 * <p>A rate has one credit for each start that it allows. A credit is in use from its grant until one period after its
 * holder has reported its start. No window of that length therefore has too many starts, however long a grant takes to
 * arrive.
 */
public final class QueueState implements PartLogic<QueueCommand, QueueCommand.Reply> {
    /**
     * The descriptor by which clients and other parts address this part. It sends no grants; the shards use {@link
     * #part}.
     */
    static final ShardPart<QueueState, QueueCommand, QueueCommand.Reply> PART = part((_, _, _) -> {});

    static final int QUEUES_MAX = 200;

    private static final int GRANTS_PER_ENTRY = 1000;

    /** The number of times per period at which credits return. It bounds the rows and the ticks of a rate. */
    private static final int STEPS_PER_PERIOD = 50;

    private final Grant.Sender sender;
    private final Table<String, Settings> settings;
    private final Table<TicketId, Ticket> tickets;
    private final Table<QueueLane, Long> turns;
    private final Table<Spent, Integer> spent;
    private final Timers<Spent> timers;
    private final Counter turn;
    private final Map<String, Dispatcher> dispatchers = new TreeMap<>();

    /** The limits from the configuration and from an operator. One of them is not null. */
    record Settings(
            @Nullable QueueLimits configured, @Nullable QueueLimits overriding, boolean paused) {
        QueueLimits limits() {
            return Objects.requireNonNull(overriding != null ? overriding : configured);
        }
    }

    enum Phase {
        WAITING,
        /** The ticket has a permit and a rate credit, and its holder has not reported its start. */
        STARTING,
        RUNNING
    }

    record Ticket(Claim claim, long order, Phase phase) {}

    /**
     * Identifies the spent credits that return at {@code until}: those of one queue key, or of the whole queue if
     * {@code key} is null.
     */
    record Spent(String queue, @Nullable String key, long until) implements Comparable<Spent> {
        private static final Comparator<Spent> ORDER = Comparator.comparingLong(Spent::until)
                .thenComparing(spent -> spent.key() == null ? "" : "=" + spent.key())
                .thenComparing(Spent::queue);

        @Override
        public int compareTo(Spent other) {
            return ORDER.compare(this, other);
        }
    }

    private QueueState(PartTables tables, Grant.Sender sender) {
        this.sender = sender;
        settings = tables.table("settings", String.class, Settings.class, (_, _) -> 600);
        tickets = tables.table("tickets", TicketId.class, Ticket.class, (_, _) -> 220);
        turns = tables.table(
                "turns",
                QueueLane.class,
                Long.class,
                (lane, _) -> 350L + lane.key().length());
        spent = tables.table("spent", Spent.class, Integer.class, (_, _) -> 350);
        timers = tables.timers("timers", Spent.class);
        turn = tables.counter("turn");
        settings.index((queue, _, after) ->
                index(queue, dispatcher -> dispatcher.limit(after == null || after.paused() ? null : after.limits())));
        turns.index((lane, _, after) -> index(
                lane.queue(),
                dispatcher -> dispatcher.change(lane.key(), key -> key.turn = after == null ? 0 : after)));
        tickets.index((id, before, after) -> {
            if (before != null) {
                index(before.claim().queue(), dispatcher -> count(dispatcher, id, before, -1));
            }
            if (after != null) {
                index(after.claim().queue(), dispatcher -> count(dispatcher, id, after, 1));
            }
        });
        spent.index((row, before, after) -> index(row.queue(), dispatcher -> {
            int more = (after == null ? 0 : after) - (before == null ? 0 : before);
            include(dispatcher.spent, row, after != null);
            if (row.key() == null) {
                dispatcher.credits += more;
            } else {
                dispatcher.change(row.key(), key -> key.credits += more);
            }
        }));
    }

    /** Returns the queue part of the shards. */
    public static ShardPart<QueueState, QueueCommand, QueueCommand.Reply> part(Grant.Sender sender) {
        return ShardPart.of(
                "queue", QueueCommand.class, QueueCommand.Reply.class, tables -> new QueueState(tables, sender));
    }

    private void index(String queue, Consumer<Dispatcher> change) {
        Dispatcher dispatcher = dispatchers.computeIfAbsent(queue, _ -> new Dispatcher());
        change.accept(dispatcher);
        if (dispatcher.isEmpty()) {
            dispatchers.remove(queue);
        }
    }

    private static void count(Dispatcher dispatcher, TicketId id, Ticket ticket, int sign) {
        int credits = ticket.phase() == Phase.STARTING ? sign : 0;
        dispatcher.credits += credits;
        dispatcher.change(ticket.claim().key(), key -> {
            key.credits += credits;
            if (ticket.phase() == Phase.WAITING) {
                include(key.waiting, new Place(ticket.claim().priority(), ticket.order(), id), sign > 0);
            } else {
                key.running += sign;
                include(dispatcher.holders, id, sign > 0);
            }
        });
    }

    private static <T> void include(Set<T> set, T element, boolean included) {
        if (included) {
            set.add(element);
        } else {
            set.remove(element);
        }
    }

    @Override
    public QueueCommand.Reply apply(QueueCommand command, PartContext<QueueCommand> context) {
        switch (command) {
            case QueueCommand.Offer offer -> offer(offer, context);
            case QueueCommand.Begun begun -> begun(begun.id(), context);
            case QueueCommand.Release release -> release(release.id(), release.neverBegun(), context);
            case QueueCommand.Configure configure -> {
                Settings old = settingsOrNone(configure.queue());
                return change(
                        configure.queue(), new Settings(configure.limits(), old.overriding(), old.paused()), context);
            }
            case QueueCommand.SetLimits set -> {
                Settings old = settingsOrNone(set.queue());
                QueueLimits limits = set.limits() == null && old.configured() == null ? old.overriding() : set.limits();
                return change(set.queue(), new Settings(old.configured(), limits, old.paused()), context);
            }
            case QueueCommand.Pause pause -> {
                Settings old = settingsOrNone(pause.queue());
                return change(pause.queue(), new Settings(old.configured(), old.overriding(), pause.paused()), context);
            }
            case QueueCommand.Delete delete -> {
                return delete(delete.queue());
            }
        }
        return QueueCommand.Reply.OK;
    }

    private Settings settingsOrNone(String queue) {
        return Objects.requireNonNullElse(settings.find(queue), new Settings(null, null, false));
    }

    private QueueCommand.Reply change(String queue, Settings next, PartContext<QueueCommand> context) {
        if (next.configured() == null && next.overriding() == null) {
            return QueueCommand.Reply.UNKNOWN;
        }
        if (settings.find(queue) == null && next.configured() == null && settings.size() >= QUEUES_MAX) {
            return QueueCommand.Reply.TOO_MANY;
        }
        settings.put(queue, next);
        Dispatcher dispatcher = dispatchers.get(queue);
        // Reschedule spent credits for the new rate: those of a daily rate must not block a per-second rate that
        // replaces it.
        for (Spent row : dispatcher == null ? List.<Spent>of() : List.copyOf(dispatcher.spent)) {
            Rate rate = row.key() == null ? next.limits().rate() : next.limits().keyRate();
            if (rate == null || row.until() > returnTime(rate, context)) {
                timers.cancel(row);
                spend(queue, row.key(), Objects.requireNonNull(spent.remove(row)), rate, context);
            }
        }
        dispatch(queue, context);
        return QueueCommand.Reply.OK;
    }

    private QueueCommand.Reply delete(String queue) {
        Dispatcher dispatcher = dispatchers.get(queue);
        if (dispatcher != null && dispatcher.hasTickets()) {
            return QueueCommand.Reply.IN_USE;
        }
        return settings.remove(queue) == null ? QueueCommand.Reply.UNKNOWN : QueueCommand.Reply.OK;
    }

    private void offer(QueueCommand.Offer offer, PartContext<QueueCommand> context) {
        Ticket known = tickets.find(offer.id());
        if (known == null || (offer.granted() && known.phase() == Phase.WAITING)) {
            tickets.put(
                    offer.id(),
                    new Ticket(offer.claim(), offer.order(), offer.granted() ? Phase.RUNNING : Phase.WAITING));
            if (turns.find(offer.claim().lane()) == null) {
                turns.put(offer.claim().lane(), turn.next());
            }
            dispatch(offer.claim().queue(), context);
        }
    }

    private void begun(TicketId id, PartContext<QueueCommand> context) {
        Ticket ticket = tickets.find(id);
        if (ticket == null || ticket.phase() != Phase.STARTING) {
            return;
        }
        Claim claim = ticket.claim();
        tickets.put(id, new Ticket(claim, ticket.order(), Phase.RUNNING));
        QueueLimits limits = settings.require(claim.queue()).limits();
        spend(claim.queue(), null, 1, limits.rate(), context);
        spend(claim.queue(), claim.key(), 1, limits.keyRate(), context);
    }

    private void spend(String queue, @Nullable String key, int credits, @Nullable Rate rate, PartContext<?> context) {
        if (rate != null) {
            Spent row = new Spent(queue, key, returnTime(rate, context));
            Integer before = spent.find(row);
            spent.put(row, credits + (before == null ? 0 : before));
            if (before == null) {
                timers.set(row, Instant.ofEpochMilli(row.until()));
            }
        }
    }

    private static long returnTime(Rate rate, PartContext<?> context) {
        long period = rate.period().toMillis();
        long step = Math.max(1, period / STEPS_PER_PERIOD);
        return Math.ceilDiv(context.entry().time().toEpochMilli() + 1 + period, step) * step;
    }

    private void release(TicketId id, boolean neverBegun, PartContext<QueueCommand> context) {
        if (!neverBegun) {
            // Spend the credit, because the holder may have begun without reporting it.
            begun(id, context);
        }
        Ticket ticket = tickets.remove(id);
        if (ticket == null) {
            return;
        }
        Claim claim = ticket.claim();
        Dispatcher dispatcher = dispatchers.get(claim.queue());
        if (dispatcher == null || !dispatcher.hasTickets(claim.key())) {
            turns.remove(claim.lane());
        } else if (ticket.phase() != Phase.WAITING) {
            // Move this queue key to the back, so that a key that began to wait while the work ran goes first.
            turns.put(claim.lane(), turn.next());
        }
        dispatch(claim.queue(), context);
    }

    private void dispatch(String queue, PartContext<QueueCommand> context) {
        Dispatcher dispatcher = dispatchers.get(queue);
        List<Grant> grants = new ArrayList<>();
        for (TicketId id = dispatcher == null ? null : dispatcher.next();
                id != null;
                id = Objects.requireNonNull(dispatcher).next()) {
            if (grants.size() == GRANTS_PER_ENTRY) {
                timers.set(new Spent(queue, null, 0), context.entry().time());
                break;
            }
            QueueLimits limits = settings.require(queue).limits();
            boolean rated = limits.rate() != null || limits.keyRate() != null;
            Ticket ticket = tickets.require(id);
            tickets.put(id, new Ticket(ticket.claim(), ticket.order(), rated ? Phase.STARTING : Phase.RUNNING));
            turns.put(ticket.claim().lane(), turn.next());
            grants.add(new Grant(id, rated));
        }
        send(grants, context);
    }

    private void send(List<Grant> grants, PartContext<QueueCommand> context) {
        grants.stream()
                .collect(Collectors.groupingBy(grant -> grant.id().shard(), TreeMap::new, Collectors.toList()))
                .forEach((shard, some) -> sender.send(context, new ShardId(ShardId.DEFAULT_GROUP, shard), some));
    }

    @Override
    public void tick(PartContext<QueueCommand> context) {
        Set<String> queues = new TreeSet<>();
        for (Spent row : timers.takeDue(context.entry().time(), Timers.PER_TICK)) {
            spent.remove(row);
            queues.add(row.queue());
        }
        queues.forEach(queue -> dispatch(queue, context));
    }

    /** Repeats all grants. A shard that has lost a grant accepts it, and a shard that has lost the work releases it. */
    @Override
    public void recovered(long floor, PartContext<QueueCommand> context) {
        for (Dispatcher dispatcher : dispatchers.values()) {
            send(
                    dispatcher.holders.stream()
                            .map(id -> new Grant(id, tickets.require(id).phase() == Phase.STARTING))
                            .toList(),
                    context);
        }
    }

    @Nullable
    Settings settings(String queue) {
        return settings.find(queue);
    }

    /** Returns the slots of a queue for which work waits. */
    List<HeldSlots> held(String queue) {
        Dispatcher dispatcher = dispatchers.get(queue);
        if (dispatcher == null) {
            return List.of();
        }
        Map<String, List<TicketId>> byKey = new TreeMap<>();
        for (TicketId id : dispatcher.holders) {
            String key = tickets.require(id).claim().key();
            if (dispatcher.isFull(key)) {
                byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(id);
            }
        }
        List<HeldSlots> found = new ArrayList<>();
        byKey.forEach((key, holders) -> found.add(new HeldSlots(queue, key, holders)));
        if (dispatcher.isFull()) {
            found.add(new HeldSlots(queue, null, List.copyOf(dispatcher.holders)));
        }
        return Collections.unmodifiableList(found);
    }

    /** Returns the queues that are declared or have tickets. */
    List<String> queues() {
        Set<String> names = new TreeSet<>(settings.rows().keySet());
        dispatchers.forEach((name, dispatcher) -> {
            if (!names.contains(name) && dispatcher.hasTickets()) {
                names.add(name);
            }
        });
        return List.copyOf(names);
    }

    /** Returns the number of queues that count against {@link #QUEUES_MAX}. */
    int defined() {
        return settings.size();
    }
}
