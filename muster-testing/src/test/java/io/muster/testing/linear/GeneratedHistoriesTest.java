package io.muster.testing.linear;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.linear.Histories.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;
import org.jspecify.annotations.Nullable;

/** Property tests on histories that jqwik generates and shrinks. */
@Tag("slow")
class GeneratedHistoriesTest {
    /** A legal history and a seed for mutating it. */
    record Generated(Kind kind, List<Operation> operations, long chance) {}

    @Provide
    Arbitrary<Generated> histories() {
        return drawn(150, Arbitraries.of(0, 2, 10));
    }

    /** Generates histories of moderate length, because rejecting a history requires a complete search. */
    @Provide
    Arbitrary<Generated> middlingHistories() {
        return drawn(100, Arbitraries.of(0, 2, 10));
    }

    /** Generates histories that are short enough to check by brute force. */
    @Provide
    Arbitrary<Generated> shortHistories() {
        return drawn(6, Arbitraries.integers().between(0, 30));
    }

    private static Arbitrary<Generated> drawn(int countMax, Arbitrary<Integer> unknownPercent) {
        Arbitrary<Long> chance = Arbitraries.randomValue(Random::nextLong);
        Arbitrary<List<Long>> operations =
                chance.list().ofMinSize(2).ofMaxSize(countMax).withSizeDistribution(RandomDistribution.uniform());
        return Combinators.combine(
                        Arbitraries.of(Kind.class),
                        operations,
                        unknownPercent,
                        Arbitraries.integers().between(1, 4),
                        chance)
                .as((kind, seeds, unknown, overlap, spoiling) -> {
                    List<SplittableRandom> chances =
                            seeds.stream().map(SplittableRandom::new).toList();
                    return new Generated(kind, Histories.legal(kind, chances, unknown, overlap), spoiling);
                });
    }

    private static Verdict judge(Kind kind, List<Operation> operations) {
        return Linearizability.check(kind.model(), new History(operations));
    }

    private static String shown(List<Operation> operations, Verdict verdict) {
        return verdict.text() + "\n" + new History(operations);
    }

    @Property(tries = 1_200, seed = "1")
    void legalHistoriesAreAccepted(@ForAll("histories") Generated legal) {
        Verdict verdict = judge(legal.kind, legal.operations);
        assertInstanceOf(Verdict.Linearizable.class, verdict, () -> shown(legal.operations, verdict));
    }

    @Property(tries = 600, seed = "2")
    @Tag("deep")
    @StatisticsReport(onFailureOnly = true)
    void illegalHistoriesAreRefused(@ForAll("middlingHistories") Generated legal) {
        for (Mutation mutation : Mutation.values()) {
            List<Operation> mutated = mutation.apply(legal.kind, legal.operations, new SplittableRandom(legal.chance));
            if (mutated != null) {
                Verdict verdict = judge(legal.kind, mutated);
                assertInstanceOf(Verdict.Violation.class, verdict, () -> mutation + ": " + shown(mutated, verdict));
                Statistics.collect(legal.kind, mutation);
            }
        }
        Statistics.coverage(seen -> {
            for (Kind kind : Kind.values()) {
                possible(kind).forEach(mutation -> seen.check(kind, mutation).count(times -> times >= 30));
            }
        });
    }

    private static List<Mutation> possible(Kind kind) {
        return switch (kind) {
            case REGISTER, KEY_VALUE ->
                List.of(Mutation.PHANTOM, Mutation.STALE, Mutation.FUTURE, Mutation.FAILURE_APPEARS, Mutation.TWICE);
            case COUNTER -> List.of(Mutation.PHANTOM, Mutation.LOST);
            case LIST ->
                List.of(
                        Mutation.PHANTOM,
                        Mutation.LOST,
                        Mutation.FUTURE,
                        Mutation.FAILURE_APPEARS,
                        Mutation.TWICE,
                        Mutation.REORDERED);
        };
    }

    @Property(tries = 6_000, seed = "3")
    @StatisticsReport(onFailureOnly = true)
    void everyVerdictMatchesABruteForceCheck(@ForAll("shortHistories") Generated legal) {
        SplittableRandom random = new SplittableRandom(legal.chance);
        List<Operation> operations = new ArrayList<>(legal.operations);
        for (int i = random.nextInt(3); i > 0; i--) {
            swapAnswer(operations, random);
        }
        boolean expected = BruteForce.linearizable(legal.kind.model(), operations);
        Verdict verdict = judge(legal.kind, operations);
        assertEquals(expected, verdict instanceof Verdict.Linearizable, () -> shown(operations, verdict));
        if (verdict instanceof Verdict.Violation violation) {
            demandTrue(legal.kind.model(), operations, violation);
        }
        Statistics.collect(legal.kind, expected);
        Statistics.coverage(seen -> {
            for (Kind kind : Kind.values()) {
                seen.check(kind, true).count(times -> times > 200);
                seen.check(kind, false).count(times -> times > 200);
            }
        });
    }

    /**
     * Verifies a reported violation. Its prefix must be legal and contain everything that returned before the blocking
     * operation, and the operations called before that one returned must be illegal on their own.
     */
    private static <S> void demandTrue(Model<S> model, List<Operation> operations, Verdict.Violation violation) {
        Operation stopper = violation.misfits().getFirst();
        String text = violation.text() + "\n" + new History(operations);
        S state = model.initial();
        long latestCall = Long.MIN_VALUE;
        for (Operation each : violation.prefix()) {
            Model.Step<S> step = model.step(state, each.action());
            state = step.state();
            latestCall = Math.max(latestCall, each.called());
            if (each.outcome() instanceof Outcome.Ok ok) {
                assertEquals(ok.value(), step.answer(), () -> each + " in " + text);
                assertTrue(each.returned() >= latestCall, () -> each + " comes too late in " + text);
            }
        }
        for (Operation each : operations) {
            boolean over = each.outcome() instanceof Outcome.Ok && each.returned() < stopper.returned();
            assertTrue(!over || violation.prefix().contains(each), () -> each + " is missing in " + text);
        }
        List<Operation> called = new ArrayList<>(operations);
        called.removeIf(each -> each.called() > stopper.returned());
        assertTrue(!BruteForce.linearizable(model, called), text);
    }

    /** Replaces the result of a random completed operation with that of another, which may or may not be legal. */
    private static void swapAnswer(List<Operation> operations, SplittableRandom random) {
        int at = random.nextInt(operations.size());
        int from = random.nextInt(operations.size());
        boolean both = operations.get(at).outcome() instanceof Outcome.Ok
                && operations.get(from).outcome() instanceof Outcome.Ok;
        if (both) {
            operations.set(at, Histories.answering(operations.get(at), answer(operations.get(from))));
        }
    }

    private static @Nullable String answer(Operation operation) {
        return operation.outcome() instanceof Outcome.Ok ok ? ok.value() : null;
    }

    @Property(tries = 100, seed = "4")
    void aHistoryGetsTheSameVerdictAfterATextRoundTrip(@ForAll("histories") Generated legal) {
        assertEquals(
                legal.operations,
                History.parse(new History(legal.operations).toString()).operations());
    }
}
