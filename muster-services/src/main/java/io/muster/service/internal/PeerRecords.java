package io.muster.service.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.inspect.PeerRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The records that the reachable members have stored about an absent member. If that member has been rolled back to a
 * version of Muster with a lower command level and has served with it, a majority has met it since. The records of any
 * majority therefore reveal the rollback.
 *
 * @param known the records of the members that have met the absent one
 * @param services the hash of the commands of this node's services, or 0 if it is unknown
 * @param ofMajority whether a majority of the voters has answered
 */
record PeerRecords(List<PeerRecord> known, int services, boolean ofMajority) {

    /** Asks one member for its record of another. */
    static CompletableFuture<PeerRecord> ask(MusterNode node, String asked, String about) {
        return node.requests()
                .send(asked, PeerRecord.TOPIC, about.getBytes(StandardCharsets.UTF_8), Driver.IDLE)
                .thenApply(PeerRecord::decode);
    }

    /** Collects the records of an absent member from the members that may be reachable. */
    static PeerRecords collect(MusterNode node, List<Member> members, Predicate<String> reachable, String absent) {
        Map<String, CompletableFuture<PeerRecord>> answers = members.stream()
                .map(Member::id)
                .filter(reachable)
                .collect(Collectors.toMap(id -> id, id -> ask(node, id, absent)));
        MemberLevels.await(node, answers.values(), Driver.IDLE);
        List<PeerRecord> known = new ArrayList<>();
        // A client takes the hash of the commands from a member instead of itself. The caller has already checked the
        // levels of the members that answer.
        boolean outsider = members.stream().noneMatch(member -> member.id().equals(node.id()));
        int services = 0;
        int surplus = 0;
        for (Member member : members) {
            CompletableFuture<PeerRecord> answer = answers.get(member.id());
            PeerRecord record = answer != null && MemberLevels.succeeded(answer) ? answer.join() : null;
            if (member.role() != Member.Role.LEARNER) {
                surplus += record == null ? -1 : 1;
            }
            if (record != null && record.directoryId() != 0) {
                known.add(record);
            }
            if (record != null
                    && (outsider
                            ? member.role() != Member.Role.WITNESS
                            : member.id().equals(node.id()))) {
                services = record.ownServices();
            }
        }
        return new PeerRecords(known, services, surplus > 0);
    }

    /** Returns whether the absent member supported all commands of this node's services when it last ran. */
    boolean showFullSupport() {
        return ofMajority
                && services != 0
                && latestAre(start -> known.stream()
                        .anyMatch(record -> record.isSameStart(start) && record.sharedServices() == services));
    }

    /** Returns whether the last known start of the member passes a test, for each of its data directories. */
    boolean latestAre(Predicate<PeerRecord> test) {
        return !known.isEmpty() && known.stream().filter(this::isLatest).allMatch(test);
    }

    private boolean isLatest(PeerRecord record) {
        return known.stream()
                .noneMatch(other -> other.directoryId() == record.directoryId() && other.starts() > record.starts());
    }
}
