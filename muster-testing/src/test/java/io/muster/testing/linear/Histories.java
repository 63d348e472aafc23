package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Histories that are legal by construction: a random sequential execution whose operations are then stretched in time
 * around the moment at which they took effect. Everything follows from the seed.
 */
final class Histories {
    private static final int GAP = 100;

    /** The type of object for which operations are generated. */
    enum Kind {
        REGISTER,
        KEY_VALUE,
        COUNTER,
        LIST;

        Model<?> model() {
            return switch (this) {
                case REGISTER -> Models.register();
                case KEY_VALUE -> Models.keyValue();
                case COUNTER -> Models.counter();
                case LIST -> Models.listAppend();
            };
        }
    }

    private final Kind kind;
    private final int spread;
    private final int unknownPercent;
    private int lastValue;

    private Histories(Kind kind, int unknownPercent, int overlap) {
        this.kind = kind;

        this.spread = GAP * overlap;
        this.unknownPercent = unknownPercent;
    }

    /**
     * Generates a linearizable history of one key.
     *
     * @param count the number of operations
     * @param unknownPercent the percentage of operations with an unknown outcome; the same percentage fails
     * @param overlap the approximate number of operations that each one overlaps; a few overlap ten times as many
     */
    static List<Operation> legal(Kind kind, long seed, int count, int unknownPercent, int overlap) {
        return legal(kind, Collections.nCopies(count, new SplittableRandom(seed)), unknownPercent, overlap);
    }

    /** Generates a history with one random source per operation, so that it stays legal when shrinking removes some. */
    static List<Operation> legal(Kind kind, List<SplittableRandom> chances, int unknownPercent, int overlap) {
        return new Histories(kind, unknownPercent, overlap).draw(kind.model(), chances);
    }

    private <S> List<Operation> draw(Model<S> model, List<SplittableRandom> chances) {
        List<Operation> operations = new ArrayList<>();
        S state = model.initial();
        for (int i = 1; i <= chances.size(); i++) {
            SplittableRandom random = chances.get(i - 1);
            Action action = action(random, model.step(state, probe()).answer());
            long moment = (long) i * GAP;
            int fate = random.nextInt(100);
            if (fate < unknownPercent) {
                operations.add(failed(random, i, action, moment));
                continue;
            }
            Model.Step<S> step = model.step(state, action);
            if (fate < 2 * unknownPercent) {
                boolean tookEffect = random.nextBoolean();
                operations.add(unknown(random, i, action, moment));
                state = tookEffect ? step.state() : state;
                continue;
            }
            state = step.state();
            operations.add(new Operation(
                    i, action, moment - stretch(random), moment + stretch(random), new Outcome.Ok(step.answer())));
        }
        return operations;
    }

    private long stretch(SplittableRandom random) {
        // mostly short, sometimes so long that it spans many others
        return random.nextInt(random.nextInt(10) == 0 ? 10 * spread : spread);
    }

    private Operation failed(SplittableRandom random, int process, Action action, long moment) {
        return new Operation(process, action, moment - stretch(random), moment + stretch(random), new Outcome.Failed());
    }

    /** Returns an operation of unknown outcome, whose caller gives up before or after {@code moment}, or never. */
    private Operation unknown(SplittableRandom random, int process, Action action, long moment) {
        long called = moment - 10 * stretch(random);
        long returned = random.nextInt(3) == 0 ? Operation.NEVER : called + stretch(random);
        return new Operation(process, action, called, returned, new Outcome.Unknown());
    }

    private Action probe() {
        return Action.of(kind == Kind.REGISTER || kind == Kind.LIST ? "read" : "get", "k");
    }

    private Action action(SplittableRandom random, @Nullable String present) {
        String value = "v" + ++lastValue;
        String expected = present == null || random.nextInt(3) == 0 ? "v" + random.nextInt(1, lastValue + 1) : present;
        int dice = random.nextInt(10);
        return switch (kind) {
            case REGISTER ->
                dice < 5 ? probe() : dice < 8 ? Action.of("write", "k", value) : Action.of("cas", "k", expected, value);
            case KEY_VALUE ->
                switch (dice) {
                    case 0, 1, 2, 3 -> probe();
                    case 4 -> Action.of("delete", "k");
                    case 5 -> Action.of("get-and-delete", "k");
                    case 6 -> Action.of("get-and-put", "k", value);
                    case 7 -> Action.of("put-if-absent", "k", value);
                    case 8 -> Action.of("cas", "k", expected, value);
                    default -> Action.of("put", "k", value);
                };
            case COUNTER -> {
                String delta = Integer.toString(1 + random.nextInt(3));
                yield dice < 4
                        ? probe()
                        : dice < 7 ? Action.of("add", "k", delta) : Action.of("add-and-get", "k", delta);
            }
            case LIST -> dice < 4 ? probe() : Action.of("append", "k", value);
        };
    }

    static Operation answering(Operation operation, @Nullable String answer) {
        return new Operation(
                operation.process(),
                operation.action(),
                operation.called(),
                operation.returned(),
                new Outcome.Ok(answer));
    }
}
