package io.muster.service.workflow.internal.journal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.sharding.internal.AppliedShard;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardUsage;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.StoredStart;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvictionTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 1440 * MINUTE;
    private static final long LIMIT = 64 << 10;
    private static final long UNKEYED = StoredStart.GENERATED_KEY;
    private static final Bytes INPUT = Bytes.of(new byte[500]);

    private final AppliedShard<JournalState, JournalCommand, JournalReply> shard =
            new AppliedShard<>(JournalState.part(new ClosedStore(), ScheduleRef.Sender.NONE));
    private final JournalTables tables = shard.logic().tables();
    private long now;
    private int fillers;

    private void open() {
        shard.upgrade();
        shard.limit(LIMIT, false);
    }

    private JournalReply start(RunKey key, long window, long inputHash) {
        return shard.apply(
                new JournalCommand.Start(key, new Origin.Spec(1, DAY, INPUT, window), inputHash, null, null), now);
    }

    private RunKey end(RunKey key, WorkflowState state) {
        var end = new JournalCommand.End(state, Bytes.of(new byte[] {1}), "", null, false, null);
        shard.apply(
                new JournalCommand.Advance(tables.executions.require(key).serial(), null, end, false, null, null), now);
        return key;
    }

    private RunKey run(String type, String name, long window, WorkflowState state) {
        RunKey key = new RunKey(type, name);
        start(key, window, 7);
        return end(key, state);
    }

    /** Completes one execution every five seconds. */
    private void fill(int count, long window) {
        for (int i = 0; i < count; i++, now += 5000) {
            run("filler", "f" + fillers++, window, WorkflowState.COMPLETED);
        }
    }

    private ShardUsage usage() {
        return shard.usage(LIMIT, now);
    }

    private boolean hasJournal(RunKey key) {
        return !RetryPlan.lacksJournal(tables.copy(key));
    }

    private List<String> refused() {
        return usage().refused(1000).stream().map(ShardUsage.Holder::type).toList();
    }

    private void assertEmptyAfter(long millis) {
        now += millis;
        for (int i = 0; i < 5; i++) {
            shard.tick(now);
        }
        assertEquals(List.of(0L, 0L), List.of(usage().used(), shard.rows()));
    }

    /** A failure stays for two weeks, and its loss is listed for another. */
    private void assertEmptyAfterTheFailures() {
        now += 14 * DAY;
        for (int i = 0; i < 5; i++) {
            shard.tick(now);
        }
        assertEmptyAfter(7 * DAY + 1000);
    }

    private List<String> dropped() {
        return tables.losses.all().keySet().stream()
                .map(loss -> loss.run().key())
                .toList();
    }

    private RunKey retained(String name) {
        RunKey key = new RunKey("report", name);
        shard.apply(new JournalCommand.Start(key, new Origin.Spec(1, 30 * DAY, INPUT, 0), 7, null, null), now);
        return end(key, WorkflowState.COMPLETED);
    }

    @Test
    void entriesOfLevel8CutARetentionLast() {
        open();
        RunKey first = retained("first");
        fill(200, UNKEYED);
        assertTrue(hasJournal(first));
        for (int i = 0; i < 200; i++, now += 5000) {
            retained("r" + i);
        }
        assertTrue(tables.snapshot(first).evicted());
        assertEquals(Set.of("report"), tables.cuts.rows().keySet());
    }

    @Test
    void entriesOfLevel9KeepRetentionsAndOldFailures() {
        open();
        shard.upgrade(Levels.KEPT_RETENTIONS);
        RunKey failed = run("broken", "old", 0, WorkflowState.FAILED);
        now += 2 * DAY;
        shard.tick(now);
        RunKey first = retained("first");
        for (int i = 0; i < 200; i++, now += 5000) {
            retained("r" + i);
        }
        assertTrue(hasJournal(first) && hasJournal(failed));
        assertEquals(0, usage().evictable());
        assertTrue(usage().failures() > 0);
    }

    /** Only the replica that has applied the end of an execution still has its row without the journal. */
    @Test
    void aReplicaThatLoadsSnapshotsDropsJournalsWithTheSameResult() {
        var restarting = new EvictionTest();
        open();
        restarting.open();
        for (int i = 0; i < 200; i++) {
            long window = i % 3 == 0 ? 0 : UNKEYED;
            fill(1, window);
            restarting.fill(1, window);
            restarting.shard.reload();
            assertEquals(restarting.shard.digest(), shard.digest());
            assertEquals(restarting.usage(), usage());
            assertEquals(restarting.tables.search.counts(), tables.search.counts());
        }
        assertFalse(hasJournal(new RunKey("filler", "f190")));
        assertNull(tables.snapshot(new RunKey("filler", "f1")));
    }

    @Test
    void aFullShardDoesNotDecodeTheExecutionsWhoseJournalsItDrops() {
        var roomy = new EvictionTest();
        roomy.shard.upgrade();
        open();
        roomy.fill(300, UNKEYED);
        fill(300, UNKEYED);
        long full = 0;
        long empty = 0;
        // They take turns, so that the compiler changes both alike.
        for (int i = 0; i < 10; i++) {
            full += bytesToFill(10);
            empty += roomy.bytesToFill(10);
        }
        double ratio = (double) full / empty;
        assertFalse(hasJournal(new RunKey("filler", "f390")));
        assertTrue(ratio < 1.25, "a full shard allocates " + ratio + " times as much");
    }

    private long bytesToFill(int count) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        fill(count, UNKEYED);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void aFailureOutlastsOnlyTheDefaultRetentionAndOnlyFromLevelFive() {
        shard.upgrade(4);
        RunKey early = run("a", "early", 0, WorkflowState.FAILED);
        now = DAY + 1000;
        shard.tick(now);
        assertNull(tables.snapshot(early));

        shard.upgrade(5);
        RunKey kept = run("a", "kept", 0, WorkflowState.FAILED);
        RunKey brief = new RunKey("a", "brief");
        shard.apply(new JournalCommand.Start(brief, new Origin.Spec(1, 2 * DAY, INPUT), 7, null, null), now);
        end(brief, WorkflowState.FAILED);
        shard.tick(now + 14 * DAY - 1000);
        shard.reload();
        assertNull(tables.snapshot(brief));
        assertTrue(hasJournal(kept));
        assertEquals(List.of(), dropped());

        shard.tick(now + 14 * DAY + 1000);
        assertNull(tables.snapshot(kept));
        assertEquals(List.of("kept"), dropped());
    }

    @Test
    void aNewStartReplacesAnOldFailureWhichIsListedUnlessTheInputIsTheSame() {
        open();
        RunKey same = run("a", "same", 0, WorkflowState.FAILED);
        RunKey other = run("a", "other", 0, WorkflowState.FAILED);
        now = DAY + 1000;
        shard.tick(now);
        assertTrue(start(same, 0, 7).created());
        assertTrue(start(other, 0, 8).created());
        assertEquals(List.of("other"), dropped());
    }

    @Test
    void oldFailuresGiveWayToNewWorkAndAreListed() {
        open();
        for (int i = 0; usage().used() + 1000 <= LIMIT; i++) {
            run("broken", "k" + i, 0, WorkflowState.FAILED);
        }
        assertEquals(List.of("broken"), refused());
        now = DAY + 1000;
        shard.tick(now);
        assertTrue(dropped().size() < 5, "they stay until the room is needed");
        assertEquals(List.of(), refused());

        fill(30, 0);
        assertTrue(dropped().containsAll(List.of("k0", "k10")), dropped()::toString);
        assertTrue(usage().used() < LIMIT);
    }

    @Test
    void journalsGoFirstThenUnkeyedJobsThenResultsAndFailuresStay() {
        open();
        RunKey failed = run("a", "failed", UNKEYED, WorkflowState.FAILED);
        RunKey keyed = run("a", "keyed", 0, WorkflowState.COMPLETED);
        RunKey unkeyed = run("a", "unkeyed", UNKEYED, WorkflowState.COMPLETED);
        while (hasJournal(unkeyed)) {
            fill(1, UNKEYED);
        }
        assertTrue(usage().used() > LIMIT - 2000, "nothing goes before the shard is full");
        fill(300, UNKEYED);
        assertNull(tables.snapshot(unkeyed));
        assertFalse(tables.snapshot(keyed).evicted());
        assertEquals(0, usage().receipts());

        fill(300, 0);
        assertTrue(tables.snapshot(keyed).evicted());
        assertTrue(hasJournal(failed));
        assertTrue(usage().used() < LIMIT);
        assertEmptyAfterTheFailures();
    }

    @Test
    void aReceiptAnswersStartsAsItsExecutionDidAndSurvivesASnapshot() {
        open();
        RunKey key = run("a", "k", 0, WorkflowState.TERMINATED);
        JournalReply duplicate = start(key, 0, 7);
        fill(300, 0);
        shard.reload();

        assertTrue(tables.snapshot(key).evicted());
        assertEquals(WorkflowState.TERMINATED, tables.snapshot(key).info().state());
        assertEquals(duplicate, start(key, 0, 7));
        assertEquals(JournalReply.CONFLICT, start(key, 0, 8));
        assertEquals(JournalReply.CLOSED, shard.apply(new JournalCommand.Cancel(key), now));
        assertEquals(JournalReply.OK, shard.apply(new JournalCommand.Delete(key), now));
        assertTrue(start(key, 0, 8).created());
    }

    private JournalReply signalWithStart(RunKey key, String signalKey) {
        var given =
                new Extras.Given(Collections.emptySortedMap(), Collections.emptySortedMap(), 0, signalKey, null, null);
        var launch = new JournalCommand.Launch(
                given, 0, 0, StartOptions.IfClosed.REPLACE, new JournalTables.Signal("go", INPUT), 0, false);
        return shard.apply(new JournalCommand.Start(key, new Origin.Spec(1, DAY, INPUT), 7, null, launch), now);
    }

    @Test
    void aReceiptKnowsTheSignalThatCameWithItsStart() {
        open();
        RunKey key = new RunKey("a", "k");
        signalWithStart(key, "first");
        end(key, WorkflowState.COMPLETED);
        fill(300, 0);

        assertTrue(tables.snapshot(key).evicted());
        assertFalse(signalWithStart(key, "first").created());
        assertTrue(signalWithStart(key, "second").created());
        assertNull(tables.receipts.find(key));
    }

    @Test
    void aKeyIsTakenForItsWindowWhetherThatIsShorterOrLongerThanTheRetention() {
        open();
        RunKey brief = run("a", "brief", 60 * MINUTE, WorkflowState.COMPLETED);
        RunKey lasting = run("a", "lasting", 7 * DAY, WorkflowState.FAILED);
        fill(300, 0);
        shard.tick(60 * MINUTE - 1);
        assertNotNull(tables.receipts.find(brief));
        shard.tick(60 * MINUTE + 1000);
        assertNull(tables.snapshot(brief));

        now = 6 * DAY;
        shard.tick(now);
        shard.limit(1, false);
        now = 7 * DAY - 1;
        shard.tick(now);
        assertTrue(tables.snapshot(lasting).evicted());
        assertFalse(start(lasting, 0, 7).created());
        assertEmptyAfterTheFailures();
    }

    @Test
    void aResultStaysForAMinuteAndTheUsageTellsWhatEvictionFrees() {
        open();
        for (int i = 0; i < 100; i++) {
            run("a", "k" + i, i % 2 == 0 ? UNKEYED : 0, i % 10 == 0 ? WorkflowState.FAILED : WorkflowState.COMPLETED);
        }
        for (long time : new long[] {MINUTE - 1, MINUTE + 2000}) {
            now = time;
            long promised = usage().occupied();
            shard.limit(1, false);
            shard.tick(now);
            assertEquals(promised, usage().used());
            assertEquals(time < MINUTE ? 100 : 10, tables.closed.size());
        }
        assertEquals(usage().used(), usage().protectedBytes());
    }

    @Test
    void aShardThatKeepsResultsDropsOnlyJournals() {
        shard.upgrade();
        shard.limit(LIMIT, true);
        RunKey failed = run("a", "failed", 0, WorkflowState.FAILED);
        fill(300, UNKEYED);

        assertEquals(301, tables.closed.size());
        assertEquals(0, usage().evictable());
        assertTrue(hasJournal(failed));
    }

    @Test
    void theBudgetRefusesOnlyTheTypesThatHoldMost() {
        open();
        run("rare", "k", 0, WorkflowState.FAILED);
        while (usage().protectedBytes() <= usage().budget()) {
            assertEquals(List.of(), refused());
            fill(1, 0);
        }
        assertEquals(List.of("filler"), refused());
    }

    @Test
    void failuresThatFitTheShardAreNotRefused() {
        open();
        for (int i = 0; usage().used() + 1000 <= LIMIT; i++) {
            assertEquals(List.of(), refused());
            run("broken", "k" + i, 0, WorkflowState.FAILED);
        }
        assertEquals(List.of("broken"), refused());
    }

    @Test
    void aChildThatItsParentHasGivenUpGoesLast() {
        open();
        var parent = new Origin.Parent(new ShardId(ShardId.DEFAULT_GROUP, 0), 999, 0, 0);
        List<RunKey> children = List.of(new RunKey("c", "cancelled"), new RunKey("c", "late"), new RunKey("c", "seen"));
        for (RunKey child : children) {
            shard.apply(new JournalCommand.Start(child, new Origin.Spec(1, DAY, INPUT), 7, parent, null), now);
            end(child, child.key().equals("cancelled") ? WorkflowState.CANCELLED : WorkflowState.COMPLETED);
        }
        shard.apply(new JournalCommand.CancelOnce(children.get(1)), now);
        fill(300, 0);

        assertEquals(
                List.of(false, false, true),
                children.stream().map(child -> tables.snapshot(child).evicted()).toList());
        assertTrue(hasJournal(children.getFirst()));

        now += 3 * DAY;
        shard.tick(now);
        assertTrue(hasJournal(children.getFirst()), "the retry of a failed parent needs it");
    }

    @Test
    void aLowerLevelEvictsNothingAndItsRowsGiveWayAfterTheUpgrade() {
        shard.upgrade(3);
        shard.limit(LIMIT, false);
        RunKey early = run("a", "early", 0, WorkflowState.FAILED);
        fill(200, UNKEYED);
        assertEquals(201, tables.closed.size());
        assertFalse(hasJournal(early));
        RunKey first = new RunKey("filler", "f0");
        assertEquals(0, tables.find(first).origin().spec().keyWindow(), "an older node has dropped it");

        shard.limit(10 * LIMIT, false);
        RunKey failed = run("a", "failed", 0, WorkflowState.FAILED);
        RunKey young = run("a", "young", 0, WorkflowState.COMPLETED);
        shard.reload();
        shard.upgrade();
        shard.limit(1, false);
        shard.tick(now);
        assertTrue(tables.snapshot(first).evicted());
        assertFalse(tables.snapshot(young).evicted());
        assertTrue(hasJournal(failed));
        assertEmptyAfterTheFailures();
    }

    private void restartBeforeTheFirstStep(String name) {
        RunKey key = run("a", name, 0, WorkflowState.TERMINATED);
        shard.apply(new JournalCommand.Restart(key, 0), now);
        end(key, WorkflowState.COMPLETED);
    }

    @Test
    void aRestartLeavesNoRowAndTheUpgradeRemovesThoseOfLowerLevels() {
        shard.upgrade(3);
        restartBeforeTheFirstStep("old");
        assertEquals(1, tables.attachments.annexes.size());
        open();
        restartBeforeTheFirstStep("new");
        assertEmptyAfter(DAY + 1000);
    }

    @Test
    void anInheritedRunThatIsCancelledBeforeItBeginsLeavesNoAttempt() {
        open();
        RunKey key = new RunKey("a", "k");
        var delayed =
                new JournalCommand.Launch(Extras.Given.NONE, MINUTE, 0, StartOptions.IfClosed.KEEP, null, 0, false);
        shard.apply(new JournalCommand.Start(key, new Origin.Spec(1, DAY, INPUT), 7, null, delayed), now);
        shard.attempt("workflow/" + tables.executions.require(key).serial());
        shard.apply(new JournalCommand.Cancel(key), now);
        assertEmptyAfter(DAY + 1000);
    }

    @Test
    void anAttemptThatArrivesAfterTheEndOfItsRunLeavesNoRow() {
        open();
        RunKey key = new RunKey("a", "k");
        start(key, DAY, 7);
        long serial = tables.executions.require(key).serial();
        end(key, WorkflowState.COMPLETED);
        shard.attempt("workflow/" + serial);
        assertEmptyAfter(DAY + 1000);
    }
}
