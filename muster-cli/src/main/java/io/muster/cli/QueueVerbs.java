package io.muster.cli;

import io.muster.service.management.QueueOperations;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code queues}. */
@Command(name = "queues", description = "Lists or controls the queues.")
final class QueueVerbs implements Runnable {
    private final CommonOptions cli;

    /** The limits to change. */
    static final class Limits {
        @Option(names = "--concurrency", paramLabel = "N", description = "The most slots in use; 0 for no limit.")
        @Nullable
        Integer concurrency;

        @Option(names = "--rate", paramLabel = "RATE", description = "The most starts, such as 100/s; or none.")
        @Nullable
        String rate;

        @Option(names = "--key-concurrency", paramLabel = "N", description = "Like --concurrency, for each key.")
        @Nullable
        Integer keyConcurrency;

        @Option(names = "--key-rate", paramLabel = "RATE", description = "Like --rate, for each key.")
        @Nullable
        String keyRate;

        @Option(names = "--capacity", paramLabel = "N", description = "The most waiting work.")
        @Nullable
        Integer capacity;

        QueueOperations.LimitChange change() {
            return new QueueOperations.LimitChange(concurrency, rate, keyConcurrency, keyRate, capacity);
        }
    }

    /** A line of the table. */
    public record Row(String name, String state, long waiting, long running, String oldest, String limits) {}

    QueueVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private QueueOperations operations() {
        return cli.client().queueOperations();
    }

    @Override
    public void run() {
        List<QueueOperations.QueueInfo> queues = operations().list();
        print(queues, queues);
    }

    private void print(Object json, List<QueueOperations.QueueInfo> queues) {
        cli.output.either(
                json,
                () -> cli.output.table(
                        queues.stream().map(QueueVerbs::row).toList(),
                        "name",
                        "state",
                        "waiting",
                        "running",
                        "oldest",
                        "limits"));
    }

    private static Row row(QueueOperations.QueueInfo queue) {
        String limits = Stream.of(
                        "concurrency " + queue.concurrency(),
                        "rate " + queue.rate(),
                        "key-concurrency " + queue.keyConcurrency(),
                        "key-rate " + queue.keyRate(),
                        "capacity " + queue.capacity())
                .filter(limit -> !limit.matches(".* 0?"))
                .collect(Collectors.joining(", ", "", queue.overridden() ? " (set at run time)" : ""));
        return new Row(
                queue.name(),
                !queue.declared() ? "undeclared" : queue.paused() ? "paused" : "active",
                queue.waiting(),
                queue.running(),
                queue.waiting() == 0 ? "" : queue.oldestAgeSeconds() + "s",
                queue.declared() ? limits : "");
    }

    @Command(name = "show", description = "Shows one queue.")
    void show(@Parameters(paramLabel = "NAME") String name) {
        QueueOperations.QueueInfo queue = operations().status(name);
        print(queue, List.of(queue));
    }

    @Command(name = "limits", description = "Changes the given limits, and keeps the others.")
    void limits(
            @Parameters(paramLabel = "NAME") String name,
            @Mixin Limits limits,
            @Option(names = "--create", description = "Declares the queue if there is none.") boolean create) {
        QueueOperations.QueueInfo queue = operations().changeLimits(name, limits.change(), create);
        print(queue, List.of(queue));
    }
}
