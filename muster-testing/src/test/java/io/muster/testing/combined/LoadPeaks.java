package io.muster.testing.combined;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.WriteOptions;
import java.time.Duration;

/**
 * Overloads the group with slow writes of callers that retry. The {@link History} checks that no refused write is
 * applied, and that each write follows all that were answered before it, among them its caller's.
 */
final class LoadPeaks {
    static final long WRITE_MILLIS = 40;

    private static final long FIRST_WRITE = Ledger.FIRST_NEW_WRITE / 2;
    private static final long PEAK_MILLIS = 4_000;
    private static final int CALLERS = 70;
    private static final WriteOptions OPTIONS = WriteOptions.of(Duration.ofMillis(1_500));

    private final CombinedRun run;
    private final Dice dice;
    private long writes = FIRST_WRITE;
    private long end;

    LoadPeaks(CombinedRun run, Dice dice) {
        this.run = run;
        this.dice = dice;
    }

    static boolean isSlow(long write) {
        return write >= FIRST_WRITE && !Ledger.isNew(write);
    }

    boolean isDrawn() {
        return dice.oneIn(5);
    }

    /** Plans a peak, and a change of leader or a switch inside it. */
    void drawRound() {
        run.cluster.world().blockingWrites().allow();
        end = run.agenda.now() + PEAK_MILLIS;
        run.timeline.note("plan", "a peak of load begins");
        for (int i = 0; i < CALLERS; i++) {
            later(dice.between(0, 500), writes++, OPTIONS);
        }
        run.plan.later(dice.between(300, 2_500), run.plan::changeLeaderOrRelease);
        run.plan.later(PEAK_MILLIS + OPTIONS.timeout().toMillis(), () -> {});
    }

    private void later(long millis, long write, WriteOptions options) {
        run.agenda.after(millis, () -> {
            String id = dice.any(run.setup.all());
            if (run.agenda.now() < end && run.callers.canCall(id)) {
                run.callers.writeInPeak(id, write, options, failure -> next(write, options, failure));
            }
        });
    }

    private void next(long write, WriteOptions options, MusterException failure) {
        if (failure instanceof OverloadedException) {
            run.coverage.count("refusals for overload");
        }
        if (failure == null || failure.commandId().isEmpty() || dice.oneIn(4)) {
            later(dice.between(1, 20), writes++, OPTIONS);
        } else if (failure.outcome() == Outcome.DEFINITE && options.commandId() == null && dice.oneIn(2)) {
            later(dice.between(100, 400), write, OPTIONS);
        } else {
            later(
                    dice.between(100, 400),
                    write,
                    OPTIONS.withCommandId(failure.commandId().orElseThrow()));
        }
    }
}
