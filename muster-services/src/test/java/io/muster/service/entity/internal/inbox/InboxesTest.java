package io.muster.service.entity.internal.inbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.service.entity.StoredMessage;
import io.muster.service.internal.Bytes;
import io.muster.service.sharding.internal.AppliedShard;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InboxesTest {
    private static final Address ACCOUNT = new Address("account", "a");
    private static final Bytes SAVED = Bytes.of(new byte[] {1});
    private static final long DAY = Duration.ofDays(1).toMillis();

    private final AppliedShard<Inboxes, InboxCommand, Inboxes.Receipt> shard = new AppliedShard<>(Inboxes.PART);
    private final Inboxes inboxes = shard.logic();

    private String enqueue(long delay, long keepReply) {
        InboxCommand.Call call = new InboxCommand.Call(ACCOUNT, "deposit", Bytes.EMPTY, List.of(), keepReply, null);
        return shard.apply(new InboxCommand.Enqueue("", call, delay, 0), 0).id();
    }

    private String finish(String id) {
        shard.apply(new InboxCommand.Done(id, Replies.Kind.RETURNED, Bytes.EMPTY, SAVED, List.of()), 0);
        return id;
    }

    private String deadLetter() {
        String id = enqueue(0, 0);
        shard.apply(InboxCommand.Failed.dead(id, "failed"), 0);
        return id;
    }

    private String next(boolean inOrder) {
        Inboxes.Message message = inboxes.next(ACCOUNT, Set.of(), inOrder);
        return message == null ? "" : message.id();
    }

    @Test
    void aLateResultDoesNotCompleteADeadLetter() {
        finish(deadLetter());
        assertEquals(1, inboxes.count(StoredMessage.State.DEAD));
        assertEquals(Bytes.EMPTY, inboxes.state(ACCOUNT));
    }

    @Test
    void manyRepliesWithoutAKeyDisplaceOnlyEachOther() {
        String keyed = finish(enqueue(0, 30_000));
        String brief = finish(enqueue(0, Replies.BRIEFLY));
        for (int i = 0; i < 8192; i++) {
            finish(enqueue(0, Replies.BRIEFLY));
        }
        assertNotNull(inboxes.reply(keyed));
        assertNull(inboxes.reply(brief));
    }

    @Test
    void aDelayCountsFromTheEndOfTheMillisecondOfItsEntry() {
        String id = enqueue(100, 0);
        shard.tick(100);
        assertEquals("", next(true));
        shard.tick(101);
        assertEquals(id, next(true));
    }

    @Test
    void aRequeuedDeadLetterIsNotTouchedAtItsFormerExpiry() {
        String id = deadLetter();
        shard.apply(new InboxCommand.Requeue(id), 13 * DAY);
        Inboxes.Message requeued = inboxes.message(id);
        assertEquals(id, next(true));

        shard.tick(14 * DAY);
        assertEquals(requeued, inboxes.message(id));
    }

    @Test
    void aBackOffHoldsUpLaterMessagesOnlyIfTheyRunInOrder() {
        String first = enqueue(0, 0);
        String second = enqueue(0, 0);
        shard.apply(new InboxCommand.Failed(first, "failed", 500), 0);
        assertEquals("", next(true));
        assertEquals(second, next(false));

        shard.tick(500);
        assertEquals(first, next(true));
    }

    @Test
    void anAttemptThatArrivesAfterTheEndOfItsMessageLeavesNoRow() {
        shard.upgrade();
        String id = finish(enqueue(0, 0));
        long rows = shard.rows();
        shard.attempt(Inboxes.PART.name() + "/" + id);
        assertEquals(rows, shard.rows());
    }
}
