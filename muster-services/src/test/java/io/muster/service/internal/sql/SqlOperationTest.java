package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.sql.SqlOperation.Mode;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SqlOperationTest {
    private static final Bytes OUTCOME = Bytes.of(new byte[] {1, 2});
    private static final SqlSteps.Result ACCEPTED = new SqlSteps.Committed(OUTCOME);
    private static final long RECOVERY = 1_800_000_000;
    private static final SqlOperation WRITER = new SqlOperation(1, 2, 3, 0, Mode.CHECKED, null);

    private static SqlSteps.Result readBy(SqlOperation reader) {
        return reader.outcomeIn(new EffectTables.Effect(WRITER.stored(OUTCOME), 0), "key");
    }

    @Test
    void anOutcomeServesOnlyTheSameMethodWithTheSameInput() {
        assertEquals(ACCEPTED, readBy(new SqlOperation(1, 2, 3, RECOVERY, Mode.CHECKED, null)));
        assertInstanceOf(SqlSteps.Parked.class, readBy(new SqlOperation(9, 2, 3, 0, Mode.CHECKED, null)));
        assertInstanceOf(SqlSteps.Parked.class, readBy(new SqlOperation(1, 9, 3, 0, Mode.CHECKED, null)));
    }

    @Test
    void changedCodeAndUncheckedArgumentsExcuseAnotherInputUnlessARecoveryLiesBetween() {
        assertEquals(ACCEPTED, readBy(new SqlOperation(1, 9, 4, 0, Mode.CHECKED, null)));
        assertEquals(ACCEPTED, readBy(new SqlOperation(1, 9, 3, 0, Mode.UNCHECKED_INPUT, null)));
        assertInstanceOf(SqlSteps.Parked.class, readBy(new SqlOperation(1, 9, 4, RECOVERY, Mode.CHECKED, null)));
        assertInstanceOf(
                SqlSteps.Parked.class, readBy(new SqlOperation(1, 9, 3, RECOVERY, Mode.UNCHECKED_INPUT, null)));
    }

    @Test
    void aRowOfLevel1HasNoHeaderAndCountsOnlyIfItIsNewerThanTheRecovery() {
        SqlOperation level1 = new SqlOperation(1, 2, 3, RECOVERY, Mode.CHECKED, null);
        assertEquals(ACCEPTED, level1.outcomeIn(new EffectTables.Effect(OUTCOME, RECOVERY * 1000), "key"));
        assertInstanceOf(
                SqlSteps.Parked.class, level1.outcomeIn(new EffectTables.Effect(OUTCOME, RECOVERY * 1000 - 1), "key"));
    }

    @Test
    void aRowNamesItsOwnerAndKeepsItsOutcome() {
        StepOwner owner = new StepOwner(StepOwner.EXECUTION, "order", "o-1", "run");
        Bytes row = new SqlOperation(1, 2, 3, 0, Mode.CHECKED, owner).stored(OUTCOME);
        assertEquals(
                "c1" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0000000000000000" + "c1"
                        + "0009657865637574696f6e" + "00056f72646572" + "00036f2d31" + "000372756e" + "0102",
                HexFormat.of().formatHex(row.array()));
        assertEquals(owner, SqlOperation.ownerIn(row.array()));
        assertEquals(ACCEPTED, WRITER.outcomeIn(new EffectTables.Effect(row, 0), "key"));
    }

    @Test
    void onlyARowOfAnEarlierRecoveryIsAhead() {
        Bytes later = new SqlOperation(1, 2, 3, RECOVERY, Mode.CHECKED, null).stored(OUTCOME);
        assertFalse(SqlOperation.precedes(new EffectTables.Effect(later, 0), RECOVERY));
        assertTrue(SqlOperation.precedes(new EffectTables.Effect(later, 0), RECOVERY + 1));
    }
}
