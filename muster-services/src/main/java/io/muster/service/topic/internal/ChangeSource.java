package io.muster.service.topic.internal;

import io.muster.ApplyContext;
import io.muster.CommandRejectedException;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.apply.ForwardingApplyContext;
import io.muster.apply.JsonRollbacks;
import io.muster.apply.WorkSource;
import io.muster.codec.RecentFailures;
import io.muster.codec.view.StateObject;
import io.muster.codes.ServiceCodes;
import io.muster.inspect.Inspectable;
import io.muster.inspect.Rewindable;
import io.muster.release.ApplicationBuild;
import io.muster.release.ApplicationCode;
import io.muster.scope.ReplayScope;
import io.muster.service.internal.Driver;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.topic.internal.EventOutbox.Saved;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the handler of a group of beans, and keeps the events of change streams and the work that writes start in an
 * {@link EventOutbox}.
 *
 * <p>While the outbox is empty, a snapshot is that of the wrapped handler. Otherwise it starts with the byte 0xC1,
 * which MessagePack never uses, the number of events, and the length and the bytes of each.
 */
public final class ChangeSource
        implements CommandHandler,
                ApplicationCode.Provider,
                ApplicationBuild.Provider,
                Inspectable,
                JsonRollbacks,
                Rewindable,
                WorkSource,
                RecentFailures.Provider {

    private static final int WITH_OUTBOX = 0xC1;

    /**
     * A change stream.
     *
     * @param topic the durable topic that gets the events
     * @param events the class of the events
     * @param type their codec
     */
    public record Feed(String topic, Class<?> events, MessageType<Object> type) {}

    private final CommandHandler handler;
    private final List<Feed> feeds;
    private final EventOutbox outbox = new EventOutbox();
    // The index and ordinal of the latest event. The events of a bulk write share an index. Applier only.
    private long index;
    private int ordinal;

    private final WriteScope scope = new WriteScope();
    private volatile Consumer<String> onDrop = topic -> {};
    private boolean dropsWork;
    private EventPosition lastWork = EventPosition.START;

    /** The numbers of the commands that have started work. The analysis of the code may have missed some. */
    private final Set<Integer> seenStarting = ConcurrentHashMap.newKeySet();

    /** Wraps a handler. With an empty list of feeds, it records no new events and only keeps those of a snapshot. */
    public ChangeSource(CommandHandler handler, List<Feed> feeds) {
        this.handler = handler;
        this.feeds = List.copyOf(feeds);
    }

    @Override
    public @Nullable ApplicationCode applicationCode() {
        return ApplicationCode.of(handler);
    }

    @Override
    public @Nullable ApplicationBuild applicationBuild() {
        return ApplicationBuild.of(handler);
    }

    @Override
    public @Nullable RecentFailures recentFailures() {
        return RecentFailures.of(handler);
    }

    /** Sets the action that gets the topic of each dropped event. It runs on the applier, so it must not block. */
    void onDrop(Consumer<String> action) {
        onDrop = action;
    }

    EventOutbox outbox() {
        return outbox;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        byte[] result;
        List<WriteScope.Work> started;
        scope.open(context);
        try {
            result =
                    handler.apply(command, feeds.isEmpty() ? context : new Recording(context, handler.number(command)));
        } finally {
            started = scope.close();
        }
        if (!started.isEmpty() && !dropsWork && !WorkSource.of(handler).hasRolledBack()) {
            seenStarting.add(handler.number(command));
            started.forEach(work -> keep(work, context, handler.number(command)));
        }
        return result;
    }

    private void keep(WriteScope.Work work, ApplyContext context, int command) {
        int next = lastWork.index() == context.index() ? lastWork.ordinal() + 1 : 0;
        // Log time can go back, so it does not order the positions.
        lastWork = new EventPosition(
                0,
                context.index(),
                next,
                Recoveries.numberOf(context.term()),
                context.time().toEpochMilli(),
                0);
        outbox.add(
                new EventOutbox.Target(work.name(), work.qualifier(), work.kind()),
                new TopicCommand.Event(lastWork, work.value()),
                command,
                context.term());
    }

    @Override
    public boolean startsWork(byte[] command) {
        return WorkSource.of(handler).startsWork(command) || seenStarting.contains(handler.number(command));
    }

    @Override
    public boolean storesNothing(byte[] command) {
        return WorkSource.of(handler).storesNothing(command);
    }

    @Override
    public boolean startsAnyWork() {
        return WorkSource.of(handler).startsAnyWork() || !seenStarting.isEmpty();
    }

    @Override
    public boolean hasChangeStreams() {
        return !feeds.isEmpty();
    }

    @Override
    public boolean rollsBackJson() {
        return JsonRollbacks.in(handler);
    }

    @Override
    public boolean hasLargeBacklog() {
        return outbox.bytes() > outbox.bytesMax();
    }

    @Override
    public @Nullable String fullBacklog(byte[] command, boolean accepted) {
        return outbox.fullTargets(handler.number(command), accepted);
    }

    /** Starts to deliver the jobs and workflows, and returns the action that stops it. */
    public Runnable relayStarts(MusterNode node, Group group, StartReceiver receiver, Stalls stalls) {
        return new EventRelay(node, group, outbox, new StartDestination(node, group.name(), receiver), stalls).start();
    }

    /** Returns whether a snapshot would contain events or work. */
    public boolean holdsAny() {
        return !outbox.isEmpty();
    }

    /** Returns whether work of a kind waits. */
    public boolean holds(WriteScope.Kind kind) {
        return outbox.holds(target -> target.work() == kind, event -> true);
    }

    /** Returns whether a start of a job or a workflow waits, and its encoded form begins with some bytes. */
    public boolean holdsStart(String type, byte[] prefix) {
        return outbox.holds(
                target ->
                        target.work() == WriteScope.Kind.START && target.topic().equals(type),
                event -> Arrays.mismatch(event.value().array(), prefix) == prefix.length);
    }

    private void record(Object event, ApplyContext context, int command) {
        ordinal = index == context.index() ? ordinal + 1 : 0;
        index = context.index();
        EventPosition position = new EventPosition(
                context.time().toEpochMilli(),
                index,
                ordinal,
                Recoveries.numberOf(context.term()),
                context.time().toEpochMilli(),
                0);
        ReplayScope entry = ReplayScope.current();
        boolean kept = entry != null && entry.keepsEvents();
        for (Feed feed : feeds) {
            try {
                if (feed.events.isInstance(event)) {
                    outbox.add(
                            new EventOutbox.Target(feed.topic, feed.type.name(), null),
                            new TopicCommand.Event(
                                    position, kept ? feed.type.encodeKeptEvent(event) : feed.type.encodeEvent(event)),
                            command,
                            context.term());
                }
            } catch (CommandRejectedException e) {
                if (kept) {
                    throw new UnstorableEventError(feed.topic, e);
                }
                // An entry without the mark has dropped the event and answered the write, so its replay does too.
                Driver.LOG.log(
                        Level.ERROR,
                        ServiceCodes.EVENT_NOT_ENCODABLE + " topic '" + feed.topic + "' misses an event of entry "
                                + index + ": " + e.getMessage());
                onDrop.accept(feed.topic);
            }
        }
    }

    @Override
    public @Nullable String fault(byte[] command) {
        return handler.fault(command);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        write(outbox.copy(), out);
        handler.save(out);
    }

    @Override
    public @Nullable StateWriter freeze() {
        StateWriter frozen = handler.freeze();
        List<Saved> events = outbox.copy();
        return frozen == null
                ? null
                : out -> {
                    write(events, out);
                    frozen.write(out);
                };
    }

    private static void write(List<Saved> events, OutputStream target) throws IOException {
        if (events.isEmpty()) {
            return;
        }
        DataOutputStream out = new DataOutputStream(target);
        out.write(WITH_OUTBOX);
        out.writeInt(events.size());
        for (Saved event : events) {
            byte[] bytes = Saved.codec().encode(event);
            out.writeInt(bytes.length);
            out.write(bytes);
        }
    }

    @Override
    public void load(InputStream source) throws IOException {
        PushbackInputStream in = new PushbackInputStream(source);
        List<Saved> events = new ArrayList<>();
        int first = in.read();
        if (first == WITH_OUTBOX) {
            DataInputStream data = new DataInputStream(in);
            for (int left = data.readInt(); left > 0; left--) {
                events.add(Objects.requireNonNull(Saved.codec().decode(data.readNBytes(data.readInt()))));
            }
        } else if (first >= 0) {
            in.unread(first);
        }
        handler.load(in);
        outbox.replace(events);
        index = 0;
        lastWork = EventPosition.START;
    }

    @Override
    public void batchApplied(long first, long last, long term) {
        handler.batchApplied(first, last, term);
    }

    @Override
    public void opened(long lastIndex, long lastTerm) {
        handler.opened(lastIndex, lastTerm);
    }

    @Override
    public void backupPending(boolean pending) {
        outbox.retain(pending);
        handler.backupPending(pending);
    }

    @Override
    public Set<Integer> commands() {
        return handler.commands();
    }

    @Override
    public int number(byte[] command) {
        return handler.number(command);
    }

    @Override
    public boolean hasApplied(int number) {
        return handler.hasApplied(number);
    }

    @Override
    public long digest() {
        return handler.digest();
    }

    @Override
    public SortedMap<String, Long> digests() {
        return handler.digests();
    }

    @Override
    public @Nullable String unsavable() {
        return handler.unsavable();
    }

    @Override
    public Rewindable.@Nullable Call callOf(byte[] command) {
        return Rewindable.of(handler).callOf(command);
    }

    @Override
    public boolean awaitsMigration() {
        return Rewindable.of(handler).awaitsMigration();
    }

    @Override
    public boolean isImport(byte[] command) {
        return Rewindable.of(handler).isImport(command);
    }

    /** The work that the copy's writes start is accepted as it was, and then dropped. */
    @Override
    public void withCopy(Consumer<CommandHandler> use) {
        Rewindable.of(handler).withCopy(copy -> {
            ChangeSource source = new ChangeSource(copy, List.of());
            source.dropsWork = true;
            use.accept(source);
        });
    }

    @Override
    public List<String> secrets(byte[] command) {
        return Inspectable.of(handler).secrets(command);
    }

    @Override
    public @Nullable String showCommand(byte[] command) {
        return handler.showCommand(command);
    }

    @Override
    public List<StateObject> stateObjects() {
        return Inspectable.of(handler).stateObjects();
    }

    @Override
    public boolean isHashedLater() {
        return Inspectable.of(handler).isHashedLater();
    }

    @Override
    public LongSupplier freezeDigest() {
        return Inspectable.of(handler).freezeDigest();
    }

    @Override
    public OptionalLong boundedDigest() {
        return Inspectable.of(handler).boundedDigest();
    }

    @Override
    public @Nullable String showState(String prefix, int limit) {
        return handler.showState(prefix, limit);
    }

    @Override
    public String describe(byte[] command) {
        return handler.describe(command);
    }

    @Override
    public long release() {
        return handler.release();
    }

    @Override
    public String lastCommand() {
        return handler.lastCommand();
    }

    @Override
    public long comparedDigest() {
        return handler.comparedDigest();
    }

    private final class Recording extends ForwardingApplyContext {

        private final ApplyContext context;
        private final int command;

        Recording(ApplyContext context, int command) {
            this.command = command;
            this.context = context;
        }

        @Override
        protected ApplyContext context() {
            return context;
        }

        @Override
        public void publish(Object event) {
            super.publish(event);
            record(event, this, command);
        }
    }
}
