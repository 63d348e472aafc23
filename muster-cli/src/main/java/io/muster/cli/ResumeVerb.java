package io.muster.cli;

import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import picocli.CommandLine.Command;

/** The verb {@code resume}. */
@Command(name = "resume", description = "Lets a cluster that was restored from a backup run its work.")
final class ResumeVerb implements Runnable {
    private final CommonOptions cli;

    ResumeVerb(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        cli.output.change(
                "work runs on all members",
                () -> cli.client().unwrap(OperationSender.class).run(Operation.RESUME.with()));
    }
}
