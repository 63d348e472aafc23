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

    @Command(name = "pause", description = "Stops starting runs.")
    void pause(@Parameters(paramLabel = "NAME") String name) {
        cli.output.change(name + " is paused", () -> cli.client().pauseSchedule(name));
    }

    @Command(name = "resume", description = "Ends a pause.")
    void resume(@Parameters(paramLabel = "NAME") String name) {
        cli.output.change(name + " is active", () -> cli.client().resumeSchedule(name));
    }

    @Command(name = "trigger", description = "Requests one run.")
    void trigger(@Parameters(paramLabel = "NAME") String name) {
        cli.output.change(
                "a run of " + name + " is requested", () -> cli.client().triggerSchedule(name));
    }

    @Command(name = "delete", description = "Removes a schedule until a node registers it again.")
    void delete(@Parameters(paramLabel = "NAME") String name) {
        cli.output.change(name + " is deleted", () -> cli.client().deleteSchedule(name));
    }
}
