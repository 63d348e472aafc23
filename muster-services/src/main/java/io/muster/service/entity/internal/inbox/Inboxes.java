package io.muster.service.entity.internal.inbox;

import io.muster.codec.view.LineOutcome;
import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Counter;
import io.muster.service.internal.ImportTarget;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Table;
import io.muster.service.internal.Timers;
import io.muster.service.sharding.internal.Expiring;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.PartTables;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The replicated messages and saved states of the entities in one shard. */
public final class Inboxes implements PartLogic<InboxCommand, Inboxes.Receipt> {
    /** The declaration of entities as a part of the shards. */
    public static final ShardPart<Inboxes, InboxCommand, Receipt> PART =
            ShardPart.of("entity", InboxCommand.class, Receipt.class, Inboxes::new);

    /** The estimated bytes of a message beside its arguments, with its index entries and its timer. */
    public static final int MESSAGE_BYTES = 600;

    /** The reply that refuses to delete a saved state, because a running call could save it again. */
    public static final Receipt BUSY = new Receipt("", -1);

    private static final long POSITIONS_PER_MILLI = 1024;
    private static final Duration DEAD_KEPT = Duration.ofDays(14);
    private static final Receipt NONE = new Receipt("", 0);
    private static final Receipt CHANGED = new Receipt("", 1);

    private final Table<String, Message> messages;
    private final SavedStates states;
    private final Timers<String> due;
    private final Counter lastPosition;
    private final Replies replies;

    /** The messages of each entity by position. Apply must not iterate over the entities, which have no order. */
    private final Map<Address, TreeMap<Long, Message>> inboxes = new HashMap<>();

    private final Map<StoredMessage.State, TreeSet<String>> byState = new EnumMap<>(StoredMessage.State.class);

    /** The reply to a command: the id and position of a new message, or position 0 if nothing has changed. */
    public record Receipt(String id, long position) {}

    /**
     * Tells the worker that an operator has deleted or replaced a saved state, of which the entity's objects may
     * still hold a copy.
     */
    public record StateDeleted(Address of) {}

    /** Tells the worker that a message has become a dead letter, or that a dead letter has {@code expired}. */
    public record Dead(String id, Address to, boolean expired) {}

    /**
     * A stored call.
     *
     * @param id its id
     * @param call the call
     * @param state its delivery state
     * @param position its place in the inbox, unique in the shard
     * @param token the fencing token of the shard's leader when the message was queued; 0 unless it is queued
     * @param since the time of day at which it entered its state
     * @param failures the number of failed deliveries
     * @param failure the last failure
     */
    public record Message(
            String id,
            InboxCommand.Call call,
            StoredMessage.State state,
            long position,
            long token,
            long since,
            int failures,
            String failure) {
        /** Returns whether the message is neither delayed nor dead. */
        public boolean inInbox() {
            return state == StoredMessage.State.QUEUED || state == StoredMessage.State.RETRYING;
        }

        /** Returns the log time at which the message entered its inbox. */
        public long queuedAt() {
            return position / POSITIONS_PER_MILLI;
        }
    }

    private Inboxes(PartTables tables) {
        messages = tables.table("messages", String.class, Message.class, (_, message) -> weight(message));
        states = new SavedStates(tables);
        due = tables.timers("due", String.class);
        lastPosition = tables.counter("position");
        replies = new Replies(tables);
        messages.index(this::index);
    }

    private static long weight(Message message) {
        InboxCommand.Call call = message.call();
        long weight = MESSAGE_BYTES
                + call.to().weight()
                + call.arguments().size()
                + message.failure().length();
        if (call.context() != null) {
            for (Map.Entry<String, String> value : call.values().entrySet()) {
                weight += 100L + value.getKey().length() + value.getValue().length();
            }
        }
        return weight;
    }

