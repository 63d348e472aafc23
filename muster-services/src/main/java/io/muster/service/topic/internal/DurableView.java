package io.muster.service.topic.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.WriteScope;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.TopicStatus;
import io.muster.service.topic.internal.TopicTables.Page;
import io.muster.service.topic.internal.TopicTables.Stored;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Implements {@link DurableTopic} for one name and type. A write can publish before the topics have started. */
record DurableView<T>(Supplier<TopicModule.Running> running, TopicTables tables, String name, MessageType<T> type)
        implements DurableTopic<T> {
    private static final int PAGE_MAX = 1000;

    ServiceGroup<TopicCommand, TopicReply> group() {
        return running.get().group();
    }

    private TopicQueries queries() {
        return running.get().queries();
    }

    Consumers consumers() {
        return running.get().consumers();
    }

    @Override
    public long publishAll(List<? extends T> messages) {
        if (messages.isEmpty()) {
            throw new IllegalArgumentException("nothing to publish to topic '" + name + "': pass at least one message");
        }
        List<Bytes> values = messages.stream().map(type::encode).toList();
        WriteScope write = WriteScope.current();
        if (write != null) {
            write.add(
                    values.stream()
                            .map(value -> new WriteScope.Work(WriteScope.Kind.PUBLICATION, name, type.name(), value))
                            .toList(),
                    values.stream().mapToLong(Bytes::size).sum());
            return -1;
        }
        running.get().transactions().check("publish");
        return RequestKey.write(
                "a publication to '" + name + "'", () -> running.get().space().publish(name, type.name(), values));
    }

    @Override
    public List<TopicMessage<T>> read(long offset, int limit) {
        if (offset < 0 || limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException(limit + " messages from offset " + offset + ": use 1 to " + PAGE_MAX
                    + " messages and an offset from 0");
        }
        Page page = queries().page(name, type.name(), offset, limit);
        return IntStream.range(0, page.messages().size())
                .mapToObj(i -> message(page, i))
                .toList();
    }

    /** Runs a linearizable query on this member's replica. It throws if the topic has another message type. */
    <R> R query(Supplier<R> query) {
        return group().read(() -> {
            TopicReply refusal = tables.otherType(name, type.name());
            if (refusal != null) {
                refusal.orThrow();
            }
            return query.get();
        });
    }

    TopicMessage<T> message(Page page, int position) {
        Stored stored = page.messages().get(position);
        long missed = position == 0 ? page.first() - page.wanted() : 0;
        return new TopicMessage<>(
                page.offset(position),
                Instant.ofEpochMilli(stored.millis() - stored.lead()),
                type.decode(stored.value()),
                missed);
    }

    @Override
    public Subscription consume(String consumer, MessageHandler<TopicMessage<T>> handler) {
        return consumers()
                .start(new DurableConsumer<>(
                        this,
                        MessageType.checkName("consumer", consumer),
                        consumers().scope().around(handler)));
    }

    @Override
    public void retain(Retention retention) {
        var retain = new TopicCommand.Retain(name, type.name(), Objects.requireNonNull(retention, "retention"));
        group().write("the retention of '" + name + "'", retain).orThrow();
    }

    @Override
    public TopicStatus status() {
        return queries().status(name, type.name());
    }

    @Override
    public Type messageType() {
        return type.codec().type();
    }
}
