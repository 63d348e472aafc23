package io.muster.service.collection.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.LogEntry;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Tables;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DataStateTest {
    private static final String NAME = "sessions";
    private static final String TYPE = "map";
    private static final Bytes KEY = Bytes.of(new byte[] {1});
    private static final Bytes VALUE = Bytes.of(new byte[] {2});

    private final DataState state = new DataState();

    private void update(@Nullable Bytes value, long ttlMillis) {
        state.apply(
                new DataCommand.Update(NAME, TYPE, KEY, DataCommand.Condition.ALWAYS, Bytes.EMPTY, value, ttlMillis),
                LogEntry.at(0));
    }

    private boolean presentAt(long millis) {
        state.apply(new DataCommand.Tick(), LogEntry.at(millis));
        return state.table().find(NAME, KEY) != null;
    }

    @Test
    void anEntryThatIsPutAgainWithoutATimeToLiveDoesNotExpire() {
        update(VALUE, 1000);
        update(VALUE, 0);
        assertTrue(presentAt(1000));
    }

    @Test
    void anUpdateThatKeepsTheTimeToLiveExpiresAtTheFirstDeadline() {
        update(VALUE, 1000);
        update(VALUE, DataCommand.KEEP_TTL);
        assertTrue(presentAt(999));
        assertFalse(presentAt(1000));
    }

    @Test
    void aNewEntryDoesNotInheritTheTimeToLiveOfARemovedOne() {
        update(VALUE, 1000);
        update(null, 0);
        assertEquals(0, state.tables().rows());

        update(VALUE, DataCommand.KEEP_TTL);
        assertTrue(presentAt(1000));
    }

    @Test
    void claimsDoNotLowerTheLevelOfACommand() {
        var back = new DataCommand.PutBack(NAME, TYPE, List.of(), List.of(), List.of(), false);
        assertEquals(state.level(back), state.level(new DataCommand.WithClaims(back, List.of())));
    }

    private DataReply putIfAbsentAt(LogEntry entry) {
        return state.apply(
                new DataCommand.Update(NAME, TYPE, KEY, DataCommand.Condition.ABSENT, Bytes.EMPTY, VALUE, 0), entry);
    }

    @Test
    void aWriteSeesAnExpiredEntryOnlyAtTheReleasedLevel() {
        update(VALUE, 1000);
        assertEquals(new DataReply.Unchanged(VALUE), putIfAbsentAt(LogEntry.at(1000)));

        state.tables().reach(2);

        assertEquals(new DataReply.Done(), putIfAbsentAt(LogEntry.at(1000)));
        assertTrue(presentAt(5000));
    }

    @Test
    void aVersionAfterARecoveryIsAboveEveryLogIndex() {
        state.tables().reach(2);

        putIfAbsentAt(LogEntry.recoveredAt(1000));

        assertTrue(state.table().version(NAME) > 1L << 50);
    }

    @Test
    void blocksOfIdsAreDisjointAndPositiveAtAnyLogTime() {
        IdCounter ids = new IdCounter(new Tables());
        long last = 0;
        for (int years : new int[] {-50, 0, 0, -1, 100, 100, 1000}) {
            long first = ids.draw(10, LogEntry.at(Duration.ofDays(365L * years).toMillis()));
            assertTrue(first > last, first + " after " + last);
            last = first + 9;
        }
    }
}
