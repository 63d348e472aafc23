package io.muster.cli;

import io.muster.codec.view.LineOutcome;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.internal.WriteRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code import}. It checks and compares all entries before it writes one. */
@Command(name = "import", description = "Adds the missing entries of an export to beans, collections and entities.")
final class ImportVerb implements Callable<Integer> {
    private final CommonOptions cli;

    // Each run has new keys, because it decides anew what is missing.
    private final WriteSender writes = new WriteSender();

    /** The size of the entries that the check has found to be missing so far. */
    private long plannedBytes;

    @Parameters(paramLabel = "FILE", description = "From export or rewind; - for standard input.")
    Path file = Path.of("-");

    @Option(names = "--overwrite", description = "Also replaces the entries and fields that differ.")
    boolean overwrite;

    @Option(names = "--dry-run", description = "Shows what would change, and writes nothing.")
    boolean dryRun;

    ImportVerb(CommonOptions cli) {
        this.cli = cli;
    }

    /** Imports the lines of one collection, and those that name no destination. Returns the exit code. */
    static int importInto(CommonOptions cli, String collection, Path file, boolean overwrite)
            throws IOException, InterruptedException {
        ImportVerb verb = new ImportVerb(cli);
        verb.overwrite = overwrite;
        try (InputLines lines = InputLines.ofCollection(cli, file, collection)) {
            return verb.run(lines);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (InputLines lines = InputLines.ofImport(cli, file)) {
            return run(lines);
        }
    }

    private int run(InputLines lines) throws IOException, InterruptedException {
        ImportReport planned = plan(lines);
        ImportReport report = planned;
        if (planned.hasDifferingLists() || (!dryRun && planned.written() > 0)) {
            report = repeat(lines, planned);
        }
        report.print(cli.output, dryRun);
        return report.hasDifferingFields() ? MusterCli.FAILED : 0;
    }

    private ImportReport plan(InputLines lines) throws IOException, InterruptedException {
        if (overwrite) {
            lines.requireWholeLists();
        }
        ImportReport none = new ImportReport();
        ImportReport planned = new ImportReport();
        lines.forEach(
                cli.output.share("checking"),
                (number, body) -> plannedBytes += send(number, body, true, none, planned));
        plannedBytes = 0;
        if (!lines.isFramed() || lines.lacksEntries()) {
            checkShortened(lines, planned);
        }
        return planned;
    }

    /** Refuses or names the lists that would become shorter, because their last lines may have been deleted. */
    private void checkShortened(InputLines lines, ImportReport planned) throws InterruptedException {
        for (Map<?, ?> last : planned.endsOfCutLists()) {
            // A further element would be added unless the list has one in its place.
            Map<Object, Object> next = new LinkedHashMap<>(last);
            next.put("key", Long.parseLong(String.valueOf(last.get("key"))) + 1);
            ImportReport probe = new ImportReport();
            send(1, Json.write(Map.of("1", next)), true, new ImportReport(), probe);
            String list = InputLines.sourceOf(last);
            if (!probe.hasAdded() && lines.lacksEntries()) {
                throw new IllegalArgumentException("lines were deleted from the export, so it may have only some"
                        + " elements of " + list + ", and --overwrite would remove the others. Give all of its lines,"
                        + " or none. To shorten the list, delete the file's first and last line too");
            } else if (!probe.hasAdded()) {
                cli.output.note("muster: " + list + " is longer than in the file, so --overwrite removes its other"
                        + " elements");
            }
        }
    }

    /** Sends all entries again, except those of the lists that differ. */
    private ImportReport repeat(InputLines lines, ImportReport planned) throws IOException, InterruptedException {
        ImportReport report = new ImportReport();
        try {
            lines.forEach(
                    cli.output.share(dryRun ? "comparing" : "writing"),
                    (number, body) -> send(number, body, dryRun, planned, report));
            return report;
        } catch (RuntimeException e) {
            report.print(cli.output, dryRun);
            cli.output.note("muster: the import has broken off after it has written " + report.written() + " of "
                    + planned.written() + " entries, and perhaps those of one more request. Repeat it for the rest");
            throw e;
        }
    }

    /** Returns the size of the added entries. */
    private long send(int number, String body, boolean onlyCompares, ImportReport planned, ImportReport report)
            throws InterruptedException {
        Map<Object, Object> entries = new LinkedHashMap<>();
        Map<?, ?> all = Json.as(Json.parseExactly(body), Map.class);
        all.forEach((line, entry) -> {
            if (entry instanceof Map<?, ?> element && planned.isOfDifferingList(element)) {
                report.add(element, LineOutcome.KEPT);
            } else {
                entries.put(line, entry);
            }
        });
        Operation.Call call = Operation.IMPORT.with(overwrite);
        if (plannedBytes > 0) {
            // A node of the previous version reports no size, and would refuse this parameter.
            List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
            arguments.add("planned");
            arguments.add(plannedBytes);
            call = new Operation.Call(call.operation(), arguments);
        }
        WriteRoutes.Imported result = writes.sendPart(
                cli,
                call,
                WriteRoutes.Imported.class,
                number,
                entries.size() == all.size() ? body : Json.write(entries),
                onlyCompares);
        Iterator<LineOutcome> outcomes = LineOutcome.parse(result.outcomes()).iterator();
        entries.values().forEach(entry -> report.add((Map<?, ?>) entry, outcomes.next()));
        if (result.failure() != null) {
            throw new IllegalStateException(result.failure());
        }
        return Objects.requireNonNullElse(result.bytes(), 0L);
    }
}
