package io.muster.cli;

import io.muster.Administration;
import io.muster.Backup;
import io.muster.Member;
import io.muster.inspect.History;
import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.operations.OperationSender;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.WorkCounts;
import io.muster.service.lock.LockStatus;
import io.muster.service.management.ManagementClient;
import io.muster.service.management.ManagementEvent;
import io.muster.service.management.ManagementException;
import io.muster.service.management.NodeInfo;
import io.muster.service.management.internal.HeapShare;
import io.muster.service.management.internal.WorkTrend;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verbs for a running cluster that have no verbs of their own. */
@Command
class ClusterVerbs extends OfflineVerbs {
    ClusterVerbs(Map<String, String> environment, PrintWriter out, PrintWriter err) {
        super(environment, out, err);
    }

    @Command(
            name = "status",
            description =
                    "Shows the problems, the work, the nodes and the groups; exits with 5 if the node is not ready.")
    int status(
            @Option(names = "--fail-on-problems", description = "Also exits with 5 if there is a problem.")
                    boolean strict) {
        NodeInfo node = client().node();
        List<Problem> problems = problems();
        Map<String, @Nullable Object> fields = Json.fields(node);
        fields.put("failuresTolerated", node.failuresTolerated());
        fields.put("problems", problems);
        Optional<WorkTrend.Sample> latest = ifOffered(() ->
                        client().unwrap(OperationSender.class).list(WorkTrend.Sample.class, Operation.WORK.with()))
                .reversed()
                .stream()
                .findFirst();
        Optional<WorkCounts> work = latest.map(WorkTrend.Sample::counts)
                .filter(_ ->
                        node.services().contains("workflows") || node.services().contains("entities"));
        work.ifPresent(counts -> fields.put("work", counts));
        latest.ifPresent(sample -> fields.put("clients", sample.clients()));
        List<History.Span> history = ifOffered(
                () -> client().unwrap(OperationSender.class).list(History.Span.class, Operation.HISTORY.with()));
        fields.put("history", history);
        List<HeapShare> heap = ifOffered(
                () -> List.of(client().unwrap(OperationSender.class).value(HeapShare.class, Operation.HEAP.with())));
        heap.forEach(share -> fields.put("heap", share));
        output.either(fields, () -> {
            problems.forEach(problem -> output.line("! " + problem.summary() + " [" + problem.remedy() + "]"));
            work.ifPresent(counts -> output.line("work: " + counts.summary()));
            output.done("node " + node.nodeId() + " of cluster " + node.clusterName()
                    + node.reason().map(reason -> " is not ready: " + reason).orElse(" is ready"));

            node.groups().stream()
                    .findFirst()
                    .ifPresent(main -> output.line("members: "
                            + main.members().stream()
                                    .map(member -> member.id()
                                            + (member.state() == Member.State.UNREACHABLE ? " (unreachable)" : ""))
                                    .collect(Collectors.joining(", "))
                            + latest.map(sample -> "; clients of this node: " + sample.clients())
                                    .orElse("")));
            output.line("further node failures that the cluster can take: " + node.failuresTolerated());
            heap.forEach(share -> output.line("heap: " + share.summary()));
            ifOffered(() -> client().releaseOperations().status())
                    .forEach(status -> output.line(ReleaseVerbs.summary(status)));
            HistoryVerb.summarize(history, output);
            output.table(
                    node.groups(),
                    "group",
                    "role",
                    "leader=leaderId",
                    "term",
                    "commit=commitIndex",
                    "applied=appliedIndex",
                    "snapshot=snapshotIndex");

            node.groups().stream()
                    .flatMap(group -> Stream.ofNullable(group.warning()))
                    .distinct()
                    .forEach(output::note);
        });
        return node.reason().isEmpty() && (!strict || problems.isEmpty()) ? 0 : MusterCli.UNHEALTHY;
    }

    List<Problem> problems() {
        return ifOffered(() -> client().unwrap(OperationSender.class).list(Problem.class, Operation.PROBLEMS.with()));
    }

    private static <T> List<T> ifOffered(Supplier<List<T>> call) {
        try {
            return call.get();
        } catch (ManagementException e) {
            // A version of Muster without the route answers 404.
            if (e.status() == 404) {
                return List.of();
            }
            throw e;
        }
    }

    @Command(name = "transfer", description = "Moves the leadership of a group.")
    void transfer(
            @Parameters(arity = "0..1", paramLabel = "NODE", description = "The next leader; by default the best.")
                    @Nullable
                    String to,
            @Option(names = "--group", paramLabel = "GROUP", description = "By default the main group.") @Nullable
                    String group) {
        output.change("the leadership has moved" + (to == null ? "" : " to " + to), () -> client().transfer(group, to));
    }

