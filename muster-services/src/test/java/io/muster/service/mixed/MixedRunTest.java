package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.SeedRange;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs all services together on the simulator, under random faults. See {@code simulation.md}. */
class MixedRunTest {
    /** Fewer seeds need not produce the rare outcomes. */
    private static final int SEEDS_FOR_ALL_OUTCOMES = 50;

    private static final SeedRange SEEDS = SeedRange.of(2, 60);

    private static final Logger SERVICES_LOG = Logger.getLogger("io.muster.service");

    /** The faults cause many warnings, which help only when one seed is repeated. */
    @BeforeAll
    static void silenceTheServices() {
        SERVICES_LOG.setLevel(SEEDS.count() == 1 ? null : Level.OFF);
    }

    @AfterAll
    static void restoreTheLog() {
        SERVICES_LOG.setLevel(null);
    }

    private static long run(long seed, Tally tally) {
        return MixedRun.run(seed, MixedRun.workloads(Keys.SENT, tally), tally);
    }

    private static void runUnlessManyFailed(long seed, Tally tally, List<AssertionError> failures) {
        try {
            if (failures.size() < 5) {
                System.out.printf("mixed run: seed %d has the trace %016x%n", seed, run(seed, tally));
            }
        } catch (Throwable e) {
            System.out.println("mixed run: " + e.getMessage());
            failures.add(e instanceof AssertionError failure ? failure : new AssertionError("seed " + seed, e));
        }
    }

    @Test
    @Tag("deep")
    void allServicesKeepTheirPromisesUnderFaults() {
        Tally tally = new Tally();
        long[] seeds = SEEDS.toArray();
        List<AssertionError> failures = new CopyOnWriteArrayList<>();
        // A simulation runs one thread at a time, so a long range needs several at once to use the machine.
        try (var threads = Executors.newFixedThreadPool(seeds.length < SEEDS_FOR_ALL_OUTCOMES ? 1 : 2)) {
            for (long seed : seeds) {
                threads.execute(() -> runUnlessManyFailed(seed, tally, failures));
            }
        }
        System.out.println("mixed run: " + tally);
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.getFirst()::addSuppressed);
            throw failures.getFirst();
        }
        if (seeds.length >= SEEDS_FOR_ALL_OUTCOMES) {
            assertEquals(List.of(), tally.missing(), "no seed has produced these");
        } else if (SEEDS.fixed()) {
            assertEquals(
                    List.of(),
                    tally.missing().stream().filter(Faults.OUTCOMES::contains).toList());
        }
    }

    /** The other workloads of this run read no journals. */
    @Test
    @Tag("deep")
    void fullShardsEvictUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new EvictionWorkload(tally),
                            new TransferWorkload(Keys.SENT, tally),
                            new PureStepWorkload(tally),
                            new TopicWorkload(tally),
                            new LockWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        System.out.println("mixed run with full shards: " + tally);
        assertEquals(
                List.of(),
                tally.missing().stream()
                        .filter(outcome -> SEEDS.fixed() && outcome.startsWith("eviction"))
                        .toList());
    }

    @Test
    @Tag("deep")
    void differentHeapsStayEqualUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 4).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new HeapWorkload(tally),
                            new TopicWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        assertTrue(!SEEDS.fixed() || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("heap")));
    }

    @Test
    @Tag("deep")
    void swingingHeapsLoseNothingUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 6).toArray()) {
            MixedRun.run(
                    seed, List.of(new SwingingHeapWorkload(tally), new CollectionWorkload(Keys.SENT, tally)), tally);
        }
        assertTrue(
                !SEEDS.fixed() || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("swinging")),
                tally.missing().toString());
    }

    @Test
    @Tag("deep")
    void oldResultsShrinkUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(seed, List.of(new ReceiptWorkload(tally), new TopicWorkload(tally)), tally);
        }
        assertTrue(!SEEDS.fixed() || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("keys")));
    }

    @Test
    @Tag("deep")
    void chainsOfWorkFinishUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new ChainWorkload(tally),
                            new TransferWorkload(Keys.SENT, tally),
                            new TopicWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        assertTrue(tally.missing().stream().noneMatch(outcome -> outcome.startsWith("chain")));
    }

    @Test
    @Tag("deep")
    void overloadFailsNoJobUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new OverloadWorkload(tally),
                            new TopicWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        assertTrue(!SEEDS.fixed() || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("overload")));
    }

    @Test
    @Tag("deep")
    void theLastMoveOfAJobCountsUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new MovedJobWorkload(tally),
                            new TopicWorkload(tally),
                            new LockWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        assertTrue(!SEEDS.fixed() || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("move")));
    }

    @Test
    @Tag("deep")
    void keyedRequestsTakeEffectOnceUnderFaults() {
        Tally tally = new Tally();
        for (long seed : SeedRange.of(2, 8).toArray()) {
            MixedRun.run(
                    seed,
                    List.of(
                            new RequestKeyWorkload(Keys.SENT, tally),
                            new TopicWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        assertTrue(tally.missing().stream().noneMatch(outcome -> outcome.startsWith("request key")));
    }

    /** It needs a further minute of virtual time, and so has its own seeds. */
    @Test
    @Tag("deep")
    void blockedWorkIsListedUnderFaults() {
        Tally tally = new Tally();
        long[] seeds = SeedRange.of(2, 8).toArray();
        for (long seed : seeds) {
            MixedRun.run(
                    seed,
                    List.of(
                            new BlockedWorkload(tally),
                            new TopicWorkload(tally),
                            new CollectionWorkload(Keys.SENT, tally)),
                    tally);
        }
        System.out.println("mixed run with blocked work: " + tally);
        assertTrue(seeds.length < 8 || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("blocked")));
    }

    @Test
    @Tag("deep")
    void workKeepsItsTimesUnderFaults() {
        Tally tally = new Tally();
        long[] seeds = SeedRange.of(2, 6).toArray();
        for (long seed : seeds) {
            MixedRun.run(seed, List.of(new ClockWorkload(seed, tally), new TransferWorkload(Keys.SENT, tally)), tally);
        }
        assertTrue(seeds.length < 4 || tally.missing().stream().noneMatch(outcome -> outcome.startsWith("clock")));
    }

    @Test
    @Tag("deep")
    void theOracleOfTransfersFailsWithoutIdempotencyKeys() {
        assertFails(new TransferWorkload(Keys.OMITTED, new Tally()), "the entries of account");
    }

    @Test
    @Tag("deep")
    void theOtherOraclesFailWithoutIdempotencyKeys() {
        assertFails(new WorkflowWorkload(Keys.OMITTED, new Tally()), "the result of order");
        assertFails(new PurchaseWorkload(Keys.OMITTED, new Tally()), "the charges of");
        assertFails(new ChangeStreamWorkload(Keys.OMITTED, new Tally()), "the change stream");
        assertFails(new CollectionWorkload(Keys.OMITTED, new Tally()), "the counter");
        assertFails(new CoordinationWorkload(Keys.OMITTED, new Tally()), "the deliveries");
        assertFails(new RequestKeyWorkload(Keys.OMITTED, new Tally()), "the effects of the request");
    }

    private static void assertFails(Workload workload, String finding) {
        String report = assertThrows(AssertionError.class, () -> MixedRun.run(1, List.of(workload), new Tally()))
                .getMessage();
        assertTrue(report.contains(finding) && report.contains(MixedRun.command(1, List.of(workload))), report);
    }

    @Test
    @Tag("deep")
    void aSeedRepeatsItsTrace() {
        for (long seed : new long[] {2, 3}) {
            assertEquals(run(seed, new Tally()), run(seed, new Tally()));
        }
    }
}
