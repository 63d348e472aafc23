package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandId;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.OverloadedException;
import io.muster.apply.ReplicatedState;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.keys.KeyBudget;
import io.muster.config.RuntimeKeys;
import io.muster.node.call.RefusalCode;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyBudgetTest {
    private static final int UNSET = Envelope.Key.NO_EVICTION;
    private static final long MINUTE = 60_000;
    private static final long WINDOW = MINUTE;
    private static final long DAY = 24 * 60 * MINUTE;

    private final ReplicatedState state = new ReplicatedState("g", CommandHandler.NONE);
    private long now = 1000;
    private boolean caughtUp = true;

    @BeforeEach
    void storeTenKeys() {
        state.apply(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, WINDOW, 0), now)));
        for (int i = 0; i < 10; i++) {
            state.apply(new Entry(state.applied() + 1, 1, EntryKind.COMMAND, write("k" + i, UNSET)));
        }
    }

    private Payload write(String key, int max) {
        Envelope.Key logged = key == null ? null : new Envelope.Key(key, WINDOW, max);
        byte[] envelope = Envelope.command(new CommandId(7, state.applied()), 0, logged, new byte[1]);
        // These results never shrink, so only their expiry makes room.
        Envelope.markPinned(envelope);
        return Envelope.stamp(envelope, now);
    }

    private KeyAdmission admission(KeyBudget budget, long weightMax) {
        budget.cover(() -> List.of(state.keys()));
        return new KeyAdmission(state::keys, budget, weightMax, () -> now, () -> caughtUp);
    }

    private KeyAdmission fullNode() {
        return admission(new KeyBudget(100, 0), Long.MAX_VALUE);
    }

    private KeyAdmission fullGroup() {
        return admission(new KeyBudget(Long.MAX_VALUE, 0), 100);
    }

    @Test
    void onlyANewKeyIsRefusedAndOnlyUntilOthersExpire() {
        KeyAdmission full = fullNode();
        MusterException refusal = full.refusal(null, write("new", UNSET));
        assertInstanceOf(OverloadedException.class, refusal);
        assertEquals(RefusalCode.KEYS_FULL, RefusalCode.of(refusal));
        assertNull(full.refusal(null, write("k0", UNSET)));
        assertNull(full.refusal(null, write(null, UNSET)));
        now += WINDOW;
        assertNull(full.refusal(null, write("new", UNSET)));
    }

    @Test
    void aCapThatTheApplicationHasSetEvicts() {
        assertNull(fullGroup().refusal(null, write("new", 1000)));
        assertNull(fullNode().refusal(null, write("new", 10)));
        assertInstanceOf(OverloadedException.class, fullNode().refusal(null, write("new", 11)));
    }

    @Test
    void theDefaultBudgetAdmitsWhatFittedTheHeapWithoutIt() {
        assertNull(admission(new KeyBudget(100, 1 << 20), Long.MAX_VALUE).refusal(null, write("new", UNSET)));
    }

    @Test
    void aKeyThatTheLeaderMayNotHaveAppliedIsNotRefusedForGood() {
        KeyAdmission admission = admission(new KeyBudget(state.keys().bytes() + 1, 0), Long.MAX_VALUE);
        assertNull(admission.refusal(null, write("pending", UNSET)));
        state.apply(new Entry(state.applied() + 1, 1, EntryKind.COMMAND, write("last", UNSET)));
        // The budget measures again.
        now += 1000;

        assertNull(admission.refusal(null, write("pending", UNSET)));
        caughtUp = false;
        assertInstanceOf(NoQuorumException.class, admission.refusal(null, write("inherited", UNSET)));
    }

    @Test
    void aCapCountsAsSetEvenAtItsDefault() {
        Map<String, String> set = new HashMap<>(Map.of("muster.preset", "development"));
        assertFalse(
                RuntimeKeys.evictsKeys(MusterConfig.read(set::get, set.keySet()).orThrow()));
        for (String cap : List.of("1000000", "5")) {
            set.put("muster.idempotency.max", cap);
            MusterConfig config = MusterConfig.read(set::get, set.keySet()).orThrow();
            assertTrue(RuntimeKeys.evictsKeys(config));
            assertEquals(Integer.parseInt(cap), config.sessions().idempotencyMax());
        }
    }

    /** Applies a write as a leader would log it, in a state whose weight is limited to about three keys. */
    private void apply(ReplicatedState small, KeyAdmission admission, String key, int max) {
        byte[] envelope =
                Envelope.command(new CommandId(7, small.applied()), 0, new Envelope.Key(key, WINDOW, max), new byte[1]);
        admission.mark(envelope, () -> true);
        small.apply(new Entry(small.applied() + 1, 1, EntryKind.COMMAND, Envelope.stamp(envelope, now)));
    }

    /** Writes under a key with a window of a day, as a leader would. Returns false if the key is refused. */
    private boolean admit(KeyAdmission admission, String key, Consumer<byte[]> mark) {
        state.apply(new Entry(
                state.applied() + 1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(8, 2 * DAY, 0), now)));
        CommandId id = new CommandId(8, state.applied());
        byte[] envelope = Envelope.command(id, 0, new Envelope.Key(key, DAY, UNSET), new byte[1]);
        mark.accept(envelope);
        // A node gives a write a new id if its session has expired.
        envelope = Envelope.rebound(envelope, id, 0);
        if (admission.refusal(null, Payload.wrap(envelope)) != null) {
            return false;
        }
        admission.mark(envelope, () -> true);
        state.apply(new Entry(state.applied() + 1, 1, EntryKind.COMMAND, Envelope.stamp(envelope, now)));
        return true;
    }

    /** Writes new keys at a fixed distance until one is refused, and returns their number. */
    private int admitAll(KeyAdmission admission, int max, long pause, Consumer<byte[]> mark) {
        int count = 0;
        while (count < max && admit(admission, "key " + state.applied(), mark)) {
            count++;
            now += pause;
        }
        return count;
    }

    private KeyAdmission afterWindow(KeyBudget budget) {
        now += WINDOW;
        return admission(budget, Long.MAX_VALUE);
    }

    @Test
    void aNewKeyIsRefusedOnlyWhileTheResultsOfTenMinutesFillTheLimit() {
        KeyAdmission admission = afterWindow(new KeyBudget(20_000, 0));
        int first = admitAll(admission, 1000, 200, unmarked -> {});
        assertTrue(first < 1000);
        assertEquals(0, state.keys().usage().receipts());
        MusterException refusal = admission.refusal(null, write("new", UNSET));
        assertEquals(
                600 - first / 5.0, (double) refusal.retryAfter().orElseThrow().toSeconds(), 2);

        now += 10 * MINUTE;
        assertEquals(first / 2, admitAll(admission, first / 2, 200, unmarked -> {}));
        assertTrue(state.keys().bytes() < 21_000);
    }

    @Test
    void receiptsExceedOnlyTheDefaultLimit() {
        assertEquals(1500, admitAll(afterWindow(new KeyBudget(8000, 1)), 1500, MINUTE / 2, unmarked -> {}));
        assertTrue(state.keys().bytes() > 12_000);
        assertEquals(0, admitAll(afterWindow(new KeyBudget(8000, 0)), 1, 0, unmarked -> {}));
    }

    @Test
    void theKeysOfAcceptedWorkAndOfTheOutboxNeverShrink() {
        KeyAdmission admission = afterWindow(new KeyBudget(8000, 0));
        assertTrue(admit(admission, "row", Envelope::markOwnKey));
        assertTrue(admitAll(admission, 500, MINUTE, Envelope::markAccepted) < 500);
        assertEquals(0, state.keys().usage().receipts());
    }

    @Test
    void oneLargeStepOfTheWeightEvictsNoKey() {
        ReplicatedState small =
                new ReplicatedState("g", CommandHandler.NONE, new ApplyLimits(10, 10, 1 << 20, 1 << 20, 800));
        small.apply(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, WINDOW, 0), now)));
        KeyAdmission admission =
                new KeyAdmission(small::keys, new KeyBudget(Long.MAX_VALUE, 0), 700, () -> now, () -> true);
        apply(small, admission, "a", UNSET);
        apply(small, admission, "b".repeat(250), UNSET);
        assertEquals(2, small.keys().usage().keys());
    }

    @Test
    void aTableGrowsBeyondItsWeight() {
        ReplicatedState small =
                new ReplicatedState("g", CommandHandler.NONE, new ApplyLimits(10, 10, 1 << 20, 1 << 20, 800));
        small.apply(new Entry(1, 1, EntryKind.SESSION, Envelope.stamp(Envelope.open(7, WINDOW, 0), now)));
        KeyAdmission admission =
                new KeyAdmission(small::keys, new KeyBudget(Long.MAX_VALUE, 0), 500, () -> now, () -> true);
        for (int i = 0; i < 3; i++) {
            apply(small, admission, "a" + i, UNSET);
        }
        assertNull(admission.refusal(null, write("new", UNSET)));
        for (int i = 0; i < 5; i++) {
            apply(small, admission, "b" + i, UNSET);
        }
        assertEquals(8, small.keys().usage().keys());

        // A leader that has not applied its log yet does not know the weight.
        apply(small, admission(new KeyBudget(Long.MAX_VALUE, 0), Long.MAX_VALUE), "c", UNSET);
        assertEquals(9, small.keys().usage().keys());
        apply(small, admission, "d", 9);
        assertEquals(9, small.keys().usage().keys());
    }
}