    private void index(String id, @Nullable Message before, @Nullable Message after) {
        if (before != null) {
            ids(before.state()).remove(id);
            if (before.inInbox()) {
                TreeMap<Long, Message> inbox = inboxes.get(before.call().to());
                if (inbox != null && inbox.remove(before.position()) != null && inbox.isEmpty()) {
                    inboxes.remove(before.call().to());
                }
            }
        }
        if (after != null) {
            byState.computeIfAbsent(after.state(), _ -> new TreeSet<>()).add(id);
            if (after.inInbox()) {
                inboxes.computeIfAbsent(after.call().to(), _ -> new TreeMap<>()).put(after.position(), after);
            }
        }
    }

    private NavigableSet<String> ids(StoredMessage.State state) {
        TreeSet<String> ids = byState.get(state);
        return ids == null ? Collections.emptyNavigableSet() : ids;
    }

    @Override
    public Receipt apply(InboxCommand command, PartContext<InboxCommand> context) {
        return switch (command) {
            case InboxCommand.Enqueue enqueue ->
                enqueue(
                        context.callerContext() == null
                                ? enqueue
                                : enqueue.with(
                                        enqueue.call().with(enqueue.call().keepReply(), context.callerContext())),
                        context);
            case InboxCommand.Done done -> change(done.id(), Message::inInbox, message -> done(message, done, context));
            case InboxCommand.Failed failed ->
                change(failed.id(), Message::inInbox, message -> fail(message, failed, context));
            case InboxCommand.Requeue requeue ->
                change(requeue.id(), message -> message.state() == StoredMessage.State.DEAD, message -> {
                    due.cancel(message.id());
                    queue(message.id(), message.call(), nextPosition(context), 0, message.failure(), context);
                });
            case InboxCommand.Forget forget -> {
                forget.ids().forEach(this::forget);
                yield CHANGED;
            }
            case InboxCommand.DeleteState delete -> deleteState(delete.of(), context);
            case InboxCommand.PutStates put -> putStates(put, context);
            case InboxCommand.Drop drop ->
                change(drop.id(), message -> drop.onlyIf() == null || message.state() == drop.onlyIf(), message -> {
                    remove(message, Replies.Kind.DROPPED, Bytes.EMPTY, context);
                    context.wakeWorker(message.call().to());
                });
        };
    }

    private void forget(String id) {
        replies.remove(id);
        Message open = messages.find(id);
        if (open != null) {
            InboxCommand.Call call = open.call();
            InboxCommand.Call unanswered = call.with(0, call.context());
            messages.put(
                    id,
                    new Message(
                            id,
                            unanswered,
                            open.state(),
                            open.position(),
                            open.token(),
                            open.since(),
                            open.failures(),
                            open.failure()));
        }
    }

    /** Returns what an import would do. An entity with a stored call keeps what it has, because that call may run. */
    public List<LineOutcome> plan(InboxCommand.PutStates put) {
        return put.states().stream()
                .map(state -> {
                    Bytes present = states.of(state.of());
                    LineOutcome outcome =
                            LineOutcome.of(present.size() > 0, present.equals(state.bytes()), put.overwrite());
                    return outcome.writes() && next(state.of(), Set.of(), true) != null ? LineOutcome.KEPT : outcome;
                })
                .toList();
    }

    private Receipt putStates(InboxCommand.PutStates put, PartContext<InboxCommand> context) {
        List<LineOutcome> outcomes = plan(put);
        for (SavedStates.State state : ImportTarget.written(put.states(), outcomes)) {
            states.put(state);
            context.wakeWorker(new StateDeleted(state.of()));
        }
        return new Receipt(LineOutcome.letters(outcomes), 0);
    }

    private Receipt deleteState(Address address, PartContext<InboxCommand> context) {
        if (states.of(address).size() > 0 && next(address, Set.of(), true) != null) {
            return BUSY;
        }
        if (!states.delete(address)) {
            return NONE;
        }
        context.wakeWorker(new StateDeleted(address));
        return CHANGED;
    }

    private Receipt change(String id, Predicate<Message> allowed, Consumer<Message> change) {
        Message message = messages.find(id);
        if (message == null || !allowed.test(message)) {
            return NONE;
        }
        change.accept(message);
        return CHANGED;
    }

