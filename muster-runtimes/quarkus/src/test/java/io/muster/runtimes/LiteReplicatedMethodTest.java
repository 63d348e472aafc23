package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ApplyContext;
import io.muster.cdi.Replicated;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The front end for CDI Lite finds classes that only inherit a replicated method and have no scope. */
@Tag("deep")
@QuarkusTest
class LiteReplicatedMethodTest {
    public interface Journal {
        List<Long> indexes();

        default List<Long> sameIndexes() {
            return indexes();
        }
    }

    public abstract static class BaseJournal implements Journal {
        private final List<Long> indexes = new ArrayList<>();

        @Replicated
        public void append(@Nullable ApplyContext context) {
            indexes.add(context == null ? 0 : context.index());
        }

        @Override
        public List<Long> indexes() {
            return indexes;
        }

        List<Long> hiddenIndexes() {
            return indexes;
        }
    }

    public static class LogJournal extends BaseJournal {}

    public static class OtherJournal extends BaseJournal {}

    @Inject
    LogJournal first;

    @Inject
    OtherJournal second;

    @Test
    void theWriteIsLoggedAndEveryReadReturnsACopy() {
        check(first);
        check(second);
    }

    private static void check(BaseJournal journal) {
        journal.append(null);
        journal.indexes().clear();
        journal.sameIndexes().clear();
        journal.hiddenIndexes().clear();
        assertEquals(1, journal.indexes().size());
        assertTrue(journal.indexes().getFirst() > 0, "the write has a log index");
    }
}
