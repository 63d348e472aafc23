package io.muster.node.catalog;

import io.muster.MusterConfig;
import io.muster.Requests;
import io.muster.config.PeerList;
import io.muster.duty.ConfinedTo;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.membership.BirthMark;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.storage.GroupIds;
import io.muster.node.threads.SystemThreads;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the members that this node reaches for their reports, in rounds, and answers theirs. */
@ConfinedTo("loop")
final class MemberSurvey {
    private static final Question<Empty, MemberReport> REPORT =
            new Question<>("muster.catalog.report", Body.EMPTY, MemberReport.BODY);

    private final NodeComponents parts;
    private final Requests requests;
    private final UnusedGroups unused;
    private final Map<Long, Asked<MemberReport>> round = new TreeMap<>();
    private Map<Long, MemberReport> reports = Map.of();
    private List<Long> asked = List.of();
    private long askedAt;

    MemberSurvey(NodeComponents parts, Requests requests, UnusedGroups unused) {
        this.parts = parts;
        this.requests = requests;
        this.unused = unused;
        REPORT.serve(requests, _ -> report());
    }

    /** Runs outside the event loop. */
    private MemberReport report() {
        Collection<LocalGroup> groups = parts.table().staticGroups().values();
        PeerAdmission admission = parts.context().peerAdmission();
        return new MemberReport(
                admission.directoryId(),
                !admission.identity().isQuarantined()
                        && !parts.context().previousBuild().mayReturn(),
                parts.table().commonGroups().stream()
                        .anyMatch(group -> BirthMark.of(group.status().membership()) != null),
                admission.isJoining(),
                groups.stream().map(group -> group.driver().id()).collect(Collectors.toSet()),
                parts.config().storage().retired().stream().map(GroupIds::idOf).collect(Collectors.toSet()),
                PeerList.names(parts.config()),
                Stream.concat(
                                groups.stream()
                                        .map(group ->
                                                StoredGroup.of(group.driver().id(), group.status())),
                                unused.stored().stream())
                        .filter(group -> group.stage() != StoredGroup.Stage.UNKNOWN)
                        .toList());
    }

    /** Returns the answers of the last round by node key. */
    Map<Long, MemberReport> reports() {
        return reports;
    }

    /**
     * Starts a round every heartbeat interval, and at once when the reached members change. Returns whether a round
     * has just ended.
     */
    boolean poll(Map<Long, MemberInfo> members, long now) {
        if (round.isEmpty()) {
            List<Long> reached =
                    members.keySet().stream().filter(parts.context()::alive).toList();
            MusterConfig.Timing timing = parts.config().timing();
            if (!reached.equals(asked)
                    || now - askedAt >= timing.heartbeatInterval().toNanos()) {
                asked = reached;
                askedAt = now;
                for (long key : reached) {
                    String id = Objects.requireNonNull(members.get(key)).id();
                    round.put(
                            key,
                            SystemThreads.asSystem(
                                    () -> REPORT.ask(requests, id, Empty.VALUE, timing.electionTimeout())));
                }
            }
            return false;
        }
        if (!round.values().stream().allMatch(Asked::isDone)) {
            return false;
        }
        Map<Long, MemberReport> answers = new TreeMap<>();
        round.forEach((key, question) -> question.now().answer().ifPresent(report -> answers.put(key, report)));
        round.clear();
        reports = answers;
        return true;
    }

    /** Forgets the answers, so that no later decision rests on them. */
    void reset() {
        round.clear();
        reports = Map.of();
        asked = List.of();
    }
}