    private static long now(PartContext<?> context) {
        return context.entry().time().toEpochMilli();
    }

    /**
     * Returns the next position. Positions follow log time, so that a restore does not reuse a message id that a
     * database may still hold.
     */
    private long nextPosition(PartContext<?> context) {
        lastPosition.set(Math.max(lastPosition.value() + 1, now(context) * POSITIONS_PER_MILLI));
        return lastPosition.value();
    }

    private Receipt enqueue(InboxCommand.Enqueue enqueue, PartContext<InboxCommand> context) {
        long now = context.timeOfDay();
        long position = nextPosition(context);
        String id = enqueue.id().isEmpty() ? MessageIds.of(context.shard(), position) : enqueue.id();
        Message earlier = context.level() >= Levels.JOBS_AND_RETRIES ? messages.find(id) : null;
        if (earlier != null) {
            // The id exists because a recovery has rewound the sender's shard, and the sender has run its method again.
            if (earlier.call().with(0, null).equals(enqueue.call().with(0, null))) {
                return NONE;
            }
            id = MessageIds.of(context.shard(), position);
        }
        // Log time is rounded down, so a delay gets one more millisecond.
        long time = Math.max(enqueue.notBefore(), enqueue.delay() > 0 ? now + enqueue.delay() + 1 : 0);
        if (time > now) {
            messages.put(id, new Message(id, enqueue.call(), StoredMessage.State.DELAYED, position, 0, now, 0, ""));
            due.set(
                    id,
                    context.clock().logTime(time),
                    context.level() >= Levels.TIME_OF_DAY && time == enqueue.notBefore());
        } else {
            queue(id, enqueue.call(), position, 0, "", context);
        }
        return new Receipt(id, position);
    }

    private void queue(
            String id,
            InboxCommand.Call call,
            long position,
            int failures,
            String failure,
            PartContext<InboxCommand> context) {
        messages.put(
                id,
                new Message(
                        id,
                        call,
                        StoredMessage.State.QUEUED,
                        position,
                        context.token(),
                        context.timeOfDay(),
                        failures,
                        failure));
        context.wakeWorker(call.to());
    }

    private void done(Message message, InboxCommand.Done done, PartContext<InboxCommand> context) {
        states.update(message.call(), done.state(), context);
        remove(message, done.kind(), done.reply(), context);
        done.tells().forEach(tell -> context.send(MessageIds.shard(tell.id()).orElseThrow(), tell));
        if (done.nested() == null) {
            return;
        }
        Map<ShardId, List<String>> finished = new TreeMap<>();
        for (String id : done.nested().ids()) {
            finished.computeIfAbsent(MessageIds.shard(id).orElseThrow(), _ -> new ArrayList<>())
                    .add(id);
        }
        finished.forEach((shard, ids) -> context.send(shard, new InboxCommand.Forget(ids)));
    }

    private void remove(Message message, Replies.Kind kind, Bytes reply, PartContext<InboxCommand> context) {
        messages.remove(message.id());
        due.cancel(message.id());
        context.settled(message.id());
        long keep = message.call().keepReply();
        if (keep > 0) {
            boolean forKey = keep == Replies.FOR_KEY_WINDOW;
            replies.put(message.id(), kind, reply, now(context), forKey ? Replies.BRIEFLY + context.keyWindow() : keep);
            context.wakeCallers(message.id());
        }
    }

    private void fail(Message message, InboxCommand.Failed failed, PartContext<InboxCommand> context) {
        boolean dead = failed.isDead();
        StoredMessage.State state = dead ? StoredMessage.State.DEAD : StoredMessage.State.RETRYING;
        messages.put(
                message.id(),
                new Message(
                        message.id(),
                        message.call(),
                        state,
                        message.position(),
                        0,
                        context.timeOfDay(),
                        message.failures() + 1,
                        failed.failure()));
        due.set(message.id(), context.entry().time().plus(dead ? DEAD_KEPT : Duration.ofMillis(failed.backoff())));
        context.settled(message.id());
        if (dead) {
            context.wakeWorker(new Dead(message.id(), message.call().to(), false));
            context.wakeCallers(message.id());
        }
    }

