package io.muster.duty;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** Senders and the owner at a mailbox, two threads at a time: more need more than two cores. */
public final class MailboxRaces {
    private MailboxRaces() {}

    /** A number that is sent. */
    static final class Letter extends Mailbox.Item {
        final int number;

        Letter(int number) {
            this.number = number;
        }
    }

    private static Mailbox<Letter> mailbox(WakeSignal signal) {
        return new Mailbox<>(Letter.class, 4, signal);
    }

    /** How often each letter has been handed out; less than never if the second one came first. */
    @JCStressTest
    @Outcome(id = "1, 1", expect = Expect.ACCEPTABLE, desc = "each letter once")
    @Outcome(expect = Expect.FORBIDDEN, desc = "a letter was lost, doubled or overtaken")
    @State
    public static class EachLetterOnce {
        private final Mailbox<Letter> mailbox;
        private final int[] got = new int[2];

        /** Nobody sleeps here. */
        public EachLetterOnce() {
            WakeSignal signal = new WakeSignal();
            signal.wakeBy(() -> {});
            mailbox = mailbox(signal);
        }

        private void take(Letter letter) {
            got[letter.number] += letter.number == 1 && got[0] == 0 ? -9 : 1;
        }

        /** Sends two. */
        @Actor
        public void sender() {
            mailbox.offer(new Letter(0));
            mailbox.offer(new Letter(1));
        }

        /** Takes what is there. */
        @Actor
        public void owner() {
            mailbox.drain(this::take);
        }

        /** Takes the rest. */
        @Arbiter
        public void judge(II_Result result) {
            mailbox.drain(this::take);
            result.r1 = got[0];
            result.r2 = got[1];
        }
    }

    /** How often each letter of two senders has been handed out. */
    @JCStressTest
    @Outcome(id = "1, 1", expect = Expect.ACCEPTABLE, desc = "each letter once")
    @Outcome(expect = Expect.FORBIDDEN, desc = "a letter was lost or doubled")
    @State
    public static class TwoSenders {
        private final Mailbox<Letter> mailbox;

        /** Nobody sleeps here. */
        public TwoSenders() {
            WakeSignal signal = new WakeSignal();
            signal.wakeBy(() -> {});
            mailbox = mailbox(signal);
        }

        /** Sends one. */
        @Actor
        public void sender() {
            mailbox.offer(new Letter(0));
        }

        /** Sends another one. */
        @Actor
        public void other() {
            mailbox.offer(new Letter(1));
        }

        /** Takes both. */
        @Arbiter
        public void judge(II_Result result) {
            mailbox.drain(letter -> {
                result.r1 += letter.number == 0 ? 1 : 0;
                result.r2 += letter.number;
            });
        }
    }

    /** Whether a letter was taken, and whether the owner has got it at the end. */
    @JCStressTest
    @Outcome(id = "true, true", expect = Expect.ACCEPTABLE, desc = "taken and handed out")
    @Outcome(id = "false, false", expect = Expect.ACCEPTABLE, desc = "refused, and the sender knows it")
    @Outcome(expect = Expect.FORBIDDEN, desc = "taken and forgotten, or refused and handed out")
    @State
    public static class TheEnd {
        private final Mailbox<Letter> mailbox;
        private boolean got;

        /** Nobody sleeps here. */
        public TheEnd() {
            WakeSignal signal = new WakeSignal();
            signal.wakeBy(() -> {});
            mailbox = mailbox(signal);
        }

        /** Sends one. */
        @Actor
        public void sender(ZZ_Result result) {
            result.r1 = mailbox.offer(new Letter(0));
        }

        /** Closes the mailbox. */
        @Actor
        public void owner(ZZ_Result result) {
            mailbox.close(letter -> got = true);
            result.r2 = got;
        }
    }

    /** Whether the owner went to sleep beside its work, and whether it was woken. */
    @JCStressTest
    @Outcome(id = "true, true", expect = Expect.ACCEPTABLE, desc = "asleep, and woken")
    @Outcome(id = "false, .*", expect = Expect.ACCEPTABLE, desc = "it has seen the work")
    @Outcome(id = "true, false", expect = Expect.FORBIDDEN, desc = "it sleeps beside its work")
    @State
    public static class SleepingOwner {
        private final WakeSignal signal = new WakeSignal();
        private final Mailbox<Letter> mailbox = mailbox(signal);
        private boolean woken;

        /** Notes when it is woken. */
        public SleepingOwner() {
            signal.wakeBy(() -> woken = true);
        }

        /** Says that it sleeps, and looks once more. */
        @Actor
        public void owner(ZZ_Result result) {
            signal.sleep();
            result.r1 = mailbox.isEmpty();
        }

        /** Sends one. */
        @Actor
        public void sender() {
            mailbox.offer(new Letter(0));
        }

        /** Records whether a producer has signaled. */
        @Arbiter
        public void judge(ZZ_Result result) {
            result.r2 = woken;
        }
    }
}