    @Command(name = "drain", description = "Moves all leaderships away from a node, and sets its shard weight to 0.")
    void drain(@Parameters(paramLabel = "NODE") String node) {
        output.change(node + " leads no group", () -> client().drain(node));
    }

    @Command(name = "shards", description = "Lists the shards.")
    void shards() {
        output.table(client().shards(), "name", "group=shardGroup", "leader", "bytes", "outbox");
    }

    @Command(name = "weight", description = "Sets the shard weight of a node until it restarts.")
    void weight(@Parameters(paramLabel = "NODE") String node, @Parameters(paramLabel = "WEIGHT") int weight) {
        output.change(node + " has the weight " + weight, () -> client().setWeight(node, weight));
    }

    @Command(name = "labels", description = "Replaces the labels of a node until it restarts.")
    void labels(
            @Parameters(paramLabel = "NODE") String node,
            @Parameters(arity = "0..*", paramLabel = "LABEL", description = "None removes all.") @Nullable
                    List<String> given) {
        List<String> labels = given == null ? List.of() : given;
        output.change(node + " has the labels " + labels, () -> client().setLabels(node, labels));
    }

    @Command(name = "streams", description = "Lists a node's channels of transient topics.")
    void streams() {
        output.table(
                client().nodeOperations().streams(),
                "topic",
                "direction",
                "node",
                "subscriber",
                "state",
                "reason",
                "messages",
                "bytes",
                "buffered",
                "age");
    }

    @Command(name = "config", description = "Shows a node's configuration with sources.")
    void config(@Option(names = "--all", description = "Also shows defaults.") boolean all) {
        output.table(
                client().config().stream()
                        .filter(setting -> all || !setting.source().equals("default"))
                        .toList(),
                "key",
                "source",
                "value");
    }

    @Command(name = "snapshot", description = "Takes snapshots on a node.")
    void snapshot(
            @Option(names = "--group", paramLabel = "GROUP", description = "By default all.") @Nullable String group) {
        output.change("the snapshot is durable", () -> client().snapshot(group));
    }

    @Command(name = "compact", description = "Takes snapshots on a node, and removes their entries from its log.")
    void compact(
            @Option(names = "--group", paramLabel = "GROUP", description = "By default all.") @Nullable String group) {
        Map<String, Long> first =
                output.during("compacting", () -> client().nodeOperations().compact(group));
        output.either(
                first, () -> first.forEach((name, index) -> output.line("the log of " + name + " begins at " + index)));
    }

    @Command(name = "adopt", description = "Replaces the state of a group's other replicas with that of one node.")
    void adopt(
            @Option(names = "--from", paramLabel = "NODE", required = true, description = "The node that is right.")
                    String from,
            @Option(names = "--group", paramLabel = "GROUP", description = "By default the main group.") @Nullable
                    String group) {
        output.change(
                "all replicas have the state of " + from,
                () -> client().nodeOperations().adoptState(group, from));
    }

    @Command(
            name = "void",
            description = "Voids the write at which a group has stopped, although it may have been answered.")
    void voidWrite(
            @Option(
                            names = "--index",
                            paramLabel = "INDEX",
                            required = true,
                            description = "The index that the status names.")
                    long index,
            @Option(names = "--group", paramLabel = "GROUP", description = "By default the main group.") @Nullable
                    String group) {
        output.change(
                "the write at index " + index + " is voided",
                () -> client().nodeOperations().voidWrite(group, index));
    }

    @Command(name = "entries", description = "Prints entries of a running node's log, each as a line of JSON.")
    void entries(
            @Option(names = "--group", paramLabel = "GROUP", description = "By default the main group.") @Nullable
                    String group,
            @Option(names = "--from", paramLabel = "INDEX", description = "By default the last entries.") long from,
            @Option(names = "--limit", paramLabel = "COUNT", defaultValue = "100", description = "1 to 1000.")
                    int limit) {
        Administration.LogPage page = client().nodeOperations().log(group, from, limit);
        output.note("first index " + page.firstIndex() + ", last " + page.lastIndex() + ", committed "
                + page.commitIndex());
        for (Administration.LogEntry entry : page.entries()) {
            Map<String, @Nullable Object> line = Json.fields(entry);
            line.remove("json");
            line.put("content", Json.parseExactly(entry.json()));
            output.result(line, Json.write(line));
        }
    }

