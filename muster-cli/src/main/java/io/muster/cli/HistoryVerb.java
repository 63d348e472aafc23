package io.muster.cli;

import io.muster.inspect.History;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.management.internal.HistoryRoutes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code beans history}. */
@Command(name = "history", description = "Lists the retained writes of a bean or collection, the latest first.")
final class HistoryVerb implements Runnable {
    private static final int ARGUMENTS_MAX = 200;

    private final CommonOptions cli;
    private final BeanVerbs beans;

    @Parameters(paramLabel = "NAME")
    String name = "";

    @Option(names = "--method", paramLabel = "METHOD", description = "Only calls of this method.")
    @Nullable
    String method;

    @Option(
            names = "--text",
            paramLabel = "TEXT",
            description = "Only calls with this text in an argument that is not masked.")
    @Nullable
    String text;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Only calls with this whole value in an argument; JSON for a record.")
    @Nullable
    String key;

    @Option(names = "--since", paramLabel = "TIME", description = "A time, or an age such as 10m.")
    @Nullable
    String since;

    @Option(names = "--before", paramLabel = "TIME", description = "A time, or an age such as 10m.")
    @Nullable
    String before;

    @Option(names = "--oldest-first", description = "Reverses the order.")
    boolean oldestFirst;

    @Option(names = "--from", paramLabel = "INDEX", description = "Begins at this index.")
    long from;

    @Option(names = "--limit", paramLabel = "COUNT", description = "1 to 1000; 100 by default.")
    int limit = 100;

    /** A row of the list. */
    public record Row(long index, Instant time, String method, int calls, String arguments) {}

    HistoryVerb(CommonOptions cli, BeanVerbs beans) {
        this.cli = cli;
        this.beans = beans;
    }

    @Override
    public void run() {
        HistoryRoutes.PastWrites page = cli.output.during(
                "searching",
                () -> cli.client()
                        .unwrap(OperationSender.class)
                        .value(
                                HistoryRoutes.PastWrites.class,
                                Operation.BEANS_HISTORY.with(
                                        name,
                                        beans.group,
                                        method,
                                        text,
                                        since,
                                        before,
                                        oldestFirst,
                                        from,
                                        limit,
                                        key)));
        cli.output.either(
                page,
                () -> cli.output.table(
                        page.writes().stream().map(HistoryVerb::row).toList(),
                        "index",
                        "time",
                        "method",
                        "calls",
                        "arguments"));
        if (page.next() != 0) {
            cli.output.note("continue with --from " + page.next());
        } else if (page.writes().isEmpty()) {
            cli.output.note("no retained write of " + name + " in group " + page.group()
                    + " matches: check the name and the filters"
                    + page.logStart()
                            .map(start -> ". This node has the whole log from index " + start.index()
                                    + (start.time() == null ? "" : ", " + start.time())
                                    + "; ask another member for earlier writes")
                            .orElse(""));
        }
    }

    private static Row row(HistoryRoutes.PastWrite write) {
        String json = Json.write(write.arguments());
        return new Row(
                write.index(),
                write.time(),
                write.method()
                        + (write.voided() ? " (voided)" : "")
                        + write.repeats()
                                .map(index -> " (repeats " + index + ")")
                                .orElse(""),
                write.calls(),
                json.length() > ARGUMENTS_MAX ? json.substring(0, ARGUMENTS_MAX) + "..." : json);
    }

    /** Prints the part of the status that concerns the history. */
    static void summarize(List<History.Span> spans, Output output) {
        spans.forEach(span -> output.line(
                "history of " + span.group() + ": since " + span.earliestTime() + ", index " + span.earliestIndex()
                        + (span.bytes() == 0 ? "" : ", " + Math.ceilDiv(span.bytes(), 1 << 20) + " MiB")));
        spans.stream()
                .map(History.Span::shortened)
                .filter(why -> !why.isEmpty())
                .distinct()
                .forEach(output::note);
    }
}
