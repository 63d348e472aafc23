package io.muster.cli;

import io.muster.service.job.StoredSchedule;
import io.muster.service.job.StoredScheduleStatus;
import io.muster.service.management.StoredScheduleOperations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code stored-schedules}. */
@Command(name = "stored-schedules", description = "Lists or controls the stored schedules.")
final class StoredScheduleVerbs implements Runnable {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only names that start so.")
    String prefix = "";

    @Option(names = "--after", paramLabel = "NAME", description = "Continues after a page.")
    String after = "";

    @Option(names = "--limit", paramLabel = "N", description = "The page size; 100 by default.")
    int limit = 100;

    private final CommonOptions cli;

    /** The options that give the times. */
    static final class TimeFlags {
        @Option(names = "--cron", paramLabel = "CRON", description = "A cron expression.")
        @Nullable
        String cron;

        @Option(names = "--every", paramLabel = "TIME", description = "A fixed rate, such as 2h.")
        @Nullable
        String every;

        @Option(names = "--zone", paramLabel = "ZONE", description = "The zone of the cron expression; UTC by default.")
        @Nullable
        String zone;

        @Option(
                names = "--start",
                paramLabel = "TIME",
                description = "The earliest time, such as 2026-01-31T12:00:00Z; or none.")
        @Nullable
        String start;

        @Option(names = "--end", paramLabel = "TIME", description = "The latest time, or none.")
        @Nullable
        String end;

        @Option(names = "--overlap", paramLabel = "RULE", description = "skip (the default), queue or allow.")
        @Nullable
        String overlap;

        @Option(names = "--catch-up", paramLabel = "TIME", description = "Skips occurrences that are later than this.")
        @Nullable
        String catchUp;

        StoredScheduleOperations.Times times() {
            return new StoredScheduleOperations.Times(cron, every, zone, start, end, overlap, catchUp);
        }
    }

    /** A line of the table. */
    public record Row(String times, StoredScheduleStatus status) {}

    StoredScheduleVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private StoredScheduleOperations operations() {
        return cli.client().storedScheduleOperations();
    }

    @Override
    public void run() {
        List<StoredScheduleStatus> page = operations().list(prefix, after, limit);
        cli.output.either(page, () -> {
            cli.output.table(
                    page.stream()
                            .map(each -> new Row(times(each.schedule()), each))
                            .toList(),
                    "name=status.name",
                    "times",
                    "target=status.target",
                    "paused=status.paused",
                    "next=status.next",
                    "started=status.started");
            if (page.size() == limit) {
                cli.output.note(
                        "there may be more: add --after=" + page.getLast().name());
            }
        });
    }

    private static String times(StoredSchedule schedule) {
        return schedule.cron().isEmpty()
                ? "every " + length(schedule.period())
                : schedule.cron() + " " + schedule.zone();
    }

    private static String length(Duration time) {
        return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    @Command(name = "show", description = "Shows one stored schedule.")
    void show(@Parameters(paramLabel = "NAME") String name) {
        StoredScheduleStatus status = operations().status(name);
        StoredSchedule schedule = status.schedule();
        cli.output.either(status, () -> {
            field("name", status.name());
            field("target", status.target());
            field("times", times(schedule));
            field("start", schedule.start());
            field("end", schedule.end());
            field("overlap", schedule.overlap());
            field("catch-up", length(schedule.catchUp()));
            field("paused", status.paused());
            field("next", status.next().orElse(null));
            field("last", status.last().orElse(null));
            field("running", status.running().orElse(null));
            field("started", status.started());
            field("skipped", status.skipped());
            field("backfill until", status.backfillUntil().orElse(null));
        });
    }

    private void field(String name, @Nullable Object value) {
        cli.output.line(String.format("%-15s %s", name, Objects.toString(value, "-")));
    }

    @Command(name = "executions", description = "Lists what a schedule has started, the latest first.")
    void executions(@Parameters(paramLabel = "NAME") String name, @Mixin WorkflowFilter filter) {
        WorkflowVerbs.print(
                cli.output,
                cli.client().workflowOperations().search(filter.search().withAttribute("schedule", name)));
    }

    @Command(name = "put", description = "Creates or replaces a schedule.")
    void put(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1", paramLabel = "TYPE", description = "A workflow, or job:NAME.") String type,
            @Parameters(index = "2", paramLabel = "INPUT", arity = "0..1", description = WorkflowMessageVerbs.JSON)
                    @Nullable
                    String input,
            @Mixin TimeFlags times,
            @Mixin StartFlags start) {
        StoredScheduleOperations.Stored stored = operations()
                .put(
                        name,
                        times.times(),
                        type,
                        input == null ? null : WorkflowMessageVerbs.json(input),
                        start.options());
        cli.output.result(stored, name + (stored.created() ? " is created" : " is updated"));
    }

    @Command(name = "reschedule", description = "Changes the given times, and keeps the rest.")
    void reschedule(@Parameters(paramLabel = "NAME") String name, @Mixin TimeFlags times) {
        cli.output.change(name + " is rescheduled", () -> operations().reschedule(name, times.times()));
    }

    @Command(name = "backfill", description = "Starts the occurrences of a past period.")
    void backfill(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--from",
                            paramLabel = "TIME",
                            required = true,
                            description = "2026-01-31T12:00:00Z, a day in UTC, or an age such as 2h.")
                    String from,
            @Option(names = "--to", paramLabel = "TIME", defaultValue = "0s", description = "Now by default.")
                    String to) {
        Instant first = Objects.requireNonNull(WorkflowFilter.time("--from", from));
        Instant last = Objects.requireNonNull(WorkflowFilter.time("--to", to));
        cli.output.change(
                "the backfill of " + name + " has begun", () -> operations().backfill(name, first, last));
    }
}