    @Command(name = "state", description = "Prints an excerpt of a group's state on a running node, as JSON.")
    void state(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "PREFIX",
                            defaultValue = "",
                            description = "Only these fields, such as Stock.items.")
                    String prefix,
            @Option(names = "--group", paramLabel = "GROUP", description = "By default the main group.") @Nullable
                    String group,
            @Option(
                            names = "--limit",
                            paramLabel = "COUNT",
                            defaultValue = "100",
                            description = "Elements of each collection, 1 to 1000.")
                    int limit) {
        Administration.StateExcerpt excerpt = client().nodeOperations().state(group, prefix, limit);
        output.note("applied index " + excerpt.appliedIndex());
        output.json(excerpt.json());
    }

    @Command(name = "metrics", description = "Shows a node's metrics.")
    void metrics() {
        Map<String, Long> metrics = client().nodeOperations().metrics();
        output.either(metrics, () -> metrics.forEach((name, value) -> output.line(name + " " + value)));
    }

    @Command(name = "events", description = "Shows a node's recent events.")
    void events(
            @Option(
                            names = {"-f", "--follow"},
                            description = "Keeps printing new events.")
                    boolean follow,
            @Option(names = "--after", paramLabel = "ID", defaultValue = "", description = "Starts after this event.")
                    String after,
            @Option(
                            names = "--type",
                            paramLabel = "TYPE",
                            split = ",",
                            description = "Only these types, such as DiskLow or Custom:NAME.")
                    @Nullable
                    List<String> given)
            throws InterruptedException {
        List<String> types = given == null ? List.of() : given;
        if (follow) {
            client().follow(after, types, event -> {
                print(event);
                return true;
            });
        } else {
            client().events(after, types).forEach(this::print);
        }
    }

    private void print(ManagementEvent event) {
        output.result(
                event,
                event.time().truncatedTo(ChronoUnit.MILLIS) + "  " + event.type() + "  "
                        + event.fields().entrySet().stream()
                                .map(Object::toString)
                                .collect(Collectors.joining(" ")));
    }

    @Command(name = "locks", description = "Lists the held locks, semaphores and elections.")
    void locks(@Option(names = "--singletons", description = "Lists the singletons instead.") boolean singletons) {
        List<LockStatus> all = new ArrayList<>(singletons ? client().singletons() : client().locks(""));
        for (int before = 0; !singletons && all.size() > before; ) {
            before = all.size();
            all.addAll(client().locks(all.getLast().name()));
        }
        output.table(
                all,
                "name",
                "holder=holders.node",
                "token=holders.token",
                "since=holders.since",
                "permits",
                "waiters",
                "shared");
    }

    @Command(name = "backup", description = "Downloads a backup and checks it.")
    void backup(
            @Parameters(paramLabel = "FILE") Path file,
            @Option(names = "--force", description = "Replaces an existing file.") boolean force,
            @Option(names = "--description", paramLabel = "TEXT", description = "A line for the manifest.") @Nullable
                    String description)
            throws IOException {
        if (Files.isDirectory(file) || (Files.exists(file) && !force)) {
            throw new IllegalArgumentException(file + " exists: name a new file, or pass --force to replace a file");
        }
        ManagementClient nodes = client();
        output.note("taking snapshots");
        Backup backup = nodes.backup(file, description, output.progress("downloading"));
        output.result(backup, "wrote " + file + ": " + backup);
    }

    @Command(name = "rolling-restart", description = "Restarts all members, one at a time. Give the address of each.")
    void rollingRestart(
            @Option(
                            names = {"--exec", "--command"},
                            required = true,
                            paramLabel = "COMMAND",
                            description = "Shell command that restarts the node {node} and returns.")
                    String command)
            throws InterruptedException {
        client().rollingRestart(node -> execute(command, node), output::note);
        output.done("all members have restarted and are ready");
    }

    private void execute(String command, String node) {
        // The id comes over the network and goes into a shell command.
        if (!node.matches("[A-Za-z0-9_.][A-Za-z0-9_.-]*")) {
            throw new IllegalStateException(Json.write(node) + " is not safe in a command: restart that node by hand");
        }
        String text = command.replace("{node}", node);
        try {
            List<String> shell = File.separatorChar == '\\'
                    ? List.of("cmd.exe", "/c", "(" + text + ") 1>&2")
                    : List.of("sh", "-c", "exec >&2\n" + text);
            Process process = new ProcessBuilder(shell)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            process.getOutputStream().close();
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroy();
                throw new IllegalStateException("'" + text + "' did not return in " + timeout.toSeconds()
                        + " s: start the node in the background, or raise --timeout");
            } else if (process.exitValue() != 0) {
                throw new IllegalStateException("'" + text + "' exited with " + process.exitValue()
                        + ", so no further node was restarted; " + node + " is drained");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while restarting " + node, e);
        }
    }
}
