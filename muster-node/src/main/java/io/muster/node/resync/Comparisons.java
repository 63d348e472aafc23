package io.muster.node.resync;

import io.muster.RequestException;
import io.muster.node.divergence.ComparisonRounds;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.divergence.Marker;
import io.muster.node.groups.GroupAccess;
import io.muster.node.standing.ReplicaStanding;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Carries out the steps of a group's {@link ComparisonRounds}, and lets other members wait for a comparison. */
public final class Comparisons {
    /**
     * The name of the request within {@link Resync#TOPIC}. The answer is one byte, which is 1 once the state is
     * compared.
     */
    public static final String STEP = "COMPARE";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private Comparisons() {}

    /** Takes the next step. Only the event loop calls this method. */
    static void step(GroupAccess group, DivergenceDetector detector) {
        if (!group.state().standing().isAvailable()) {
            return;
        }
        switch (detector.rounds().next(replicas(group), group.now())) {
            case NOTICE -> group.onApplier(() -> detector.announce(false));
            case URGENT_NOTICE -> group.onApplier(() -> detector.announce(true));
            // By way of the applier, so that the marker cannot overtake the notice.
            case MARKER -> group.onApplier(() -> group.propose(Marker.envelope()));
            case TRANSFER -> group.local().transferTo(detector.rounds().successor());
            case NONE -> {}
        }
    }

    private static ComparisonRounds.Replicas replicas(GroupAccess group) {
        List<Long> partners = group.peers(ReplicaStanding::isAvailable).stream()
                .filter(key -> !group.state().peers().isBehind(key, group.now()))
                .toList();
        List<Long> successors = partners.stream()
                .filter(group.local().status().membership().electorate().voters()::contains)
                .filter(group.node().peerAdmission().peerRegistry()::mayLead)
                .filter(key -> group.standingOf(key).kind() != ReplicaStanding.Kind.DEFERRING)
                .sorted(Comparator.comparing(key -> key - group.node().self(), Long::compareUnsigned))
                .toList();
        boolean saving = group.state().turn().isAway()
                || !group.peers(each -> each.kind() == ReplicaStanding.Kind.SAVING)
                        .isEmpty();
        boolean repairing = !group.peers(ReplicaStanding::differs).isEmpty();
        return new ComparisonRounds.Replicas(group.leads(), partners, successors, saving, repairing);
    }

    /**
     * Asks a replica to compare its state from an index on. The future tells whether it has, and has found no dispute.
     * It is also true if the replica's build lacks the group.
     */
    public static CompletableFuture<Boolean> ask(GroupAccess group, String replica, long index) {
        return Resync.request(group, replica, STEP, index, TIMEOUT)
                .handle((answer, failure) ->
                        failure == null ? answer.length == 1 && answer[0] == 1 : lacksGroup(failure));
    }

    private static boolean lacksGroup(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RequestException refused && refused.reason() == RequestException.Reason.HANDLER_FAILED;
    }

    /** Answers {@link #ask}. */
    public static byte[] answer(GroupAccess group, long index) {
        return new byte[] {(byte) (isConfirmed(group, index) ? 1 : 0)};
    }

    /** Like {@link #ask}, for this node's replica. */
    public static boolean isConfirmed(GroupAccess group, long index) {
        return group.state().isCompared(index, 0) && group.state().standing().givesState();
    }
}
