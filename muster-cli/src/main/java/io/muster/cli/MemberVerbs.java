package io.muster.cli;

import io.muster.MemberChange;
import io.muster.service.internal.problems.ProblemKind;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code members}. */
@Command(name = "members", description = "Lists or changes the members.")
final class MemberVerbs implements Runnable {
    private final ClusterVerbs cli;

    @Option(names = "--group", paramLabel = "GROUP", description = "The group to list; by default the main group.")
    @Nullable
    String group;

    MemberVerbs(ClusterVerbs cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        cli.output.table(
                cli.client().members(group),
                "id",
                "address",
                "role",
                "state",
                "lag",
                "contact-ms=lastContactMillis",
                "rtt-us=roundTripMicros",
                "labels");
        // The state is that of the log, which says nothing about readiness.
        if (!cli.json) {
            cli.problems().stream()
                    .filter(problem -> problem.is(ProblemKind.NODE_UNREADY))
                    .forEach(problem -> cli.output.note(problem.summary()));
        }
    }

    @Command(name = "add", description = "Adds a node to all groups.")
    void add(
            @Parameters(paramLabel = "NODE") String id,
            @Parameters(paramLabel = "HOST:PORT", description = "Its cluster port.") String address,
            @Option(names = "--learner", description = "Does not promote it once it has caught up.") boolean learner) {
        change(learner ? MemberChange.addLearner(id, address) : MemberChange.add(id, address), "a member");
    }

    @Command(name = "promote", description = "Makes a learner a voter.")
    void promote(@Parameters(paramLabel = "NODE") String id) {
        change(MemberChange.promote(id), "a voter");
    }

    @Command(name = "demote", description = "Makes a voter a learner.")
    void demote(@Parameters(paramLabel = "NODE") String id) {
        change(MemberChange.demote(id), "a learner");
    }

    @Command(name = "remove", description = "Removes a member from all groups.")
    void remove(@Parameters(paramLabel = "NODE") String id) {
        change(MemberChange.remove(id), "no member");
    }

    private void change(MemberChange change, String result) {
        cli.output.change(change.id() + " is " + result, () -> cli.client().change(change));
    }
}
