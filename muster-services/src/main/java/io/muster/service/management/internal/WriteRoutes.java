package io.muster.service.management.internal;

import io.muster.BulkResult;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.CommandTimeoutException;
import io.muster.Group;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.codec.view.ExportLine;
import io.muster.codec.view.JsonWrite;
import io.muster.codec.view.LineOutcome;
import io.muster.codec.view.StateObject;
import io.muster.json.DeepJson;
import io.muster.json.Json;
import io.muster.json.JsonText;
import io.muster.service.Services;
import io.muster.service.collection.internal.CollectionImport;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.collection.internal.MapCorrection;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.operations.Operation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The routes that call the writes of beans, change maps and import. All input of a request is checked before any is
 * sent.
 */
public final class WriteRoutes {
    /** The routes that need {@code muster.management.allow-writes}. */
    static final Set<Operation> GUARDED =
            Set.of(Operation.BEANS_CALL, Operation.COLLECTIONS_PUT, Operation.COLLECTIONS_REMOVE, Operation.IMPORT);

    private static final int LINES_MAX = 10_000;
    private static final int FAILURES_SHOWN = 10;
    private static final int KEY_MAX = 200;

    /** A write of a bean. Each parameter is a type and a name. */
    public record WriteInfo(String signature, List<String> parameters) {}

    /**
     * The outcome of a request.
     *
     * @param done the calls that have returned, or the entries that were put or removed
     * @param skipped the entries that were left as they are
     * @param failed the calls that have thrown
     * @param failures the first few exceptions
     * @param result the masked result of a single call
     */
    public record Written(
            long done,
            long skipped,
            long failed,
            List<String> failures,
            @Nullable Object result) {
        static Written of(long done, long all) {
            return new Written(done, all - done, 0, List.of(), null);
        }
    }

    /**
     * The outcome of a request of an import.
     *
     * @param outcomes a letter for each line: Added, Replaced, Unchanged, Kept although it differs, Expired, or Not
     *     reached
     * @param failure what has ended the request after it has written some lines, or null
     * @param bytes the size of the added entries
     * @param facts what the client needs to judge the file
     */
    public record Imported(String outcomes, @Nullable String failure, long bytes, ImportFacts facts) {}

    /**
     * What a client needs to judge a file as a whole.
     *
     * @param changes a sentence for each member that the lines lack, or that is left out
     * @param multimaps the collections of the request in which a key may have several lines
     * @param unfinished the values of {@code begins} that no request has given as {@code ends}
     */
    public record ImportFacts(List<String> changes, List<String> multimaps, List<String> unfinished) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Call(String where, byte[] command) {}

    private final Services services;
    private final MusterNode node;
    private final BeanRoutes beans;

    WriteRoutes(Services services, BeanRoutes beans) {
        this.services = services;
        this.node = services.node();
        this.beans = beans;
    }

    List<Route> routes() {
        return List.of(
                Route.list(
                        Operation.BEANS_WRITES,
                        WriteInfo.class,
                        in -> writes(in).stream().map(WriteRoutes::info).toList()),
                guarded(Operation.BEANS_CALL, this::call),
                guarded(Operation.COLLECTIONS_PUT, this::put),
                guarded(Operation.COLLECTIONS_REMOVE, this::remove),
                Route.of(Operation.IMPORT, Imported.class, this::importLines));
    }

    private Route guarded(Operation operation, Function<Arguments, Written> action) {
        return Route.of(operation, Written.class, in -> {
            guard(in);
            Written written = action.apply(in);
            in.details.putAll(Map.of("done", written.done, "skipped", written.skipped, "failed", written.failed));
            return written;
        });
    }

    private void guard(Arguments in) {
        Access.requireEnabled(node, ServiceKeys.MANAGEMENT_ALLOW_WRITES, "writes through the management API");
        if (in.text("idempotencyKey").getBytes(StandardCharsets.UTF_8).length > KEY_MAX) {
            throw in.invalid("idempotencyKey", "at most " + KEY_MAX + " bytes");
        }
    }

    private Imported importLines(Arguments in) {
        guard(in);
        ImportRequest request = new ImportRequest(services, beans, in);
        Set<String> targets = new TreeSet<>();
        checked(in, (_, tree) -> {
            ExportLine line = ExportLine.of(tree);
            request.add(line);
            return targets.add(line.text("bean") + line.text("collection") + line.text("entity"));
        });
        in.details.put("targets", Names.shown(targets.toString(), 400));
        Imported result = request.merge(in.flag("overwrite"));
        List<LineOutcome> outcomes = LineOutcome.parse(result.outcomes());
        long done = in.flag("dryRun")
                ? 0
                : outcomes.stream().filter(LineOutcome::writes).count();
        in.details.putAll(Map.of("done", done, "skipped", outcomes.size() - done));
        return result;
    }

