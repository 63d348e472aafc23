package io.muster.testing.combined;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.testing.combined.WriteFaults.Effect;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripted meetings of two mechanisms, with the callers, the operator and the oracles of {@link CombinedRun}. */
@Tag("slow")
class RecoveryScenarioTest {

    @Test
    void aRolloutWaitsUntilTheOperatorHasChosenAmongDifferingStates() {
        check(new Setup(), run -> {
            run.round(() -> {
                run.plan.drift(List.of("n1", "n3"));
                run.plan.later(3_000, () -> run.rollout.begin(Build.B, true));
                // The operator does not act before this.
                run.plan.later(8_000, () -> {});
            });

            assertTrue(run.coverage.counted("operator: adopt") > 0);
            assertEquals(0, run.cluster.ledger("n1").position().drift());
            assertEquals(Build.B, run.cluster.ledger("n1").build());
        });
    }

    @Test
    void aReplicaIsRepairedAlthoughTheTurnsForSnapshotsNeverEnd() {
        for (long seed = 1; seed <= 4; seed++) {
            Setup setup = new Setup();
            setup.founders = 5;
            setup.large = true;
            setup.digestMillis = 150;
            setup.keys.put("muster.snapshot.entries", "5");
            check(seed, setup, run -> {
                run.round(() -> run.plan.later(3_000, () -> run.plan.drift(List.of("n3"))));

                assertEquals(0, run.operator.actions());
                assertEquals(0, run.cluster.ledger("n3").position().drift());
            });
        }
    }

    @Test
    void aMemberThatWasDeadBeforeAWriteDoesNotHoldUpItsVoid() {
        Setup setup = new Setup();
        setup.temporaries = 2;
        setup.clients = 1;
        check(setup, run -> {
            run.round(() -> {
                run.cluster.lose("n5", true);
                run.plan.later(5_000, () -> submit(run, "n6", Effect.ERROR, replica -> true));
            });

            assertEquals(1, run.coverage.counted("progress without a member"));
            assertEquals(0, run.operator.actions());
        });
    }

    @Test
    void standbysAndClientsAreNotReadyWhileTheGroupWaits() {
        Setup setup = new Setup();
        setup.founders = 5;
        setup.clients = 1;
        check(setup, run -> {
            run.round(() -> {
                run.rollout.canary(Build.B, 1);
                run.plan.later(2_000, () -> failWithAMemberInDoubt(run, "n4", replica -> true));
                run.plan.later(14_000, () -> {
                    assertEquals(
                            0,
                            run.cluster.running().stream()
                                    .filter(run.cluster::isReady)
                                    .count());
                    run.rollout.begin(Build.A, true);
                });
            });

            assertTrue(run.operator.actions() > 0);
        });
    }

    @Test
    void anEndlessWriteIsInterruptedAndVoided() {
        check(new Setup(), run -> {
            run.round(() -> run.plan.later(FaultPlan.SETTLING, () -> submit(run, "n1", Effect.ENDLESS, any -> true)));

            assertEquals(0, run.operator.actions());
            assertEquals(0, run.coverage.counted("restarts by the probe"));
        });
    }

    @Test
    void anEndlessWriteThatIgnoresInterruptsEndsThroughTheLivenessProbe() {
        check(new Setup(), run -> {
            run.round(() -> run.plan.later(
                    FaultPlan.SETTLING, () -> submit(run, "n1", Effect.ENDLESS_IGNORING_INTERRUPTS, any -> true)));

            assertEquals(0, run.operator.actions());
            assertTrue(run.coverage.counted("restarts by the probe") > 0);
        });
    }

    @Test
    void theOperatorChoosesAStateWhileOtherReplicasHangInAWrite() {
        for (Effect effect : List.of(Effect.ENDLESS, Effect.ENDLESS_IGNORING_INTERRUPTS)) {
            check(new Setup(), run -> {
                run.round(() -> {
                    run.plan.drift(List.of("n1", "n3"));
                    run.plan.later(
                            3_000,
                            () -> submit(
                                    run,
                                    "n2",
                                    effect,
                                    replica -> !replica.node().equals("n2")));
                });

                assertTrue(run.coverage.counted("operator: adopt") > 0);
                assertEquals(0, run.cluster.ledger("n1").position().drift());
                assertEquals(1, run.coverage.counted("risky writes that succeeded"));
            });
        }
    }

