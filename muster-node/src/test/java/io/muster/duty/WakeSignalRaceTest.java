package io.muster.duty;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Races a consumer that goes to sleep against producers. The consumer must see the work or be woken. */
@Tag("deep")
class WakeSignalRaceTest {
    private static final class Letter extends Mailbox.Item {}

    private static final class Scene {
        final WakeSignal signal = new WakeSignal();
        final Mailbox<Letter> mailbox = new Mailbox<>(Letter.class, 4, signal);
        boolean sleeps;
        boolean woken;

        Scene() {
            signal.wakeBy(() -> woken = true);
        }

        void rest() {
            signal.sleep();
            sleeps = mailbox.isEmpty();
        }

        /** The faulty order: checks for work before it announces that it sleeps. */
        void restTooSoon() {
            boolean empty = mailbox.isEmpty();
            Race.dawdle();
            signal.sleep();
            sleeps = empty;
        }
    }

    private static void wokenIfItSleeps(Scene scene) {
        assertTrue(!scene.sleeps || scene.woken, "sleeps beside its work, and nobody wakes it");
    }

    @Test
    void theConsumerNeverMissesAWakeup() {
        Race.over(Scene::new)
                .with(Scene::rest)
                .with(scene -> scene.mailbox.offer(new Letter()))
                .with(scene -> scene.mailbox.offer(new Letter()))
                .holds(40_000, WakeSignalRaceTest::wokenIfItSleeps);
    }

    @Test
    void raceHarnessCatchesAPlantedBugThatMissesAnItemAddedJustBeforeTheConsumerSleeps() {
        Race.over(Scene::new)
                .with(Scene::restTooSoon)
                .with(scene -> scene.mailbox.offer(new Letter()))
                .isLost(WakeSignalRaceTest::wokenIfItSleeps);
    }

    /**
     * A faulty signal without a fence between the announcement of sleep and the check for work. Only truly parallel
     * threads expose it, so each round makes many attempts.
     */
    private static final class Unfenced {
        private static final int CHANCES = 64;
        final AtomicIntegerArray work = new AtomicIntegerArray(CHANCES);
        final AtomicIntegerArray sleeping = new AtomicIntegerArray(CHANCES);
        final boolean[] sleeps = new boolean[CHANCES];
        final boolean[] woken = new boolean[CHANCES];

        void rest() {
            for (int i = 0; i < CHANCES; i++) {
                sleeping.setRelease(i, 1);
                sleeps[i] = work.get(i) == 0;
            }
        }

        void wakeIfWaiting() {
            for (int i = 0; i < CHANCES; i++) {
                work.set(i, 1);
                woken[i] = sleeping.get(i) == 1;
            }
        }

        void judge() {
            for (int i = 0; i < CHANCES; i++) {
                assertTrue(!sleeps[i] || woken[i], "sleeps beside its work, and nobody wakes it");
            }
        }
    }

    @Test
    void raceHarnessCatchesAPlantedBugThatOmitsAMemoryFence() {
        Race.over(Unfenced::new)
                .with(Unfenced::rest)
                .with(Unfenced::wakeIfWaiting)
                .isLost(Unfenced::judge);
    }
}