    private static WriteInfo info(JsonWrite write) {
        return new WriteInfo(
                write.signature(),
                write.parameters().stream()
                        .map(each -> each.type() + " " + each.name())
                        .toList());
    }

    private List<JsonWrite> writes(Arguments in) {
        return beans.readBean(in, beans.groupOfBean(in), (bean, _) -> bean.writes())
                .get();
    }

    private JsonWrite method(Arguments in) {
        String name = in.text("method").replace(" ", "");
        List<JsonWrite> all = writes(in);
        List<JsonWrite> named = all.stream()
                .filter(write -> write.name().equals(name) || write.signature().equals(name))
                .toList();
        List<JsonWrite> fitting = named.size() > 1 && tree(in, "input") instanceof List<?> given
                ? named.stream()
                        .filter(write -> write.parameters().size() == given.size())
                        .toList()
                : named;
        if (fitting.size() != 1) {
            List<String> choices = (named.isEmpty() ? all : named)
                    .stream().map(JsonWrite::signature).toList();
            throw in.invalid("method", "one of the writes " + Names.shown(choices.toString(), 1000));
        }
        return fitting.getFirst();
    }

    private Written call(Arguments in) {
        JsonWrite write = method(in);
        List<Call> calls = checked(in, (where, line) -> new Call(where, write.encode(arguments(write, line))));
        if (in.flag("dryRun")) {
            return Written.of(0, calls.size());
        }
        Group group = node.group(beans.groupOfBean(in));
        boolean hides = hidesMessages(in, group.name(), write);
        List<String> failures = new ArrayList<>();
        List<String> results = new ArrayList<>();
        List<Long> indexes = new ArrayList<>();
        in.details.put("indexes", indexes);
        inEntries(in, calls, (part, options) -> {
            BulkResult<byte[]> outcomes = send(group, part, options);
            indexes.add(outcomes.index());
            for (int i = 0; i < part.size(); i++) {
                try {
                    Object result = write.decoder().open(outcomes.get(i), outcomes.index());
                    if (calls.size() == 1) {
                        results.add(write.show(result));
                    }
                } catch (Throwable thrown) {
                    failures.add(part.get(i).where + write.name() + " threw " + describe(thrown, hides));
                }
            }
        });
        return new Written(
                calls.size() - failures.size(),
                0,
                failures.size(),
                failures.stream().limit(FAILURES_SHOWN).toList(),
                results.isEmpty() ? null : Json.parseExactly(results.getFirst()));
    }

    /** The message of an exception can quote any argument, and any state of the group. */
    private boolean hidesMessages(Arguments in, String group, JsonWrite write) {
        return !node.config().get(ServiceKeys.MANAGEMENT_ALLOW_UNMASKED)
                && (write.parameters().stream()
                                .anyMatch(each -> each.sensitive()
                                        || !each.codec().sensitiveFields().isEmpty())
                        || beans.read(in, group, (all, _) -> all.stream().anyMatch(StateObject::mayBeSensitive)));
    }

    private static String describe(Throwable thrown, boolean hidesMessage) {
        return hidesMessage
                ? thrown.getClass().getName() + "; its message may be sensitive, and needs "
                        + ServiceKeys.MANAGEMENT_ALLOW_UNMASKED.name()
                : Names.shown(thrown.toString(), 500);
    }

    private static BulkResult<byte[]> send(Group group, List<Call> calls, WriteOptions options) {
        if (calls.size() > 1) {
            return group.callAll(calls.stream().map(Call::command).toList(), options);
        }
        CommandResult result = group.call(calls.getFirst().command, options);
        return new BulkResult<>(result.index(), List.<Callable<byte[]>>of(result::bytes));
    }

    /** Returns an array as it is. A line of an export gives its value, after its key if the write takes both. */
    private static List<?> arguments(JsonWrite write, @Nullable Object line) {
        if (line instanceof List<?> given) {
            return given;
        }
        if (line instanceof Map<?, ?> given && given.containsKey("value")) {
            ExportLine entry = ExportLine.forWrite(given);
            entry.refuse("a write", "expiresAt", "priority");
            return write.parameters().size() > 1 && entry.has("key")
                    ? Arrays.asList(entry.get("key"), entry.get("value"))
                    : Collections.singletonList(entry.get("value"));
        }
        throw new IllegalArgumentException(
                "the arguments are no JSON array. Give " + info(write).parameters());
    }

