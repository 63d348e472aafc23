package io.muster.node.request;

import io.muster.Member;
import io.muster.duty.ConfinedTo;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.MemberLabels;
import io.muster.node.peer.RoundTripTime;
import io.muster.wire.DirectCall;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Sends this node's labels to each member periodically, and measures the time until the response.
 *
 * <p>A probe is a request that the event loop answers itself, so the measurement includes no other thread. A release
 * without probes answers that it has no handler, which takes the same time.
 */
@ConfinedTo("loop")
final class MemberProbes {
    static final String TOPIC = "muster.member";

    private static final int TIMEOUT_MILLIS = 2000;
    private static final long TIMEOUT_NANOS = TIMEOUT_MILLIS * 1_000_000L;
    private static final long CHECK_NANOS = TIMEOUT_NANOS / 8;

    private record Probe(long token, long sentAt, RoundTripTime roundTrip, boolean answered) {}

    private final long intervalNanos;
    private final FailureDetector members;
    private final MemberLabels labels;
    private final LongSupplier tokens;
    private final BiPredicate<Long, DirectCall.Request> sender;
    private final Map<Long, Probe> latest = new HashMap<>();
    private Set<String> announced;
    private long checkedAt;

    MemberProbes(
            Duration interval,
            FailureDetector members,
            MemberLabels labels,
            LongSupplier tokens,
            BiPredicate<Long, DirectCall.Request> sender) {
        this.intervalNanos = interval.toNanos();
        this.announced = labels.own();
        this.members = members;
        this.labels = labels;
        this.tokens = tokens;
        this.sender = sender;
    }

    /**
     * Sends a probe, which carries this node's labels and measures the round-trip time, to each reachable member that
     * is due for one. If the labels have changed, all reachable members are probed. {@code now} is in nanoseconds since
     * this object was created.
     */
    void poll(long now) {
        if (now - checkedAt < CHECK_NANOS) {
            return;
        }
        checkedAt = now;
        Set<String> own = labels.own();
        boolean changed = !own.equals(announced);
        announced = own;
        if (!changed && intervalNanos == 0) {
            return;
        }
        latest.values().removeIf(probe -> changed || isDue(probe, now));
        members.forEachAlive((peer, roundTrip) -> {
            if (!latest.containsKey(peer)) {
                send(peer, new Probe(tokens.getAsLong(), now, roundTrip, false));
            }
        });
    }

    private boolean isDue(Probe last, long now) {
        return last.answered
                ? now - last.sentAt >= intervalNanos || !last.roundTrip.isSettled()
                : now - last.sentAt >= TIMEOUT_NANOS;
    }

    private void send(long peer, Probe probe) {
        byte[] body = String.join(" ", announced).getBytes(StandardCharsets.UTF_8);
        if (sender.test(peer, DirectCall.Request.of(probe.token, TIMEOUT_MILLIS, TOPIC, body))) {
            latest.put(peer, probe);
        }
    }

    /**
     * Records the node labels that a peer has sent in a probe. Returns false, and records nothing, if they are invalid.
     */
    boolean onRequest(long peer, byte[] body) {
        try {
            labels.reported(
                    peer,
                    body.length == 0
                            ? List.of()
                            : Member.checkLabels(List.of(new String(body, StandardCharsets.UTF_8))));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Records the round-trip time if a response answers the latest probe. A response after the timeout is ignored,
     * because a process pause may have delayed it.
     */
    void onResponse(long peer, long token, long now) {
        Probe probe = latest.get(peer);
        if (probe != null && probe.token == token && !probe.answered && now - probe.sentAt < TIMEOUT_NANOS) {
            probe.roundTrip.add(now - probe.sentAt);
            latest.put(peer, new Probe(token, probe.sentAt, probe.roundTrip, true));
        }
    }
}
