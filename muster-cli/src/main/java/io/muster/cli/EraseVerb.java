package io.muster.cli;

import io.muster.service.backup.internal.ClusterErasure.ErasureReport;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** The verb {@code erase}. */
@Command(
        name = "erase",
        description = "Removes deleted values from the files of all members, and with them the history for rewinds.")
final class EraseVerb implements Callable<Integer> {
    private final CommonOptions cli;

    EraseVerb(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        ErasureReport report = cli.output.during(
                "erasing",
                () -> cli.client().unwrap(OperationSender.class).value(ErasureReport.class, Operation.ERASE.with()));
        cli.output.either(report, () -> {
            cli.output.line(
                    "erased on " + (report.erased().isEmpty() ? "no member" : String.join(", ", report.erased())));
            for (var holder : report.holders()) {
                String until = holder.until() == null ? "" : " until " + holder.until();
                String state = holder.failed() ? "NOT ERASED on " + holder.member() : "kept" + until;
                cli.output.line(state + ": " + holder.what() + "; " + holder.remedy());
            }
            cli.output.line("If one of these holds what you have deleted, run 'muster erase' again once it has ended.");
        });
        return report.complete() ? 0 : MusterCli.UNHEALTHY;
    }
}
