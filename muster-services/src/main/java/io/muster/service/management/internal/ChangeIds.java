package io.muster.service.management.internal;

import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Lets a change with the header {@value #HEADER} run at most once. Thread-safe.
 *
 * <p>A browser sends a request again by itself if its connection ends before the answer, and a load balancer may pass
 * that copy to another node. A node therefore tells the other members the id before it acts. The ids stay outside the
 * log, because some changes must work without a quorum.
 */
final class ChangeIds {
    static final String HEADER = "Muster-Change-Id";

    private static final String TOPIC = "muster.management.change";
    private static final int LENGTH_MAX = 64;
    private static final int KEPT_MAX = 10_000;

    private final SequencedSet<String> seen = new LinkedHashSet<>();
    private final MusterNode node;

    /** What a member knows of an id. */
    public record Answer(boolean isNew) {}

    ChangeIds(MusterNode node) {
        this.node = node;
        PeerViews.serve(node, TOPIC, id -> new Answer(add(id)));
    }

    /** Throws if this node, or a member that answers in time, has heard of the id of a request. */
    void claim(ApiRequest request) {
        String id = request.header(HEADER);
        if (id.length() > LENGTH_MAX) {
            throw new Rejection(400, "the header " + HEADER + " has over " + LENGTH_MAX + " characters: send a UUID");
        }
        if (!id.isEmpty()
                && !(add(id)
                        && PeerViews.askOthers(node, TOPIC, id, Answer.class).stream()
                                .allMatch(Answer::isNew))) {
            throw new ServiceException(
                    ServiceCodes.NO_RESPONSE,
                    ServiceException.Reason.UNKNOWN,
                    "the answer to this request was lost, and its second copy has not run: check the effect of the"
                            + " first");
        }
    }

    private synchronized boolean add(String id) {
        boolean added = seen.add(id);
        if (seen.size() > KEPT_MAX) {
            seen.removeFirst();
        }
        return added;
    }
}
