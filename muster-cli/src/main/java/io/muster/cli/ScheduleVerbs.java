package io.muster.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The verb {@code schedules}. */
@Command(name = "schedules", description = "Lists or controls the schedules.")
final class ScheduleVerbs implements Runnable {
    private final CommonOptions cli;

    ScheduleVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        cli.output.table(
                cli.client().schedules(), "name", "times", "paused", "node=holder.node", "next", "last=last.outcome");
    }

    @Command(name = "records", description = "Lists the last runs.")
    void records(@Parameters(paramLabel = "NAME") String name) {
        cli.output.table(cli.client().records(name), "from", "count", "outcome", "attempt", "node", "detail");
    }
}
