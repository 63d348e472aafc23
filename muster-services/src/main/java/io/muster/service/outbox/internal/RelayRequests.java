package io.muster.service.outbox.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Waits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Asks a member to relay a batch that a client has written. If the request is lost, the outbox's singleton finds the
 * batch in a later scan.
 */
final class RelayRequests {
    private static final String TOPIC = "muster.outbox.relay";

    private RelayRequests() {}

    /** Passes the batches of clients to this member's relay. */
    static void serve(MusterNode node, Consumer<String> relay) {
        node.requests().serve(TOPIC, body -> {
            RowId.parse(new String(body, StandardCharsets.UTF_8) + "-0").ifPresent(row -> relay.accept(row.batch()));
            return CompletableFuture.completedFuture(new byte[0]);
        });
    }

    /** Asks a member to relay a batch. Returns false, because a client does not learn whether the batch had rows. */
    static boolean send(MusterNode node, String batch) {
        List<Member> members = node.glance(node.groups().getFirst()).members().stream()
                .filter(member -> member.role() != Member.Role.WITNESS && member.state() != Member.State.UNREACHABLE)
                .toList();
        if (!members.isEmpty()) {
            // A client always picks the same member, so that its batches mostly arrive in order.
            String member = members.get(Math.floorMod(node.id().hashCode(), members.size()))
                    .id();
            // Wait for the answer, so that each worker has at most one open request.
            var unused = Waits.doneUninterruptibly(
                    node.host(),
                    node.requests().send(member, TOPIC, batch.getBytes(StandardCharsets.UTF_8), Driver.IDLE),
                    Driver.IDLE);
        }
        return false;
    }
}
