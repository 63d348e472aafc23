package io.muster.service.topic.internal;

import io.muster.Consistency;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.StartGuard;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.backlog.Backlog;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.backlog.BacklogRelay;
import io.muster.service.internal.backlog.Destination;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.lock.Holder;
import io.muster.service.lock.internal.LockService;
import io.muster.service.schedule.TaskStatus;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.TopicStatus;
import io.muster.service.topic.Topics;
import io.muster.service.topic.TransientTopic;
import io.muster.spi.CommandHandler;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the group {@code muster-topics} and implements {@link Topics}. */
public final class TopicModule implements ServiceModule, Topics, Evictable.Source {
    private final TopicTables tables = new TopicTables();
    private final ServiceState<TopicCommand, TopicReply> handler =
            new ServiceState<>("topics", TopicCommand.class, TopicReply.class, new TopicState(tables));
    private final Map<Type, MessageType<?>> types = new ConcurrentHashMap<>();
    private final List<Runnable> onStop = new ArrayList<>();
    private final Supplier<LockService> locks;
    private final CallContexts contexts;
    private final Stalls stalls;
    private volatile @Nullable Running running;

    record Running(
            ServiceGroup<TopicCommand, TopicReply> group,
            TopicQueries queries,
            TopicSpace space,
            Consumers consumers,
            TransientHub hub,
            StartGuard transactions) {}

    /** Creates the module; the locks must have started before it. */
    public TopicModule(Supplier<LockService> locks, Stalls stalls, CallContexts contexts) {
        this.locks = locks;
        this.contexts = contexts;
        this.stalls = stalls;
    }

    @Override
    public Map<String, CommandHandler> handlers() {
        return Map.of(TopicState.GROUP, handler);
    }

    @Override
    public synchronized void start(MusterNode node) {
        ServiceGroup<TopicCommand, TopicReply> group =
                new ServiceGroup<>(node, TopicState.GROUP, handler, TopicCommand.Upgrade::new);
        Consumers consumers = new Consumers(locks.get(), new HandlerScope(contexts), stalls);
        TransientHub hub = new TransientHub(node, new HandlerScope(contexts));
        onStop.addAll(List.of(
                TimerDriver.start(group, new TopicCommand.Tick(), TopicCommand.SetClock::new, stalls.timersOf(group))
                        ::stop,
                group.subscribe(consumers::onNotice, consumers::wakeAll),
                consumers::stop,
                hub::stop));
        if (!group.onClient()) {
            node.telemetry().gauge("muster_topics_bytes", tables::bytes);
            NodeInternals.of(node).limits().watch(TopicState.TOPICS, () -> group.local(tables::usedTopics));
            NodeInternals.of(node).limits().watchEach(TopicState.CONSUMERS, () -> group.local(tables::consumerCounts));
        }
        running = new Running(
                group,
                new TopicQueries(group, tables),
                new TopicSpace(group, tables),
                consumers,
                hub,
                contexts.transactions());
    }

    @Override
    public List<Evictable> evictable() {
        try {
            return running().space.measure();
        } catch (MusterException unreadable) {
            return List.of();
        }
    }

    /** Starts to move the events of a group to their topics. A client leaves that to the members. */
    public void relay(String group, BacklogHandler source) {
        if (!running().group.onClient()) {
            relay(running().group.node().group(group), source);
        }
    }

    synchronized void relay(Group group, BacklogHandler source) {
        source.onDrop(topic -> stalls.listWarning(
                "topic " + topic,
                ServiceCodes.EVENT_NOT_ENCODABLE
                        + " its change stream has dropped an event that is over 256 KiB or"
                        + " cannot be encoded, in an entry of an earlier version of Muster. The"
                        + " node's log names the entry"));
        Destination topics =
                new TopicDestination(running().group, tables, running().space, group.name(), this::recordTypes);
        onStop.add(new BacklogRelay(running().group.node(), group, source.backlog(), topics, stalls).start());
    }

