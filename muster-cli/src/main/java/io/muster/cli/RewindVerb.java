package io.muster.cli;

import io.muster.json.Json;
import io.muster.platform.FileRetries;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code rewind}. It selects lines itself, so that a node never holds two past states. */
@Command(name = "rewind", description = "Exports a past state as JSON Lines. The cluster's data stays as it is.")
final class RewindVerb implements Callable<Integer> {
    private static final Pattern RANGE = Pattern.compile("([1-9]\\d{0,17})(?:-(\\d{1,18}))?");
    private static final String COLLECTIONS = "muster-data";
    private static final int NAMED_MAX = 20;

    private final CommonOptions cli;
    private final List<String> omitted = new ArrayList<>();
    private long omissions;
    private long uncompared;

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "A bean or collection; by default a whole group.")
    @Nullable
    String name;

    @Option(names = "--at", paramLabel = "MOMENT", description = "A log index, a time, or an age such as 10m.")
    @Nullable
    String at;

    @Option(
            names = "--lost",
            paramLabel = "INDEX[-INDEX]",
            description = "Only the entries that these writes removed or replaced, in all beans of the group.")
    @Nullable
    String lost;

    @Option(names = "--partial", description = "With --lost, writes the rest if some entries cannot be restored.")
    boolean partial;

    @Option(names = "--key", paramLabel = "KEY", description = "Only this key; JSON for a record.")
    @Nullable
    String key;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "A group of beans, or muster-data for the collections.")
    @Nullable
    String group;

    @Option(names = "--to", paramLabel = "FILE", description = "Standard output by default.")
    Path file = Path.of("-");

    @Mixin
    ExportFile export = new ExportFile();

    RewindVerb(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        if ((at == null) == (lost == null)) {
            throw new IllegalArgumentException(
                    "give either --at or --lost; 'muster beans history' shows times and indexes");
        }
        export.save(cli, file, out -> {
            long entries = at != null && key == null
                    ? cli.askAnyNode(node -> ExportFile.download(cli, node, rewind(Objects.requireNonNull(at)), out))
                    : select(out);
            if (entries == 0 && uncompared + omissions == 0) {
                cli.output.note("there are no such entries: check the name and the moment");
            }
            return entries;
        });
        return 0;
    }

    private Operation.Call rewind(String moment) {
        return Operation.REWIND.with(moment, name, group, export.unmasked);
    }

    /** Returns the request for the live state of what a past export covers. It needs no particular build. */
    private Operation.Call present(Path past) throws IOException {
        String rewound = groupOf(past);
        // The export refuses a collection that has become empty.
        return rewound.equals(COLLECTIONS)
                ? rewind("now")
                : Operation.EXPORT.with(export.unmasked, false, null, rewound);
    }

    private static String groupOf(Path export) throws IOException {
        try (BufferedReader in = Files.newBufferedReader(export)) {
            Map<?, ?> head = Json.as(parse(in.readLine()).get("export"), Map.class);
            Map<?, ?> groups = Json.as(head.get("groups"), Map.class);
            return String.valueOf(groups.keySet().iterator().next());
        }
    }

    private Path download(OperationSender node, Operation.Call call, Path to) throws IOException {
        try (Writer out = Files.newBufferedWriter(to)) {
            ExportFile.download(cli, node, call, out);
        }
        return to;
    }

    private long select(Writer out) throws IOException {
        Path scratch = scratch();
        try {
            if (lost == null) {
                Path past = cli.askAnyNode(node -> download(node, rewind(Objects.requireNonNull(at)), scratch));
                return copy(past, "", (text, line) -> isWanted(line) ? text : "", out);
            }
            Matcher range = RANGE.matcher(lost);
            long first = range.matches() ? Long.parseLong(range.group(1)) : 0;
            long last = first == 0 || range.group(2) == null ? first : Long.parseLong(range.group(2));
            if (first == 0 || last < first) {
                throw new IllegalArgumentException(
                        "--lost is '" + lost + "': use an index, or a range such as 120-135");
            }

            return selectLost(Long.toString(first - 1), Long.toString(last), scratch, out);
        } finally {
            FileRetries.delete(scratch);
        }
    }

    private long selectLost(String before, String after, Path scratch, Writer out) throws IOException {
        Path later = scratch();
        Path selected = scratch();
        try {
            // Another build may print equal values differently, so one node supplies both past states.
            cli.askAnyNode(node -> {
                String rewound = groupOf(download(node, rewind(before), scratch));
                if (name != null && !rewound.equals(COLLECTIONS)) {
                    // A write may have changed the other beans of its group too.
                    name = null;
                    group = rewound;
                    download(node, rewind(before), scratch);
                }
                return download(node, rewind(after), later);
            });
            LostEntries entries = new LostEntries(
                    LostEntries.summarize(scratch),
                    LostEntries.summarize(later),
                    cli.askAnyNode(node -> summaryOf(node, present(scratch))));
            List<String> added = entries.added(later, NAMED_MAX);
            long count;
            try (Writer held = Files.newBufferedWriter(selected)) {
                count = copy(
                        scratch,
                        partial ? "" : ",\"whole\":true",
                        (text, line) -> isLost(entries, line) ? entries.toImport(text, line) : "",
                        held);
            }
            requireWhole();
            added.forEach(entry -> cli.output.note("added by these writes, and not removed by an import: " + entry));
            try (Reader held = Files.newBufferedReader(selected)) {
                held.transferTo(out);
            }
            return count;
        } finally {
            FileRetries.delete(later);
            FileRetries.delete(selected);
        }
    }

    private void requireWhole() {
        omitted.forEach(cli.output::note);
        if (omissions > omitted.size()) {
            cli.output.note("and " + (omissions - omitted.size()) + " more");
        }
        String masked = "the masked parts of " + uncompared + " entries cannot be compared: repeat the command with"
                + " --unmasked";
        if (partial && uncompared > 0) {
            cli.output.note(masked);
        } else if (!partial && uncompared + omissions > 0) {
            throw new IllegalStateException("nothing was written, because the result would restore only a part of"
                    + " these writes: " + (omissions > 0 ? "repair them with a write of the application" : masked)
                    + ", or pass --partial and correct the rest by hand");
        }
    }

    private static Path scratch() throws IOException {
        Path scratch = Files.createTempFile("muster-", ".jsonl.tmp");
        scratch.toFile().deleteOnExit();
        return scratch;
    }

    private Map<UUID, Long> summaryOf(OperationSender node, Operation.Call call) throws IOException {
        Path scratch = scratch();
        try {
            return LostEntries.summarize(download(node, call, scratch));
        } finally {
            FileRetries.delete(scratch);
        }
    }

    private boolean isLost(LostEntries entries, Map<?, ?> line) {
        LostEntries.Fate fate = entries.next(line);
        if (fate == LostEntries.Fate.WRITTEN_SINCE) {
            omit("it has been written since", line);
        } else if (fate == LostEntries.Fate.LOST && !isWanted(line)) {
            omit("it has another key", line);
        } else if (fate == LostEntries.Fate.UNCHANGED && line.containsKey("partial") && !export.unmasked) {
            uncompared++;
        }
        return fate == LostEntries.Fate.LOST && isWanted(line);
    }

    private void omit(String reason, Map<?, ?> line) {
        if (omissions++ < NAMED_MAX || partial) {
            omitted.add("left out, because " + reason + ": " + LostEntries.nameOf(line));
        }
    }

    private boolean isWanted(Map<?, ?> line) {
        return key == null || key.equals(line.get("key")) || key.equals(Json.write(line.get("key")));
    }

    /** Copies an export. {@code edit} returns the text of an entry, or the empty string to leave it out. */
    private long copy(Path lines, String inHead, BiFunction<String, Map<?, ?>, String> edit, Writer out)
            throws IOException {
        long entries = 0;
        try (BufferedReader in = Files.newBufferedReader(lines)) {
            out.write(in.readLine().replaceFirst(",\"entries\":\\d+}}$", inHead + "}}") + "\n");
            for (String text = in.readLine(); isEntry(text); text = in.readLine()) {
                String edited = edit.apply(text, parse(text));
                if (!edited.isEmpty()) {
                    out.write(edited + "\n");
                    entries++;
                }
            }
        }
        out.write("{\"end\":{\"entries\":" + entries + "}}\n");
        return entries;
    }

    static boolean isEntry(String line) {
        return !line.startsWith("{\"export\":") && !line.startsWith("{\"end\":");
    }

    static Map<?, ?> parse(String line) {
        return Json.as(Json.parseExactly(line), Map.class);
    }
}
