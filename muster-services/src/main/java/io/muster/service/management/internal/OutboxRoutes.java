package io.muster.service.management.internal;

import io.muster.service.Services;
import io.muster.service.internal.Names;
import io.muster.service.internal.operations.Operation;
import io.muster.service.outbox.Outbox;
import io.muster.service.outbox.OutboxDeadLetter;
import java.util.List;
import java.util.function.Supplier;

/** The routes below {@code outbox}. */
record OutboxRoutes(Supplier<Services> services) {
    List<Route> routes() {
        return List.of(
                Route.list(
                        Operation.OUTBOX_DEAD_LETTERS,
                        OutboxDeadLetter.class,
                        in -> CauseFilter.of(in)
                                .letters(in, outbox()::deadLetters, OutboxDeadLetter::id, OutboxDeadLetter::failure)),
                Route.change(Operation.OUTBOX_RETRY, in -> found(outbox().retry(in.text("id")), in)),
                Route.change(Operation.OUTBOX_DROP, in -> found(outbox().drop(in.text("id")), in)));
    }

    private Outbox outbox() {
        return services.get().outbox();
    }

    private static void found(boolean found, Arguments in) {
        if (!found) {
            throw new Rejection(
                    404,
                    "the outbox has no dead letter '" + Names.shown(in.text("id"), 80) + "': list them for their ids");
        }
    }
}
