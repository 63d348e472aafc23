package io.muster.cli;

import io.muster.Administration;
import io.muster.service.management.ReleaseOperations;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The verb {@code release}. */
@Command(name = "release", description = "Shows the releases of the application, or ends the wait of a switch.")
final class ReleaseVerbs implements Callable<Integer> {
    private static final String GROUP = "By default the only group that waits.";

    private final CommonOptions cli;

    /** A line of the table of members. */
    public record Row(String node, @Nullable String release, String state) {}

    ReleaseVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private ReleaseOperations releases() {
        return cli.client().releaseOperations();
    }

    @Override
    public Integer call() {
        return status();
    }

    @Command(name = "status", description = "Shows each node's release; exits with 5 if there is a warning.")
    int status() {
        List<Administration.ReleaseStatus> all = releases().status();
        cli.output.either(all, () -> {
            if (all.isEmpty()) {
                cli.output.line(
                        "no group has releases: remove muster.release=off, or give a state machine a codeVersion()");
            }
            all.forEach(this::print);
        });
        return all.stream().allMatch(status -> status.warning() == null) ? 0 : MusterCli.UNHEALTHY;
    }

    private void print(Administration.ReleaseStatus status) {
        cli.output.line(summary(status));
        cli.output.table(
                status.nodes().stream()
                        .map(node -> new Row(node.id(), node.release(), state(status, node)))
                        .toList(),
                "node",
                "release",
                "state");
        if (status.warning() != null) {
            cli.output.line(status.warning());
        }
    }

    /** Returns one line about the active release and the switch. */
    static String summary(Administration.ReleaseStatus status) {
        String active = "group " + status.group() + ": "
                + (status.active() == null
                        ? "no release is active yet"
                        : "release " + status.active() + " is active since index " + status.openedIndex());
        if (status.next() == null) {
            return active;
        }
        return active
                + (status.progress() == null
                        ? "; a switch to " + status.next() + " is due"
                        : "; switching to " + status.next() + ", " + status.progress());
    }

    private static String state(Administration.ReleaseStatus status, Administration.ReleaseStatus.Node node) {
        if (node.problem() != null) {
            return "trial failed";
        }
        if (node.standby()) {
            return "standby";
        }
        return status.active() == null || node.release() == null ? "" : "active";
    }

    @Command(name = "switch", description = "Begins a switch whose pause may outlast the write timeout.")
    void approve(@Option(names = "--group", paramLabel = "GROUP", description = GROUP) @Nullable String group) {
        cli.output.change("the switch may begin", () -> releases().switchRelease(group));
    }

    @Command(
            name = "accept-loss",
            description = "Accepts the loss that a trial, force or the problems list. Take a backup first.")
    void acceptLoss(@Option(names = "--group", paramLabel = "GROUP", description = GROUP) @Nullable String group) {
        List<String> fields = group == null && releases().status().stream().noneMatch(ReleaseVerbs::waits)
                ? releases().acceptFieldLoss()
                : List.of();
        if (fields.isEmpty()) {
            cli.output.change(
                    "the switch to that release may go on without the values or writes",
                    () -> releases().acceptLoss(group));
        } else {
            cli.output.either(fields, () -> cli.output.line("the services will discard " + String.join(", ", fields)));
        }
    }

    private static boolean waits(Administration.ReleaseStatus status) {
        return status.progress() != null || status.nodes().stream().anyMatch(node -> node.problem() != null);
    }

    @Command(
            name = "force",
            description = "Ends a switch without the previous build. It may change acknowledged writes.")
    int force(
            @Option(names = "--group", paramLabel = "GROUP", description = GROUP) @Nullable String group,
            @Option(
                            names = "--confirm",
                            paramLabel = "RELEASE",
                            description = "The next release. Without it, the writes are only listed.")
                    @Nullable
                    String confirmation) {
        ReleaseOperations.Replay replay =
                cli.output.during("replaying the log", () -> releases().force(group, confirmation));
        cli.output.either(replay, () -> {
            cli.output.line("node " + replay.node() + (confirmation == null ? " would apply" : " has applied")
                    + " these writes of group " + replay.group() + " again, with release " + replay.release());
            cli.output.table(replay.writes(), "write=name", "calls");
        });
        if (confirmation != null) {
            return 0;
        }
        cli.output.note("Nothing has changed. Dropped and changed writes contradict what their callers were told, and"
                + " unchecked ones may. To avoid that, start the previous build on one node. To go on, run 'muster"
                + " release accept-loss' if any is dropped or changed, and repeat this command with --confirm "
                + replay.release());
        return MusterCli.FAILED;
    }
}
