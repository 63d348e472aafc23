package io.muster.service.entity.internal;

import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.sharding.internal.ShardQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reads of entity callers. They are named, so that they also work on a node without the shard. */
final class InboxQueries {
    /** Selects the messages in a state after an id, for one entity or for all. */
    record Page(
            StoredMessage.State state,
            String after,
            @Nullable Address to,
            int limit) {}

    record Messages(List<Inboxes.Message> messages) {}

    /** How a stored call has ended: as a dead letter, with a reply, or with neither if the reply is gone. */
    record Ending(Inboxes.@Nullable Message dead, Replies.@Nullable Reply reply) {}

    static final ShardQuery<Page, Messages> MESSAGES = ShardQuery.of(
            Inboxes.PART,
            "messages",
            Page.class,
            Messages.class,
            (inboxes, page) -> new Messages(inboxes.list(
                    page.state(),
                    page.after(),
                    message -> page.to() == null || message.call().to().equals(page.to()),
                    page.limit())));

    /** Returns null while the call has no outcome. */
    static final ShardQuery<Inboxes.Receipt, Ending> ENDING = ShardQuery.of(
                    Inboxes.PART, "ending", Inboxes.Receipt.class, Ending.class, InboxQueries::ending)
            .wokenBy(Inboxes.Receipt::id);

    private InboxQueries() {}

    private static @Nullable Ending ending(Inboxes inboxes, Inboxes.Receipt receipt) {
        Inboxes.Message message = inboxes.message(receipt.id());
        if (message != null) {
            return message.state() == StoredMessage.State.DEAD ? new Ending(message, null) : null;
        }
        Replies.Reply reply = inboxes.reply(receipt.id());
        return reply != null || inboxes.includes(receipt) ? new Ending(null, reply) : null;
    }
}
