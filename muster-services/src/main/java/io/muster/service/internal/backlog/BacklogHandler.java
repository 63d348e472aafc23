package io.muster.service.internal.backlog;

import io.muster.ApplyContext;
import io.muster.Group;
import io.muster.MusterNode;
import io.muster.apply.handler.ForwardingApplyContext;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.apply.handler.HandlerTraits;
import io.muster.apply.handler.WorkSource;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.EventPosition;
import io.muster.service.internal.Recoveries;
import io.muster.service.internal.StartReceiver;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.backlog.Backlog.Saved;
import io.muster.service.internal.stalls.Stalls;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the handler of a group of beans, and keeps the events of change streams and the work that writes start in a
 * {@link Backlog}.
 *
 * <p>While the backlog is empty, a snapshot is that of the wrapped handler. Otherwise it starts with the byte 0xC1,
 * which MessagePack never uses, the number of events, and the length and the bytes of each.
 */
public final class BacklogHandler extends ForwardingHandler implements WorkSource {

    private static final int WITH_BACKLOG = 0xC1;

    /** A change stream. */
    public interface Feed {
        /** Returns the durable topic that gets the events, and the name of their type. */
        Backlog.Target target();

        /** Returns whether the stream takes an event. */
        boolean takes(Object event);

        /** Encodes an event of the entry with an index. Returns null if that entry drops it. */
        @Nullable
        Bytes encode(Object event, long index);
    }

    private final WorkSource inner;
    private final HandlerTraits traits;
    private final List<Feed> feeds;
    private final Backlog backlog = new Backlog();
    // The index and ordinal of the latest event. The events of a bulk write share an index. Applier only.
    private long index;
    private int ordinal;

    private final WriteScope scope = new WriteScope();
    private volatile Consumer<String> onDrop = _ -> {};
    private boolean dropsWork;
    private EventPosition lastWork = EventPosition.START;

    /** The numbers of the commands that have started work. The analysis of the code may have missed some. */
    private final Set<Integer> seenStarting = ConcurrentHashMap.newKeySet();

    /** Wraps a handler. With an empty list of feeds, it records no new events and only keeps those of a snapshot. */
    public BacklogHandler(CommandHandler handler, List<? extends Feed> feeds) {
        super(handler);
        HandlerTraits wrapped = HandlerTraits.of(handler);
        this.inner = wrapped.work();
        this.traits = wrapped.with(this).with(wrapped.past().wrappingCopies(BacklogHandler::droppingWork));
        this.feeds = List.copyOf(feeds);
    }

    /** Wraps the copy of a rewind. The work that its writes start is accepted as it was, and then dropped. */
    private static BacklogHandler droppingWork(CommandHandler copy) {
        BacklogHandler source = new BacklogHandler(copy, List.of());
        source.dropsWork = true;
        return source;
    }

    @Override
    public HandlerTraits traits() {
        return traits;
    }

    /** Sets the action that gets the topic of each dropped event. It runs on the applier, so it must not block. */
    public void onDrop(Consumer<String> action) {
        onDrop = action;
    }

    public Backlog backlog() {
        return backlog;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        byte[] result;
        List<WriteScope.Work> started;
        scope.open(context);
        try {
            result = super.apply(command, feeds.isEmpty() ? context : new Recording(context, number(command)));
        } finally {
            started = scope.close();
        }
        if (!started.isEmpty() && !dropsWork && !inner.hasRolledBack()) {
            seenStarting.add(number(command));
            started.forEach(work -> keep(work, context, number(command)));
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
        backlog.add(
                new Backlog.Target(work.name(), work.qualifier(), work.kind()),
                new Event(lastWork, work.value()),
                command,
                context.term());
    }

    @Override
    public boolean startsWork(byte[] command) {
        return inner.startsWork(command) || seenStarting.contains(number(command));
    }

    @Override
    public boolean storesNothing(byte[] command) {
        return inner.storesNothing(command);
    }

    @Override
    public boolean startsAnyWork() {
        return inner.startsAnyWork() || !seenStarting.isEmpty();
    }

    @Override
    public boolean hasChangeStreams() {
        return !feeds.isEmpty();
    }

    @Override
    public boolean rollsBackJson() {
        return inner.rollsBackJson();
    }

    @Override
    public boolean hasRolledBack() {
        return inner.hasRolledBack();
    }

    @Override
    public boolean hasLargeBacklog() {
        return backlog.bytes() > backlog.bytesMax();
    }

    @Override
    public @Nullable String fullBacklog(byte[] command, boolean accepted) {
        return backlog.fullTargets(number(command), accepted);
    }

    /** Starts to deliver the jobs and workflows, and returns the action that stops it. */
    public Runnable relayStarts(MusterNode node, Group group, StartReceiver receiver, Stalls stalls) {
        return new BacklogRelay(node, group, backlog, new StartDestination(node, group.name(), receiver), stalls)
                .start();
    }

    /** Returns whether a snapshot would contain events or work. */
    public boolean holdsAny() {
        return !backlog.isEmpty();
    }

    /** Returns whether work of a kind waits. */
    public boolean holds(WriteScope.Kind kind) {
        return backlog.holds(target -> target.work() == kind, _ -> true);
    }

    /** Returns whether a start of a job or a workflow waits, and its encoded form begins with some bytes. */
    public boolean holdsStart(String type, byte[] prefix) {
        return backlog.holds(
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
        for (Feed feed : feeds) {
            if (!feed.takes(event)) {
                continue;
            }
            Bytes value = feed.encode(event, index);
            if (value == null) {
                onDrop.accept(feed.target().topic());
            } else {
                backlog.add(feed.target(), new Event(position, value), command, context.term());
            }
        }
    }

    @Override
    public void save(OutputStream out) throws IOException {
        write(backlog.copy(), out);
        super.save(out);
    }

    @Override
    public @Nullable StateWriter freeze() {
        StateWriter frozen = super.freeze();
        List<Saved> events = backlog.copy();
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
        out.write(WITH_BACKLOG);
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
        if (first == WITH_BACKLOG) {
            DataInputStream data = new DataInputStream(in);
            for (int left = data.readInt(); left > 0; left--) {
                events.add(Objects.requireNonNull(Saved.codec().decode(data.readNBytes(data.readInt()))));
            }
        } else if (first >= 0) {
            in.unread(first);
        }
        super.load(in);
        backlog.replace(events);
        index = 0;
        lastWork = EventPosition.START;
    }

    @Override
    public void backupPending(boolean pending) {
        backlog.retain(pending);
        super.backupPending(pending);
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
