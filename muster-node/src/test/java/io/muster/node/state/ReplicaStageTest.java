package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.codec.type.FieldKeeping;
import io.muster.raft.Payload;
import io.muster.release.ReleaseEntry;
import io.muster.release.ReleaseLedger;
import io.muster.release.SwitchStage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the stage of a node for each stage of the log and each set of facts. */
class ReplicaStageTest {
    private static final List<ReleaseEntry> LOG = List.of(
            new ReleaseEntry.Seal(0, 1, 1, FieldKeeping.NONE),
            new ReleaseEntry.Chunk(1, 1, 1, 0, 1, Payload.wrap(new byte[1])),
            new ReleaseEntry.Open(1),
            new ReleaseEntry.Seal(3, 2, 1, FieldKeeping.NONE));

    @ParameterizedTest
    @CsvSource({
        "0, NONE,     replica advanced,           SERVING",
        "0, NONE,     replica first,              OWN_FIRST_STATE",
        "1, SEALED,   replica advanced,           SERVING",
        "2, HAS_BASE, replica first base,         BASE_LOADED",
        "3, ACTIVE,   replica,                    SERVING",
        "3, ACTIVE,   replica advanced,           UNCONFIRMED",
        "3, ACTIVE,   replica advanced confirmed, SERVING",
        "3, ACTIVE,   confirmed,                  STANDBY",
        "4, SEALED,   replica,                    UNCONFIRMED",
        "4, SEALED,   replica advanced confirmed, SERVING",
        "4, SEALED,   advanced,                   STANDBY"
    })
    void theStageFollowsFromTheLogAndTheFacts(int entries, SwitchStage log, String facts, ReplicaStage expected) {
        ReleaseLedger ledger = ReleaseLedger.EMPTY;
        for (int i = 0; i < entries; i++) {
            ledger = ledger.after(LOG.get(i), i + 1, 0, 0);
        }

        assertEquals(log, ledger.stage());
        assertEquals(
                expected,
                ReplicaStage.of(
                        ledger,
                        facts.contains("base"),
                        facts.contains("replica"),
                        facts.contains("confirmed"),
                        facts.contains("advanced"),
                        facts.contains("first")));
    }
}
