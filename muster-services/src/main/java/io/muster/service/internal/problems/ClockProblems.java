package io.muster.service.internal.problems;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.apply.NodeClock;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lists the effects of a wrong clock on one node, and lets an operator end them on all members. */
public record ClockProblems(MusterNode node) implements ProblemSource {
    private static final Question<Empty, Empty> ACCEPT = new Question<>("muster.clock.accept", Body.EMPTY, Body.EMPTY);

    /** Returns the source of a node, which from then on obeys {@link #acceptOnAll}. */
    static ClockProblems start(MusterNode node) {
        ACCEPT.serve(node.requests(), _ -> {
            LogClock.of(node.host()).accept();
            return Empty.VALUE;
        });
        return new ClockProblems(node);
    }

    @Override
    public void findProblems(Findings findings) {
        NodeClock clock = LogClock.of(node.host());
        long step = clock.ignoredStep();
        if (step > 0) {
            findings.addOwn(
                    "clock",
                    () -> List.of(ProblemKind.WRONG_CLOCK.onNode(
                            node.id(),
                            "",
                            "its clock has jumped " + step / 1000
                                    + " s ahead, which counts after muster.clock.step-wait")));
        }
        Map<String, Long> ahead = clock.groupsAhead();
        if (!ahead.isEmpty()) {
            Set<String> present = Set.copyOf(node.groups());
            findings.add(
                    "log times",
                    () -> ahead.entrySet().stream()
                            .filter(group -> present.contains(group.getKey()))
                            .map(group -> ProblemKind.WRONG_CLOCK.inCluster(
                                    "group " + group.getKey(),
                                    "its log time stands still at " + Instant.ofEpochMilli(group.getValue()),
                                    1,
                                    ""))
                            .toList());
        }
    }

    /** Declares the present clocks of all members to be right, and returns the members that have not confirmed it. */
    public List<String> acceptOnAll(Duration timeout) {
        LogClock.of(node.host()).accept();
        List<String> members = NodeProblems.peers(NodeProblems.groups(node)).values().stream()
                .filter(member -> member.role() != Member.Role.WITNESS)
                .map(Member::id)
                .toList();
        var asked = ACCEPT.askAll(node.requests(), members, Empty.VALUE, timeout);
        return Waits.replies(node.host(), asked, timeout).unanswered();
    }
}
