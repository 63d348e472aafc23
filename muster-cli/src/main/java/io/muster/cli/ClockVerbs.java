package io.muster.cli;

import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import picocli.CommandLine.Command;

/** The verb {@code clock}. */
@Command(name = "clock", description = "Ends the effects of a wrong clock.")
final class ClockVerbs {
    private final CommonOptions cli;

    ClockVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Command(name = "accept", description = "Declares the present clocks of all members to be right.")
    void accept() {
        cli.output.change(
                "the present clocks count",
                () -> cli.client().unwrap(OperationSender.class).run(Operation.CLOCK_ACCEPT.with()));
    }
}
