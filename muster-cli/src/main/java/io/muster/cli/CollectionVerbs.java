package io.muster.cli;

import io.muster.json.Json;
import io.muster.service.collection.internal.CollectionContents;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.internal.DataRoutes;
import io.muster.service.management.internal.WriteRoutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The verb {@code collections}. */
@Command(name = "collections", description = "Lists the collections, shows or exports one, or corrects a map.")
final class CollectionVerbs implements Runnable {
    private static final int PAGE = 1000;
    private static final String KEY = "Plain text; JSON for a record.";

    private final CommonOptions cli;

    @Option(names = "--local", scope = ScopeType.INHERIT, description = "Reads without a quorum; may be out of date.")
    boolean local;

    /** What {@code put} does with a key that is present. */
    static final class Presence {
        @Option(names = "--if-absent", description = "Keeps a present entry; the default with --from.")
        boolean ifAbsent;

        @Option(names = "--overwrite", description = "Replaces a present entry; the default for one key.")
        boolean overwrite;

        boolean keeps(boolean many) {
            if (ifAbsent && overwrite) {
                throw new IllegalArgumentException("--if-absent contradicts --overwrite: pass one of them");
            }
            return ifAbsent || (many && !overwrite);
        }
    }

    CollectionVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private OperationSender sender() {
        return cli.client().unwrap(OperationSender.class);
    }

    @Override
    public void run() {
        List<CollectionContents.CollectionInfo> all = new ArrayList<>();
        List<CollectionContents.CollectionInfo> page;
        do {
            page = sender().list(
                            CollectionContents.CollectionInfo.class,
                            Operation.COLLECTIONS.with(
                                    all.isEmpty() ? "" : all.getLast().name(), PAGE, local));
            all.addAll(page);
        } while (page.size() == PAGE);
        cli.output.table(all, "name", "type", "size", "bytes");
    }

    @Command(name = "get", description = "Prints the value of a key or position, or of a reference or counter.")
    void get(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "KEY", arity = "0..1", defaultValue = "", description = KEY) String key) {
        List<Object> found = sender().value(
                        DataRoutes.CollectionPage.class, Operation.COLLECTIONS_ENTRY.with(name, key, local))
                .entries();
        if (found.isEmpty()) {
            throw new IllegalStateException(name + " has no key '" + key + "'");
        }
        found.forEach(entry -> cli.output.json(Json.write(((Map<?, ?>) entry).get("value"))));
    }

    @Command(name = "entries", description = "Prints a page of a collection, with one JSON object for each entry.")
    void entries(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--offset", paramLabel = "N", defaultValue = "0", description = "Skips this many entries.")
                    int offset,
            @Option(names = "--limit", paramLabel = "COUNT", defaultValue = "100", description = "1 to 1000.")
                    int limit) {
        DataRoutes.CollectionPage page = sender().value(
                        DataRoutes.CollectionPage.class,
                        Operation.COLLECTIONS_ENTRIES.with(name, offset, limit, local));
        page.entries().forEach(entry -> cli.output.json(Json.write(entry)));
        cli.output.note(page.entries().size() + " of " + page.size() + " entries"
                + (page.next() == 0 ? "" : "; continue with --offset " + page.next()));
    }

    @Command(name = "export", description = "Downloads a collection as JSON Lines, from one consistent moment.")
    void export(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            defaultValue = "-",
                            description = "Standard output by default.")
                    Path file,
            @Mixin ExportFile export)
            throws IOException {
        export.save(cli, Operation.EXPORT.named("collection", name, "unmasked", export.unmasked, "local", local), file);
    }

    @Command(name = "put", description = "Puts an entry into a map or set, or imports the lines of one collection.")
    int put(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "KEY", arity = "0..1", description = KEY) @Nullable String key,
            @Parameters(paramLabel = "VALUE", arity = "0..1", description = "JSON; none for a set.") @Nullable
                    String value,
            @Mixin Presence presence,
            @Option(
                            names = "--from",
                            paramLabel = "FILE",
                            description = "JSON Lines, such as an export; - for standard input.")
                    @Nullable
                    Path from,
            @Mixin WriteSender writes)
            throws IOException, InterruptedException {
        if ((key == null) == (from == null)) {
            throw new IllegalArgumentException("give either KEY and VALUE, or --from FILE");
        } else if (from != null && writes.givenKey != null) {
            throw new IllegalArgumentException("--from compares the file with the collection at each run, so no key can"
                    + " make a repetition harmless: omit --idempotency-key. Without --overwrite, a repetition keeps"
                    + " every present entry");
        } else if (from != null) {
            return ImportVerb.importInto(cli, name, from, !presence.keeps(true));
        }
        WriteRoutes.Written written = writes.send(
                cli,
                Operation.COLLECTIONS_PUT.with(name, presence.keeps(false)),
                entry(Objects.requireNonNull(key), value));
        cli.output.result(written, written.done() + " put, " + written.skipped() + " skipped as present or expired");
        return 0;
    }

    @Command(name = "remove", description = "Removes a key from a map or set.")
    void remove(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "KEY", description = KEY) String key,
            @Mixin WriteSender writes)
            throws InterruptedException {
        WriteRoutes.Written written = writes.send(cli, Operation.COLLECTIONS_REMOVE.with(name), entry(key, null));
        cli.output.result(written, written.done() > 0 ? "removed" : name + " has no key '" + key + "'");
    }

    private static String entry(String key, @Nullable String value) {
        return "{\"key\":" + Json.write(key)
                + (value == null ? "" : ",\"value\":" + Json.write(JsonFile.parse("VALUE", value))) + "}";
    }
}
