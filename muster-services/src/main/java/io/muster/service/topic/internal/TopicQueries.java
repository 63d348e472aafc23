package io.muster.service.topic.internal;

import io.muster.Consistency;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceQuery;
import io.muster.service.topic.TopicStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The named queries on durable topics, which serve members and clients. This class is thread-safe. */
final class TopicQueries {
    private final ServiceQuery<Range, Messages> pages;
    private final ServiceQuery<Typed, Status> status;
    private final ServiceQuery<Boolean, Statuses> statuses;
    private final ServiceQuery<Boolean, Parties> consumers;

    record Typed(String topic, String type) {}

    record Range(String topic, String type, long offset, int limit) {}

    /** A page of messages, or a refusal if the topic has another message type than the reader expects. */
    record Messages(
            TopicTables.@Nullable Page page, @Nullable TopicReply refusal) {}

    record Status(TopicStatus status, @Nullable TopicReply refusal) {}

    record Statuses(List<TopicStatus> all) {}

    record Parties(List<TopicTables.Party> all) {}

    TopicQueries(ServiceGroup<?, ?> group, TopicTables tables) {
        pages = ServiceQuery.declare(group, "page", Range.class, Messages.class, range -> {
            TopicReply refusal = tables.otherType(range.topic(), range.type());
            long position = tables.offsets(range.topic()).position(range.offset());
            return new Messages(refusal == null ? tables.page(range.topic(), position, range.limit()) : null, refusal);
        });
        status = ServiceQuery.declare(
                group,
                "topic",
                Typed.class,
                Status.class,
                it -> new Status(tables.status(it.topic(), it.type()), tables.otherType(it.topic(), it.type())));
        statuses = ServiceQuery.declare(
                group,
                "topics",
                Boolean.class,
                Statuses.class,
                _ -> new Statuses(tables.topics.rows().keySet().stream()
                        .sorted()
                        .map(name -> tables.status(name, ""))
                        .toList()));
        consumers = ServiceQuery.declare(group, "consumers", Boolean.class, Parties.class, _ -> {
            List<TopicTables.Party> all = new ArrayList<>();
            for (String topic : tables.topicsWithConsumers()) {
                tables.consumers(topic).keySet().forEach(name -> all.add(new TopicTables.Party(topic, name)));
            }
            return new Parties(all);
        });
    }

    TopicTables.Page page(String topic, String type, long offset, int limit) {
        Messages found = pages.get(new Range(topic, type, offset, limit));
        check(found.refusal());
        return Objects.requireNonNull(found.page());
    }

    TopicStatus status(String topic, String type) {
        Status found = status.get(new Typed(topic, type));
        check(found.refusal());
        return found.status();
    }

    private static void check(@Nullable TopicReply refusal) {
        if (refusal != null) {
            refusal.orThrow();
        }
    }

    List<TopicStatus> list() {
        return statuses.get(true).all();
    }

    /** Returns the durable consumers by topic and name. */
    List<TopicTables.Party> consumers(Consistency level) {
        return consumers.get(level, true).all();
    }
}