    @Test
    void aFixCanBeDeployedWhileTheGroupWaitsAtTheFailingWrite() {
        for (long seed = 1; seed <= 4; seed++) {
            check(seed, new Setup(), run -> {
                run.round(() -> {
                    failWithAMemberInDoubt(run, "n3", replica -> replica.build() == Build.A);
                    run.plan.later(4_000, () -> run.rollout.replaceAll(Build.B));
                    run.plan.later(6_000, run.cluster::endAbsence);
                });

                assertEquals(Build.B, run.cluster.ledger("n3").build());
            });
        }
    }

    @Test
    void replicasThatFailAtAWriteDoNotWaitForASnapshotTurnOfTheirDonor() {
        Setup setup = new Setup();
        setup.large = true;
        check(setup, run -> {
            long began = run.agenda.now();

            run.round(() ->
                    submit(run, "n3", Effect.ERROR, replica -> !replica.node().equals("n3")));

            assertTrue(run.agenda.now() - began < 10_000);
            assertEquals(0, run.operator.actions());
        });
    }

    @Test
    void replicasThatHangInAWriteKeepNoSnapshotTurnFromTheirDonor() {
        for (long seed = 1; seed <= 4; seed++) {
            Setup setup = new Setup();
            setup.founders = 5;
            setup.large = true;
            setup.keys.put("muster.snapshot.entries", "5");
            check(seed, setup, run -> {
                run.round(() -> run.plan.later(
                        FaultPlan.SETTLING,
                        () -> submit(
                                run,
                                "n3",
                                Effect.ENDLESS_IGNORING_INTERRUPTS,
                                replica -> !replica.node().equals("n3"))));

                assertEquals(0, run.operator.actions());
            });
        }
    }

    @Test
    void aReplicaThatCannotDecodeAWriteTakesTheStateOfOneThatCould() {
        check(new Setup(), run -> {
            run.round(() -> submit(
                    run, "n3", Effect.UNREADABLE, replica -> !replica.node().equals("n3")));

            assertEquals(1, run.coverage.counted("risky writes that succeeded"));
            assertEquals(0, run.operator.actions());
        });
    }

    @Test
    void aClientThatIsCutOffWithOneMemberReadsNothingStale() {
        Setup setup = new Setup();
        setup.clients = 1;
        check(setup, run -> {
            for (String member : setup.founderIds()) {
                int before = run.history.length();

                run.round(() -> {
                    run.cluster.partition(List.of(member, "n4"));
                    for (long time = 0; time < 3_000; time += 100) {
                        run.plan.later(time, () -> {
                            setup.founderIds().forEach(run.callers::write);
                            run.callers.read("n4", Consistency.LINEARIZABLE, true, () -> {});
                        });
                    }
                    run.plan.later(3_000, () -> {
                        assertTrue(run.history.length() > before + 10);
                        run.cluster.heal();
                    });
                });
            }
        });
    }

    /** Lets a write fail, and kills a member that may have received it. */
    private static void failWithAMemberInDoubt(CombinedRun run, String member, Predicate<Ledger> where) {
        boolean leads = member.equals(run.cluster.leader());
        if (leads) {
            // Another member must append the write.
            run.cluster.pause(member, 2_500);
        }
        run.plan.later(leads ? 3_000 : 0, () -> {
            run.cluster.pause(member, 100);
            submit(run, "n1", Effect.ERROR, where);
            run.plan.later(50, () -> run.cluster.lose(member, true));
        });
    }

    private static void submit(CombinedRun run, String caller, Effect effect, Predicate<Ledger> where) {
        run.plan.submitOnce(caller, run.plan.riskyWrite(effect, true, where), effect.name());
    }

    private static void check(Setup setup, Consumer<CombinedRun> scenario) {
        check(1, setup, scenario);
    }

    private static void check(long seed, Setup setup, Consumer<CombinedRun> scenario) {
        try (CombinedRun run = new CombinedRun(seed, setup)) {
            try {
                run.open();
                scenario.accept(run);
            } catch (AssertionError e) {
                throw new AssertionError(e.getMessage() + "\n" + run.report(), e);
            }
        }
    }
}