    /** Checks and records the types of a write's messages, if this node can tell their class. */
    private void recordTypes(Backlog.Target target) {
        List<MessageType<?>> named = types.values().stream()
                .filter(type -> type.name().equals(target.type()))
                .toList();
        if (named.size() == 1) {
            named.getFirst().storedIn(target.topic()).beforeWrite();
        }
    }

    @Override
    public void drain(Duration grace) {
        running().hub.drain(grace);
    }

    @Override
    public void stop() {
        List<Runnable> all;
        synchronized (this) {
            all = List.copyOf(onStop);
        }
        all.forEach(Runnable::run);
    }

    private Running running() {
        return ServiceModule.started(running);
    }

    private MessageType<?> type(Type type) {
        return types.computeIfAbsent(
                type, _ -> MessageType.of(type, stalls.waiting().builds()));
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <T> DurableTopic<T> durable(String name, Class<T> type) {
        return (DurableTopic<T>) durable(name, (Type) type);
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <T> TransientTopic<T> transientTopic(String name, Class<T> type) {
        return (TransientTopic<T>) transientTopic(name, (Type) type);
    }

    @Override
    public DurableTopic<?> durable(String name, Type type) {
        return new DurableView<>(
                this::running,
                tables,
                MessageType.checkName("topic", name),
                type(type).storedIn(name));
    }

    @Override
    public TransientTopic<?> transientTopic(String name, Type type) {
        return new TransientView<>(running().hub, MessageType.checkName("topic", name), type(type));
    }

    @Override
    public List<TopicStatus> list() {
        return running().queries.list();
    }

    @Override
    public List<ChannelStatus> channels() {
        return running().hub.channels();
    }

    /** Checks and encodes a message. It needs no quorum. */
    @SuppressWarnings("unchecked") // built from the type of this topic
    public <T> StoredPublication prepare(DurableTopic<T> topic, T message) {
        MessageType<T> type = (MessageType<T>) type(topic.messageType()).storedIn(topic.name());
        return new StoredPublication(topic.name(), type.name(), type.encode(message));
    }

    /**
     * Publishes a stored message, once for each idempotency key.
     *
     * @return why the topic has no room, which every repetition with this key returns too; empty after success
     */
    public Optional<String> publish(StoredPublication message, String idempotencyKey) {
        TopicReply reply = running().space.publishOnce(message, idempotencyKey);
        try {
            reply.orThrow();
            return Optional.empty();
        } catch (OverloadedException full) {
            return Optional.of(full.getMessage());
        }
    }

    /** Returns the status of each durable consumer, including the node that runs it, by topic and name. */
    public List<TaskStatus> consumers(Consistency level) {
        Map<String, String> byLock = new LinkedHashMap<>();
        running()
                .queries
                .consumers(level)
                .forEach(each -> byLock.put(
                        DurableConsumer.lockName(each.topic(), each.name()), each.topic() + "/" + each.name()));
        Map<String, Holder> holders = locks.get().holders(byLock.keySet(), level);
        List<TaskStatus> all = new ArrayList<>();
        byLock.forEach((lock, name) -> {
            Optional<String> node = Optional.ofNullable(holders.get(lock)).map(Holder::node);
            TaskStatus.State state = node.isPresent() ? TaskStatus.State.ACTIVE : TaskStatus.State.UNATTENDED;
            all.add(new TaskStatus(TaskStatus.Kind.CONSUMER, name, state, node));
        });
        return all;
    }

    @Override
    public void seek(String topic, String consumer, long offset) {
        call(new TopicCommand.Seek(
                MessageType.checkName("topic", topic), MessageType.checkName("consumer", consumer), offset));
    }

    @Override
    public void deleteConsumer(String topic, String consumer) {
        call(new TopicCommand.DeleteConsumer(
                MessageType.checkName("topic", topic), MessageType.checkName("consumer", consumer)));
    }

    @Override
    public void delete(String topic) {
        call(new TopicCommand.Delete(MessageType.checkName("topic", topic)));
    }

    private void call(TopicCommand command) {
        running().group.write("a change to a topic", command).orThrow();
    }
}
