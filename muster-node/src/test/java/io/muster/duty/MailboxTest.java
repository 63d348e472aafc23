package io.muster.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private static final class Message extends Mailbox.Item {
        final int sender;
        final int number;

        Message(int sender, int number) {
            this.sender = sender;
            this.number = number;
        }
    }

    private final WakeSignal signal = new WakeSignal();

    @Test
    void itemsAreDrainedInTheOrderInWhichTheyWereOffered() {
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 10, signal);
        for (int i = 0; i < 5; i++) {
            assertTrue(mailbox.offer(new Message(0, i)));
        }
        assertEquals(5, mailbox.size());
        List<Integer> got = new ArrayList<>();
        assertEquals(5, mailbox.drain(message -> got.add(message.number)));
        assertEquals(List.of(0, 1, 2, 3, 4), got);
        assertTrue(mailbox.isEmpty());
    }

    /** Guards against: calls that a failing loop has already drained are never answered. */
    @Test
    void closeDeliversTheItemsLeftOverAfterTheConsumerThrewAnException() {
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 10, signal);
        for (int i = 0; i < 3; i++) {
            mailbox.offer(new Message(0, i));
        }
        assertThrows(
                IllegalStateException.class,
                () -> mailbox.drain(message -> {
                    throw new IllegalStateException("planted");
                }));
        mailbox.offer(new Message(0, 3));
        List<Integer> got = new ArrayList<>();
        mailbox.close(message -> got.add(message.number));
        assertEquals(List.of(1, 2, 3), got);
    }

    @Test
    void itemAddedWithoutASignalDoesNotWakeTheConsumer() {
        int[] woken = new int[1];
        signal.wakeBy(() -> woken[0]++);
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 2, signal);
        signal.sleep();
        assertTrue(mailbox.offerWithoutWaking(new Message(0, 0)));
        assertEquals(0, woken[0]);
        assertFalse(mailbox.isEmpty(), "the last look before the sleep finds it");
        mailbox.wakeIfWaiting();
        assertEquals(1, woken[0]);
        assertTrue(mailbox.offer(new Message(0, 1)));
        assertFalse(mailbox.offerWithoutWaking(new Message(0, 2)));
        assertEquals(2, mailbox.drain(message -> {}));
    }

    @Test
    void fullMailboxRefusesItemsUntilItIsDrained() {
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 2, signal);
        assertTrue(mailbox.offer(new Message(0, 0)));
        assertTrue(mailbox.offer(new Message(0, 1)));
        assertFalse(mailbox.offer(new Message(0, 2)));
        mailbox.drain(message -> {});
        assertTrue(mailbox.offer(new Message(0, 2)));
    }

    @Test
    void theConsumerCanPutAnItemBackIntoTheMailboxDuringADrain() {
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 4, signal);
        mailbox.offer(new Message(0, 0));
        mailbox.offer(new Message(0, 1));
        assertEquals(2, mailbox.drain(mailbox::offer));
        List<Integer> got = new ArrayList<>();
        mailbox.drain(message -> got.add(message.number));
        assertEquals(List.of(0, 1), got);
    }

    @Test
    void closeDeliversPendingItemsAndRejectsNewOnes() {
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 4, signal);
        mailbox.offer(new Message(0, 7));
        List<Integer> left = new ArrayList<>();
        mailbox.close(message -> left.add(message.number));
        assertEquals(List.of(7), left);
        assertFalse(mailbox.offer(new Message(0, 8)));
        assertTrue(mailbox.isClosed());
        mailbox.close(message -> left.add(message.number));
        assertEquals(0, mailbox.drain(message -> left.add(message.number)));
        assertEquals(List.of(7), left);
    }

    @Test
    void allMessagesOfConcurrentSendersArriveInTheOrderInWhichEachSentThem() throws InterruptedException {
        int senders = 4;
        int each = 20_000;
        Mailbox<Message> mailbox = new Mailbox<>(Message.class, 64, signal);
        signal.ownedBy(Thread.currentThread());
        List<Thread> threads = new ArrayList<>();
        for (int sender = 0; sender < senders; sender++) {
            int id = sender;
            threads.add(Thread.ofPlatform().start(() -> {
                for (int i = 0; i < each; i++) {
                    Message message = new Message(id, i);
                    while (!mailbox.offer(message)) {
                        LockSupport.parkNanos(1_000);
                    }
                }
            }));
        }
        int[] next = new int[senders];
        int got = 0;
        while (got < senders * each) {
            got += mailbox.drain(message -> assertEquals(next[message.sender]++, message.number));
            if (got < senders * each) {
                signal.park(mailbox, 10_000_000_000L);
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertTrue(mailbox.isEmpty());
    }
}
