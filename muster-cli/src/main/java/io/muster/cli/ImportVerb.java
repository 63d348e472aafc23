package io.muster.cli;

import io.muster.codec.view.LineOutcome;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.ManagementException;
import io.muster.service.management.internal.WriteRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private final Set<String> multimaps = new HashSet<>();

    /** The ids of the imports that have broken off. */
    private List<String> unfinished = List.of();

    /** The id under which the node records that this import writes elements, or null. */
    private @Nullable String begins;

    private boolean resumes;

    @Parameters(paramLabel = "FILE", description = "From export or rewind; - for standard input.")
    Path file = Path.of("-");

    @Option(names = "--overwrite", description = "Also replaces the entries and fields that differ.")
    boolean overwrite;

    @Option(names = "--dry-run", description = "Shows what would change, and writes nothing.")
    boolean dryRun;

    @Option(
            names = "--migration",
            paramLabel = "BEAN=NUMBER",
            description = "The migration that the lines of a bean follow, if they name none.")
    Map<String, Integer> migrations = new HashMap<>();

    @Option(names = "--refill", description = "Adds the elements that an interrupted import may have added before.")
    boolean refill;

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
        if (lines.isWhole() && !dryRun && !planned.kept().isEmpty()) {
            throw new IllegalStateException("nothing was written, because " + planned.kept() + " would keep another"
                    + " value, and so only a part of the write would be undone. "
                    + (overwrite ? "Correct that by hand" : "Pass --overwrite")
                    + ", or delete those lines");
        }
        String id = lines.elementsId();
        resumes = id != null && unfinished.contains(id) && !refill;
        if (resumes) {
            // A consumer may have begun during the first comparison, so the beginnings count as of the second.
            requireUnconsumed(planned, plan(lines));
        }
        begins = dryRun ? null : id;
        ImportReport report = planned;
        if (planned.hasDifferingLists() || (!dryRun && planned.written() > 0)) {
            report = repeat(lines, planned);
        }
        if (begins != null && (resumes || planned.written() > 0)) {
            end(begins);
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
        RepeatedEntries repeated = new RepeatedEntries();
        lines.forEach(cli.output.share("checking"), (number, body) -> {
            Map<?, ?> entries = entriesOf(body);
            plannedBytes += send(number, entries, true, none, planned);
            entries.values().forEach(entry -> repeated.add((Map<?, ?>) entry));
        });
        plannedBytes = 0;
        repeated.check(lines, multimaps);
        if (!lines.isFramed() || lines.lacksEntries()) {
            checkShortened(lines, planned);
        }
        return planned;
    }

    static Map<?, ?> entriesOf(String body) {
        return Json.as(Json.parseExactly(body), Map.class);
    }

    /** Refuses to continue a list or queue unless it still has all that the interrupted import has added. */
    private static void requireUnconsumed(ImportReport first, ImportReport second) {
        Set<String> doubtful = first.listsWithoutBeginning();
        doubtful.addAll(second.listsWithoutBeginning());
        if (!doubtful.isEmpty()) {
            throw new IllegalStateException("nothing was written, because an import of this file has broken off, and"
                    + " the application may have consumed elements of " + doubtful + " since. Delete their lines from"
                    + " the file. If it has consumed none, pass --refill");
        }
    }

    private void end(String id) throws InterruptedException {
        try {
            writes.sendPart(cli, request("ends", id), WriteRoutes.Imported.class, 0, "{}", false);
        } catch (ManagementException e) {
            cli.output.note("the import is complete, but the node has not recorded that: " + e.getMessage());
        }
    }

    private Operation.Call request(Object... more) {
        Operation.Call call = Operation.IMPORT.with(overwrite);
        List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
        arguments.addAll(List.of(more));
        return new Operation.Call(call.operation(), arguments);
    }

    /** Refuses or names the lists that would become shorter, because their last lines may have been deleted. */
    private void checkShortened(InputLines lines, ImportReport planned) throws InterruptedException {
        for (Map<?, ?> last : planned.endsOfCutLists()) {
            // A further element would be added unless the list has one in its place.
            Map<Object, Object> next = new LinkedHashMap<>(last);
            next.put("key", Long.parseLong(String.valueOf(last.get("key"))) + 1);
            ImportReport probe = new ImportReport();
            send(1, Map.of("1", next), true, new ImportReport(), probe);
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
                    (number, body) -> send(number, entriesOf(body), dryRun, planned, report));
            return report;
        } catch (RuntimeException e) {
            report.print(cli.output, dryRun);
            cli.output.note("muster: the import has broken off after it has written " + report.written() + " of "
                    + planned.written() + " entries, and perhaps those of one more request. Repeat it for the rest"
                    + (begins == null
                            ? ""
                            : ". If elements of a list or queue are consumed meanwhile, delete their lines"));
            throw e;
        }
    }

    /** Returns the size of the added entries. */
    private long send(int number, Map<?, ?> all, boolean onlyCompares, ImportReport planned, ImportReport report)
            throws InterruptedException {
        Map<Object, Object> entries = new LinkedHashMap<>();
        all.forEach((line, entry) -> {
            if (entry instanceof Map<?, ?> element && planned.isOfDifferingList(element)) {
                report.add(element, LineOutcome.KEPT);
            } else if (resumes && entry instanceof Map<?, ?> element && planned.wasPresent(element)) {
                report.add(element, LineOutcome.UNCHANGED);
            } else {
                entries.put(line, withMigration(entry));
            }
        });
        Operation.Call call = plannedBytes > 0
                ? request("planned", plannedBytes)
                : begins == null ? request() : request("begins", begins);
        WriteRoutes.Imported result =
                writes.sendPart(cli, call, WriteRoutes.Imported.class, number, Json.write(entries), onlyCompares);
        WriteRoutes.ImportFacts facts = result.facts();
        report.addChanges(facts.changes());
        multimaps.addAll(facts.multimaps());
        unfinished = facts.unfinished();
        Iterator<LineOutcome> outcomes = LineOutcome.parse(result.outcomes()).iterator();
        entries.values().forEach(entry -> report.add((Map<?, ?>) entry, outcomes.next()));
        if (result.failure() != null) {
            throw new IllegalStateException(result.failure());
        }
        return result.bytes();
    }

    private Object withMigration(Object entry) {
        if (!(entry instanceof Map<?, ?> given) || !migrations.containsKey(String.valueOf(given.get("bean")))) {
            return entry;
        }
        Map<Object, @Nullable Object> stated = new LinkedHashMap<>(given);
        stated.putIfAbsent("migration", migrations.get(String.valueOf(given.get("bean"))));
        return stated;
    }
}