    @Override
    public long keyedReplyBytes() {
        return replies.keyedBytes();
    }

    @Override
    public List<Expiring> expiring(long now, boolean keepsResults) {
        return List.of(
                replies.expiring(false), replies.expiring(true), new Expiring(states.bytes(), false, Stream::empty));
    }

    @Override
    public boolean hasEnded(String work) {
        return messages.find(work) == null;
    }

    @Override
    public void tick(PartContext<InboxCommand> context) {
        for (String id : due.takeDue(context.entry().time(), Timers.PER_TICK)) {
            Message message = messages.require(id);
            if (message.state() == StoredMessage.State.DEAD) {
                context.wakeWorker(new Dead(id, message.call().to(), true));
                remove(message, Replies.Kind.DROPPED, Bytes.EMPTY, context);
            } else {
                long position = message.inInbox() ? message.position() : nextPosition(context);
                queue(id, message.call(), position, message.failures(), message.failure(), context);
            }
        }
        states.tick(context);
        replies.tick(context.entry().time(), context.entry().recovery() * 1000 + context.keyWindow());
    }

    /**
     * Returns the first queued message of an inbox that is not running, or null. If {@code inOrder} is true, only the
     * head of the inbox qualifies, so its back-off blocks the other messages.
     */
    public @Nullable Message next(Address address, Set<String> running, boolean inOrder) {
        TreeMap<Long, Message> inbox = inboxes.get(address);
        if (inbox == null) {
            return null;
        }
        for (Message message : inbox.values()) {
            if (message.state() == StoredMessage.State.QUEUED && !running.contains(message.id())) {
                return message;
            }
            if (inOrder) {
                break;
            }
        }
        return null;
    }

    /** Returns the first message of an inbox, or null. */
    public @Nullable Message first(Address address) {
        TreeMap<Long, Message> inbox = inboxes.get(address);
        return inbox == null ? null : inbox.firstEntry().getValue();
    }

    /** Returns whether an inbox holds a call for whose reply another entity waits. */
    public boolean holdsNestedCall(Address address) {
        TreeMap<Long, Message> inbox = inboxes.get(address);
        return inbox != null
                && inbox.values().stream()
                        .anyMatch(message -> !message.call().callers().isEmpty());
    }

    /** Returns the entities whose inbox is not empty, in no particular order. */
    public List<Address> addresses() {
        return List.copyOf(inboxes.keySet());
    }

    /** Returns the saved state of an entity, or empty bytes if it has none. */
    public Bytes state(Address address) {
        return states.of(address);
    }

    /** Returns the saved states. */
    public SavedStates states() {
        return states;
    }

    /** Returns a message, or null. */
    public @Nullable Message message(String id) {
        return messages.find(id);
    }

    /** Returns a reply, or null. */
    public Replies.@Nullable Reply reply(String id) {
        return replies.find(id);
    }

    /** Returns whether this replica has applied the command that produced {@code receipt}. */
    public boolean includes(Receipt receipt) {
        return lastPosition.value() >= receipt.position();
    }

    /** Returns the number of messages in a state. */
    public int count(StoredMessage.State state) {
        return ids(state).size();
    }

    /**
     * Returns up to {@code limit} messages in {@code state} that pass the filter and whose ids follow {@code after}.
     */
    public List<Message> list(StoredMessage.State state, String after, Predicate<Message> filter, int limit) {
        return ids(state).tailSet(after, false).stream()
                .map(messages::require)
                .filter(filter)
                .limit(limit)
                .toList();
    }

    /** Returns the messages at the head of an inbox whose delivery has failed repeatedly. */
    public List<Message> failing(int limit) {
        return inboxes.values().stream()
                .map(inbox -> inbox.firstEntry().getValue())
                .filter(message -> message.failures() >= 2)
                .limit(limit)
                .toList();
    }
}