    private DataModule collections() {
        return (DataModule) services.collections();
    }

    private Written put(Arguments in) {
        MapCorrection map = collections().correct(in.text("name"));
        CollectionImport.Entry entry =
                checked(in, (_, line) -> map.entry(ExportLine.of(line))).getFirst();
        in.details.put("key", map.show(entry.key()));
        return Written.of(
                in.flag("dryRun") ? 0 : map.put(entry, !in.flag("ifAbsent"), options(in, 0, in.timeout())), 1);
    }

    private Written remove(Arguments in) {
        MapCorrection map = collections().correct(in.text("name"));
        Bytes key = map.key(ExportLine.of(tree(in, "input")).get("key"));
        in.details.put("key", map.show(key));
        return Written.of(map.remove(key, options(in, 0, in.timeout())), 1);
    }

    private static @Nullable Object tree(Arguments in, String name) {
        return in.json(name).isEmpty() ? null : JsonText.parseKeepingDoubles(in.json(name));
    }

    /** Names the first line that is too deep for the parser. */
    private static void refuseDeepLines(String lines) {
        int limit = ExportLine.DEPTH_MAX + 2;
        if (DeepJson.depth(lines) > limit
                && JsonText.parseState(DeepJson.cut(lines, limit + 1)) instanceof Map<?, ?> numbered) {
            numbered.forEach((number, line) -> {
                try {
                    ExportLine.checkDepth(line, DeepJson.depth(JsonText.write(line)));
                } catch (IllegalArgumentException e) {
                    throw new Rejection(400, "line " + Names.shown(number.toString(), 20) + ": " + e.getMessage());
                }
            });
        }
    }

    /** Converts {@code input}, or each of {@code lines}. The function also gets the prefix of messages about it. */
    private static <T> List<T> checked(Arguments in, BiFunction<String, @Nullable Object, T> convert) {
        refuseDeepLines(in.json("lines"));
        Map<String, @Nullable Object> lines = new LinkedHashMap<>();
        if (in.json("lines").isEmpty()) {
            lines.put("", in.json("input").isEmpty() ? List.of() : tree(in, "input"));
        } else if (in.json("input").isEmpty()
                && tree(in, "lines") instanceof Map<?, ?> numbered
                && numbered.size() <= LINES_MAX
                && numbered.keySet().stream()
                        .allMatch(number -> number.toString().matches("\\d{1,18}"))) {
            numbered.forEach((number, line) -> lines.put("line " + number + ": ", line));
        } else {
            throw new Rejection(
                    400,
                    "give either 'input', or 'lines' as an object of at most " + LINES_MAX + " inputs by line number");
        }
        List<T> converted = new ArrayList<>();
        lines.forEach((where, line) -> {
            try {
                converted.add(convert.apply(where, line));
            } catch (IllegalArgumentException | CommandRejectedException e) {
                throw new Rejection(400, where + e.getMessage());
            }
        });
        return converted;
    }

    /** Writes calls in as few log entries as is safe. A repeated request splits them alike, and so runs none twice. */
    private void inEntries(Arguments in, List<Call> calls, BiConsumer<List<Call>, WriteOptions> write) {
        long deadline = Waits.deadline(node.host(), in.timeout());
        int from = 0;
        while (from < calls.size()) {
            int room = node.config().limits().commandSize() / 2 - calls.get(from).command.length;
            int to = from + 1;
            while (to < calls.size() && calls.get(to).command.length + ImportRequest.PART_OVERHEAD <= room) {
                room -= calls.get(to++).command.length + ImportRequest.PART_OVERHEAD;
            }
            try {
                write.accept(
                        calls.subList(from, to),
                        options(in, from, Waits.max(Waits.left(node.host(), deadline), Duration.ofMillis(1))));
            } catch (MusterException e) {
                throw from == 0
                        ? e
                        : new CommandTimeoutException(
                                "the first " + from + " lines of the request were written, and then: " + e.getMessage(),
                                null);
            }
            from = to;
        }
    }

    private static WriteOptions options(Arguments in, int position, Duration timeout) {
        return WriteOptions.of(timeout)
                .withIdempotencyKey("muster-admin/" + position + "/" + in.text("idempotencyKey"));
    }
}
