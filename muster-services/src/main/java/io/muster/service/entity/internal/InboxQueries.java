package io.muster.service.entity.internal;

import io.muster.service.entity.StoredMessage;
import io.muster.service.entity.internal.inbox.Address;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.entity.internal.inbox.Replies;
import io.muster.service.entity.internal.inbox.SavedStates;
import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.ShardQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The queries that callers of entities run on a shard. They are named, so a node without a replica can send them. */
final class InboxQueries {
    /**
     * Selects a page of the messages that are in {@code state} and follow the id {@code after}, for one entity or for
     * all.
     */
    record Page(
            StoredMessage.State state,
            String after,
            @Nullable Address to,
            int limit) {}

    record Messages(List<Inboxes.Message> messages) {}

    /** How a stored call has ended: as a dead letter, with a reply, or with neither if the reply is gone. */
    record Ending(Inboxes.@Nullable Message dead, Replies.@Nullable Reply reply) {}

    /** A call that a full shard is asked to admit. {@code now} is the time of day at the caller. */
    record Candidate(Address to, String method, long now) {}

    /** Whether a call may free space in a full shard. */
    enum Relief {
        /** The call cannot free space, because its entity has no saved state. */
        NONE,
        /** The entity has a saved state, but the method has not freed space recently, or other calls are waiting. */
        UNLIKELY,
        POSSIBLE
    }

    record Sizes(List<SavedStates.Size> sizes) {}

    /** Selects a page of the saved states of one entity type, starting after the entity {@code after}. */
    record Following(Address after, int limit) {}

    /** The number of queued or retrying calls in a shard, and the number of its dead letters. */
    record Counts(long queued, long dead) {}

    /** The number of queued calls from which a full shard rates every further call as unlikely to free space. */
    private static final int BACKLOG_MAX = 1000;

    static final ShardQuery<Candidate, Relief> RELIEF =
            ShardQuery.of(Inboxes.PART, "relief", Candidate.class, Relief.class, InboxQueries::relief);

    static final ShardQuery<Integer, Sizes> LARGEST_STATES = ShardQuery.of(
            Inboxes.PART,
            "largest-states",
            Integer.class,
            Sizes.class,
            (inboxes, limit) -> new Sizes(inboxes.states().largest(limit)));

    static final ShardQuery<Following, Sizes> STATES = ShardQuery.of(
            Inboxes.PART,
            "states",
            Following.class,
            Sizes.class,
            (inboxes, page) -> new Sizes(inboxes.states().following(page.after(), page.limit())));

    static final ShardQuery<Address, Bytes> STATE =
            ShardQuery.of(Inboxes.PART, "state", Address.class, Bytes.class, Inboxes::state);

    static final ShardQuery<Boolean, Counts> COUNTS = ShardQuery.of(
            Inboxes.PART,
            "counts",
            Boolean.class,
            Counts.class,
            (inboxes, _) -> new Counts(
                    (long) inboxes.count(StoredMessage.State.QUEUED) + inboxes.count(StoredMessage.State.RETRYING),
                    inboxes.count(StoredMessage.State.DEAD)));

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

    /** The query for how a stored call has ended. Its result is null while the call has no outcome. */
    static final ShardQuery<Inboxes.Receipt, Ending> ENDING = ShardQuery.of(
                    Inboxes.PART, "ending", Inboxes.Receipt.class, Ending.class, InboxQueries::ending)
            .wokenBy(Inboxes.Receipt::id);

    private InboxQueries() {}

    private static Relief relief(Inboxes inboxes, Candidate call) {
        if (inboxes.state(call.to()).size() == 0) {
            return Relief.NONE;
        }
        return inboxes.first(call.to()) == null
                        && inboxes.count(StoredMessage.State.QUEUED) < BACKLOG_MAX
                        && inboxes.states().mayFree(call.to().type(), call.method(), call.now())
                ? Relief.POSSIBLE
                : Relief.UNLIKELY;
    }

    private static @Nullable Ending ending(Inboxes inboxes, Inboxes.Receipt receipt) {
        Inboxes.Message message = inboxes.message(receipt.id());
        if (message != null) {
            return message.state() == StoredMessage.State.DEAD ? new Ending(message, null) : null;
        }
        Replies.Reply reply = inboxes.reply(receipt.id());
        return reply != null || inboxes.includes(receipt) ? new Ending(null, reply) : null;
    }
}
