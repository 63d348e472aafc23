package io.muster.service.outbox.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Members;
import io.muster.service.internal.Waits;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asks a member to relay a batch that a client has written. If the request is lost, the outbox's singleton finds the
 * batch in a later scan.
 */
final class RelayRequests {
    private static final Question<String, Empty> RELAY = new Question<>("muster.outbox.relay", Body.TEXT, Body.EMPTY);

    private RelayRequests() {}

    /** Passes the batches of clients to this member's relay. */
    static void serve(MusterNode node, Consumer<String> relay) {
        RELAY.serve(node.requests(), batch -> {
            RowId.parse(batch + "-0").ifPresent(row -> relay.accept(row.batch()));
            return Empty.VALUE;
        });
    }

    /** Asks a member to relay a batch. Returns false, because a client does not learn whether the batch had rows. */
    static boolean send(MusterNode node, String batch) {
        List<Member> members = Members.ofCluster(node).stream()
                .filter(member -> member.role() != Member.Role.WITNESS && member.state() != Member.State.UNREACHABLE)
                .toList();
        if (!members.isEmpty()) {
            // A client always picks the same member, so that its batches mostly arrive in order.
            String member = members.get(Math.floorMod(node.id().hashCode(), members.size()))
                    .id();
            // Wait for the answer, so that each worker has at most one open request.
            Waits.reply(node.host(), RELAY.ask(node.requests(), member, batch, Driver.IDLE), Driver.IDLE);
        }
        return false;
    }
}
